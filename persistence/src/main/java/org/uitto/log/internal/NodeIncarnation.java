package org.uitto.log.internal;

import org.uitto.log.StorageId;

/**
 * Identifies one start of a node on its data of one group. It distinguishes the node's messages from those of earlier
 * starts, and from those of a rolled-back disk.
 *
 * @param storage the storage id
 * @param incarnation counts the starts on that storage, from 1
 * @param nonce a random number: a rolled-back disk repeats the incarnation, but with another nonce
 */
public record NodeIncarnation(StorageId storage, long incarnation, int nonce) {
    public NodeIncarnation {
        if (incarnation < 1) {
            throw new IllegalArgumentException("The incarnation number must be at least 1, not " + incarnation);
        }
    }

    /** Returns whether both are on the same storage and this one is later. */
    public boolean isLaterThan(NodeIncarnation other) {
        return storage.equals(other.storage) && incarnation > other.incarnation;
    }

    /**
     * Returns whether {@code other} is a start on the same storage that does not know of this one, so that the storage
     * was rolled back.
     */
    public boolean isRolledBackBy(NodeIncarnation other) {
        return storage.equals(other.storage) && !equals(other) && incarnation >= other.incarnation;
    }
}
