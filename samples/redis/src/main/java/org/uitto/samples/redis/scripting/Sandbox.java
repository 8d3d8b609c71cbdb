package org.uitto.samples.redis.scripting;

import java.util.List;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The global environment of scripts. It is read-only, so nothing passes from one script to the next, and it has no access to Java
 * classes, files, the network or the process. Runs one script at a time.
 */
final class Sandbox {
    private static final LuaString KEYS = LuaStrings.of("KEYS");
    private static final LuaString ARGV = LuaStrings.of("ARGV");

    private final Table globals = new Table();
    private final Table stringMetatable;

    Sandbox() {
        BaseLibrary.addTo(globals);
        globals.rawset("string", StringLibrary.create().freeze());
        globals.rawset("table", TableLibrary.create().freeze());
        globals.rawset("math", MathLibrary.math().freeze());
        globals.rawset("coroutine", Coroutine.library().freeze());
        globals.rawset("bit", MathLibrary.bit().freeze());
        globals.rawset("cjson", JsonLibrary.create().freeze());
        globals.rawset("cmsgpack", MessagePackLibrary.create().freeze());
        globals.rawset("struct", StructLibrary.create().freeze());
        globals.rawset("redis", RedisLibrary.create().freeze());
        Builtin missingGlobal = new Builtin("__index", in -> {
            throw new ScriptException("Script attempted to access nonexistent global variable '" + in.text(2) + "'");
        });
        globals.useMetatable(Table.of(LuaValue.INDEX, missingGlobal).freeze());
        globals.freeze();
        stringMetatable = Table.of(LuaValue.INDEX, globals.rawget("string")).freeze();
    }

    /**
     * Runs a script and returns its first result.
     *
     * @throws ScriptException if it fails
     */
    LuaValue run(Chunk chunk, List<Bytes> keys, List<Bytes> arguments, RedisLibrary redis, ResourceMeter meter) {
        Interpreter interpreter = new Interpreter(meter, globals, stringMetatable);
        interpreter.state(RedisLibrary.class, () -> redis);
        globals.rawset(KEYS, Table.sequence(keys.stream().map(LuaStrings::of).toList()));
        globals.rawset(
                ARGV, Table.sequence(arguments.stream().map(LuaStrings::of).toList()));
        try {
            return interpreter.call(chunk.instantiate()).arg1();
        } finally {
            globals.rawset(KEYS, LuaValue.FALSE);
            globals.rawset(ARGV, LuaValue.FALSE);
        }
    }
}
