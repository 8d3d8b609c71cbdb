package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.Main;
import org.uitto.samples.ReleasedJar;

/**
 * Nodes of a released version and of this one are one cluster: it is updated node by node while clients work on it,
 * and taken back node by node. In every mix each version leads, has the other's nodes join on empty disks with its snapshot, and
 * dies.
 */
@Timeout(1200)
class MixedVersionsTest {
    /** Snapshots come often, and little is kept behind them: whoever joins needs one. */
    private static final String SETTINGS = """
            uitto.journal.segment-size = 1 MiB
            uitto.snapshot { after-log-bytes = 64 KiB, retained-log-bytes = 4 KiB }
            """;

    private static final long SEED = 41;

    private final List<String> released = new ArrayList<>(LocalCluster.NODES);

    @Tag("long")
    @Test
    void aClusterIsUpdatedAndTakenBackNodeByNode() throws Exception {
        run(ReleasedJar.path(), mix -> {
            mix.updateAndRollBackTwoNodes();
            mix.cluster.load.stop();
            long counted = mix.cluster.check();
            mix.change("c", mix.jar);
            assertEquals(counted, mix.cluster.check(), "the last node took nothing with it");
        });
    }

    /** Operators of 0.2 may or may not have run its {@code upgrade}, which agrees on protocol version 2. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClusterOfTheSecondReleaseCanBeRolledBackUntilUpgrade(boolean hasAgreedOnSecond) throws Exception {
        run(ReleasedJar.pathOfSecond(), mix -> {
            if (hasAgreedOnSecond) {
                mix.cluster.await(
                        () -> mix.releasedClient("upgrade", "--yes").exitCode() == 0, "0.2 agrees on version 2");
            }
            mix.updateAndRollBackTwoNodes();
            Said refused = mix.client(LocalCluster.OWN_CLASS_PATH, "upgrade", "--yes");
            assertEquals(1, refused.exitCode(), refused.text());
            assertTrue(refused.text().contains("[a, b]"), refused.text());
            mix.change("c", mix.jar);

            mix.updateAndUpgrade();
            mix.cluster.load.stop();
            mix.cluster.check();
        });
    }

    /** The steps of a test. */
    private interface Scenario {
        void run(Mix mix) throws Exception;
    }

    /** Runs {@code scenario} on a cluster under load whose nodes all start from {@code jar}. */
    private void run(String jar, Scenario scenario) throws Exception {
        LocalCluster.Options options =
                new LocalCluster.Options(SETTINGS, List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        try (LocalCluster nodes = LocalCluster.create(ClusterObserver.ACTORS, options)) {
            nodes.nodes().forEach(node -> nodes.runFrom(node, jar));
            nodes.startAll();
            try (MixedCluster cluster = new MixedCluster(nodes)) {
                cluster.awaitHealth("all nodes of the released version take part");
                cluster.load.start(SEED);
                scenario.run(new Mix(cluster, jar));
            }
        }
    }

    /** How a command ended, and all that it said. */
    private record Said(int exitCode, String text) {}

    /** A cluster in which each node runs one of two versions. */
    private final class Mix {
        private final MixedCluster cluster;
        private final GroupOperator operator;
        private final String jar;
        private int mixes;

        Mix(MixedCluster cluster, String jar) {
            this.cluster = cluster;
            this.operator = new GroupOperator(cluster.nodes, cluster.load.system(), cluster.observer);
            this.jar = jar;
        }

        /** Updates a, b and c, and then rolls a and b back, with every fault in every mix. */
        void updateAndRollBackTwoNodes() throws Exception {
            for (String node : cluster.nodes.nodes()) {
                change(node, LocalCluster.OWN_CLASS_PATH);
                tryAll();
            }
            for (String node : List.of("a", "b")) {
                change(node, jar);
                tryAll();
            }
        }

        /** Updates every node and agrees on the present version. Released clients keep working, also after a failover. */
        void updateAndUpgrade() throws Exception {
            for (String node : cluster.nodes.nodes()) {
                change(node, LocalCluster.OWN_CLASS_PATH);
            }
            cluster.await(
                    () -> client(LocalCluster.OWN_CLASS_PATH, "upgrade", "--yes")
                                    .exitCode()
                            == 0,
                    "all groups agree on the present version");
            lead("a", "c", true);
            askWithReleasedClient();
        }

        void change(String node, String classPath) throws InterruptedException {
            released.remove(node);
            if (classPath.equals(jar)) {
                released.add(node);
            }
            cluster.change(node, classPath);
        }

        /**
         * If there are nodes of both versions, one leads. In the next mix the other does. In the first two a node that follows loses its disk, in
         * those that come back to the released version it leaves and joins again.
         */
        void tryAll() throws Exception {
            List<String> current = cluster.nodes.nodes().stream()
                    .filter(node -> !released.contains(node))
                    .toList();
            askWithReleasedClient();
            if (!released.isEmpty() && !current.isEmpty()) {
                boolean isUpdate = mixes < 2;
                if (mixes % 2 == 0) {
                    lead(current.get(0), released.get(released.size() - 1), isUpdate);
                } else {
                    lead(released.get(0), current.get(current.size() - 1), isUpdate);
                }
                mixes++;
            }
        }

        /** {@code leader} leads, {@code other} gets a snapshot from it for an empty disk, and then the leader is killed. */
        private void lead(String leader, String other, boolean losesItsDisk) throws Exception {
            cluster.handOverTo(leader);
            cluster.await(() -> logBeginsBehindSnapshot(leader), leader + " cuts its log");
            if (losesItsDisk) {
                cluster.nodes.kill(other);
            } else {
                operator.leave(other);
                cluster.nodes.stopAndWait(other);
            }
            wipe(other);
            cluster.nodes.start(other);
            if (!losesItsDisk) {
                operator.join(other);
            }
            cluster.awaitHealth(
                    other + (losesItsDisk ? " has lost its disk" : " has left and joined") + " under " + leader);
            cluster.await(
                    () -> logBeginsBehindSnapshot(other),
                    other + " has a snapshot, which can only be that of its leader");

            cluster.handOverTo(leader);
            cluster.killLeader(leader);
        }

        private boolean logBeginsBehindSnapshot(String node) {
            return ClusterObserver.ACTORS.stream()
                    .allMatch(actor -> cluster.status(actor, node)
                            .filter(status -> status.group().log().firstIndex() > 1)
                            .isPresent());
        }

        /** What an operator's shell does that has the released jar. */
        private void askWithReleasedClient() throws InterruptedException {
            String written = "by " + released.size() + " of three";
            assertEquals(new Said(0, ""), releasedClient("kv", "put", "released-client", written));
            assertEquals(new Said(0, written), releasedClient("kv", "get", "released-client"));
            cluster.await( // There may be an election.
                    () -> releasedClient("members", "list").exitCode() == 0, "the released client lists the members");
            cluster.await(() -> releasedClient("status").exitCode() == 0, "the released client finds all well");
        }

        private Said releasedClient(String... command) {
            return client(jar, command);
        }

        private Said client(String classPath, String... command) {
            List<String> line = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    classPath,
                    Main.class.getName()));
            line.addAll(List.of(command));
            line.addAll(List.of("--config", cluster.nodes.clientConfig().toString(), "--timeout", "60"));
            try {
                Process process =
                        new ProcessBuilder(line).redirectErrorStream(true).start();
                String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                return new Said(process.onExit().join().exitValue(), said.strip());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void wipe(String node) throws IOException {
            try (Stream<Path> files = Files.walk(cluster.nodes.dataOf(node))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
