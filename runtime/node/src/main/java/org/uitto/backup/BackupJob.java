package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.LoggerFactory;
import org.uitto.backup.BackupSummary.Contents;
import org.uitto.backup.BackupSummary.Ending;
import org.uitto.backup.EntityLayoutReader.Layout;
import org.uitto.backup.GroupSelector.Selection;
import org.uitto.backup.SnapshotAndLogCopier.SnapshotPolicy;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.GroupId;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.shared.SharedLog;

/** Writes one backup to a file, one group at a time. Blocks its thread. */
final class BackupJob {

    private static final int MAX_FILE_ATTEMPTS = 3;

    private final BackupCluster backupCluster;
    private final ActorSystem<?> system;
    private final Platform platform;
    private final Backups.Wanted request;
    private final ChainFiles baseFiles;
    private final GroupSelector selector;

    /** Present for a restore point. */
    private final Optional<PointPlan> plan;

    private final Map<String, String> failed = new TreeMap<>();
    private final Set<String> unresponsive = new TreeSet<>();
    /** Whether a type with a group of its own has moved. Its shared log may be newer than the census. */
    private volatile boolean hasSeenMove;

    private List<String> unlisted = List.of();
    private Set<String> reusingFiles = Set.of();
    private ConsistentCut.Span cutSpan = new ConsistentCut.Span(0, 0);

    /** @param failed the groups that could not be copied, each with the reason */
    record Result(Contents contents, ConsistentCut.Span cut, Map<String, String> failed) {}

    BackupJob(ActorSystem<?> system, BackupCluster backupCluster, Backups.Wanted request) {
        this(system, Platform.of(system), backupCluster, request, new ChainFiles(), Optional.empty());
    }

    /** @param baseFiles the snapshot files that need not be copied again */
    BackupJob(
            ActorSystem<?> system,
            Platform platform,
            BackupCluster backupCluster,
            Backups.Wanted request,
            ChainFiles baseFiles,
            Optional<PointPlan> plan) {
        this.baseFiles = baseFiles;
        this.system = system;
        this.platform = platform;
        this.backupCluster = backupCluster;
        this.request = request;
        this.plan = plan;
        this.selector = new GroupSelector(
                platform,
                backupCluster,
                request.timeout(),
                new GroupId(system.settings().config().getString("uitto.lease.group")),
                plan.isPresent());
    }

    BackupReport run() throws IOException {
        Path file = request.file();
        Optional<Contents> before = request.since().isPresent()
                ? Optional.of(earlier(request.since().get()))
                : Optional.empty();
        Selection groups = select(before);
        BackupLabel label = label(
                groups,
                before.map(earlier -> new BackupLabel.Before(
                        earlier.summary().label().id(),
                        String.valueOf(request.since().orElseThrow().getFileName()))));
        String baseCluster =
                before.map(earlier -> earlier.summary().label()).orElse(label).cluster();
        if (!baseCluster.equals(label.cluster())) {
            throw new UnusableBackupException(request.since().orElseThrow() + " is a backup of cluster \"" + baseCluster
                    + "\", but this cluster is \"" + label.cluster()
                    + "\" (uitto.cluster). Create a full backup instead.");
        }
        try (BackupWriter writer = BackupWriter.create(file, label)) {
            writeGroupsAndFiles(writer, groups, before);
            writer.parts(parts(writer, groups, before));
            Contents contents = writer.finish(failed.keySet());
            List<String> fullInstead = writer.ends().keySet().stream()
                    .filter(group ->
                            before.flatMap(earlier -> earlier.endingOf(group)).isPresent()
                                    && !contents.bases().containsKey(group))
                    .map(GroupId::value)
                    .filter(name -> !reusingFiles.contains(name))
                    .toList();
            groups.census().responsive().stream()
                    .filter(node -> node.others().isUnknownBecause(Uncertainty.JOURNAL_UNRESPONSIVE))
                    .forEach(node -> unresponsive.add(node.address()));
            unresponsive.removeAll(platform.join(backupCluster.forgotten(Set.copyOf(unresponsive), request.timeout())));
            BackupSummary summary = new BackupSummary(
                    label,
                    contents.summary().groups(),
                    contents.summary().missing(),
                    unlisted,
                    contents.summary().parts());
            return new BackupReport(file, Files.size(file), summary, fullInstead, failed, unresponsive);
        }
    }

