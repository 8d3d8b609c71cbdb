package org.uitto.replicated.internal.proxy;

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
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.codec.BufferTrimmer;
import org.uitto.replicated.internal.codec.LocalCopies;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.protocol.CommandTraceContexts;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * Packs waiting commands into one message, up to a maximum count and size. A message holds either retries with
 * consecutive sequence numbers, or new commands, which are numbered when they are sent. Not thread-safe.
 */
public final class CommandPacker {
    /** The commands of one message, and its payload. */
    public record Packed(List<PendingCommand> commands, CommandPayload payload) {
        public Packed {
            commands = List.copyOf(commands);
        }
    }

    private final ValueCodec codec;
    private final LocalCopies copies;
    private final AskHome home;
    private final ProxySettings settings;
    private final BiConsumer<PendingCommand, CodecException> rejected;
    private final Output buffer = new Output(4096, -1);
    private final SizeLimit limit;
    /** The trace contexts of the chosen commands, by position. */
    private final Map<Integer, byte[]> contexts = new HashMap<>();

    private int contextsBytes;
    private int maxCount = Integer.MAX_VALUE;
    private int keyVersion;

    /**
     * Creates a packer.
     *
     * @param home shortens the reply-to paths of this process
     * @param rejected receives the commands that cannot be serialized or are too large
     */
    public CommandPacker(
            ValueCodec codec,
            AskHome home,
            ProxySettings settings,
            BiConsumer<PendingCommand, CodecException> rejected) {
        this.codec = codec;
        this.copies = new LocalCopies(codec);
        this.home = home;
        this.settings = settings;
        this.rejected = rejected;
        this.limit = new SizeLimit(settings.maxCommandBytes(), "uitto.proxy.max-command-bytes");
    }

    /** Removes a batch from the head of {@code waiting}, unserialized, for a replica in this process. */
    Packed local(ArrayDeque<PendingCommand> waiting) {
        List<PendingCommand> chosen = new ArrayList<>();
        List<Object> commands = new ArrayList<>();
        while (canAddNext(waiting, chosen)) {
            PendingCommand next = waiting.remove();
            addContext(chosen.size(), next.replyHandler().context());
            chosen.add(next);
            Object command = toSend(next.command());
            commands.add(
                    command instanceof Transact request
                            ? copies.ofSteps(request, ReplyTargets::unwrap)
                            : copies.ofCommand(command, ReplyTargets.unwrap(command)));
        }
        return new Packed(chosen, new LocalCommands(commands, takeContexts()));
    }

    /** Sets the protocol version that the group is known to have reached, which decides the form of a request with an idempotency key. */
    void setKeyVersion(int version) {
        keyVersion = version;
    }

    int keyVersion() {
        return keyVersion;
    }

    private Object toSend(Object command) {
        if (keyVersion >= ProtocolVersion.NINTH) {
            return command;
        } else if (command instanceof Transact request) {
            return request.withoutOwner();
        } else if (command instanceof ProcedureCall call) {
            return call.withoutOwner();
        }
        return command;
    }

    /** Limits the number of commands in the next batches, in addition to the settings. */
    void limitCount(int count) {
        maxCount = count;
    }

    /** Returns the size limit for a command in an unchunked message. */
    SizeLimit limit() {
        return limit;
    }

    /** Removes and serializes a batch from the head of {@code waiting}; empty if every command tried was rejected. */
    public Optional<Packed> serialized(ArrayDeque<PendingCommand> waiting) {
        return serialized(waiting, limit);
    }

    /**
     * Like {@link #serialized(ArrayDeque)}, but accepts commands up to {@code maxSize}. A command that exceeds the
     * batch size is sent alone.
     */
    Optional<Packed> serialized(ArrayDeque<PendingCommand> waiting, SizeLimit maxSize) {
        BufferTrimmer.reset(buffer);
        codec.takeSchemas();
        home.beginRun();
        codec.beginBatch();
        try {
            return serializedInRun(waiting, maxSize);
        } finally {
            codec.endBatch();
        }
    }

    private Optional<Packed> serializedInRun(ArrayDeque<PendingCommand> waiting, SizeLimit maxSize) {
        List<PendingCommand> chosen = new ArrayList<>();
        while (canAddNext(waiting, chosen)) {
            int start = buffer.position();
            try {
                append(waiting.element(), maxSize);
            } catch (CodecException e) {
                buffer.setPosition(start);
                home.takeBack();
                rejected.accept(waiting.remove(), e);
                continue;
            }
            byte[] context = waiting.element().replyHandler().context();
            int trailerBytes = contextsBytes + context.length + codec.schemasLengthBytes();
            if (buffer.position() + trailerBytes > settings.maxBatchBytes() && start > 0) {
                buffer.setPosition(start);
                break;
            }
            addContext(chosen.size(), context);
            chosen.add(waiting.remove());
        }
        takeContexts().write(buffer);
        codec.takeSchemas().write(buffer);
        return chosen.isEmpty()
                ? Optional.empty()
                : Optional.of(new Packed(
                        chosen, new SerializedCommands(chosen.size(), ByteString.fromArrayUnsafe(buffer.toBytes()))));
    }

    private void addContext(int position, byte[] context) {
        if (context.length > 0) {
            contexts.put(position, context);
            contextsBytes += context.length + CommandTraceContexts.OVERHEAD_BYTES;
        }
    }

    private CommandTraceContexts takeContexts() {
        CommandTraceContexts taken = CommandTraceContexts.of(contexts);
        contexts.clear();
        contextsBytes = 0;
        return taken;
    }

    private boolean canAddNext(ArrayDeque<PendingCommand> waiting, List<PendingCommand> chosen) {
        return !waiting.isEmpty()
                && chosen.size() < Math.min(maxCount, settings.maxBatchCommands())
                && (chosen.isEmpty() || chosen.getLast().isFollowedBy(waiting.element()));
    }

    private void append(PendingCommand command, SizeLimit maxSize) throws CodecException {
        int start = buffer.position();
        codec.appendCommand(toSend(command.command()), buffer, home, maxSize);
        int lengthBytes = buffer.position() - start;
        if (lengthBytes > maxSize.maxBytes()) {
            throw CodecException.tooLarge("The command has " + lengthBytes + " bytes; " + maxSize.inWords());
        }
    }

    /** Returns the serialized size of {@code payload}; 0 if it stays in this process. */
    static int lengthBytesOf(CommandPayload payload) {
        return payload instanceof SerializedCommands serialized
                ? serialized.bytes().length()
                : 0;
    }
}
