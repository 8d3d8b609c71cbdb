package org.uitto.samples.redis.commands;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Hash;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisList;
import org.uitto.samples.redis.types.RedisSet;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.Value;

/**
 * Derives the keyspace notifications of one command from its name and from the keys that it changed. They are published as part of the
 * command, so they are replicated with it and reach the subscribers on all nodes.
 */
public final class KeyspaceNotifier {
    enum Kind {
        WRITTEN,
        REMOVED,
        EXPIRED,
        MISSED
    }

    /** An access to a key, with its entries before and after. */
    record Access(Kind kind, DatabaseKey key, Keyspace.@Nullable Entry before, Keyspace.@Nullable Entry after) {}

    /** The flags of {@code notify-keyspace-events}. The position of each is its stored bit, so the order must not change. */
    private static final String FLAGS = "g$lshzxetdnKEm";

    /** The flags that {@code A} stands for. */
    private static final String ALL = "g$lshzxetd";

    private static final char GENERIC = 'g';

    /** The events that are not named after their command. */
    private static final Map<String, String> EVENTS = Map.ofEntries(
            Map.entry("setnx", "set"),
            Map.entry("setex", "set"),
            Map.entry("psetex", "set"),
            Map.entry("getset", "set"),
            Map.entry("mset", "set"),
            Map.entry("msetnx", "set"),
            Map.entry("bitop", "set"),
            Map.entry("bitfield", "setbit"),
            Map.entry("incr", "incrby"),
            Map.entry("decr", "incrby"),
            Map.entry("decrby", "incrby"),
            Map.entry("lpushx", "lpush"),
            Map.entry("rpushx", "rpush"),
            Map.entry("blpop", "lpop"),
            Map.entry("brpop", "rpop"),
            Map.entry("sort", "sortstore"),
            Map.entry("hmset", "hset"),
            Map.entry("hsetnx", "hset"),
            Map.entry("zincrby", "zincr"),
            Map.entry("bzpopmin", "zpopmin"),
            Map.entry("bzpopmax", "zpopmax"));

    /** The commands that remove a key as a whole; so do those that store an empty result. */
    private static final Set<String> DELETING = Set.of(
            "del",
            "unlink",
            "getdel",
            "getex",
            "set",
            "expire",
            "pexpire",
            "expireat",
            "pexpireat",
            "restore",
            "bitop",
            "sort");

    /** The commands for which Redis reports a replaced key as new. */
    private static final Set<String> RECREATING = Set.of("rename", "copy", "restore");

    private static final List<String> ZADD_OPTIONS = List.of("NX", "XX", "GT", "LT", "CH", "INCR");

    private final CommandInvocation call;
    private final long enabled;

    KeyspaceNotifier(CommandInvocation call) {
        this.call = call;
        this.enabled = call.setting(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS);
    }

    /**
     * Parses the value of {@code notify-keyspace-events}.
     *
     * @throws RedisError if it has an unknown flag
     */
    static long parse(String flags) {
        long bits = 0;
        for (char flag : flags.replace("A", ALL).toCharArray()) {
            if (FLAGS.indexOf(flag) < 0) {
                throw new RedisError(
                        "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - Invalid event"
                                + " class character. Use 'Ag$lshzxeKEtmdn'.");
            }
            bits |= 1L << FLAGS.indexOf(flag);
        }
        return bits;
    }

    /** Formats the value of {@code notify-keyspace-events}. */
    public static String format(long bits) {
        StringBuilder flags = new StringBuilder();
        FLAGS.chars().filter(flag -> has(bits, (char) flag)).forEach(flags::appendCodePoint);
        return flags.toString().replace(ALL, "A");
    }

    private static boolean has(long bits, char flag) {
        return (bits & 1L << FLAGS.indexOf(flag)) != 0;
    }

    void publish(List<Access> all) {
        for (Access access : all) {
            if (access.kind == Kind.EXPIRED) {
                publish('x', "expired", access);
            } else if (access.kind == Kind.MISSED) {
                publish('m', "keymiss", access);
            }
        }
        List<Access> changes = all.stream()
                .filter(access -> access.kind == Kind.WRITTEN || access.kind == Kind.REMOVED)
                .toList();
        switch (call.name()) {
            case "rename", "renamenx" -> relocated("rename", changes);
            case "move" -> relocated("move", changes);
            case "lmove", "blmove", "rpoplpush", "brpoplpush" -> itemMoved(changes);
            default -> changes.forEach(this::changed);
        }
    }

    /** @param changes none, or the removal of the source and the write of the destination */
    private void relocated(String verb, List<Access> changes) {
        if (!changes.isEmpty()) {
            created(changes.get(1));
            publish(GENERIC, verb + "_from", changes.get(0));
            publish(GENERIC, verb + "_to", changes.get(1));
        }
    }

