package org.uitto.samples.redis.scripting;

import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** A library function. */
final class Builtin extends LuaFunction implements ReachableSize.Container {
    /** The implementation of a library function. */
    @FunctionalInterface
    interface Body {
        Varargs call(Arguments arguments);
    }

    private final String name;
    private final Body body;
    private final LuaValue[] captured;

    /** @param captured the values that {@code body} keeps reachable */
    Builtin(String name, Body body, LuaValue... captured) {
        this.name = name;
        this.body = body;
        this.captured = captured;
    }

    Varargs run(Interpreter interpreter, LuaValue[] arguments) {
        return body.call(new Arguments(interpreter, name, arguments));
    }

    @Override
    public void addTo(ReachableSize size) {
        size.addAll(captured);
    }
}
