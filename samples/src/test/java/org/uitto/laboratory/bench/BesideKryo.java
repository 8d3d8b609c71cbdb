package org.uitto.laboratory.bench;

import com.google.common.io.MoreFiles;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Benchmarks writes to entities with Jackson CBOR against writes to equal entities with Kryo. Both types run on the same three node
 * processes, and are measured in alternating windows. Run it with this module's Maven profile {@code versus}.
 */
final class BesideKryo implements AutoCloseable {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WINDOW = Duration.ofSeconds(2);
    private static final int IN_FLIGHT = 256;
    private static final List<String> NODES = List.of("a", "b", "c");

    private static final String SHARED_SETTINGS = """
            uitto.members { a = "127.0.0.1:%d", b = "127.0.0.1:%d", c = "127.0.0.1:%d" }
            uitto.proxy.give-up-after = 60 s
            uitto.events.keep = log
            pekko {
              loglevel = ERROR
              actor.provider = remote
              actor.serialization-bindings { "%s" = jackson-cbor }
              remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, bind.bind-timeout = 30 s }
            }
            """;

    private static final String NODE_SETTINGS = """
            uitto.node = %1$s
            uitto.journal.directory = "%2$s/journal"
            uitto.snapshot-store.directory = "%2$s/snapshots"
            pekko.remote.artery.canonical.port = %3$d
            """;

    /** {@link TextEntity} without Kryo ids. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    static final class CborText extends ReplicatedBehavior<CborText.Write, CborText.Written, CborText.Text> {
        static final EntityTypeKey<Write> KEY = EntityTypeKey.create(Write.class, "CborText");

        public interface Cbor {}

        public record Write(byte[] payload, ActorRef<Long> replyTo) implements Cbor {}

        @Immutable
        public record Written(byte[] payload) implements Cbor {}

        @Immutable
        public record Text(long writes, byte[] payload) implements Cbor {}

        @Override
        protected Text emptyState() {
            return new Text(0, new byte[0]);
        }

        @Override
        protected CommandHandler<Write, Written, Text> commandHandler() {
            return (_, write) ->
                    Effect().persist(new Written(write.payload())).thenReply(write.replyTo(), Text::writes);
        }

        @Override
        protected EventHandler<Text, Written> eventHandler() {
            return (state, written) -> new Text(state.writes() + 1, written.payload());
        }
    }

    /** A node with both entity types. */
    static final class Node {
        private Node() {}

        /** Runs with the settings in a file, until its standard input ends. */
        public static void main(String[] arguments) throws IOException {
            ClusterSharding sharding = ClusterSharding.get(start(new File(arguments[0])));
            sharding.init(Entity.of(TextEntity.KEY, _ -> new TextEntity()));
            sharding.init(Entity.of(CborText.KEY, _ -> new CborText()));
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }
    }

    private final Path folder = Files.createTempDirectory("beside-kryo-");
    private final List<Process> nodes = new ArrayList<>();
    private final byte[] payload = new byte[100];
    private final int entities;
    private final ActorSystem<Void> client;

    private BesideKryo(int entities) throws IOException {
        this.entities = entities;
        List<Integer> ports = List.copyOf(LoopbackPorts.free(NODES.size()));
        String shared =
                SHARED_SETTINGS.formatted(ports.get(0), ports.get(1), ports.get(2), CborText.Cbor.class.getName());
        for (String node : NODES) {
            Path settings = Files.writeString(
                    folder.resolve(node + ".conf"),
                    shared + NODE_SETTINGS.formatted(node, folder.resolve(node), ports.get(nodes.size())));
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString()));
            command.addAll(EntitiesBench.javaOptions(1_000_000));
            command.addAll(List.of("-cp", LocalCluster.OWN_CLASS_PATH, Node.class.getName(), settings.toString()));
            nodes.add(new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
        this.client =
                start(Files.writeString(folder.resolve("client.conf"), shared).toFile());
        ThreadLocalRandom.current().nextBytes(payload);
    }

    private static ActorSystem<Void> start(File settings) {
        return ActorSystem.create(
                Behaviors.empty(),
                "bench",
                ConfigFactory.load(ConfigFactory.parseFile(settings).withFallback(ConfigFactory.defaultApplication())));
    }

    /** Arguments: the number of entities of each type, and the seconds of warm-up and of measurement for each type. */
    public static void main(String[] arguments) throws Exception {
        try (BesideKryo bench = new BesideKryo(Integer.parseInt(arguments[0]))) {
            bench.writeKryo()
                    .thenCompose(_ -> bench.writeCbor())
                    .toCompletableFuture()
                    .get();
            System.out.println("Warm-up: " + bench.compare(Duration.ofSeconds(Long.parseLong(arguments[1]))));
            System.out.println("Result: " + bench.compare(Duration.ofSeconds(Long.parseLong(arguments[2]))));
        }
    }

    private String compare(Duration each) throws Exception {
        long windows = Math.max(1, each.dividedBy(WINDOW));
        long kryo = 0;
        long cbor = 0;
        for (long window = 0; window < windows; window++) {
            kryo += countInWindow(this::writeKryo);
            cbor += countInWindow(this::writeCbor);
        }
        long seconds = windows * WINDOW.toSeconds();
        return String.format(
                Locale.ROOT,
                "entities=%d, kryo_writes_per_second=%d, cbor_writes_per_second=%d, ratio=%.2f",
                entities,
                kryo / seconds,
                cbor / seconds,
                (double) cbor / kryo);
    }

    private long countInWindow(Supplier<CompletionStage<Long>> write) throws Exception {
        Latencies<Long> replies = new Latencies<>();
        Latencies.Phase window = replies.measure(client, write, IN_FLIGHT, Latencies.lasting(WINDOW));
        replies.requireNoFailure();
        return window.latencyNanos().getTotalCount();
    }

    private CompletionStage<Long> writeKryo() {
        return ClusterSharding.get(client)
                .entityRefFor(TextEntity.KEY, randomId())
                .ask(replyTo -> new TextEntity.Write(payload, replyTo), ASK_TIMEOUT);
    }

    private CompletionStage<Long> writeCbor() {
        return ClusterSharding.get(client)
                .entityRefFor(CborText.KEY, randomId())
                .ask(replyTo -> new CborText.Write(payload, replyTo), ASK_TIMEOUT);
    }

    private String randomId() {
        return "text-" + ThreadLocalRandom.current().nextInt(entities);
    }

    @Override
    public void close() throws IOException {
        client.terminate();
        client.getWhenTerminated().toCompletableFuture().join();
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        MoreFiles.deleteRecursively(folder);
    }
}
