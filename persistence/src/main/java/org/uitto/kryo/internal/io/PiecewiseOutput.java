package org.uitto.kryo.internal.io;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/**
 * Writes to one array after the other, so that an object of any size is written without being copied, and without an array of its
 * size. Not thread-safe.
 */
public final class PiecewiseOutput extends Output {
    private static final byte[] NOTHING = {};
    private static final int FIRST_PIECE_BYTES = 1 << 10;

    /** Well below what the garbage collector treats as an object of unusual size. */
    private static final int LARGEST_PIECE_BYTES = 256 << 10;

    private final long maxBytes;
    private final Consumer<ByteString> pieces;

    /**
     * @param maxBytes the most bytes that can be written; more fail with a {@link KryoBufferOverflowException}
     * @param pieces is given each piece once it is full
     */
    public PiecewiseOutput(long maxBytes, Consumer<ByteString> pieces) {
        super((int) Math.min(FIRST_PIECE_BYTES, maxBytes), LARGEST_PIECE_BYTES);
        this.maxBytes = maxBytes;
        this.pieces = pieces;
    }

    /** Hands the last piece on. Nothing can be written any more. */
    public void finish() {
        finishPiece();
    }

    @Override
    protected boolean require(int required) {
        if (required <= capacity - position) {
            return false;
        }
        finishPiece();
        long left = maxBytes - total;
        if (required > left) {
            throw new KryoBufferOverflowException(total + required + " bytes are more than " + maxBytes + ".");
        }
        capacity = (int) Math.min(left, Math.max(required, Math.min(2 * capacity, LARGEST_PIECE_BYTES)));
        buffer = new byte[capacity];
        return true;
    }

    private void finishPiece() {
        pieces.accept(ByteString.fromArrayUnsafe(buffer, 0, position));
        total += position;
        position = 0;
        buffer = NOTHING;
    }

    /** What was written before is in another piece, perhaps: no layout can go back to it. */
    @Override
    public void setPosition(int position) {
        throw new KryoException(
                "An object that may be large is written piece by piece: its layout can't go back to position "
                        + position + ".");
    }
}
