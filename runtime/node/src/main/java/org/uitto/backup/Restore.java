package org.uitto.backup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.store.DataAtRest;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.internal.SharedLogRecords;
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
        choice.requireFirstGroups(backup.last());
        choice.requireComplete(backup);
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
        new Restore(
                        onePart,
                        backup,
                        new RestoreChoice(
                                Map.of(RestoreChoice.ALL, all),
                                OptionalInt.empty(),
                                false,
                                node.getBoolean(BackupSettings.RESTORE_PARTIAL)))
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
        Set<GroupId> groups = membersByActor.keySet().stream()
                .filter(this::isRestoredHere)
                .map(GroupId::new)
                .collect(Collectors.toCollection(TreeSet::new));
        try {
            for (GroupId group : groups) {
                requireNoData(system, group);
            }
            ChainIndex index = new ChainIndex(groups);
            for (Path file : backup.files()) {
                index.add(file);
            }
            Map<GroupId, SnapshotManifest> manifests = new TreeMap<>();
            for (GroupId group : groups) {
                IndexedGroup found = index.find(group)
                        .orElseThrow(() -> new UnusableBackupException(
                                "The backups " + backup.files() + " lack the base of " + group + "."));
                writeGroup(system, found).ifPresent(manifest -> manifests.put(group, manifest));
            }
            for (GroupId group : groups) {
                recordIfShared(system, group);
            }
            if (!manifests.isEmpty()) {
                new SnapshotFileRestore(files.get()).restore(index, self, manifests);
            }
        } catch (IllegalStateException | CompletionException | StoreException | ConfigurationException e) {
            throw new UnusableBackupException("Cannot write the data of node " + self + ": " + e.getMessage(), e);
        }
    }

    /** Keeps this node from starting an empty group for a type of a shared log, whatever its settings and its release are. */
    private void recordIfShared(ActorSystem<?> system, GroupId group) {
        List<String> parts = backup.last().parts().get(group.value());
        if (parts != null) {
            write(system, group, done -> SharedLogRecords.setListed(self, group, true, done));
            parts.stream()
                    .map(GroupId::new)
                    .forEach(part -> write(
                            system, part, done -> SharedLogRecords.mark(LogStore.persistenceId(part, self, 1), done)));
        }
    }

    private static void write(
            ActorSystem<?> system,
            GroupId group,
            Function<CompletableFuture<Void>, org.apache.pekko.actor.Props> writer) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        ((ExtendedActorSystem) Adapter.toClassic(system)).systemActorOf(writer.apply(done), "uitto-restore-" + group);
        Platform.of(system).join(done);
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

    /** Returns the files that the group's snapshot owns, which have yet to be written. */
    private Optional<SnapshotManifest> writeGroup(ActorSystem<?> system, IndexedGroup group) throws IOException {
        GroupId id = group.header().group();
        Platform platform = Platform.of(system);
        RestoreWriter writer = new RestoreWriter(
                DataAtRest.open(system, id, self, platform::randomLong, DISK_TIMEOUT),
                self,
                Objects.requireNonNull(membersByActor.get(id.value())),
                (int) Math.min(1 << 30, node.getBytes("uitto.snapshot.part-bytes")),
                platform);
        writer.addFormerConfiguration(group.configurations().getFirst());
        group.snapshot().ifPresent(writer::snapshot);
        group.readSnapshot(writer::chunk);
        writer.endOfSnapshot();
        group.configurations().forEach(writer::addFormerConfiguration);
        group.readEntries(writer::entries);
        if (group.hasHistory()) {
            group.readHistory(new HistoryRestore(system, id, self, DISK_TIMEOUT)::add);
        }
        writer.finish(choice.skipped());
        return writer.manifest();
    }
}
