package org.uitto.samples.redis.scripting;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Executes the bytecode of LuaJ's compiler with the semantics of Lua 5.1, within the limits of one run. Not thread-safe. */
final class Interpreter implements ReachableSize.Container {
    /** The maximum depth of calls of Lua functions. */
    static final int MAX_FRAMES = 20_000;

    /** The maximum depth of calls through library functions and metamethods, which use the Java stack. */
    static final int MAX_NESTED_CALLS = 200;

    /** The maximum number of results of a library function such as {@code unpack}, as in Redis. */
    static final int MAX_RESULTS = 8000;

    private final ResourceMeter meter;
    private final Table globals;
    private final Operators operators;

    /** The state that libraries keep for this run, by its class. */
    private final Map<Class<?>, Object> libraryStates = new HashMap<>();

    private @Nullable Frame top;
    private int frames;
    private int nestedCalls;

    /** The running coroutine, and the value of {@link #nestedCalls} at which it can yield. */
    private @Nullable Coroutine coroutine;

    private int yieldLevel;
    private boolean isYielding;

    /** Whether the latest call was made by a library function, which has no frame. */
    private boolean isCalledFromJava;

    Interpreter(ResourceMeter meter, Table globals, Table stringMetatable) {
        this.meter = meter;
        this.globals = globals;
        this.operators = new Operators(this, meter, stringMetatable);
        meter.measureWith(() -> ReachableSize.of(this, meter));
    }

    ResourceMeter meter() {
        return meter;
    }

    Operators operators() {
        return operators;
    }

    /** Returns a library's state for this run, which {@code initial} creates on first use. */
    <T> T state(Class<T> type, Supplier<T> initial) {
        return type.cast(libraryStates.computeIfAbsent(type, _ -> initial.get()));
    }

    /** Returns the frame of a library function's caller for level 1, of the next caller for 2, and so on; null if there is none. */
    @Nullable
    Frame frame(int level) {
        if (isCalledFromJava && level == 1) {
            return null;
        }
        Frame frame = top;
        for (int i = isCalledFromJava ? 2 : 1; i < level && frame != null; i++) {
            meter.step(1);
            frame = frame.caller;
        }
        return frame;
    }

    @Nullable
    Coroutine coroutine() {
        return coroutine;
    }

    /** Returns a number or a numeric string as a number; null for any other value. */
    @Nullable
    LuaValue toNumber(LuaValue value) {
        meter.scan(value);
        return LuaNumbers.coerce(value);
    }

    /** Returns the error for an operation that does not apply to the type of {@code value}. */
    ScriptException typeError(String action, LuaValue value) {
        String variable = top == null ? null : top.variableOf(value);
        String type = "a " + value.typename() + " value";
        return new ScriptException(
                "attempt to " + action + " " + (variable == null ? type : variable + " (" + type + ")"));
    }

    /** Calls a function from Java. */
    Varargs call(LuaValue function, LuaValue... arguments) {
        Frame caller = top;
        int framesBefore = frames;
        try {
            enterNestedCall();
            isCalledFromJava = true;
            Varargs results = begin(function, arguments);
            return results == null ? execute(caller) : results;
        } finally {
            nestedCalls--;
            unwind(caller, framesBefore);
        }
    }

    private void enterNestedCall() {
        if (++nestedCalls > MAX_NESTED_CALLS) {
            throw new ScriptException(ScriptException.Kind.STACK_OVERFLOW, "C stack overflow");
        }
    }

    /** Removes the frames that an error has left above {@code caller}. */
    private void unwind(@Nullable Frame caller, int framesBefore) {
        while (top != null && top != caller) {
            pop(top);
        }
        frames = framesBefore;
    }

    /** Runs a coroutine until it yields or returns, and returns the values that it passes. */
    Varargs resume(Coroutine resumed, LuaValue[] arguments) {
        Frame caller = top;
        int framesBefore = frames;
        Coroutine outer = coroutine;
        int outerYieldLevel = yieldLevel;
        try {
            enterNestedCall();
            coroutine = resumed;
            yieldLevel = nestedCalls;
            top = resumed.attach(caller, arguments);
            frames += resumed.depth();
            meter.step(resumed.depth());
            Varargs results = execute(caller);
            if (isYielding) {
                isYielding = false;
                resumed.detach(top, frames - framesBefore);
                top = caller;
            }
            return results;
        } finally {
            nestedCalls--;
            coroutine = outer;
            yieldLevel = outerYieldLevel;
            unwind(caller, framesBefore);
        }
    }

    /** Suspends the running coroutine when the calling library function returns. */
    void suspend() {
        if (coroutine == null || nestedCalls != yieldLevel) {
            throw new ScriptException("attempt to yield across metamethod/C-call boundary");
        }
        isYielding = true;
    }

