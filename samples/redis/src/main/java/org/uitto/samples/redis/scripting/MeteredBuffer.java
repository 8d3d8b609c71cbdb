package org.uitto.samples.redis.scripting;

import java.util.Arrays;
import org.luaj.vm2.LuaString;

/** Builds a Lua string within the memory limit. */
final class MeteredBuffer {
    private final ResourceMeter meter;
    private byte[] bytes = new byte[32];
    private int length;

    MeteredBuffer(ResourceMeter meter) {
        this.meter = meter;
    }

    int length() {
        return length;
    }

    /** Appends the low 8 bits of {@code value}. */
    MeteredBuffer add(int value) {
        ensureFree(1);
        bytes[length++] = (byte) value;
        return this;
    }

    MeteredBuffer add(String text) {
        ensureFree(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
        return this;
    }

    MeteredBuffer add(LuaString text) {
        return add(text, 0, text.m_length);
    }

    /** Appends the bytes of {@code text} from {@code start} (inclusive) to {@code end} (exclusive), both 0-based. */
    MeteredBuffer add(LuaString text, int start, int end) {
        ensureFree(end - start);
        System.arraycopy(text.m_bytes, text.m_offset + start, bytes, length, end - start);
        length += end - start;
        return this;
    }

    /** Appends the low {@code size} bytes of {@code value}; those beyond the eighth are zero. */
    MeteredBuffer addInteger(long value, int size, boolean isBigEndian) {
        for (int i = 0; i < size; i++) {
            int position = isBigEndian ? size - 1 - i : i;
            add(position < Long.BYTES ? (int) (value >>> (position * Byte.SIZE)) : 0);
        }
        return this;
    }

    /** Grows the buffer so that {@code more} bytes fit. */
    void ensureFree(long more) {
        if (more > bytes.length - length) {
            long capacity = Math.max(length + more, bytes.length * 3L / 2);
            meter.reserve(capacity - bytes.length); // The limit is far below the maximum size of an array.
            bytes = Arrays.copyOf(bytes, (int) capacity);
        }
    }

    /** Returns the string. The buffer must not be used afterwards. */
    LuaString build() {
        return LuaString.valueUsing(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
    }
}
