package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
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
import org.uitto.replicated.internal.session.LeaderSession;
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

    private record Decoded(CommandBatch batch, LocalCommands commands) {}

    /** The batch that each blocked session continues with, after each of its commands. */
    private final Map<LeaderSession, Decoded> unfinished = new WeakHashMap<>();

    /** @param self this node */
    CommandBatchHandler(ValueCodec codec, GroupId group, NodeId self, CommandTracing tracing) {
        this.codec = codec;

        this.group = group;
        this.self = self;
        this.tracing = tracing;
    }

    /** Handles the queued batches of {@code session} whose turn has come. */
    void handleReady(LeaderTermState<Command, Event, State> leadership, LeaderSession session) {
        if (leadership.isLoading(session)) {
            return;
        }
        codec.beginBatch();
        try {
            for (var ready = session.pollReady(leadership.isOverloaded());
                    ready != null;
                    ready = session.pollReady(leadership.isOverloaded())) {
                if (!handle(leadership, session, ready.getValue(), ready.getKey()) && leadership.isBlocked(session)) {
                    return;
                }
            }
        } finally {
            codec.endBatch();
        }
    }

    /** Returns false if a command has to wait in its session. */
    private boolean handle(
            LeaderTermState<Command, Event, State> leadership,
            LeaderSession session,
            CommandBatch batch,
            long fromNumber) {
        LocalCommands decoded = commandsOf(session, batch);
        long firstNumber = batch.header().firstNumber();
        boolean isLoading = leadership.startLoading(
                session, decoded.commands().subList((int) (fromNumber - firstNumber), decoded.count()));
        leadership.beginBatch();
        for (long number = fromNumber; number < firstNumber + decoded.count(); number++) {
            Object command = decoded.commands().get((int) (number - firstNumber));
            if (isLoading
                    || (number > fromNumber && leadership.yieldIfDue(session, batch, number))
                    || !leadership.handle(session, origin(batch, number, command, decoded.contexts()), command)) {
                session.queue(number, batch);
                if (leadership.isBlocked(session)) {
                    unfinished.put(session, new Decoded(batch, decoded));
                }
                return false;
            }
        }
        return true;
    }

    private LocalCommands commandsOf(LeaderSession session, CommandBatch batch) {
        Decoded earlier = unfinished.remove(session);
        if (earlier != null && earlier.batch().header().equals(batch.header())) {
            return earlier.commands();
        }
        return batch.payload() instanceof LocalCommands local
                ? local
                : decode(batch, (SerializedCommands) batch.payload());
    }

    /** Deserializes commands. An unreadable one is replaced by its {@link CodecException}. */
    private LocalCommands decode(CommandBatch batch, SerializedCommands serialized) {
        Input input = new Input(serialized.bytes().toArrayUnsafe());
        try {
            input.setPosition(codec.positionAfter(input, serialized.count()));
            CommandTraceContexts contexts = CommandTraceContexts.read(input);
            ClassShapes schemas =
                    codec.readSchemas(input.getBuffer(), input.position(), input.limit() - input.position());
            input.setPosition(0);
            List<Object> commands = codec.readCommands(input, serialized.count(), schemas, AskHome.of(batch.proxy()));
            return new LocalCommands(commands, contexts);
        } catch (CodecException e) {
            return new LocalCommands(Collections.nCopies(serialized.count(), e));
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
}
