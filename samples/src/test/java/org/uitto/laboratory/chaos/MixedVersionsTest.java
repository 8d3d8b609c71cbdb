package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeHostPlacement;
import org.uitto.samples.Main;
import org.uitto.samples.ReleasedJar;
import org.uitto.samples.TestJvm;

/**
 * A rolling update from the last release to this one, and a rolling downgrade, under load. In the mixed clusters each
 * version leads, sends its snapshot to an empty node of the other version, and is killed.
 *
 * <p>A long test starts about fifty JVMs one after another, so its duration depends on the machine. Failures are detected by
 * the time limit of each step instead, see {@link MixedCluster#await}.
 */
@Timeout(3600)
class MixedVersionsTest {
    /** Frequent snapshots and a short retained log, so that a joining node needs a snapshot. */
    private static final String SETTINGS = """
            uitto.journal.segment-size = 1 MiB
            uitto.snapshot { after-log-bytes = 64 KiB, retained-log-bytes = 4 KiB }
            """;

    private static final long SEED = 41;

    private final List<String> released = new ArrayList<>(LocalCluster.NODES);

    @TempDir
    private Path folder = Path.of("");

    @Tag("thorough")
    @Tag("acceptance")
    @Test
    void theLastReleaseIsUpdatedNodeByNodeUnderLoad() throws Exception {
        run(mix -> {
            mix.updateAndUpgrade();
            mix.cluster.load.stop();
            assertTrue(mix.cluster.check() > 0);
        });
    }

    @Tag("long")
    @Test
    void theLastReleaseGoesForwardBackAndForwardUnderLoad() throws Exception {
        run(mix -> {
            for (String classPath : List.of(LocalCluster.OWN_CLASS_PATH, mix.jar)) {
                for (String node : mix.cluster.nodes.nodes()) {
                    mix.change(node, classPath);
                    mix.cluster.transferLeadershipTo(node);
                }
            }
            mix.updateAndUpgrade();
            mix.cluster.load.stop();
            assertTrue(mix.cluster.check() > 0);
        });
    }

    @Tag("long")
    @Test
    void aClusterOfTheLastReleaseCanBeRolledBackUntilUpgrade() throws Exception {
        run(mix -> {
            mix.updateAndRollBackTwoNodes();
            CommandResult refused = mix.client(TestJvm.command(), "upgrade", "--yes");
            assertEquals(1, refused.exitCode(), refused.text());
            assertTrue(refused.text().contains("[a, b]"), refused.text());
            mix.change("c", mix.jar);

            mix.updateAndUpgrade();
            mix.lead("a", "c", true);
            mix.askWithReleasedClient(); // Released clients keep working, also after a failover.
            mix.cluster.load.stop();
            mix.cluster.check();
        });
    }

    /** The steps of a test. */
    private interface Scenario {
        void run(Mix mix) throws Exception;
    }

    /** Runs {@code scenario} on a cluster under load whose nodes all start from the last release. */
    private void run(Scenario scenario) throws Exception {
        String jar = ReleasedJar.path(ReleasedJar.LAST);
        NodeHostPlacement withArchive = new NodeHostPlacement() {
            @Override
            public List<String> nodes() {
                return LocalCluster.NODES;
            }

            @Override
            public Map<String, String> environment(String node) {
                // This variable overrides the command line, which names the archive of the present version.
                return released.contains(node) && Files.exists(archive())
                        ? Map.of("_JAVA_OPTIONS", "-XX:SharedArchiveFile=" + archive())
                        : Map.of();
            }
        };
        LocalCluster.Options options =
                new LocalCluster.Options(SETTINGS, LocalCluster.Options.QUICK_START_SMALL_HEAP).at(withArchive);
        try (LocalCluster nodes = LocalCluster.create(MixedCluster.ACTORS, options)) {
            nodes.nodes().forEach(node -> nodes.runFrom(node, jar));
            nodes.startAll();
            try (MixedCluster cluster = new MixedCluster(nodes)) {
                cluster.awaitHealth("all nodes of the released version are healthy");
                cluster.load.start(SEED);
                scenario.run(new Mix(cluster, jar));
            }
        }
    }

    /** The class data archive of the release. Its first client writes it, and all its later processes start faster. */
    private Path archive() {
        return folder.resolve("released.jsa");
    }

    /** The exit code and the output of a command. */
    private record CommandResult(int exitCode, String text) {}

    /** A cluster in which each node runs one of two versions. */
    private final class Mix {
        private final MixedCluster cluster;
        private final MembershipChanger operator;
        private final String jar;
        private int mixes;

