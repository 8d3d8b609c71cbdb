package org.uitto.samples.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.UnusableBackupException;
import org.uitto.history.EventPage;

/** Verifies a backup file. The checksums of its records are corrected first, so that the search reaches their decoders. */
public final class BackupFuzzTarget implements FuzzTarget {
    private static final int FILE_HEADER_BYTES = 12;
    private static final int RECORD_HEADER_BYTES = 5;

    private static final String LABEL =
            "556974746f42616b000000010100000020ffffffffb611f50900000000000003e80004746573740000000000000000000000000000";
    private static final String GROUP_DETAILS =
            "0001610000000000000000000000000000000002000101610100000000000000000000";
    private static final String STATE =
            "0400000028000000000000000100000000000000040000000566db68df0200010161010000000000000000000000000000"
                    + "030000001e00000000000000020000000000000005000000010000000600000001010700000000"
                    + "0500000005737461746500000000"
                    + "06000000100000000000000002000000000000000500000000";
    private static final String END = "07000000040000000100000000";

    private final Path file = temporaryFile();

    private static Path temporaryFile() {
        try {
            Path file = Files.createTempFile("fuzz", ".backup");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        String history = group("event-history-ffffffffb611f509")
                + record(5, HexFormat.of().formatHex(EventPage.empty(5).toBytes()));
        return Stream.of("", history)
                .map(optional -> HexFormat.of().parseHex(LABEL + group("one") + STATE + optional + END))
                .toList();
    }

    private static String group(String name) {
        return record(
                2,
                String.format(
                        "%04x%s%s", name.length(), HexFormat.of().formatHex(name.getBytes(UTF_8)), GROUP_DETAILS));
    }

    private static String record(int kind, String body) {
        return String.format("%02x%08x%s00000000", kind, body.length() / 2, body);
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        correctChecksums(ByteBuffer.wrap(input));
        try (RandomAccessFile target =
                new RandomAccessFile(file.toFile(), "rw")) { // Truncating first would make ext4 flush it.
            target.write(input);
            target.setLength(input.length);
        }
        try {
            BackupSummary.of(file);
            return true;
        } catch (UnusableBackupException _) {
            return false;
        }
    }

    private static void correctChecksums(ByteBuffer file) {
        int at = FILE_HEADER_BYTES;
        for (long number = 0; at + RECORD_HEADER_BYTES <= file.limit(); number++) {
            long end = at + RECORD_HEADER_BYTES + Integer.toUnsignedLong(file.getInt(at + 1));
            if (end + Integer.BYTES > file.limit()) {
                return;
            }
            CRC32C sum = new CRC32C();
            sum.update(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
            sum.update(file.slice(at, (int) end - at));
            file.putInt((int) end, (int) sum.getValue());
            at = (int) end + Integer.BYTES;
        }
    }
}
