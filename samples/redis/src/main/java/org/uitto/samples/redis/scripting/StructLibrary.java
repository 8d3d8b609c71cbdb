package org.uitto.samples.redis.scripting;

import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code struct} library, with the sizes and the byte order of x86-64. An instance iterates over the fields of a format. */
final class StructLibrary {
    private static final int MAX_INTEGER_BYTES = 32;

    private final Arguments in;
    private final String format;
    private int next;
    private boolean isBigEndian;
    private int maxAlignment = 1;

    /** The current field, and its size in bytes; 0 if that depends on the data. */
    private char option;

    private int size;

    private StructLibrary(Arguments in) {
        this.in = in;
        this.format = in.text(1);
    }

    static Table create() {
        Table library = new Table();
        library.define("pack", in -> new StructLibrary(in).pack());
        library.define("unpack", in -> new StructLibrary(in).unpack());
        library.define("size", in -> new StructLibrary(in).size());
        return library;
    }

    /** Moves to the next field, and returns whether there is one. */
    private boolean advance() {
        while (next < format.length()) {
            in.meter().step(1);
            option = format.charAt(next++);
            switch (option) {
                case ' ' -> {}
                case '<', '>' -> isBigEndian = option == '>';
                case '!' -> {
                    maxAlignment = count(Long.BYTES);
                    if (Integer.bitCount(maxAlignment) != 1) {
                        throw new ScriptException("alignment " + maxAlignment + " is not a power of 2");
                    }
                }
                default -> {
                    size = fieldSize();
                    return true;
                }
            }
        }
        return false;
    }

    private int fieldSize() {
        return switch (option) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> Short.BYTES;
            case 'f' -> Float.BYTES;
            case 'l', 'L', 'T', 'd' -> Long.BYTES;
            case 'c' -> count(1);
            case 's' -> 0;
            case 'i', 'I' -> {
                int bytes = count(Integer.BYTES);
                if (bytes > MAX_INTEGER_BYTES) {
                    throw new ScriptException(
                            "integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
                }
                yield bytes;
            }
            default -> throw in.invalid(1, "invalid format option '" + option + "'");
        };
    }

    private int count(int otherwise) {
        int start = next;
        long count = 0;
        while (next < format.length() && Character.isDigit(format.charAt(next))) {
            count = count * 10 + format.charAt(next++) - '0';
            if (count > Integer.MAX_VALUE) {
                throw new ScriptException("integral size overflow");
            }
        }
        return next == start ? otherwise : (int) count;
    }

    /** Returns the number of bytes that align the current field at {@code offset}. */
    private int padding(long offset) {
        int alignment = Math.min(size, maxAlignment);
        return size == 0 || option == 'c' ? 0 : (int) (alignment - (offset & (alignment - 1))) & (alignment - 1);
    }

    private Varargs size() {
        long total = 0;
        while (advance()) {
            if (size == 0 && (option == 's' || option == 'c')) {
                throw in.invalid(1, "options 'c0' - 's' have undefined sizes");
            }
            total += (long) padding(total) + size;
        }
        return LuaValue.valueOf((double) total);
    }

    private Varargs pack() {
        MeteredBuffer packed = new MeteredBuffer(in.meter());
        int position = 2;
        while (advance()) {
            packed.addInteger(0, padding(packed.length()), false);
            switch (option) {
                case 'x' -> packed.add(0);
                case 'f' ->
                    packed.addInteger(Float.floatToRawIntBits((float) in.number(position++)), size, isBigEndian);
                case 'd' -> packed.addInteger(Double.doubleToRawLongBits(in.number(position++)), size, isBigEndian);
                case 'c', 's' -> {
                    LuaString text = in.string(position++);
                    if (text.m_length < size) {
                        throw in.invalid(position, "string too short");
                    }
                    packed.add(text, 0, size == 0 ? text.m_length : size).add(option == 's' ? "\0" : "");
                }
                default -> packed.addInteger(LuaNumbers.truncateUnsigned(in.number(position++)), size, isBigEndian);
            }
        }
        return packed.build();
    }

    private Varargs unpack() {
        LuaString data = in.string(2);
        long offset = in.integer(3, 1) - 1L;
        if (offset < 0) {
            throw in.invalid(3, "offset must be 1 or greater");
        }
        List<LuaValue> values = new ArrayList<>();
        while (advance()) {
            offset += padding(offset);
            long length = option == 'c' && size == 0 ? takeLength(values) : size;
            if (length < 0 || length > data.m_length - offset) {
                throw in.invalid(2, "data string too short");
            } else if (values.size() >= Interpreter.MAX_RESULTS) {
                throw new ScriptException("stack overflow (too many results)");
            }
            int start = (int) offset;
            int end = option == 's' ? terminator(data, start) : start + (int) length;
            in.meter().reserve((long) ResourceMeter.ENTRY_BYTES + end - start);
            if (option != 'x') {
                values.add(
                        option == 'c' || option == 's'
                                ? LuaStrings.slice(data, start, end)
                                : LuaValue.valueOf(number(data, start)));
            }
            offset = option == 's' ? end + 1 : end;
        }
        values.add(LuaValue.valueOf((double) offset + 1));
        return LuaValue.varargsOf(values.toArray(LuaValue[]::new));
    }

    private static long takeLength(List<LuaValue> values) {
        if (values.isEmpty() || !(values.getLast() instanceof LuaNumber)) {
            throw new ScriptException("format 'c0' needs a previous size");
        }
        return (long) values.removeLast().todouble();
    }

    private static int terminator(LuaString data, int start) {
        int end = data.indexOf((byte) 0, start);
        if (end < 0) {
            throw new ScriptException("unfinished string in data");
        }
        return end;
    }

    private double number(LuaString data, int start) {
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = bits << Byte.SIZE | data.luaByte(start + (isBigEndian ? i : size - 1 - i));
        }
        if (option == 'f' || option == 'd') {
            return option == 'f' ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits);
        }
        int unusedBits = Math.max(0, Long.SIZE - size * Byte.SIZE);
        return Character.isLowerCase(option) ? (double) (bits << unusedBits >> unusedBits) : LuaNumbers.unsigned(bits);
    }
}
