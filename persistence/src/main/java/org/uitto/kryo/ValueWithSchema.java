package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Output;
import java.util.zip.CRC32C;

/**
 * The format of a value with embedded schemas: the value, the schemas, the length of the schemas (4 bytes), and a
 * CRC32C of all that (4 bytes), both big endian. The value has the same bytes as without schemas, and the two formats
 * are told apart by whether the data ends in a valid checksum.
 */
final class ValueWithSchema {
    private static final int TRAILER_BYTES = 2 * Integer.BYTES;

    private ValueWithSchema() {}

    /** Appends {@code schemas} to {@code output}, which must contain exactly one value. */
    static void appendSchemas(Output output, ClassShapes schemas) {
        schemas.write(output);
        writeBigEndian(output, schemas.lengthBytes());
        writeBigEndian(output, checksum(output.getBuffer(), 0, output.position()));
    }

    /** Returns the length of the schemas within {@code length} bytes; 0 if there are none. */
    static int schemasLength(byte[] array, int offset, int length) {
        int end = offset + length;
        if (length <= TRAILER_BYTES) {
            return 0;
        }
        int schemaBytes = readBigEndian(array, end - TRAILER_BYTES);
        boolean isPlausible = schemaBytes > 0 && schemaBytes <= length - TRAILER_BYTES;
        return isPlausible
                        && readBigEndian(array, end - Integer.BYTES) == checksum(array, offset, length - Integer.BYTES)
                ? schemaBytes
                : 0;
    }

    /** Returns the length of the value within {@code length} bytes, given the length of the schemas. */
    static int valueLength(int length, int schemaBytes) {
        return schemaBytes == 0 ? length : length - TRAILER_BYTES - schemaBytes;
    }

    private static int checksum(byte[] array, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(array, offset, length);
        return (int) checksum.getValue();
    }

    private static void writeBigEndian(Output output, int value) {
        output.writeInt(Integer.reverseBytes(value)); // Kryo writes little endian.
    }

    private static int readBigEndian(byte[] array, int at) {
        return array[at] << 24 | (array[at + 1] & 0xff) << 16 | (array[at + 2] & 0xff) << 8 | (array[at + 3] & 0xff);
    }
}