    /** @param changes none, or the pop and the push. Redis reports the push first. */
    private void itemMoved(List<Access> changes) {
        if (changes.isEmpty()) {
            return;
        }
        boolean hasSides = call.name().endsWith("move");
        boolean isRotation = call.arg(1).equals(call.arg(2));
        if (!isRotation) {
            created(changes.get(1));
        }
        publish('l', hasSides && call.is(4, "RIGHT") ? "rpush" : "lpush", changes.get(1));
        publish('l', hasSides && call.is(3, "LEFT") ? "lpop" : "rpop", changes.get(0));
        if (!isRotation && changes.get(0).kind == Kind.REMOVED) {
            publish(GENERIC, "del", changes.get(0));
        }
    }

    private void created(Access change) {
        if (change.before == null || RECREATING.contains(call.name())) {
            publish('n', "new", change);
        }
    }

    private void changed(Access change) {
        Keyspace.Entry after = change.after;
        if (after == null) {
            if (!DELETING.contains(call.name()) && !call.name().endsWith("store")) {
                publish(classOf(Objects.requireNonNull(change.before).value()), event(change), change);
            }
            publish(GENERIC, "del", change);
            return;
        }
        created(change);
        boolean expires = after.expiresAtMillis() != Keyspace.NEVER;
        switch (call.name()) {
            case "expire", "pexpire", "expireat", "pexpireat", "persist", "getex" ->
                publish(GENERIC, expires ? "expire" : "persist", change);
            case "copy" -> publish(GENERIC, "copy_to", change);
            case "restore" -> publish(GENERIC, "restore", change);
            case "set", "setex", "psetex" -> {
                publish('$', "set", change);
                if (expires && !(call.name().equals("set") && hasOption(3, "KEEPTTL"))) {
                    publish(GENERIC, "expire", change);
                }
            }
            default -> {
                if (after.value() instanceof Stream stream) {
                    streamChanged(
                            change,
                            change.before != null && change.before.value() instanceof Stream old ? old : Stream.EMPTY,
                            stream);
                } else {
                    publish(classOf(after.value()), event(change), change);
                }
            }
        }
    }

    private void streamChanged(Access change, Stream before, Stream after) {
        switch (call.name()) {
            case "xack" -> {} // Redis has no event for it.
            case "xreadgroup", "xclaim", "xautoclaim" -> {
                if (consumers(after) > consumers(before)) {
                    publish('t', "xgroup-createconsumer", change);
                }
            }
            default -> publish('t', call.name().replace('|', '-'), change);
        }
        if (call.name().equals("xadd") && after.length() <= before.length()) {
            publish('t', "xtrim", change);
        }
    }

    private static long consumers(Stream stream) {
        long count = 0;
        for (var group : stream.groups()) {
            count += group.getValue().consumers().size();
        }
        return count;
    }

    private String event(Access change) {
        return switch (call.name()) {
            case "lmpop", "blmpop" -> side().equals("left") ? "lpop" : "rpop";
            case "zmpop", "bzmpop" -> "zpop" + side();
            case "smove" -> change.key.key().equals(call.arg(1)) ? "srem" : "sadd";
            case "zadd" -> isIncrement() ? "zincr" : "zadd";
            default -> EVENTS.getOrDefault(call.name(), call.name());
        };
    }

    private boolean isIncrement() {
        return call.args().stream()
                .skip(2)
                .takeWhile(word -> ZADD_OPTIONS.stream().anyMatch(word::is))
                .anyMatch(word -> word.is("INCR"));
    }

    /** Returns the end from which a command such as {@code LMPOP} pops. It is followed only by an optional count. */
    private String side() {
        int last = call.count() - 1;
        boolean hasCount = Character.isDigit(call.arg(last).at(0));
        return call.arg(hasCount ? last - 2 : last).toString().toLowerCase(Locale.ROOT);
    }

    private boolean hasOption(int from, String option) {
        return call.args().stream().skip(from).anyMatch(word -> word.is(option));
    }

    private static char classOf(Value value) {
        return switch (value) {
            case RedisList _ -> 'l';
            case RedisSet _ -> 's';
            case Hash _ -> 'h';
            case RedisSortedSet _ -> 'z';
            default -> '$';
        };
    }

    private void publish(char eventClass, String event, Access access) {
        if (!has(enabled, eventClass)) {
            return;
        }
        DatabaseKey key = access.key;
        if (has(enabled, 'K')) {
            call.publish(Bytes.of("__keyspace@" + key.database() + "__:").plus(key.key()), Bytes.of(event));
        }
        if (has(enabled, 'E')) {
            call.publish(Bytes.of("__keyevent@" + key.database() + "__:" + event), key.key());
        }
    }
}
