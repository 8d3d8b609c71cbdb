package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.ReleasedJar;

/**
 * Nodes of version 0.1, as of commit f7334c7, and of this one are one cluster: it is updated node by node while clients work on it,
 * and taken back node by node. In every mix each version leads, has the other's nodes join on empty disks with its snapshot, and
 * dies.
 */
@Tag("thorough")
@Timeout(1200)
class MixedVersionsTest {
    /** Snapshots come often, and little is kept behind them: whoever joins needs one. */
    private static final String SETTINGS = """
            uitto.journal.segment-size = 1 MiB
            uitto.snapshot { after-log-bytes = 64 KiB, retained-log-bytes = 4 KiB }
            """;

    private static final long SEED = 41;

    private final List<String> released = new ArrayList<>(LocalCluster.NODES);

    @Test
    void aClusterIsUpdatedAndTakenBackNodeByNode() throws Exception {
        String jar = ReleasedJar.path();
        LocalCluster.Options options =
                new LocalCluster.Options(SETTINGS, List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        try (LocalCluster nodes = LocalCluster.create(Observer.ACTORS, options)) {
            nodes.nodes().forEach(node -> nodes.runFrom(node, jar));
            nodes.startAll();
            try (MixedCluster cluster = new MixedCluster(nodes)) {
                Mix mix = new Mix(cluster, jar);
                cluster.awaitHealth("all nodes of version 0.1 take part");
                cluster.load.start(SEED);

                for (String node : nodes.nodes()) {
                    mix.change(node, LocalCluster.OWN_CLASS_PATH);
                    mix.tryAll();
                }
                mix.change("a", jar);
                mix.tryAll();
                mix.change("b", jar);
                mix.tryAll();
                cluster.load.stop();
                long counted = cluster.check();
                mix.change("c", jar);

                assertEquals(counted, cluster.check(), "the last node took nothing with it");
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
            return Observer.ACTORS.stream()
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
            List<String> line = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-jar",
                    jar));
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
