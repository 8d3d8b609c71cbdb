package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.CommandTraceContexts;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.replicated.internal.tracing.CommandTracer.CommandLocation;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.replicated.internal.tracing.CommandTracing;

/** Passes the commands of a batch, local or serialized, to the {@link LeaderTermState} in order. */
final class CommandBatchHandler<Command, Event, State> {
    private final ValueCodec codec;
    private final GroupId group;
    private final NodeId self;
    private final CommandTracing tracing;

    /** @param self this node */
    CommandBatchHandler(ValueCodec codec, GroupId group, NodeId self, CommandTracing tracing) {
        this.codec = codec;
        this.group = group;
        this.self = self;
        this.tracing = tracing;
    }

    /** Handles a batch that {@code leadership} has admitted. */
    void handle(LeaderTermState<Command, Event, State> leadership, CommandBatch batch) {
        codec.beginBatch();
        try {
            handleEach(leadership, batch);
        } finally {
            codec.endBatch();
        }
    }

    private void handleEach(LeaderTermState<Command, Event, State> leadership, CommandBatch batch) {
        if (batch.payload() instanceof LocalCommands local) {
            long number = batch.header().firstNumber();
            leadership.prefetch(local.commands());
            for (Object command : local.commands()) {
                handle(leadership, origin(batch, number++, command, local.contexts()), command);
            }
        } else {
            handleSerialized(leadership, batch, (SerializedCommands) batch.payload());
        }
    }

    private void handleSerialized(
            LeaderTermState<Command, Event, State> leadership, CommandBatch batch, SerializedCommands serialized) {
        Input input = new Input(serialized.bytes().toArrayUnsafe());
        AskHome home = AskHome.of(batch.proxy());
        long number = batch.header().firstNumber();
        long end = number + serialized.count();
        try {
            int start = input.position();
            input.setPosition(codec.positionAfter(input, serialized.count()));
            CommandTraceContexts contexts = CommandTraceContexts.read(input);
            ClassShapes schemas =
                    codec.readSchemas(input.getBuffer(), input.position(), input.limit() - input.position());
            input.setPosition(start);
            List<Object> commands = codec.readCommands(input, serialized.count(), schemas, home);
            leadership.prefetch(commands);
            for (Object command : commands) {
                if (command instanceof CodecException unreadable) {
                    reject(leadership, batch, number, unreadable);
                } else {
                    handle(leadership, origin(batch, number, command, contexts), command);
                }
                number++;
            }
        } catch (CodecException e) {
            while (number < end) {
                reject(leadership, batch, number++, e);
            }
        }
    }

    private void reject(
            LeaderTermState<Command, Event, State> leadership, CommandBatch batch, long number, CodecException reason) {
        CommandOrigin unreadable = new CommandOrigin(batch.proxy(), batch.header(), number, Optional.empty(), false);
        if (isNew(leadership, unreadable)) {
            leadership.reject(unreadable, String.valueOf(reason.getMessage()));
        }
    }

    private CommandOrigin origin(CommandBatch batch, long number, Object command, CommandTraceContexts contexts) {
        boolean isLocal = batch.payload() instanceof LocalCommands;
        Handling handling = contexts.isEmpty() ? Handling.NONE : startTrace(batch.header(), number, contexts);
        // 0.1 does not recognize a reply target in a field, and would drop a reply to it.
        Optional<ActorRef<Object>> replyTo =
                isLocal || batch.header().acceptsChunks() ? ReplyTargets.of(command) : ReplyTargets.returnedBy(command);
        return new CommandOrigin(batch.proxy(), batch.header(), number, replyTo, isLocal, handling);
    }

    private Handling startTrace(BatchHeader header, long number, CommandTraceContexts contexts) {
        byte[] context = contexts.at((int) (number - header.firstNumber()));
        return context.length == 0
                ? Handling.NONE
                : tracing.tracer()
                        .handled(new CommandLocation(group, self, header.term(), header.session(), number), context);
    }

    /**
     * Returns whether no leader has handled the command before. A duplicate gets the original reply, even if that
     * leader had other classes.
     */
    private static boolean isNew(LeaderTermState<?, ?, ?> leadership, CommandOrigin origin) {
        return !origin.header().isRetry() || !leadership.deduplicator().isDuplicate(origin.key(), origin.proxy());
    }

    @SuppressWarnings("unchecked")
    private void handle(LeaderTermState<Command, Event, State> leadership, CommandOrigin origin, Object command) {
        if (isNew(leadership, origin)) {
            leadership.handle(origin, (Command) command);
        } else {
            origin.handling().ended("repeated");
        }
    }
}
