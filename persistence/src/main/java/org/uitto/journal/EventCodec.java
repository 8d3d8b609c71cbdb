package org.uitto.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.journal.segment.EventWrite;
import org.uitto.journal.segment.StoredEvents;
import scala.collection.Iterator;

/**
 * Encodes and decodes atomic writes; user data goes through Pekko Serialization. Encoding is not thread-safe; decoding
 * is stateless.
 *
 * <p>Layout: version (1 byte), then per event: flags (1), sequence number relative to the first event (4), timestamp
 * (8), writer UUID unless it equals the previous one (text), adapter manifest (text) and sender (text) if present,
 * metadata if present (object), payload (object), and, only in version 2, the number of tags (4) and each tag (text) if
 * there are any. A text is its length in bytes (4) and UTF-8. An object is the id of its serializer (4), its manifest
 * (text), its length (4) and its bytes. Big endian.
 */
final class EventCodec {
    private final ExtendedActorSystem system;
    private final Serialization serialization;
    private final LongSupplier clock;
    private ByteBuffer scratch = ByteBuffer.allocate(1 << 10);

    /** @param clock milliseconds since 1970 */
    EventCodec(ExtendedActorSystem system, LongSupplier clock) {
        this.system = system;
        this.clock = clock;
        this.serialization = SerializationExtension.get(system);
    }

    /** Encodes an atomic write. Exceptions of a payload's serializer propagate. */
    EventWrite encode(AtomicWrite write) {
        return Serialization$.MODULE$.withTransportInformation(system, () -> encodeEvents(write));
    }

    private EventWrite encodeEvents(AtomicWrite write) {
        long first = write.lowestSequenceNr();
        long last = first;
        String writer = null;
        List<byte[]> chunks = new ArrayList<>(2);
        long now = clock.getAsLong();
        scratch.clear().put(hasTags(write) ? EncodedEvent.VERSION_WITH_TAGS : EncodedEvent.VERSION);
        for (Iterator<PersistentRepr> events = write.payload().iterator(); events.hasNext(); ) {
            PersistentRepr event = events.next();
            EventWithTags untagged = EventWithTags.of(event.payload());
            last = event.sequenceNr();
            putHeader(event, Math.toIntExact(last - first), event.writerUuid().equals(writer), untagged, now);
            writer = event.writerUuid();
            byte[] payload = putObjectHeader(untagged.event());
            chunks.add(takeScratch());
            chunks.add(payload);
            putTags(untagged.tags());
        }
        if (scratch.position() > 0) {
            chunks.add(takeScratch());
        }
        return new EventWrite(write.persistenceId(), first, last, chunks);
    }

    private static boolean hasTags(AtomicWrite write) {
        return write.payload()
                .exists(event -> !EventWithTags.of(event.payload()).tags().isEmpty());
    }

    private void putTags(Set<String> tags) {
        if (!tags.isEmpty()) {
            ensureCapacity(Integer.BYTES).putInt(tags.size());
            tags.forEach(this::putText);
        }
    }

    private void putHeader(PersistentRepr event, int ordinal, boolean sameWriter, EventWithTags untagged, long now) {
        String manifest = event.manifest();
        @Nullable ActorRef sender = event.sender();
        boolean hasMetadata = event.metadata().isDefined();
        int flags = (manifest.isEmpty() ? 0 : EncodedEvent.HAS_MANIFEST)
                | (sender == null ? 0 : EncodedEvent.HAS_SENDER)
                | (hasMetadata ? EncodedEvent.HAS_METADATA : 0)
                | (sameWriter ? EncodedEvent.SAME_WRITER : 0)
                | (untagged.tags().isEmpty() ? 0 : EncodedEvent.HAS_TAGS);
        long timestamp = event.timestamp() == 0 ? now : event.timestamp();
        ensureCapacity(1 + Integer.BYTES + Long.BYTES)
                .put((byte) flags)
                .putInt(ordinal)
                .putLong(timestamp);
        if (!sameWriter) {
            putText(event.writerUuid());
        }
        if (!manifest.isEmpty()) {
            putText(manifest);
        }
        if (sender != null) {
            putText(Serialization.serializedActorPath(sender));
        }
        if (hasMetadata) {
            byte[] metadata = putObjectHeader(event.metadata().get());
            ensureCapacity(metadata.length).put(metadata);
        }
    }

    /** Serializes an object, writes its header and returns its bytes. */
    private byte[] putObjectHeader(Object object) {
        Serializer serializer = serialization.findSerializerFor(object);
        byte[] bytes = serializer.toBinary(object);
        ensureCapacity(Integer.BYTES).putInt(serializer.identifier());
        putText(Serializers.manifestFor(serializer, object));
        ensureCapacity(Integer.BYTES).putInt(bytes.length);
        return bytes;
    }

    private void putText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ensureCapacity(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (scratch.remaining() < bytes) {
            int capacity = Math.addExact(scratch.position(), Math.max(bytes, scratch.capacity()));
            scratch = ByteBuffer.allocate(capacity).put(scratch.flip());
        }
        return scratch;
    }

    private byte[] takeScratch() {
        byte[] bytes = new byte[scratch.flip().limit()];
        scratch.get(bytes).clear();
        return bytes;
    }

    /**
     * Decodes the events of an atomic write that are in the requested range.
     *
     * @param from the first sequence number
     * @param to the last sequence number, inclusive
     * @param max the maximum number of events
     * @return the number of events decoded
     */
    long decode(
            String persistenceId,
            StoredEvents stored,
            long from,
            long to,
            long max,
            Consumer<PersistentRepr> consumer) {
        long[] count = {0};
        EncodedEvent.readAll(persistenceId, stored.firstSequenceNr(), stored.payload(), event -> {
            if (event.sequenceNr() >= from && event.sequenceNr() <= to && count[0] < max) {
                consumer.accept(deserializeOrThrow(persistenceId, event));
                count[0]++;
            }
        });
        return count[0];
    }

    /** Deserializes an event, and reports a failure as a serialization problem rather than as corruption. */
    PersistentRepr deserializeOrThrow(String persistenceId, EncodedEvent event) {
        try {
            return deserialize(persistenceId, event);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new IllegalStateException(
                    "Event " + event.sequenceNr() + " of persistence id \"" + persistenceId
                            + "\" is intact, but the classes and serializers of this node cannot deserialize it: " + e,
                    e);
        }
    }

    private PersistentRepr deserialize(String persistenceId, EncodedEvent event) {
        PersistentRepr deserialize = PersistentRepr.apply(
                        EventWithTags.of(object(event.payload()))
                                .event(), // An early version stored the Tagged wrapper too.
                        event.sequenceNr(),
                        persistenceId,
                        event.adapterManifest(),
                        false,
                        event.sender().isEmpty()
                                ? ActorRef.noSender()
                                : system.provider().resolveActorRef(event.sender()),
                        event.writerUuid())
                .withTimestamp(event.timestamp());
        return event.metadata()
                .map(metadata -> deserialize.withMetadata(object(metadata)))
                .orElse(deserialize);
    }

    Object object(EncodedEvent.Content content) {
        return Objects.requireNonNull(serialization
                .deserialize(content.toArray(), content.serializerId(), content.manifest())
                .get());
    }
}