    /** Writes a restore point, with the last copies of the groups that cannot be copied. */
    Result run(LastCopyWriter lastCopies) throws IOException {
        PointPlan point = plan.orElseThrow();
        Selection groups = select(point.previous());
        try (BackupWriter writer = BackupWriter.create(request.file(), label(groups, point.before()), false)) {
            writeGroupsAndFiles(writer, groups, point.base());
            lastCopies.write(writer, point, failed.keySet());
            writer.parts(parts(writer, groups, point.previous()));
            Contents contents = writer.finish(failed.keySet());
            return new Result(contents.completedBy(contents.bases().keySet(), point.base()), cutSpan, failed);
        }
    }

    /** Returns the parts of each shared log. Those that were added or retired during the backup are among them. */
    private Map<String, List<String>> parts(BackupWriter writer, Selection groups, Optional<Contents> previous)
            throws IOException {
        Map<String, List<String>> byLog = new TreeMap<>();
        previous.ifPresent(backup -> byLog.putAll(backup.summary().parts()));
        byLog.keySet().retainAll(failed.keySet());
        groups.census().parts().forEach((log, parts) -> {
            if (failed.containsKey(log.value())) {
                byLog.merge(log.value(), parts, BackupJob::union);
            }
        });
        for (GroupSectionHeader end : writer.ends().values()) {
            GroupId group = end.group();
            if (SharedLog.mayBeLog(group)) {
                try {
                    platform.join(backupCluster.partsOf(group))
                            .ifPresent(parts -> byLog.put(
                                    group.value(),
                                    union(parts, groups.census().parts().getOrDefault(group, List.of()))));
                } catch (CompletionException e) {
                    throw new UnusableBackupException(
                            group + " did not report its entity types: " + e.getCause() + ". Run the backup again.", e);
                }
            }
        }
        return byLog;
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .sorted()
                .toList();
    }

    private Selection select(Optional<Contents> previous) throws IOException {
        Selection groups = selector.select(request.actors(), previous);
        unresponsive.clear();
        unresponsive.addAll(groups.census().unresponsive());
        if (request.actors().isEmpty() && plan.flatMap(PointPlan::base).isEmpty()) {
            GroupSelector.unlistedWarning(groups.census()).ifPresent(LoggerFactory.getLogger(Backups.class)::warn);
        }
        return groups;
    }

    /** Implements {@link BackupSummary#unlisted}. */
    private List<String> unlisted(Census census) {
        Set<String> forgotten = census.unresponsive().isEmpty()
                ? Set.of()
                : platform.join(backupCluster.forgotten(census.unresponsive(), request.timeout()));
        return census.nodes().values().stream()
                .filter(node -> !forgotten.contains(node.address()))
                .flatMap(node -> Stream.of(Uncertainty.values())
                        .filter(node.others()::isUnknownBecause)
                        .map(reason -> reason.describe(node.address())))
                .toList();
    }

    private BackupLabel label(Selection groups, Optional<BackupLabel.Before> before) throws IOException {
        String cluster =
                plan.isPresent() ? system.settings().config().getString("uitto.cluster") : clusterName(groups.copied());
        long id = platform.randomLong() | 1; // Never 0.
        return new BackupLabel(id, cluster, Instant.ofEpochMilli(platform.currentTimeMillis()), before);
    }

    /** Starts over if a node fails while its files are being copied, because no other node has the same snapshot, or if the cut fails. */
    private void writeGroupsAndFiles(BackupWriter writer, Selection first, Optional<Contents> before)
            throws IOException {
        SnapshotFileCopier files = new SnapshotFileCopier(platform, backupCluster, request.timeout(), baseFiles);
        Cancellable renewal = files.renewLeases(system, writer);
        try {
            for (int attempt = 1; ; attempt++) {
                Selection groups = attempt == 1
                        ? first
                        : select(plan.map(PointPlan::previous).orElse(before));
                unlisted = request.actors().isEmpty() ? unlisted(groups.census()) : List.of();
                writer.restart(unlisted);
                try {
                    MovedTypes moved = settledMoves(groups);
                    writeConsistently(writer, groups, before);
                    if (hasSeenMove || !groups.census().parts().isEmpty()) {
                        movedTypes(selector.startedCensus(unresponsive)).requireUnchanged(moved);
                    }
                    reusingFiles = files.copyAll(writer);
                    break;
                } catch (UnusableBackupException e) {
                    if (attempt == MAX_FILE_ATTEMPTS) {
                        throw e;
                    }
                    failed.clear();
                }
            }
        } finally {
            renewal.cancel();
        }
        if (writer.ends().isEmpty()) {
            throw new UnusableBackupException(
                    failed.isEmpty()
                            ? first.copied() + " own no slices: their splits were cancelled."
                            : String.join(" ", new LinkedHashSet<>(failed.values())));
        }
    }

