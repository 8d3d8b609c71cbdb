package org.uitto.samples.redis;

import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A command that runs: its arguments, and the keys as they are for it. All that a command may depend on is here. */
final class Call {
    private final ExecutionContext turn;
    private final boolean hasWaited;
    private final List<Bytes> arguments;

    Call(ExecutionContext turn, boolean hasWaited, List<Bytes> arguments) {
        this.turn = turn;
        this.hasWaited = hasWaited;
        this.arguments = arguments;
    }

    /**
     * Whether it has run before and found nothing. Then a key of another type is one more that has nothing yet: it may go and the right one
     * come.
     */
    boolean hasWaited() {
        return hasWaited;
    }

    /** How many arguments there are, the name of the command too. */
    int count() {
        return arguments.size();
    }

    /** The argument at {@code index}; 0 is the name of the command. */
    Bytes arg(int index) {
        return arguments.get(index);
    }

    List<Bytes> args() {
        return arguments;
    }

    /** Whether the argument at {@code index} is there and is {@code word}, which has capital letters only. */
    boolean is(int index, String word) {
        return index < arguments.size() && arguments.get(index).is(word);
    }

    /** @throws RedisError if it is no integer */
    long integer(int index) {
        return Numbers.integer(arguments.get(index));
    }

    /** @throws RedisError if it is no number */
    double real(int index) {
        return Numbers.real(arguments.get(index));
    }

    /** The replicated time, in milliseconds since 1970. */
    long nowMillis() {
        return turn.nowMillis();
    }

    /** Chance, which is the same wherever this call runs. Ask once a call. */
    Random random() {
        return turn.random();
    }

    /** The keys with all changes so far; some of them may have expired. */
    Keyspace keyspace() {
        return turn.state();
    }

    long setting(ReplicatedConfig setting) {
        return keyspace().settings().getOrDefault(setting, setting.standard());
    }

    void set(ReplicatedConfig setting, long value) {
        turn.set(setting, value);
    }

    /** What is under {@code key}, of whatever type; null if nothing is, or it has expired. */
    Keyspace.@Nullable Entry entry(Bytes key) {
        return turn.entry(key);
    }

    boolean exists(Bytes key) {
        return entry(key) != null;
    }

    /**
     * The value under {@code key}; null if there is none.
     *
     * @throws RedisError if it is of another type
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

    /** The same for a command that waits: once it has, nothing also if there is one of another type. */
    <V extends Value> @Nullable V await(Bytes key, Class<V> type) {
        Keyspace.Entry entry = entry(key);
        return hasWaited && entry != null && !type.isInstance(entry.value()) ? null : get(key, type);
    }

    /** The keys behind the argument at {@code index}, which says how many there are. */
    List<Bytes> countedKeys(int index) {
        long count = Numbers.isInteger(arg(index)) ? integer(index) : 0;
        if (count < 1) {
            throw new RedisError("ERR numkeys should be greater than 0");
        } else if (count > count() - index - 1) {
            throw RedisError.syntax();
        }
        return arguments.subList(index + 1, index + 1 + (int) count);
    }

    /** Puts a value in the place of what was there, and leaves it the time at which it expires, if it had one. */
    void put(Bytes key, Value value) {
        Keyspace.Entry entry = entry(key);
        put(key, value, entry == null ? Keyspace.NEVER : entry.expiresAtMillis());
    }

    /** @param expiresAtMillis {@link Keyspace#NEVER} if it stays; if that has passed, the key is removed */
    void put(Bytes key, Value value, long expiresAtMillis) {
        if (expiresAtMillis <= nowMillis()) {
            remove(key);
        } else {
            turn.put(key, value, expiresAtMillis);
        }
    }

    /** Whether it was there. */
    boolean remove(Bytes key) {
        if (keyspace().entries().get(key) == null) {
            return false;
        }
        boolean wasThere = exists(key);
        turn.remove(key); // Also what has expired.
        return wasThere;
    }

    void clear() {
        if (!keyspace().entries().isEmpty()) {
            turn.clear();
        }
    }

    /** Tells the subscribers of all nodes. */
    void publish(Bytes channel, Bytes content) {
        turn.publish(new PubSubBacklog.Message(channel, content));
    }

    /** There is nothing yet: waits for one of {@code keys} to change, then runs again. */
    Reply waitFor(List<Bytes> keys, long timeoutMillis, Reply otherwise) {
        return waitFor(keys, timeoutMillis, otherwise, arguments);
    }

    /**
     * The same.
     *
     * @param timeoutMillis 0 for no end
     * @param otherwise the answer when that has passed
     * @param again what runs in place of this command
     */
    Reply waitFor(List<Bytes> keys, long timeoutMillis, Reply otherwise, List<Bytes> again) {
        long until = nowMillis() + timeoutMillis;
        return new Reply.Waiting(keys, timeoutMillis == 0 || until < 0 ? Keyspace.NEVER : until, otherwise, again);
    }
}
