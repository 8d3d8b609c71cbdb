package org.uitto.samples.redis.commands;

import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.PubSubBacklog;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.ScriptCache;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.Value;

/**
 * Executes a sequence of commands on a keyspace at one fixed time. The leader uses it to compute the replies, and the
 * other replicas to replay the commands that changed something. Single-use and not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
public final class ExecutionContext {
    /**
     * A command that changed the keyspace.
     *
     * @param number its position in the sequence, which seeds its random generator
     * @param hasWaited whether it had blocked before, see {@link CommandInvocation#hasWaited}
     * @param database the selected database
     */
    public record Change(int number, boolean hasWaited, int database, List<Bytes> arguments) {}

    private record Savepoint(Keyspace state, int database, int touchedCount, int changeCount, long loggedBytes) {}

    /** The commands that write only a stream's metadata and consumer groups, which {@code WATCH} ignores. */
    private static final Set<String> IGNORED_BY_WATCH = Set.of(
            "xreadgroup",
            "xack",
            "xclaim",
            "xautoclaim",
            "xsetid",
            "xgroup|create",
            "xgroup|setid",
            "xgroup|destroy",
            "xgroup|createconsumer",
            "xgroup|delconsumer");

    private final CommandTable commands;
    private final long nowMillis;
    private final long seed;
    private final Environment environment;
    private final List<Change> changes = new ArrayList<>();
    private final BatchTimer timer = new BatchTimer();
    private final RequestBudget budget = new RequestBudget(timer);
    private long loggedBytes;
    private List<DatabaseKey> touched = new ArrayList<>();
    private boolean isCleared;
    private Keyspace state;
    private int number;
    private int database;
    private int runningCommands;
    private boolean isResp3;
    private boolean hasUsedVersion3;

    /** @param seed the seed of all random choices */
    public ExecutionContext(CommandTable commands, Keyspace state, long nowMillis, long seed) {
        this(commands, state, nowMillis, seed, Environment.DEFAULT);
    }

    public ExecutionContext(CommandTable commands, Keyspace state, long nowMillis, long seed, Environment environment) {
        this.commands = commands;
        this.nowMillis = nowMillis;
        this.seed = seed;
        this.environment = environment;
        this.state = state.timeMillis() == nowMillis ? state : state.at(nowMillis);
    }

    /**
     * Runs a command. A rejected or failed command changes nothing.
     *
     * <p>A command may call this method itself. The nested commands are then recorded in its place, so it need not be deterministic,
     * and it must change the keyspace only through them. If it throws, their changes are undone.
     */
    public Reply run(List<Bytes> arguments) {
        if (runningCommands == 0) {
            budget.startRequest();
        }
        return run(number, false, arguments);
    }

    /** Runs the commands of a transaction. If it exceeds a limit on time or memory, none of them has an effect. */
    public Reply runAll(List<List<Bytes>> transaction) {
        Savepoint before = savepoint();
        budget.startRequest();
        int refusals = timer.refusals();
        List<Reply> replies = new ArrayList<>(transaction.size());
        for (List<Bytes> arguments : transaction) {
            Reply reply = run(number, false, arguments);
            if (timer.refusals() != refusals && reply instanceof Reply.Error busy) {
                rollBack(before);
                return new Reply.Error("EXECABORT Transaction discarded because of: " + busy.text());
            }
            replies.add(reply);
        }
        return Reply.array(replies);
    }

    private Savepoint savepoint() {
        return new Savepoint(state, database, touched.size(), changes.size(), loggedBytes);
    }

    private void rollBack(Savepoint to) {
        state = to.state;
        database = to.database;
        loggedBytes = to.loggedBytes;
        touched.subList(to.touchedCount, touched.size()).clear();
        changes.subList(to.changeCount, changes.size()).clear();
    }

    /** Retries a command that blocked in {@code inDatabase}. */
    public Reply retry(int inDatabase, List<Bytes> arguments) {
        budget.startRequest();
        int selected = database;
        database = inDatabase;
        Reply reply = run(number, true, arguments);
        database = selected;
        return reply;
    }

    /** Replays a command that ran on the leader. */
    public void replay(Change change) {
        Keyspace before = state;
        database = change.database;
        budget.startRequest();
        run(change.number, change.hasWaited, change.arguments);
        if (state == before) {
            throw new IllegalStateException(
                    "Replay of " + change.arguments.getFirst()
                            + " changed nothing, but it changed the state on the leader. Check whether this node runs an older version.");
        }
    }

    private Reply run(int at, boolean hasWaited, List<Bytes> arguments) {
        number = at + 1;
        Savepoint before = savepoint();
        long reservedBytes = budget.reservedBytes();
        runningCommands++;
        try {
            budget.checkTime();
            long argumentBytes = 0;
            for (Bytes argument : arguments) {
                argumentBytes += argument.length() + (long) Integer.BYTES;
            }
            timer.expectWork(arguments.size() + argumentBytes / RequestBudget.ELEMENT_BYTES);
            Command command = commands.of(arguments);
            CommandInvocation call = new CommandInvocation(this, command, hasWaited, arguments);
            Reply reply = command.body().run(call);
            boolean hasNestedCommands = number != at + 1;
            if (hasNestedCommands) {
                database = before.database;
            } else if (!(reply instanceof Reply.Waiting)) {
                call.publishNotifications();
            }
            if (state != before.state && !hasNestedCommands) {
                changes.add(new Change(at, hasWaited, before.database, arguments));
                loggedBytes += argumentBytes;
            }
            budget.release(reservedBytes);
            if (!isInScript()) { // A script has its own limit for what it keeps.
                budget.reserve(ReplyWriter.estimateBytes(reply)
                        + Math.max(state.bytes() - before.state.bytes(), loggedBytes - before.loggedBytes));
            }
            return reply;
        } catch (RuntimeException failure) { // A failed command is not logged, so no replica needs to stop.
            budget.release(reservedBytes);
            rollBack(before);
            return failure instanceof RedisError refusal
                    ? refusal.reply()
                    : new Reply.Error("ERR internal error: " + failure);
        } finally {
            runningCommands--;
        }
    }

    /** Returns whether a script has called the current command. Unknown in a replay, so only a reply may depend on it. */
    boolean isInScript() {
        return runningCommands > 1;
    }

    public CommandTable commands() {
        return commands;
    }

    public BatchTimer timer() {
        return timer;
    }

    public RequestBudget budget() {
        return budget;
    }

    /** Returns the approximate size of the {@link #changes} in the log. */
    public long loggedBytes() {
        return loggedBytes;
    }

    public Keyspace state() {
        return state;
    }

    /** Returns the selected database. */
    public int database() {
        return database;
    }

    /** Selects the database of the following commands. */
    public void select(int selected) {
        database = selected;
    }

    /** Returns whether the client of the current command uses RESP3. Unknown in a replay. */
    public boolean isResp3() {
        return isResp3;
    }

    public void useResp3(boolean isUsed) {
        isResp3 = isUsed;
    }

    /** Returns whether the memory limit is reached. Unknown in a replay. */
    public boolean isFull() {
        return environment.isFull(state);
    }

    /** Records that a command needs protocol version 3, without which Uitto 0.8 refuses to replay it. */
    public void useVersion3() {
        hasUsedVersion3 = true;
    }

    /** Returns false only in the replay of a command from before protocol version 3. A replay gets the same result as the leader. */
    public boolean isVersion3() {
        hasUsedVersion3 = hasUsedVersion3 || environment.isVersion3();
        return hasUsedVersion3;
    }

    /** Returns whether a command has relied on version 3, which the event must record. */
    public boolean hasUsedVersion3() {
        return hasUsedVersion3;
    }

    Environment environment() {
        return environment;
    }

    /** @param before the entry that is replaced; null if there is none or it has expired */
    void put(Command command, DatabaseKey key, Keyspace.@Nullable Entry before, Value value, long expiresAtMillis) {
        state = state.with(key.database(), key.key(), value, expiresAtMillis);
        if (mayUnblock(before, value)) {
            touched.add(key);
        }
        if (before == null || !(value instanceof Stream) || !IGNORED_BY_WATCH.contains(command.name())) {
            environment.onWritten(key, state.changes());
        }
    }

    /**
     * Returns whether this write may unblock a client. A stream with the same entries and groups, as after
     * {@code XACK}, cannot.
     */
    private static boolean mayUnblock(Keyspace.@Nullable Entry entry, Value value) {
        return !(value instanceof Stream after
                && entry != null
                && entry.value() instanceof Stream before
                && before.last().equals(after.last())
                && before.groups().size() == after.groups().size());
    }

    void remove(DatabaseKey key) {
        state = state.without(key.database(), key.key());
        touched.add(key);
    }

    void set(ReplicatedConfig setting, long value) {
        state = state.with(setting, value);
    }

    /** Replaces the script cache. */
    public void set(ScriptCache scripts) {
        state = state.with(scripts);
    }

    /** Continues with a keyspace in which whole databases were flushed or exchanged. */
    void replaceDatabases(Keyspace next) {
        state = next;
        isCleared = true;
    }

    void publish(PubSubBacklog.Message message) {
        state = state.with(state.backlog().plus(message, state.setting(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS) != 0));
    }

    public long nowMillis() {
        return nowMillis;
    }

    Random random() {
        // Hash the seed, because consecutive seeds give similar first values.
        return new Random(
                Hashing.murmur3_128((int) seed).hashLong(seed + number).asLong());
    }

    /** Returns the entry of {@code key}; null if it is missing or expired. */
    public Keyspace.@Nullable Entry entry(DatabaseKey key) {
        return state.database(key.database()).entry(key.key(), nowMillis);
    }

    /** Returns the commands that have changed the keyspace so far, in order. */
    public List<Change> changes() {
        return changes;
    }

    /** Returns whether a database was flushed or exchanged since the last call. */
    public boolean takeCleared() {
        boolean taken = isCleared;
        isCleared = false;
        return taken;
    }

    /** Returns the keys that were modified individually since the last call, in order, possibly with duplicates. */
    public List<DatabaseKey> takeTouched() {
        if (touched.isEmpty()) {
            return List.of();
        }
        List<DatabaseKey> taken = touched;
        touched = new ArrayList<>();
        return taken;
    }
}
