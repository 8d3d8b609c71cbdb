package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.commandline.SettingsRefused;

/** The choice between full and incremental backups, and their retention. */
class BackupScheduleTest {
    @TempDir
    private Path folder = Path.of("");

    /** The base of each backup, in creation order. Empty for a full backup. */
    private final List<Optional<Path>> bases = new ArrayList<>();

    private boolean write(Path file, Optional<Path> since, int fullBytes, int incrementalBytes) {
        try {
            Files.write(file, new byte[since.isEmpty() ? fullBytes : incrementalBytes]);
            bases.add(since);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a valid backup of these groups, all empty. */
    private static boolean write(Path file, String... groups) {
        HexFormat hex = HexFormat.of();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(hex.parseHex("556974746f42616b00000001"));
        List<String> records = new ArrayList<>();
        records.add("01ffffffffb611f50900000000000003e800047465737400000000000000000000");
        for (String group : groups) {
            String name = "%04x".formatted(group.length()) + hex.formatHex(group.getBytes(StandardCharsets.US_ASCII));
            records.add("02" + name + "000161" + "00".repeat(16) + "02000101610100000000000000000000");
            records.add("06" + "00".repeat(16));
        }
        records.add("07%08x".formatted(groups.length));
        for (int number = 0; number < records.size(); number++) {
            byte[] record = hex.parseHex(records.get(number));
            ByteBuffer written = ByteBuffer.allocate(record.length + 16)
                    .putLong(number)
                    .put(record[0])
                    .putInt(record.length - 1)
                    .put(record, 1, record.length - 1);
            CRC32C sum = new CRC32C();
            sum.update(written.array(), 0, written.position());
            written.putInt((int) sum.getValue());
            bytes.write(written.array(), Long.BYTES, written.position() - Long.BYTES);
        }
        try {
            Files.write(file, bytes.toByteArray());
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    @Test
    void takesIncrementalBackupsUntilTheyOutgrowTheFullOne() throws IOException {
        BackupSchedule schedule = new BackupSchedule(folder, 2, Duration.ZERO);

        for (int i = 0; i < 12; i++) {
            schedule.createNext((file, since) -> write(file, since, 100, 40));
        }

        // A new full backup follows three incremental ones, when their total of 120 bytes exceeds its 100.
        assertEquals(
                List.of(true, false, false, false, true, false, false, false, true, false, false, false),
                bases.stream().map(Optional::isEmpty).toList());
        List<Path> left = files();
        assertEquals(8, left.size(), "the oldest of three full backups is deleted with its incremental ones");
        assertTrue(left.get(0).toString().endsWith("-all.uitto"));
        assertEquals(left.get(6), bases.get(11).orElseThrow());
    }

    @Test
    void keepsTheLastBackupThatContainsAGroup() throws IOException {
        BackupSchedule schedule = new BackupSchedule(folder, 1, Duration.ZERO);
        schedule.createNext((file, _) -> write(file, "lasting"));
        schedule.createNext((file, _) -> write(file, "brief", "lasting"));
        List<Path> first = files();

        for (int i = 0; i < 3; i++) {
            schedule.createNext((file, since) -> since.isEmpty() && write(file, "lasting"));
        }

        assertEquals(3, files().size(), "only the newest of the later backups is kept");
        assertEquals(first, files().subList(0, 2));
    }

    @Test
    void aFailedBackupDeletesNoOlderOne() throws IOException {
        BackupSchedule schedule = new BackupSchedule(folder, 1, Duration.ZERO);
        Files.writeString(folder.resolve("notes.txt"), "of somebody else");
        schedule.createNext((file, since) -> write(file, since, 100, 200));
        schedule.createNext((file, since) -> write(file, since, 100, 200));

        schedule.createNext((_, _) -> false);

        assertEquals(3, files().size());
        schedule.createNext((file, since) -> write(file, since, 100, 200));
        assertEquals(2, files().size(), "the notes and one full backup");
    }

    @Test
    void fallsBackToAFullBackupIfTheBaseIsUnusable() throws IOException {
        BackupSchedule schedule = new BackupSchedule(folder, 7, Duration.ZERO);
        schedule.createNext((file, since) -> write(file, since, 100, 10));

        schedule.createNext((file, since) -> since.isEmpty() && write(file, since, 100, 10));

        assertEquals(List.of(Optional.empty(), Optional.empty()), bases);
    }

    @Test
    void keepsTheOrderAfterABackupWithAFutureTimestamp() throws IOException {
        Path ahead = Files.write(folder.resolve("29991231-235959-999-all.uitto"), new byte[100]);
        Files.writeString(folder.resolve("x-all.uitto"), "of somebody else");
        BackupSchedule schedule = new BackupSchedule(folder, 1, Duration.ZERO);

        for (int i = 0; i < 3; i++) {
            schedule.createNext((file, since) -> write(file, since, 100, 60));
        }

        assertEquals(Optional.of(ahead), bases.get(0));
        assertEquals(Optional.empty(), bases.get(2));
        assertEquals(2, files().size(), "the newest backup and the unrelated file");
    }

    @Test
    void deletesPartialBackupsUnlessTheyAreLocked() throws IOException {
        Files.writeString(folder.resolve("20260102-030405-678-all.uitto.part"), "killed");
        Path other = Files.writeString(folder.resolve("monday.uitto.part"), "of somebody else");
        Path written = folder.resolve("20260102-030405-679-all.uitto.part");

        try (FileChannel writer = FileChannel.open(written, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            writer.lock();
            new BackupSchedule(folder, 1, Duration.ZERO).createNext((_, _) -> false);
        }

        assertEquals(List.of(written, other), files());
    }

    @Test
    void rejectsAMissingFolder() {
        assertThrows(SettingsRefused.class, () -> new BackupSchedule(folder.resolve("no"), 1, Duration.ZERO));
    }
}
