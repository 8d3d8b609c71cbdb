package org.uitto.backup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.DataAtRest;
import org.uitto.platform.Platform;
import org.uitto.settings.DatabaseSettings;
import org.uitto.settings.NodeConfig;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreSettings;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Bootstraps a new cluster from a backup. The data is restored on the first node; the others start empty and replicate
 * it from there. The number, names and addresses of the nodes may differ from those of the original cluster.
 */
public final class Restore {
    private static final Duration DISK_TIMEOUT = Duration.ofMinutes(2);

    private final Config node;
    private final BackupChain backup;
    private final NodeId self;
    private final RestoreChoice choice;

    /** The members of each actor. An actor is restored on its first member in name order. */
    private final Map<String, SortedMap<NodeId, Member>> membersByActor;

    private Restore(Config node, BackupChain backup, RestoreChoice choice) throws UnusableBackupException {
        this.node = node;
        this.backup = backup;
        this.choice = choice;
        choice.requireFirstGroups(backup.summaries().get(backup.summaries().size() - 1));
        SortedMap<NodeId, Member> members = members(node.getObject("uitto.members"));
        String name = node.getString("uitto.node");
        if (name.isEmpty() || members.isEmpty()) {
            throw new UnusableBackupException(
                    "The configuration does not set the initial members (uitto.members) or this node's name (uitto.node). Use the configuration of a node of the new cluster, such as config/node-a.conf.");
        }
        this.self = new NodeId(name);
        this.membersByActor = choice.membersIn(backup, members);
        if (!membersByActor.isEmpty() && membersByActor.keySet().stream().noneMatch(this::isRestoredHere)) {
            throw new UnusableBackupException(
                    "A backup must be restored on the cluster's first node in name order, which is "
                            + membersByActor.values().iterator().next().firstKey() + ": restore it there. Start " + self
                            + " empty; it replicates the data from the others.");
        }
    }

    private boolean isRestoredHere(String actor) {
        return Objects.requireNonNull(membersByActor.get(actor)).firstKey().equals(self);
    }

