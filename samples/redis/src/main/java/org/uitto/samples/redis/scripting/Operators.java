package org.uitto.samples.redis.scripting;

import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** The operators of Lua 5.1, with their coercions and metamethods (reference manual, sections 2.5 and 2.8). */
final class Operators {
    private static final int MAX_METATABLE_CHAIN = 100;

    private final Interpreter interpreter;
    private final ResourceMeter meter;
    private final Table stringMetatable;

    Operators(Interpreter interpreter, ResourceMeter meter, Table stringMetatable) {
        this.interpreter = interpreter;
        this.meter = meter;
        this.stringMetatable = stringMetatable;
    }

    @Nullable
    Table metatable(LuaValue value) {
        return value instanceof Table table ? table.metatable() : value instanceof LuaString ? stringMetatable : null;
    }

    /** Returns a field of the metatable of {@code value}, or nil. */
    LuaValue metamethod(LuaValue value, LuaString event) {
        Table metatable = metatable(value);
        return metatable == null ? LuaValue.NIL : metatable.rawget(event);
    }

    LuaValue index(LuaValue object, LuaValue key) {
        meter.scan(key);
        LuaValue current = object;
        for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
            LuaValue found = current instanceof Table table ? table.rawget(key) : LuaValue.NIL;
            LuaValue handler = found.isnil() ? metamethod(current, LuaValue.INDEX) : LuaValue.NIL;
            if (handler.isfunction()) {
                return interpreter.call(handler, current, key).arg1();
            } else if (!handler.isnil()) {
                current = handler;
            } else if (current instanceof Table) {
                return found;
            } else {
                throw interpreter.typeError("index", current);
            }
        }
        throw new ScriptException("loop in gettable");
    }

    void assign(LuaValue object, LuaValue key, LuaValue value) {
        meter.scan(key);
        meter.allocate(ResourceMeter.ENTRY_BYTES);
        LuaValue current = object;
        for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
            LuaValue handler = metamethod(current, LuaValue.NEWINDEX);
            if (current instanceof Table table && table.isReadOnly()) {
                throw new ScriptException(Table.READ_ONLY);
            } else if (current instanceof Table table
                    && (handler.isnil() || !table.rawget(key).isnil())) {
                table.store(key, value);
                return;
            } else if (handler.isnil()) {
                throw interpreter.typeError("index", current);
            } else if (handler.isfunction()) {
                interpreter.call(handler, current, key, value);
                return;
            }
            current = handler;
        }
        throw new ScriptException("loop in settable");
    }

    /** Applies the arithmetic instruction {@code opcode}; a negation has its operand twice. */
    LuaValue arithmetic(int opcode, LuaValue left, LuaValue right) {
        LuaValue leftNumber = interpreter.toNumber(left);
        LuaValue rightNumber = interpreter.toNumber(right);
        if (leftNumber == null || rightNumber == null) {
            return binaryMetamethod(
                    eventOf(opcode), left, right, "perform arithmetic on", leftNumber == null ? left : right);
        }
        double x = leftNumber.todouble();
        double y = rightNumber.todouble();
        return LuaValue.valueOf(
                switch (opcode) {
                    case Lua.OP_ADD -> x + y;
                    case Lua.OP_SUB -> x - y;
                    case Lua.OP_MUL -> x * y;
                    case Lua.OP_DIV -> x / y;
                    case Lua.OP_MOD -> x - Math.floor(x / y) * y;
                    case Lua.OP_POW -> Math.pow(x, y);
                    default -> -x;
                });
    }

    private static LuaString eventOf(int opcode) {
        return switch (opcode) {
            case Lua.OP_ADD -> LuaValue.ADD;
            case Lua.OP_SUB -> LuaValue.SUB;
            case Lua.OP_MUL -> LuaValue.MUL;
            case Lua.OP_DIV -> LuaValue.DIV;
            case Lua.OP_MOD -> LuaValue.MOD;
            case Lua.OP_POW -> LuaValue.POW;
            default -> LuaValue.UNM;
        };
    }

    private LuaValue binaryMetamethod(
            LuaString event, LuaValue left, LuaValue right, String action, LuaValue unsuitable) {
        LuaValue handler = metamethod(left, event).isnil() ? metamethod(right, event) : metamethod(left, event);
        if (handler.isnil()) {
            throw interpreter.typeError(action, unsuitable);
        }
        return interpreter.call(handler, left, right).arg1();
    }

    LuaValue length(LuaValue value) {
        if (value instanceof Table table) {
            return LuaValue.valueOf(table.border());
        } else if (value instanceof LuaString text) {
            return LuaValue.valueOf(text.m_length);
        }
        throw interpreter.typeError("get length of", value);
    }

    /** Concatenates the registers from {@code first} to {@code last}, inclusive, which it overwrites. */
    LuaValue concatenate(LuaValue[] registers, int first, int last) {
        int end = last;
        while (end > first) {
            int start = end + 1;
            while (start > first && registers[start - 1].isstring()) {
                start--;
            }
            if (start < end) {
                registers[start] = join(registers, start, end);
                end = start;
            } else {
                LuaValue left = registers[end - 1];
                LuaValue right = registers[end];
                registers[--end] =
                        binaryMetamethod(LuaValue.CONCAT, left, right, "concatenate", left.isstring() ? right : left);
            }
        }
        return registers[first];
    }

    private LuaString join(LuaValue[] registers, int first, int last) {
        long length = 0;
        for (int i = first; i <= last; i++) {
            registers[i] = LuaStrings.describe(registers[i]);
            length += registers[i].rawlen();
        }
        meter.allocate(length + ResourceMeter.OBJECT_BYTES);
        byte[] joined = new byte[(int) length];
        int offset = 0;
        for (int i = first; i <= last; i++) {
            LuaString part = (LuaString) registers[i];
            part.copyInto(0, joined, offset, part.m_length);
            offset += part.m_length;
        }
        return LuaString.valueUsing(joined);
    }

    boolean isEqual(LuaValue left, LuaValue right) {
        meter.scan(left);
        if (left.raweq(right)) {
            return true;
        }
        LuaValue handler = left instanceof Table ? commonMetamethod(LuaValue.EQ, left, right) : LuaValue.NIL;
        return !handler.isnil() && interpreter.call(handler, left, right).arg1().toboolean();
    }

    boolean isLess(LuaValue left, LuaValue right, boolean orEqual) {
        if (left instanceof LuaNumber && right instanceof LuaNumber) {
            return orEqual ? left.todouble() <= right.todouble() : left.todouble() < right.todouble();
        } else if (left instanceof LuaString one && right instanceof LuaString other) {
            meter.scan(one);
            return LuaStrings.compare(one, other) < (orEqual ? 1 : 0);
        }
        LuaValue handler = commonMetamethod(orEqual ? LuaValue.LE : LuaValue.LT, left, right);
        if (!handler.isnil()) {
            return interpreter.call(handler, left, right).arg1().toboolean();
        } else if (orEqual && !commonMetamethod(LuaValue.LT, left, right).isnil()) {
            return !isLess(/* left= */ right, /* right= */ left, false);
        }
        throw new ScriptException(
                left.type() == right.type()
                        ? "attempt to compare two " + left.typename() + " values"
                        : "attempt to compare " + left.typename() + " with " + right.typename());
    }

    private LuaValue commonMetamethod(LuaString event, LuaValue left, LuaValue right) {
        LuaValue handler = metamethod(left, event);
        return handler.raweq(metamethod(right, event)) ? handler : LuaValue.NIL;
    }
}
