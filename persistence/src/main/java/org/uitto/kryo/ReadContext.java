package org.uitto.kryo;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How the object that is being read was written, and what of it has no place here. One per Kryo instance. */
final class ReadContext {
    private @Nullable ClassShapes shapes;
    private @Nullable Consumer<Omission> omissions;

    /**
     * Another object is read from now on.
     *
     * @param writtenAs the shapes that came with it; null if there were none
     * @param toldOmissions is told what is left out that a newer version may know; null if nothing is to be left out but what its
     *     shape shows
     */
    void begin(@Nullable ClassShapes writtenAs, @Nullable Consumer<Omission> toldOmissions) {
        shapes = writtenAs;
        omissions = toldOmissions;
    }

    @Nullable
    ClassShapes shapes() {
        return shapes;
    }

    /** Whether to go on with what is known here, rather than refuse the object, where only its end is not. */
    boolean isTolerant() {
        return omissions != null;
    }

    void omitted(Omission what) {
        if (omissions != null) {
            omissions.accept(what);
        }
    }
}
