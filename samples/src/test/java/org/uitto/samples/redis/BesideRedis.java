package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.tools.server.LoopbackPorts;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Benchmarks this service against Debian's Redis with {@code appendfsync always}, in alternating turns on one machine:
 * one node and three nodes, against a standalone Redis and one with a replica. Run it with this module's Maven profile
 * {@code versus}.
 */
final class BesideRedis implements AutoCloseable {
    static final int CONNECTIONS = 256;
    static final int KEYS = 100_000;
    static final String RANDOM = "__rand_int__";

    private static final String STREAM = "jobs";
    private static final Duration TURN = Duration.ofSeconds(2);
    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
            "include required(classpath(\"redis-node.conf\"))", SmallMachineOptions.javaOptions());

    private record Load(List<String> command, int pipeline) {
        @Override
        public String toString() {
            return command.getFirst() + (pipeline == 1 ? "" : ", pipelines of " + pipeline);
        }
    }

    private static final List<String> SET = List.of("SET", "key:" + RANDOM, "xxx");
    private static final List<String> XADD = List.of("XADD", STREAM, "*", "field", "value");
    private static final List<Load> LOADS =
            List.of(new Load(SET, 1), new Load(SET, 16), new Load(XADD, 1), new Load(XADD, 16));

    record Turn(double perSecond, double p99Millis) {}

    /** @param ports the ports of its nodes, one of which is the master */
    private record Contender(String name, List<Integer> ports, boolean isWaiting, Map<Load, List<Turn>> turns) {
        Contender(String name, List<Integer> ports, boolean isWaiting) {
            this(name, ports, isWaiting, new LinkedHashMap<>());
            LOADS.forEach(load -> turns.put(load, new ArrayList<>()));
        }
    }

    private final Path folder = Files.createTempDirectory("beside-redis-");
    private final List<Process> servers = new ArrayList<>();
    private final LocalCluster one = LocalCluster.create(SampleActor.REDIS, OPTIONS.at(() -> List.of("a")));
    private final LocalCluster three = LocalCluster.create(SampleActor.REDIS, OPTIONS);

    private BesideRedis() throws IOException {}

    /** Arguments: warm-up rounds for Uitto's nodes (30 s each), measured rounds (40 s each). */
    public static void main(String[] arguments) throws Exception {
        try (BesideRedis bench = new BesideRedis()) {
            bench.run(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
        }
    }

    private void run(int warmUps, int rounds) throws Exception {
        int master = startRedis();
        startRedis("--replicaof", EmbeddedRedis.LOOPBACK, Integer.toString(master));
        List<Integer> replicated = start(three);
        List<Contender> all = List.of(
                new Contender("Uitto, one node", start(one), false),
                new Contender("Uitto, three nodes", replicated, false),
                new Contender("Uitto, three nodes, WAIT 1", replicated, true),
                new Contender("Redis", List.of(startRedis()), false),
                new Contender("Redis and a replica, WAIT 1", List.of(master), true));
        for (int round = -warmUps; round < rounds; round++) {
            for (Load load : LOADS) {
                for (Contender each : round < 0 ? all.subList(0, 3) : all) {
                    turn(each, load);
                }
            }
        }
        System.out.println("median commands/s (p99 in ms) | "
                + LOADS.stream().map(Load::toString).collect(Collectors.joining(" | ")));
        for (Contender each : all) {
            System.out.println(each.name + " | "
                    + each.turns.values().stream()
                            .map(turns -> medians(turns.subList(turns.size() - rounds, turns.size())))
                            .collect(Collectors.joining(" | ")));
        }
    }

    private static List<Integer> start(LocalCluster cluster) {
        cluster.startAll();
        return cluster.nodes().stream()
                .map(node -> HostAndPort.from(cluster.redis(node)).getPort())
                .toList();
    }

    private int startRedis(String... more) throws IOException {
        int port = LoopbackPorts.one();
        servers.add(startRedis(port, Files.createDirectory(folder.resolve("redis-" + port)), more));
        return port;
    }

    /** Starts Debian's Redis with {@code appendfsync always}. */
    static Process startRedis(int port, Path data, String... more) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("redis-server", "--bind", EmbeddedRedis.LOOPBACK, "--port", "" + port));
        command.addAll(
                List.of("--dir", data.toString(), "--appendonly", "yes", "--appendfsync", "always", "--save", ""));
        command.addAll(List.of(more));
        return new ProcessBuilder(command)
                .redirectOutput(data.resolve("log").toFile())
                .start();
    }

    private static void turn(Contender contender, Load load) throws Exception {
        int port = emptiedMaster(contender);
        List<Turn> turns = contender.turns.getOrDefault(load, List.of());
        double expected = turns.isEmpty() ? 20_000.0 * Math.min(load.pipeline, 4) : turns.getLast().perSecond;
        turns.add(
                contender.isWaiting
                        ? new WaitingLoad(load.command, load.pipeline).run(port, TURN)
                        : benchmark(port, load, (long) (expected * TURN.toSeconds())));
    }

    /** Waits for a master, deletes its stream and returns its port. */
    private static int emptiedMaster(Contender contender) throws InterruptedException {
        while (true) {
            for (int port : contender.ports) {
                try (Jedis client = new Jedis(EmbeddedRedis.LOOPBACK, port)) {
                    client.del(STREAM); // Any node accepts this while the leader is unknown.
                    if (client.info("replication").contains("role:master")) {
                        return port;
                    }
                } catch (JedisException _) {
                    TimeUnit.MILLISECONDS.sleep(20); // The node is not the leader, or has not started yet.
                }
            }
        }
    }

    private static Turn benchmark(int port, Load load, long count) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("redis-benchmark --csv -p %d -c %d -r %d -P %d -n %d"
                .formatted(port, CONNECTIONS, KEYS, load.pipeline, count)
                .split(" ")));
        command.addAll(load.command);
        Process benchmark =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        List<String> output = benchmark.inputReader(UTF_8).lines().toList();
        if (benchmark.waitFor() != 0) {
            throw new IOException(command + " has failed: " + output);
        }
        String[] figures = output.getLast().replace("\"", "").split(",", -1);
        return new Turn(Double.parseDouble(figures[1]), Double.parseDouble(figures[6]));
    }

    private static String medians(List<Turn> turns) {
        return String.format(
                Locale.ROOT, "%,.0f (%.1f)", median(turns, Turn::perSecond), median(turns, Turn::p99Millis));
    }

    private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        return turns.stream().mapToDouble(figure).sorted().toArray()[turns.size() / 2];
    }

    @Override
    public void close() throws IOException {
        one.close();
        three.close();
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        MoreFiles.deleteRecursively(folder);
    }
}
