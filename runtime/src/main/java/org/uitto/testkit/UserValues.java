package org.uitto.testkit;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/** Users' values as the bytes that Pekko Serialization makes of them: what is compared when a class has no equality. */
final class UserValues {
    private final ActorSystem<?> system;
    private final Serialization serialization;

    UserValues(ActorSystem<?> system) {
        this.system = system;
        this.serialization = SerializationExtension.get(system);
    }

    /** Whose serialization it is. */
    ActorSystem<?> system() {
        return system;
    }

    /** A value at some moment. {@code bytes} is empty if it can't be serialized. */
    record Print(String text, Optional<byte[]> bytes) {
        /** True if nothing can be said against the two being the same. */
        boolean matches(Print other) {
            if (bytes.isEmpty() || other.bytes().isEmpty()) {
                return text.equals(other.text());
            }
            return Arrays.equals(bytes.get(), other.bytes().get());
        }
    }

    Print print(Object value) {
        return new Print(ValueFormatter.text(value), bytes(value));
    }

    /** True if the two are equal, or at least have the same bytes. */
    boolean same(Object one, Object other) {
        if (one.equals(other)) {
            return true;
        }
        Optional<byte[]> bytes = bytes(one);
        return bytes.isPresent()
                && bytes(other)
                        .filter(others -> Arrays.equals(bytes.get(), others))
                        .isPresent();
    }

    private Optional<byte[]> bytes(Object value) {
        try {
            Serializer serializer = serialization.findSerializerFor(value);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            // Some have the class in the manifest alone.
            bytes.writeBytes((serializer.identifier() + Serializers.manifestFor(serializer, value))
                    .getBytes(StandardCharsets.UTF_8));
            bytes.writeBytes(serialization.serialize(value).get());
            return Optional.of(bytes.toByteArray());
        } catch (Exception e) {
            return Optional.empty();
        }
    }

    /** Why {@code value} can't be serialized; empty if it can. */
    Optional<String> trouble(Object value) {
        try {
            serialization.serialize(value).get();
            return Optional.empty();
        } catch (Exception e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
