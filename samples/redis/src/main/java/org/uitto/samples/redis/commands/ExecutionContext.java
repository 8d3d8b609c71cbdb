package org.uitto.samples.redis.commands;

import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.PubSubBacklog;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.Value;

/**
 * Executes a sequence of commands on a keyspace at one fixed time. The leader uses it to compute the replies, and the
 * other replicas to replay the commands that changed something. Single-use and not thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public // A changed value is a different instance.
final class ExecutionContext {
    /**
     * A command that changed the keyspace.
     *
     * @param number its position in the sequence, which seeds its random generator
     * @param hasWaited whether it had blocked before, see {@link CommandInvocation#hasWaited}
     */
    public record Change(int number, boolean hasWaited, List<Bytes> arguments) {}

    private final CommandTable commands;
    private final long nowMillis;
    private final long seed;
    private final List<Change> changes = new ArrayList<>();
    private List<Bytes> touched = new ArrayList<>();
    private boolean isCleared;
    private Keyspace state;
    private int number;

    /** @param seed the seed of all random choices */
    public ExecutionContext(CommandTable commands, Keyspace state, long nowMillis, long seed) {
        this.commands = commands;
        this.nowMillis = nowMillis;
        this.seed = seed;
        this.state = state.timeMillis() == nowMillis ? state : state.at(nowMillis);
    }

    /** Runs a command. A rejected or failed command changes nothing. */
    public Reply run(List<Bytes> arguments) {
        return run(number, false, arguments);
    }

    /** Retries a blocked command. */
    public Reply retry(List<Bytes> arguments) {
        return run(number, true, arguments);
    }

    /** Replays a command that ran on the leader. */
    public void replay(Change change) {
        Keyspace before = state;
        run(change.number, change.hasWaited, change.arguments);
        if (state == before) {
            throw new IllegalStateException(
                    "Replay of " + change.arguments.get(0)
                            + " changed nothing, but it changed the state on the leader. Check whether this node runs an older version.");
        }
    }

    private Reply run(int at, boolean hasWaited, List<Bytes> arguments) {
        number = at + 1;
        Keyspace before = state;
        int touchedBefore = touched.size();
        try {
            Reply reply = commands.of(arguments).body().run(new CommandInvocation(this, hasWaited, arguments));
            if (state != before) {
                changes.add(new Change(at, hasWaited, arguments));
            }
            return reply;
        } catch (RedisError refusal) {
            undo(before, touchedBefore);
            return refusal.reply();
        } catch (RuntimeException failure) { // The failure is the same on every replica, so none needs to stop.
            undo(before, touchedBefore);
            return new Reply.Error("ERR internal error: " + failure);
        }
    }

    private void undo(Keyspace before, int touchedBefore) {
        state = before;
        touched.subList(touchedBefore, touched.size()).clear();
    }

    public Keyspace state() {
        return state;
    }

    void put(Bytes key, Value value, long expiresAtMillis) {
        boolean mayUnblock = mayUnblock(key, value);
        state = state.with(key, value, expiresAtMillis);
        if (mayUnblock) {
            touched.add(key);
        }
    }

    /**
     * Returns whether this write may unblock a client. A stream with the same entries and groups, as after
     * {@code XACK}, cannot.
     */
    private boolean mayUnblock(Bytes key, Value value) {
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
        state = state.with(state.backlog().plus(message));
    }

    public long nowMillis() {
        return nowMillis;
    }

    Random random() {
        // Hash the seed, because consecutive seeds give similar first values.
        return new Random(
                Hashing.murmur3_128((int) seed).hashLong(seed + number).asLong());
    }

    public Keyspace.@Nullable Entry entry(Bytes key) {
        return state.entry(key, nowMillis);
    }

    /** Returns the commands that have changed the keyspace so far, in order. */
    public List<Change> changes() {
        return changes;
    }

    /** Returns whether the keyspace was flushed since the last call. */
    public boolean takeCleared() {
        boolean taken = isCleared;
        isCleared = false;
        return taken;
    }

    /** Returns the keys that were modified individually since the last call, in order, possibly with duplicates. */
    public List<Bytes> takeTouched() {
        if (touched.isEmpty()) {
            return List.of();
        }
        List<Bytes> taken = touched;
        touched = new ArrayList<>();
        return taken;
    }
}
