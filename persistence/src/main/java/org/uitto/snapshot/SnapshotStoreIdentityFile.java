package org.uitto.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The contents of the file {@code identity}, which identifies the snapshot store in a folder: four lines of text, the
 * last a checksum of the others.
 *
 * @param storeId generated at the first start; every snapshot carries it
 * @param owner the first non-empty value of {@code uitto.snapshot-store.owner}; may be empty
 */
record SnapshotStoreIdentityFile(UUID storeId, String owner) {
    private static final String FORMAT = "uitto-snapshots ";
    private static final int MAX_BYTES = 1 << 16;

    /** Reads the identity of the folder; empty at the first start. */
    static Optional<SnapshotStoreIdentityFile> read(Folder folder) throws IOException {
        try (Folder.StoredFile file = folder.open(FileNames.IDENTITY)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.sizeBytes(), MAX_BYTES));
            file.read(bytes);
            return Optional.of(
                    parse(folder, StandardCharsets.UTF_8.decode(bytes.flip()).toString()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static SnapshotStoreIdentityFile parse(Folder folder, String text) {
        String[] lines = text.split("\n", -1);
        String file = folder.path() + "/" + FileNames.IDENTITY;
        if (lines[0].startsWith("uitto-journal ")) {
            throw new SnapshotRefusedException(folder.path() + " holds a journal, not snapshots. Correct"
                    + " `uitto.snapshot-store.directory`: the journal and the snapshots need separate folders.");
        }
        boolean hasValidChecksum = text.equals(withChecksum(text.substring(0, text.lastIndexOf("\ncrc ") + 1)));
        if (hasValidChecksum && lines[0].startsWith(FORMAT) && !lines[0].equals(FORMAT + SnapshotFormat.VERSION)) {
            throw new SnapshotRefusedException(file + " has format \"" + lines[0] + "\", but this version reads only \""
                    + FORMAT + SnapshotFormat.VERSION + "\". A newer version of Uitto wrote the snapshots: update this"
                    + " node.");
        }
        Optional<SnapshotStoreIdentityFile> identity =
                hasValidChecksum && lines.length == 5 && lines[1].startsWith("id ") && lines[2].startsWith("owner ")
                        ? fromLines(lines)
                        : Optional.empty();
        return identity.filter(candidate -> candidate.text().equals(text))
                .orElseThrow(() -> new SnapshotDamagedException(
                        file + " is corrupt: it is not a valid identity file. Nothing was changed. Restore it from"
                                + " a copy of the whole directory."));
    }

    private static Optional<SnapshotStoreIdentityFile> fromLines(String[] lines) {
        try {
            return Optional.of(
                    new SnapshotStoreIdentityFile(UUID.fromString(lines[1].substring(3)), lines[2].substring(6)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Writes the identity file atomically and durably. */
    void write(Folder folder) throws IOException {
        String temporary = FileNames.IDENTITY + FileNames.WRITING;
        try (Folder.NewFile file = folder.create(temporary)) {
            file.write(StandardCharsets.UTF_8.encode(text()));
            file.force();
        }
        folder.rename(temporary, FileNames.IDENTITY);
        folder.force();
    }

    /**
     * Throws if the folder has another owner. An empty {@code expected} accepts any owner, and a store without an owner
     * is assigned to {@code expected}.
     */
    SnapshotStoreIdentityFile claimedBy(Folder folder, String expected) throws IOException {
        if (expected.isEmpty() || expected.equals(owner)) {
            return this;
        }
        if (!owner.isEmpty()) {
            throw new SnapshotRefusedException("The snapshots in " + folder.path() + " belong to \"" + owner
                    + "\", not to \"" + expected + "\". If it is the right directory, correct"
                    + " `uitto.snapshot-store.owner`; if not, correct `uitto.snapshot-store.directory`.");
        }
        SnapshotStoreIdentityFile claimed = new SnapshotStoreIdentityFile(storeId, expected);
        claimed.write(folder);
        return claimed;
    }

    private String text() {
        return withChecksum(FORMAT + SnapshotFormat.VERSION + "\nid " + storeId + "\nowner " + owner + "\n");
    }

    private static String withChecksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(StandardCharsets.UTF_8.encode(lines));
        return lines + String.format(Locale.ROOT, "crc %08x\n", crc.getValue());
    }
}
