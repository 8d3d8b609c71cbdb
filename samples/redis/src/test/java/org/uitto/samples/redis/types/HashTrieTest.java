package org.uitto.samples.redis.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Bytes;

class HashTrieTest {
    private static void assertHolds(Map<Bytes, Integer> expected, HashTrie<Integer> table, Random random) {
        List<Map.Entry<Bytes, Integer>> all = List.copyOf(expected.entrySet());
        int position = random.nextInt(all.size() + 1);
        assertEquals(all.size(), table.size());
        assertEquals(all, ImmutableList.copyOf(table));
        assertEquals(all.subList(position, all.size()), ImmutableList.copyOf(table.from(position)));
    }

    private static void checkGrowsAndShrinks(List<Bytes> keys) {
        Random random = new Random(1);
        TreeMap<Bytes, Integer> expected = new TreeMap<>(Bytes.BY_HASH);
        HashTrie<Integer> table = HashTrie.empty();
        int steps = keys.size() * 12;
        for (int step = 0; step < steps; step++) {
            Bytes key = keys.get(random.nextInt(keys.size()));
            HashTrie<Integer> before = table;
            Integer old = expected.get(key);
            if (random.nextInt(steps * 2 / 3) >= step) {
                expected.put(key, step);
                table = table.plus(key, step);
            } else {
                expected.remove(key);
                table = table.minus(key);
            }
            assertEquals(expected.get(key), table.get(key));
            assertEquals(old, before.get(key), "the previous version is unchanged");
            if (step % (steps / 100) == 0) {
                assertHolds(expected, table, random);
            }
        }
        assertNull(table.get(Bytes.of("none of them")));
    }

    @Test
    void behavesLikeASortedMap() {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            keys.add(Bytes.of("key-" + i));
        }
        checkGrowsAndShrinks(keys);
    }

    @Test
    void handlesManyCollidingKeys() {
        List<Bytes> keys = List.of(Bytes.EMPTY);
        while (keys.size() < 32) {
            List<Bytes> endings = twoCollidingSuffixes(keys.getFirst());
            keys = keys.stream().flatMap(key -> endings.stream().map(key::plus)).toList();
        }
        assertEquals(1, keys.stream().map(Bytes::hash).distinct().count());

        checkGrowsAndShrinks(keys);
    }

    /** The hash is computed byte by byte, so colliding keys still collide after the same suffix is appended. */
    private static List<Bytes> twoCollidingSuffixes(Bytes key) {
        Map<Integer, Bytes> seen = new HashMap<>();
        Random random = new Random(2);
        while (true) {
            Bytes ending = Bytes.of(random.nextLong());
            Bytes other = seen.put(key.plus(ending).hash(), ending);
            if (other != null) {
                return List.of(other, ending);
            }
        }
    }
}
