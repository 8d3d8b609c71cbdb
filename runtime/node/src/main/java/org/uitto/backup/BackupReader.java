package org.uitto.backup;

import com.esotericsoftware.kryo.KryoException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.SnapshotInfo;
import org.uitto.store.internal.snapshot.FileChecksum;

/** Reads a file in {@link BackupFormat} sequentially, and verifies each record's checksum before using it. */
final class BackupReader {
    private static final String CORRUPT_AT = " is corrupt at byte ";
    private static final int MAX_BODY_BYTES = 1 << 30;

    /** The place of a record in its file. */
    record Place(long offset, long number, byte kind, int bodyBytes) {
        int lengthBytes() {
            return BackupFormat.RECORD_HEADER_BYTES + bodyBytes + BackupFormat.CHECKSUM_BYTES;
        }
    }

    /** Receives the records of a file, in order. */
    interface Visitor {
        /** Announces each record. */
        default void next(Place place) {}

        default void label(BackupLabel label) throws IOException {}

        default void unlisted(List<String> reasons) {}

        default void group(GroupSectionHeader label) throws IOException {}

        default void base(SectionBase base) {}

        default void entries(List<EntryBatch> batches) throws IOException {}

        default void snapshot(SnapshotInfo info) throws IOException {}

        default void chunk(byte[] bytes) throws IOException {}

        /** Precedes {@link #endOfGroup}. */
        default void fingerprint(LogFingerprint beforeEntries) throws IOException {}

        default void endOfGroup(LogPosition last) throws IOException {}

        /** Receives further entries of a group that has ended. */
        default void tail(GroupSectionHeader header, List<EntryBatch> batches) {}

        /** Receives the next page, or its outline, of the event history of the group that has ended last. */
        default void history(EventPage page) throws IOException {}

        /** Starts a snapshot file. Its name is untrusted unless a manifest lists it. */
        default void file(GroupFile file) {}

        default void fileChunk(byte[] bytes) {}

        /** Receives the names of the groups that could not be copied. */
        default void missing(List<String> groups) {}

        /** Receives the parts of a shared log. */
        default void parts(String log, List<String> parts) {}
    }

    private final Path file;
    private final DataInputStream input;
    private final Visitor visitor;
    private long offset = BackupFormat.HEADER_BYTES;
    private long records;
    private int groups;
    private @Nullable GroupId historyName;
    private boolean isInHistory;
    private boolean isEnd;

    /** The checksum of the snapshot file that is being read. */
    private @Nullable FileChecksum fileSum;

    private BackupReader(Path file, DataInputStream input, Visitor visitor) {
        this.file = file;
        this.input = input;
        this.visitor = visitor;
    }

