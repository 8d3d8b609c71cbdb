package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.replicated.internal.events.OfflinePurge;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.shared.SharedAddressing;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Adds to a restore point the last copies of the groups that it could not copy. A full backup takes them from the previous chain, so that this can
 * expire, together with the erased data of other groups. Blocks its thread.
 *
 * <p>A copy is dropped once every node that may have data of the group confirms that it has none.
 *
 * <p>If the last copy is corrupt, it takes the latest intact one, with a warning. If that may predate an erasure, it
 * logs an error instead, and the copy expires with its chain.
 */
record LastCopyWriter(PointReader reader, ActorSystem<?> system) {
    void write(BackupWriter writer, PointPlan plan, Set<String> failed) throws IOException {
        if (plan.base().isPresent()) {
            writeEmptyIncrements(writer, plan.base().get(), failed);
            return;
        }
        Set<GroupId> wanted = failed.stream().map(GroupId::new).collect(Collectors.toCollection(TreeSet::new));
        plan.previous().ifPresent(point -> wanted.retainAll(point.endings().keySet()));
        List<List<RestorePoint>> chains = wanted.isEmpty() ? List.of() : reader.chains();
        for (int at = chains.size() - 1; at >= 0 && !wanted.isEmpty(); at--) {
            ChainIndex index = index(chains.get(at), Set.copyOf(wanted), plan.previous());
            for (GroupId group : List.copyOf(wanted)) {
                if (mayPredateErasure(index, group, plan)) {
                    wanted.remove(group);
                    system.log()
                            .error(
                                    "New backups to {} have no copy of {}: its last one is damaged, and the earlier ones may contain erased entities. Deploy or repair the group, or save the earlier restore points before they expire.",
                                    reader.location(),
                                    group);
                } else if (copy(writer, index, group)) {
                    wanted.remove(group);
                }
            }
        }
    }

    /** Returns whether the indexed copy may lack an erasure that a later, damaged one had, and for which a time was reported. */
    private static boolean mayPredateErasure(ChainIndex index, GroupId id, PointPlan plan) {
        Optional<IndexedGroup> copy = index.find(id);
        Optional<RestorePoint> lacking = index.latestIfLacking(id).flatMap(RestorePoint::parse);
        Optional<BackupSummary.Ending> end = plan.previous().flatMap(point -> point.endingOf(id));
        if (copy.isEmpty()) {
            return false;
        } else if (end.isPresent()) {
            boolean hasNotRunSince =
                    lacking.isPresent() && copy.get().last().equals(end.get().last());
            return !hasNotRunSince
                    && copy.get().snapshotIndex() < end.get().fingerprint().erasureIndex();
        }
        // The previous point is unreadable. It has confirmed no erasure if the point before it lacks the group.
        return plan.before()
                .flatMap(before -> RestorePoint.parse(before.fileName()))
                .flatMap(unreadable -> lacking.filter(point -> point.sequence() + 1 == unreadable.sequence()))
                .isEmpty();
    }

    private static void writeEmptyIncrements(BackupWriter writer, BackupSummary.Contents base, Set<String> failed)
            throws IOException {
        for (GroupBackup section : base.summary().groups()) {
            if (failed.contains(section.name())) {
                GroupId group = new GroupId(section.name());
                BackupSummary.Ending end = base.endingOf(group).orElseThrow();
                writer.startGroup(
                        new GroupSectionHeader(group, new NodeId(section.source()), end.last(), end.configuration()),
                        end.baseFor(end.configuration()).orElse(SectionBase.NONE));
                writer.endGroup(end.last(), end.fingerprint());
            }
        }
    }

    /** Reads a chain until the groups are as in the {@code previous} point, which is usually so in its full backup, or up to a damaged object. */
    private ChainIndex index(List<RestorePoint> chain, Set<GroupId> groups, Optional<BackupSummary.Contents> previous)
            throws IOException {
        ChainIndex index = new ChainIndex(groups);
        long sequence = chain.isEmpty() ? 0 : chain.getFirst().fullSequence();
        for (RestorePoint point : withoutBranches(chain)) {
            if (point.sequence() != sequence++
                    || (previous.isPresent()
                            && groups.stream().allMatch(group -> isAsIn(previous.get(), index, group)))) {
                break;
            }
            try {
                String name = point.name();
                index.add(Path.of(name), reader.open(name), (offset, length) -> reader.readRange(name, offset, length));
            } catch (UnusableBackupException e) {
                warn(groups, e);
                return index(chain.subList(0, chain.indexOf(point)), groups, previous);
            }
        }
        return index;
    }

