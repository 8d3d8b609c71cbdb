package org.uitto.replicated.internal;

import com.esotericsoftware.kryo.io.Output;

/** Has a buffer that is used again and again give back what a single large value has made it take. */
final class BufferTrimmer {
    private static final int MOST_BYTES = 1 << 20;
    private static final int FEW_BYTES = 4096;

    private BufferTrimmer() {}

    /** {@code buffer} holds nothing any more. */
    static void reset(Output buffer) {
        if (buffer.getBuffer().length > MOST_BYTES) {
            buffer.setBuffer(new byte[FEW_BYTES], -1);
        } else {
            buffer.reset();
        }
    }
}
