package org.uitto.log.internal;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.uitto.log.GroupId;
import org.uitto.log.StorageId;

/**
 * Tells a group from every other, also from one that had the same name and the same nodes: what its logs have in common from their
 * first entries on. Not to be mixed up with the {@link GroupId}, which people choose.
 *
 * @param value drawn at random when the group began; never 0
 */
public record GroupIdentity(long value) {
    public GroupIdentity {
        if (value == 0) {
            throw new IllegalArgumentException("0 is no group's identity");
        }
    }

    /** The identity that {@code chance} gives: any number will do. */
    public static GroupIdentity drawn(long chance) {
        return new GroupIdentity(chance == 0 ? 1 : chance);
    }

    /**
     * An identity for a group that takes the place of this one, for good, and goes on with its data: whoever knows this one can tell so
     * from the other, see {@link #succeeds}.
     *
     * @param chance makes it differ from any other successor: any number will do
     */
    public GroupIdentity successor(long chance) {
        int lot = (int) chance;
        long successor = (long) lot << Integer.SIZE | Integer.toUnsignedLong(seal(lot));
        return successor == 0 ? successor(chance + 1) : new GroupIdentity(successor);
    }

    /** Whether this was made by {@link #successor} of {@code former}; true by mere chance for one in four billion others. */
    public boolean succeeds(GroupIdentity former) {
        return (int) value == former.seal((int) (value >>> Integer.SIZE));
    }

    /**
     * What a group that goes on without {@code storage} says to its node in place of an identity: the node may have no entry yet, and so know of
     * no group that this could succeed, but it knows where it has its data.
     */
    public static GroupIdentity without(StorageId storage) {
        return new GroupIdentity(storage.value()).successor(0);
    }

    /** Whether this was made by {@link #without} of {@code storage}; true by mere chance for one in four billion others. */
    public boolean isWithout(StorageId storage) {
        return succeeds(new GroupIdentity(storage.value()));
    }

    /** Part of what is stored and sent: never changes. */
    private int seal(int lot) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(value)
                .putInt(lot)
                .flip());
        return (int) sum.getValue();
    }

    /** The entry by which a leader says whose log this is. It changes no state. */
    public Payloads toEntry() {
        byte[] content = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        return Payloads.single(
                EntryKind.NO_OP,
                EntryMetadata.NONE.with(EntryMetadata.GROUP_IDENTITY, content).toBytes());
    }

    /** What the body of an entry of kind {@link EntryKind#NO_OP} says; empty if it says nothing of this, or nothing that this version reads. */
    static Optional<GroupIdentity> ofEntry(byte[] body) {
        try {
            return EntryMetadata.ofBytes(body, 0, body.length)
                    .get(EntryMetadata.GROUP_IDENTITY)
                    .flatMap(GroupIdentity::ofBytes);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Decodes the content of a remark; empty if it has another length. */
    static Optional<GroupIdentity> ofBytes(byte[] content) {
        return content.length == Long.BYTES
                ? Optional.of(new GroupIdentity(ByteBuffer.wrap(content).getLong()))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
