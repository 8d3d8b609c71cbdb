package org.uitto.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;

/** Computes the length and CRC-32C of a stream of bytes. Not thread-safe. */
@InternalApi
public final class SnapshotChecksum {
    /** The CRC-32C polynomial, bit-reversed: the highest bit is the coefficient of 1, the next that of x. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private static final int ONE = 1 << 31;

    private final CRC32C checksum = new CRC32C();
    private long lengthBytes;

    /** Adds the remaining bytes of {@code chunks} without changing their positions. */
    public void add(Iterable<ByteBuffer> chunks) {
        for (ByteBuffer chunk : chunks) {
            lengthBytes += chunk.remaining();
            checksum.update(chunk.duplicate());
        }
    }

    /** The number of bytes added. */
    public long lengthBytes() {
        return lengthBytes;
    }

    /** The checksum of the bytes added. */
    public long checksum() {
        return checksum.getValue();
    }

    /**
     * Returns the checksum that the bytes would have with {@code prefix} before them. A CRC is the remainder of a
     * polynomial division, so the prefix's CRC, multiplied by x for each following bit, is added to that of the rest.
     */
    public long checksumWithPrefix(byte[] prefix) {
        CRC32C prefixCrc = new CRC32C();
        prefixCrc.update(prefix);
        int shifted = (int) prefixCrc.getValue();
        int power = ONE >>> Byte.SIZE;
        for (long bytes = lengthBytes; bytes != 0; bytes >>>= 1) {
            if ((bytes & 1) != 0) {
                shifted = product(shifted, power);
            }
            power = product(power, power);
        }
        return Integer.toUnsignedLong(shifted) ^ checksum();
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
