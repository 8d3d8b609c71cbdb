package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.store.internal.StoreFile;

/** Tests the stable format of backup files, and the rejection of invalid ones. */
class BackupFileTest {
    private static final Configuration MEMBERS = Configuration.of(Set.of(new NodeId("a")));
    private static final LogPosition STATE_AT = new LogPosition(1, 4);
    private static final byte[] STATE = "state".getBytes(StandardCharsets.US_ASCII);
    private static final EntryBatch LATER =
            new EntryBatch(new LogPosition(2, 5), Payloads.single(EntryKind.EVENTS, new byte[] {7}));

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aSnapshotMayHaveAnyLength() {
        for (long lengthBytes : List.of(0L, (long) Integer.MAX_VALUE, 1L << 31, 1L << 40)) {
            SnapshotInfo info = new SnapshotInfo(STATE_AT, MEMBERS, lengthBytes, 7);

            assertEquals(info, BackupLayout.toSnapshot(BackupLayout.ofSnapshot(info)));
        }
    }

    private Path write(String name, LogPosition after, boolean isFull, Optional<BackupLabel.Before> before)
            throws IOException {
        Path file = folder.resolve(name);
        BackupLabel label = new BackupLabel(name.hashCode(), "test", Instant.ofEpochMilli(1000), before);
        try (BackupWriter writer = BackupWriter.create(file, label)) {
            writer.record(
                    BackupFormat.GROUP,
                    new GroupSectionHeader(new GroupId("one"), new NodeId("a"), after, MEMBERS).toBytes());
            if (isFull) {
                writer.record(
                        BackupFormat.SNAPSHOT, BackupLayout.ofSnapshot(SnapshotInfo.of(STATE_AT, MEMBERS, STATE)));
            }
            writer.record(BackupFormat.ENTRIES, BackupLayout.ofBatches(List.of(LATER)));
            if (isFull) {
                writer.record(BackupFormat.CHUNK, STATE);
            }
            writer.endGroup(LATER.last(), LogFingerprint.NONE);
            writer.finish(List.of());
        }
        return file;
    }

    private Path fullBackup(String name) throws IOException {
        return write(name, LogPosition.ZERO, true, Optional.empty());
    }

    private static String refusal(Path file) {
        return String.valueOf(assertThrows(UnusableBackupException.class, () -> BackupChain.endingWith(file))
                .getMessage());
    }

    @Test
    void matchesTheGoldenBytes() throws IOException {
        assertEquals(
                "556974746f42616b000000010100000020ffffffffb611f50900000000000003e8000474657374000000000000000000002a72e29602"
                        + "0000002800036f6e650001610000000000000000000000000000000002000101610100000000000000000000515fb559"
                        + "0400000028000000000000000100000000000000040000000566db68df02000101610100000000000000000000863628b2"
                        + "030000001e0000000000000002000000000000000500000001000000060000000101077e01e8be"
                        + "05000000057374617465096db364"
                        + "060000001000000000000000020000000000000005781d5a7b"
                        + "070000000400000001bf8ea47c",
                HexFormat.of().formatHex(Files.readAllBytes(fullBackup("golden"))));
    }

    @Test
    void summarizesItsContents() throws IOException {
        BackupSummary summary = BackupSummary.of(fullBackup("backup"));

        assertEquals("test", summary.label().cluster());
        assertEquals(
                List.of(new GroupBackup(
                        "one", "a", Set.of("a"), Optional.empty(), LATER.last(), STATE.length, 1, LATER.lengthBytes())),
                summary.groups());
        assertFalse(Files.exists(folder.resolve("backup.part")), "the temporary file is renamed once it is complete");
    }

    @Test
    void detectsCorruptionOfAnyByte() throws IOException {
        byte[] bytes = Files.readAllBytes(fullBackup("whole"));
        Path damaged = folder.resolve("damaged");
        for (int at = 0; at < bytes.length; at++) {
            byte[] changed = bytes.clone();
            changed[at] ^= 16;
            Files.write(damaged, changed);
            assertTrue(refusal(damaged).contains(damaged.toString()), "byte " + at);
        }
    }

    @Test
    void rejectsAMalformedNameWithAValidChecksum() throws IOException {
        Path file = folder.resolve("malformed");
        try (BackupWriter writer =
                BackupWriter.create(file, new BackupLabel(1, "test", Instant.EPOCH, Optional.empty()))) {
            writer.record(BackupFormat.GROUP, new byte[] {0, 1, (byte) 0xff});

            assertThrows(UnusableBackupException.class, () -> writer.finish(List.of()));
        }
    }

