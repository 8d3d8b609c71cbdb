package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.log.ProtocolVersion.PRESENT;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.journal.JournalAccess;
import org.uitto.log.MembershipChange;
import org.uitto.node.internal.ArteryRemoting;

/** Tests the protocol version that new groups of real nodes start with. */
@Tag("thorough")
class InitialVersionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PINNED = "uitto.raft.initial-protocol-version = 8\n";

    private LoopbackCluster cluster = clusterOf("a");

    @TempDir
    private Path folder = Path.of("");

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(
                ConfigFactory.parseString(LargeValueStore.REGISTRATIONS
                        + "\nuitto.raft.bootstrap-delay = 100 ms, uitto.proxy.give-up-after = 60 s"),
                nodes);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String disk(String name) {
        return """
                uitto.log { journal = "uitto.journal", snapshot-store = "uitto.snapshot-store" }
                uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%1$s/snapshots"
                """.formatted(folder.resolve(name));
    }

    private void restart(String node, String settings) {
        cluster.stop(node);
        Raft.get(cluster.startNode(node, settings));
    }

    /** Starts a group on {@code nodes}, and returns its version after its first command. */
    private int start(String group, String... nodes) {
        for (String node : nodes) {
            Raft.get(cluster.system(node))
                    .start(ReplicatedActor.of(group, Counter::new).withInitialMembers(nodes));
        }
        LoopbackCluster.increment(cluster.system(nodes[0]), group, 1);
        return Raft.get(cluster.system(nodes[0]))
                .operations()
                .status(group, cluster.contact(nodes[0]), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group()
                .configuration()
                .version();
    }

    @Test
    void aNewClusterAndItsLaterGroupsUseTheNewestVersion() {
        restart("a", disk("a"));
        assertEquals(PRESENT, start("first", "a"));

        restart("a", disk("a"));
        assertEquals(PRESENT, start("second", "a"));
    }

    @Test
    void aNewGroupFollowsItsClusterBeforeAndAfterAnUpgrade() {
        restart("a", PINNED + disk("a"));
        assertEquals(8, start("first", "a"));

        restart("a", disk("a"));
        assertEquals(8, start("before", "a"));

        Raft.get(cluster.system("a"))
                .operations()
                .changeMembers("before", MembershipChange.NONE.agreeingOn(PRESENT), TIMEOUT)
                .toCompletableFuture()
                .join();
        assertEquals(PRESENT, start("after", "a"));
    }

    @Test
    void aNodeWithALostDiskLearnsTheVersionFromANodeThatRunsNoGroup() {
        cluster = clusterOf("a", "b");
        restart("a", disk("a"));
        restart("b", PINNED + disk("b"));
        assertEquals(8, start("first", "a", "b"), "one pinned member is enough");

        restart("a", disk("a"));
        restart("b", disk("empty"));

        assertEquals(8, start("second", "b"));
    }

    /** Like the data of an earlier release, restored data has logs but no record of the cluster's version. */
    @Test
    void logsWithoutARecordAreNotTakenForANewCluster() throws Exception {
        restart("a", PINNED + disk("a"));
        start("first", "a");
        Path backup = folder.resolve("backup");
        Raft.get(cluster.system("a"))
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), backup, Optional.empty(), TIMEOUT))
                .toCompletableFuture()
                .join();
        cluster.stop("a");

        Restore.to(cluster.settingsOf("a", disk("restored")), BackupChain.endingWith(backup));
        restart("a", disk("restored"));

        assertEquals(8, start("early", "a"));
        assertEquals(8, start("first", "a"));
        assertEquals(8, start("late", "a"));
    }

    @Test
    void theFirstCommandsOfANewClusterMayBeLarge() {
        cluster = clusterOf("a", "b", "c");
        String value = "x".repeat(200_000);
        List<CompletionStage<Integer>> replies = new ArrayList<>();
        for (String node : List.of("a", "b", "c")) {
            ActorSystem<Void> system = cluster.startNode(node, disk(node));
            replies.add(AskPattern.<LargeValueStore.Command, Integer>ask(
                    Raft.get(system).start(ReplicatedActor.of("store", LargeValueStore::new)),
                    replyTo -> new LargeValueStore.Put(node, value, replyTo),
                    TIMEOUT,
                    system.scheduler()));
        }

        replies.forEach(reply ->
                assertEquals(value.length(), reply.toCompletableFuture().join()));
    }

    /** An earlier release may use the disk next, and would not update the record. */
    @Test
    void aNodeWithoutGroupsRecordsNoVersion() {
        restart("a", disk("a"));
        ActorSystem<?> empty = cluster.system("a");
        AdminClient admin = new AdminClient(empty, UittoSettings.of(empty), new ArteryRemoting(empty));
        waitAtMost(TIMEOUT)
                .until(() -> admin.directory(cluster.contact("a"), TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .version()
                        .equals(OptionalInt.of(PRESENT)));
        restart("a", disk("a"));

        List<String> ids = JournalAccess.of(Adapter.toClassic(cluster.system("a")), "uitto.journal")
                .thenCompose(JournalAccess::store)
                .toCompletableFuture()
                .join()
                .persistenceIds();
        assertFalse(ids.contains("uitto/protocol/version/a"), ids::toString);
    }
}
