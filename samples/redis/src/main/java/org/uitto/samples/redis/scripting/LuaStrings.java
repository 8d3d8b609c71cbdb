package org.uitto.samples.redis.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.uitto.samples.redis.protocol.Bytes;

/** Converts Lua strings, which are bytes. As a Java string, each byte is one character. */
final class LuaStrings {
    private LuaStrings() {}

    static LuaString of(String text) {
        return LuaString.valueUsing(text.getBytes(ISO_8859_1));
    }

    static LuaString of(Bytes bytes) {
        return LuaString.valueUsing(bytes.shared());
    }

    /** Returns the bytes of {@code text} from {@code start} (inclusive) to {@code end} (exclusive), both 0-based. */
    static LuaString slice(LuaString text, int start, int end) {
        return LuaString.valueOf(text.m_bytes, text.m_offset + start, end - start);
    }

    static String text(LuaString text) {
        return new String(text.m_bytes, text.m_offset, text.m_length, ISO_8859_1);
    }

    /** Decodes a string as UTF-8, for the text of a status or error reply. */
    static String decoded(LuaString text) {
        return new String(text.m_bytes, text.m_offset, text.m_length, UTF_8);
    }

    static Bytes bytes(LuaString text) {
        return Bytes.wrap(
                text.m_length == text.m_bytes.length
                        ? text.m_bytes
                        : Arrays.copyOfRange(text.m_bytes, text.m_offset, text.m_offset + text.m_length));
    }

    /** Compares by unsigned bytes. */
    static int compare(LuaString one, LuaString other) {
        return Arrays.compareUnsigned(
                one.m_bytes,
                one.m_offset,
                one.m_offset + one.m_length,
                other.m_bytes,
                other.m_offset,
                other.m_offset + other.m_length);
    }

    /** Returns a string itself and a number as a string; null for any other value. */
    static @Nullable LuaString coerce(LuaValue value) {
        if (value instanceof LuaString text) {
            return text;
        }
        return value instanceof LuaNumber ? of(LuaNumbers.text(value.todouble())) : null;
    }

    /** Returns what {@code tostring} does for a value without a metatable. */
    static LuaString describe(LuaValue value) {
        LuaString text = coerce(value);
        if (text != null) {
            return text;
        } else if (value.isnil() || value.isboolean()) {
            return of(value.tojstring());
        }
        return of(value.typename()
                + (value.isuserdata() ? ": (nil)" : ": 0x%08x".formatted(System.identityHashCode(value))));
    }
}
