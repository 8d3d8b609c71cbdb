package org.uitto.kryo;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a context for a thread that writes or reads many values in a row, which costs as much as a small value to borrow and give back.
 * Between two runs, and for a value within another, each value borrows its own. Only runs are for one thread at a time.
 */
final class KryoBatch {
    private final KryoCodec codec;
    private @Nullable KryoContext kept;
    private boolean isInUse;

    KryoBatch(KryoCodec codec) {
        this.codec = codec;
    }

    void begin() {
        if (kept == null) {
            kept = codec.borrow();
        }
    }

    void end() {
        if (kept != null) {
            codec.giveBack(kept);
            kept = null;
        }
    }

    KryoContext take() {
        KryoContext context = kept;
        if (context == null || isInUse) {
            return codec.borrow();
        }
        isInUse = true;
        return context;
    }

    void putBack(KryoContext context) {
        if (context == kept) {
            context.reset();
            isInUse = false;
        } else {
            codec.giveBack(context);
        }
    }
}
