package org.uitto.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.SnapshotInfo;

/**
 * What is in a file with a backup.
 *
 * @param label what it says of itself
 * @param groups what it holds, in the order of the file
 */
public record BackupSummary(BackupLabel label, List<GroupBackup> groups) {
    public BackupSummary {
        groups = List.copyOf(groups);
    }

    /**
     * Reads all of {@code file} and checks every byte of it.
     *
     * @throws UnusableBackupException if it is no whole backup
     */
    public static BackupSummary of(Path file) throws IOException {
        return contentsOf(file).summary();
    }

    /** Reads and checks {@code file} from {@code bytes}, which stays open. */
    static BackupSummary of(Path file, InputStream bytes) throws IOException {
        Look look = new Look();
        BackupReader.read(file, bytes, look);
        return look.summary();
    }

    static Contents contentsOf(Path file) throws IOException {
        Look look = new Look();
        BackupReader.read(file, look);
        return new Contents(look.summary(), Map.copyOf(look.endings));
    }

    /** The same with what only a later backup asks for. */
    record Contents(BackupSummary summary, Map<GroupId, Ending> endings) {
        Optional<Ending> endingOf(GroupId group) {
            return Optional.ofNullable(endings.get(group));
        }
    }

    /** With which entry a backup of a group ends, and who took part then. */
    record Ending(LogPosition last, Configuration configuration) {}

    /** Sees that all fits together. What does not is a mistake of whoever has written it: the bytes are as they were. */
    private static final class Look implements BackupReader.Visitor {
        final Map<String, GroupBackup> groups = new LinkedHashMap<>();
        final Map<GroupId, Ending> endings = new LinkedHashMap<>();
        BackupLabel label = new BackupLabel(0, "", Instant.EPOCH, Optional.empty());

        private @Nullable GroupLabel group;
        private @Nullable SnapshotInfo snapshot;
        private CRC32C sum = new CRC32C();
        private long pieceBytes;
        private LogPosition last = LogPosition.ZERO;
        private long entryCount;
        private long entryBytes;

        BackupSummary summary() {
            return new BackupSummary(label, List.copyOf(groups.values()));
        }

        @Override
        public void label(BackupLabel found) {
            label = found;
        }

        @Override
        public void group(GroupLabel found) {
            group = found;
            snapshot = null;
            sum = new CRC32C();
            pieceBytes = 0;
            last = found.after();
            entryCount = 0;
            entryBytes = 0;
        }

        @Override
        public void entries(List<EntryBatch> batches) {
            for (EntryBatch batch : batches) {
                check(batch.firstIndex() == last.index() + 1, "an entry is missing");
                last = batch.last();
                entryCount += batch.payloads().count();
                entryBytes += batch.lengthBytes();
            }
        }

        @Override
        public void snapshot(SnapshotInfo info) {
            check(snapshot == null && entryCount == 0, "a state is not where it should be");
            snapshot = info;
            last = info.position();
        }

        @Override
        public void piece(byte[] bytes) {
            sum.update(bytes);
            pieceBytes += bytes.length;
        }

        @Override
        public void endOfGroup(LogPosition end) {
            GroupLabel found = group;
            check(found != null, "a group has no name");
            if (found == null) {
                return;
            }
            SnapshotInfo state = snapshot;
            check(
                    state == null || (pieceBytes == state.lengthBytes() && sum.getValue() == state.checksum()),
                    "the state is not as it was");
            check(last.equals(end), "the last entries are missing");
            endings.put(found.group(), new Ending(end, found.configuration()));
            TreeSet<String> voters = new TreeSet<>();
            found.configuration().voters().forEach(voter -> voters.add(voter.value()));
            groups.put(
                    found.group().value(),
                    new GroupBackup(
                            found.group().value(),
                            found.source().value(),
                            voters,
                            Optional.of(found.after()).filter(after -> !found.isWhole()),
                            end,
                            pieceBytes,
                            entryCount,
                            entryBytes));
        }

        private void check(boolean fits, String otherwise) {
            if (!fits) {
                throw new IllegalArgumentException(otherwise + (group == null ? "" : " in " + group.group()) + ".");
            }
        }
    }
}
