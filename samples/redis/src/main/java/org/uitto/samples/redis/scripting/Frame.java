package org.uitto.samples.redis.scripting;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.UpValue;
import org.luaj.vm2.Upvaldesc;
import org.luaj.vm2.Varargs;

/** The activation of a {@link Closure}. Frames are on the heap, so a call between Lua functions uses no Java stack. */
final class Frame implements ReachableSize.Container {
    private static final LuaValue[] NO_VALUES = {};

    final Closure closure;
    final LuaValue[] registers;
    final LuaValue[] varargs;

    /** The next frame of the call stack, also across library functions. */
    @Nullable
    Frame caller;

    /** The index of the next instruction. */
    int pc;

    private UpValue @Nullable [] openUpvalues;

    /** The results of the last call or {@code ...} whose number is not fixed. They logically start at {@link #openRegister}. */
    private Varargs openResults = LuaValue.NONE;

    private int openRegister;

    Frame(Closure closure, LuaValue[] arguments, @Nullable Frame caller) {
        Prototype prototype = closure.prototype;
        int named = Math.min(arguments.length, prototype.numparams);
        this.closure = closure;
        this.caller = caller;
        this.registers = new LuaValue[prototype.maxstacksize];
        this.varargs = prototype.is_vararg == 0 ? NO_VALUES : Arrays.copyOfRange(arguments, named, arguments.length);
        System.arraycopy(arguments, 0, registers, 0, named);
        Arrays.fill(registers, named, registers.length, LuaValue.NIL);
        if (prototype.is_vararg == Chunk.NEEDS_ARG) {
            Table extra = Table.sequence(Arrays.asList(varargs));
            extra.rawset("n", varargs.length);
            registers[prototype.numparams] = extra;
        }
    }

    /** Returns the register or constant that an instruction's operand names. */
    LuaValue operand(int operand) {
        return Lua.ISK(operand) ? closure.prototype.k[Lua.INDEXK(operand)] : registers[operand];
    }

    /** Returns {@code count} registers from {@code first}; if {@code count} is negative, all up to and including the open results. */
    LuaValue[] values(int first, int count) {
        if (count >= 0) {
            return Arrays.copyOfRange(registers, first, first + count);
        }
        int fixed = openRegister - first;
        LuaValue[] values = Arrays.copyOfRange(registers, first, openRegister + openResults.narg());
        for (int i = fixed; i < values.length; i++) {
            values[i] = openResults.arg(i - fixed + 1);
        }
        openResults = LuaValue.NONE;
        return values;
    }

    /** Stores {@code count} values from register {@code first} on; if {@code count} is negative, keeps all as the open results. */
    void store(int first, int count, Varargs values) {
        if (count < 0) {
            openRegister = first;
            openResults = values;
        }
        for (int i = 0; i < count; i++) {
            registers[first + i] = values.arg(i + 1);
        }
    }

    /** Stores the results of the call that the current instruction has made. */
    void accept(Varargs results) {
        int instruction = closure.prototype.code[pc - 1];
        int a = Lua.GETARG_A(instruction);
        switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_TFORCALL -> store(a + 3, Lua.GETARG_C(instruction), results);
            case Lua.OP_TAILCALL -> store(a, -1, results);
            default -> store(a, Lua.GETARG_C(instruction) - 1, results);
        }
    }

    /** Creates a closure of the nested function with this index. */
    Closure newClosure(int index) {
        Closure nested = new Closure(closure.chunk, closure.prototype.p[index]);
        for (int i = 0; i < nested.upvalues.length; i++) {
            Upvaldesc source = nested.prototype.upvalues[i];
            nested.upvalues[i] = source.instack ? open(source.idx) : closure.upvalues[source.idx];
        }
        return nested;
    }

    private UpValue open(int register) {
        if (openUpvalues == null) {
            openUpvalues = new UpValue[registers.length];
        }
        if (openUpvalues[register] == null) {
            openUpvalues[register] = new UpValue(registers, register);
        }
        return openUpvalues[register];
    }

    /** Detaches the captured variables from register {@code first} on, whose scope has ended. */
    void closeUpvalues(int first) {
        for (int i = first; openUpvalues != null && i < openUpvalues.length; i++) {
            if (openUpvalues[i] != null) {
                openUpvalues[i].close();
                openUpvalues[i] = null;
            }
        }
    }

    int line() {
        return closure.prototype.lineinfo[Math.max(0, pc - 1)];
    }

    /** Returns the prefix of an error message, such as {@code user_script:3: }. */
    String position() {
        return closure.chunk.name() + ":" + line() + ": ";
    }

    /** Names the variable from which the current instruction has read {@code value}, such as {@code local 'x'}; null if there is none. */
    @SuppressWarnings("ReferenceEquality") // The operand is identified by its instance.
    @Nullable
    String variableOf(LuaValue value) {
        int instruction = closure.prototype.code[pc - 1];
        int opcode = Lua.GET_OPCODE(instruction);
        int first = opcode == Lua.OP_CALL || opcode == Lua.OP_TAILCALL || opcode == Lua.OP_SETTABLE
                ? Lua.GETARG_A(instruction)
                : Lua.GETARG_B(instruction);
        if (opcode == Lua.OP_GETTABUP || opcode == Lua.OP_SETTABUP) {
            int upvalue = opcode == Lua.OP_GETTABUP ? first : Lua.GETARG_A(instruction);
            return closure.upvalues[upvalue] != null && closure.upvalues[upvalue].getValue() == value
                    ? "upvalue '" + closure.prototype.upvalues[upvalue].name + "'"
                    : null;
        }
        for (int register : new int[] {first, Lua.GETARG_C(instruction)}) {
            if (opcode != Lua.OP_TFORCALL && register < registers.length && registers[register] == value) {
                return nameOf(register, pc - 1);
            }
        }
        return null;
    }

    private @Nullable String nameOf(int register, int before) {
        Prototype prototype = closure.prototype;
        LuaString local = prototype.getlocalname(register + 1, before);
        if (local != null) {
            return "local '" + local + "'";
        }
        int at = before - 1;
        while (at >= 0
                && !(Lua.GETARG_A(prototype.code[at]) == register
                        && Lua.testAMode(Lua.GET_OPCODE(prototype.code[at])))) {
            at--;
        }
        if (at < 0) {
            return null;
        }
        int b = Lua.GETARG_B(prototype.code[at]);
        int c = Lua.GETARG_C(prototype.code[at]);
        return switch (Lua.GET_OPCODE(prototype.code[at])) {
            case Lua.OP_MOVE -> b < register ? nameOf(b, at) : null;
            case Lua.OP_GETUPVAL -> "upvalue '" + prototype.upvalues[b].name + "'";
            case Lua.OP_GETTABUP -> (closure.upvalues[b] == null ? "global " : "field ") + keyOf(c);
            case Lua.OP_GETTABLE -> "field " + keyOf(c);
            case Lua.OP_SELF -> "method " + keyOf(c);
            default -> null;
        };
    }

    private String keyOf(int operand) {
        return Lua.ISK(operand) && operand(operand) instanceof LuaString name
                ? "'" + LuaStrings.text(name) + "'"
                : "'?'";
    }

    @Override
    public void addTo(ReachableSize size) {
        size.add(closure);
        size.add(caller);
        size.addAll(registers);
        size.addAll(varargs);
        size.addAll(openResults);
    }
}
