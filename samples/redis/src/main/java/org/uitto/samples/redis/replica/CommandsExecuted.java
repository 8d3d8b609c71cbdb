package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.types.BytesCodec;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The replicated event: the commands that changed the keyspace, with the time and random seed needed to replay them. On
 * the node that executed them it also caches the result.
 */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
@Immutable
public final class CommandsExecuted implements KryoSerializable {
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

    /** Creates the event for the changes that {@code context} has made to {@code before}. */
    static CommandsExecuted of(ExecutionContext context, long seed, Keyspace before) {
        return new CommandsExecuted(context.nowMillis(), seed, context.changes(), before, context.state());
    }

    Keyspace applyTo(Keyspace state, CommandTable commands) {
        if (state == before && after != null) {
            return after;
        }
        ExecutionContext context = new ExecutionContext(commands, state, timeMillis, seed);
        changes.forEach(context::replay);
        return context.state();
    }

    public static void write(Output output, CommandsExecuted event) {
        output.writeVarLong(event.timeMillis, true);
        output.writeLong(event.seed);
        output.writeVarInt(event.changes.size(), true);
        for (ExecutionContext.Change change : event.changes) {
            output.writeVarInt(change.number() * 2 + (change.hasWaited() ? 1 : 0), true);
            BytesCodec.writeAll(output, change.arguments());
        }
        BytesCodec.end(output);
    }

    public static CommandsExecuted read(Input input) {
        long timeMillis = input.readVarLong(true);
        long seed = input.readLong();
        List<ExecutionContext.Change> changes = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            int number = input.readVarInt(true);
            changes.add(new ExecutionContext.Change(number / 2, number % 2 == 1, BytesCodec.readAll(input)));
        }
        BytesCodec.readEnd(input);
        return new CommandsExecuted(timeMillis, seed, changes, null, null);
    }
}