        Mix(MixedCluster cluster, String jar) {
            this.cluster = cluster;
            this.operator = new MembershipChanger(cluster.nodes, cluster.load.system(), cluster.observer);
            this.jar = jar;
        }

        /** Updates a, b and c, and then rolls a and b back, with every fault in every mix. */
        void updateAndRollBackTwoNodes() throws Exception {
            for (String node : cluster.nodes.nodes()) {
                change(node, LocalCluster.OWN_CLASS_PATH);
                exerciseMix();
            }
            for (String node : List.of("a", "b")) {
                change(node, jar);
                exerciseMix();
            }
        }

        /** Updates every node and agrees on the present version. */
        void updateAndUpgrade() throws Exception {
            for (String node : cluster.nodes.nodes()) {
                change(node, LocalCluster.OWN_CLASS_PATH);
            }
            cluster.await(
                    () -> client(TestJvm.command(), "upgrade", "--yes").exitCode() == 0,
                    "all groups agree on the present version");
        }

        void change(String node, String classPath) throws InterruptedException {
            released.remove(node);
            if (classPath.equals(jar)) {
                released.add(node);
            }
            cluster.change(node, classPath);
        }

        /**
         * In a mixed cluster, makes one version lead, alternating from one mix to the next. In the first two mixes a
         * follower loses its disk; during the downgrade it leaves and rejoins.
         */
        void exerciseMix() throws Exception {
            List<String> current = cluster.nodes.nodes().stream()
                    .filter(node -> !released.contains(node))
                    .toList();
            askWithReleasedClient();
            if (!released.isEmpty() && !current.isEmpty()) {
                boolean isUpdate = mixes < 2;
                if (mixes % 2 == 0) {
                    lead(current.getFirst(), released.getLast(), isUpdate);
                } else {
                    lead(released.getFirst(), current.getLast(), isUpdate);
                }
                mixes++;
            }
        }

        /** Makes {@code leader} the leader, has it send a snapshot to the wiped {@code other}, and then kills it. */
        private void lead(String leader, String other, boolean losesItsDisk) throws Exception {
            cluster.transferLeadershipTo(leader);
            cluster.await(() -> isLogCompacted(leader), leader + " has compacted its log");
            if (losesItsDisk) {
                cluster.nodes.kill(other);
            } else {
                operator.leave(other);
                cluster.stop(other);
            }
            wipe(other);
            cluster.nodes.start(other);
            if (!losesItsDisk) {
                operator.join(other);
            }
            cluster.awaitHealth(
                    other + (losesItsDisk ? " has lost its disk" : " has left and joined") + " under " + leader);
            cluster.await(() -> isLogCompacted(other), other + " has a snapshot, which can only be that of its leader");

            cluster.transferLeadershipTo(leader);
            cluster.killLeader(leader);
        }

        private boolean isLogCompacted(String node) {
            return MixedCluster.ACTORS.stream()
                    .allMatch(actor -> cluster.status(actor, node)
                            .filter(status -> status.group().log().firstIndex() > 1)
                            .isPresent());
        }

        /** Runs operator commands from the released jar. */
        private void askWithReleasedClient() throws InterruptedException {
            String written = "by " + released.size() + " of three";
            assertEquals(new CommandResult(0, ""), releasedClient("kv", "put", "released-client", written));
            assertEquals(new CommandResult(0, written), releasedClient("kv", "get", "released-client"));
            cluster.await( // There may be an election.
                    () -> releasedClient("members", "list").exitCode() == 0, "the released client lists the members");
            cluster.await(
                    () -> releasedClient("status").exitCode() == 0, "the released client reports a healthy cluster");
        }

        private CommandResult releasedClient(String... command) {
            return client(
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-Xlog:disable",
                            TestJvm.ALLOW_UNSAFE,
                            "-Dpekko.loglevel=ERROR",
                            (Files.exists(archive()) ? "-XX:SharedArchiveFile=" : "-XX:ArchiveClassesAtExit=")
                                    + archive(),
                            "-cp",
                            jar),
                    command);
        }

        private CommandResult client(List<String> jvm, String... command) {
            List<String> line = new ArrayList<>(jvm);
            line.add(Main.class.getName());
            line.addAll(List.of(command));
            line.addAll(List.of("--config", cluster.nodes.clientConfig().toString(), "--timeout", "60"));
            try {
                Path output = cluster.nodes.clientConfig().resolveSibling("client.out");
                Process process = new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                try {
                    if (!process.waitFor(MixedCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                        fail(cluster.timeoutDiagnosis(List.of(command) + " has exited") + Files.readString(output));
                    }
                    return new CommandResult(
                            process.exitValue(), Files.readString(output).strip());
                } finally {
                    process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while running " + List.of(command), e);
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
