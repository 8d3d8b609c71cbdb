package org.uitto.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.SnapshotInfo;

/** Finds the records that make up the latest state of some groups in a chain of backups. It holds their places, not their data. Not thread-safe. */
final class ChainIndex implements BackupReader.Visitor {
    /** Reads a range of one backup. */
    interface RangeReader {
        byte[] read(long offset, int length) throws IOException;
    }

    /** A record that can be read again. */
    record StoredRecord(Path file, RangeReader reader, BackupReader.Place place) {
        byte[] body() throws IOException {
            return BackupReader.bodyOf(file, place, reader.read(place.offset(), place.lengthBytes()));
        }
    }

    private final Set<GroupId> wanted;
    private final Map<GroupId, IndexedGroup> groups = new HashMap<>();
    private final Map<GroupFile, List<StoredRecord>> files = new HashMap<>();

    private List<String> missing = List.of();
    private Path file = Path.of("");
    private RangeReader reader = (_, _) -> new byte[0];
    private @Nullable StoredRecord current;
    private @Nullable GroupSectionHeader header;
    private List<StoredRecord> fileChunks = new ArrayList<>();

    /** The group of the current section; empty if it is not wanted, or if its base is not in the chain. */
    private Optional<IndexedGroup> section = Optional.empty();

    /** That group as it was before this section. */
    private Optional<IndexedGroup> earlier = Optional.empty();

    ChainIndex(Set<GroupId> wanted) {
        this.wanted = wanted;
    }

    /** Verifies and adds the next backup, from the oldest to the newest. The index is unusable after a failure. */
    void add(Path name, InputStream bytes, RangeReader ranges) throws IOException {
        file = name;
        reader = ranges;
        BackupReader.read(name, bytes, this);
    }

    /** Adds a local file. */
    void add(Path path) throws IOException {
        try (InputStream bytes = Files.newInputStream(path)) {
            add(path, bytes, (offset, length) -> {
                try (FileChannel channel = FileChannel.open(path)) {
                    return Channels.newInputStream(channel.position(offset)).readNBytes(length);
                }
            });
        }
    }

    Optional<IndexedGroup> find(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    /** Returns the name of the latest backup if that could not copy {@code group}. */
    Optional<String> latestIfLacking(GroupId group) {
        return Optional.of(file.toString()).filter(_ -> missing.contains(group.value()));
    }

    /** Returns the chunks of a file that a snapshot owns. */
    List<StoredRecord> chunksOf(GroupFile owned) throws UnusableBackupException {
        return Optional.ofNullable(files.get(owned))
                .orElseThrow(() -> new UnusableBackupException(file + " and its base backups lack " + owned + "."));
    }

    private StoredRecord current() {
        return Objects.requireNonNull(current);
    }

    @Override
    public void next(BackupReader.Place place) {
        current = new StoredRecord(file, reader, place);
    }

    @Override
    public void group(GroupSectionHeader found) {
        header = found;
        earlier = Optional.ofNullable(groups.remove(found.group()));
        if (found.isFull()) {
            section = Optional.of(new IndexedGroup(found)).filter(_ -> wanted.contains(found.group()));
        } else {
            continueAfter(found.after());
        }
    }

    @Override
    public void base(SectionBase base) {
        continueAfter(base.last());
    }

    private void continueAfter(LogPosition last) {
        section = earlier.filter(group -> group.last().equals(last));
        section.ifPresent(group -> group.addHeader(Objects.requireNonNull(header)));
    }

    @Override
    public void snapshot(SnapshotInfo info) {
        section.ifPresent(group -> group.setSnapshot(info));
    }

    @Override
    public void chunk(byte[] bytes) {
        section.ifPresent(group -> group.addChunk(current()));
    }

    @Override
    public void entries(List<EntryBatch> batches) {
        section.ifPresent(group -> group.addEntries(batches, current()));
    }

    @Override
    public void fingerprint(LogFingerprint beforeEntries) {
        section.ifPresent(group -> group.setFingerprint(beforeEntries));
    }

    @Override
    public void endOfGroup(LogPosition last) {
        section.ifPresent(group -> groups.put(group.header().group(), group));
    }

    @Override
    public void history(EventPage page) {
        section.ifPresent(group -> group.addPage(current()));
    }

    @Override
    public void tail(GroupSectionHeader found, List<EntryBatch> batches) {
        find(found.group()).ifPresent(group -> {
            group.addHeader(found);
            group.addEntries(batches, current());
        });
    }

    @Override
    public void missing(List<String> names) {
        missing = names;
    }

    @Override
    public void file(GroupFile owned) {
        fileChunks = new ArrayList<>();
        if (wanted.contains(owned.group())) {
            files.put(owned, fileChunks);
        }
    }

    @Override
    public void fileChunk(byte[] bytes) {
        fileChunks.add(current());
    }
}