    private MovedTypes movedTypes(Census census) {
        return MovedTypes.read(census, type -> platform.join(backupCluster.layoutOf(type)));
    }

    /** Waits for the moves that are copying, and adds the groups that moved types need to the selection. */
    private MovedTypes settledMoves(Selection groups) throws UnusableBackupException {
        MovedTypes moved = movedTypes(groups.census());
        for (Map.Entry<String, Layout> type : moved.layouts().entrySet()) {
            if (type.getValue().isChanging()) {
                type.setValue(copierOf(type.getKey()).stableLayout());
            }
        }
        moved.complete(groups.copied(), groups.unavailable().keySet());
        return moved;
    }

    /** Returns the cluster name, as reported by the first group that has a leader. */
    private String clusterName(Collection<GroupId> groups) throws IOException {
        Optional<UnusableBackupException> first = Optional.empty();
        for (GroupId group : groups) {
            try {
                return new SnapshotAndLogCopier(platform, backupCluster, group, request.timeout(), unresponsive)
                        .source(false, Optional.empty())
                        .extent()
                        .cluster();
            } catch (UnusableBackupException e) {
                first = first.or(() -> Optional.of(e));
            }
        }
        throw first.orElseThrow();
    }

    private void writeConsistently(BackupWriter writer, Selection groups, Optional<Contents> before)
            throws IOException {
        Optional<ConsistentCut> cut = backupCluster
                .relays()
                .map(relays -> new ConsistentCut(
                        platform, backupCluster, relays, writer, request.timeout(), unresponsive, plan.isPresent()));
        BackupWriter.TailSource check = plan.map(PointPlan::check).orElse(() -> {});
        try {
            cut.ifPresent(pending -> writer.pollBeforeEachRecord(() -> {
                check.poll();
                pending.follow(groups.copied());
            }));
            writeAll(writer, groups, before);
            if (plan.isPresent()) {
                cut.orElseThrow().followUntilDue(plan.get());
            }
            if (cut.isPresent()) {
                cut.get().complete(() -> writeNewGroups(writer, before), group -> writeAgain(writer, group));
                cutSpan = cut.get().span();
            }
        } finally {
            writer.pollBeforeEachRecord(check);
        }
    }

    /** Implements {@link ConsistentCut.SnapshotCopier}.  */
    private void writeAgain(BackupWriter writer, GroupId group) throws IOException {
        Ending earlier = writer.reopen(group);
        write(writer, group, true, Optional.of(earlier), SnapshotPolicy.ALWAYS);
    }

    /** Implements {@link ConsistentCut.NewGroups}. */
    private Object writeNewGroups(BackupWriter writer, Optional<Contents> before) throws IOException {
        Map<String, Layout> layouts = new TreeMap<>();
        Set<GroupId> all = new TreeSet<>(writer.ends().keySet());
        if (request.actors().isEmpty()) {
            all.addAll(selector.started(writer.ends().keySet(), unresponsive));
        }
        for (GroupId group : List.copyOf(all)) {
            String type = SliceOwners.typeOf(group.value()).orElse("");
            if (!type.isEmpty() && !layouts.containsKey(type) && !failed.containsKey(SliceOwners.firstGroupOf(type))) {
                EntityTypeCopier copier = copierOf(type);
                Layout layout = copier.stableLayout();
                layouts.put(type, layout);
                copier.requiredGroups(layout).forEach(name -> all.add(new GroupId(name)));
                layout.withoutSlices().forEach(name -> all.remove(new GroupId(name)));
            }
        }
        all.removeAll(writer.ends().keySet());
        for (GroupId group : all) {
            if (!failed.containsKey(group.value())) {
                write(
                        writer,
                        group,
                        layouts.values().stream()
                                .anyMatch(layout -> layout.splitOff().contains(group.value())),
                        before);
            }
        }
        return List.of(layouts, writer.ends().keySet());
    }

    /** Writes the groups, and records failures so that the other groups are still backed up. */
    private void writeAll(BackupWriter writer, Selection groups, Optional<Contents> before) throws IOException {
        groups.unavailable().forEach((group, reason) -> failed.put(group.value(), reason));
        Map<String, List<GroupId>> byEntityType = new TreeMap<>();
        for (GroupId group : groups.copied()) {
            Optional<String> type = SliceOwners.typeOf(group.value());
            if (type.isPresent()) {
                byEntityType.computeIfAbsent(type.get(), _ -> new ArrayList<>()).add(group);
            } else {
                writeIfPossible(writer, group, false, before).ifPresent(reason -> failed.put(group.value(), reason));
            }
        }
        for (Map.Entry<String, List<GroupId>> type : byEntityType.entrySet()) {
            writeType(writer, type.getKey(), type.getValue(), before);
        }
        // An entity type's layout also names groups that have started since the census.
        writer.ends().keySet().forEach(group -> failed.remove(group.value()));
    }

