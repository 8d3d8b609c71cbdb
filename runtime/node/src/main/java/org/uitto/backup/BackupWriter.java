package org.uitto.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.events.PageOutline;

/**
 * Writes a file in {@link BackupFormat}. The file has a temporary name until {@link #finish}, so that a partial backup
 * is never mistaken for a complete one. Not thread-safe.
 */
final class BackupWriter implements Closeable {
    /**
     * The number of bytes between fsyncs. Syncing a large file only at its end would stall other writes to the disk.
     */
    private static final int SYNC_INTERVAL_BYTES = 4 * 1024 * 1024;

    private final PartialBackupFile file;
    private final FileChannel channel;
    private final BackupLabel label;
    private final GroupId historyName;
    private final boolean isDurable;

    /** The extent of each group in {@link #ends} before its tails, together with the base backups. */
    private final Map<GroupId, BackupSummary.Ending> endings = new HashMap<>();

    /** The snapshots that own files, by the number of records up to their end. */
    private final NavigableMap<Long, SnapshotFileCopier.Owner> fileOwners = new ConcurrentSkipListMap<>();

    private boolean isInHistory;
    private boolean storesFingerprint;
    private long records;
    private long syncedBytes;
    private int groups;
    private TailSource tails = () -> {};

    /** For each group in the file, the header that its next entries would have. */
    private Map<GroupId, GroupSectionHeader> ends = new TreeMap<>();

    /** A position to which the file can be truncated. */
    record Mark(long position, long records, int groups, Map<GroupId, GroupSectionHeader> ends) {}

    /** Appends {@linkplain #tail tails} while another group is being written. */
    interface TailSource {
        void poll() throws IOException;
    }

    private BackupWriter(PartialBackupFile file, BackupLabel label, boolean isDurable) {
        this.isDurable = isDurable;
        this.label = label;
        this.historyName = BackupFormat.historyName(label);
        this.file = file;
        this.channel = file.channel();
    }

    /**
     * Creates the file and writes its header.
     *
     * @throws UnusableBackupException if {@code target} exists or is being written
     */
    static BackupWriter create(Path target, BackupLabel label) throws IOException {
        return create(target, label, true);
    }

    /** @param isDurable false for a file that is only uploaded, and need not survive a crash */
    static BackupWriter create(Path target, BackupLabel label, boolean isDurable) throws IOException {
        BackupWriter writer = new BackupWriter(PartialBackupFile.create(target), label, isDurable);
        try {
            writer.channel.write(ByteBuffer.allocate(BackupFormat.HEADER_BYTES)
                    .put(BackupFormat.MAGIC)
                    .putInt(BackupFormat.VERSION)
                    .flip());
            writer.record(BackupFormat.LABEL, label.toBytes());
            return writer;
        } catch (IOException | RuntimeException e) {
            writer.close();
            throw e;
        }
    }

    /** Discards all records, and starts again with a label that has {@link BackupSummary#unlisted}. */
    void restart(List<String> unlisted) throws IOException {
        truncateTo(new Mark(BackupFormat.HEADER_BYTES, 0, 0, Map.of()));
        byte[] start = label.toBytes();
        byte[] lines = String.join("\n", unlisted).getBytes(StandardCharsets.UTF_8);
        record(
                BackupFormat.LABEL,
                ByteBuffer.allocate(start.length + lines.length)
                        .put(start)
                        .put(lines)
                        .array());
    }

    void record(byte kind, byte[] body) throws IOException {
        if (kind != BackupFormat.TAIL) {
            tails.poll();
        }
        ByteBuffer buffer =
                ByteBuffer.allocate(BackupFormat.RECORD_HEADER_BYTES + body.length + BackupFormat.CHECKSUM_BYTES);
        buffer.put(kind).putInt(body.length).put(body).putInt(BackupFormat.checksum(records, kind, body));
        buffer.flip();
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
        records++;
        if (channel.position() - syncedBytes >= SYNC_INTERVAL_BYTES) {
            channel.force(false);
            syncedBytes = channel.position();
        }
    }

    /** Starts a section, and records its {@code base} unless that is {@link SectionBase#NONE}. */
    void startGroup(GroupSectionHeader header, SectionBase base) throws IOException {
        record(BackupFormat.GROUP, header.toBytes());
        storesFingerprint = header.configuration().version() >= ProtocolVersion.SIXTH;
        if (!base.equals(SectionBase.NONE)) {
            record(BackupFormat.BASE, base.toBytes());
        }
    }