    /**
     * Passes the contents of {@code file} to {@code visitor}.
     *
     * @throws UnusableBackupException if the file is incomplete, corrupt or of an unsupported version; the visitor may
     *     have received part of it
     */
    static void read(Path file, Visitor visitor) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new UnusableBackupException(file + ": no such file.");
        }
        try (InputStream bytes = Files.newInputStream(file)) {
            read(file, bytes, visitor);
        }
    }

    /** Reads {@code file} from {@code bytes}, which stays open. */
    static void read(Path file, InputStream bytes, Visitor visitor) throws IOException {
        BackupReader reader = open(file, bytes, visitor);
        while (reader.hasNext()) {
            reader.readNext();
        }
    }

    /** Starts to read {@code file} one record at a time. */
    static BackupReader open(Path file, InputStream bytes, Visitor visitor) throws IOException {
        DataInputStream input = new DataInputStream(new BufferedInputStream(bytes));
        checkHeader(file, input.readNBytes(BackupFormat.HEADER_BYTES));
        return new BackupReader(file, input, visitor);
    }

    private static void checkHeader(Path file, byte[] header) throws UnusableBackupException {
        int magicBytes = BackupFormat.MAGIC.length;
        if (header.length < BackupFormat.HEADER_BYTES
                || !Arrays.equals(header, 0, magicBytes, BackupFormat.MAGIC, 0, magicBytes)) {
            throw new UnusableBackupException(file + " is not a Uitto backup: the file header does not match.");
        }
        int version = ByteBuffer.wrap(header).getInt(magicBytes);
        if (version != BackupFormat.VERSION) {
            throw new UnusableBackupException(
                    file + " has format version " + version + ", but this Uitto version reads version "
                            + BackupFormat.VERSION + ". Use the Uitto version that wrote it, or a later one.");
        }
    }

    boolean hasNext() {
        return !isEnd;
    }

    /** Reads one record, and returns its length in bytes. */
    int readNext() throws IOException {
        byte kind;
        byte[] body;
        try {
            kind = input.readByte();
            int length = input.readInt();
            if (length < 0 || length > MAX_BODY_BYTES) {
                throw new UnusableBackupException(
                        file + CORRUPT_AT + offset + ": invalid record length of " + length + " bytes.");
            }
            body = input.readNBytes(length);
            if (body.length < length || input.readInt() != BackupFormat.checksum(records, kind, body)) {
                throw body.length < length ? new EOFException() : corrupt("checksum mismatch.", null);
            }
        } catch (EOFException e) {
            throw new UnusableBackupException(
                    file + " is truncated after byte " + offset
                            + ". The copy was incomplete, or the disk was full. Copy it again, or use another backup.",
                    e);
        }
        Place place = new Place(offset, records, kind, body.length);
        visitor.next(place);
        try {
            isEnd = dispatch(kind, body);
        } catch (IllegalArgumentException
                | BufferUnderflowException
                | KryoException
                | EOFException
                | UTFDataFormatException e) {
            throw corrupt(String.valueOf(e.getMessage()), e);
        }
        offset += place.lengthBytes();
        records++;
        if (isEnd && input.read() >= 0) {
            throw corrupt("unexpected data after the end of the backup.", null);
        }
        return place.lengthBytes();
    }

    /** Verifies a record that was read again from its {@code place}, and returns its body. */
    static byte[] bodyOf(Path file, Place place, byte[] record) throws UnusableBackupException {
        if (record.length == place.lengthBytes()) {
            int end = record.length - BackupFormat.CHECKSUM_BYTES;
            byte[] body = Arrays.copyOfRange(record, BackupFormat.RECORD_HEADER_BYTES, end);
            if (ByteBuffer.wrap(record).getInt(end) == BackupFormat.checksum(place.number(), place.kind(), body)) {
                return body;
            }
        }
        throw new UnusableBackupException(
                file + CORRUPT_AT + place.offset() + ": it has changed while it was being read.");
    }

    private UnusableBackupException corrupt(String reason, @Nullable Throwable cause) {
        String message = file + CORRUPT_AT + offset + ": " + reason + " Copy it again, or use another backup.";
        return cause == null ? new UnusableBackupException(message) : new UnusableBackupException(message, cause);
    }

    /** Passes one record to the visitor, and returns whether it was the last. */
    private boolean dispatch(byte kind, byte[] body) throws IOException {
        if ((kind == BackupFormat.LABEL) != (records == 0)) {
            throw new IllegalArgumentException("the label record is missing or misplaced.");
        }
        if (dispatchFile(kind, body)) {
            return false;
        }
        switch (kind) {
            case BackupFormat.LABEL -> {
                BackupLabel label = BackupLabel.ofBytes(body);
                historyName = BackupFormat.historyName(label);
                visitor.label(label);
                visitor.unlisted(linesFrom(body, label.toBytes().length));
            }
            case BackupFormat.GROUP -> {
                GroupSectionHeader label = GroupSectionHeader.ofBytes(body);
                isInHistory = label.group().equals(historyName);
                if (!isInHistory) {
                    visitor.group(label);
                }
            }
            case BackupFormat.ENTRIES -> visitor.entries(BackupLayout.toBatches(body));
            case BackupFormat.TAIL -> tail(body);
            case BackupFormat.BASE -> visitor.base(SectionBase.ofBytes(body));
            case BackupFormat.OUTLINE -> visitor.history(EventPage.ofBytes(body));
            case BackupFormat.SNAPSHOT -> visitor.snapshot(BackupLayout.toSnapshot(body));
            case BackupFormat.CHUNK -> {
                if (isInHistory) {
                    visitor.history(EventPage.ofBytes(body));
                } else {
                    visitor.chunk(body);
                }
            }
            case BackupFormat.GROUP_END -> {
                ByteBuffer last = ByteBuffer.wrap(body);
                LogPosition position = new LogPosition(last.getLong(), last.getLong());
                visitor.fingerprint(LogFingerprint.ofBytes(Arrays.copyOfRange(body, last.position(), body.length)));
                visitor.endOfGroup(position);
                groups++;
            }
            case BackupFormat.PARTS ->
                linesFrom(body, 0).stream()
                        .map(line -> List.of(line.split(" ")))
                        .forEach(names -> visitor.parts(names.getFirst(), names.subList(1, names.size())));
            case BackupFormat.END -> {
                if (ByteBuffer.wrap(body).getInt() != groups) {
                    throw new IllegalArgumentException(
                            "it has " + groups + " groups, which does not match the count in its end record.");
                }
                visitor.missing(linesFrom(body, Integer.BYTES));
                return true;
            }
            default -> throw new IllegalArgumentException("unknown record kind " + kind + ".");
        }
        return false;
    }

    /** Passes a record to the visitor if it is part of a snapshot file, and verifies each file at its end. */
    private boolean dispatchFile(byte kind, byte[] body) throws IOException {
        if (kind == BackupFormat.FILE_CHUNK && fileSum != null) {
            fileSum.add(body);
            visitor.fileChunk(body);
            return true;
        } else if (fileSum != null && !fileSum.matches()) {
            throw new IllegalArgumentException("the length or checksum of a snapshot file does not match.");
        }
        fileSum = null;
        if (kind == BackupFormat.FILE) {
            GroupFile next = GroupFile.ofBytes(body);
            fileSum = new FileChecksum(next.file());
            visitor.file(next);
        }
        return kind == BackupFormat.FILE;
    }

    private static List<String> linesFrom(byte[] body, int offset) {
        return new String(Arrays.copyOfRange(body, offset, body.length), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    private void tail(byte[] body) throws IOException {
        DataInputStream parts = new DataInputStream(new ByteArrayInputStream(body));
        visitor.tail(
                GroupSectionHeader.ofBytes(parts.readNBytes(parts.readInt())),
                BackupLayout.toBatches(parts.readAllBytes()));
    }
}