    /** Runs a library function and returns its results, or pushes the frame of a Lua function and returns null. */
    private @Nullable Varargs begin(LuaValue function, LuaValue[] arguments) {
        meter.step(1L + arguments.length);
        if (function instanceof Closure closure) {
            if (frames >= MAX_FRAMES) {
                throw new ScriptException(ScriptException.Kind.STACK_OVERFLOW, "stack overflow");
            }
            meter.allocate(ResourceMeter.OBJECT_BYTES
                    + (long) Long.BYTES * (closure.prototype.maxstacksize + arguments.length));
            top = new Frame(closure, arguments, top);
            frames++;
            return null;
        } else if (function instanceof Builtin builtin) {
            long reservedBytes = meter.reservedBytes();
            try {
                return builtin.run(this, arguments);
            } finally {
                meter.release(reservedBytes);
            }
        }
        LuaValue handler = operators.metamethod(function, LuaValue.CALL);
        if (!handler.isfunction()) {
            throw typeError("call", function);
        }
        LuaValue[] withSelf = new LuaValue[arguments.length + 1];
        withSelf[0] = function;
        System.arraycopy(arguments, 0, withSelf, 1, arguments.length);
        return begin(handler, withSelf);
    }

    private void pop(Frame frame) {
        frame.closeUpvalues(0);
        top = frame.caller;
        frames--;
    }

    /** Runs the frames above {@code caller} until the lowest returns or the coroutine yields. */
    private Varargs execute(@Nullable Frame caller) {
        Varargs results = null;
        try {
            while (top != null && top != caller && !isYielding) {
                Frame frame = top;
                if (results != null) {
                    frame.accept(results);
                }
                results = transfer(frame, runUntilTransfer(frame));
            }
        } catch (ScriptException e) {
            if (top != null) {
                e.locate(top);
            }
            throw e;
        }
        return results == null ? LuaValue.NONE : results;
    }

    /** Executes a call or a return. Returns the results for the frame that is then on top; null if that frame is new. */
    private @Nullable Varargs transfer(Frame frame, int instruction) {
        int a = Lua.GETARG_A(instruction);
        int count = Lua.GETARG_B(instruction) - 1;
        int opcode = Lua.GET_OPCODE(instruction);
        if (opcode == Lua.OP_RETURN) {
            Varargs results = count == 1 ? frame.registers[a] : LuaValue.varargsOf(frame.values(a, count));
            pop(frame);
            return results;
        }
        LuaValue[] arguments = frame.values(a + 1, opcode == Lua.OP_TFORCALL ? 2 : count);
        LuaValue function = frame.registers[a];
        if (opcode == Lua.OP_TAILCALL && function instanceof Closure) {
            pop(frame);
        }
        isCalledFromJava = false;
        return begin(function, arguments);
    }

    /** Executes instructions up to the next call or return, and returns that instruction. */
    private int runUntilTransfer(Frame frame) {
        int[] code = frame.closure.prototype.code;
        LuaValue[] r = frame.registers;
        while (true) {
            meter.step(1);
            int instruction = code[frame.pc++];
            int opcode = Lua.GET_OPCODE(instruction);
            int a = Lua.GETARG_A(instruction);
            int b = Lua.GETARG_B(instruction);
            int c = Lua.GETARG_C(instruction);
            switch (opcode) {
                case Lua.OP_MOVE -> r[a] = r[b];
                case Lua.OP_LOADK -> r[a] = frame.closure.prototype.k[Lua.GETARG_Bx(instruction)];
                case Lua.OP_LOADNIL -> Arrays.fill(r, a, a + b + 1, LuaValue.NIL);
                case Lua.OP_GETUPVAL -> r[a] = upvalue(frame.closure, b);
                case Lua.OP_SETUPVAL -> frame.closure.upvalues[b].setValue(r[a]);
                case Lua.OP_GETTABUP -> r[a] = operators.index(upvalue(frame.closure, b), frame.operand(c));
                case Lua.OP_GETTABLE -> r[a] = operators.index(r[b], frame.operand(c));
                case Lua.OP_SETTABUP -> operators.assign(upvalue(frame.closure, a), frame.operand(b), frame.operand(c));
                case Lua.OP_SETTABLE -> operators.assign(r[a], frame.operand(b), frame.operand(c));
                case Lua.OP_ADD, Lua.OP_SUB, Lua.OP_MUL, Lua.OP_DIV, Lua.OP_MOD, Lua.OP_POW ->
                    r[a] = operators.arithmetic(opcode, frame.operand(b), frame.operand(c));
                case Lua.OP_UNM -> r[a] = operators.arithmetic(opcode, r[b], r[b]);
                case Lua.OP_NOT -> r[a] = LuaValue.valueOf(!r[b].toboolean());
                case Lua.OP_LEN -> r[a] = operators.length(r[b]);
                case Lua.OP_CONCAT -> r[a] = operators.concatenate(r, b, c);
                case Lua.OP_EQ -> frame.pc += operators.isEqual(frame.operand(b), frame.operand(c)) == (a != 0) ? 0 : 1;
                case Lua.OP_LT, Lua.OP_LE ->
                    frame.pc += operators.isLess(frame.operand(b), frame.operand(c), opcode == Lua.OP_LE) == (a != 0)
                            ? 0
                            : 1;
                case Lua.OP_TEST -> frame.pc += r[a].toboolean() == (c != 0) ? 0 : 1;
                case Lua.OP_VARARG -> frame.store(a, b - 1, LuaValue.varargsOf(frame.varargs));
                case Lua.OP_NEWTABLE, Lua.OP_SETLIST, Lua.OP_CLOSURE, Lua.OP_SELF -> construct(frame, instruction);
                case Lua.OP_CALL, Lua.OP_TAILCALL, Lua.OP_TFORCALL, Lua.OP_RETURN -> {
                    return instruction;
                }
                default -> branch(frame, instruction);
            }
        }
    }