    @Test
    void rejectsATruncatedFileAndTrailingBytes() throws IOException {
        byte[] bytes = Files.readAllBytes(fullBackup("whole"));
        Path cut = folder.resolve("cut");
        for (int length = BackupFormat.HEADER_BYTES; length < bytes.length; length++) {
            Files.write(cut, Arrays.copyOf(bytes, length));
            assertTrue(refusal(cut).contains("is truncated"), "at " + length);
        }
        Files.write(cut, Arrays.copyOf(bytes, bytes.length + 1));
        assertTrue(refusal(cut).contains("unexpected data after the end"), "trailing bytes");
    }

    @Test
    void rejectsForeignNewerAndMissingFiles() throws IOException {
        Path file = folder.resolve("file");
        Files.writeString(file, "a letter to somebody");
        assertTrue(refusal(file).contains("is not a Uitto backup"));

        byte[] newer = Files.readAllBytes(fullBackup("whole"));
        newer[BackupFormat.HEADER_BYTES - 1] = 2;
        Files.write(file, newer);
        assertTrue(refusal(file).contains("has format version 2"));

        assertTrue(refusal(folder.resolve("nothing")).contains("no such file"));
    }

    @Test
    void neverOverwritesAnExistingBackup() throws IOException {
        byte[] first = Files.readAllBytes(fullBackup("backup"));

        assertThrows(UnusableBackupException.class, () -> fullBackup("backup"));

        assertEquals(first.length, Files.size(folder.resolve("backup")));
    }

    @Test
    void anIncrementalBackupRequiresItsExactBase() throws IOException {
        Path first = fullBackup("first");
        Optional<BackupLabel.Before> before = Optional.of(
                new BackupLabel.Before(BackupSummary.of(first).label().id(), "first"));
        EntryBatch next = new EntryBatch(new LogPosition(2, 6), Payloads.single(EntryKind.EVENTS, new byte[] {8}));
        Path later = folder.resolve("later");
        try (BackupWriter writer =
                BackupWriter.create(later, new BackupLabel(5, "test", Instant.ofEpochMilli(2000), before))) {
            writer.record(
                    BackupFormat.GROUP,
                    new GroupSectionHeader(new GroupId("one"), new NodeId("a"), LATER.last(), MEMBERS).toBytes());
            writer.record(BackupFormat.ENTRIES, BackupLayout.ofBatches(List.of(next)));
            writer.endGroup(next.last(), LogFingerprint.NONE);
            writer.finish(List.of());
        }

        assertEquals(List.of(first, later), BackupChain.endingWith(later).files());
        assertEquals(
                next.last(), BackupChain.endingWith(later).newest().getFirst().last());
        Files.delete(first);
        assertTrue(refusal(later).contains("is missing: " + first));
        Files.move(write("other", LogPosition.ZERO, true, Optional.empty()), first);
        assertTrue(refusal(later).contains("is not the base backup of"));
    }

    @Test
    void onlyItsOwnerCanReadIt() throws IOException {
        Path leftOver = Files.writeString(folder.resolve("second.part"), "of an interrupted backup");
        Files.setPosixFilePermissions(leftOver, PosixFilePermissions.fromString("rw-rw-rw-"));

        for (String name : List.of("first", "second")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(fullBackup(name))));
        }
    }

    @Test
    void isNotWrittenThroughALink() throws IOException {
        Path other = Files.writeString(folder.resolve("other"), "unrelated");
        Files.createSymbolicLink(folder.resolve("backup.part"), other);

        assertThrows(IOException.class, () -> fullBackup("backup"));

        assertEquals("unrelated", Files.readString(other));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void staysLockedAfterASecondWriterWasRefusedAndAfterItWasReadBack() throws IOException {
        Path file = folder.resolve("backup");
        try (BackupWriter writer =
                BackupWriter.create(file, new BackupLabel(1, "test", Instant.EPOCH, Optional.empty()))) {
            String inode = ":" + Files.getAttribute(folder.resolve("backup.part"), "unix:ino") + " ";
            Assumptions.assumeTrue(Files.readString(Path.of("/proc/locks")).contains(inode), "locks are not listed");

            assertThrows(UnusableBackupException.class, () -> fullBackup("backup"));
            writer.finish(List.of());

            assertTrue(Files.readString(Path.of("/proc/locks")).contains(inode));
        }
    }

    @Test
    void rejectsASnapshotFileThatDoesNotMatchItsChecksum() throws IOException {
        try (BackupWriter writer = BackupWriter.create(
                folder.resolve("backup"), new BackupLabel(1, "test", Instant.EPOCH, Optional.empty()))) {
            writer.record(
                    BackupFormat.FILE,
                    new GroupFile(new GroupId("one"), new StoreFile("1.sst", STATE.length, 7)).toBytes());
            writer.record(BackupFormat.FILE_CHUNK, STATE);

            assertTrue(assertThrows(UnusableBackupException.class, () -> writer.finish(List.of()))
                    .toString()
                    .contains("snapshot file does not match"));
        }
    }
}