    private static boolean isAsIn(BackupSummary.Contents point, ChainIndex index, GroupId group) {
        BackupSummary.Ending end = point.endingOf(group).orElseThrow();
        return index.find(group)
                .filter(found -> found.last().equals(end.last())
                        && found.snapshotIndex() == end.fingerprint().snapshotIndex()
                        && found.header().configuration().equals(end.configuration()))
                .isPresent();
    }

    /** Of the points that two writers have given the same number, keeps the one that the next point continues. */
    private List<RestorePoint> withoutBranches(List<RestorePoint> chain) throws IOException {
        List<RestorePoint> kept = new ArrayList<>(chain);
        for (int at = kept.size() - 1; at > 0; at--) {
            if (kept.get(at - 1).sequence() == kept.get(at).sequence()) {
                kept.remove(at + 1 < kept.size() && continues(kept.get(at + 1), kept.get(at - 1)) ? at : at - 1);
            }
        }
        return kept;
    }

    private boolean continues(RestorePoint point, RestorePoint base) throws IOException {
        try {
            return reader.contentsOf(point)
                    .summary()
                    .label()
                    .before()
                    .filter(before -> before.fileName().equals(base.name()))
                    .isPresent();
        } catch (UnusableBackupException reportedWhenIndexed) {
            return false;
        }
    }

    /** Returns false, and writes nothing, unless the chain has an intact copy. */
    private boolean copy(BackupWriter writer, ChainIndex index, GroupId id) throws IOException {
        Optional<IndexedGroup> group = index.find(id);
        BackupWriter.Mark start = writer.mark();
        try {
            if (group.isPresent()) {
                writeFullSection(writer, index, group.get());
            }
            return group.isPresent();
        } catch (UnusableBackupException e) {
            warn(Set.of(id), e);
            writer.truncateTo(start);
            return false;
        }
    }

    private void writeFullSection(BackupWriter writer, ChainIndex index, IndexedGroup group) throws IOException {
        writer.startGroup(group.header(), SectionBase.NONE);
        if (group.snapshot().isPresent()) {
            writer.record(
                    BackupFormat.SNAPSHOT,
                    BackupLayout.ofSnapshot(group.snapshot().get()));
        }
        group.readEntries(batches -> writer.record(BackupFormat.ENTRIES, BackupLayout.ofBatches(batches)));
        ManifestPrefix prefix = new ManifestPrefix();
        group.readSnapshot(chunk -> {
            prefix.add(ByteString.fromArrayUnsafe(chunk));
            writer.record(BackupFormat.CHUNK, chunk);
        });
        writer.endGroup(group.last(), group.fingerprint());
        writeHistory(writer, group);
        for (StoreFile owned : prefix.manifest()
                .map(SnapshotManifest::ofBytes)
                .map(SnapshotManifest::files)
                .orElse(List.of())) {
            GroupFile file = new GroupFile(group.header().group(), owned);
            writer.record(BackupFormat.FILE, file.toBytes());
            for (ChainIndex.StoredRecord chunk : index.chunksOf(file)) {
                writer.record(BackupFormat.FILE_CHUNK, chunk.body());
            }
        }
    }

    /** Omits the events that were erased after the chain got their pages. */
    private void writeHistory(BackupWriter writer, IndexedGroup group) throws IOException {
        Optional<OfflinePurge> purge = addressingOf(group.header()).map(entities -> new OfflinePurge(system, entities));
        if (purge.isPresent()) {
            group.readHistory(purge.get()::findErasures);
        }
        group.readHistory(page ->
                writer.history(group.header(), purge.isPresent() ? purge.get().apply(page) : page, SectionBase.NONE));
    }

    private static Optional<EntityAddressing> addressingOf(GroupSectionHeader header) {
        Optional<EntityLayoutReader> entities = ServiceLoader.load(
                        EntityLayoutReader.class, EntityLayoutReader.class.getClassLoader())
                .findFirst();
        if (SharedLog.mayBeLog(header.group()) && header.configuration().version() >= ProtocolVersion.SEVENTH) {
            return entities.map(reader -> new SharedAddressing(
                    part -> reader.addressingOf(SliceOwners.typeOf(part).orElse("unknown"))
                            .orElseThrow()));
        }
        return SliceOwners.typeOf(header.group().value())
                .flatMap(type -> entities.flatMap(reader -> reader.addressingOf(type)));
    }

    private void warn(Set<GroupId> groups, UnusableBackupException damage) {
        system.log()
                .warn(
                        "The last copy of {} in {} is damaged, so the backup looks for an earlier one: {}",
                        groups,
                        reader.location(),
                        damage.getMessage());
    }
}
