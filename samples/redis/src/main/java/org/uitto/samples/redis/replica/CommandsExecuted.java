package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.Environment;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.BytesCodec;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The replicated event: the commands that changed the keyspace, with the time and random seed needed to replay them. On
 * the node that executed them it also caches the result.
 */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
@Immutable
public final class CommandsExecuted implements KryoSerializable {
    /** The extension that marks commands which relied on protocol version 3. */
    private static final String VERSION_3 = "v3";

    /** The extension with the database of each change, unless all are in database 0. */
    private static final String DATABASES = "db";

    /** The extension with the changes of the script cache. Release 0.2 skips it, and they are independent of the other changes. */
    private static final String SCRIPTS = "scripts";

    private static final Environment BEFORE_VERSION_3 = new Environment() {
        @Override
        public boolean isVersion3() {
            return false;
        }
    };

    private final long timeMillis;
    private final long seed;
    private final boolean isVersion3;
    private final List<ExecutionContext.Change> changes;
    private final @Nullable Keyspace before;
    private final @Nullable Keyspace after;

    private CommandsExecuted(
            long timeMillis,
            long seed,
            boolean isVersion3,
            List<ExecutionContext.Change> changes,
            @Nullable Keyspace before,
            @Nullable Keyspace after) {
        this.timeMillis = timeMillis;
        this.seed = seed;
        this.isVersion3 = isVersion3;
        this.changes = changes;
        this.before = before;
        this.after = after;
    }

    /** Creates the event for the changes that {@code context} has made to {@code before}. */
    static CommandsExecuted of(ExecutionContext context, long seed, Keyspace before) {
        return new CommandsExecuted(
                context.nowMillis(), seed, context.hasUsedVersion3(), context.changes(), before, context.state());
    }

    Keyspace applyTo(Keyspace state, CommandTable commands) {
        if (state == before && after != null) {
            return after;
        }
        ExecutionContext context = new ExecutionContext(
                commands, state, timeMillis, seed, isVersion3 ? Environment.DEFAULT : BEFORE_VERSION_3);
        changes.forEach(context::replay);
        return context.state();
    }

    public static void write(Output output, CommandsExecuted event) {
        output.writeVarLong(event.timeMillis, true);
        output.writeLong(event.seed);
        List<ExecutionContext.Change> changes = new ArrayList<>(event.changes.size());
        List<ExecutionContext.Change> scriptChanges = new ArrayList<>();
        event.changes.forEach(
                change -> (InternalCommands.changesScripts(change.arguments()) ? scriptChanges : changes).add(change));
        writeChanges(output, changes);
        BytesCodec.end(output, event.extensions(changes, scriptChanges));
    }

    private static void writeChanges(Output output, List<ExecutionContext.Change> changes) {
        output.writeVarInt(changes.size(), true);
        for (ExecutionContext.Change change : changes) {
            output.writeVarInt(change.number() * 2 + (change.hasWaited() ? 1 : 0), true);
            BytesCodec.writeAll(output, change.arguments());
        }
    }

    private Map<String, Bytes> extensions(
            List<ExecutionContext.Change> changes, List<ExecutionContext.Change> scriptChanges) {
        Map<String, Bytes> extensions = new HashMap<>();
        if (!scriptChanges.isEmpty()) {
            Output encoded = new Output(1024, -1);
            writeChanges(encoded, scriptChanges);
            extensions.put(SCRIPTS, Bytes.wrap(encoded.toBytes()));
        }
        if (isVersion3) {
            extensions.put(VERSION_3, Bytes.EMPTY);
        }
        if (changes.stream().anyMatch(change -> change.database() != 0)) {
            ByteBuffer databases = ByteBuffer.allocate(changes.size());
            changes.forEach(change -> databases.put((byte) change.database()));
            extensions.put(DATABASES, Bytes.wrap(databases.array()));
        }
        return extensions;
    }

    public static CommandsExecuted read(Input input) {
        long timeMillis = input.readVarLong(true);
        long seed = input.readLong();
        List<ExecutionContext.Change> changes = readChanges(input);
        Map<String, Bytes> extensions = BytesCodec.readEnd(input);
        Bytes databases = extensions.getOrDefault(DATABASES, Bytes.EMPTY);
        for (int i = 0; i < databases.length(); i++) {
            ExecutionContext.Change change = changes.get(i);
            changes.set(
                    i,
                    new ExecutionContext.Change(
                            change.number(), change.hasWaited(), databases.at(i), change.arguments()));
        }
        Bytes scriptChanges = extensions.get(SCRIPTS);
        if (scriptChanges != null) {
            changes.addAll(readChanges(new Input(scriptChanges.shared())));
        }
        return new CommandsExecuted(timeMillis, seed, extensions.containsKey(VERSION_3), changes, null, null);
    }

    private static List<ExecutionContext.Change> readChanges(Input input) {
        List<ExecutionContext.Change> changes = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            int number = input.readVarInt(true);
            changes.add(new ExecutionContext.Change(number / 2, number % 2 == 1, 0, BytesCodec.readAll(input)));
        }
        return changes;
    }
}
