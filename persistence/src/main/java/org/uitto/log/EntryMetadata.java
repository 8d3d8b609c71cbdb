package org.uitto.log;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;

/**
 * Optional tagged metadata: the body of a {@link EntryKind#NO_OP} entry, and the data that follows the state in a
 * snapshot. Versions that do not know a tag ignore it, so metadata must never determine the state.
 *
 * <p>Layout: for each item, in tag order, its tag (1 byte), the length of its content (4 bytes) and its content. Empty
 * metadata takes no bytes. Immutable.
 */
@InternalApi
public final class EntryMetadata {
    /** The identity of the group that the log belongs to. */
    public static final int GROUP_IDENTITY = 1;

    /**
     * The schemas of the application's classes: in the log, for the events that follow in the term; in a snapshot, for
     * the state.
     */
    public static final int CLASS_SCHEMAS = 2;

    /** The data for the divergence check of the replicas' states. */
    public static final int STATE_COMPARISON = 3;

    /** In a snapshot: the schemas that the log has recorded for the term in which the snapshot ends. */
    public static final int LOG_SCHEMAS = 4;

    /** In a snapshot: the data that the state lacks because the classes of the node that took it did not know it. */
    public static final int OMISSIONS = 5;

    /** In a snapshot: the schemas that the log has recorded for earlier terms. */
    public static final int EARLIER_LOG_SCHEMAS = 6;

    /** In the log: the time to which the group's time is set back, in milliseconds since 1970 (8 bytes). */
    public static final int TIME_SET_BACK = 9;

    /** In the log: a restore or a recovery began a history with this entry, see {@code LineageFormat}. */
    public static final int HISTORY_START = 16;

    /** In the log: the {@link #GROUP_IDENTITY} of the history from which the entry was inherited. */
    public static final int FORMER_IDENTITY = 17;

    /** In a snapshot: the lineage of the entries that it replaces. */
    public static final int LINEAGE = 18;

    /** In a snapshot: the proxy that opened each session. */
    public static final int SESSION_OWNERS = 19;

    /** In a snapshot: the erased entities. */
    public static final int ERASURES = 24;

    /** In a snapshot: the versions of the application's classes that have read older data, and facts about them. In the log: new facts. */
    public static final int CLASS_VERSIONS = 25;

    /** In a snapshot of the disk store: how far its records have been rewritten with the current classes. */
    public static final int REWRITE_PROGRESS = 26;

    /** In a snapshot of the heap store: the views that its replica has built, in the format of their checksums. */
    public static final int VIEW_CHECKSUMS = 27;

    /** In a snapshot: the migrations with which the state was computed, and its origin after a rollback. */
    public static final int STATE_ORIGIN = 29;

    /** In a snapshot, before protocol version 6: the removed fields that earlier releases would misread among the {@link #OMISSIONS}. */
    public static final int REMOVED_FIELDS = 30;

    /** In a snapshot: the ranges in which the group, or each part of a shared log, has no events. */
    public static final int EVENTLESS_RANGES = 35;

    /** In a snapshot: the entries at which moves and splits have filled or vacated the group or its parts. */
    public static final int MOVE_BOUNDARIES = 39;

    /** The empty metadata. */
    public static final EntryMetadata NONE = new EntryMetadata(new TreeMap<>());

    private static final int MAX_TAG = 255;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final SortedMap<Integer, byte[]> contents;

    private EntryMetadata(SortedMap<Integer, byte[]> contents) {
        this.contents = contents;
    }

    /**
     * Returns a copy with {@code content} for {@code tag}, replacing any previous content.
     *
     * @param tag 1 to 255; one of the constants of this class, whose meanings never change
     */
    public EntryMetadata with(int tag, byte[] content) {
        if (tag < 1 || tag > MAX_TAG) {
            throw new IllegalArgumentException(
                    "The tag of a log entry's metadata must be 1 to " + MAX_TAG + ", not " + tag);
        }
        SortedMap<Integer, byte[]> more = new TreeMap<>(contents);
        more.put(tag, content.clone());
        return new EntryMetadata(more);
    }

    /** Returns a copy of the content of {@code tag}, if present. */
    public Optional<byte[]> get(int tag) {
        return Optional.ofNullable(contents.get(tag)).map(byte[]::clone);
    }

    /** Returns the bytes in the layout that the class documentation describes. */
    public byte[] toBytes() {
        int lengthBytes = 0;
        for (byte[] content : contents.values()) {
            lengthBytes = Math.addExact(lengthBytes, HEADER_BYTES + content.length);
        }
        ByteBuffer buffer = ByteBuffer.allocate(lengthBytes);
        for (Map.Entry<Integer, byte[]> item : contents.entrySet()) {
            buffer.put(item.getKey().byteValue()).putInt(item.getValue().length).put(item.getValue());
        }
        return buffer.array();
    }

    /**
     * Parses the result of {@link #toBytes()}, including unknown tags.
     *
     * @param offset the start in {@code array}
     * @param length the number of bytes; 0 for empty metadata
     * @throws IllegalArgumentException if the bytes are invalid
     */
    public static EntryMetadata ofBytes(byte[] array, int offset, int length) {
        if (length == 0) {
            return NONE;
        }
        ByteBuffer buffer = ByteBuffer.wrap(array, offset, length);
        SortedMap<Integer, byte[]> contents = new TreeMap<>();
        try {
            while (buffer.hasRemaining()) {
                int tag = Byte.toUnsignedInt(buffer.get());
                int contentBytes = buffer.getInt();
                if (tag == 0 || contentBytes < 0 || contentBytes > buffer.remaining()) {
                    throw new IllegalArgumentException("The log entry metadata with tag " + tag + " declares "
                            + contentBytes + " bytes, but only has " + buffer.remaining());
                }
                int begin = buffer.arrayOffset() + buffer.position();
                contents.put(tag, Arrays.copyOfRange(array, begin, begin + contentBytes));
                buffer.position(buffer.position() + contentBytes);
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("The metadata of a log entry is truncated", e);
        }
        return new EntryMetadata(contents);
    }

    @Override
    public String toString() {
        return "remarks " + contents.keySet();
    }
}
