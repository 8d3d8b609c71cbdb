package org.uitto.samples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.samples.ErasurePageTest.assertRuns;
import static org.uitto.samples.ErasurePageTest.move;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.internal.testing.OneNode;
import org.uitto.samples.ErasurePageTest.Customer;
import org.uitto.samples.docs.Block;
import org.uitto.tools.server.LoopbackPorts;

/** Runs {@code retire} on a node with the embedded journal and the disk store. */
@Tag("thorough")
@Timeout(300)
class RetireCommandTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder = Path.of("");

    private final int port = LoopbackPorts.one();

    private NodeInThisProcess start(String settings) throws IOException {
        Config all = ConfigFactory.parseString(settings
                        + "\nuitto.journal { segment-size = 1 MiB, reserve = 1 MiB }\nuitto.entities.shared-log = none")
                .withFallback(OneNode.patientSettings(folder, port));
        return NodeInThisProcess.start(folder, all);
    }

    @Test
    void deletesATypeThatTheNodeNoLongerHosts() throws IOException {
        try (NodeInThisProcess node = start(ErasurePageTest.REGISTRATIONS
                + "uitto.entities { groups = 2, store = disk }\nuitto.store.min-free-space = 1 MiB")) {
            ClusterSharding.get(node.system()).init(Entity.of(Customer.KEY, _ -> new Customer()));
            move(node, "anna", "1 Hidden Lane");
            move(node, "ben", "2 Hidden Road");
            assertRuns(node, 0, "", "snapshot", "all");
            assertRuns(node, 1, "still hosts entities-Customer", "retire", "Customer", "--yes");
            assertRuns(node, 1, "still hosts counter", "retire", "--actor", "counter", "--yes");
        }

        Path leftByACrash = Files.createDirectories(folder.resolve("journal-store/working-copies/7"));
        Files.writeString(leftByACrash.resolve("000001.sst"), "1 Hidden Lane");
        try (NodeInThisProcess node = start("")) {
            assertRuns(
                    node,
                    0,
                    "a would delete its data of [entities-Customer, entities2-Customer]",
                    "retire",
                    "Customer");
            assertRuns(node, 0, "No responding node runs entities-Customer, but its data is stored", "status");
            assertRuns(node, 2, "only one group", "retire", "--actor", "entities2-Customer", "--yes");
            assertFalse(traces().isEmpty());

            assertRuns(node, 0, "\"done\",\"replicas\":[{\"node\":\"a\"", "retire", "Customer", "--yes", "--json");

            assertEquals(List.of(), traces());
            assertRuns(node, 0, "already retired", "retire", "Customer", "--yes");
        }

        try (NodeInThisProcess node = start(ErasurePageTest.REGISTRATIONS + "uitto.entities.groups = 3")) {
            ClusterSharding sharding = ClusterSharding.get(node.system());
            sharding.init(Entity.of(Customer.KEY, _ -> new Customer()));
            move(node, "carl", "3 New Street");
            assertEquals(
                    1,
                    sharding.count(Customer.KEY, TIMEOUT).toCompletableFuture().join());
        }
    }

    @Test
    void statusFailsAndSuggestsNoRetirementWhileTheNodeIsStarting() throws IOException {
        NodeInThisProcess stopped = start("");
        stopped.close();
        var system = ActorSystem.<Void>create(
                Behaviors.empty(), "uitto", stopped.system().settings().config());
        try (NodeInThisProcess starting = new NodeInThisProcess(system, stopped.client())) {
            Raft.get(system);

            CommandRun status = CommandRun.of(
                    "status", "--timeout", "60", "--config", starting.client().toString());

            assertEquals(1, status.exitCode(), status::toString);
            assertTrue(status.out().contains("No responding node has started a group"), status::toString);
            assertFalse(status.out().contains("retire"), status::toString);
        }
    }

    @Test
    void printsWhatThePageShows() throws IOException {
        try (NodeInThisProcess node = start(ErasurePageTest.REGISTRATIONS)) {
            ClusterSharding.get(node.system()).init(Entity.of(Customer.KEY, _ -> new Customer()));
            move(node, "anna", "1 Hidden Lane");
        }
        try (NodeInThisProcess node = start("")) {
            node.runAsShown(Block.with("docs/operate/restarts.md", "retire Customer"));

            assertEquals(List.of(), traces());
        }
    }

    /** Returns the files and folders that have the type's name, or contain its data. */
    private List<Path> traces() {
        // The node may delete or rename a file during the search.
        return waitAtMost(TIMEOUT).ignoreExceptions().until(this::searchTraces, _ -> true);
    }

    private List<Path> searchTraces() throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.toList()) {
                boolean isData = Files.isRegularFile(path) && !path.endsWith("lock");
                if (path.toString().contains("Customer")
                        || (isData && Files.readString(path, ISO_8859_1).contains("Hidden"))) {
                    found.add(path);
                }
            }
        }
        return found;
    }
}
