package org.uitto.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * A summary of the contents of a backup file.
 *
 * @param label the file's header
 * @param groups the groups that it contains, in file order
 * @param missing the groups that could not be copied; the backup is partial if there are any. Of those that are also among
 *     the {@code groups}, it has an outdated copy
 * @param unlisted one reason for each node that did not list its groups. The backup may lack such groups without naming them as {@code missing}.
 *     A file records these nodes only from protocol version 6
 * @param parts for each shared log among the {@code groups} and the {@code missing} ones, the group names of its entity types, such as {@code entities-Order}
 */
public record BackupSummary(
        BackupLabel label,
        List<GroupBackup> groups,
        List<String> missing,
        List<String> unlisted,
        Map<String, List<String>> parts) {
    public BackupSummary {
        parts = Collections.unmodifiableMap(new TreeMap<>(parts));
        groups = List.copyOf(groups);
        missing = List.copyOf(missing);
        unlisted = List.copyOf(unlisted);
    }

    /** Returns the name of a group, with the types that it has if it is a shared log. */
    public String describe(String group) {
        List<String> types = parts.getOrDefault(group, List.of());
        return types.isEmpty() ? group : group + " (" + String.join(", ", types) + ")";
    }

    /**
     * Reads the whole of {@code file} and verifies all checksums.
     *
     * @throws UnusableBackupException if the backup is incomplete or corrupt
     */
    public static BackupSummary of(Path file) throws IOException {
        return contentsOf(file).summary();
    }

    /** Reads and checks {@code file} from {@code bytes}, which stays open. */
    static Contents contentsOf(Path file, InputStream bytes) throws IOException {
        SummaryCollector collector = new SummaryCollector();
        BackupReader.read(file, bytes, collector);
        return collector.contents();
    }

    static Contents contentsOf(Path file) throws IOException {
        SummaryCollector collector = new SummaryCollector();
        BackupReader.read(file, collector);
        return collector.contents();
    }

    /**
     * A summary with the additional data that an incremental backup needs.
     *
     * @param manifests those of the snapshots that own files
     * @param files the snapshot files that this backup contains itself
     * @param bases for each group that depends on the base backup, the entry at which it must end there
     * @param outlineBytes the size of the {@link BackupFormat#OUTLINE} records
     */
    record Contents(
            BackupSummary summary,
            Map<GroupId, Ending> endings,
            Map<GroupId, SnapshotManifest> manifests,
            Set<GroupFile> files,
            Map<GroupId, LogPosition> bases,
            long outlineBytes) {
        Optional<Ending> endingOf(GroupId group) {
            return Optional.ofNullable(endings.get(group));
        }

        /** Completes the fingerprints of {@code groups} by those of their {@code earlier} sections. */
        Contents completedBy(Set<GroupId> groups, Optional<Contents> earlier) {
            Map<GroupId, Ending> all = new HashMap<>(endings);
            groups.forEach(group -> all.computeIfPresent(
                    group,
                    (id, ending) -> ending.completedBy(earlier.flatMap(backup -> backup.endingOf(id))
                            .map(Ending::fingerprint)
                            .orElse(LogFingerprint.UNKNOWN))));
            return new Contents(summary, all, manifests, files, bases, outlineBytes);
        }
    }

    /**
     * The last entry of a group's backup, and the group's configuration at that time.
     *
     * @param base empty after an increment from before protocol version 6, which does not record it
     */
    record Ending(
            LogPosition last, Configuration configuration, Optional<SectionBase> base, LogFingerprint fingerprint) {
        Ending extendedTo(LogPosition position, Configuration latest) {
            return new Ending(position, latest, base.map(known -> known.withLast(position)), fingerprint);
        }

        Ending withHistory(long index) {
            return new Ending(last, configuration, base.map(known -> known.withHistory(index)), fingerprint);
        }

        Ending withEntries(List<EntryBatch> batches) {
            return new Ending(last, configuration, base, fingerprint.withEntries(batches));
        }

        Ending completedBy(LogFingerprint other) {
            return new Ending(last, configuration, base, fingerprint.completedBy(other));
        }

        /** Returns the base to record in the next section; empty if a node of the group might not read it. */
        Optional<SectionBase> baseFor(Configuration next) {
            return base.filter(_ -> next.version() >= ProtocolVersion.SIXTH);
        }
    }

    /**
     * Collects the summary and checks that the records are consistent. The checksums have been verified, so an
     * inconsistency is a bug in the writer.
     */
    private static final class SummaryCollector implements BackupReader.Visitor {
        final Map<String, GroupBackup> groups = new LinkedHashMap<>();
        final Map<GroupId, Ending> endings = new LinkedHashMap<>();
        final Map<GroupId, SnapshotManifest> manifests = new HashMap<>();
        final Set<GroupFile> files = new HashSet<>();
        BackupLabel label = new BackupLabel(0, "", Instant.EPOCH, Optional.empty());

        private @Nullable GroupSectionHeader group;
        private @Nullable SnapshotInfo snapshot;

        /** Only for a section that does not store its fingerprint. */
        private @Nullable StreamedSnapshot content;

        private CRC32C sum = new CRC32C();
        private ManifestPrefix prefix = new ManifestPrefix();
        private long chunkBytes;
        private LogPosition last = LogPosition.ZERO;
        private long entryCount;
        private long entryBytes;
        private long outlineBytes;
        private final Map<GroupId, LogPosition> bases = new HashMap<>();
        private Optional<SectionBase> base = Optional.empty();
        private LogPosition continued = LogPosition.ZERO;
        private List<String> missing = List.of();

        private List<String> unlisted = List.of();
        private final Map<String, List<String>> parts = new HashMap<>();
        private LogFingerprint fingerprint = LogFingerprint.NONE;

        Contents contents() {
            boolean couldList = endings.isEmpty()
                    || endings.values().stream()
                            .anyMatch(end -> end.configuration().version() >= ProtocolVersion.FIFTH);
            return new Contents(
                    new BackupSummary(
                            label,
                            List.copyOf(groups.values()),
                            missing,
                            couldList
                                    ? unlisted
                                    : List.of("The nodes report their stored groups only from protocol version 5"),
                            parts),
                    Map.copyOf(endings),
                    manifests,
                    files,
                    bases,
                    outlineBytes);
        }

        @Override
        public void next(BackupReader.Place place) {
            outlineBytes += place.kind() == BackupFormat.OUTLINE ? place.lengthBytes() : 0;
        }

        @Override
        public void base(SectionBase found) {

            base = Optional.of(found);
            continued = found.last();
            last = found.last();
        }

        @Override
        public void history(EventPage page) {

            if (group != null) {
                endings.computeIfPresent(group.group(), (_, ending) -> ending.withHistory(page.lastIndex()));
            }
        }

        @Override
        public void missing(List<String> names) {
            missing = names;
        }

        @Override
        public void parts(String log, List<String> names) {
            parts.put(log, names);
        }

        @Override
        public void unlisted(List<String> reasons) {
            unlisted = reasons;
        }

        @Override
        public void fingerprint(LogFingerprint beforeEntries) throws IOException {
            if (content != null) {
                fingerprint = fingerprint.withRemovedFields(content.removedFields());
            }
            fingerprint = beforeEntries.equals(LogFingerprint.NONE)
                    ? fingerprint
                    : beforeEntries.with(fingerprint.command(), fingerprint.events());
        }

        @Override
        public void label(BackupLabel found) {
            label = found;
        }

        @Override
        public void group(GroupSectionHeader found) {
            group = found;
            fingerprint = LogFingerprint.NONE;
            snapshot = null;
            content = null;
            sum = new CRC32C();
            prefix = new ManifestPrefix();
            chunkBytes = 0;
            last = found.after();
            continued = found.after();
            base = Optional.of(SectionBase.NONE).filter(_ -> found.isFull());
            entryCount = 0;
            entryBytes = 0;
        }

        @Override
        public void entries(List<EntryBatch> batches) {
            fingerprint = fingerprint.withEntries(batches);
            for (EntryBatch batch : batches) {
                check(batch.firstIndex() == last.index() + 1, "an entry is missing");
                last = batch.last();
                entryCount += batch.payloads().count();
                entryBytes += batch.lengthBytes();
            }
        }

        @Override
        public void snapshot(SnapshotInfo info) {
            check(snapshot == null && entryCount == 0, "a snapshot record is misplaced");
            snapshot = info;
            if (group != null && group.configuration().version() < ProtocolVersion.SIXTH) {
                content = new StreamedSnapshot(info.lengthBytes());
            }
            fingerprint = fingerprint.withSnapshot(info);
            base = base.map(known -> known.withSnapshot(info.position()));
            last = base.map(SectionBase::last).orElse(info.position());
        }

        @Override
        public void chunk(byte[] bytes) throws IOException {
            if (content != null) {
                content.add(bytes);
            }
            sum.update(bytes);
            prefix.add(ByteString.fromArrayUnsafe(bytes));
            chunkBytes += bytes.length;
        }

        @Override
        public void file(GroupFile file) {
            files.add(file);
        }

        @Override
        public void endOfGroup(LogPosition end) {
            GroupSectionHeader found = group;
            check(found != null, "a group has no name");
            if (found == null) {
                return;
            }
            SnapshotInfo state = snapshot;
            check(
                    state == null || (chunkBytes == state.lengthBytes() && sum.getValue() == state.checksum()),
                    "the snapshot's length or checksum does not match");
            check(last.equals(end), "the last entries are missing");
            Ending earlier = endings.put(
                    found.group(),
                    new Ending(end, found.configuration(), base.map(known -> known.withLast(end)), fingerprint));
            if (continued.equals(LogPosition.ZERO)) {
                bases.remove(found.group());
            } else if (earlier == null) {
                bases.put(found.group(), continued);
            } else {
                check(
                        earlier.last().equals(continued) && found.isFull(),
                        "a section does not continue the previous one");
            }
            manifests.remove(found.group());
            Optional<SnapshotManifest> manifest = prefix.manifest().map(SnapshotManifest::ofBytes);
            manifest.ifPresent(owned -> manifests.put(found.group(), owned));
            TreeSet<String> voters = new TreeSet<>();
            found.configuration().voters().forEach(voter -> voters.add(voter.value()));
            groups.put(
                    found.group().value(),
                    new GroupBackup(
                            found.group().value(),
                            found.source().value(),
                            voters,
                            Optional.of(found.after()).filter(_ -> !found.isFull()),
                            end,
                            chunkBytes
                                    + manifest.map(SnapshotManifest::sizeBytes).orElse(0L),
                            entryCount,
                            entryBytes));
        }

        @Override
        public void tail(GroupSectionHeader header, List<EntryBatch> batches) {
            endings.computeIfPresent(header.group(), (_, ending) -> ending.withEntries(batches));
            for (EntryBatch batch : batches) {
                GroupBackup known = groups.get(header.group().value());
                if (known == null || batch.firstIndex() != known.last().index() + 1) {
                    throw new IllegalArgumentException("an entry is missing in " + header.group() + ".");
                }
                groups.put(known.name(), known.extendedBy(batch));
                endings.computeIfPresent(
                        header.group(), (_, ending) -> ending.extendedTo(batch.last(), header.configuration()));
            }
        }

        private void check(boolean condition, String problem) {
            if (!condition) {
                throw new IllegalArgumentException(problem + (group == null ? "" : " in " + group.group()) + ".");
            }
        }
    }
}
