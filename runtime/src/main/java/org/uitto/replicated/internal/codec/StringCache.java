package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a string that is most often one of the two before it, and then makes no new one, which would have to be hashed anew wherever
 * something is looked up by it. Not thread-safe.
 */
final class StringCache {
    private static final class Known {
        final String text;
        final byte[] written;

        Known(String text, byte[] written) {
            this.text = text;
            this.written = written;
        }

        boolean isNextOf(Input input) {
            int start = input.position();
            int end = start + written.length;
            return end <= input.limit() && Arrays.equals(input.getBuffer(), start, end, written, 0, written.length);
        }
    }

    private @Nullable Known last;
    private @Nullable Known lastButOne;

    /** The next string of {@code input}; null if it was written as that. */
    @Nullable
    String read(Input input) {
        Known known = last;
        if (known == null || !known.isNextOf(input)) {
            known = lastButOne;
            lastButOne = last;
            if (known == null || !known.isNextOf(input)) {
                return readNew(input);
            }
            last = known;
        }
        input.setPosition(input.position() + known.written.length);
        return known.text;
    }

    private @Nullable String readNew(Input input) {
        int start = input.position();
        String text = input.readString();
        last = text == null ? null : new Known(text, Arrays.copyOfRange(input.getBuffer(), start, input.position()));
        return text;
    }
}
