package org.uitto.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.uitto.journal.segment.DataFile;

/**
 * The layout of a snapshot file. Big endian.
 *
 * <pre>
 *   0  magic, "UITTOSNP"               8 bytes
 *   8  format version, 1               4
 *  12  checksum of the bytes before    4   these 16 bytes are the same in every version
 *  16  id of the store                16   as in the file identity, which also names the owner
 *  32  sequence number                 8
 *  40  timestamp, ms since the epoch   8
 *  48  save number                     8
 *  56  length of the persistence id    4   in bytes
 *  60  length of the descriptor        4
 *  64  length of the body              8
 *  72  checksum of the bytes before    4
 *  76  persistence id                      2 bytes for each char
 *      descriptor                          serializer and manifest, see {@link SnapshotCodec}
 *      body                                the serialized snapshot
 *      checksum of all bytes before    4
 * </pre>
 *
 * Checksums are CRC-32C. Missing or trailing bytes count as corruption. Lengths are trusted only after their checksum
 * and the file size have been verified, so a corrupt file cannot cause an allocation larger than the file.
 */
final class SnapshotFormat {
    static final int VERSION = 1;
    private static final long MAGIC = 0x554954544F534E50L; // "UITTOSNP"
    private static final int PRELUDE_BYTES = 16;
    private static final int FIXED_BYTES = 76;

    private final UUID storeId;

    SnapshotFormat(UUID storeId) {
        this.storeId = storeId;
    }

    /** Returns the size of a snapshot's file. */
    static long sizeBytes(String persistenceId, SnapshotContent content) {
        return FIXED_BYTES
                + (long) Character.BYTES * persistenceId.length()
                + content.descriptor().length
                + content.body().length
                + Integer.BYTES;
    }

