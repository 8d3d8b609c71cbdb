package org.uitto.log;

import org.apache.pekko.annotation.InternalApi;

/**
 * The versions of the storage and wire formats. A new group starts with its cluster's version, and upgrades on an operator's request, see
 * {@link Configuration#version()}. Until then its nodes write and send nothing that would prevent a rollback to an
 * earlier release.
 */
@InternalApi
public final class ProtocolVersion {
    /** Uitto 0.1, which has no notion of versions. */
    public static final int FIRST = 1;

    /** Uitto 0.2: class schemas in messages, chunked messages, and states of any size. */
    public static final int SECOND = 2;

    /** Uitto 0.3: splits, erasure, failed entities and message batches. */
    public static final int THIRD = 3;

    /** Uitto 0.4: a write to one entity does not cause the reads of another to be logged; uses of etcd tokens. */
    public static final int FOURTH = 4;

    /** Uitto 0.5: idempotency fingerprints that survive class changes. */
    public static final int FIFTH = 5;

    /** Uitto 0.6: checked releases of an application, and backups that store each event once. */
    public static final int SIXTH = 6;

    /** Uitto 0.7: shared logs and transactions. */
    public static final int SEVENTH = 7;

    /** Uitto 0.8: a read index that a follower requests, procedures. */
    public static final int EIGHTH = 8;

    /** Uitto 0.9: idempotency keys that have an owner, store no command, and outlive an erasure. */
    public static final int NINTH = 9;

    /** The latest version that this node supports. */
    public static final int PRESENT = NINTH;

    /** The oldest version that this node writes and sends. The first election raises a group with an older one to it. */
    public static final int OLDEST = EIGHTH;

    private ProtocolVersion() {}

    /** Returns the oldest version of a node that supports versions up to {@code supported}. A simulation runs earlier releases that way. */
    public static int oldestOf(int supported) {
        return supported >= NINTH ? OLDEST : FIRST;
    }
}
