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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.store.DataAtRest;
import org.uitto.platform.Platform;
import org.uitto.settings.DatabaseSettings;

/**
 * Begins another cluster with a backup: the first of its nodes gets the data, and the others, which start with nothing, get them from it. The
 * nodes may have other names and addresses than those of the backup, and there may be more of them or fewer.
 */
public final class Restore {
    private static final Duration PATIENCE_WITH_DISK = Duration.ofMinutes(2);

    private final Config node;
    private final BackupChain backup;
    private final NodeId self;
    private final RestoreChoice choice;

    /** Who is to have each actor; it begins on the first of them by name. */
    private final Map<String, SortedMap<NodeId, Member>> homes;

    private Restore(Config node, BackupChain backup, RestoreChoice choice) throws UnusableBackupException {
        this.node = node;
        this.backup = backup;
        this.choice = choice;
        SortedMap<NodeId, Member> members = members(node.getObject("uitto.members"));
        String name = node.getString("uitto.node");
        if (name.isEmpty() || members.isEmpty()) {
            throw new UnusableBackupException(
                    "The settings name no first members (uitto.members), or not which of them this"
                            + " node is (uitto.node). Take those of a node of the new cluster, such as config/node-a.conf.");
        }
        this.self = new NodeId(name);
        this.homes = choice.membersIn(backup, members);
        if (!homes.isEmpty() && homes.keySet().stream().noneMatch(this::beginsHere)) {
            throw new UnusableBackupException("A cluster begins with a backup on its first node by name, which is "
                    + homes.values().iterator().next().firstKey() + ": restore it there. Start " + self
                    + " with nothing; it gets all from the others.");
        }
    }

    private boolean beginsHere(String actor) {
        return Objects.requireNonNull(homes.get(actor)).firstKey().equals(self);
    }

    private static SortedMap<NodeId, Member> members(ConfigObject settings) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        settings.forEach((id, contact) -> members.put(new NodeId(id), Member.at(String.valueOf(contact.unwrapped()))));
        return members;
    }

    /**
     * Writes the data of the cluster's first node, which must have none and be stopped. Blocks until all is on the disk.
     *
     * @param node all settings of that node
     * @param backup from {@link BackupChain#endingWith}
     * @throws UnusableBackupException if it can't be done there; nothing has changed then, but what a database may have been given
     */
    public static Restored to(Config node, BackupChain backup) throws IOException {
        return to(node, backup, RestoreChoice.USUAL);
    }

    /** The same with what is to be otherwise than usual. Actors with members of their own begin on the first of these. */
    public static Restored to(Config node, BackupChain backup, RestoreChoice choice) throws IOException {
        return new Restore(node, backup, choice).run();
    }

    /** Writes the data through the journal and the snapshot store of {@code system}. For the simulation only. */
    @InternalApi
    public static void through(ActorSystem<?> system, Config node, BackupChain backup) throws IOException {
        new Restore(node, backup, RestoreChoice.USUAL).write(system);
    }

    private Restored run() throws IOException {
        NodeFolders folders = new NodeFolders(node);
        folders.prepare();
        try {
            write(folders);
            folders.finish();
        } catch (IOException | RuntimeException e) {
            folders.giveUp();
            throw e;
        }
        Map<String, String> elsewhere = new TreeMap<>();
        homes.forEach((actor, home) -> {
            if (!beginsHere(actor)) {
                elsewhere.put(actor, home.firstKey().value());
            }
        });
        return new Restored(
                self.value(), homes.keySet().stream().filter(this::beginsHere).toList(), elsewhere, folders.paths());
    }

    private void write(NodeFolders folders) throws IOException {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto-restore", settings(folders));
        try {
            write(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private void write(ActorSystem<?> system) throws IOException {
        Writing writing = new Writing(system);
        try {
            Map<String, Integer> begins = new HashMap<>(backup.begins());
            begins.keySet().removeIf(actor -> !beginsHere(actor));
            for (String actor : begins.keySet()) {
                requireNothing(system, new GroupId(actor));
            }
            for (int at = 0; at < backup.files().size(); at++) {
                writing.begin(begins, at);
                BackupReader.read(backup.files().get(at), writing);
            }
        } catch (IllegalStateException | CompletionException e) {
            throw new UnusableBackupException("The data of node " + self + " can't be written: " + e.getMessage(), e);
        }
    }

    /** Looks before anything is written: the data may be those of a node that runs. */
    private void requireNothing(ActorSystem<?> system, GroupId group) throws UnusableBackupException {
        if (DataAtRest.isThere(system, group, self, PATIENCE_WITH_DISK)) {
            throw new UnusableBackupException("Node " + self + " has data of " + group + " in "
                    + node.getString("uitto.log.journal")
                    + ", or had some, and a backup is restored to a new node only."
                    + " Are these the settings of the new cluster? Name another database there.");
        }
    }

    /** Those of the node as far as they say where and how data are kept. The application's own classes need not be here. */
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

    /** Takes of each file what is needed of it. */
    private final class Writing implements BackupReader.Visitor {
        private final ActorSystem<?> system;
        private final Map<GroupId, RestoreWriter> seeds = new HashMap<>();
        private Map<String, Integer> begins = Collections.emptyMap();
        private int at;
        private @Nullable GroupId group;
        private @Nullable RestoreWriter seed;
        private @Nullable HistoryRestore history;

        Writing(ActorSystem<?> system) {
            this.system = system;
        }

        void begin(Map<String, Integer> beginsOfGroups, int fileNumber) {
            begins = beginsOfGroups;
            at = fileNumber;
        }

        @Override
        public void group(GroupLabel label) throws UnusableBackupException {
            Integer begin = begins.get(label.group().value());
            group = label.group();
            history = null;
            seed = begin == null || begin > at ? null : seeds.get(label.group());
            if (begin != null && begin == at) {
                DataAtRest data = DataAtRest.open(
                        system, label.group(), self, Platform.of(system)::randomLong, PATIENCE_WITH_DISK);
                seed = new RestoreWriter(
                        data,
                        self,
                        Objects.requireNonNull(homes.get(label.group().value())),
                        (int) Math.min(1 << 30, node.getBytes("uitto.snapshot.part-bytes")),
                        Platform.of(system));
                seeds.put(label.group(), seed);
            }
            if (seed != null) {
                seed.former(label.configuration());
            }
        }

        @Override
        public void snapshot(SnapshotInfo info) {
            if (seed != null) {
                seed.snapshot(info);
            }
        }

        @Override
        public void entries(List<EntryBatch> batches) {
            if (seed != null) {
                seed.entries(batches);
            }
        }

        @Override
        public void piece(byte[] bytes) {
            if (seed != null) {
                seed.piece(bytes);
            }
        }

        @Override
        public void history(EventPage page) {
            if (seed != null && group != null) {
                if (history == null) {
                    history = new HistoryRestore(system, group, self, PATIENCE_WITH_DISK);
                }
                history.add(page);
            }
        }

        @Override
        public void endOfGroup(LogPosition last) {
            if (seed != null) {
                seed.endOfFile();
                if (at == backup.files().size() - 1 && group != null) {
                    seed.finish(choice.skipped());
                    seeds.remove(group);
                }
            }
        }
    }
}
