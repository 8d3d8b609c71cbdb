package org.uitto.backup;

import com.esotericsoftware.kryo.KryoException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.SnapshotInfo;

/** Reads a file as {@link BackupFormat} says, from beginning to end, and believes nothing in it that its checksums don't confirm. */
final class BackupReader {
    private static final String DAMAGED = " is damaged at byte ";
    private static final int LARGEST_BODY_BYTES = 1 << 30;

    /** Is shown what a file holds, in its order. */
    interface Visitor {
        default void label(BackupLabel label) throws IOException {}

        default void group(GroupLabel label) throws IOException {}

        default void entries(List<EntryBatch> batches) throws IOException {}

        default void snapshot(SnapshotInfo info) throws IOException {}

        default void piece(byte[] bytes) throws IOException {}

        default void endOfGroup(LogPosition last) throws IOException {}

        /** Receives the next page of the event history of the group that has ended last. */
        default void history(EventPage page) throws IOException {}
    }

    private final Path file;
    private final DataInputStream input;
    private final Visitor visitor;
    private long offset = BackupFormat.HEADER_BYTES;
    private long records;
    private int groups;
    private @Nullable GroupId historyName;
    private boolean isInHistory;

    private BackupReader(Path file, DataInputStream input, Visitor visitor) {
        this.file = file;
        this.input = input;
        this.visitor = visitor;
    }

    /**
     * Shows {@code visitor} all that is in {@code file}.
     *
     * @throws UnusableBackupException if it is no whole backup of a version that this one reads; the visitor may have seen a part of it
     */
    static void read(Path file, Visitor visitor) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new UnusableBackupException(file + ": there is no such file.");
        }
        try (InputStream bytes = Files.newInputStream(file)) {
            read(file, bytes, visitor);
        }
    }

    /** Reads {@code file} from {@code bytes}, which stays open. */
    static void read(Path file, InputStream bytes, Visitor visitor) throws IOException {
        DataInputStream input = new DataInputStream(new BufferedInputStream(bytes, 1 << 18));
        checkHeader(file, input.readNBytes(BackupFormat.HEADER_BYTES));
        new BackupReader(file, input, visitor).readAll();
    }

    private static void checkHeader(Path file, byte[] header) throws UnusableBackupException {
        int magicBytes = BackupFormat.MAGIC.length;
        if (header.length < BackupFormat.HEADER_BYTES
                || !Arrays.equals(header, 0, magicBytes, BackupFormat.MAGIC, 0, magicBytes)) {
            throw new UnusableBackupException(file + " is no backup of Uitto: it does not begin like one.");
        }
        int version = ByteBuffer.wrap(header).getInt(magicBytes);
        if (version != BackupFormat.VERSION) {
            throw new UnusableBackupException(file + " has version " + version
                    + " of the format, and this version of Uitto reads " + BackupFormat.VERSION
                    + ". Use the version that has written it, or a later one.");
        }
    }

    private void readAll() throws IOException {
        boolean isEnd = false;
        while (!isEnd) {
            byte kind;
            byte[] body;
            try {
                kind = input.readByte();
                int length = input.readInt();
                if (length < 0 || length > LARGEST_BODY_BYTES) {
                    throw new UnusableBackupException(
                            file + DAMAGED + offset + ": no record has " + length + " bytes.");
                }
                body = input.readNBytes(length);
                if (body.length < length || input.readInt() != BackupFormat.checksum(records, kind, body)) {
                    throw body.length < length ? new EOFException() : damaged("its checksum does not fit.", null);
                }
            } catch (EOFException e) {
                throw new UnusableBackupException(
                        file + " is cut: it ends in the midst, behind byte " + offset
                                + ". It was copied in part, or its disk was full. Copy it again, or use another backup.",
                        e);
            }
            try {
                isEnd = show(kind, body);
            } catch (IllegalArgumentException | BufferUnderflowException | KryoException | EOFException e) {
                throw damaged(String.valueOf(e.getMessage()), e);
            }
            offset += BackupFormat.RECORD_HEADER_BYTES + body.length + BackupFormat.CHECKSUM_BYTES;
            records++;
        }
        if (input.read() >= 0) {
            throw damaged("something follows the end of the backup.", null);
        }
    }

    private UnusableBackupException damaged(String why, @Nullable Throwable cause) {
        String message = file + DAMAGED + offset + ": " + why + " Copy it again, or use another backup.";
        return cause == null ? new UnusableBackupException(message) : new UnusableBackupException(message, cause);
    }

    /** Returns whether this was the last. */
    private boolean show(byte kind, byte[] body) throws IOException {
        if ((kind == BackupFormat.LABEL) != (records == 0)) {
            throw new IllegalArgumentException("its label is not where it should be.");
        }
        switch (kind) {
            case BackupFormat.LABEL -> {
                BackupLabel label = BackupLabel.ofBytes(body);
                historyName = BackupFormat.historyName(label);
                visitor.label(label);
            }
            case BackupFormat.GROUP -> {
                GroupLabel label = GroupLabel.ofBytes(body);
                isInHistory = label.group().equals(historyName);
                if (!isInHistory) {
                    visitor.group(label);
                }
            }
            case BackupFormat.ENTRIES -> visitor.entries(BackupLayout.toBatches(body));
            case BackupFormat.SNAPSHOT -> visitor.snapshot(BackupLayout.toSnapshot(body));
            case BackupFormat.PIECE -> {
                if (isInHistory) {
                    visitor.history(EventPage.ofBytes(body));
                } else {
                    visitor.piece(body);
                }
            }
            case BackupFormat.GROUP_END -> {
                ByteBuffer last = ByteBuffer.wrap(body);
                visitor.endOfGroup(new LogPosition(last.getLong(), last.getLong()));
                groups++;
            }
            case BackupFormat.END -> {
                if (ByteBuffer.wrap(body).getInt() != groups) {
                    throw new IllegalArgumentException("it has " + groups + " groups, and should have others.");
                }
                return true;
            }
            default -> throw new IllegalArgumentException("there is no record of kind " + kind + ".");
        }
        return false;
    }
}
