package org.uitto.samples.redis.scripting;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;

/**
 * Compiled Lua source. Precompiled bytecode is never accepted.
 *
 * @param name the name in error messages
 * @param bytes the estimated size in memory
 */
record Chunk(String name, Prototype main, long bytes) {
    private static final int BYTES_PER_SOURCE_BYTE = 8;
    private static final String GOTO = "goto";
    private static final Pattern SYNTAX_ERROR = Pattern.compile("chunk:(\\d+):? ?(.*)", Pattern.DOTALL);

    /** @throws ScriptException for a syntax error */
    static Chunk compile(String name, String source, ResourceMeter meter) {
        long bytes = (long) BYTES_PER_SOURCE_BYTE * source.length();
        meter.reserve(bytes);
        // The compiler reserves "goto", which is an ordinary name in Lua 5.1. An alias hides it, in strings too.
        String alias = source.contains(GOTO)
                ? "g" + Long.toUnsignedString(ThreadLocalRandom.current().nextLong()) + "o"
                : GOTO;
        try {
            Prototype main = LuaC.instance.compile(metered(source.replace(GOTO, alias), meter), "=chunk");
            finish(main, alias);
            return new Chunk(name, main, bytes);
        } catch (LuaError | IOException | NumberFormatException | IndexOutOfBoundsException e) {
            String message =
                    e instanceof LuaError ? String.valueOf(e.getMessage()).replace(alias, GOTO) : "malformed source";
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

    private static void finish(Prototype function, String alias) {
        if (function.k.length > Lua.MAXARG_Bx) {
            throw new LuaError("constant table overflow");
        }
        for (int i = 0; i < function.k.length && !alias.equals(GOTO); i++) {
            if (function.k[i] instanceof LuaString text) {
                function.k[i] = LuaStrings.of(LuaStrings.text(text).replace(alias, GOTO));
            }
        }
        Arrays.stream(function.p).forEach(nested -> finish(nested, alias));
    }

    Closure instantiate() {
        return new Closure(this, main);
    }
}