    private void writeType(BackupWriter writer, String type, List<GroupId> groups, Optional<Contents> before)
            throws IOException {
        BackupWriter.Mark start = writer.mark();
        copierOf(type)
                .copy(
                        writer,
                        groups,
                        (group, needsSnapshot) -> plan.isPresent() && failed.containsKey(group.value())
                                ? Optional.of(failed.get(group.value()))
                                : writeIfPossible(writer, group, needsSnapshot, before))
                .forEach(failed::putIfAbsent);
        GroupId first = new GroupId(SliceOwners.firstGroupOf(type));
        Set<GroupId> earlier = plan.flatMap(PointPlan::previous)
                .map(point -> point.endings().keySet())
                .orElse(Set.of());
        if (failed.containsKey(first.value()) && earlier.contains(first) && !earlier.containsAll(groups)) {
            writer.truncateTo(start);
            groups.forEach(group -> failed.putIfAbsent(
                    group.value(), "Its type was split after the last copy of " + first + ", which cannot be copied."));
        }
    }

    private EntityTypeCopier copierOf(String type) {
        return new EntityTypeCopier(
                platform,
                type,
                request.actors().isEmpty(),
                () -> failed.containsKey(SliceOwners.firstGroupOf(type))
                        ? CompletableFuture.failedFuture(new IllegalStateException("It has no leader"))
                        : backupCluster.layoutOf(type).thenApply(this::noteMoves));
    }

    private Layout noteMoves(Layout layout) {
        if (!layout.ofMoves().isEmpty()) {
            hasSeenMove = true;
        }
        return layout;
    }

    /** Writes one group, or returns the reason why that is not possible. */
    private Optional<String> writeIfPossible(
            BackupWriter writer, GroupId group, boolean needsSnapshot, Optional<Contents> before) throws IOException {
        BackupWriter.Mark begin = writer.mark();
        try {
            write(writer, group, needsSnapshot, before);
            return Optional.empty();
        } catch (UnusableBackupException e) {
            writer.truncateTo(begin);
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Reads the base backup. An incremental backup refers to it by file name only, so that the folder can be moved. */
    private Contents earlier(Path since) throws IOException {
        Path folder = since.toAbsolutePath().normalize().getParent();
        if (!Objects.equals(folder, request.file().toAbsolutePath().normalize().getParent())) {
            throw new UnusableBackupException(request.file() + " cannot be incremental to " + since
                    + ": both files must be in the same folder, because a restore needs both.");
        }
        BackupChain.endingWith(since, baseFiles); // A backup on top of an incomplete chain could never be restored.
        return baseFiles.newest();
    }

    private void write(BackupWriter writer, GroupId group, boolean needsSnapshot, Optional<Contents> before)
            throws IOException {
        SnapshotPolicy policy = plan.map(point -> point.kind() == PointPlan.Kind.WITH_SNAPSHOTS
                        ? SnapshotPolicy.IF_NEWER
                        : SnapshotPolicy.IF_PURGED)
                .orElse(SnapshotPolicy.NEVER);
        write(writer, group, needsSnapshot, before.flatMap(contents -> contents.endingOf(group)), policy);
    }

    private void write(
            BackupWriter writer, GroupId group, boolean needsSnapshot, Optional<Ending> earlier, SnapshotPolicy policy)
            throws IOException {
        BackupWriter.Mark begin = writer.mark();
        SnapshotAndLogCopier copy =
                new SnapshotAndLogCopier(platform, backupCluster, group, request.timeout(), unresponsive);
        for (int attempt = 1; attempt <= SnapshotAndLogCopier.MAX_ATTEMPTS; attempt++) {
            BackupSourceSelector.Source source =
                    copy.source(needsSnapshot, attempt == 1 ? baseFiles.sourceOf(group) : Optional.empty());
            try {
                if (copy.write(writer, source, earlier, policy)) {
                    return;
                }
            } catch (UnusableBackupException e) { // The source has failed, and the next attempt takes another replica.
                if (attempt == SnapshotAndLogCopier.MAX_ATTEMPTS) {
                    throw e;
                }
            }
            writer.truncateTo(begin);
        }
        throw new UnusableBackupException("The log of " + group + " was compacted faster than it could be read, "
                + SnapshotAndLogCopier.MAX_ATTEMPTS
                + " times in a row. Run the backup closer to the nodes, or when the write load is lower.");
    }
}
