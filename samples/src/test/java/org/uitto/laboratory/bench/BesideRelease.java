package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/**
 * Benchmarks two versions side by side. Each has three counter nodes and a client, run from its own jar with its own
 * settings. They write in short alternating turns, so that background load affects both equally. Run it with the Maven
 * profile {@code versus}.
 */
final class BesideRelease {
    private static final List<String> DEFAULT_IN_FLIGHT = List.of("1", "16", "256", "1024");
    private static final Duration TURN = Duration.ofMillis(500);

    /** @param cpuMicros CPU time of all four processes per command */
    private record Turn(double perSecond, double cpuMicros) {}

    /** The processes of one version. */
    private static final class Version implements AutoCloseable {
        private final LocalCluster nodes;
        private final Process client;
        private final PrintWriter clientInput;

        Version(Path jar, boolean hasEntities, boolean isOnDisk) throws Exception {
            nodes = LocalCluster.create(
                    hasEntities ? List.of(SampleActor.COUNTER, SampleActor.LEAVES) : List.of(SampleActor.COUNTER),
                    isOnDisk
                            ? new LocalCluster.Options("uitto.entities.store = disk", List.of("-Xmx1g"))
                                    .at(() -> List.of("a"))
                            : new LocalCluster.Options("", hasEntities ? List.of("-Xmx2g") : List.of()));
            try (FileSystem files = FileSystems.newFileSystem(jar)) {
                Files.copy(
                        files.getPath("config/cluster.conf"),
                        nodes.clientConfig().resolveSibling("cluster.conf"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            nodes.nodes().forEach(node -> nodes.runFrom(node, jar.toString()));
            nodes.startAll();
            Path writer = Path.of(CounterWriter.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            client = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            jar + File.pathSeparator + writer,
                            CounterWriter.class.getName(),
                            nodes.clientConfig().toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            clientInput = new PrintWriter(client.outputWriter(UTF_8), true);
        }

        Turn write(String inFlight) throws IOException {
            Duration before = cpuTime();
            clientInput.println(inFlight + " " + TURN.toMillis());
            long writes = Long.parseLong(client.inputReader(UTF_8).readLine());
            return new Turn(
                    writes * 1e9 / TURN.toNanos(), cpuTime().minus(before).toNanos() / 1e3 / writes);
        }

        private Duration cpuTime() {
            return nodes.cpuTime().plus(client.info().totalCpuDuration().orElseThrow());
        }

        @Override
        public void close() {
            client.destroyForcibly();
            nodes.close();
        }
    }

    private BesideRelease() {}

    /**
     * Arguments: the older jar, the newer one, rounds to warm up, rounds to measure, and optionally the numbers of commands in
     * flight. A round takes 1 s for each of these numbers. With {@code 256:50}, 50 % of the 256 commands are reads.
     * {@code 256/1000000} writes to a million entities, which the first rounds create. {@code 256/1000000/disk} creates them
     * before the first round, in the disk store of a single node; it needs release 0.4 or later.
     */
    public static void main(String[] arguments) throws Exception {
        List<String> inFlight =
                arguments.length > 4 ? Stream.of(arguments).skip(4).toList() : DEFAULT_IN_FLIGHT;
        boolean hasEntities = inFlight.stream().anyMatch(level -> level.contains("/"));
        boolean isOnDisk = inFlight.stream().anyMatch(level -> level.endsWith("/disk"));
        try (Version older = new Version(Path.of(arguments[0]).toAbsolutePath(), hasEntities, isOnDisk);
                Version newer = new Version(Path.of(arguments[1]).toAbsolutePath(), hasEntities, isOnDisk)) {
            List<List<Turn[]>> pairs =
                    inFlight.stream().<List<Turn[]>>map(_ -> new ArrayList<>()).toList();
            for (int round = -Integer.parseInt(arguments[2]); round < Integer.parseInt(arguments[3]); round++) {
                for (int level = 0; level < inFlight.size(); level++) {
                    Turn[] pair = new Turn[2];
                    for (int each : round % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
                        pair[each] = (each == 0 ? older : newer).write(inFlight.get(level));
                    }
                    if (round >= 0) {
                        pairs.get(level).add(pair);
                    }
                }
            }
            System.out.println(
                    "in flight | commands/s: older, newer, ratio (quartiles) | CPU time per command in us: older, newer, ratio (quartiles)");
            IntStream.range(0, inFlight.size())
                    .forEach(level -> System.out.println(inFlight.get(level) + " | "
                            + compared(pairs.get(level), Turn::perSecond) + " | "
                            + compared(pairs.get(level), Turn::cpuMicros)));
        }
    }

    /** Formats the medians. The quartiles are those of the ratios of each pair of turns. */
    private static String compared(List<Turn[]> pairs, ToDoubleFunction<Turn> figure) {
        double[] older = sorted(pairs, pair -> figure.applyAsDouble(pair[0]));
        double[] newer = sorted(pairs, pair -> figure.applyAsDouble(pair[1]));
        double[] ratios = sorted(pairs, pair -> figure.applyAsDouble(pair[1]) / figure.applyAsDouble(pair[0]));
        int count = pairs.size();
        return String.format(
                Locale.ROOT,
                "%,.1f, %,.1f, %.2f (%.2f to %.2f)",
                older[count / 2],
                newer[count / 2],
                newer[count / 2] / older[count / 2],
                ratios[count / 4],
                ratios[count * 3 / 4]);
    }

    private static double[] sorted(List<Turn[]> pairs, ToDoubleFunction<Turn[]> figure) {
        return pairs.stream().mapToDouble(figure).sorted().toArray();
    }
}
