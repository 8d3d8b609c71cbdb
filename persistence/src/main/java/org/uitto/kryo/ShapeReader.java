package org.uitto.kryo;

import org.apache.pekko.annotation.InternalApi;

/** Reads shapes that most often are those of a moment ago, and then costs a comparison of bytes. Not thread-safe. */
@InternalApi
public final class ShapeReader {
    private static final int SLOTS = 16;

    private final SchemaRegistry known;
    private final ClassShapes[] latest = new ClassShapes[SLOTS];
    private ClassShapes last = ClassShapes.NONE;

    ShapeReader(SchemaRegistry known) {
        this.known = known;
    }

    /**
     * What {@code length} bytes of {@code array} from {@code offset} hold, see {@link ClassShapes#ofBytes}; none if there are no
     * bytes.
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
            found = known.intern(ClassShapes.ofBytes(array, offset, length));
            latest[slot] = found;
        }
        return found;
    }

    private static int slot(byte[] array, int offset, int length) {
        int hash = length;
        for (int i = 0; i < Math.min(length, SLOTS); i++) { // The id of the first class and the name of its first part.
            hash = 31 * hash + array[offset + i];
        }
        return (hash ^ hash >>> 8 ^ hash >>> 16) & (SLOTS - 1);
    }
}
