package org.uitto.samples.redis.scripting;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** A coroutine, and the {@code coroutine} library. It is a chain of frames, and needs no thread. */
final class Coroutine extends LuaValue implements ReachableSize.Container {
    private final Closure function;
    private String status = "suspended";

    /** The lowest frame, and the one that has yielded; both null unless the coroutine has yielded. */
    private @Nullable Frame base;

    private @Nullable Frame top;

    private int depth = 1;

    private Coroutine(Arguments in) {
        if (!(in.get(1) instanceof Closure closure)) {
            throw in.invalid(1, "Lua function expected");
        }
        in.meter().reserve(2L * ResourceMeter.OBJECT_BYTES);
        this.function = closure;
    }

    static Table library() {
        Table library = new Table();
        library.define("create", Coroutine::new);
        library.define(
                "running", in -> Objects.requireNonNullElse(in.interpreter().coroutine(), NIL));
        library.define("status", in -> valueOf(first(in).status(in.interpreter())));
        library.define("resume", in -> {
            Coroutine coroutine = first(in);
            return BaseLibrary.protect(() -> coroutine.resume(in.interpreter(), in.from(2)));
        });
        library.define("wrap", in -> {
            Coroutine coroutine = new Coroutine(in);
            return new Builtin("wrap", call -> coroutine.resume(call.interpreter(), call.from(1)), coroutine);
        });
        library.define("yield", in -> {
            in.interpreter().suspend();
            return varargsOf(in.from(1));
        });
        return library;
    }

    private static Coroutine first(Arguments in) {
        if (in.get(1) instanceof Coroutine coroutine) {
            return coroutine;
        }
        throw in.invalid(1, "coroutine expected");
    }

    private String status(Interpreter interpreter) {
        return equals(interpreter.coroutine()) ? "running" : status;
    }

    private Varargs resume(Interpreter interpreter, LuaValue[] arguments) {
        if (!status.equals("suspended")) {
            throw new ScriptException("cannot resume " + status(interpreter) + " coroutine");
        }
        interpreter.meter().allocate((long) Long.BYTES * (function.prototype.maxstacksize + arguments.length));
        status = "normal";
        try {
            return interpreter.resume(this, arguments);
        } finally {
            status = top == null ? "dead" : "suspended";
        }
    }

    /** Puts the frames on top of {@code caller}, passes {@code arguments} to the highest, and returns it. */
    Frame attach(@Nullable Frame caller, LuaValue[] arguments) {
        Frame resumed = top;
        if (resumed == null || base == null) {
            return new Frame(function, arguments, caller);
        }
        base.caller = caller;
        base = null;
        top = null;
        resumed.accept(varargsOf(arguments));
        return resumed;
    }

    /** Takes the highest {@code count} frames off the stack that ends in {@code highest}. */
    void detach(@Nullable Frame highest, int count) {
        Frame lowest = Objects.requireNonNull(highest);
        for (int i = 1; i < count; i++) {
            lowest = Objects.requireNonNull(lowest.caller);
        }
        lowest.caller = null;
        base = lowest;
        top = highest;
        depth = count;
    }

    /** Returns the number of frames. */
    int depth() {
        return depth;
    }

    @Override
    public int type() {
        return TTHREAD;
    }

    @Override
    public String typename() {
        return "thread";
    }

    @Override
    public void addTo(ReachableSize size) {
        size.add(function);
        size.add(top);
    }
}
