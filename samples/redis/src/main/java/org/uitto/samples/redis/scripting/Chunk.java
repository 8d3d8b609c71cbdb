package org.uitto.samples.redis.scripting;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.jse.JseMathLib;

/**
 * Compiled Lua source. Precompiled bytecode is never accepted.
 *
 * @param name the name in error messages
 * @param bytes the estimated size in memory
 */
record Chunk(String name, Prototype main, long bytes) {
    /** The {@link Prototype#is_vararg} of a function that gets its extra arguments in the table {@code arg}. */
    static final int NEEDS_ARG = 2;

    private static final int BYTES_PER_SOURCE_BYTE = 8;

    private static final Pattern SYNTAX_ERROR = Pattern.compile("chunk:(\\d+):? ?(.*)", Pattern.DOTALL);

    /** @throws ScriptException for a syntax error */
    static Chunk compile(String name, String source, ResourceMeter meter) {
        long bytes = (long) BYTES_PER_SOURCE_BYTE * source.length();
        meter.reserve(bytes);
        // The compiler folds powers with the math library that was created last, and only approximates them without
        // one.
        var _ = new JseMathLib();
        try {
            Prototype main = LuaC.instance.compile(metered(SourceTranslator.translate(source, meter), meter), "=chunk");
            finish(main);
            return new Chunk(name, main, bytes);
        } catch (LuaError | IOException | NumberFormatException | IndexOutOfBoundsException e) {
            String message = e instanceof LuaError
                    ? String.valueOf(e.getMessage()).replace(SourceTranslator.NAME_SUFFIX, "")
                    : "malformed source";
            Matcher located = SYNTAX_ERROR.matcher(message);
            throw ScriptException.of(LuaStrings.of(
                    name + ":" + (located.find() ? located.group(1) + ": " + located.group(2) : " " + message)));
        }
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // The compiler reads single bytes.
    private static InputStream metered(String source, ResourceMeter meter) {
        return new InputStream() {
            private int position;

            @Override
            public int read() {
                meter.step(1);
                return position < source.length() ? source.charAt(position++) : -1;
            }
        };
    }

    private static void finish(Prototype function) {
        if (function.k.length > Lua.MAXARG_Bx) {
            throw new LuaError("constant table overflow");
        }
        for (int i = 0; i < function.k.length; i++) {
            if (function.k[i] instanceof LuaString text) {
                function.k[i] = LuaStrings.of(LuaStrings.text(text).replace(SourceTranslator.NAME_SUFFIX, ""));
            }
        }
        for (Prototype nested : function.p) {
            finish(nested);
            if (nested.is_vararg != 0) {
                nested.numparams--; // The translator's parameter "arg" becomes a local variable.
                if (Arrays.stream(nested.code).noneMatch(instruction -> Lua.GET_OPCODE(instruction) == Lua.OP_VARARG)) {
                    nested.is_vararg = NEEDS_ARG;
                }
            }
        }
    }

    Closure instantiate() {
        return new Closure(this, main);
    }
}
