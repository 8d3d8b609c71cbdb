package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** Nodes in separate processes, with real disks and sockets. */
@Timeout(600)
class RealProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /**
     * What follows a node's name in its output once it is a voter. On a busy machine the leader may have changed by
     * then.
     */
    private static final String VOTER_ROLE = ": (leader|follower of [abc])";

    @Tag("thorough")
    @Test
    void keepsTheCountWhenTheLeaderIsKilledAndThenAllNodes() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            for (String node : LocalCluster.NODES) {
                awaitOutput(
                        cluster,
                        node,
                        "node " + node + ": ready at " + cluster.contact(node) + ", data in " + cluster.journalOf(node)
                                + ", plain TCP: connections are unauthenticated");
                awaitOutput(cluster, node, "(?s).*node " + node + ": (leader|follower of [abc]), term \\d+");
            }
            assertEquals("5", counter(cluster, "add", "5"));
            assertEquals("3", counter(cluster, "add", "-2"));

            cluster.kill(leaderAsSeenBy(cluster, "a"));
            assertEquals("4", counter(cluster, "add", "1"));

            LocalCluster.NODES.forEach(cluster::kill);
            cluster.startAll();
            assertEquals("4", counter(cluster, "get"));
            assertEquals("5", counter(cluster, "add", "1"));
        }
    }

    @Tag("long")
    @Test
    void keepsTheKeysWhenAllNodesAreKilled() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.KV)) {
            cluster.startAll();

            assertEquals("", run(cluster, "kv", "put", "greeting", "hello"));
            assertEquals("", run(cluster, "kv", "append", "greeting", ", world"));
            assertEquals("", run(cluster, "kv", "put", "other", "x"));
            LocalCluster.NODES.forEach(cluster::kill);
            cluster.startAll();

            assertEquals("hello, world", run(cluster, "kv", "get", "greeting"));
            assertEquals("", run(cluster, "kv", "cas", "greeting", "hello, world", "bye"));
            assertEquals("greeting\nother", run(cluster, "kv", "list"));
            assertEquals("", run(cluster, "kv", "delete", "other"));
            CommandRun none = ask(cluster, "kv", "get", "other");
            assertEquals(1, none.exitCode());
            assertEquals("There is no key other.", none.err().strip());
        }
    }

    @Tag("thorough")
    @Test
    void aStoppingLeaderTransfersLeadership() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            assertEquals("5", counter(cluster, "add", "5"));

            // On a busy machine the first transfer may time out.
            boolean handedOver = false;
            for (int attempt = 1; attempt <= 3 && !handedOver; attempt++) {
                handedOver = handsOver(cluster);
            }
            assertTrue(handedOver, cluster::lastOutput);

            assertEquals("6", counter(cluster, "add", "1"));
        }
    }

    /** Stops the leader and returns whether it became a follower before it exited. If it did not, it is restarted. */
    private static boolean handsOver(LocalCluster cluster) throws IOException {
        String leader = leaderAsSeenBy(cluster, "a");
        awaitOutput(cluster, leader, "(?s).*node " + leader + ": leader");
        cluster.stopAndWait(leader);
        boolean follows = Files.readString(cluster.outputOf(leader))
                .matches("(?s).*node " + leader + ": leader.*node " + leader + ": follower of .*");
        if (!follows) {
            cluster.start(leader);
        }
        return follows;
    }

    @Tag("thorough")
    @Test
    void aClientReconnectsToRestartedNodes() {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            try (CountingClient client = new CountingClient(cluster)) {
                client.add(10);
                LocalCluster.NODES.forEach(cluster::stopAndWait);
                cluster.startAll();

                client.check();
                client.add(10);
            }
        }
    }

    @Tag("thorough")
    @Test
    void aNodeRejoinsAutomaticallyAfterDiskLoss() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            assertEquals("5", counter(cluster, "add", "5"));
            String leader = leaderAsSeenBy(cluster, "a");
            List<String> followers = LocalCluster.NODES.stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            String victim = followers.get(0);
            awaitOutput(cluster, victim, "(?s).*node " + victim + ": follower of");
            cluster.kill(victim);
            assertEquals("6", counter(cluster, "add", "1"));
            deleteAll(cluster.dataOf(victim));

            cluster.start(victim);
            awaitOutput(
                    cluster,
                    victim,
                    "(?s).*ready at .*ready at .*node " + victim + ": newcomer.*node " + victim + VOTER_ROLE);
            cluster.kill(followers.get(1)); // Now nothing is committed without the victim.

            assertEquals("7", counter(cluster, "add", "1"));
            assertEquals("7", counter(cluster, "get"));
        }
    }

    @Tag("thorough")
    @Test
    void aRolledBackDiskLosesNoAcknowledgedWrite(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.startAll();
            assertEquals("5", counter(cluster, "add", "5"));
            String leader = leaderAsSeenBy(cluster, "a");
            List<String> followers = LocalCluster.NODES.stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            String victim = followers.get(0);
            awaitOutput(cluster, victim, "(?s).*node " + victim + ": follower of");
            cluster.stopAndWait(victim);
            Path copy = folder.resolve("yesterday");
            copyAll(cluster.dataOf(victim), copy);
            cluster.start(victim);
            awaitOutput(cluster, victim, "(?s).*ready at .*ready at .*node " + victim + VOTER_ROLE);
            cluster.kill(followers.get(1));
            assertEquals("6", counter(cluster, "add", "1")); // The victim has acknowledged it.
            cluster.start(followers.get(1));
            awaitOutput(cluster, followers.get(1), "(?s).*ready at .*ready at .*" + VOTER_ROLE);

            cluster.kill(victim);
            deleteAll(cluster.dataOf(victim));
            copyAll(copy, cluster.dataOf(victim));
            cluster.start(victim);

            awaitOutput(
                    cluster,
                    victim,
                    "(?s).*ready at .*ready at .*ready at .*node " + victim + ": newcomer.*node " + victim
                            + VOTER_ROLE);
            cluster.kill(followers.get(1)); // Now nothing is committed without the victim.
            assertEquals("7", counter(cluster, "add", "1"));
            assertEquals("7", counter(cluster, "get"));
        }
    }

    private static void copyAll(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    /** Returns the leader that {@code node} reported last. */
    private static String leaderAsSeenBy(LocalCluster cluster, String node) throws IOException {
        awaitOutput(cluster, node, "(?s).*node " + node + ": (leader|follower of [abc]), term");
        Matcher matcher = Pattern.compile("node " + node + ": (leader|follower of ([abc]))")
                .matcher(Files.readString(cluster.outputOf(node)));
        String leader = node;
        while (matcher.find()) {
            leader = matcher.group(2) == null ? node : matcher.group(2);
        }
        return leader;
    }

    private static void deleteAll(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Tag("thorough")
    @Test
    void refusesTheDataOfAnotherNode(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.start("a");
            awaitOutput(cluster, "a", "node a: ready at ");
            cluster.kill("a");
            String foreign = Files.readString(cluster.configOf("b"))
                    .replace(cluster.dataOf("b").toString(), cluster.dataOf("a").toString())
                    .replace(
                            "cluster.conf",
                            cluster.configOf("a").resolveSibling("cluster.conf").toString());
            Path config = Files.writeString(folder.resolve("foreign.conf"), foreign);

            CommandRun run = CommandRun.of("node", "--config", config.toString());

            assertEquals(3, run.exitCode());
            assertTrue(
                    run.err()
                            .contains("The journal in " + cluster.journalOf("a") + " belongs to \"example/a\", not to"
                                    + " \"example/b\"."),
                    run.err());
            assertEquals("", run.out());
        }
    }

    @Tag("thorough")
    @Test
    void refusesDataThatIsInUse() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.start("a");
            awaitOutput(cluster, "a", "node a: ready at ");
            Path config = cluster.configOf("a").resolveSibling("twin.conf");
            Files.writeString(
                    config,
                    "include required(\"node-a.conf\")\npekko.remote.artery.bind { hostname = \"127.0.0.1\", port = 0 }");

            CommandRun run = CommandRun.of("node", "--config", config.toString());

            assertEquals(3, run.exitCode());
            assertTrue(run.err().contains("is in use by another process, pid " + cluster.pid("a")), run.err());
        }
    }

    @Test
    void refusesAPortThatIsInUse() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            String port = cluster.contact("a").substring("127.0.0.1:".length());
            try (ServerSocket socket = new ServerSocket(Integer.parseInt(port), 1, InetAddress.getLoopbackAddress())) {
                CommandRun run =
                        CommandRun.of("node", "--config", cluster.configOf("a").toString());

                assertTrue(socket.isBound());
                assertEquals(3, run.exitCode());
                assertTrue(
                        run.err()
                                .matches(
                                        "(?s)pekko\\.remote\\.artery\\.canonical\\.port \\(.*node-a\\.conf: \\d+\\): can't"
                                                + " listen at 127\\.0\\.0\\.1:" + port
                                                + ": Address already in use\\..*"),
                        run.err());
            }
        }
    }

    @Tag("thorough")
    @Test
    void losesNothingWhenLeadersAreKilled() {
        CommandRun run = CommandRun.of("demo", "--seconds", "10", "--kill-every", "3", "--in-flight", "16", "--plain");

        assertEquals(0, run.exitCode(), run.out());
        Matcher verdict = Pattern.compile(
                        "verdict: ok acknowledged=(\\d+) unknown=(\\d+) counter=(\\d+) failovers=(\\d+)"
                                + " failover-p50-ms=(\\d+) failover-max-ms=(\\d+) order-checked=[1-9]\\d*")
                .matcher(run.lastLine());
        assertTrue(verdict.matches(), run.out());
        assertTrue(Long.parseLong(verdict.group(1)) > 0, run.out());
        assertTrue(Long.parseLong(verdict.group(4)) > 0, run.out());
    }

    @Tag("thorough")
    @Test
    void benchPrintsJsonLines() throws IOException {
        CommandRun run =
                CommandRun.of("bench", "--in-flight", "4", "--seconds", "1", "--warmup", "0", "--reads", "--json");

        assertEquals(0, run.exitCode(), run.out());
        JsonNode writes =
                new ObjectMapper().readTree(run.out().lines().findFirst().orElseThrow());
        assertEquals(5, run.out().lines().count(), "writes, and reads of four kinds");
        assertEquals(4, writes.get("in_flight").asInt());
        assertEquals(100, writes.get("payload_bytes").asInt());
        assertEquals(0, writes.get("errors").asInt());
        assertTrue(writes.get("commits_per_second").asDouble() > 0);
        assertTrue(writes.get("p50_us").asDouble() <= writes.get("p99_us").asDouble());
        assertTrue(writes.get("p99_us").asDouble() <= writes.get("p999_us").asDouble());
        assertTrue(writes.get("server_cpu_seconds_per_1000").asDouble() >= 0);
    }

    @Tag("long")
    @Test
    void benchMeasuresWritesDuringSnapshots() throws IOException {
        CommandRun run = CommandRun.of("bench", "--state", "3", "--in-flight", "8", "--seconds", "1", "--json");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        JsonNode figures = new ObjectMapper().readTree(run.out());
        assertEquals(3, figures.get("state_mib").asInt());
        for (String phase : List.of("plain", "snapshot", "installation")) {
            assertTrue(figures.get(phase + "_writes_per_second").asLong() > 0, run.out());
            assertTrue(
                    figures.get(phase + "_p50_us").asLong()
                            <= figures.get(phase + "_p99_us").asLong(),
                    run.out());
            assertTrue(
                    figures.get(phase + "_p99_us").asLong()
                            <= figures.get(phase + "_max_us").asLong(),
                    run.out());
        }
        assertTrue(figures.get("snapshot_p99_to_plain").asDouble() > 0, run.out());
        assertTrue(figures.get("installation_p99_to_plain").asDouble() > 0, run.out());
    }

    @Tag("long")
    @Test
    void benchMeasuresEveryOperationOfASharedLog() throws IOException {
        CommandRun run = CommandRun.of("bench", "--records", "12000", "--warmup", "0", "--seconds", "1", "--json");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        JsonNode figures = new ObjectMapper().readTree(run.out());
        for (String phase : List.of("plain", "snapshot", "backup", "erasure", "rolling_update")) {
            assertTrue(figures.get(phase + "_writes_per_second").asLong() > 0, run.out());
        }
        for (String step : List.of("load", "export", "new_replica", "restart", "restore")) {
            assertTrue(figures.get(step + "_s").asDouble() > 0, run.out());
        }
    }

    @Tag("long")
    @Test
    void benchBreaksDownTheLatencyOfASingleCommand() throws IOException {
        CommandRun run = CommandRun.of("bench", "--lone", "--warmup", "1", "--seconds", "1", "--json");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        JsonNode figures = new ObjectMapper().readTree(run.out());
        for (String part : List.of("command", "round_trip", "fsync")) {
            assertTrue(figures.get(part + "_p50_us").asLong() > 0, run.out());
        }
        assertTrue(figures.get("command_to_parts").asDouble() > 0, run.out());
    }

    @Tag("long")
    @Test
    void measuresOverload() throws IOException {
        CommandRun run = CommandRun.of("bench", "--overload", "2", "--warmup", "1", "--seconds", "1", "--json");

        assertEquals(0, run.exitCode(), run.out() + run.err());
        JsonNode figures = new ObjectMapper().readTree(run.out());
        for (String kind : List.of("procedures", "commands", "reads")) {
            assertTrue(figures.get(kind + "_served_per_second").asLong() > 0, run.out());
            assertTrue(figures.get(kind + "_served_a_second_later").asBoolean(), run.out());
        }
        assertTrue(figures.get("large_results_served").asLong() > 0, run.out());
        assertTrue(figures.get("nodes_survived").asBoolean(), run.out());
    }

    /** Returns the output of {@code counter}, waiting for the nodes to become ready. */
    private static String counter(LocalCluster cluster, String... arguments) throws IOException {
        return run(
                cluster,
                Stream.concat(Stream.of("counter"), Stream.of(arguments)).toArray(String[]::new));
    }

    private static CommandRun ask(LocalCluster cluster, String... arguments) {
        Stream<String> where = Stream.of(
                "--config", cluster.clientConfig().toString(), "--timeout", String.valueOf(TIMEOUT.toSeconds()));
        return CommandRun.of(Stream.concat(Stream.of(arguments), where).toArray(String[]::new));
    }

    /** Returns the output of a client command, waiting for the nodes to become ready. */
    private static String run(LocalCluster cluster, String... arguments) throws IOException {
        CommandRun run = ask(cluster, arguments);
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        return run.out().strip();
    }

    /** Waits until the output of {@code node} matches {@code pattern} from the start of a line. */
    private static void awaitOutput(LocalCluster cluster, String node, String pattern) throws IOException {
        Pattern expected = Pattern.compile("(?m)^(?:" + pattern + ")");

        Supplier<String> failure = () -> "Node " + node + " did not print: " + pattern + "\n" + cluster.lastOutput();
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .timeoutMessage(failure)
                .until(() -> !cluster.isRunning(node)
                        || expected.matcher(Files.readString(cluster.outputOf(node)))
                                .find());
        // Read again, so that the last output of an exited node is seen.
        assertTrue(expected.matcher(Files.readString(cluster.outputOf(node))).find(), failure);
    }
}
