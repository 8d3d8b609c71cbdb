package org.uitto.samples.redis.scripting;

import java.util.Arrays;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** The arguments of a call of a library function. Positions are 1-based. A value of the wrong type raises Lua's usual error. */
final class Arguments {
    private final Interpreter interpreter;
    private final String function;
    private final LuaValue[] values;

    Arguments(Interpreter interpreter, String function, LuaValue[] values) {
        this.interpreter = interpreter;
        this.function = function;
        this.values = values;
    }

    Interpreter interpreter() {
        return interpreter;
    }

    ResourceMeter meter() {
        return interpreter.meter();
    }

    int count() {
        return values.length;
    }

    /** Returns an argument, or nil if it is missing. */
    LuaValue get(int position) {
        return position <= values.length ? values[position - 1] : LuaValue.NIL;
    }

    /** Returns whether an argument is present and not nil. */
    boolean has(int position) {
        return !get(position).isnil();
    }

    /** Returns the arguments from {@code position} on. */
    LuaValue[] from(int position) {
        return Arrays.copyOfRange(values, Math.min(position - 1, values.length), values.length);
    }

    /** Returns an argument that may be nil but not missing. */
    LuaValue any(int position) {
        if (position > values.length) {
            throw invalid(position, "value expected");
        }
        return get(position);
    }

    Table table(int position) {
        if (get(position) instanceof Table table) {
            return table;
        }
        throw wrongType(position, "table");
    }

    LuaValue function(int position) {
        if (!get(position).isfunction()) {
            throw wrongType(position, "function");
        }
        return get(position);
    }

    LuaString string(int position) {
        LuaString text = LuaStrings.coerce(get(position));
        if (text == null) {
            throw wrongType(position, "string");
        }
        return text;
    }

    /** Returns a string argument as a Java string. */
    String text(int position) {
        meter().reserve(string(position).m_length);
        return LuaStrings.text(string(position));
    }

    double number(int position) {
        LuaValue number = interpreter.toNumber(get(position));
        if (number == null) {
            throw wrongType(position, "number");
        }
        return number.todouble();
    }

    /** Returns a number, truncated and limited to the range of an {@code int}. */
    int integer(int position) {
        return (int) number(position);
    }

    int integer(int position, int otherwise) {
        return has(position) ? integer(position) : otherwise;
    }

    ScriptException wrongType(int position, String expected) {
        return invalid(
                position,
                expected + " expected, got "
                        + (position > values.length ? "no value" : get(position).typename()));
    }

    ScriptException invalid(int position, String reason) {
        return new ScriptException("bad argument #" + position + " to '" + function + "' (" + reason + ")");
    }
}
