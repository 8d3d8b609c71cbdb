package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/**
 * {@code upgrade} rules out a downgrade to the last release. It is refused until all nodes are updated, and
 * is final afterwards.
 */
@Tag("thorough")
@Timeout(900)
class UpgradeProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String released = ReleasedJar.path(ReleasedJar.LAST);

    private static CommandRun run(LocalCluster cluster, String... command) {
        return CommandRun.of(Stream.concat(
                        Stream.of(command),
                        Stream.of("--config", cluster.clientConfig().toString()))
                .toArray(String[]::new));
    }

    private static CommandRun runUntil(LocalCluster cluster, Predicate<CommandRun> expected, String... command) {
        return waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .alias(String.join(" ", command))
                .timeoutMessage(cluster::lastOutput)
                .until(() -> run(cluster, command), expected);
    }

    private static void awaitHealthy(LocalCluster cluster) {
        runUntil(cluster, run -> run.exitCode() == 0, "status");
    }

    /** Runs a command from the released jar and returns its output. */
    private String releasedClient(LocalCluster cluster, String... command) {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                TestJvm.ALLOW_UNSAFE,
                "-Dpekko.loglevel=ERROR", // The settings of this version leave its warnings on standard output.
                "-jar",
                released));
        line.addAll(List.of(command));
        line.addAll(List.of("--config", cluster.clientConfig().toString(), "--timeout", "60"));
        try {
            Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.onExit().join().exitValue(), output);
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitExit(LocalCluster cluster, String node) {
        waitAtMost(TIMEOUT)
                .alias(node + " exits")
                .timeoutMessage(cluster::lastOutput)
                .until(() -> !cluster.isRunning(node));
    }

    private static void runFrom(LocalCluster cluster, String node, String classPath) {
        cluster.stopAndWait(node);
        cluster.runFrom(node, classPath);
        cluster.start(node);
    }

    @Test
    void aGroupOnAnOldVersionKeepsOneUpdatedNodeOutAndIsRaisedByAMajority() throws IOException {
        String pinned = "\nuitto.raft.initial-protocol-version = 5\n";
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            for (String node : cluster.nodes()) {
                cluster.runFrom(node, released);
                Files.writeString(cluster.configOf(node), pinned, StandardOpenOption.APPEND);
            }
            cluster.startAll();
            assertEquals("5", releasedClient(cluster, "counter", "add", "5"));
            for (String node : cluster.nodes()) {
                Path file = cluster.configOf(node);
                Files.writeString(file, Files.readString(file).replace(pinned, ""));
            }

            runFrom(cluster, "a", LocalCluster.OWN_CLASS_PATH);
            CommandRun refused =
                    runUntil(cluster, run -> (run.out() + run.err()).contains("is on protocol version 5 ("), "status");
            assertEquals(1, refused.exitCode());
            assertEquals("10", releasedClient(cluster, "counter", "add", "5"));

            runFrom(cluster, "a", released);
            awaitHealthy(cluster);

            runFrom(cluster, "a", LocalCluster.OWN_CLASS_PATH);
            runFrom(cluster, "b", LocalCluster.OWN_CLASS_PATH);
            runUntil(cluster, run -> run.out().strip().equals("10"), "counter", "get");
            awaitHealthy(cluster);
            assertFalse(run(cluster, "status", "--json").out().contains("\"agreed_version\":5"));

            cluster.kill("a"); // The next write needs c, which runs the last release.
            runUntil(cluster, run -> run.out().strip().equals("10"), "counter", "get");
            assertEquals("15", releasedClient(cluster, "counter", "add", "5"));
        }
    }

    @Test
    void aDowngradeIsPossibleOnlyBeforeUpgrade() {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER)) {
            cluster.runFrom("a", released);
            cluster.startAll();
            awaitHealthy(cluster);
            assertEquals(0, run(cluster, "counter", "add", "5").exitCode());

            CommandRun refused = run(cluster, "upgrade", "--yes");
            assertEquals(1, refused.exitCode());
            assertEquals(
                    "Refused, and nothing has changed: Nodes [a] do not support version 9 yet. Update them first.",
                    refused.err().strip());
            runFrom(cluster, "a", LocalCluster.OWN_CLASS_PATH);
            awaitHealthy(cluster);
            runFrom(cluster, "b", released);
            awaitHealthy(cluster);
            runFrom(cluster, "b", LocalCluster.OWN_CLASS_PATH);
            awaitHealthy(cluster);

            assertEquals(0, run(cluster, "upgrade").exitCode());
            CommandRun done = runUntil(cluster, run -> run.exitCode() == 0, "upgrade", "--yes");
            assertEquals("counter has agreed on version 9.", done.lastLine());
            assertTrue(run(cluster, "status", "--json").out().contains("\"agreed_version\":9"));
            assertEquals("10", releasedClient(cluster, "counter", "add", "5"), "released clients keep working");
            releasedClient(cluster, "status");
            releasedClient(cluster, "members", "list");

            runFrom(cluster, "c", released);
            awaitExit(cluster, "c");
            assertTrue(cluster.lastOutput().contains("Update Uitto on this node"), cluster.lastOutput());
            runUntil(cluster, run -> run.out().strip().equals("15"), "counter", "add", "5");

            cluster.runFrom("c", LocalCluster.OWN_CLASS_PATH);
            cluster.start("c");
            awaitHealthy(cluster);
            cluster.kill("a");
            assertEquals(
                    "15",
                    runUntil(cluster, run -> run.exitCode() == 0, "counter", "get")
                            .lastLine());
        }
    }
}
