package org.uitto.kryo;

import org.apache.pekko.annotation.InternalApi;

/**
 * Parses serialized class schemas, with a cache that reduces recently seen ones to a comparison of bytes. Not
 * thread-safe.
 */
@InternalApi
public final class ShapeReader {
    private static final int SLOTS = 16;

    private final SchemaRegistry registry;
    private final ClassShapes[] latest = new ClassShapes[SLOTS];
    private ClassShapes last = ClassShapes.NONE;

    ShapeReader(SchemaRegistry registry) {
        this.registry = registry;
    }

    /**
     * Parses {@code length} bytes of {@code array} at {@code offset}, see {@link ClassShapes#ofBytes}; empty if there
     * are no bytes.
     */
    public ClassShapes read(byte[] array, int offset, int length) {
        if (length == 0) {
            return ClassShapes.NONE;
        }
        if (!last.isWrittenAs(array, offset, length)) {
            last = find(array, offset, length);
        }
        return last;
    }

    private ClassShapes find(byte[] array, int offset, int length) {
        int slot = slot(array, offset, length);
        ClassShapes found = latest[slot];
        if (found == null || !found.isWrittenAs(array, offset, length)) {
            found = registry.intern(ClassShapes.ofBytes(array, offset, length));
            latest[slot] = found;
        }
        return found;
    }

    private static int slot(byte[] array, int offset, int length) {
        int hash = length;
        for (int i = 0;
                i < Math.min(length, SLOTS);
                i++) { // Covers the id of the first class and the name of its first field.
            hash = 31 * hash + array[offset + i];
        }
        return (hash ^ hash >>> 8 ^ hash >>> 16) & (SLOTS - 1);
    }
}
