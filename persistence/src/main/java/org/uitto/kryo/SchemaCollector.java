package org.uitto.kryo;

import java.util.Arrays;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Notes whose shapes are needed to read the object that is being written. Costs a comparison for each object of a class that may
 * change, and allocates nothing once the classes have been met. One per Kryo instance.
 */
@SuppressWarnings(
        "ReferenceEquality") // Most often they are the same, which is found out sooner than that they are equal.
final class SchemaCollector {
    private static final int SLOTS = 8;

    private final SchemaRegistry known;
    private final IdentityHashMap<ClassSchema, ClassShapes> byFirst = new IdentityHashMap<>();
    /** What {@link #byFirst} has for some of the first classes, found sooner. */
    private final @Nullable ClassSchema[] latestAlone = new ClassSchema[SLOTS];

    private final ClassShapes[] latestShapes = new ClassShapes[SLOTS];
    private ClassSchema[] noted = new ClassSchema[8];
    private int count;
    private long object;
    private ClassShapes latestExact = ClassShapes.NONE;

    SchemaCollector(SchemaRegistry known) {
        this.known = known;
    }

    /** The class whose shape a layout notes whenever it writes; remembers that it has. */
    static final class Mark {
        private final @Nullable ClassSchema shape;
        private long notedFor;

        Mark(@Nullable ClassSchema shape) {
            this.shape = shape;
        }
    }

    /** What is written from now on is another object. */
    void begin() {
        object++;
        count = 0;
    }

    void note(Mark mark) {
        if (mark.notedFor != object) {
            mark.notedFor = object;
            if (mark.shape != null) {
                add(mark.shape);
            }
        }
    }

    /** What is written next was turned to bytes before, and needs these. */
    void note(ClassShapes shapes) {
        for (int i = 0; i < shapes.count(); i++) {
            add(shapes.at(i));
        }
    }

    private void add(ClassSchema shape) {
        for (int i = 0; i < count; i++) {
            if (noted[i].id() == shape.id()) {
                return; // By a mark, and with a value that was turned to bytes before.
            }
        }
        if (count == noted.length) {
            noted = Arrays.copyOf(noted, 2 * count);
        }
        noted[count++] = shape;
    }

    /** The shapes that the object needs, and no others: equal objects have equal ones. */
    ClassShapes exactShapes() {
        if (latestExact.count() != count || !latestExact.holds(noted, count)) {
            latestExact = count == 0 ? ClassShapes.NONE : known.intern(noted, count);
        }
        return latestExact;
    }

    /** The shapes that the object needs, and perhaps some that others like it have needed. */
    ClassShapes shapes() {
        if (count == 0) {
            return ClassShapes.NONE;
        }
        int slot = noted[0].id() & (SLOTS - 1);
        if (count == 1 && latestAlone[slot] == noted[0]) {
            return latestShapes[slot];
        }
        ClassShapes latest = byFirst.getOrDefault(noted[0], ClassShapes.NONE);
        if (!latest.holds(noted, count)) {
            latest = known.intern(latest.and(known.intern(noted, count)));
            byFirst.put(noted[0], latest);
        }
        latestAlone[slot] = noted[0];
        latestShapes[slot] = latest;
        return latest;
    }
}