    /** Writes a whole snapshot to an empty file. */
    void write(DataFile file, String persistenceId, SnapshotKey key, SnapshotContent content) throws IOException {
        byte[] id = FileNames.chars(persistenceId);
        byte[] head = new byte[FIXED_BYTES];
        ByteBuffer fixed = ByteBuffer.wrap(head).putLong(MAGIC).putInt(VERSION);
        fixed.putInt(crcOf(fixed));
        fixed.putLong(storeId.getMostSignificantBits()).putLong(storeId.getLeastSignificantBits());
        fixed.putLong(key.sequenceNr()).putLong(key.timestampMillis()).putLong(key.saveNumber());
        fixed.putInt(id.length).putInt(content.descriptor().length).putLong(content.body().length);
        fixed.putInt(crcOf(fixed));
        CRC32C crc = new CRC32C();
        long offset = 0;
        for (byte[] part : new byte[][] {head, id, content.descriptor(), content.body()}) {
            crc.update(part);
            file.write(ByteBuffer.wrap(part), offset);
            offset += part.length;
        }
        file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) crc.getValue()), offset);
    }

    /** Returns the checksum of {@code bytes} up to its position. */
    private static int crcOf(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, bytes.position()));
        return (int) crc.getValue();
    }

    /**
     * Reads a whole snapshot and verifies that it is the requested one.
     *
     * @throws CorruptFileException if it is not
     * @throws NewerFormatException if a later version of Uitto wrote the file
     */
    SnapshotContent read(DataFile file, String persistenceId, SnapshotKey key)
            throws CorruptFileException, NewerFormatException {
        try {
            return readAndVerify(file, persistenceId, key);
        } catch (EOFException e) {
            throw new CorruptFileException("it was truncated while it was read", e);
        } catch (IOException e) {
            throw new CorruptFileException("it cannot be read: " + e, e);
        }
    }

    private SnapshotContent readAndVerify(DataFile file, String persistenceId, SnapshotKey key)
            throws IOException, CorruptFileException, NewerFormatException {
        long size = file.sizeBytes();
        CRC32C crc = new CRC32C();
        ByteBuffer fixed = readHeader(file, size, crc);
        int idBytes = fixed.getInt(56);
        int descriptorBytes = fixed.getInt(60);
        long bodyBytes = fixed.getLong(64);
        long expectedSize = (long) FIXED_BYTES + idBytes + descriptorBytes + bodyBytes + Integer.BYTES;
        require(
                expectedSize == size,
                "it is " + size + " bytes long and should be " + expectedSize
                        + (size < expectedSize ? ": it is truncated" : ": it has trailing bytes"));
        byte[] id = readPart(file, FIXED_BYTES, idBytes, crc);
        byte[] descriptor = readPart(file, (long) FIXED_BYTES + idBytes, descriptorBytes, crc);
        byte[] body = readPart(file, size - Integer.BYTES - bodyBytes, Math.toIntExact(bodyBytes), crc);
        int checksum = ByteBuffer.wrap(readPart(file, size - Integer.BYTES, Integer.BYTES, new CRC32C()))
                .getInt();
        require(checksum == (int) crc.getValue(), "its checksum does not match");
        requireIdentity(fixed, id, persistenceId, key);
        return new SnapshotContent(descriptor, body);
    }

    private static ByteBuffer readHeader(DataFile file, long size, CRC32C crc)
            throws IOException, CorruptFileException, NewerFormatException {
        require(size >= PRELUDE_BYTES, "it is only " + size + " bytes long: it is truncated");
        ByteBuffer prelude = ByteBuffer.wrap(readPart(file, 0, PRELUDE_BYTES, crc));
        require(
                prelude.getLong() == MAGIC && prelude.getInt() >= VERSION && crcOf(prelude) == prelude.getInt(),
                "its first bytes are not those of a snapshot");
        int version = prelude.getInt(Long.BYTES);
        if (version > VERSION) {
            throw new NewerFormatException(version);
        }
        require(size >= FIXED_BYTES + Integer.BYTES, "it is only " + size + " bytes long: it is truncated");
        ByteBuffer fixed = ByteBuffer.allocate(FIXED_BYTES).put(prelude.rewind());
        fixed.put(readPart(file, PRELUDE_BYTES, FIXED_BYTES - PRELUDE_BYTES, crc))
                .position(FIXED_BYTES - Integer.BYTES);
        require(crcOf(fixed) == fixed.getInt(), "the checksum of its header does not match");
        return fixed;
    }

    private static byte[] readPart(DataFile file, long offset, int length, CRC32C crc) throws IOException {
        byte[] part = new byte[length];
        file.read(ByteBuffer.wrap(part), offset);
        crc.update(part);
        return part;
    }

    private void requireIdentity(ByteBuffer fixed, byte[] id, String persistenceId, SnapshotKey key)
            throws CorruptFileException {
        UUID store = new UUID(fixed.getLong(16), fixed.getLong(24));
        require(
                store.equals(storeId),
                "it belongs to another store, whose id is " + store + "; this store's id is " + storeId);
        String owner = ByteBuffer.wrap(id).asCharBuffer().toString();
        require(
                Arrays.equals(id, FileNames.chars(persistenceId)),
                "it is a snapshot of persistence id \"" + owner + "\", not of \"" + persistenceId + "\"");
        long sequenceNr = fixed.getLong(32);
        long timestampMillis = fixed.getLong(40);
        long saveNumber = fixed.getLong(48);
        require(
                sequenceNr == key.sequenceNr()
                        && timestampMillis == key.timestampMillis()
                        && saveNumber == key.saveNumber(),
                "its name does not match its contents: it has sequence number " + sequenceNr + ", timestamp "
                        + timestampMillis + " and save number " + saveNumber);
    }

    private static void require(boolean holds, String damage) throws CorruptFileException {
        if (!holds) {
            throw new CorruptFileException(damage);
        }
    }

    /** Thrown when a file does not hold the expected snapshot. The message is meant to follow the name of the file. */
    static final class CorruptFileException extends Exception {
        private static final long serialVersionUID = 1L;

        CorruptFileException(String what) {
            super(what);
        }

        CorruptFileException(String what, IOException cause) {
            super(what, cause);
        }
    }

    /** Thrown when a later version of Uitto wrote a file. */
    static final class NewerFormatException extends Exception {
        private static final long serialVersionUID = 1L;

        NewerFormatException(int version) {
            super("it has format " + version + ", but this version reads only format " + VERSION);
        }
    }
}
