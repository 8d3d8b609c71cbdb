package org.uitto.samples.redis;

import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Commands that run on a keyspace one after another, at one time: on the leader to find out what comes of them, and on the other
 * replicas those again that have changed something. Used by one thread, once.
 */
@SuppressWarnings("ReferenceEquality") // What has changed is another object.
final class ExecutionContext {
    /**
     * A command that has changed something.
     *
     * @param number which of the turn it was: its chance depends on it
     * @param hasWaited whether who asked has waited for it, see {@link Call#hasWaited}
     */
    record Change(int number, boolean hasWaited, List<Bytes> arguments) {}

    private final CommandTable commands;
    private final long nowMillis;
    private final long seed;
    private final List<Change> changes = new ArrayList<>();
    private List<Bytes> touched = new ArrayList<>();
    private boolean isCleared;
    private Keyspace state;
    private int number;

    /** @param seed what happens by chance depends on it */
    ExecutionContext(CommandTable commands, Keyspace state, long nowMillis, long seed) {
        this.commands = commands;
        this.nowMillis = nowMillis;
        this.seed = seed;
        this.state = state.timeMillis() == nowMillis ? state : state.at(nowMillis);
    }

    /** Runs a command. If it is refused, or fails, it has changed nothing. */
    Reply run(List<Bytes> arguments) {
        return run(number, false, arguments);
    }

    /** Runs a command that has found nothing before. */
    Reply runAgain(List<Bytes> arguments) {
        return run(number, true, arguments);
    }

    /** Runs again what has run on the leader. */
    void repeat(Change change) {
        Keyspace before = state;
        run(change.number, change.hasWaited, change.arguments);
        if (state == before) {
            throw new IllegalStateException("Nothing came of " + change.arguments.get(0)
                    + ", which has changed something on the leader. Is this node of an older version?");
        }
    }

    private Reply run(int at, boolean hasWaited, List<Bytes> arguments) {
        number = at + 1;
        Keyspace before = state;
        int touchedBefore = touched.size();
        try {
            Reply reply = commands.of(arguments).body().run(new Call(this, hasWaited, arguments));
            if (state != before) {
                changes.add(new Change(at, hasWaited, arguments));
            }
            return reply;
        } catch (RedisError refusal) {
            undo(before, touchedBefore);
            return refusal.reply();
        } catch (RuntimeException failure) { // The same on every replica: no reason for any to end.
            undo(before, touchedBefore);
            return new Reply.Error("ERR internal error: " + failure);
        }
    }

    private void undo(Keyspace before, int touchedBefore) {
        state = before;
        touched.subList(touchedBefore, touched.size()).clear();
    }

    Keyspace state() {
        return state;
    }

    void put(Bytes key, Value value, long expiresAtMillis) {
        boolean isNews = isNews(key, value);
        state = state.with(key, value, expiresAtMillis);
        if (isNews) {
            touched.add(key);
        }
    }

    /** Whether there may be something for those who wait: not if a stream has the same entries to give, as after each {@code XACK}. */
    private boolean isNews(Bytes key, Value value) {
        Keyspace.Entry entry = value instanceof Stream ? entry(key) : null;
        return !(value instanceof Stream after
                && entry != null
                && entry.value() instanceof Stream before
                && before.last().equals(after.last())
                && before.groups().size() == after.groups().size());
    }

    void remove(Bytes key) {
        state = state.without(key);
        touched.add(key);
    }

    void set(ReplicatedConfig setting, long value) {
        state = state.with(setting, value);
    }

    void clear() {
        state = state.cleared();
        isCleared = true;
    }

    void publish(PubSubBacklog.Message message) {
        state = state.with(state.bulletin().plus(message));
    }

    long nowMillis() {
        return nowMillis;
    }

    Random random() {
        // Two that follow each other would begin alike.
        return new Random(
                Hashing.murmur3_128((int) seed).hashLong(seed + number).asLong());
    }

    Keyspace.@Nullable Entry entry(Bytes key) {
        return state.entry(key, nowMillis);
    }

    /** Those that have changed something so far, in order. */
    List<Change> changes() {
        return changes;
    }

    /** Whether all keys have gone since this was last asked. */
    boolean takeCleared() {
        boolean taken = isCleared;
        isCleared = false;
        return taken;
    }

    /** The keys that were changed one by one since this was last asked, in order, some of them repeatedly. */
    List<Bytes> takeTouched() {
        if (touched.isEmpty()) {
            return List.of();
        }
        List<Bytes> taken = touched;
        touched = new ArrayList<>();
        return taken;
    }
}
