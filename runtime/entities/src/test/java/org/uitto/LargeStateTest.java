package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups.Wanted;
import org.uitto.backup.Restore;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;

/**
 * Tests snapshots that are streamed and never fully in memory: writing, recovery, transfer to another node, backup and
 * restore.
 */
@Timeout(value = 900, threadMode = SEPARATE_THREAD) // A restore also waits uninterruptibly.
@Tag("thorough")
@Tag("acceptance")
class LargeStateTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String NAME = "noise";

    /** A single thread runs both the replica that waits for snapshot bytes and the storage that supplies them. */
    private static final String SETTINGS = LoopbackCluster.UNHURRIED + LargeStateBehavior.REGISTRATIONS + """
            uitto.log.snapshot-store = "uitto.snapshot-store"
            uitto.snapshot { retained-log-bytes = 1 B, buffer-bytes = 1 MiB, chunk-bytes = 200 KiB }
            uitto.kryo.limits.max-message-bytes = 4 MiB
            uitto.proxy.give-up-after = 300 s
            pekko.actor.default-dispatcher.executor = "org.uitto.loop.EventLoopExecutor"
            """;

    @TempDir
    private Path folder = Path.of("");

    private static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private String dataOf(String node) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots"));
    }

    private ActorSystem<Void> start(LoopbackCluster cluster, String node) {
        ActorSystem<Void> system = cluster.startNode(node, dataOf(node));
        Raft.get(system).start(ReplicatedActor.of(NAME, LargeStateBehavior::new));
        return system;
    }

    private static long grow(ActorSystem<?> system, long blocks) {
        return joined(AskPattern.<LargeStateBehavior.Grow, Long>ask(
                Raft.get(system).ref(LargeStateBehavior.Grow.class, NAME),
                replyTo -> new LargeStateBehavior.Grow(blocks, replyTo),
                TIMEOUT,
                system.scheduler()));
    }

    private static void awaitOwnState(ActorSystem<?> node, long blocks) {
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            long found = joined(Raft.get(node)
                    .<LargeStateBehavior.Grow, Long>read(
                            NAME, Consistency.local(), replyTo -> new LargeStateBehavior.Grow(0, replyTo), TIMEOUT));
            assertEquals(blocks, found);
        });
    }

    private static void change(Operations operations, MembershipChange change) {
        MembershipOutcome outcome = joined(operations.changeMembers(NAME, change, TIMEOUT));
        assertEquals(MembershipOutcome.Result.DONE, outcome.result(), outcome::toString);
    }

    @Test
    void streamsAStateOfSeveralMegabytes() throws IOException {
        assertSurvivesRestartTransferAndRestore(200);
    }

    /** Larger than the heap of this process. */
    @Tag("long")
    @Test
    void streamsAStateLargerThanTwoGibibytes() throws IOException {
        assertSurvivesRestartTransferAndRestore((2L << 30) / LargeStateBehavior.BLOCK_BYTES + 100);
    }

    private void assertSurvivesRestartTransferAndRestore(long blocks) throws IOException {
        Path backup = folder.resolve("backup");
        try (LoopbackCluster cluster =
                new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a", "b").withJoining("b")) {
            ActorSystem<Void> first = start(cluster, "a");
            Operations operations = Raft.get(first).operations();
            assertEquals(blocks - 1, grow(first, blocks - 1));

            assertEquals(blocks, grow(first, 1));
            SnapshotOutcome taken = joined(operations.takeSnapshot(NAME, cluster.contact("a"), TIMEOUT));
            assertEquals(SnapshotOutcome.Result.TAKEN, taken.result(), taken::toString);
            cluster.stop("a");

            first = start(cluster, "a");
            operations = Raft.get(first).operations();
            assertEquals(blocks + 1, grow(first, 1));

            ActorSystem<Void> second = start(cluster, "b");
            change(operations, MembershipChange.NONE.adding(new NodeId("b"), Member.at(cluster.contact("b"))));
            awaitOwnState(second, blocks + 1);
            ReplicaStatus ofFirst = joined(operations.status(NAME, cluster.contact("a"), TIMEOUT));
            ReplicaStatus ofSecond = joined(operations.status(NAME, cluster.contact("b"), TIMEOUT));
            assertTrue(
                    ofSecond.group().log().snapshotBytes() > blocks * LargeStateBehavior.BLOCK_BYTES,
                    ofSecond::toString);
            assertEquals(
                    ofFirst.group().log().snapshotBytes(),
                    ofSecond.group().log().snapshotBytes());

            joined(operations.backups().make(new Wanted(List.of(), backup, Optional.empty(), TIMEOUT)));
        }

        try (LoopbackCluster next = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "x")) {
            Restore.to(next.settingsOf("x", dataOf("x")), BackupChain.endingWith(backup));

            assertEquals(blocks + 2, grow(start(next, "x"), 1));
        }
    }
}
