package org.uitto.testkit.internal.support;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/** Compares users' values by their serialized form, for classes without {@code equals}. */
public final class ValueComparator {
    private final ActorSystem<?> system;
    private final Serialization serialization;

    public ValueComparator(ActorSystem<?> system) {
        this.system = system;
        this.serialization = SerializationExtension.get(system);
    }

    /** Returns the actor system whose serialization is used. */
    public ActorSystem<?> system() {
        return system;
    }

    /** A snapshot of a value, to detect later changes. {@code bytes} is empty if the value cannot be serialized. */
    public record Fingerprint(String text, Optional<byte[]> bytes) {
        /** Returns whether both have the same bytes, or the same text if either has no bytes. */
        public boolean matches(Fingerprint other) {
            if (bytes.isEmpty() || other.bytes().isEmpty()) {
                return text.equals(other.text());
            }
            return Arrays.equals(bytes.get(), other.bytes().get());
        }
    }

    public Fingerprint fingerprint(Object value) {
        return new Fingerprint(ValueFormatter.text(value), bytes(value));
    }

    /** Returns whether the two values are equal, or have the same serialized form. */
    public boolean same(Object one, Object other) {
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
            // Some serializers encode the class only in the manifest.
            bytes.writeBytes((serializer.identifier() + Serializers.manifestFor(serializer, value))
                    .getBytes(StandardCharsets.UTF_8));
            bytes.writeBytes(serialization.serialize(value).get());
            return Optional.of(bytes.toByteArray());
        } catch (Exception _) {
            return Optional.empty();
        }
    }

    /** Returns why {@code value} cannot be serialized; empty if it can. */
    public Optional<String> serializationError(Object value) {
        try {
            serialization.serialize(value).get();
            return Optional.empty();
        } catch (Exception e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
