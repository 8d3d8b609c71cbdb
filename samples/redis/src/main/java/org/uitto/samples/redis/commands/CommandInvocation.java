package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Database;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.PubSubBacklog;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Value;

/** One command invocation: its arguments and its view of the keyspace. A command must not depend on anything else. */
public final class CommandInvocation {
    /** The commands that visit every element of their keys. */
    private static final Pattern READS_ALL = Pattern.compile("sort.*|[sz](union|inter|diff).*");

    /** The size of a value above which any range of its elements may be slow. For all elements, it is 16 times lower. */
    private static final long LARGE_BYTES = 4 * 1024 * 1024;

    private final ExecutionContext context;
    private final Command command;
    private final boolean hasWaited;
    private final List<Bytes> arguments;

    /** The accesses that may need a keyspace notification; null if notifications are disabled. */
    private final @Nullable List<KeyspaceNotifier.Access> accesses;

    /** The key that was last counted as a hit or miss. */
    private @Nullable Bytes lastRead;

    CommandInvocation(ExecutionContext context, Command command, boolean hasWaited, List<Bytes> arguments) {
        this.context = context;
        this.command = command;
        this.hasWaited = hasWaited;
        this.arguments = arguments;
        this.accesses = setting(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS) == 0 ? null : new ArrayList<>();
    }

    /** Returns the context, for a command that runs other commands. */
    public ExecutionContext context() {
        return context;
    }

    RequestBudget budget() {
        return context.budget();
    }

    Glob glob(Bytes pattern) {
        return new Glob(pattern, budget());
    }

    /** Returns the name of the command, in lower case. */
    String name() {
        return command.name();
    }

    /**
     * Returns whether this is the retry of a blocked command. A key of the wrong type then counts as empty, because it
     * may still be replaced by one of the right type.
     */
    boolean hasWaited() {
        return hasWaited;
    }

    /** Returns the number of arguments, including the command name. */
    public int count() {
        return arguments.size();
    }

    /** The argument at {@code index}; 0 is the name of the command. */
    public Bytes arg(int index) {
        return arguments.get(index);
    }

    public List<Bytes> args() {
        return arguments;
    }

    /** Returns whether the argument at {@code index} exists and equals the upper-case {@code word}, ignoring case. */
    boolean is(int index, String word) {
        return index < arguments.size() && arguments.get(index).is(word);
    }

    /** @throws RedisError if the argument is not an integer */
    long integer(int index) {
        return Numbers.integer(arguments.get(index));
    }

    /** @throws RedisError if the argument is not a number */
    double real(int index) {
        return Numbers.real(arguments.get(index));
    }

    /** Returns the replicated time, in epoch milliseconds. */
    long nowMillis() {
        return context.nowMillis();
    }

    /** Returns a random generator that yields the same values on every replica. Call it at most once per command. */
    Random random() {
        return context.random();
    }

    /** Returns the keyspace with all changes so far; it may contain expired keys. */
    Keyspace keyspace() {
        return context.state();
    }

    /** Returns the selected database; it may contain expired keys. */
    Database database() {
        return keyspace().database(context.database());
    }

    long setting(ReplicatedConfig setting) {
        return keyspace().setting(setting);
    }

    void set(ReplicatedConfig setting, long value) {
        context.set(setting, value);
    }

    /** Returns the entry of {@code key}, of any type; null if it is missing or expired. */
    Keyspace.@Nullable Entry entry(Bytes key) {
        Keyspace.Entry entry = database().entry(key, nowMillis());
        if (entry != null && mayBeSlowOn(entry.value().bytes())) {
            context.timer().expectWork(entry.value().bytes());
        }
        if (countsLookups() && !key.equals(lastRead)) {
            lastRead = key;
            context.environment().onLookup(entry != null);
            if (entry == null) {
                record(KeyspaceNotifier.Kind.MISSED, selected(key), null, null);
            }
        }
        return entry;
    }

    private boolean mayBeSlowOn(long valueBytes) {
        return valueBytes > LARGE_BYTES
                ? !command.has(Command.Flag.FAST) || (count() > 2 && name().contains("pop"))
                : valueBytes > LARGE_BYTES / 16 && READS_ALL.matcher(name()).matches();
    }

    /** Returns whether the command reads the keys that it looks up, as {@code GET} and {@code GETDEL} do. */
    private boolean countsLookups() {
        return command.has(Command.Flag.READONLY) || command.name().startsWith("get");
    }

    /** Returns {@code key} in the selected database. */
    DatabaseKey selected(Bytes key) {
        return new DatabaseKey(context.database(), key);
    }

    boolean exists(Bytes key) {
        return entry(key) != null;
    }

