package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * The contents of the file {@code identity}, which identifies the journal in a directory: four lines of text, the last
 * a checksum of the others.
 *
 * @param journalId generated at the first start; every segment carries it
 * @param owner the value of {@code uitto.journal.owner} at the first start; may be empty
 */
record JournalIdentityFile(UUID journalId, String owner) {
    private static final String FORMAT = "uitto-journal ";

    /** Reads the identity of the directory; empty at the first start. */
    static Optional<JournalIdentityFile> read(Directory directory) throws IOException {
        String text;
        try (DataFile file = directory.open(FileNames.IDENTITY)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.sizeBytes(), 1 << 16));
            file.read(bytes, 0);
            text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        return Optional.of(parse(directory, text));
    }

    private static JournalIdentityFile parse(Directory directory, String text) {
        String[] lines = text.split("\n", -1);
        String file = directory.path() + "/" + FileNames.IDENTITY;
        if (lines[0].startsWith("uitto-snapshots ")) {
            throw new JournalRefusedException(directory.path() + " holds snapshots, not a journal. Correct"
                    + " `uitto.journal.directory`: the journal and the snapshots need separate folders.");
        }
        if (lines[0].startsWith(FORMAT) && !lines[0].equals(FORMAT + SegmentHeader.FORMAT_VERSION)) {
            throw new JournalRefusedException(file + " has format \"" + lines[0] + "\", but this version reads only \""
                    + FORMAT + SegmentHeader.FORMAT_VERSION
                    + "\". A newer version of Uitto wrote the journal: update this" + " node.");
        }
        Optional<JournalIdentityFile> identity =
                lines.length == 5 && lines[1].startsWith("id ") && lines[2].startsWith("owner ")
                        ? fromLines(lines)
                        : Optional.empty();
        return identity.filter(candidate -> candidate.text().equals(text))
                .orElseThrow(() -> new JournalDamagedException(
                        new JournalDamagedException.Location(file, 0), "it is not a valid identity file"));
    }

    private static Optional<JournalIdentityFile> fromLines(String[] lines) {
        try {
            return Optional.of(new JournalIdentityFile(UUID.fromString(lines[1].substring(3)), lines[2].substring(6)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Writes the identity file atomically and durably. */
    void write(Directory directory) throws IOException {
        byte[] bytes = text().getBytes(StandardCharsets.UTF_8);
        String temporary = FileNames.IDENTITY + FileNames.PREPARING;
        try (DataFile file = directory.create(temporary, bytes.length)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            file.force();
        }
        directory.rename(temporary, FileNames.IDENTITY);
        directory.force();
    }

    /**
     * Throws if the directory has another owner. An empty {@code expected} accepts any owner, and a journal without an
     * owner is assigned to {@code expected}.
     */
    JournalIdentityFile claimedBy(Directory directory, String expected) throws IOException {
        if (expected.isEmpty() || expected.equals(owner)) {
            return this;
        }
        if (!owner.isEmpty()) {
            throw new JournalRefusedException("The journal in " + directory.path() + " belongs to \"" + owner
                    + "\", not to \"" + expected + "\". If it is the right directory, correct `uitto.journal.owner`; if"
                    + " not, correct `uitto.journal.directory`.");
        }
        JournalIdentityFile claimed = new JournalIdentityFile(journalId, expected);
        claimed.write(directory);
        return claimed;
    }

    private String text() {
        String lines = FORMAT + SegmentHeader.FORMAT_VERSION + "\nid " + journalId + "\nowner " + owner + "\n";
        int checksum = RecordFormat.crc32c(ByteBuffer.wrap(lines.getBytes(StandardCharsets.UTF_8)));
        return lines + String.format(Locale.ROOT, "crc %08x\n", checksum);
    }
}
