package org.uitto.log;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;

/**
 * A random id that distinguishes a group from every other, even from one with the same name and nodes. All logs of the
 * group share it. Not to be confused with the {@link GroupId}, which the user chooses.
 *
 * @param value generated when the group bootstraps; never 0
 */
@InternalApi
public record GroupIdentity(long value) {
    public GroupIdentity {
        if (value == 0) {
            throw new IllegalArgumentException("Invalid identity of a Raft group: it must not be 0");
        }
    }

    /** Returns an identity for any {@code random} number. */
    public static GroupIdentity fromRandom(long random) {
        return new GroupIdentity(random == 0 ? 1 : random);
    }

    /**
     * Returns an identity for a group that permanently replaces this one and continues with its data. A node that knows
     * this identity can recognize the successor, see {@link #succeeds}.
     *
     * @param random any number, to distinguish it from other successors
     */
    public GroupIdentity successor(long random) {
        int salt = (int) random;
        long successor = (long) salt << Integer.SIZE | Integer.toUnsignedLong(checksum(salt));
        return successor == 0 ? successor(random + 1) : new GroupIdentity(successor);
    }

    /** Returns whether this is a {@link #successor} of {@code former}, with one false positive in four billion. */
    public boolean succeeds(GroupIdentity former) {
        return (int) value == former.checksum((int) (value >>> Integer.SIZE));
    }

    /**
     * Returns the marker that a group sends instead of its identity to a node whose {@code storage} it has declared
     * lost. That node may have no entries, and so no identity to compare a successor with, but it knows its storage id.
     */
    public static GroupIdentity fencing(StorageId storage) {
        return new GroupIdentity(storage.value()).successor(0);
    }

    /**
     * Returns whether this is the marker {@link #fencing} for {@code storage}, with one false positive in four billion.
     */
    public boolean fences(StorageId storage) {
        return succeeds(new GroupIdentity(storage.value()));
    }

    /** Part of the storage and wire format; must never change. */
    private int checksum(int salt) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(value)
                .putInt(salt)
                .flip());
        return (int) sum.getValue();
    }

    /** Returns the entry with which a leader records this identity. It changes no state. */
    public Payloads toEntry() {
        byte[] content = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        return Payloads.single(
                EntryKind.NO_OP,
                EntryMetadata.NONE.with(EntryMetadata.GROUP_IDENTITY, content).toBytes());
    }

    /**
     * Parses the body of a {@link EntryKind#NO_OP} entry; empty if it contains no identity that this version can read.
     */
    public static Optional<GroupIdentity> ofEntry(byte[] body) {
        try {
            return EntryMetadata.ofBytes(body, 0, body.length)
                    .get(EntryMetadata.GROUP_IDENTITY)
                    .flatMap(GroupIdentity::ofBytes);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Decodes the content of a metadata item; empty if it has the wrong length. */
    public static Optional<GroupIdentity> ofBytes(byte[] content) {
        return content.length == Long.BYTES
                ? Optional.of(new GroupIdentity(ByteBuffer.wrap(content).getLong()))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
