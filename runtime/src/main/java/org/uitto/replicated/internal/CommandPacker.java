package org.uitto.replicated.internal;

import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.SizeLimit;
import org.uitto.replicated.internal.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.ValueCodec.CodecException;

/**
 * Makes one message of what has gathered, up to a number and a size: of commands that were sent before and have consecutive
 * numbers, or of others, which get theirs as they leave. Not thread-safe.
 */
final class CommandPacker {
    /** Commands that go together, and how. */
    record Packed(List<PendingCommand> commands, CommandPayload payload) {
        Packed {
            commands = List.copyOf(commands);
        }
    }

    private final ValueCodec codec;
    private final AskHome home;
    private final ProxySettings settings;
    private final BiConsumer<PendingCommand, CodecException> rejected;
    private final Output buffer = new Output(4096, -1);
    private final SizeLimit limit;
    /** Of what was chosen, by its place. */
    private final Map<Integer, byte[]> contexts = new HashMap<>();

    private int contextsBytes;

    /**
     * A packer.
     *
     * @param home where the commands come from
     * @param rejected is told what can't be carried
     */
    CommandPacker(
            ValueCodec codec,
            AskHome home,
            ProxySettings settings,
            BiConsumer<PendingCommand, CodecException> rejected) {
        this.codec = codec;
        this.home = home;
        this.settings = settings;
        this.rejected = rejected;
        this.limit = new SizeLimit(settings.maxCommandBytes(), "uitto.proxy.max-command-bytes");
    }

    /** Takes the first of {@code waiting}, as objects for a replica in this process. */
    Packed local(ArrayDeque<PendingCommand> waiting) {
        List<PendingCommand> chosen = new ArrayList<>();
        List<Object> commands = new ArrayList<>();
        while (goesOn(waiting, chosen)) {
            PendingCommand next = waiting.remove();
            noteContext(chosen.size(), next.asker().context());
            chosen.add(next);
            commands.add(next.command());
        }
        return new Packed(chosen, new LocalCommands(commands, takeContexts()));
    }

    /** How large a command may be that is carried in a message. */
    SizeLimit limit() {
        return limit;
    }

    /** Takes the first of {@code waiting}, as bytes; empty if all that were tried can't be carried at all. */
    Optional<Packed> serialized(ArrayDeque<PendingCommand> waiting) {
        return serialized(waiting, limit);
    }

    /** Does what {@link #serialized(ArrayDeque)} does, with commands of up to {@code most}; one that is too large for a message goes alone. */
    Optional<Packed> serialized(ArrayDeque<PendingCommand> waiting, SizeLimit most) {
        BufferTrimmer.reset(buffer);
        codec.takeShapes();
        home.beginRun();
        codec.beginRun();
        try {
            return serializedInRun(waiting, most);
        } finally {
            codec.endRun();
        }
    }

    private Optional<Packed> serializedInRun(ArrayDeque<PendingCommand> waiting, SizeLimit most) {
        List<PendingCommand> chosen = new ArrayList<>();
        while (goesOn(waiting, chosen)) {
            int start = buffer.position();
            try {
                append(waiting.element(), most);
            } catch (CodecException e) {
                buffer.setPosition(start);
                home.takeBack();
                rejected.accept(waiting.remove(), e);
                continue;
            }
            byte[] context = waiting.element().asker().context();
            int behindBytes = contextsBytes + context.length + codec.shapesLengthBytes();
            if (buffer.position() + behindBytes > settings.maxBatchBytes() && start > 0) {
                buffer.setPosition(start);
                break;
            }
            noteContext(chosen.size(), context);
            chosen.add(waiting.remove());
        }
        takeContexts().write(buffer);
        codec.takeShapes().write(buffer);
        return chosen.isEmpty()
                ? Optional.empty()
                : Optional.of(new Packed(
                        chosen, new SerializedCommands(chosen.size(), ByteString.fromArrayUnsafe(buffer.toBytes()))));
    }

    private void noteContext(int place, byte[] context) {
        if (context.length > 0) {
            contexts.put(place, context);
            contextsBytes += context.length + CommandContexts.OVERHEAD_BYTES;
        }
    }

    private CommandContexts takeContexts() {
        CommandContexts taken = CommandContexts.of(contexts);
        contexts.clear();
        contextsBytes = 0;
        return taken;
    }

    private boolean goesOn(ArrayDeque<PendingCommand> waiting, List<PendingCommand> chosen) {
        return !waiting.isEmpty()
                && chosen.size() < settings.maxBatchCommands()
                && (chosen.isEmpty() || chosen.get(chosen.size() - 1).isFollowedBy(waiting.element()));
    }

    private void append(PendingCommand command, SizeLimit most) throws CodecException {
        int start = buffer.position();
        codec.appendCommand(command.command(), buffer, home, most);
        int lengthBytes = buffer.position() - start;
        if (lengthBytes > most.maxBytes()) {
            throw new CodecException("The command has " + lengthBytes + " bytes; " + most.inWords());
        }
    }
}
