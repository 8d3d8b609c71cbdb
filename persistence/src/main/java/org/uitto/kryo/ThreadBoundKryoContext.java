package org.uitto.kryo;

import org.jspecify.annotations.Nullable;

/**
 * Keeps one context for a thread that serializes many values in a row, because borrowing a context costs as much as
 * serializing a small value. Outside a batch, and for a nested value, each value borrows its own. Thread-safe only
 * outside a batch.
 */
final class ThreadBoundKryoContext {
    private final KryoCodec codec;
    private @Nullable KryoContext retained;
    private boolean isInUse;

    ThreadBoundKryoContext(KryoCodec codec) {
        this.codec = codec;
    }

    void begin() {
        if (retained == null) {
            retained = codec.borrow();
        }
    }

    void end() {
        if (retained != null) {
            codec.release(retained);
            retained = null;
        }
    }

    KryoContext acquire() {
        KryoContext context = retained;
        if (context == null || isInUse) {
            return codec.borrow();
        }
        isInUse = true;
        return context;
    }

    void release(KryoContext context) {
        if (context == retained) {
            context.reset();
            isInUse = false;
        } else {
            codec.release(context);
        }
    }
}
