package org.uitto.backup;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.backup.ChainIndex.StoredRecord;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.log.SnapshotInfo;
import org.uitto.replicated.internal.events.PageOutline;

/** One group in a {@link ChainIndex}, as if it had a single full section: its latest snapshot, the entries after that, and the events before it. */
final class IndexedGroup {
    /** Receives a part of the group, in order. */
    interface Target<T> {
        void add(T part) throws IOException;
    }

    /** The records by their first index. Those before the snapshot serve the {@linkplain PageOutline outlines}. */
    private final NavigableMap<Long, StoredRecord> entries = new TreeMap<>();

    private final List<StoredRecord> chunks = new ArrayList<>();
    private final List<StoredRecord> pages = new ArrayList<>();
    private final Set<Configuration> configurations = new LinkedHashSet<>();
    private GroupSectionHeader header;
    private Optional<SnapshotInfo> snapshot = Optional.empty();
    private LogPosition last = LogPosition.ZERO;
    private LogFingerprint fingerprint = LogFingerprint.NONE;

    IndexedGroup(GroupSectionHeader header) {
        this.header = header;
        configurations.add(header.configuration());
    }

    void addHeader(GroupSectionHeader later) {
        header = new GroupSectionHeader(
                header.group(),
                later.isFull() ? later.source() : header.source(),
                LogPosition.ZERO,
                later.configuration());
        configurations.add(later.configuration());
    }

    void setSnapshot(SnapshotInfo info) {
        snapshot = Optional.of(info);
        chunks.clear();
        configurations.retainAll(Set.of(header.configuration()));
        last = info.position().index() > last.index() ? info.position() : last;
    }

    void setFingerprint(LogFingerprint latest) {
        fingerprint = latest;
    }

    /** Returns the fingerprint of the latest section, without that section's entries. */
    LogFingerprint fingerprint() {
        return fingerprint;
    }

    void addChunk(StoredRecord record) {
        chunks.add(record);
    }

    void addPage(StoredRecord record) {
        pages.add(record);
    }

    void addEntries(List<EntryBatch> batches, StoredRecord record) {
        if (!batches.isEmpty()) {
            entries.put(batches.getFirst().firstIndex(), record);
            last = batches.getLast().last();
        }
    }

    /** Returns the header of a full section, with the latest configuration. */
    GroupSectionHeader header() {
        return header;
    }

    /** Returns the configurations since the snapshot was copied, oldest first. */
    List<Configuration> configurations() {
        return List.copyOf(configurations);
    }

    Optional<SnapshotInfo> snapshot() {
        return snapshot;
    }

    long snapshotIndex() {
        return snapshot.map(info -> info.position().index()).orElse(0L);
    }

    LogPosition last() {
        return last;
    }

    void readSnapshot(Target<byte[]> target) throws IOException {
        for (StoredRecord chunk : chunks) {
            target.add(chunk.body());
        }
    }

    /** Reads the entries after the snapshot. */
    void readEntries(Target<List<EntryBatch>> target) throws IOException {
        long first = snapshotIndex() + 1;
        for (StoredRecord record : entries.tailMap(Objects.requireNonNullElse(entries.floorKey(first), first))
                .values()) {
            List<EntryBatch> batches = batchesOf(record).stream()
                    .filter(batch -> batch.lastIndex() >= first)
                    .map(batch -> batch.from(Math.max(first, batch.firstIndex())))
                    .toList();
            if (!batches.isEmpty()) {
                target.add(batches);
            }
        }
    }

    boolean hasHistory() {
        return !pages.isEmpty();
    }

    /** Reads the kept events up to the snapshot. */
    void readHistory(Target<EventPage> target) throws IOException {
        EntryCache log = new EntryCache();
        for (StoredRecord record : pages) {
            EventPage page = EventPage.ofBytes(record.body());
            try {
                page = record.place().kind() == BackupFormat.OUTLINE ? PageOutline.fill(page, log) : page;
            } catch (KryoException | IllegalArgumentException e) {
                throw new UnusableBackupException(
                        "The events of " + header.group() + " in " + record.file() + " cannot be read: "
                                + e.getMessage() + " Use another backup.",
                        e);
            }
            target.add(page);
        }
    }

    private static List<EntryBatch> batchesOf(StoredRecord record) throws IOException {
        byte[] body = record.body();
        return BackupLayout.toBatches(
                record.place().kind() == BackupFormat.TAIL
                        ? Arrays.copyOfRange(
                                body, Integer.BYTES + ByteBuffer.wrap(body).getInt(), body.length)
                        : body);
    }

    /** Holds the entries of one record. Outlines ask in ascending order, so each record is read once. */
    private final class EntryCache implements PageOutline.Log {
        private final List<ByteBuffer> bodies = new ArrayList<>();
        private long firstIndex;

        @Override
        public Input entry(long index) throws IOException {
            Map.Entry<Long, StoredRecord> record = entries.floorEntry(index);
            if (record != null && record.getKey() != firstIndex) {
                firstIndex = record.getKey();
                bodies.clear();
                for (EntryBatch batch : batchesOf(record.getValue())) {
                    batch.payloads()
                            .forEach((_, array, offset, length) -> bodies.add(ByteBuffer.wrap(array, offset, length)));
                }
            }
            if (record == null || index - firstIndex >= bodies.size()) {
                throw new IllegalArgumentException("the base backups lack entry " + index + ".");
            }
            ByteBuffer body = bodies.get((int) (index - firstIndex));
            return new Input(body.array(), body.arrayOffset() + body.position(), body.remaining());
        }
    }
}
