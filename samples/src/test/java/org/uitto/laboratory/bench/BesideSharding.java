package org.uitto.laboratory.bench;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Benchmarks writes to entities of Pekko Cluster Sharding (three nodes and a client) on {@code uitto.journal} and on
 * JDBC with H2, and then writes to Uitto's entities, as {@code bench --entities} does. Each Cluster Sharding node has
 * its own journal, so nothing is replicated there. Run it with this module's Maven profile {@code versus}.
 */
final class BesideSharding implements AutoCloseable {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(60);
    private static final int IN_FLIGHT = 256;
    private static final int ACTIVE_ENTITIES = 1_000;
    private static final int NODES = 3;

    /** Each node keeps as many entities active as a Uitto node does. */
    private static final String SETTINGS = """
            uitto.node = %1$s
            uitto.journal { directory = "%2$s/journal", segment-size = 16 MiB }
            uitto-h2.file = "%2$s/h2"
            pekko {
              loglevel = ERROR
              actor.provider = cluster
              scheduler.ticks-per-wheel = 16
              remote.artery { canonical { hostname = "127.0.0.1", port = %3$d }, bind.bind-timeout = 30 s }
              cluster {
                seed-nodes = ["pekko://sharded@127.0.0.1:%4$d"]
                roles = [%5$s]
                role.host.min-nr-of-members = 3
                failure-detector.acceptable-heartbeat-pause = 20 s
                sharding.passivation { strategy = default-strategy, default-strategy.active-entity-limit = 10000 }
              }
              persistence { journal.plugin = "%6$s", max-concurrent-recoveries = 256 }
              persistence.snapshot-store.plugin = "pekko.persistence.no-snapshot-store"
            }
            """;

    private final Path folder = Files.createTempDirectory("beside-sharding-");
    private final List<Integer> ports = List.copyOf(LoopbackPorts.free(NODES + 1));
    private final List<Process> nodes = new ArrayList<>();
    private final byte[] payload = new byte[100];
    private final String journal;
    private final ActorSystem<Void> client;

    private BesideSharding(String journal) throws IOException {
        this.journal = journal;
        for (int number = 0; number < NODES; number++) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString()));
            command.addAll(EntitiesBench.javaOptions(1_000_000));
            command.addAll(List.of(
                    "-cp",
                    LocalCluster.OWN_CLASS_PATH,
                    ShardedText.class.getName(),
                    settings(number, "host").toString()));
            nodes.add(new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
        this.client = ShardedText.start(settings(NODES, "client").toFile());
        ThreadLocalRandom.current().nextBytes(payload);
    }

    private Path settings(int number, String role) throws IOException {
        String name = "n" + number;
        String ofH2 = journal.equals("jdbc-journal") ? Files.readString(Path.of("../config/journal-h2.conf")) : "";
        return Files.writeString(
                folder.resolve(name + ".conf"),
                ofH2 + SETTINGS.formatted(name, folder.resolve(name), ports.get(number), ports.get(0), role, journal));
    }

    /** Arguments: how many entities, seconds of warm-up, seconds of each measurement. */
    public static void main(String[] arguments) throws Exception {
        int entities = Integer.parseInt(arguments[0]);
        Duration warming = Duration.ofSeconds(Long.parseLong(arguments[1]));
        Duration measuring = Duration.ofSeconds(Long.parseLong(arguments[2]));
        for (String journal : List.of("uitto.journal", "jdbc-journal")) {
            try (BesideSharding sharding = new BesideSharding(journal)) {
                sharding.write(1).toCompletableFuture().get();
                sharding.run(entities, warming);
                System.out.println(sharding.run(entities, measuring));
                sharding.run(Math.min(entities, ACTIVE_ENTITIES), measuring);
                System.out.println(sharding.run(Math.min(entities, ACTIVE_ENTITIES), measuring));
            }
        }
        try (EntitiesBench bench = new EntitiesBench(entities, 1, Optional.empty(), line -> {})) {
            System.out.println("Uitto: " + bench.measure(warming, measuring));
        }
    }

    private CompletionStage<Long> write(int entities) {
        return ClusterSharding.get(client)
                .entityRefFor(
                        ShardedText.KEY, "leaf-" + ThreadLocalRandom.current().nextInt(entities))
                .ask(replyTo -> new TextEntity.Write(payload, replyTo), ASK_TIMEOUT);
    }

    /** Writes to random entities and returns a summary of throughput and latency. */
    private String run(int entities, Duration duration) throws Exception {
        Latencies<Long> answers = new Latencies<>();
        Latencies.Phase phase = answers.measure(client, () -> write(entities), IN_FLIGHT, Latencies.lasting(duration));
        return String.format(
                Locale.ROOT,
                "Cluster Sharding on %s, %d entities: writes_per_second=%d, p50_us=%d, p99_us=%d, failed=%d",
                journal,
                entities,
                phase.perSecond(),
                phase.micros(50),
                phase.micros(99),
                answers.failed());
    }

    @Override
    public void close() throws IOException {
        client.terminate();
        client.getWhenTerminated().toCompletableFuture().join();
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        MoreFiles.deleteRecursively(folder);
    }
}