    /**
     * Returns the value of {@code key}; null if there is none.
     *
     * @throws RedisError if it has another type
     */
    <V extends Value> @Nullable V get(Bytes key, Class<V> type) {
        Keyspace.Entry entry = entry(key);
        if (entry == null) {
            return null;
        } else if (!type.isInstance(entry.value())) {
            throw RedisError.wrongType();
        }
        return type.cast(entry.value());
    }

    /** Like {@link #get}, for a blocking command: on a retry, a value of another type also gives null. */
    <V extends Value> @Nullable V await(Bytes key, Class<V> type) {
        Keyspace.Entry entry = entry(key);
        return hasWaited && entry != null && !type.isInstance(entry.value()) ? null : get(key, type);
    }

    /** Returns the keys that follow the {@code numkeys} argument at {@code index}. */
    List<Bytes> countedKeys(int index) {
        long count = Numbers.isInteger(arg(index)) ? integer(index) : 0;
        if (count < 1) {
            throw new RedisError("ERR numkeys should be greater than 0");
        } else if (count > count() - index - 1) {
            throw RedisError.syntax();
        }
        return arguments.subList(index + 1, index + 1 + (int) count);
    }

    /** Sets the value of {@code key} and keeps its expiry, if any. */
    void put(Bytes key, Value value) {
        Keyspace.Entry entry = entry(key);
        put(key, value, entry == null ? Keyspace.NEVER : entry.expiresAtMillis());
    }

    /** @param expiresAtMillis {@link Keyspace#NEVER} for no expiry; a time in the past removes the key */
    void put(Bytes key, Value value, long expiresAtMillis) {
        put(selected(key), value, expiresAtMillis);
    }

    void put(DatabaseKey key, Value value, long expiresAtMillis) {
        if (expiresAtMillis <= nowMillis()) {
            remove(key);
            return;
        }
        Keyspace.Entry before = unlessExpired(key, stored(key));
        context.put(command, key, before, value, expiresAtMillis);
        if (accesses != null) {
            record(KeyspaceNotifier.Kind.WRITTEN, key, before, context.entry(key));
        }
    }

    /** Replaces {@code key} with a result of {@code size} elements, or removes it if there are none. Returns the size. */
    Reply store(Bytes key, Value result, int size) {
        put(key, result, size == 0 ? nowMillis() : Keyspace.NEVER);
        return Reply.of(size);
    }

    /** Removes {@code key} and returns whether it existed. */
    boolean remove(Bytes key) {
        return remove(selected(key));
    }

    boolean remove(DatabaseKey key) {
        Keyspace.Entry stored = stored(key);
        if (stored == null) {
            return false;
        }
        Keyspace.Entry before = unlessExpired(key, stored);
        context.remove(key); // An expired entry is removed too.
        if (before != null) {
            record(KeyspaceNotifier.Kind.REMOVED, key, before, null);
        }
        return before != null;
    }

    private Keyspace.@Nullable Entry stored(DatabaseKey key) {
        return keyspace().database(key.database()).entries().get(key.key());
    }

    /** Returns an entry that is about to be replaced or removed; if it has expired, reports that and returns null. */
    private Keyspace.@Nullable Entry unlessExpired(DatabaseKey key, Keyspace.@Nullable Entry stored) {
        if (stored == null || stored.expiresAtMillis() > nowMillis()) {
            return stored;
        }
        context.environment().onExpired();
        record(KeyspaceNotifier.Kind.EXPIRED, key, stored, null);
        return null;
    }

    private void record(
            KeyspaceNotifier.Kind kind,
            DatabaseKey key,
            Keyspace.@Nullable Entry before,
            Keyspace.@Nullable Entry after) {
        if (accesses != null) {
            accesses.add(new KeyspaceNotifier.Access(kind, key, before, after));
        }
    }

    /** Publishes the keyspace notifications of this command, once it has succeeded. */
    void publishNotifications() {
        if (accesses != null && !accesses.isEmpty()) {
            new KeyspaceNotifier(this).publish(accesses);
        }
    }

    /** Publishes a message to the subscribers on all nodes. */
    void publish(Bytes channel, Bytes content) {
        context.publish(new PubSubBacklog.Message(channel, content));
    }

    /** Blocks until one of {@code keys} changes, then runs the command again. */
    Reply waitFor(List<Bytes> keys, long timeoutMillis, Reply otherwise) {
        return waitFor(keys, timeoutMillis, otherwise, arguments);
    }

    /**
     * Blocks until one of {@code keys} changes, then runs {@code retry}.
     *
     * @param timeoutMillis 0 to block indefinitely
     * @param otherwise the reply where commands do not block
     * @param retry the command to run in place of this one
     */
    Reply waitFor(List<Bytes> keys, long timeoutMillis, Reply otherwise, List<Bytes> retry) {
        long until = nowMillis() + timeoutMillis;
        return new Reply.Waiting(
                context.database(), keys, timeoutMillis == 0 || until < 0 ? Keyspace.NEVER : until, otherwise, retry);
    }
}
