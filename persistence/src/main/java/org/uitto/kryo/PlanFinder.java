package org.uitto.kryo;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Finds the plan by which a layout reads, most often the one of the object before. One per layout and Kryo instance. */
@SuppressWarnings(
        "ReferenceEquality") // Most often they are the same, which is found out sooner than that they are equal.
final class PlanFinder {
    private final Class<?> type;
    private final @Nullable ClassSchema own;
    private final ReadContext reading;
    private final RegistrationTable table;
    private @Nullable ClassShapes latestShapes;
    private @Nullable ClassSchema latestShape;
    private @Nullable ReadPlan latest;

    PlanFinder(Class<?> type, @Nullable ClassSchema own, ReadContext reading, RegistrationTable table) {
        this.type = type;
        this.own = own;
        this.reading = reading;
        this.table = table;
    }

    /** How to read the next object; null if nobody knows by what shape it was written. */
    @Nullable
    ReadPlan next() {
        ClassShapes shapes = reading.shapes();
        if (shapes == null || own == null) {
            return null;
        }
        if (shapes != latestShapes || latest == null) {
            ClassSchema written = shapes.find(own.id());
            if (latest == null || written != latestShape) {
                latest = ReadPlan.of(type, own, written, table);
                latestShape = written;
            }
            latestShapes = shapes;
        }
        latest.apply(reading);
        return latest;
    }
}
