package org.uitto.pieces;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/** What the {@link ChunkingActor}s of two systems say to each other. */
sealed interface PieceMessage extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    /**
     * A part of a message, or the question how far it has come: then without bytes.
     *
     * @param from hears how far it has come
     * @param number the sender's number of the message; later ones have higher numbers
     * @param to the path of the actor that the whole is for
     * @param isUrgent whether a whole group waits for the message
     * @param type the id of the message's class
     * @param totalBytes how large the whole is
     * @param offset where in the whole the bytes belong
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Piece(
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
     * How far a message has come.
     *
     * @param upTo all before this offset is there; the whole is delivered if that is its size. Or {@link #BUSY}, or {@link #UNKNOWN}
     */
    record Heard(long number, int upTo) implements PieceMessage {
        /** There is no room for it yet: ask again. */
        static final int BUSY = -1;

        /** Its beginning is not there, or will never find room: give it up. */
        static final int UNKNOWN = -2;
    }
}
