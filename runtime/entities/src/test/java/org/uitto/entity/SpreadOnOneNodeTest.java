package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.uitto.internal.testing.Waiting.await;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/** Tests an entity type in three groups, all on a single node. */
@Timeout(120)
class SpreadOnOneNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path folder = Path.of("");

    private ActorSystem<Void> start(LoopbackCluster cluster) {
        ActorSystem<Void> node = cluster.startNode("a", """
                uitto.entities.groups = 3
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                """.formatted(folder.resolve("journal")));
        ClusterSharding.get(node).init(Purse.entity());
        return node;
    }

    private static boolean isReady(ActorSystem<Void> node) {
        return Raft.get(node)
                .operations()
                .readiness(TIMEOUT)
                .toCompletableFuture()
                .join()
                .isReady();
    }

    @Test
    void aRestartedNodeIsReadyOnlyWithAllGroups() {
        try (LoopbackCluster cluster = new LoopbackCluster(Purse.REGISTRATIONS, "a")) {
            ActorSystem<Void> first = start(cluster);
            await().until(() -> Raft.get(first).groups().size() >= 3);
            cluster.stop("a");

            ActorSystem<Void> again = start(cluster);
            while (!isReady(again)) {
                Thread.onSpinWait(); // Spins to catch the first moment of readiness.
            }

            assertEquals(3, Raft.get(again).groups().size());
        }
    }

    @Tag("thorough")
    @Test
    void firstAndLaterRequestsFailWithTheUnwrappedCause() {
        try (LoopbackCluster cluster = new LoopbackCluster(Purse.REGISTRATIONS, "a")) {
            EntityRef<Purse.Command> anna = ClusterSharding.get(start(cluster)).entityRefFor(Purse.KEY, "anna");

            for (int i = 0; i < 2; i++) {
                Throwable failure = anna.<Long>read(
                                Consistency.linearizable(), replyTo -> new Purse.Put(1, replyTo), TIMEOUT)
                        .handle((_, reason) -> reason)
                        .toCompletableFuture()
                        .join();

                assertInstanceOf(ReplicationException.Rejected.class, failure);
            }
        }
    }
}
