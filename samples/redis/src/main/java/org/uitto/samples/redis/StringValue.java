package org.uitto.samples.redis;

import java.util.List;

/** What a string holds: {@link Bytes}, or {@link ChunkedString} of them if it is long and is changed in parts. */
sealed interface StringValue permits Bytes, ChunkedString {
    int length();

    /** The byte at {@code index}, from 0 to 255. */
    int at(int index);

    /** The bytes from {@code start}, inclusive, to {@code end}, exclusive. */
    Bytes slice(int start, int end);

    /** All that it consists of, in order. */
    List<Bytes> pieces();

    default Bytes whole() {
        return slice(0, length());
    }
}
