package org.uitto.replicated.internal;

import com.esotericsoftware.kryo.io.Input;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.CommandTracer.Handling;
import org.uitto.replicated.internal.CommandTracer.Place;
import org.uitto.replicated.internal.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.ReplicaInput.Sending;
import org.uitto.replicated.internal.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.ValueCodec.CodecException;

/** Has a leadership handle the commands of a batch, one after the other, however they came. */
final class BatchHandling<Command, Event, State> {
    private final ValueCodec codec;
    private final GroupId group;
    private final NodeId self;
    private final CommandTracing tracing;

    /** @param self this node */
    BatchHandling(ValueCodec codec, GroupId group, NodeId self, CommandTracing tracing) {
        this.codec = codec;
        this.group = group;
        this.self = self;
        this.tracing = tracing;
    }

    /** Handles what {@code leading} has admitted. */
    void handle(Leadership<Command, Event, State> leading, CommandBatch batch) {
        codec.beginRun();
        try {
            handleEach(leading, batch);
        } finally {
            codec.endRun();
        }
    }

    private void handleEach(Leadership<Command, Event, State> leading, CommandBatch batch) {
        if (batch.payload() instanceof LocalCommands local) {
            long number = batch.sending().firstNumber();
            leading.expect(local.commands());
            for (Object command : local.commands()) {
                handle(leading, origin(batch, number++, command, local.contexts()), command);
            }
        } else {
            handleSerialized(leading, batch, (SerializedCommands) batch.payload());
        }
    }

    private void handleSerialized(
            Leadership<Command, Event, State> leading, CommandBatch batch, SerializedCommands serialized) {
        Input input = new Input(serialized.bytes().toArrayUnsafe());
        AskHome home = AskHome.of(batch.proxy());
        long number = batch.sending().firstNumber();
        long end = number + serialized.count();
        try {
            int start = input.position();
            input.setPosition(codec.behind(input, serialized.count()));
            CommandContexts contexts = CommandContexts.read(input);
            ClassShapes shapes = codec.shapes(input.getBuffer(), input.position(), input.limit() - input.position());
            input.setPosition(start);
            List<Object> commands = codec.readCommands(input, serialized.count(), shapes, home);
            leading.expect(commands);
            for (Object command : commands) {
                if (command instanceof CodecException unreadable) {
                    reject(leading, batch, number, unreadable);
                } else {
                    handle(leading, origin(batch, number, command, contexts), command);
                }
                number++;
            }
        } catch (CodecException e) {
            while (number < end) {
                reject(leading, batch, number++, e);
            }
        }
    }

    private void reject(
            Leadership<Command, Event, State> leading, CommandBatch batch, long number, CodecException reason) {
        Origin unreadable = new Origin(batch.proxy(), batch.sending(), number, Optional.empty(), false);
        if (isNew(leading, unreadable)) {
            leading.reject(unreadable, String.valueOf(reason.getMessage()));
        }
    }

    private Origin origin(CommandBatch batch, long number, Object command, CommandContexts contexts) {
        boolean isLocal = batch.payload() instanceof LocalCommands;
        Handling handling = contexts.isEmpty() ? Handling.NONE : followed(batch.sending(), number, contexts);
        // The first release finds no reply target in a field, and would drop a reply to it.
        Optional<ActorRef<Object>> replyTo =
                isLocal || batch.sending().takesPieces() ? ReplyTargets.of(command) : ReplyTargets.returnedBy(command);
        return new Origin(batch.proxy(), batch.sending(), number, replyTo, isLocal, handling);
    }

    private Handling followed(Sending sending, long number, CommandContexts contexts) {
        byte[] context = contexts.at((int) (number - sending.firstNumber()));
        return context.length == 0
                ? Handling.NONE
                : tracing.tracer().handled(new Place(group, self, sending.term(), sending.session(), number), context);
    }

    /** Whether no leader has handled it before. If one has, even one with other classes, it is answered as then. */
    private static boolean isNew(Leadership<?, ?, ?> leading, Origin origin) {
        return !origin.sending().again() || !leading.repeats().isKnown(origin.key(), origin.proxy());
    }

    @SuppressWarnings("unchecked")
    private void handle(Leadership<Command, Event, State> leading, Origin origin, Object command) {
        if (isNew(leading, origin)) {
            leading.handle(origin, (Command) command);
        } else {
            origin.handling().ended("repeated");
        }
    }
}
