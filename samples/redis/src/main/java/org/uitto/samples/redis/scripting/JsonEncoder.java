package org.uitto.samples.redis.scripting;

import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Implements {@code cjson.encode}. */
final class JsonEncoder {
    private final JsonLibrary.Options options;
    private final ResourceMeter meter;
    private final MeteredBuffer json;

    private JsonEncoder(JsonLibrary.Options options, ResourceMeter meter) {
        this.options = options;
        this.meter = meter;
        this.json = new MeteredBuffer(meter);
    }

    static LuaString encode(LuaValue value, JsonLibrary.Options options, ResourceMeter meter) {
        JsonEncoder encoder = new JsonEncoder(options, meter);
        encoder.write(value, 1);
        return encoder.json.build();
    }

    private void write(LuaValue value, int depth) {
        meter.step(1);
        if (value instanceof LuaString text) {
            writeString(text);
        } else if (value instanceof LuaNumber) {
            writeNumber(value.todouble());
        } else if (value instanceof Table table) {
            if (depth > options.encodeMaxDepth) {
                throw new ScriptException("Cannot serialise, excessive nesting (" + depth + ")");
            }
            writeTable(table, depth);
        } else if (value.isboolean()) {
            json.add(value.tojstring());
        } else if (value.isnil() || value.isuserdata()) {
            json.add("null");
        } else {
            throw new ScriptException("Cannot serialise " + value.typename() + ": type not supported");
        }
    }

    private void writeTable(Table table, int depth) {
        long length = arrayLength(table);
        json.add(length > 0 ? '[' : '{');
        for (long i = 1; i <= length; i++) {
            json.add(i > 1 ? "," : "");
            write(table.rawget(LuaValue.valueOf((double) i)), depth + 1);
        }
        String separator = "";
        Varargs entry = length > 0 ? LuaValue.NIL : table.entryAfter(LuaValue.NIL, meter);
        for (; !entry.arg1().isnil(); entry = table.entryAfter(entry.arg1(), meter)) {
            json.add(separator);
            separator = ",";
            if (entry.arg1() instanceof LuaString name) {
                writeString(name);
            } else if (entry.arg1() instanceof LuaNumber) {
                json.add('"');
                writeNumber(entry.arg1().todouble());
                json.add('"');
            } else {
                throw new ScriptException(
                        "Cannot serialise " + entry.arg1().typename() + ": table key must be a number or string");
            }
            json.add(':');
            write(entry.arg(2), depth + 1);
        }
        json.add(length > 0 ? ']' : '}');
    }

    /** Returns the highest index if the table is written as an array; 0 if it is written as an object. */
    private long arrayLength(Table table) {
        Table.Indexes indexes = table.indexes(meter);
        boolean isSparse = options.sparseRatio > 0
                && indexes.max() > (long) indexes.count() * options.sparseRatio
                && indexes.max() > options.sparseSafeLength;
        if (!indexes.areAllKeys() || (isSparse && options.convertsSparseArrays)) {
            return 0;
        } else if (isSparse) {
            throw new ScriptException("Cannot serialise table: excessively sparse array");
        }
        return indexes.max();
    }

    private void writeNumber(double value) {
        if (!Double.isFinite(value) && options.invalidNumberEncoding.equals("off")) {
            throw new ScriptException("Cannot serialise number: must not be NaN or Inf");
        }
        boolean isNull = !Double.isFinite(value) && options.invalidNumberEncoding.equals("null");
        json.add(isNull ? "null" : LuaNumbers.text(value, options.precision));
    }

    private void writeString(LuaString text) {
        json.add('"');
        for (int i = 0; i < text.m_length; i++) {
            int character = text.luaByte(i);
            int escape = JsonDecoder.ESCAPED.indexOf(character);
            if (escape >= 0) {
                json.add('\\').add(JsonDecoder.ESCAPES.charAt(escape));
            } else if (character < ' ' || character == 127) {
                json.add("\\u00")
                        .add(Character.forDigit(character >> 4, 16))
                        .add(Character.forDigit(character & 15, 16));
            } else {
                json.add(character);
            }
        }
        json.add('"');
    }
}
