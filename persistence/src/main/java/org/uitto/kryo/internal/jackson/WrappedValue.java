package org.uitto.kryo.internal.jackson;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.remote.ContainerFormats;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import scala.Some;

/** The content of an optional value or a successful {@code StatusReply}. Pekko calls its serializer directly, without Uitto's checks. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record WrappedValue(Object value, int serializerId, String manifest, byte[] bytes) {
    /** Compared by name, because Pekko Remote is optional in this module. */
    private static final String SERIALIZER = "org.apache.pekko.remote.serialization.MiscMessageSerializer";

    /** Returns the content of an {@code Optional} or a Scala {@code Option}, and null for any other value. */
    public static @Nullable Object ofOptional(Object value) {
        return value instanceof Optional<?> optional
                ? optional.orElse(null)
                : value instanceof Some<?> some ? some.value() : null;
    }

    /** Like {@link #ofOptional}, also for a successful {@code StatusReply}. */
    public static @Nullable Object contentOf(Object value) {
        return value instanceof StatusReply<?> reply && reply.isSuccess() ? reply.getValue() : ofOptional(value);
    }

    /** Returns the content of {@code value}, which {@code serializer} has read from {@code bytes}; null if it is no such wrapper. */
    public static @Nullable WrappedValue in(Object value, Serializer serializer, byte[] bytes) {
        Object content = contentOf(value);
        // StatusReply.ack() has no bytes.
        return content == null
                        || bytes.length == 0
                        || !serializer.getClass().getName().equals(SERIALIZER)
                ? null
                : Parser.parse(content, value instanceof StatusReply, bytes);
    }

    /** Loaded only with Pekko Remote. */
    private static final class Parser {
        static WrappedValue parse(Object content, boolean isStatusReply, byte[] bytes) {
            try {
                ContainerFormats.Payload payload = isStatusReply
                        ? ContainerFormats.Payload.parseFrom(bytes)
                        : ContainerFormats.Option.parseFrom(bytes).getValue();
                return new WrappedValue(
                        content,
                        payload.getSerializerId(),
                        payload.getMessageManifest().toStringUtf8(),
                        payload.getEnclosedMessage().toByteArray());
            } catch (IOException e) {
                throw new UncheckedIOException("This version of Pekko's MiscMessageSerializer is not supported", e);
            }
        }
    }
}
