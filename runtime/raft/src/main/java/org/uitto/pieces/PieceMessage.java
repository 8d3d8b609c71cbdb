package org.uitto.pieces;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/** The chunking protocol, between the {@link ChunkingActor}s of two systems. */
sealed interface PieceMessage extends NoSerializationVerificationNeeded, DeadLetterSuppression
        permits PieceMessage.Chunk, PieceMessage.Ack {
    /**
     * A chunk of a message. Without bytes, it is a probe for the receiver's offset.
     *
     * @param from the recipient of the acknowledgement
     * @param number the sender's sequence number of the message
     * @param to the path of the message's recipient
     * @param isUrgent whether a whole group waits for the message
     * @param type the id of the message's class
     * @param totalBytes the size of the whole message
     * @param offset the position of the bytes in the message
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Chunk(
            ActorRef<Object> from,
            long number,
            String to,
            boolean isUrgent,
            int type,
            int totalBytes,
            int offset,
            byte[] bytes)
            implements PieceMessage {}

    /**
     * An acknowledgement.
     *
     * @param upTo the number of contiguous bytes received, which equals the size once the message is delivered; or
     *     {@link #BUSY} or {@link #UNKNOWN}
     */
    record Ack(long number, int upTo) implements PieceMessage {
        /** The receiver has no capacity yet: probe again. */
        static final int BUSY = -1;

        /** The receiver lacks the start of the message, or can never hold it: drop it. */
        static final int UNKNOWN = -2;
    }
}
