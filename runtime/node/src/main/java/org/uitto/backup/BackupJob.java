package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.BackupSummary.Contents;
import org.uitto.backup.EntityLayoutReader.Layout;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.platform.Platform;

/** Writes one backup to a file, one group at a time. Blocks its thread. */
final class BackupJob {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_FILE_ATTEMPTS = 3;

    private final BackupCluster backupCluster;
    private final ActorSystem<?> system;
    private final Platform platform;
    private final Backups.Wanted request;
    private final ChainFiles baseFiles;
    private final Set<String> fullInstead = new LinkedHashSet<>();
    private final Map<String, String> failed = new TreeMap<>();
    private final Set<String> unresponsive = new TreeSet<>();

    private Optional<Continuation> continuation = Optional.empty();
    private ConsistentCut.Span cutSpan = new ConsistentCut.Span(0, 0);

    /**
     * The plan of a restore point, which has all groups and one cut.
     *
     * @param before the previous point, which even a full backup names, so that its loss is noticed
     * @param previous its contents, unless it is unreadable
     * @param isIncremental false if every group is to be copied with its snapshot
     * @param busy the groups whose logs are followed until {@code dueNanos}, the earliest time of the cut
     * @param check throws if the backup must stop
     */
    record Continuation(
            Optional<BackupLabel.Before> before,
            Optional<Contents> previous,
            boolean isIncremental,
            long dueNanos,
            Set<String> busy,
            Omission omission,
            BackupWriter.TailSource check) {}

    /** Decides about an actor or entity type that earlier points have, but no node hosts. */
    interface Omission {
        /**
         * Returns whether the point lacks it, or false if it has ceased to exist. Throws if no point should be made yet.
         *
         * @param isNew whether the previous point has it
         */
        boolean isOmitted(GroupId group, boolean isNew) throws IOException;
    }

    record Result(Contents contents, ConsistentCut.Span cut) {}

    BackupJob(ActorSystem<?> system, BackupCluster backupCluster, Backups.Wanted request) {
        this(system, Platform.of(system), backupCluster, request, new ChainFiles());
    }

    /** @param baseFiles the snapshot files that need not be copied again */
    BackupJob(
            ActorSystem<?> system,
            Platform platform,
            BackupCluster backupCluster,
            Backups.Wanted request,
            ChainFiles baseFiles) {
        this.baseFiles = baseFiles;
        this.system = system;
        this.platform = platform;
        this.backupCluster = backupCluster;
        this.request = request;
    }

    BackupReport run() throws IOException {
        Path file = request.file();
        Collection<GroupId> groups = groups();
        String clusterName = clusterName(groups);
        Optional<Contents> before = request.since().isPresent()
                ? Optional.of(earlier(request.since().get(), clusterName))
                : Optional.empty();
        BackupLabel label = label(
                clusterName,
                before.map(earlier -> new BackupLabel.Before(
                        earlier.summary().label().id(),
                        Objects.requireNonNull(request.since().get().getFileName())
                                .toString())));

        try (BackupWriter writer = BackupWriter.create(file, label)) {
            writeGroupsAndFiles(writer, groups, before);
            if (writer.mark().groups() == 0) {
                throw new UnusableBackupException(
                        failed.isEmpty()
                                ? groups + " own no slices: their splits were cancelled."
                                : String.join(" ", new LinkedHashSet<>(failed.values())));
            }
            fullInstead.removeAll(failed.keySet());
            BackupSummary summary = writer.finish(failed.keySet()).summary();
            unresponsive.removeAll(platform.join(backupCluster.forgotten(Set.copyOf(unresponsive), request.timeout())));
            return new BackupReport(file, Files.size(file), summary, List.copyOf(fullInstead), failed, unresponsive);
        }
    }

    /** Writes a restore point. Fails unless every hosted group can be copied. */
    Result run(Continuation plan) throws IOException {
        continuation = Optional.of(plan);
        Collection<GroupId> groups = groups();
        Set<String> omitted =
                plan.previous().isPresent() ? omitted(plan.previous().get(), groups, plan.omission()) : Set.of();
        try (BackupWriter writer = BackupWriter.create(request.file(), label(clusterName(groups), plan.before()))) {
            writeGroupsAndFiles(writer, groups, plan.previous().filter(any -> plan.isIncremental()));
            return new Result(writer.finish(omitted), cutSpan);
        }
    }

