package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;

/**
 * What is replicated: the commands that have changed something, to be run again with the same time and chance. Who has run them already
 * has the result with it.
 */
@SuppressWarnings("ReferenceEquality") // What has changed is another object.
@Immutable
final class CommandsExecuted implements KryoSerializable {
    private final long timeMillis;
    private final long seed;
    private final List<ExecutionContext.Change> changes;
    private final @Nullable Keyspace before;
    private final @Nullable Keyspace after;

    private CommandsExecuted(
            long timeMillis,
            long seed,
            List<ExecutionContext.Change> changes,
            @Nullable Keyspace before,
            @Nullable Keyspace after) {
        this.timeMillis = timeMillis;
        this.seed = seed;
        this.changes = changes;
        this.before = before;
        this.after = after;
    }

    /** All that {@code turn} has made of {@code before}. */
    static CommandsExecuted in(ExecutionContext turn, long seed, Keyspace before) {
        return new CommandsExecuted(turn.nowMillis(), seed, turn.changes(), before, turn.state());
    }

    Keyspace on(Keyspace state, Commands commands) {
        if (state == before && after != null) {
            return after;
        }
        ExecutionContext turn = new ExecutionContext(commands, state, timeMillis, seed);
        changes.forEach(turn::repeat);
        return turn.state();
    }

    static void write(Output output, CommandsExecuted happened) {
        output.writeVarLong(happened.timeMillis, true);
        output.writeLong(happened.seed);
        output.writeVarInt(happened.changes.size(), true);
        for (ExecutionContext.Change change : happened.changes) {
            output.writeVarInt(change.number() * 2 + (change.hasWaited() ? 1 : 0), true);
            Layout.writeAll(output, change.arguments());
        }
        Layout.end(output);
    }

    static CommandsExecuted read(Input input) {
        long timeMillis = input.readVarLong(true);
        long seed = input.readLong();
        List<ExecutionContext.Change> changes = new ArrayList<>();
        for (int left = Layout.readCount(input); left > 0; left--) {
            int number = input.readVarInt(true);
            changes.add(new ExecutionContext.Change(number / 2, number % 2 == 1, Layout.readAll(input)));
        }
        Layout.readEnd(input);
        return new CommandsExecuted(timeMillis, seed, changes, null, null);
    }
}