    /** Ends the current group, whose last entry is {@code last}. */
    void endGroup(LogPosition last, LogFingerprint beforeEntries) throws IOException {
        byte[] fingerprint = storesFingerprint ? beforeEntries.toBytes() : new byte[0];
        record(
                BackupFormat.GROUP_END,
                ByteBuffer.allocate(2 * Long.BYTES + fingerprint.length)
                        .putLong(last.term())
                        .putLong(last.index())
                        .put(fingerprint)
                        .array());
        groups++;
        isInHistory = false;
    }

    /** Appends a page to the event history of {@code group}, whose section continues {@code base} and has just ended. */
    void history(GroupSectionHeader group, EventPage page, SectionBase base) throws IOException {
        if (!isInHistory) {
            isInHistory = true;
            record(
                    BackupFormat.GROUP,
                    new GroupSectionHeader(historyName, group.source(), group.after(), group.configuration())
                            .toBytes());
        }
        if (base.equals(SectionBase.NONE)) {
            record(BackupFormat.CHUNK, page.toBytes());
        } else {
            record(BackupFormat.OUTLINE, PageOutline.of(page, base::hasEntry).toBytes());
        }
        endings.computeIfPresent(group.group(), (_, ending) -> ending.withHistory(page.lastIndex()));
    }

    /** Records that the snapshot that was just written owns files, which must be written before {@link #finish}. */
    void addFileOwner(SnapshotFileCopier.Owner owner) {
        fileOwners.put(records, owner);
    }

    /** Returns the snapshots in the file that own files. Thread-safe. */
    List<SnapshotFileCopier.Owner> fileOwners() {
        return List.copyOf(fileOwners.values());
    }

    void pollBeforeEachRecord(TailSource source) {
        tails = source;
    }

    /** Records that the entries of the group with this header reach up to {@code last}. */
    void setEnd(GroupSectionHeader header, LogPosition last, Optional<SectionBase> base) {
        endings.put(header.group(), new BackupSummary.Ending(last, header.configuration(), base, LogFingerprint.NONE));
        setEnd(header, last);
    }

    private void setEnd(GroupSectionHeader header, LogPosition last) {
        ends.put(header.group(), new GroupSectionHeader(header.group(), header.source(), last, header.configuration()));
    }

    GroupSectionHeader endOf(GroupId group) {
        return Objects.requireNonNull(ends.get(group));
    }

    /** Returns the end of a group, for a further section. The group gets no tails until that has ended. */
    BackupSummary.Ending reopen(GroupId group) {
        GroupSectionHeader end = Objects.requireNonNull(ends.remove(group));
        fileOwners.values().removeIf(owner -> owner.group().equals(group));
        return Objects.requireNonNull(endings.get(group)).extendedTo(end.after(), end.configuration());
    }

    Map<GroupId, GroupSectionHeader> ends() {
        return new TreeMap<>(ends);
    }

    /** Appends the entries up to {@code last} to a group that has ended. */
    void tail(GroupSectionHeader header, byte[] batches, LogPosition last) throws IOException {
        byte[] start = header.toBytes();
        record(
                BackupFormat.TAIL,
                ByteBuffer.allocate(Integer.BYTES + start.length + batches.length)
                        .putInt(start.length)
                        .put(start)
                        .put(batches)
                        .array());
        setEnd(header, last);
    }

    /** Records the parts of each shared log, if there are any logs. */
    void parts(Map<String, List<String>> byLog) throws IOException {
        StringBuilder lines = new StringBuilder();
        byLog.forEach((log, parts) ->
                lines.append((log + " " + String.join(" ", parts)).strip()).append('\n'));
        if (!byLog.isEmpty()) {
            record(BackupFormat.PARTS, lines.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    Mark mark() throws IOException {
        return new Mark(channel.position(), records, groups, ends());
    }

    /** Discards everything written after {@code mark}. */
    void truncateTo(Mark mark) throws IOException {
        channel.truncate(mark.position());
        channel.position(mark.position());
        records = mark.records();
        fileOwners.tailMap(records, false).clear();
        groups = mark.groups();
        ends = new TreeMap<>(mark.ends());
        syncedBytes = Math.min(syncedBytes, mark.position());
    }

    /** Ends the file, fsyncs it, verifies it by reading it back, and gives it its final name. */
    BackupSummary.Contents finish(Collection<String> missing) throws IOException {
        byte[] names = String.join("\n", missing).getBytes(StandardCharsets.UTF_8);
        record(
                BackupFormat.END,
                ByteBuffer.allocate(Integer.BYTES + names.length)
                        .putInt(groups)
                        .put(names)
                        .array());
        if (isDurable) {
            channel.force(true);
        }
        BackupSummary.Contents contents =
                BackupSummary.contentsOf(file.path(), Channels.newInputStream(channel.position(0)));
        file.rename();
        if (isDurable) {
            file.syncFolder();
        }
        return contents;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