    private BackupLabel label(String clusterName, Optional<BackupLabel.Before> before) {
        long id = platform.randomLong() | 1; // Never 0.
        return new BackupLabel(id, clusterName, Instant.ofEpochMilli(platform.currentTimeMillis()), before);
    }

    private Set<String> omitted(Contents previous, Collection<GroupId> hosted, Omission omission) throws IOException {
        Set<GroupId> absent = new TreeSet<>(previous.endings().keySet());
        previous.summary().missing().forEach(name -> absent.add(new GroupId(name)));
        absent.removeIf(group -> hosted.contains(group) || ownsNoSlices(group, hosted));
        Set<String> omitted = new TreeSet<>();
        for (GroupId group : absent) {
            boolean isNew = previous.endingOf(group).isPresent();
            if ((isNew
                            && !platform.join(backupCluster.forgotten(Set.copyOf(unresponsive), request.timeout()))
                                    .containsAll(unresponsive))
                    || hosted.stream()
                            .map(SliceOwners::firstGroupOf)
                            .anyMatch(SliceOwners.firstGroupOf(group)::equals)) {
                throw new UnusableBackupException("No responding node hosts " + group + ". See \"status\".");
            } else if (omission.isOmitted(group, isNew)) {
                omitted.add(group.value());
            }
        }
        return omitted;
    }

