package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.replicated.Consistency;

/**
 * A node that is not a member of a type's first group may be a member of its other groups. It must run them regardless
 * of its settings and of which nodes are up.
 */
@Tag("thorough")
@Timeout(180)
class ReturningNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int GROUPS = 3;

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
                    ConfigFactory.parseString("uitto.log.snapshot-store = \"uitto.snapshot-store\"")
                            .withFallback(Purse.REGISTRATIONS),
                    "a",
                    "b",
                    "c",
                    "d")
            .withJoining("d");

    @AfterEach
    void end() {
        cluster.close();
    }

    private void start(String node, String more) {
        ActorSystem<Void> system = cluster.startNode(node, """
                uitto.entities.groups = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                %s
                """.formatted(
                        GROUPS, folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots"), more));
        ClusterSharding.get(system).init(Purse.entity());
    }

    private void awaitAllGroupsOn(String node) {
        await().until(() -> Raft.get(cluster.system(node)).groups().size() >= GROUPS);
    }

    @Test
    void aNodeOutsideTheFirstGroupRunsTheOthers() throws Exception {
        List.of("a", "b", "c").forEach(node -> start(node, ""));
        EntityRef<Purse.Command> purse =
                ClusterSharding.get(cluster.system("a")).entityRefFor(Purse.KEY, "owner");
        purse.<Long>ask(replyTo -> new Purse.Put(7, replyTo), TIMEOUT)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        String all = Stream.of("a", "b", "c", "d")
                .map(node -> node + " = \"" + cluster.contact(node) + "\"")
                .collect(Collectors.joining(", ", "uitto.members { ", " }"));

        start("d", all); // As if its settings had been updated.
        awaitAllGroupsOn("d");

        long seen = ClusterSharding.get(cluster.system("d"))
                .entityRefFor(Purse.KEY, "owner")
                .<Long>read(Consistency.local(), Purse.Look::new, TIMEOUT)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        assertEquals(7, seen);

        List.of("a", "b", "c", "d").forEach(cluster::stop);
        start("d", ""); // No other node is running that it could ask.
        awaitAllGroupsOn("d");
    }
}
