package org.uitto.samples.redis.scripting;

import java.util.List;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code cmsgpack} library and its encoder, which follow lua-cmsgpack 0.4. */
final class MessagePackLibrary {
    /** Tables that are nested more deeply are written as nil, which also ends cycles. */
    private static final int MAX_DEPTH = 16;

    private final ResourceMeter meter;
    private final MeteredBuffer packed;

    private MessagePackLibrary(ResourceMeter meter) {
        this.meter = meter;
        this.packed = new MeteredBuffer(meter);
    }

    static Table create() {
        Table library = new Table();
        library.rawset("_NAME", LuaValue.valueOf("cmsgpack"));
        library.rawset("_VERSION", LuaValue.valueOf("lua-cmsgpack 0.4.0"));
        library.define("pack", MessagePackLibrary::pack);
        library.define("unpack", in -> unpack(in, 0, 0));
        library.define("unpack_one", in -> unpack(in, 1, in.integer(2, 0)));
        library.define("unpack_limit", in -> unpack(in, in.integer(2), in.integer(3, 0)));
        return library;
    }

    /** Returns all values if both numbers are 0; otherwise the next offset and up to {@code limit} values. */
    private static Varargs unpack(Arguments in, int limit, int offset) {
        LuaString input = in.string(1);
        if (offset < 0 || limit < 0) {
            throw new ScriptException(
                    "Invalid request to unpack with offset of " + offset + " and limit of " + limit + ".");
        } else if (offset > input.m_length) {
            throw new ScriptException("Start offset " + offset + " greater than input length " + input.m_length + ".");
        }
        boolean isWhole = limit == 0 && offset == 0;
        MessagePackDecoder decoder = new MessagePackDecoder(input, offset, in.meter());
        List<LuaValue> values = decoder.values(isWhole ? Integer.MAX_VALUE : limit);
        if (!isWhole) {
            values.add(0, LuaValue.valueOf(decoder.nextOffset()));
        }
        return LuaValue.varargsOf(values.toArray(LuaValue[]::new));
    }

    private static Varargs pack(Arguments in) {
        if (in.count() == 0) {
            throw in.invalid(0, "MessagePack pack needs input.");
        }
        MessagePackLibrary encoder = new MessagePackLibrary(in.meter());
        for (LuaValue value : in.from(1)) {
            encoder.write(value, 0);
        }
        return encoder.packed.build();
    }

    private void write(LuaValue value, int depth) {
        meter.step(1);
        switch (value) {
            case LuaString text -> {
                if (text.m_length >= 32 && text.m_length <= 0xff) {
                    packed.add(0xd9).add(text.m_length);
                } else {
                    writeLength(text.m_length, 32, 0xa0, 0xda);
                }
                packed.add(text);
            }
            case LuaNumber _ -> writeNumber(value.todouble());
            case Table table when depth < MAX_DEPTH -> writeTable(table, depth + 1);
            default -> packed.add(!value.isboolean() ? 0xc0 : value.toboolean() ? 0xc3 : 0xc2);
        }
    }

    private void writeTable(Table table, int depth) {
        Table.Indexes indexes = table.indexes(meter);
        if (indexes.areAllKeys() && indexes.max() == indexes.count()) {
            writeLength(indexes.count(), 16, 0x90, 0xdc);
            for (int i = 1; i <= indexes.count(); i++) {
                write(table.rawget(i), depth);
            }
        } else {
            writeLength(indexes.count(), 16, 0x80, 0xde);
            table.forEach(meter, (key, value) -> {
                write(key, depth);
                write(value, depth);
            });
        }
    }

    /** Writes a length within the type byte if it is below {@code fixedLimit}, else with the 16-bit type or its 32-bit successor. */
    private void writeLength(int length, int fixedLimit, int fixedType, int shortType) {
        if (length < fixedLimit) {
            packed.add(fixedType | length);
        } else if (length <= 0xffff) {
            packed.add(shortType).addInteger(length, Short.BYTES, true);
        } else {
            packed.add(shortType + 1).addInteger(length, Integer.BYTES, true);
        }
    }

    private void writeNumber(double value) {
        long integer = LuaNumbers.truncate(value);
        if ((double) integer == value) {
            writeInteger(integer);
        } else if ((float) value == value) {
            packed.add(0xca).addInteger(Float.floatToRawIntBits((float) value), Float.BYTES, true);
        } else {
            packed.add(0xcb).addInteger(Double.doubleToRawLongBits(value), Double.BYTES, true);
        }
    }

    private void writeInteger(long value) {
        if (value >= -32 && value < 128) {
            packed.add((int) value);
            return;
        }
        int bits = value < 0
                ? Long.SIZE + 1 - Long.numberOfLeadingZeros(~value)
                : Long.SIZE - Long.numberOfLeadingZeros(value);
        int sizeExponent = bits <= Byte.SIZE ? 0 : bits <= Short.SIZE ? 1 : bits <= Integer.SIZE ? 2 : 3;
        packed.add((value < 0 ? 0xd0 : 0xcc) + sizeExponent).addInteger(value, 1 << sizeExponent, true);
    }
}