    /** Starts over if a node fails while its files are being copied, because no other node has the same snapshot, or if the cut fails. */
    private void writeGroupsAndFiles(BackupWriter writer, Collection<GroupId> groups, Optional<Contents> before)
            throws IOException {
        SnapshotFileCopier files = new SnapshotFileCopier(platform, backupCluster, request.timeout(), baseFiles);
        BackupWriter.Mark start = writer.mark();
        Cancellable renewal = files.renewLeases(system, writer);
        try {
            for (int attempt = 1; ; attempt++) {
                before.filter(any -> continuation.isEmpty()).ifPresent(earlier -> reportMissingGroups(earlier, groups));
                try {
                    writeConsistently(writer, groups, before);
                    // An entity type's layout also names groups that no node has reported.
                    writer.ends().keySet().forEach(group -> failed.remove(group.value()));
                    fullInstead.removeAll(files.copyAll(writer));
                    return;
                } catch (UnusableBackupException e) {
                    if (attempt == MAX_FILE_ATTEMPTS) {
                        throw e;
                    }
                    writer.truncateTo(start);
                    failed.clear();
                    fullInstead.clear();
                }
            }
        } finally {
            renewal.cancel();
        }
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

    /** Reports groups that have disappeared since the base backup, if all groups were requested. */
    private void reportMissingGroups(Contents earlier, Collection<GroupId> groups) {
        if (request.actors().isEmpty()) {
            earlier.endings().keySet().stream()
                    .filter(group -> !groups.contains(group) && !ownsNoSlices(group, groups))
                    .forEach(group -> failed.put(
                            group.value(), "The base backup contains this group, but no responding node hosts it."));
        }
    }

    /** Returns whether the layout of its entity type confirms that {@code group} is not needed, as after a restore that has undone a split. */
    private boolean ownsNoSlices(GroupId group, Collection<GroupId> hosted) {
        try {
            return SliceOwners.typeOf(group.value())
                    .filter(type -> hosted.contains(new GroupId(SliceOwners.firstGroupOf(type))))
                    .map(type -> platform.join(backupCluster.layoutOf(type)))
                    .filter(layout -> layout.withoutSlices().contains(group.value()))
                    .isPresent();
        } catch (CompletionException layoutUnavailable) {
            return false;
        }
    }

    private void writeConsistently(BackupWriter writer, Collection<GroupId> groups, Optional<Contents> before)
            throws IOException {
        Optional<ConsistentCut> cut = backupCluster
                .relays()
                .map(relays -> new ConsistentCut(
                        platform,
                        backupCluster,
                        relays,
                        writer,
                        request.timeout(),
                        unresponsive,
                        continuation.isPresent()));
        BackupWriter.TailSource check = continuation.map(Continuation::check).orElse(() -> {});
        try {
            cut.ifPresent(pending -> writer.pollBeforeEachRecord(() -> {
                check.poll();
                pending.follow(groups);
            }));
            writeAll(writer, groups, before);
            if (continuation.isPresent()) {
                if (!failed.isEmpty()) { // Another attempt would only wait for the same groups.
                    throw new IOException(String.join(" ", new LinkedHashSet<>(failed.values())));
                }
                cut.orElseThrow()
                        .followUntil(
                                continuation.get().dueNanos(),
                                continuation.get().busy(),
                                check);
            }
            if (cut.isPresent()) {
                cut.get().complete(() -> writeNewGroups(writer, before));
                cutSpan = cut.get().span();
            }
        } finally {
            writer.pollBeforeEachRecord(check);
        }
    }

    /** Implements {@link ConsistentCut.NewGroups}. */
    private Object writeNewGroups(BackupWriter writer, Optional<Contents> before) throws IOException {
        Map<String, Layout> layouts = new TreeMap<>();
        Set<GroupId> all = new TreeSet<>(writer.ends().keySet());
        if (request.actors().isEmpty()) {
            all.addAll(discover(platform, backupCluster, request.timeout(), unresponsive)
                    .groups());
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
    private void writeAll(BackupWriter writer, Collection<GroupId> groups, Optional<Contents> before)
            throws IOException {
        Map<String, List<GroupId>> byEntityType = new TreeMap<>();
        for (GroupId group : groups) {
            Optional<String> type = SliceOwners.typeOf(group.value());
            if (type.isPresent()) {
                byEntityType
                        .computeIfAbsent(type.get(), added -> new ArrayList<>())
                        .add(group);
            } else {
                writeIfPossible(writer, group, false, before).ifPresent(reason -> failed.put(group.value(), reason));
            }
        }
        for (Map.Entry<String, List<GroupId>> type : byEntityType.entrySet()) {
            failed.putAll(copierOf(type.getKey())
                    .copy(
                            writer,
                            type.getValue(),
                            (group, needsSnapshot) -> writeIfPossible(writer, group, needsSnapshot, before)));
        }
    }

    private EntityTypeCopier copierOf(String type) {
        return new EntityTypeCopier(platform, type, request.actors().isEmpty(), () -> backupCluster.layoutOf(type));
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
    private Contents earlier(Path since, String clusterName) throws IOException {
        Path folder = since.toAbsolutePath().normalize().getParent();
        if (!Objects.equals(folder, request.file().toAbsolutePath().normalize().getParent())) {
            throw new UnusableBackupException(request.file() + " cannot be incremental to " + since
                    + ": both files must be in the same folder, because a restore needs both.");
        }
        BackupChain.endingWith(since, baseFiles); // A backup on top of an incomplete chain could never be restored.
        Contents earlier = baseFiles.newest();
        if (!earlier.summary().label().cluster().equals(clusterName)) {
            throw new UnusableBackupException(since + " is a backup of cluster \""
                    + earlier.summary().label().cluster() + "\", but this cluster is \"" + clusterName
                    + "\" (uitto.cluster). Create a full backup instead.");
        }
        return earlier;
    }

    private Collection<GroupId> groups() throws IOException {
        Discovery found = found();
        Collection<GroupId> present = found.groups();
        unresponsive.addAll(found.silent());
        if (present.isEmpty()) {
            throw new UnusableBackupException(
                    "No node at any of " + backupCluster.contacts()
                            + " reported a replicated actor within "
                            + backupCluster.discoveryTimeout().toMillis()
                            + " ms (uitto.proxy.give-up-after). Are they up, and is uitto.system-name the name of their actor system?");
        }
        TreeSet<GroupId> groups = new TreeSet<>();
        request.actors().forEach(name -> groups.add(new GroupId(name)));
        groups.removeAll(present);
        if (!groups.isEmpty()) {
            throw new UnusableBackupException(
                    "No node hosts " + groups + ", or not all initial members do yet. Known groups: " + present + ".");
        }
        request.actors().forEach(name -> groups.add(new GroupId(name)));
        return groups.isEmpty() ? present : groups;
    }

    /** Retries until some node reports a group, or until the command timeout has passed. */
    private Discovery found() {
        long startNanos = platform.nanoTime();
        Discovery found = discover(platform, backupCluster, request.timeout(), Set.of());
        while (found.groups().isEmpty()
                && platform.nanoTime() - startNanos
                        < backupCluster.discoveryTimeout().toNanos()) {
            platform.sleep(RETRY_INTERVAL);
            found = discover(platform, backupCluster, request.timeout(), Set.of());
        }
        return found;
    }

    private void write(BackupWriter writer, GroupId group, boolean needsSnapshot, Optional<Contents> before)
            throws IOException {
        Optional<BackupSummary.Ending> earlier = before.flatMap(contents -> contents.endingOf(group));
        BackupWriter.Mark begin = writer.mark();
        SnapshotAndLogCopier copy =
                new SnapshotAndLogCopier(platform, backupCluster, group, request.timeout(), unresponsive);
        for (int attempt = 1; ; attempt++) {
            BackupSourceSelector.Source source =
                    copy.source(needsSnapshot, attempt == 1 ? baseFiles.sourceOf(group) : Optional.empty());
            boolean isIncremental = earlier.isPresent()
                    && copy.reachesBackTo(
                            source, earlier.get().last(), earlier.get().configuration());
            LogPosition after = isIncremental ? earlier.orElseThrow().last() : LogPosition.ZERO;
            if (tryWrite(copy, writer, source, after, attempt)) {
                if (earlier.isPresent() && !isIncremental) {
                    fullInstead.add(group.value());
                }
                return;
            }
            writer.truncateTo(begin);
            if (attempt == SnapshotAndLogCopier.MAX_ATTEMPTS) {
                throw new UnusableBackupException(
                        "The log of " + group + " was compacted faster than it could be read, " + attempt
                                + " times in a row. Run the backup closer to the nodes, or when the write load is lower.");
            }
        }
    }

    /** Attempts the copy. If the source has failed, returns false so that the caller retries with another replica. */
    private static boolean tryWrite(
            SnapshotAndLogCopier copy,
            BackupWriter writer,
            BackupSourceSelector.Source source,
            LogPosition after,
            int attempt)
            throws IOException {
        try {
            return copy.write(writer, source, after);
        } catch (UnusableBackupException e) {
            if (attempt == SnapshotAndLogCopier.MAX_ATTEMPTS) {
                throw e;
            }
            return false;
        }
    }

    /**
     * The result of discovering the cluster's groups.
     *
     * @param groups the groups that any responding node has a replica of
     * @param silent the addresses of members that did not reply
     */
    private record Discovery(SortedSet<GroupId> groups, SortedSet<String> silent) {}

    /**
     * Discovers all groups. Follows the member lists from node to node, because each group may have different members.
     */
    private static Discovery discover(Platform platform, BackupCluster cluster, Duration timeout, Set<String> skipped) {
        Discovery found = new Discovery(new TreeSet<>(), new TreeSet<>());
        Set<String> asked = new HashSet<>(skipped);
        Set<String> next = new TreeSet<>(cluster.contacts());
        next.removeAll(skipped);
        while (!next.isEmpty()) {
            Map<String, CompletableFuture<Optional<Map<GroupId, Set<String>>>>> replies = new TreeMap<>();
            next.forEach(contact -> replies.put(
                    contact,
                    cluster.groups(contact, timeout)
                            .handle((groups, failure) -> Optional.ofNullable(groups))
                            .toCompletableFuture()));
            asked.addAll(next);
            next.clear();
            replies.forEach((contact, reply) -> platform.join(reply)
                    .ifPresentOrElse(
                            groups -> groups.forEach((group, members) -> {
                                found.groups().add(group);
                                next.addAll(members);
                            }),
                            () -> found.silent().add(contact)));
            next.removeAll(asked);
        }
        return found;
    }
}
