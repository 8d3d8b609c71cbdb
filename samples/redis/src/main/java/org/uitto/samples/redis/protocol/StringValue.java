package org.uitto.samples.redis.protocol;

import java.util.List;

/** The contents of a string: plain {@link Bytes}, or chunks of them for a long string that is modified in parts. */
public interface StringValue {
    int length();

    /** The byte at {@code index}, from 0 to 255. */
    int at(int index);

    /** The bytes from {@code start}, inclusive, to {@code end}, exclusive. */
    Bytes slice(int start, int end);

    /** Returns the chunks, in order. */
    List<Bytes> chunks();

    default Bytes whole() {
        return slice(0, length());
    }
}
