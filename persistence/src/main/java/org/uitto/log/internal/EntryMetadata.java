package org.uitto.log.internal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node notes beside the replicated state, for those that understand it: the body of an entry of kind {@link
 * EntryKind#NO_OP}, which changes no state, and what follows the state in a snapshot. Versions that know nothing of a remark pass
 * it over, so a remark never decides what the state is.
 *
 * <p>Layout: for each remark its tag (1 byte), the length of its content (4 bytes), its content, in the order of the tags. No
 * remark takes no bytes at all. Immutable.
 */
public final class EntryMetadata {
    /** Which group this is the log of. */
    public static final int GROUP_IDENTITY = 1;

    /**
     * The shapes of the classes by which users' values were written: in the log those of the events that follow in the term, in a
     * snapshot those of the state.
     */
    public static final int CLASS_SHAPES = 2;

    /** What the replicas' states are compared by. */
    public static final int STATE_COMPARISON = 3;

    /** In a snapshot: the shapes that the log has noted for the term in which the snapshot ends. */
    public static final int LOG_SHAPES = 4;

    /** In a snapshot: what the state lacks, since the classes of the node that took it had no place for it. */
    public static final int OMISSIONS = 5;

    /** In a snapshot: the shapes that the log has noted for terms before that. */
    public static final int EARLIER_LOG_SHAPES = 6;

    /** In the log, from protocol version 3: the time to which the group's time is set back, in milliseconds since 1970 (8 bytes). */
    public static final int TIME_SET_BACK = 9;

    /** In the log: a restore or a recovery began a history with this entry, see {@link LineageFormat}. */
    public static final int HISTORY_START = 16;

    /** In the log: the {@link #GROUP_IDENTITY} of the history from which the entry was inherited. */
    public static final int FORMER_IDENTITY = 17;

    /** In a snapshot: the lineage of the entries that it replaces. */
    public static final int LINEAGE = 18;

    /** In a snapshot: the proxy that opened each session. */
    public static final int SESSION_OWNERS = 19;

    /** None at all. */
    public static final EntryMetadata NONE = new EntryMetadata(new TreeMap<>());

    private static final int LARGEST_TAG = 255;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final SortedMap<Integer, byte[]> contents;

    private EntryMetadata(SortedMap<Integer, byte[]> contents) {
        this.contents = contents;
    }

    /**
     * The same, with {@code content} as the remark of {@code tag}, in place of one that was there.
     *
     * @param tag 1 to 255; one of the constants of this class, of which each has one meaning for ever
     */
    public EntryMetadata with(int tag, byte[] content) {
        if (tag < 1 || tag > LARGEST_TAG) {
            throw new IllegalArgumentException("A remark's tag is 1 to " + LARGEST_TAG + ", not " + tag);
        }
        SortedMap<Integer, byte[]> more = new TreeMap<>(contents);
        more.put(tag, content.clone());
        return new EntryMetadata(more);
    }

    /** A copy of the remark of {@code tag}; empty if there is none. */
    public Optional<byte[]> get(int tag) {
        return Optional.ofNullable(contents.get(tag)).map(byte[]::clone);
    }

    /** The layout of the class description. */
    public byte[] toBytes() {
        int lengthBytes = 0;
        for (byte[] content : contents.values()) {
            lengthBytes = Math.addExact(lengthBytes, HEADER_BYTES + content.length);
        }
        ByteBuffer buffer = ByteBuffer.allocate(lengthBytes);
        for (Map.Entry<Integer, byte[]> remark : contents.entrySet()) {
            buffer.put(remark.getKey().byteValue())
                    .putInt(remark.getValue().length)
                    .put(remark.getValue());
        }
        return buffer.array();
    }

    /**
     * What {@link #toBytes()} made, remarks of unknown tags included.
     *
     * @param offset where it begins in {@code array}
     * @param length how many bytes it has; 0 for no remark
     * @throws IllegalArgumentException if the bytes are no remarks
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
                    throw new IllegalArgumentException(
                            "A remark of tag " + tag + " claims " + contentBytes + " bytes, of " + buffer.remaining());
                }
                int begin = buffer.arrayOffset() + buffer.position();
                contents.put(tag, Arrays.copyOfRange(array, begin, begin + contentBytes));
                buffer.position(buffer.position() + contentBytes);
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("Too few bytes for a remark", e);
        }
        return new EntryMetadata(contents);
    }

    @Override
    public String toString() {
        return "remarks " + contents.keySet();
    }
}
