package org.uitto.replicated.internal.part;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EventlessRangesTest {
    private final EventlessRanges ranges = new EventlessRanges();

    @Test
    void aSnapshotKeepsTheLongRangesAndTheLastOne() {
        ranges.onEvent("rare", 5);
        ranges.onEvent("rare", 900);
        ranges.onEvent("rare", 903);
        EventlessRanges restored = new EventlessRanges();

        restored.restore(ranges.toBytes(), 1000);

        assertEquals(5, restored.nextIndexOf("rare", 5));
        assertEquals(900, restored.nextIndexOf("rare", 6));
        assertEquals(903, restored.nextIndexOf("rare", 901));
        assertEquals(1001, restored.nextIndexOf("rare", 904));
        assertEquals(1001, restored.nextIndexOf("unused", 1));
    }

    @Test
    void neverSkipsAnEventOrAnEntryThatIsNotApplied() {
        Random random = new Random(1);
        TreeSet<Long> events = new TreeSet<>();
        for (long index = 1; index <= 600; index++) {
            int choice = random.nextInt(100);
            if (choice < 10) {
                events.add(index);
                if (choice == 0) {
                    ranges.forgetUpTo(index);
                } else {
                    ranges.onEvent("part", index);
                }
            }
            ranges.onApplied(index);
            for (long from = 1; from <= index; from++) {
                long next = ranges.nextIndexOf("part", from);
                assertTrue(from <= next
                        && next <= index + 1
                        && events.subSet(from, next).isEmpty());
            }
        }
    }
}
