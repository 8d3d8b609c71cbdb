package org.uitto.journal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteStringBuilder;
import org.uitto.journal.segment.EventWrite;

/**
 * An event as the journal stores it, with its payload still serialized.
 *
 * @param sequenceNr 1-based
 * @param timestamp when it was persisted, in milliseconds since the epoch
 * @param writerUuid the incarnation of the persistent actor that wrote it
 * @param adapterManifest the manifest of the event adapter; may be empty
 * @param sender the path of the sender at that time; may be empty
 * @param metadata the metadata of a replicated event, if any
 * @param payload the event itself
 * @param tags the tags for queries
 */
@InternalApi
public record EncodedEvent(
        long sequenceNr,
        long timestamp,
        String writerUuid,
        String adapterManifest,
        String sender,
        Optional<Content> metadata,
        Content payload,
        Set<String> tags) {
    static final byte VERSION = 1;
    /**
     * The format version of a write with tags. A write without tags uses {@link #VERSION}, so that earlier releases can
     * read it.
     */
    static final byte VERSION_WITH_TAGS = 2;

    static final int HAS_MANIFEST = 1;
    static final int HAS_SENDER = 2;
    static final int HAS_METADATA = 4;
    static final int SAME_WRITER = 8;
    static final int HAS_TAGS = 16;

    public EncodedEvent {
        tags = Set.copyOf(tags);
    }

    /** Creates an event without tags. */
    public EncodedEvent(
            long sequenceNr,
            long timestamp,
            String writerUuid,
            String adapterManifest,
            String sender,
            Optional<Content> metadata,
            Content payload) {
        this(sequenceNr, timestamp, writerUuid, adapterManifest, sender, metadata, payload, Set.of());
    }

    /**
     * A serialized object.
     *
     * @param serializerId the identifier of the Pekko serializer that wrote it
     * @param manifest that serializer's manifest; may be empty
     * @param bytes the data from the buffer's position on; valid only as long as the record that it was read from
     */
    public record Content(int serializerId, String manifest, ByteBuffer bytes) {
        /** The identifier of Pekko's serializer for byte arrays. */
        private static final int BYTE_ARRAY_SERIALIZER = 4;

        /** Returns the serialized form of a byte array. */
        public static Content ofBytes(ByteBuffer bytes) {
            return new Content(BYTE_ARRAY_SERIALIZER, "", bytes);
        }

        /** Serializes an object. Exceptions of its serializer propagate. */
        public static Content serialize(ExtendedActorSystem system, Object object) {
            return Serialization$.MODULE$.withTransportInformation(system, () -> {
                Serializer serializer = SerializationExtension.get(system).findSerializerFor(object);
                return new Content(
                        serializer.identifier(),
                        Serializers.manifestFor(serializer, object),
                        ByteBuffer.wrap(serializer.toBinary(object)));
            });
        }

        /** Returns a copy of the bytes. */
        public byte[] toArray() {
            byte[] array = new byte[bytes.remaining()];
            bytes.duplicate().get(array);
            return array;
        }

        private void write(ByteStringBuilder target) {
            target.putInt(serializerId, ByteOrder.BIG_ENDIAN);
            writeString(target, manifest);
            target.putInt(bytes.remaining(), ByteOrder.BIG_ENDIAN).putBytes(toArray());
        }

        private static Content read(ByteBuffer source) {
            int serializerId = source.getInt();
            String manifest = readString(source);
            int length = source.getInt();
            ByteBuffer content = source.slice(source.position(), length);
            source.position(source.position() + length);
            return new Content(serializerId, manifest, content);
        }
    }

    /**
     * Encodes this event, without its sender, as an atomic write.
     *
     * @param lastSequenceNr the last sequence number that the write occupies, inclusive
     */
    public EventWrite toWrite(String persistenceId, long lastSequenceNr) {
        int flags = HAS_MANIFEST | (metadata.isPresent() ? HAS_METADATA : 0) | (tags.isEmpty() ? 0 : HAS_TAGS);
        ByteStringBuilder bytes = new ByteStringBuilder()
                .putByte(tags.isEmpty() ? VERSION : VERSION_WITH_TAGS)
                .putByte((byte) flags)
                .putInt(0, ByteOrder.BIG_ENDIAN)
                .putLong(timestamp, ByteOrder.BIG_ENDIAN);
        writeString(bytes, writerUuid);
        writeString(bytes, adapterManifest);
        metadata.ifPresent(content -> content.write(bytes));
        payload.write(bytes);
        if (!tags.isEmpty()) {
            bytes.putInt(tags.size(), ByteOrder.BIG_ENDIAN);
            tags.forEach(tag -> writeString(bytes, tag));
        }
        return new EventWrite(
                persistenceId,
                sequenceNr,
                lastSequenceNr,
                List.of(bytes.result().toArrayUnsafe()));
    }

    private static void writeString(ByteStringBuilder target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        target.putInt(bytes.length, ByteOrder.BIG_ENDIAN).putBytes(bytes);
    }

    /**
     * Decodes the events of an atomic write.
     *
     * @param persistenceId the persistence id, for error messages
     * @param firstSequenceNr the sequence number of the first event
     * @param bytes the payload of the record, which is read to its limit
     * @throws IllegalStateException if a newer version of Uitto wrote them
     */
    public static void readAll(
            String persistenceId, long firstSequenceNr, ByteBuffer bytes, Consumer<EncodedEvent> consumer) {
        byte version = bytes.get();
        if (version != VERSION && version != VERSION_WITH_TAGS) {
            throw new IllegalStateException("Event " + firstSequenceNr + " of persistence id \"" + persistenceId
                    + "\" is in format " + version + ", and this version of Uitto reads format "
                    + VERSION_WITH_TAGS + " at most: update this node.");
        }
        String writer = "";
        while (bytes.hasRemaining()) {
            int flags = bytes.get();
            long sequenceNr = firstSequenceNr + bytes.getInt();
            long timestamp = bytes.getLong();
            writer = (flags & SAME_WRITER) == 0 ? readString(bytes) : writer;
            String manifest = (flags & HAS_MANIFEST) == 0 ? "" : readString(bytes);
            String sender = (flags & HAS_SENDER) == 0 ? "" : readString(bytes);
            Optional<Content> metadata =
                    (flags & HAS_METADATA) == 0 ? Optional.empty() : Optional.of(Content.read(bytes));
            Content payload = Content.read(bytes);
            Set<String> tags = (flags & HAS_TAGS) == 0 ? Set.of() : readStrings(bytes);
            consumer.accept(new EncodedEvent(sequenceNr, timestamp, writer, manifest, sender, metadata, payload, tags));
        }
    }

    private static Set<String> readStrings(ByteBuffer bytes) {
        int count = bytes.getInt();
        if (count == 1) {
            return Set.of(readString(bytes));
        }
        Set<String> strings = new HashSet<>();
        for (int i = 0; i < count; i++) {
            strings.add(readString(bytes));
        }
        return Collections.unmodifiableSet(strings);
    }

    private static String readString(ByteBuffer bytes) {
        int length = bytes.getInt();
        Objects.checkFromIndexSize(0, length, bytes.remaining());
        byte[] text = new byte[length];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
