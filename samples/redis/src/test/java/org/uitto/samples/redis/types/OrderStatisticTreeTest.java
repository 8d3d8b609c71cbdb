package org.uitto.samples.redis.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OrderStatisticTreeTest {
    @Test
    void behavesLikeASortedMapWithRanks() {
        Random random = new Random(7);
        OrderStatisticTree<Integer, Integer> tree = OrderStatisticTree.empty(Comparator.naturalOrder());
        TreeMap<Integer, Integer> map = new TreeMap<>();

        for (int i = 0; i < 20_000; i++) {
            int key = random.nextInt(500);
            if (random.nextInt(5) < 2) {
                tree = tree.minus(key);
                map.remove(key);
            } else {
                tree = tree.plus(key, i);
                map.put(key, i);
            }
            assertEquals(map.size(), tree.size());
            assertEquals(map.headMap(key).size(), tree.rank(key));
            assertEquals(map.get(key), tree.get(key));
        }

        List<Map.Entry<Integer, Integer>> all = new ArrayList<>();
        tree.forEach(all::add);
        assertEquals(List.copyOf(map.entrySet()), all);
        for (int i = 0; i < all.size(); i++) {
            assertEquals(all.get(i), tree.at(i));
        }
        List<Map.Entry<Integer, Integer>> backwards = new ArrayList<>();
        tree.backFrom(9).forEachRemaining(backwards::add);
        assertEquals(10, backwards.size());
        assertEquals(all.getFirst(), backwards.get(9));
    }

    @Test
    void ofSortedRejectsDuplicateKeys() {
        List<Map.Entry<Integer, Integer>> repeated = List.of(Map.entry(1, 1), Map.entry(2, 1), Map.entry(2, 2));

        assertThrows(
                IllegalArgumentException.class, () -> OrderStatisticTree.ofSorted(Comparator.naturalOrder(), repeated));
    }
}
