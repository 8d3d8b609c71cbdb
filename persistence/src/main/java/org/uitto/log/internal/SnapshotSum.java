package org.uitto.log.internal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Length and CRC-32C of bytes that go by. Not thread-safe. */
public final class SnapshotSum {
    /** Of CRC-32C. In its numbers the highest bit is the coefficient of 1, the next that of x. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private static final int ONE = 1 << 31;

    private final CRC32C checksum = new CRC32C();
    private long lengthBytes;

    /** These come next. Their positions stay. */
    public void add(Iterable<ByteBuffer> pieces) {
        for (ByteBuffer piece : pieces) {
            lengthBytes += piece.remaining();
            checksum.update(piece.duplicate());
        }
    }

    /** How many there were. */
    public long lengthBytes() {
        return lengthBytes;
    }

    /** Of all of them. */
    public long checksum() {
        return checksum.getValue();
    }

    /**
     * What the checksum would be had {@code front} come first. A CRC is the remainder of a division of polynomials: that of the front, times x
     * for each bit behind it, adds to that of the rest.
     */
    public long checksumBehind(byte[] front) {
        CRC32C ofFront = new CRC32C();
        ofFront.update(front);
        int moved = (int) ofFront.getValue();
        int power = ONE >>> Byte.SIZE;
        for (long bytes = lengthBytes; bytes != 0; bytes >>>= 1) {
            if ((bytes & 1) != 0) {
                moved = product(moved, power);
            }
            power = product(power, power);
        }
        return Integer.toUnsignedLong(moved) ^ checksum();
    }

    private static int product(int one, int other) {
        int sum = 0;
        int term = other;
        for (int bit = ONE; bit != 0; bit >>>= 1) {
            if ((one & bit) != 0) {
                sum ^= term;
            }
            term = (term & 1) == 0 ? term >>> 1 : (term >>> 1) ^ POLYNOMIAL;
        }
        return sum;
    }
}