    private LuaValue upvalue(Closure closure, int index) {
        return closure.upvalues[index] == null ? globals : closure.upvalues[index].getValue();
    }

    /** Executes an instruction that builds a table, a closure or a method call. */
    private void construct(Frame frame, int instruction) {
        LuaValue[] r = frame.registers;
        int a = Lua.GETARG_A(instruction);
        int b = Lua.GETARG_B(instruction);
        int c = Lua.GETARG_C(instruction);
        switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_NEWTABLE -> {
                int size = b < 8 ? b : ((b & 7) + 8) << ((b >> 3) - 1); // Encoded as a floating-point byte.
                meter.allocate(ResourceMeter.OBJECT_BYTES + (long) Integer.BYTES * size);
                Table table = new Table();
                table.growArray(size);
                r[a] = table;
            }
            case Lua.OP_SETLIST -> {
                int offset = ((c == 0 ? frame.closure.prototype.code[frame.pc++] : c) - 1) * Lua.LFIELDS_PER_FLUSH;
                LuaValue[] values = frame.values(a + 1, b == 0 ? -1 : b);
                meter.allocate((long) ResourceMeter.ENTRY_BYTES * values.length);
                ((Table) r[a]).growArray(offset + values.length);
                for (int i = 0; i < values.length; i++) {
                    r[a].rawset(offset + i + 1, values[i]);
                }
            }
            case Lua.OP_CLOSURE -> {
                Closure closure = frame.newClosure(Lua.GETARG_Bx(instruction));
                meter.allocate(ResourceMeter.OBJECT_BYTES + (long) ResourceMeter.ENTRY_BYTES * closure.upvalues.length);
                r[a] = closure;
            }
            default -> {
                LuaValue object = r[b];
                r[a] = operators.index(object, frame.operand(c));
                r[a + 1] = object;
            }
        }
    }

    /** Executes a jump or a step of a loop. */
    private void branch(Frame frame, int instruction) {
        LuaValue[] r = frame.registers;
        int a = Lua.GETARG_A(instruction);
        int distance = Lua.GETARG_sBx(instruction);
        switch (Lua.GET_OPCODE(instruction)) {
            case Lua.OP_JMP -> {
                frame.pc += distance;
                if (a > 0) {
                    frame.closeUpvalues(a - 1);
                }
            }
            case Lua.OP_LOADBOOL -> {
                r[a] = LuaValue.valueOf(Lua.GETARG_B(instruction) != 0);
                frame.pc += Lua.GETARG_C(instruction) == 0 ? 0 : 1;
            }
            case Lua.OP_TESTSET -> {
                LuaValue tested = r[Lua.GETARG_B(instruction)];
                if (tested.toboolean() == (Lua.GETARG_C(instruction) != 0)) {
                    r[a] = tested;
                } else {
                    frame.pc++;
                }
            }
            case Lua.OP_FORPREP -> {
                double initial = loopNumber(r[a], "initial value");
                r[a + 1] = LuaValue.valueOf(loopNumber(r[a + 1], "limit"));
                r[a + 2] = LuaValue.valueOf(loopNumber(r[a + 2], "step"));
                r[a] = LuaValue.valueOf(initial - r[a + 2].todouble());
                frame.pc += distance;
            }
            case Lua.OP_FORLOOP -> {
                double step = r[a + 2].todouble();
                double next = r[a].todouble() + step;
                if (step > 0 ? next <= r[a + 1].todouble() : next >= r[a + 1].todouble()) {
                    r[a] = LuaValue.valueOf(next);
                    r[a + 3] = r[a];
                    frame.pc += distance;
                }
            }
            case Lua.OP_TFORLOOP -> {
                if (!r[a + 1].isnil()) {
                    r[a] = r[a + 1];
                    frame.pc += distance;
                }
            }
            default -> throw new IllegalStateException("Unknown Lua instruction " + Lua.GET_OPCODE(instruction));
        }
    }

    private double loopNumber(LuaValue value, String role) {
        LuaValue number = toNumber(value);
        if (number == null) {
            throw new ScriptException("'for' " + role + " must be a number");
        }
        return number.todouble();
    }

    @Override
    public void addTo(ReachableSize size) {
        size.add(top);
        size.add(globals);
    }
}