    private static SortedMap<NodeId, Member> members(ConfigObject settings) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        settings.forEach((id, address) -> members.put(new NodeId(id), Member.at(String.valueOf(address.unwrapped()))));
        return members;
    }

    /**
     * Restores the backup on the cluster's first node, which must be stopped and have no data. Blocks until the data is
     * durable.
     *
     * @param node the complete configuration of that node
     * @param backup the result of {@link BackupChain#endingWith}
     * @throws UnusableBackupException if the backup cannot be restored there; nothing has changed then, except for what
     *     was already written to a database
     */
    public static Restored to(Config node, BackupChain backup) throws IOException {
        return to(node, backup, RestoreChoice.USUAL);
    }

    /**
     * Restores the backup with the given options. An actor with its own member list is restored on the first of those
     * members.
     */
    public static Restored to(Config node, BackupChain backup, RestoreChoice choice) throws IOException {
        return new Restore(NodeConfig.complete(node), backup, choice).run();
    }

    /**
     * Writes the data through the journal and the snapshot store of {@code system}. For the simulation only.
     *
     * @hidden
     */
    @InternalApi
    public static void through(ActorSystem<?> system, Config node, BackupChain backup) throws IOException {
        through(system, node, backup, SnapshotDisk.none().files());
    }

    /**
     * Also writes the files of snapshots, to {@code files}. For the simulation only.
     *
     * @hidden
     */
    @InternalApi
    public static void through(ActorSystem<?> system, Config node, BackupChain backup, Supplier<StoreFiles> files)
            throws IOException {
        // A snapshot of several parts would block the simulation's only thread until the storage has taken the first.
        Config onePart =
                ConfigFactory.parseString("uitto.snapshot.part-bytes = 64 MiB").withFallback(node);
        Set<String> all = node.getObject("uitto.members").keySet();
        new Restore(onePart, backup, new RestoreChoice(Map.of(RestoreChoice.ALL, all), OptionalInt.empty()))
                .write(system, files);
    }

    private Restored run() throws IOException {
        NodeFolders folders = new NodeFolders(node);
        folders.prepare();
        try {
            write(folders);
            folders.finish();
        } catch (IOException | RuntimeException e) {
            folders.abort();
            throw e;
        }
        Map<String, String> elsewhere = new TreeMap<>();
        membersByActor.forEach((actor, actorMembers) -> {
            if (!isRestoredHere(actor)) {
                elsewhere.put(actor, actorMembers.firstKey().value());
            }
        });
        return new Restored(
                self.value(),
                membersByActor.keySet().stream().filter(this::isRestoredHere).toList(),
                elsewhere,
                folders.paths());
    }

    private void write(NodeFolders folders) throws IOException {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto-restore", settings(folders));
        try {
            write(system, () -> StoreSettings.of(node).checkpoints());
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private void write(ActorSystem<?> system, Supplier<StoreFiles> files) throws IOException {
        RestoringVisitor visitor = new RestoringVisitor(system);
        try {
            Map<String, Integer> fullBackupIndexes = new HashMap<>(backup.fullBackupIndexes());
            fullBackupIndexes.keySet().removeIf(actor -> !isRestoredHere(actor));
            for (String actor : fullBackupIndexes.keySet()) {
                requireNoData(system, new GroupId(actor));
            }
            for (int fileIndex = 0; fileIndex < backup.files().size(); fileIndex++) {
                visitor.begin(fullBackupIndexes, fileIndex);
                BackupReader.read(backup.files().get(fileIndex), visitor);
            }
            if (!visitor.manifests.isEmpty()) {
                new SnapshotFileRestore(files.get()).restore(backup, self, visitor.manifests);
            }
        } catch (IllegalStateException | CompletionException | StoreException | ConfigurationException e) {
            throw new UnusableBackupException("Cannot write the data of node " + self + ": " + e.getMessage(), e);
        }
    }

    /** Checks for existing data before anything is written, because it may belong to a running node. */
    private void requireNoData(ActorSystem<?> system, GroupId group) throws UnusableBackupException {
        if (DataAtRest.isThere(system, group, self, DISK_TIMEOUT)) {
            throw new UnusableBackupException("Cannot restore to node " + self + ": journal "
                    + node.getString("uitto.log.journal") + " has or had data of " + group
                    + ". A backup can only be restored to a new node: use the configuration of the new cluster,"
                    + " with an empty database.");
        }
    }

    /** Returns the node's storage settings only, so that the application's classes need not be on the class path. */
    private Config settings(NodeFolders folders) {
        Config limits = node.getConfig("uitto.kryo.limits").atPath("uitto.kryo.limits");
        Config corrections = DatabaseSettings.corrections(
                node, List.of(node.getString("uitto.log.journal"), node.getString("uitto.log.snapshot-store")));
        return ConfigFactory.parseString("pekko { actor.provider = local, coordinated-shutdown.exit-jvm = off }")
                .withFallback(folders.settings())
                .withFallback(corrections)
                .withFallback(limits)
                .withFallback(node.withoutPath("uitto.kryo")
                        .withoutPath("pekko.actor")
                        .withoutPath("pekko.extensions")
                        .withoutPath("pekko.library-extensions"))
                .withFallback(ConfigFactory.defaultReference());
    }

    /** Restores the required groups from each file of the chain. */
    private final class RestoringVisitor implements BackupReader.Visitor {
        private final ActorSystem<?> system;
        private final Map<GroupId, RestoreWriter> writers = new HashMap<>();
        private final Map<GroupId, SnapshotManifest> manifests = new TreeMap<>();
        private Map<String, Integer> fullBackupIndexes = Collections.emptyMap();
        private int fileIndex;
        private @Nullable GroupId group;
        private @Nullable RestoreWriter writer;
        private @Nullable HistoryRestore history;

        RestoringVisitor(ActorSystem<?> system) {
            this.system = system;
        }

        void begin(Map<String, Integer> indexes, int fileNumber) {
            fullBackupIndexes = indexes;
            fileIndex = fileNumber;
        }

        @Override
        public void group(GroupSectionHeader label) throws UnusableBackupException {
            Integer begin = fullBackupIndexes.get(label.group().value());
            group = label.group();
            history = null;
            writer = begin == null || begin > fileIndex ? null : writers.get(label.group());
            if (begin != null && begin == fileIndex) {
                DataAtRest data =
                        DataAtRest.open(system, label.group(), self, Platform.of(system)::randomLong, DISK_TIMEOUT);
                writer = new RestoreWriter(
                        data,
                        self,
                        Objects.requireNonNull(membersByActor.get(label.group().value())),
                        (int) Math.min(1 << 30, node.getBytes("uitto.snapshot.part-bytes")),
                        Platform.of(system));
                writers.put(label.group(), writer);
            }
            if (writer != null) {
                writer.addFormerConfiguration(label.configuration());
            }
        }

        @Override
        public void snapshot(SnapshotInfo info) {
            if (writer != null) {
                writer.snapshot(info);
            }
        }

        @Override
        public void entries(List<EntryBatch> batches) {
            if (writer != null) {
                writer.entries(batches);
            }
        }

        @Override
        public void chunk(byte[] bytes) {
            if (writer != null) {
                writer.chunk(bytes);
            }
        }

        @Override
        public void history(EventPage page) {
            if (writer != null && group != null) {
                if (history == null) {
                    history = new HistoryRestore(system, group, self, DISK_TIMEOUT);
                }
                history.add(page);
            }
        }

        @Override
        public void endOfGroup(LogPosition last) {
            if (writer != null && group != null) {
                writer.endOfFile();
                finishIfComplete(group, writer, last);
            }
        }

        @Override
        public void tail(GroupSectionHeader header, List<EntryBatch> batches) {
            RestoreWriter earlier = writers.get(header.group());
            if (earlier != null && !batches.isEmpty()) {
                earlier.addFormerConfiguration(header.configuration());
                earlier.entries(batches);
                earlier.endOfFile();
                finishIfComplete(
                        header.group(), earlier, batches.get(batches.size() - 1).last());
            }
        }

        private void finishIfComplete(GroupId id, RestoreWriter written, LogPosition last) {
            if (fileIndex == backup.files().size() - 1
                    && backup.newest().stream()
                            .anyMatch(newest -> newest.name().equals(id.value())
                                    && newest.last().equals(last))) {
                written.finish(choice.skipped());
                writers.remove(id);
                written.manifest().ifPresent(manifest -> manifests.put(id, manifest));
            }
        }
    }
}
