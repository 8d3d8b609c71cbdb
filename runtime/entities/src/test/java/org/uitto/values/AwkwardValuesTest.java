package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.kryo.internal.ValueSize;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.DeepCopy;
import org.uitto.values.AwkwardValues.Holder;
import org.uitto.values.AwkwardValues.Row;

/** Copying, comparing, sizing and exporting agree on what a value contains. {@link StoredDigestsTest} covers hashing. */
class AwkwardValuesTest {
    private static final String ROWS = "org.uitto.values.AwkwardValues#all";

    /** Only their serializer can copy these. */
    private static final Set<String> OPAQUE = Set.of("Calendar", "TimeZone", "AtomicReference", "map-entry");

    private static void assertAlike(Object expected, Object actual) {
        assertEquals(Optional.empty(), ValueDiff.firstDifference(expected, actual));
        assertEquals(JsonWriter.toJson(expected), JsonWriter.toJson(actual));
        assertEquals(ValueSize.estimate(expected, 1_000), ValueSize.estimate(actual, 1_000));
    }

    private static void assertDifferent(Object one, Object other) {
        assertNotEquals(Optional.empty(), ValueDiff.firstDifference(one, other));
        assertNotEquals(JsonWriter.toJson(one), JsonWriter.toJson(other));
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void onlyDifferentValuesAreComparedAndExportedAsDifferent(Row row) {
        assertAlike(row.create(1), row.create(1));
        assertDifferent(row.create(1), row.create(2));
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void aStateIsSharedOnlyIfItIsImmutable(Row row) {
        Holder state = row.create(1);
        DeepCopy copy = new DeepCopy(state, DeclaredType.UNKNOWN, Long.MAX_VALUE);

        assertAlike(state, copy.value());
        if (row.change() == null) {
            assertTrue(copy.isComplete());
            assertSame(state, copy.value());
        } else if (copy.isComplete()) {
            row.change().accept(((Holder) copy.value()).value());
            assertAlike(row.create(1), state);
        }
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void aChangeIsDetectedAndDoesNotReachAReply(Row row) {
        Holder original = row.create(1);
        DeepCopy reply = DeepCopy.detached(original, DeclaredType.UNKNOWN, _ -> true);
        ChangeDetector detector = new ChangeDetector(original, DeclaredType.UNKNOWN);
        assertEquals(Optional.empty(), detector.firstChange());

        if (row.change() != null) {
            row.change().accept(original.value());
            assertNotEquals(Optional.empty(), detector.firstChange());
            assertDifferent(row.create(1), original);
        }

        assertEquals(!OPAQUE.contains(row.name()), reply.isComplete());
        if (reply.isComplete()) {
            assertAlike(row.create(1), reply.value());
        }
    }

    @ParameterizedTest
    @MethodSource(ROWS)
    void theSizeOfAListIsThatOfItsElements(Row row) {
        int size = ValueSize.estimate(row.create(1), 1_000);

        assertTrue(size >= 2 && size < 20, () -> "size " + size);
        assertEquals(1 + 2 * size, ValueSize.estimate(List.of(row.create(1), row.create(1)), 1_000));
    }
}
