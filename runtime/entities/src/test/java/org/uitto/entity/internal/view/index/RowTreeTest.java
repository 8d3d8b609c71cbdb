package org.uitto.entity.internal.view.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.internal.view.index.RowTree.Change;
import org.uitto.entity.internal.view.index.RowTree.Removal;
import org.uitto.entity.internal.view.index.RowTree.Row;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.RestingValue;

class RowTreeTest {
    private static final RestingValue VALUE = RestingValue.copyOf(new byte[1], 0, 1, ClassShapes.NONE);
    private static final int STEPS = 300;

    private record Version(RowTree tree, NavigableMap<byte[], Row> model) {}

    private final NavigableMap<byte[], Row> model = new TreeMap<>(Arrays::compareUnsigned);
    private RowTree tree = RowTree.EMPTY;

    /** The numbers of keys give trees of one to three levels. */
    @ParameterizedTest
    @ValueSource(ints = {20, 100, 1_500, 8_000})
    void everyVersionHasTheRowsOfASortedMap(int keyCount) {
        Random random = new Random(keyCount);
        List<Version> versions = new ArrayList<>();

        for (int step = 0; step < STEPS; step++) {
            boolean isGrowing = step / (STEPS / 4) % 2 == 0;
            if (random.nextInt(50) == 0) {
                int minSlice = random.nextInt(100);
                tree = tree.filter(row -> row.slice() >= minSlice);
                model.values().removeIf(row -> row.slice() < minSlice);
            } else {
                apply(randomChanges(random, keyCount, isGrowing ? 0.9 : 0.03));
            }
            assertEquals(model.size(), tree.countBelow(keyOf(keyCount)));
            if (step % 10 == 0) {
                versions.add(new Version(tree, new TreeMap<>(model)));
            }
        }
        apply(model.keySet().stream().<Change>map(Removal::new).toList());

        assertSame(RowTree.EMPTY, tree);
        versions.forEach(version -> check(version, random, keyCount));
    }

    /** Returns few or many changes, scattered or dense, some of which have the same key. */
    private static List<Change> randomChanges(Random random, int keyCount, double shareOfRows) {
        int count = 1 + random.nextInt(random.nextInt(5) == 0 ? keyCount / 2 : 5);
        int span = random.nextBoolean() ? keyCount : Math.min(keyCount, count / 2 + 1);
        int first = random.nextInt(keyCount - span + 1);
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] key = keyOf(first + random.nextInt(span));
            changes.add(
                    random.nextDouble() < shareOfRows ? new Row(key, random.nextInt(100), VALUE) : new Removal(key));
        }
        return changes;
    }

    private void apply(List<Change> changes) {
        for (Change change : changes) {
            switch (change) {
                case Row row -> model.put(row.key(), row);
                case Removal removal -> model.remove(removal.key());
            }
        }
        tree = tree.with(new ArrayList<>(changes));
    }

    /** Half of the keys are a prefix of the next one. */
    private static byte[] keyOf(int number) {
        return Arrays.copyOf(
                ByteBuffer.allocate(3).putShort((short) (number / 2)).array(), 2 + number % 2);
    }

    private static void check(Version version, Random random, int keyCount) {
        checkRange(version, new byte[0], keyOf(keyCount));
        for (int i = 0; i < 20; i++) {
            int from = random.nextInt(keyCount);
            checkRange(version, keyOf(from), keyOf(Math.max(0, from + random.nextInt(-5, 100))));
        }
        int rank = 0;
        for (byte[] key : version.model.keySet()) {
            assertArrayEquals(key, version.tree.keyAt(rank));
            assertEquals(rank++, version.tree.countBelow(key));
        }
    }

    private static void checkRange(Version version, byte[] from, byte[] until) {
        List<Row> expected = Arrays.compareUnsigned(from, until) > 0
                ? List.of()
                : List.copyOf(version.model.subMap(from, until).values());
        for (boolean isDescending : List.of(false, true)) {
            List<Row> found = new ArrayList<>();
            version.tree.range(from, until, isDescending).forEachRemaining(found::add);
            assertEquals(isDescending ? expected.reversed() : expected, found);
        }
        assertEquals(expected.size(), version.tree.countIn(from, until));
    }
}
