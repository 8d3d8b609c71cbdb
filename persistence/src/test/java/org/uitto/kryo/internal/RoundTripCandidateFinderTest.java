package org.uitto.kryo.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RoundTripCandidateFinderTest {
    private record Sorted(Map<String, Long> map, Set<String> set) {}

    private record Item(String name, @Nullable ZonedDateTime shippedAt) {}

    private record Order(List<Item> list, Map<String, Item> map) {}

    private final RoundTripCandidateFinder finder = new RoundTripCandidateFinder(_ -> false, _ -> false, 100);

    private boolean isDue(Map<String, Long> map, Set<String> set) {
        map.put("a", 1L);
        set.add("a");
        return isDue(new Sorted(map, set));
    }

    private boolean isDue(Object value) {
        finder.scan(value, 100);
        boolean isDue = finder.isDue();
        finder.finish(true);
        return isDue;
    }

    @Test
    void findsAClassInAFieldOfAnItemThatWasNullUntilThen() {
        Item open = new Item("a", null);
        Item shipped = new Item("b", Instant.EPOCH.atZone(ZoneOffset.UTC));
        for (int i = 0; i < 10; i++) {
            isDue(orderOf(open, open, open));
        }
        assertFalse(isDue(orderOf(open, open, open)));

        assertTrue(isDue(orderOf(open, shipped, open)));
        assertTrue(isDue(orderOf(open, open, shipped)));

        for (int i = 0; i < 10; i++) {
            isDue(orderOf(open, shipped, shipped));
        }
        assertEquals(0, finder.scan(orderOf(open, shipped, shipped), 100), "Checked items are not visited");
    }

    private static Order orderOf(Item first, Item inList, Item inMap) {
        return new Order(List.of(first, inList), new TreeMap<>(Map.of("a", first, "b", inMap)));
    }

    @Test
    void findsANewComparatorInASortedCollectionThatWasCheckedWithoutOne() {
        for (int i = 0; i < 10; i++) {
            isDue(new TreeMap<>(), new TreeSet<>());
        }
        assertFalse(isDue(new TreeMap<>(), new TreeSet<>()));

        for (Comparator<String> order : List.of(Comparator.<String>reverseOrder(), String.CASE_INSENSITIVE_ORDER)) {
            assertTrue(isDue(new TreeMap<>(order), new TreeSet<>()));
            assertTrue(isDue(new TreeMap<>(), new TreeSet<>(order)));
        }
    }
}
