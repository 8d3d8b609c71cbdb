package org.uitto.replicated.internal.codec;

import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.SerializerBindings;

/** Chooses the serializer of a value that is written on its own, such as a reply. */
final class SerializerChoice {
    private SerializerChoice() {}

    /** Returns the serializer that a {@link ValueCodec} would use for {@code value} in {@code system}. */
    static Serializer serializerFor(ActorSystem<?> system, Object value) {
        Serialization serialization = SerializationExtension.get(system);
        KryoSerializer kryo = new KryoSerializer((ExtendedActorSystem) Adapter.toClassic(system));
        try {
            return serializerFor(serialization, KryoCodec.get(system).bindings(), kryo, value);
        } catch (NotSerializableException _) {
            return kryo; // Kryo's error message best explains what is missing.
        }
    }

    /**
     * Returns the serializer that is bound in Pekko. Falls back to Kryo for a class with a Kryo id and no binding,
     * including the supported JDK types, which Pekko binds to its disabled Java serializer.
     */
    static Serializer serializerFor(
            Serialization serialization, SerializerBindings bindings, KryoSerializer kryo, Object value)
            throws NotSerializableException {
        Object content = contentOf(value);
        if (content != null
                && kryo.isRegistered(content.getClass())
                && bindings.enabledFor(content.getClass()) == null) {
            return kryo; // Pekko has a serializer for the wrapper, but that needs one for the content.
        }
        Serializer enabled = bindings.enabledFor(value.getClass());
        if (enabled != null) {
            return enabled;
        }
        return kryo.isRegistered(value.getClass()) ? kryo : serialization.serializerFor(value.getClass());
    }

    /** Returns the content of an {@code Optional} or a successful {@code StatusReply}, and null for any other value. */
    static @Nullable Object contentOf(Object value) {
        return value instanceof Optional<?> optional
                ? optional.orElse(null)
                : value instanceof StatusReply<?> status && status.isSuccess() ? status.getValue() : null;
    }

    /** Returns what represents {@code value} in a checksum. The bytes of a serializer other than Uitto's may differ for equal values. */
    static byte[] canonicalBytes(SerializerBindings bindings, Serializer serializer, Object value) {
        Object copy = bindings.fromBinary(
                serializer.identifier(),
                Serializers.manifestFor(serializer, value),
                bindings.toBinary(serializer, value));
        return ByteBuffer.allocate(Long.BYTES).putLong(bindings.checksum(copy)).array();
    }
}
