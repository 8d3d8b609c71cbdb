package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.remote.serialization.MiscMessageSerializer;
import org.apache.pekko.remote.serialization.ThrowableNotSerializableException;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.SerializerBindings;

/**
 * Preserves the exception of a {@code StatusReply}, which Pekko replaces if it has no serializer. Pekko writes such a reply as a Protobuf
 * message. The exception precedes it as a field that Pekko does not know, so earlier releases still read the substitute. Thread-safe.
 */
public final class ErrorReplies {
    /** The Protobuf tag of field 1000 with a length. */
    private static final byte[] TAG = {(byte) 0xC2, 0x3E};

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** A reply that Pekko's remoting carries to a client, which reads it as the original {@code StatusReply}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record ErrorReply(String message, String className, byte[] exception) implements KryoSerializable {
        public void write(Output output) {
            output.writeString(message);
            output.writeString(className);
            output.writeVarInt(exception.length, true);
            output.writeBytes(exception);
        }

        public static StatusReply<?> read(Input input, ActorSystem<?> system) {
            Throwable substitute = new ThrowableNotSerializableException(input.readString(), input.readString(), null);
            byte[] exception = input.readBytes(KryoCodec.get(system).limits().readLength(input));
            return StatusReply.error(
                    new ExceptionCodec(system).read(new Input(exception)).orElse(substitute));
        }
    }

    private final ActorSystem<?> system;
    private final SerializerBindings bindings;
    private final ExceptionCodec exceptions;

    public ErrorReplies(ActorSystem<?> system) {
        this.system = system;
        this.bindings = KryoCodec.get(system).bindings();
        this.exceptions = new ExceptionCodec(system);
    }

    /** Returns the bytes of any value that {@code serializer} writes. */
    byte[] toBinary(Serializer serializer, Object value) {
        Throwable error = serializer instanceof MiscMessageSerializer ? replacedErrorOf(value) : null;
        if (error == null) {
            return bindings.toBinary(serializer, value);
        }
        Output output = new Output(512, -1);
        write(error).ifPresent(exception -> {
            output.writeBytes(TAG);
            output.writeVarInt(exception.length, true);
            output.writeBytes(exception);
        });
        output.writeBytes(bindings.toBinary(serializer, StatusReply.error(ExceptionCodec.substituteFor(error))));
        return output.toBytes();
    }

    /** Returns an {@link ErrorReply} for {@code reply} if Pekko would replace its exception; otherwise {@code reply}. */
    public Object forDirectSend(Object reply) {
        Throwable error = replacedErrorOf(reply);
        return error == null
                ? reply
                : write(error)
                        .<Object>map(bytes -> new ErrorReply(
                                String.valueOf(error.getMessage()),
                                error.getClass().getName(),
                                bytes))
                        .orElse(reply);
    }

    private @Nullable Throwable replacedErrorOf(Object value) {
        return value instanceof StatusReply<?> reply
                        && reply.isError()
                        && !(reply.getError() instanceof StatusReply.ErrorMessage)
                        && !isSerializable(reply.getError())
                ? reply.getError()
                : null;
    }

    private Optional<byte[]> write(Throwable error) {
        try {
            return Optional.of(exceptions.write(error));
        } catch (IllegalArgumentException e) {
            warnOnce(error, e);
            return Optional.empty();
        }
    }

    private boolean isSerializable(Throwable exception) {
        try {
            Serializer serializer = bindings.enabledFor(exception.getClass());
            return serializer != null
                    && ExceptionCodec.isCopyOf(
                            exception,
                            bindings.fromBinary(
                                    serializer.identifier(),
                                    Serializers.manifestFor(serializer, exception),
                                    bindings.toBinary(serializer, exception)));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return false;
        }
    }

    private void warnOnce(Throwable exception, IllegalArgumentException reason) {
        if (REPORTED.add(exception.getClass().getName())) {
            system.log()
                    .warn(
                            "The exception {} in a StatusReply cannot be serialized, so other nodes and commands with an idempotency key get a ThrowableNotSerializableException: {}. Give its fields serializable types, or make them transient. This is logged once for each class.",
                            exception.getClass().getName(),
                            reason.getMessage());
        }
    }

    /** Returns {@code value}, which was read from {@code bytes}, with its original exception if they hold one. */
    Object restore(Object value, byte[] bytes) {
        if (value instanceof StatusReply<?> reply
                && reply.isError()
                && reply.getError() instanceof ThrowableNotSerializableException
                && Arrays.equals(bytes, 0, TAG.length, TAG, 0, TAG.length)) {
            Input input = new Input(bytes, TAG.length, bytes.length - TAG.length);
            input.readVarInt(true);
            return exceptions.read(input).<Object>map(StatusReply::error).orElse(value);
        }
        return value;
    }
}
