package org.uitto.kryo.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ValueDiffTest {
    private record Cart(Object lines) {}

    /** Has no equals. */
    @SuppressWarnings("UnusedVariable") // Read by reflection.
    private static final class Line {
        final int count;
        transient int cached;

        @Nullable
        Line next;

        Line(int count) {
            this.count = count;
        }
    }

    private static String diff(Object before, Object after) {
        return ValueDiff.firstDifference(new Cart(before), new Cart(after)).orElse("same");
    }

    @Test
    void namesThePathOfTheFirstDifference() {
        assertEquals("Cart.lines[1].count", diff(List.of(new Line(1), new Line(2)), List.of(new Line(1), new Line(3))));
        assertEquals("Cart.lines[key].count", diff(Map.of("a", new Line(1)), Map.of("a", new Line(2))));
        assertEquals("Cart.lines", diff(List.of(1), List.of(1, 2)));
        assertEquals("Cart.lines[1]", diff(new int[] {1, 2}, new int[] {1, 3}));
        assertEquals("Cart.lines[0].count", diff(Optional.of(new Line(1)), Optional.of(new Line(2))));
        assertEquals("Cart.lines", diff(new AtomicLong(1), new AtomicLong(2)));
        assertEquals("Cart.lines", diff(1, 1L));
    }

    @Test
    void ignoresTransientFieldsAndTheClassesOfCollections() {
        Line used = new Line(1);
        used.cached = 7;

        assertEquals("same", diff(List.of(used), new ArrayList<>(List.of(new Line(1)))));
        assertEquals("same", diff(Map.of(new Line(1), "a"), new HashMap<>(Map.of(new Line(1), "a"))));
        assertEquals("same", diff(Set.of(new Line(1), new Line(2)), new HashSet<>(List.of(new Line(2), new Line(1)))));
    }

    @Test
    void comparesOrderAndComparatorWhereTheyArePartOfTheValue() {
        assertEquals("Cart.lines[0]", diff(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1))));
        assertEquals("Cart.lines", diff(new TreeSet<Integer>(Comparator.reverseOrder()), new TreeSet<Integer>()));
        assertEquals("Cart.lines", diff(Set.of(new Line(1), new Line(2)), Set.of(new Line(1), new Line(3))));
    }

    @Test
    void comparesLongChainsAndCycles() {
        assertEquals("same", diff(ring(50_000), ring(50_000)));
        assertEquals("Cart.lines.next.next.count", diff(ring(2), ring(3)));
    }

    private static Line ring(int length) {
        Line first = new Line(0);
        Line last = first;
        for (int i = 1; i < length; i++) {
            last.next = new Line(i);
            last = last.next;
        }
        last.next = first;
        return first;
    }
}
