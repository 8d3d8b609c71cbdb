package org.uitto.kryo;

import java.util.Arrays;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Collects the schemas that are needed to read the object being written. Costs one comparison for each object of a
 * class with a schema, and allocates nothing once the classes have been seen. One per Kryo instance.
 */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
final class SchemaCollector {
    private static final int SLOTS = 8;
    private static final int EXACT_BITS = 8;

    private final SchemaRegistry registry;
    private final IdentityHashMap<ClassSchema, ClassShapes> byFirst = new IdentityHashMap<>();
    /** A faster cache for some entries of {@link #byFirst}. */
    private final @Nullable ClassSchema[] cachedFirst = new ClassSchema[SLOTS];

    private final ClassShapes[] cachedSchemas = new ClassShapes[SLOTS];
    private ClassSchema[] collected = new ClassSchema[8];
    private int count;
    private long objectNumber;

    /** Recent results of {@link #exactSchemas}, by a hash of their ids. States, rows and messages alternate, and interning encodes the schemas. */
    private final @Nullable ClassShapes[] recentExact = new ClassShapes[1 << EXACT_BITS];

    SchemaCollector(SchemaRegistry registry) {
        this.registry = registry;
    }

    /** A serializer's handle on its schema, which remembers the object for which it was last collected. */
    static final class Handle {
        private final @Nullable ClassSchema schema;
        private long collectedFor;

        Handle(@Nullable ClassSchema schema) {
            this.schema = schema;
        }
    }

    /** Starts collecting for a new object. */
    void begin() {
        objectNumber++;
        count = 0;
    }

    void collect(Handle handle) {
        if (handle.collectedFor != objectNumber) {
            handle.collectedFor = objectNumber;
            if (handle.schema != null) {
                add(handle.schema);
            }
        }
    }

    /** Collects the schemas of an embedded value that was serialized earlier. */
    void collect(ClassShapes schemas) {
        for (int i = 0; i < schemas.count(); i++) {
            add(schemas.at(i));
        }
    }

    private void add(ClassSchema schema) {
        for (int i = 0; i < count; i++) {
            if (collected[i].id() == schema.id()) {
                return; // Already collected, through a handle or an embedded value.
            }
        }
        if (count == collected.length) {
            collected = Arrays.copyOf(collected, 2 * count);
        }
        collected[count++] = schema;
    }

    /** Returns exactly the schemas that the object needs, so that equal objects have equal schemas. */
    ClassShapes exactSchemas() {
        if (count == 0) {
            return ClassShapes.NONE;
        }
        int hash = 0;
        for (int i = 0; i < count; i++) {
            hash = (hash + collected[i].id()) * 0x9E3779B9;
        }
        int slot = hash >>> (Integer.SIZE - EXACT_BITS);
        ClassShapes exact = recentExact[slot];
        if (exact == null || exact.count() != count || !exact.holds(collected, count)) {
            exact = registry.intern(collected, count);
            recentExact[slot] = exact;
        }
        return exact;
    }

    /** Returns the schemas that the object needs, and possibly some that similar objects have needed. */
    ClassShapes schemas() {
        if (count == 0) {
            return ClassShapes.NONE;
        }
        int slot = collected[0].id() & (SLOTS - 1);
        if (count == 1 && cachedFirst[slot] == collected[0]) {
            return cachedSchemas[slot];
        }
        ClassShapes latest = byFirst.getOrDefault(collected[0], ClassShapes.NONE);
        if (!latest.holds(collected, count)) {
            latest = registry.intern(latest.and(registry.intern(collected, count)));
            byFirst.put(collected[0], latest);
        }
        cachedFirst[slot] = collected[0];
        cachedSchemas[slot] = latest;
        return latest;
    }
}
