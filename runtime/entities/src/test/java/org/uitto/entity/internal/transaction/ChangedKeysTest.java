package org.uitto.entity.internal.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.transaction.ChangedKeys.Change;

class ChangedKeysTest {
    private final Random random = new Random(1);
    private final ChangedKeys index = new ChangedKeys();

    private byte[] anyKey() {
        return new byte[] {(byte) random.nextInt(256)};
    }

    @Test
    void findsWhatAScanOfAllChangesFinds() {
        Deque<Change> all = new ArrayDeque<>();
        for (long position = 1; position <= 5_000; position++) {
            all.add(new Change(
                    position,
                    "",
                    Stream.generate(this::anyKey).limit(random.nextInt(4)).toArray(byte[][]::new)));
            index.add(all.getLast());
            if (all.size() > 100) {
                index.remove(all.remove());
            }
            long after = position - random.nextInt(120);
            byte[] from = anyKey();
            byte[] until = {(byte) (from[0] + random.nextInt(8))};

            Change found = index.findAfter(after, from, until);

            List<Change> expected = all.stream()
                    .filter(change -> change.position() > after)
                    .filter(change -> Stream.of(change.keys())
                            .anyMatch(key ->
                                    Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, until) < 0))
                    .toList();
            assertTrue(found == null ? expected.isEmpty() : expected.contains(found), "at " + position);
        }
    }

    /** An unbalanced tree would overflow the stack. */
    @Test
    void staysShallowForAscendingKeys() {
        Change last = new Change(0, "", new byte[0][]);
        for (int i = 1; i <= 100_000; i++) {
            last = new Change(i, "", new byte[][] {{(byte) (i >> 16), (byte) (i >> 8), (byte) i}});
            index.add(last);
        }

        assertEquals(last, index.findAfter(99_999, new byte[0], new byte[] {-1}));
    }
}
