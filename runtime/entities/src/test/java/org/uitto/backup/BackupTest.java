package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.Backups.Wanted;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.role.GroupStatus;

/** Tests restoring a cluster's backup into a new cluster with different nodes. */
@Timeout(180)
class BackupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SETTINGS = """
            uitto.log.snapshot-store = "uitto.snapshot-store"
            uitto.snapshot.retained-log-bytes = 1 B
            uitto.proxy.give-up-after = 60 s
            """;

    @TempDir
    private Path folder = Path.of("");

    private String dataOf(String node) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots"));
    }

    private void start(LoopbackCluster cluster, String node) {
        Raft raft = Raft.get(cluster.startNode(node, dataOf(node)));
        raft.start(ReplicatedActor.of("one", Counter::new));
        raft.start(ReplicatedActor.of("two", Counter::new));
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static long ask(ActorSystem<?> system, String name, Function<ActorRef<Long>, Counter.Command> command)
            throws Exception {
        return joined(AskPattern.<Counter.Command, Long>ask(
                Raft.get(system).ref(Counter.Command.class, name), command::apply, TIMEOUT, system.scheduler()));
    }

    private static BackupReport backup(ActorSystem<?> system, Path file, Optional<Path> since) throws Exception {
        return joined(Raft.get(system).operations().backups().make(new Wanted(List.of(), file, since, TIMEOUT)));
    }

    @Test
    void restoresAllAcknowledgedWritesIntoAnotherCluster() throws Exception {
        Path first = folder.resolve("first");
        Path second = folder.resolve("second");
        Path third = folder.resolve("third");
        try (LoopbackCluster old =
                new LoopbackCluster(ConfigFactory.parseString(LoopbackCluster.BEFORE_UPGRADE + SETTINGS), "a")) {
            start(old, "a");
            ActorSystem<Void> client = old.startClient("client");
            ask(client, "one", replyTo -> new Counter.Increment(5, replyTo));
            for (String node : List.of("a")) {
                SnapshotOutcome taken =
                        joined(Raft.get(client).operations().takeSnapshot("one", old.contact(node), TIMEOUT));
                assertEquals(SnapshotOutcome.Result.TAKEN, taken.result(), taken::toString);
            }
            assertEquals(
                    MembershipOutcome.Result.DONE,
                    joined(Raft.get(client)
                                    .operations()
                                    .changeMembers(
                                            "one", MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT), TIMEOUT))
                            .result());
            ask(client, "one", replyTo -> new Counter.Increment(7, replyTo));
            ask(client, "two", replyTo -> new Counter.Increment(1, replyTo));
            backup(client, first, Optional.empty());

            ask(client, "one", replyTo -> new Counter.Increment(30, replyTo));
            BackupReport later = backup(client, second, Optional.of(first));
            assertEquals(List.of(), later.wholeAgain());
            assertTrue(later.contents().groups().stream()
                    .allMatch(group -> group.after().isPresent()));

            for (int i = 0; i < 4; i++) { // A follower learns of the latest commits only later.
                ask(client, "one", replyTo -> new Counter.Increment(25, replyTo));
            }
            for (String node : List.of("a")) {
                SnapshotOutcome taken =
                        joined(Raft.get(client).operations().takeSnapshot("one", old.contact(node), TIMEOUT));
                assertEquals(SnapshotOutcome.Result.TAKEN, taken.result(), taken::toString);
            }
            ask(client, "one", replyTo -> new Counter.Increment(200, replyTo));
            BackupReport last = backup(client, third, Optional.of(second));
            assertEquals(List.of("one"), last.wholeAgain(), last::toString);
        }

        try (LoopbackCluster next = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "x", "y")) {
            assertThrows(
                    UnusableBackupException.class,
                    () -> Restore.to(next.settingsOf("y", dataOf("y")), BackupChain.endingWith(third)),
                    "only one node may be restored");
            Restore.to(next.settingsOf("x", dataOf("x")), BackupChain.endingWith(third));
            assertThrows(
                    UnusableBackupException.class,
                    () -> Restore.to(next.settingsOf("x", dataOf("x")), BackupChain.endingWith(second)),
                    "the node already has data");
            for (String node : List.of("x", "y")) {
                start(next, node);
            }
            ActorSystem<Void> client = next.startClient("client");

            assertEquals(342, ask(client, "one", Counter.GetValue::new));
            assertEquals(1, ask(client, "two", Counter.GetValue::new));
            assertEquals(3, ask(client, "two", replyTo -> new Counter.Increment(2, replyTo)));
            awaitVoters(client, next, 2);
            GroupStatus status = joined(Raft.get(client).operations().status("one", next.contact("x"), TIMEOUT))
                    .group();
            assertTrue(
                    status.term() > 1_000_000 && status.lastLog().index() > 10_000,
                    "no term or index known to clients of the former cluster is reused");
            assertEquals(
                    ProtocolVersion.PRESENT,
                    status.configuration().version(),
                    "the agreed protocol version still applies to the restored data");
            assertEquals(343, ask(client, "one", replyTo -> new Counter.Increment(1, replyTo)));
        }
    }

    @Tag("thorough")
    @Test
    void waitsForAClusterThatIsStillStarting() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a")) {
            ActorSystem<Void> client = cluster.startClient("client");
            Wanted wanted = new Wanted(List.of(), folder.resolve("early"), Optional.empty(), Duration.ofSeconds(1));
            CompletableFuture<BackupReport> early =
                    Raft.get(client).operations().backups().make(wanted).toCompletableFuture();
            assertThrows(TimeoutException.class, () -> early.get(2, TimeUnit.SECONDS), "no node is running yet");

            start(cluster, "a");

            assertFalse(joined(early).contents().groups().isEmpty());
        }
    }

    private static void awaitVoters(ActorSystem<?> client, LoopbackCluster cluster, int count) throws Exception {
        for (String name : List.of("one", "two")) {
            waitAtMost(TIMEOUT)
                    .alias("all nodes become voters")
                    .until(() -> joined(Raft.get(client).operations().status(name, cluster.contact("y"), TIMEOUT))
                                    .group()
                                    .configuration()
                                    .voters()
                                    .size()
                            == count);
        }
    }
}
