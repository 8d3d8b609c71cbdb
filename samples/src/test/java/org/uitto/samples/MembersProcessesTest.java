package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** Nodes join, leave and restart under load. Uses real nodes and disks. */
@Tag("long")
@Timeout(600)
class MembersProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int IN_FLIGHT = 256;

    private static LocalCluster clusterWith(String... joining) {
        return LocalCluster.create(SampleActor.COUNTER, LocalCluster.Options.NONE.withJoining(List.of(joining)));
    }

    private static CommandRun run(LocalCluster cluster, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--config", cluster.clientConfig().toString(), "--timeout", "2"));
        return CommandRun.of(command.toArray(String[]::new));
    }

    private static void change(LocalCluster cluster, String... arguments) {
        List<String> command = new ArrayList<>(List.of("members"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--wait", "120"));
        CommandRun run = run(cluster, command.toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
    }

    private static String leader(LocalCluster cluster) {
        return waitAtMost(TIMEOUT)
                .alias("there is a leader")
                .timeoutMessage(cluster::lastOutput)
                .until(
                        () -> run(cluster, "status", "--json")
                                .out()
                                .lines()
                                .map(MembersProcessesTest::json)
                                .filter(replica -> replica.path("role").asText().equals("leader"))
                                .map(replica -> replica.path("node").asText())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static JsonNode json(String line) {
        try {
            return new ObjectMapper().readTree(line);
        } catch (IOException e) {
            throw new UncheckedIOException(line, e);
        }
    }

    /** Checks that no acknowledged addition is lost and none was counted twice. */
    private static void check(SteadyLoad load) {
        load.stop();
        long sum = load.sum();
        assertEquals(0, load.unknown(), load::summary);
        assertEquals(load.acknowledged(), sum, load::summary);
    }

    @Test
    void addsAndRemovesMembersUnderLoad() {
        try (LocalCluster cluster = clusterWith("d")) {
            cluster.startAll();
            try (SteadyLoad load = new SteadyLoad(cluster, IN_FLIGHT)) {
                String follower = leader(cluster).equals("a") ? "b" : "a";

                change(cluster, "remove", "counter", follower);
                cluster.stopAndWait(follower);
                load.awaitProgress();
                cluster.start("d");
                change(cluster, "add", "counter", "d=" + cluster.contact("d"));
                load.awaitProgress();
                String leader = leader(cluster);
                change(cluster, "remove", "counter", leader);
                cluster.stopAndWait(leader);
                load.awaitProgress();

                CommandRun status = awaitSuccess(cluster, "status"); // Removed members do not make the status fail.
                assertTrue(
                        status.out()
                                .contains("No node responds at " + cluster.contact(leader) + ", and no group has a"
                                        + " member there"),
                        status.out());
                CommandRun list = awaitSuccess(cluster, "members", "list", "counter");
                assertEquals(3, list.out().lines().count(), list.out());
                check(load);
                System.out.println("Adding and removing members: " + load.summary());
            }
        }
    }

    @Test
    void aClientKeepsWorkingWhileAllNodesAreReplaced() {
        try (LocalCluster cluster = clusterWith("d", "e", "f")) {
            cluster.startAll();
            try (SteadyLoad load = new SteadyLoad(cluster, IN_FLIGHT)) {
                List<String> leaving = List.of("a", "b", "c");
                List<String> joining = List.of("d", "e", "f");
                for (int i = 0; i < 3; i++) {
                    cluster.start(joining.get(i));
                    change(
                            cluster,
                            "replace",
                            "counter",
                            leaving.get(i) + "=" + joining.get(i) + "=" + cluster.contact(joining.get(i)));
                    cluster.stopAndWait(leaving.get(i));
                    load.awaitProgress();
                }

                check(load);
                System.out.println("A replacement of all nodes: " + load.summary());
            }
        }
    }

    @Test
    void aRollingRestartLosesNoCommand() {
        try (LocalCluster cluster = clusterWith()) {
            cluster.startAll();
            try (SteadyLoad load = new SteadyLoad(cluster, IN_FLIGHT);
                    SteadyLoad lone = new SteadyLoad(cluster, 1)) {
                for (String node : LocalCluster.NODES) {
                    awaitHealthy(cluster);
                    cluster.stopAndWait(node);
                    cluster.start(node);
                }
                awaitHealthy(cluster);
                load.awaitProgress();
                lone.awaitProgress();

                load.stop();
                lone.stop();
                long sum = load.sum();
                long acknowledged = load.acknowledged() + lone.acknowledged();
                System.out.println("A rolling restart, " + IN_FLIGHT + " in flight: " + load.summary());
                System.out.println("A rolling restart, 1 in flight: " + lone.summary());
                assertEquals(0, load.unknown() + lone.unknown(), "commands with an unknown outcome");
                assertEquals(acknowledged, sum, "each addition is counted once");
            }
        }
    }

    /** Waits until every node responds and is up to date, so that any one may be stopped. */
    private static void awaitHealthy(LocalCluster cluster) {
        awaitSuccess(cluster, "status");
    }

    /** Retries a read-only command until it succeeds. */
    private static CommandRun awaitSuccess(LocalCluster cluster, String... arguments) {
        return waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .timeoutMessage(cluster::lastOutput)
                .until(() -> run(cluster, arguments), run -> run.exitCode() == 0);
    }
}
