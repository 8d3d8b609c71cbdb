package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Operations;
import org.uitto.Raft;

/** Tests that a tell either takes effect or is reported, also at a shutdown. */
class UndeliveredCommandsTest {

    @AfterEach
    void clear() {
        Purse.SEEN.clear();
    }

    private static EntityRef<Purse.Command> purse(ActorSystem<?> system) {
        return ClusterSharding.get(system).entityRefFor(Purse.KEY, "ann");
    }

    private static void put(ActorSystem<?> system, int count) {
        for (int i = 0; i < count; i++) {
            purse(system).tell(new Purse.Put(1, system.ignoreRef()));
        }
    }

    private static long amount(ActorSystem<?> system) {
        return joined(purse(system).ask(Purse.Look::new, TIMEOUT));
    }

    private static void assertReported(ActorSystem<?> system, Purse.Command command) {
        TestProbe<DeadLetter> letters = TestProbe.create(system);
        Adapter.toClassic(system).eventStream().subscribe(Adapter.toClassic(letters.getRef()), DeadLetter.class);

        LoggingTestKit.warn("is published as a dead letter")
                .withMessageRegex("^Command ")
                .withOccurrences(3)
                .expect(system, () -> {
                    for (int i = 0; i < 5; i++) {
                        purse(system).tell(command);
                    }
                    int count = 0;
                    while (count < 5) {
                        count +=
                                letters.receiveMessage(TIMEOUT).message().equals(new ShardingEnvelope<>("ann", command))
                                        ? 1
                                        : 0;
                    }
                    return count;
                });

        assertEquals(5, Raft.get(system).operations().undeliveredCommands());
    }

    @Tag("thorough")
    @Test
    void aTellThatIsGivenUpIsReported(@TempDir Path folder) {
        try (PurseCluster cluster = new PurseCluster(folder, "uitto.proxy.give-up-after = 2 s", List.of("a"))) {
            assertReported(cluster.client(), new Purse.Put(1, cluster.client().ignoreRef()));
        }
    }

    @Test
    void aRejectedTellIsReported(@TempDir Path folder) {
        try (PurseCluster cluster = new PurseCluster(folder, "", List.of("a"))) {
            cluster.start("a");
            assertReported(cluster.client(), new Purse.Lose());
        }
    }

    @Tag("thorough")
    @Test
    void aShutdownDeliversQueuedCommands(@TempDir Path folder) {
        String settings = "pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 50 s";
        try (PurseCluster cluster = new PurseCluster(folder, settings, List.of("a"))) {
            cluster.start("a");
            put(cluster.client(), 3_000); // Its router does not know the groups yet.
            cluster.nodes.stop("client");
            assertEquals(3_000, amount(cluster.nodes.system("a")));

            put(cluster.nodes.system("a"), 3_000);
            cluster.nodes.stop("a");
            cluster.start("a");

            assertEquals(6_000, amount(cluster.nodes.system("a")));
        }
    }

    @Tag("thorough")
    @Test
    void aShutdownReportsWhatItCannotDeliver(@TempDir Path folder) {
        String settings = "pekko.coordinated-shutdown.phases { cluster-sharding-shutdown-region.timeout = 200 ms,"
                + " before-actor-system-terminate.timeout = 500 ms }";
        try (PurseCluster cluster = new PurseCluster(folder, settings, List.of("a"))) {
            cluster.start("a");
            amount(cluster.client());
            cluster.nodes.stop("a");
            cluster.nodes.startClient("late");

            for (String sender : List.of("client", "late")) { // The commands wait in a proxy, and in a router.
                Operations operations = cluster.operations(sender);
                put(cluster.nodes.system(sender), 3_000);
                cluster.nodes.stop(sender);
                waitAtMost(TIMEOUT).alias("all are reported").until(() -> operations.undeliveredCommands() == 3_000);
            }
        }
    }
}
