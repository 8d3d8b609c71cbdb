package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/**
 * A command's definition, as {@code COMMAND INFO} describes it.
 *
 * @param name in lower case
 * @param arity the number of arguments including the name; a negative value is a minimum
 * @param firstKey the index of the first key; 0 if there is none, or with {@link Flag#MOVABLEKEYS}
 * @param lastKey the index of the last key; a negative value counts from the end
 * @param step the distance between keys
 * @param body the implementation
 */
public record Command(String name, int arity, Set<Flag> flags, int firstKey, int lastKey, int step, Body body) {
    /** Redis' command flags, with Redis' names. */
    public enum Flag {
        WRITE,
        READONLY,
        DENYOOM,
        ADMIN,
        PUBSUB,
        NOSCRIPT,
        BLOCKING,
        LOADING,
        STALE,
        FAST,
        NO_AUTH,
        NO_MULTI,
        MOVABLEKEYS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A command's implementation. It must depend only on the call, because every replica executes it again. */
    @FunctionalInterface
    public interface Body {
        /**
         * Executes the command.
         *
         * @throws RedisError if it is rejected, in which case nothing has changed
         */
        Reply run(CommandInvocation call);
    }

    /** @param flags flag names separated by spaces */
    static Command of(String name, int arity, String flags, int firstKey, int lastKey, int step, Body body) {
        Set<Flag> all = EnumSet.noneOf(Flag.class);
        for (String flag : flags.split(" ", 0)) {
            all.add(Flag.valueOf(flag.toUpperCase(Locale.ROOT)));
        }
        return new Command(name, arity, all, firstKey, lastKey, step, body);
    }

    /** Returns whether this is a subcommand, such as {@code client|list}. */
    boolean isSubcommand() {
        return name.indexOf('|') >= 0;
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public boolean accepts(int arguments) {
        return arity >= 0 ? arguments == arity : arguments >= -arity;
    }

    /** Returns the arguments that are keys. */
    public List<Bytes> keys(List<Bytes> arguments) {
        List<Bytes> keys = new ArrayList<>();
        int last = lastKey < 0 ? arguments.size() + lastKey : lastKey;
        for (int i = firstKey; i > 0 && i <= last && i < arguments.size(); i += step) {
            keys.add(arguments.get(i));
        }
        if (has(Flag.MOVABLEKEYS)) {
            keys.addAll(movableKeys(arguments));
        }
        return keys;
    }

    /**
     * Returns the keys without a fixed position: the first half of the arguments after {@code STREAMS}, the one after
     * {@code STORE}, or those after {@code numkeys}.
     */
    private List<Bytes> movableKeys(List<Bytes> arguments) {
        if (name.startsWith("sort")) {
            int last = arguments.size() - 1;
            return IntStream.range(2, last)
                    .filter(i -> arguments.get(i).is("STORE"))
                    .mapToObj(i -> arguments.get(i + 1))
                    .reduce((_, later) -> later) // The last STORE wins.
                    .stream()
                    .toList();
        }
        boolean hasStreams = name.startsWith("xread");
        boolean hasTimeoutOrScript = (has(Flag.BLOCKING) && !hasStreams) || name.startsWith("eval");
        int at = hasTimeoutOrScript ? 2 : lastKey + 1;
        while (hasStreams && at < arguments.size() && !arguments.get(at).is("STREAMS")) {
            Bytes option = arguments.get(at);
            at += option.is("GROUP") ? 3 : option.is("COUNT") || option.is("BLOCK") ? 2 : 1;
        }
        int left = arguments.size() - at - 1;
        if (left <= 0 || (!hasStreams && !Numbers.isInteger(arguments.get(at)))) {
            return List.of();
        }
        long count = hasStreams ? left / 2 : Numbers.integer(arguments.get(at));
        return arguments.subList(at + 1, at + 1 + (int) Math.max(0, Math.min(left, count)));
    }
}
