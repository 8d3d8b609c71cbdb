package org.uitto.log.internal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.log.EntryMetadata;
import org.uitto.log.GroupIdentity;
import org.uitto.log.Lineage;
import org.uitto.log.Lineage.History;
import org.uitto.log.LogPosition;

/**
 * Reads a {@link Lineage} from the {@link EntryMetadata} in a log, and encodes it for snapshots and messages.
 *
 * <p>Layout of a history: id (4 bytes), first term, first index, skipped count, start time (8 bytes each). A lineage is a sequence of these.
 */
public final class LineageFormat {
    /** The most histories that a lineage keeps, so that it always fits into a message. */
    public static final int MAX_HISTORIES = 100;

    /** The size of one encoded history. */
    public static final int HISTORY_BYTES = Integer.BYTES + 5 * Long.BYTES;

    private static final History UNRECORDED = new History(Lineage.NO_ID, LogPosition.ZERO, 0, 0);

    private LineageFormat() {}

    /** Returns the id of the history that has {@code identity} among its replicas. Stored and sent: never changes. */
    public static int idOf(GroupIdentity identity) {
        return 1 + (int) Long.remainderUnsigned(identity.value(), Lineage.MAX_ID);
    }

    /** Returns the body of the no-op entry with which a restore or recovery begins {@code history}. */
    static byte[] firstEntry(History history) {
        return EntryMetadata.NONE
                .with(EntryMetadata.HISTORY_START, toBytes(new Lineage(List.of(history))))
                .toBytes();
    }

    /** Returns the lineage after the no-op entry at {@code position}; {@code before} itself unless the entry names another history. */
    public static Lineage after(Lineage before, LogPosition position, EntryMetadata entry) {
        Optional<byte[]> start = entry.get(EntryMetadata.HISTORY_START);
        if (start.isPresent()) {
            return extended(before, ofBytes(start.get()).current());
        }
        int id = entry.get(EntryMetadata.GROUP_IDENTITY)
                .or(() -> entry.get(EntryMetadata.FORMER_IDENTITY))
                .flatMap(GroupIdentity::ofBytes)
                .map(LineageFormat::idOf)
                .orElse(before.currentId());
        if (id == before.currentId()) {
            return before;
        }
        // An identity changes without a start entry only if Uitto 0.2 ran the restore or recovery.
        return before.isKnown()
                ? extended(before, new History(id, position, 0, 0))
                : new Lineage(List.of(new History(id, LogPosition.ZERO, 0, 0)));
    }

    private static Lineage extended(Lineage before, History next) {
        List<History> all = new ArrayList<>(before.isKnown() ? before.histories() : List.of(UNRECORDED));
        all.add(next);
        if (all.size() > MAX_HISTORIES) {
            all.removeFirst();
            all.set(0, UNRECORDED);
        }
        return new Lineage(all);
    }

    /** Encodes {@code lineage}; an unknown one takes no bytes. */
    public static byte[] toBytes(Lineage lineage) {
        ByteBuffer bytes = ByteBuffer.allocate(lineage.histories().size() * HISTORY_BYTES);
        for (History history : lineage.histories()) {
            bytes.putInt(history.id())
                    .putLong(history.first().term())
                    .putLong(history.first().index())
                    .putLong(history.skippedCount())
                    .putLong(history.startedAtMillis())
                    .putLong(history.uncommittedCount());
        }
        return bytes.array();
    }

    /**
     * Decodes the result of {@link #toBytes}.
     *
     * @throws IllegalArgumentException if the bytes are corrupt
     */
    public static Lineage ofBytes(byte[] array) {
        ByteBuffer bytes = ByteBuffer.wrap(array);
        List<History> histories = new ArrayList<>();
        try {
            while (bytes.hasRemaining()) {
                histories.add(new History(
                        bytes.getInt(),
                        new LogPosition(bytes.getLong(), bytes.getLong()),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong()));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "The serialized list of a group's histories is truncated after " + array.length + " bytes", e);
        }
        return new Lineage(histories);
    }
}
