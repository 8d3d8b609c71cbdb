package org.uitto.samples.redis.scripting;

import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/**
 * Decodes MessagePack for {@code cmsgpack}. Nesting is limited to 1,000 levels, a declared length is never allocated in advance, and
 * every value counts toward the limits before it is created. As in Redis 7.0, the types bin and ext are rejected.
 */
public final class MessagePackDecoder {
    private static final int MAX_DEPTH = 1000;

    private final LuaString input;
    private final ResourceMeter meter;
    private int position;

    /** @param position the 0-based start */
    MessagePackDecoder(LuaString input, int position, ResourceMeter meter) {
        this.input = input;
        this.position = position;
        this.meter = meter;
    }

    /**
     * Decodes all values of {@code input} outside a script.
     *
     * @throws ScriptException if it is malformed or exceeds a limit
     */
    public static List<LuaValue> decode(byte[] input, ScriptLimits limits) {
        return new MessagePackDecoder(LuaString.valueUsing(input), 0, new ResourceMeter(limits))
                .values(Integer.MAX_VALUE);
    }

    /** Reads values until the input ends, but at most {@code maxCount}. */
    List<LuaValue> values(int maxCount) {
        List<LuaValue> values = new ArrayList<>();
        while (values.size() < maxCount && position < input.m_length) {
            if (values.size() == Interpreter.MAX_RESULTS) {
                throw new ScriptException(
                        "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
            }
            values.add(value(1));
        }
        return values;
    }

    /** Returns the 0-based position of the next value; -1 at the end of the input. */
    int nextOffset() {
        return position == input.m_length ? -1 : position;
    }

    private LuaValue value(int depth) {
        meter.reserve(ResourceMeter.ENTRY_BYTES);
        int type = (int) unsigned(1);
        if (type < 0x80 || type >= 0xe0) {
            return LuaValue.valueOf((byte) type);
        } else if (type < 0xa0) {
            return table(type & 0x0f, type < 0x90, depth);
        } else if (type < 0xc0) {
            return string(type & 0x1f);
        }
        return switch (type) {
            case 0xc0 -> LuaValue.NIL;
            case 0xc2, 0xc3 -> LuaValue.valueOf(type == 0xc3);
            case 0xca -> LuaValue.valueOf(Float.intBitsToFloat((int) unsigned(Float.BYTES)));
            case 0xcb -> LuaValue.valueOf(Double.longBitsToDouble(unsigned(Double.BYTES)));
            case 0xcc, 0xcd, 0xce, 0xcf ->
                LuaValue.valueOf((double) unsigned(1 << (type - 0xcc))); // Signed above 2^63, as in Redis.
            case 0xd0, 0xd1, 0xd2, 0xd3 -> LuaValue.valueOf((double) signed(1 << (type - 0xd0)));
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (type - 0xd9)));
            case 0xdc, 0xdd -> table(unsigned(2 << (type - 0xdc)), false, depth);
            case 0xde, 0xdf -> table(unsigned(2 << (type - 0xde)), true, depth);
            default -> throw new ScriptException("Bad data format in input.");
        };
    }

    private Table table(long count, boolean isMap, int depth) {
        if (depth > MAX_DEPTH) {
            throw new ScriptException("Found too many nested data structures (" + depth + ") at byte " + position);
        }
        require(isMap ? 2 * count : count);
        meter.reserve(ResourceMeter.OBJECT_BYTES);
        Table table = new Table();
        for (int index = 1; index <= count; index++) {
            LuaValue key = isMap ? value(depth + 1) : LuaValue.valueOf(index);
            table.store(key, value(depth + 1));
        }
        return table;
    }

    private LuaString string(long length) {
        require(length);
        meter.reserve(length + ResourceMeter.OBJECT_BYTES);
        int start = position;
        position += (int) length;
        return LuaStrings.slice(input, start, position);
    }

    private long unsigned(int size) {
        require(size);
        long value = 0;
        for (int i = 0; i < size; i++) {
            value = value << Byte.SIZE | input.luaByte(position++);
        }
        return value;
    }

    private long signed(int size) {
        int unusedBits = Long.SIZE - size * Byte.SIZE;
        return unsigned(size) << unusedBits >> unusedBits;
    }

    private void require(long bytes) {
        if (bytes > input.m_length - position) {
            throw new ScriptException("Missing bytes in input.");
        }
    }
}
