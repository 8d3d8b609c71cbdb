package org.uitto.samples.redis.scripting;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;

/**
 * A compiled script.
 *
 * @param hasShebang whether it starts with {@code #!lua}, which subjects it to stricter checks
 * @param flags the flags that the shebang declares
 */
record Script(Chunk chunk, boolean hasShebang, Set<Flag> flags) {
    /** Redis' script flags. */
    enum Flag {
        NO_WRITES,
        ALLOW_OOM,
        ALLOW_STALE,
        NO_CLUSTER,
        ALLOW_CROSS_SLOT_KEYS
    }

    private static final String FLAGS = "flags=";

    /**
     * Compiles a script.
     *
     * @throws RedisError if the shebang is invalid
     * @throws ScriptException if the source is invalid or exceeds a limit
     */
    static Script compile(Bytes source, ResourceMeter meter) {
        String text = LuaStrings.text(LuaStrings.of(source));
        boolean hasShebang = text.startsWith("#!");
        int bodyStart = hasShebang ? text.indexOf('\n') : 0; // The line break stays, so that line numbers are right.
        if (bodyStart < 0) {
            throw new RedisError("ERR Invalid script shebang");
        }
        Set<Flag> flags = hasShebang ? parseShebang(text.substring(0, bodyStart)) : Set.of();
        return new Script(Chunk.compile("user_script", text.substring(bodyStart), meter), hasShebang, flags);
    }

    private static Set<Flag> parseShebang(String line) {
        String[] words = line.strip().split("\\s+", 0);
        if (!words[0].equals("#!lua")) {
            throw new RedisError("ERR Unexpected engine in script shebang: " + words[0]);
        }
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (int i = 1; i < words.length; i++) {
            if (!words[i].startsWith(FLAGS)) {
                throw new RedisError("ERR Unknown lua shebang option: " + words[i]);
            } else if (!words[i].equals(FLAGS)) {
                for (String name : words[i].substring(FLAGS.length()).split(",", -1)) {
                    flags.add(flag(name));
                }
            }
        }
        return flags;
    }

    private static Flag flag(String name) {
        for (Flag each : Flag.values()) {
            if (each.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(name)) {
                return each;
            }
        }
        throw new RedisError("ERR Unexpected flag in script shebang: " + name);
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }
}
