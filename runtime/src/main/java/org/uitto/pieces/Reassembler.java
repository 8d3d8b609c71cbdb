package org.uitto.pieces;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.uitto.pieces.PieceMessage.Heard;
import org.uitto.pieces.PieceMessage.Piece;

/**
 * Puts messages together, one for each sender at a time, in bounded memory. Takes only what follows on what it has: the sender repeats the rest.
 * Not thread-safe.
 */
final class Reassembler {
    private static final byte[] NOTHING = {};

    private static final class Arrival {
        final long number;
        byte[] bytes;
        int upTo;
        long heardAtNanos;

        Arrival(long number, int totalBytes, long heardAtNanos) {
            this.number = number;
            this.bytes = new byte[totalBytes];
            this.heardAtNanos = heardAtNanos;
        }
    }

    private final long roomBytes;
    private final long silenceNanos;
    private final Map<Object, Arrival> bySender = new HashMap<>();
    private long heldBytes;

    /**
     * None yet.
     *
     * @param roomBytes how large all may be together
     * @param silenceNanos after how long without a word a sender is forgotten
     */
    Reassembler(long roomBytes, long silenceNanos) {
        this.roomBytes = roomBytes;
        this.silenceNanos = silenceNanos;
    }

    /**
     * Takes {@code piece}.
     *
     * @param whole is given the message if this was all that it lacked: once
     * @return what to answer, see {@link Heard#upTo}
     */
    int take(Piece piece, long nowNanos, Consumer<byte[]> whole) {
        Arrival known = bySender.get(piece.from());
        if (known != null && known.number > piece.number()) {
            return Heard.UNKNOWN; // Its sender has gone on.
        } else if (known == null || known.number < piece.number()) {
            if (piece.offset() > 0 || piece.totalBytes() > roomBytes) {
                return Heard.UNKNOWN;
            }
            release(piece.from());
            if (heldBytes + piece.totalBytes() > roomBytes) {
                return Heard.BUSY;
            }
            known = new Arrival(piece.number(), piece.totalBytes(), nowNanos);
            heldBytes += piece.totalBytes();
            bySender.put(piece.from(), known);
        }
        known.heardAtNanos = nowNanos;
        if (piece.offset() == known.upTo && piece.bytes().length <= known.bytes.length - known.upTo) {
            add(known, piece.bytes(), whole);
        }
        return known.upTo;
    }

    private void add(Arrival arrival, byte[] bytes, Consumer<byte[]> whole) {
        System.arraycopy(bytes, 0, arrival.bytes, arrival.upTo, bytes.length);
        arrival.upTo += bytes.length;
        if (arrival.upTo == arrival.bytes.length) {
            byte[] all = arrival.bytes;
            arrival.bytes = NOTHING; // The number stays, for the sender may not hear at once that all is here.
            heldBytes -= all.length;
            whole.accept(all);
        }
    }

    private void release(Object sender) {
        Arrival given = bySender.remove(sender);
        heldBytes -= given == null ? 0 : given.bytes.length;
    }

    /** Forgets senders that have been silent for too long. */
    void forgetSilent(long nowNanos) {
        bySender.values().removeIf(arrival -> {
            boolean isSilent = nowNanos - arrival.heardAtNanos >= silenceNanos;
            heldBytes -= isSilent ? arrival.bytes.length : 0;
            return isSilent;
        });
    }

    /** Whether no sender is known. */
    boolean isEmpty() {
        return bySender.isEmpty();
    }

    /** How much memory it holds. */
    long heldBytes() {
        return heldBytes;
    }
}
