package org.uitto.replicated.internal.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.ReferencedClasses;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.Compound;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;

/**
 * Makes the commands and replies that stay in this process look as they would on another node. A value is serialized and read back only
 * if that may change it, as Jackson drops the zone of a {@code ZonedDateTime}, and Kryo a transient field. Not thread-safe.
 */
public final class LocalCopies {
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record SerializedReply(Object reply, byte[] bytes) {}

    private final ValueCodec codec;
    private final ChosenSerializers commands;
    private final ChosenSerializers wrappedCommands;
    private final ChosenSerializers replies;
    private final LocalReplyCheck replyCheck;

    public LocalCopies(ValueCodec codec) {
        this.codec = codec;
        this.commands = ChosenSerializers.ofCommands(codec.system(), false);
        this.wrappedCommands = ChosenSerializers.ofCommands(codec.system(), true);
        this.replies = new ChosenSerializers(codec.system(), false);
        this.replyCheck = LocalReplyCheck.ID.apply(codec.system());
    }

    /**
     * Returns a command as a remote leader would read it.
     *
     * @param message the application's message within {@code command}, or {@code command} itself
     */
    @SuppressWarnings("ReferenceEquality")
    public Object ofCommand(Object command, Object message) {
        ChosenSerializers serializers = message == command ? commands : wrappedCommands;
        return mayChange(message, serializers) ? copyOf(command) : command;
    }

    /** Like {@link #ofCommand}, for each step of a transaction. */
    @SuppressWarnings("ReferenceEquality")
    public Object ofSteps(Transact request, UnaryOperator<Object> messageOf) {
        List<InPart> steps = request.values();
        List<InPart> copied = null;
        for (int i = 0; i < steps.size(); i++) {
            Object copy = ofCommand(steps.get(i), messageOf.apply(steps.get(i)));
            if (copy != steps.get(i)) {
                copied = copied == null ? new ArrayList<>(steps) : copied;
                copied.set(i, (InPart) copy);
            }
        }
        return copied == null ? request : request.withSteps(copied);
    }

    /** Returns what the leader passes to a proxy in its process, for a reply that it has serialized to {@code bytes}. */
    public Object withBytes(Object reply, byte[] bytes) {
        return mayChange(reply, replies) ? new SerializedReply(reply, bytes) : reply;
    }

    /** Returns a reply, or the result of {@link #withBytes}, as a remote caller would read it. */
    public Object ofReply(Object reply) {
        if (reply instanceof SerializedReply serialized) {
            try {
                // The session shares the array, and Kryo changes a string's last byte while it reads.
                return codec.readSingle(ByteString.fromArray(serialized.bytes));
            } catch (CodecException _) {
                return serialized.reply;
            }
        }
        if (reply instanceof Compound compound) {
            compound.values().forEach(each -> replyCheck.check(each, codec));
        } else {
            replyCheck.check(reply, codec);
        }
        return mayChange(reply, replies) ? copyOf(reply) : reply;
    }

    /** Pekko's serializers of its own types, and Protobuf, lose nothing. */
    private static boolean mayChange(Object value, ChosenSerializers serializers) {
        if (value instanceof Compound compound) {
            for (Object each : compound.values()) {
                if (mayChange(each, serializers)) {
                    return true;
                }
            }
            return false;
        }
        Object content = SerializerChoice.contentOf(value);
        Class<?> type = (content == null ? value : content).getClass();
        return (serializers.boundTo(value) == null
                        || (ReferencedClasses.isApplicationClass(type) && !ProtobufMessages.includes(type)))
                && serializers.mayChange(value);
    }

    private Object copyOf(Object value) {
        try {
            return codec.readSingle(ByteString.fromArrayUnsafe(codec.write(List.of(value))));
        } catch (CodecException _) {
            return value; // A value that cannot be serialized is allowed as long as it stays in its process.
        }
    }
}
