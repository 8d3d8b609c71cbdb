package org.uitto.backup;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.backup.internal.BackupSource;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;

/**
 * What whoever makes a backup and the {@link BackupSource} of a node say to each other. A version that knows nothing of backups does not
 * answer.
 */
public sealed interface KeeperMessage extends NoSerializationVerificationNeeded {
    /** A question; one that is about a group that the node does not host is not answered. */
    sealed interface Question extends KeeperMessage {
        /** Whom it is about. */
        GroupId group();
    }

    /** How far do snapshot and log reach? */
    record GetExtent(GroupId group, ActorRef<Extent> replyTo) implements Question {}

    /**
     * How far a node's data of a group reach.
     *
     * @param cluster the name of its cluster, {@code uitto.cluster}
     * @param node its id
     * @param leads whether it leads the group
     * @param sound whether it takes part, and nothing is known to be wrong with its state
     * @param base the position before the first entry of its log
     * @param last the position of the last
     * @param commitIndex the last index that it knows to be committed
     * @param configuration who takes part, as {@link org.uitto.log.Configuration#toBytes} writes it
     * @param snapshot which snapshot is in use, as {@link BackupLayout} writes it; empty if there is none
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Extent(
            String cluster,
            String node,
            boolean leads,
            boolean sound,
            LogPosition base,
            LogPosition last,
            long commitIndex,
            byte[] configuration,
            byte[] snapshot)
            implements KeeperMessage {}

    /** Wanted: entries from the first to the last of these indexes, as many as are convenient. */
    record GetEntries(GroupId group, long firstIndex, long lastIndex, ActorRef<Entries> replyTo) implements Question {
        /**
         * The {@code lastIndex} that asks for a page of the event history instead. The reply has no bytes if the node keeps no events, or is
         * of version 0.2, to which this is an empty range.
         */
        public static final long EVENT_HISTORY = -1;
    }

    /**
     * Entries of a log.
     *
     * @param firstIndex of the first, or of the first that there could be: later than asked for if the log was compacted
     * @param batches as {@link BackupLayout} writes them
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Entries(long firstIndex, byte[] batches) implements KeeperMessage {}

    /** Wanted: bytes of this snapshot from here on. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record GetPiece(GroupId group, byte[] snapshot, long offset, ActorRef<Piece> replyTo) implements Question {}

    /** Bytes of a snapshot; none if it is not there any more. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Piece(byte[] bytes) implements KeeperMessage {}
}
