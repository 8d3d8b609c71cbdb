package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Output;
import java.util.zip.CRC32C;

/**
 * A whole value with the shapes of its classes behind it: the value, the shapes, the length of the shapes (4 bytes), a CRC32C of all
 * that (4 bytes, big endian like the length). The value stands as it does alone, so bytes without shapes are read likewise: what
 * ends in a right checksum of all before it is no coincidence.
 */
final class ValueWithSchema {
    private static final int TAIL_BYTES = 2 * Integer.BYTES;

    private ValueWithSchema() {}

    /** Appends {@code shapes} to the value that is all that {@code output} holds. */
    static void describe(Output output, ClassShapes shapes) {
        shapes.write(output);
        writeBigEndian(output, shapes.lengthBytes());
        writeBigEndian(output, checksum(output.getBuffer(), 0, output.position()));
    }

    /** How many of the {@code length} bytes are shapes; 0 if there are none. */
    static int shapesLength(byte[] array, int offset, int length) {
        int end = offset + length;
        if (length <= TAIL_BYTES) {
            return 0;
        }
        int shapesBytes = readBigEndian(array, end - TAIL_BYTES);
        boolean isPlausible = shapesBytes > 0 && shapesBytes <= length - TAIL_BYTES;
        return isPlausible
                        && readBigEndian(array, end - Integer.BYTES) == checksum(array, offset, length - Integer.BYTES)
                ? shapesBytes
                : 0;
    }

    /** How many of the {@code length} bytes are the value, if so many are shapes. */
    static int valueLength(int length, int shapesBytes) {
        return shapesBytes == 0 ? length : length - TAIL_BYTES - shapesBytes;
    }

    private static int checksum(byte[] array, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(array, offset, length);
        return (int) checksum.getValue();
    }

    private static void writeBigEndian(Output output, int value) {
        output.writeInt(Integer.reverseBytes(value)); // Kryo's own order is the other.
    }

    private static int readBigEndian(byte[] array, int at) {
        return array[at] << 24 | (array[at + 1] & 0xff) << 16 | (array[at + 2] & 0xff) << 8 | (array[at + 3] & 0xff);
    }
}
