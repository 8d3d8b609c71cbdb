package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.uitto.tools.server.LoopbackPorts;

/** Three {@link ServiceNode} processes with only {@code uitto.conf}. Each sends a third of the load, and exits with this process. */
final class ServiceCluster implements ServiceBenchmark.Service {
    static final int NODES = 3;

    private static final String SETTINGS = """
            include required(classpath("uitto.conf"))
            uitto { node = n%s, data-directory = %s, members { n0 = "127.0.0.1:%s", n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s" } }
            """;

    private final String name;
    private final Path folder = Files.createTempDirectory("uitto-service-");
    private final List<Process> nodes = new ArrayList<>();

    /** Starts the nodes, and prints how long it takes until every type has acknowledged a write from each. */
    ServiceCluster(String name, String classPath, List<String> jvmOptions, int typeCount) throws IOException {
        this.name = name;
        List<Integer> ports = List.copyOf(LoopbackPorts.free(NODES));
        long startNanos = System.nanoTime();
        for (int node = 0; node < NODES; node++) {
            String data = ConfigUtil.quoteString(folder.resolve("n" + node).toString());
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString()));
            command.addAll(jvmOptions);
            command.addAll(List.of(
                    "-cp",
                    classPath,
                    ServiceNode.class.getName(),
                    SETTINGS.formatted(node, data, ports.get(0), ports.get(1), ports.get(2)),
                    Integer.toString(typeCount)));
            nodes.add(new ProcessBuilder(command)
                    .redirectError(logOf(node).toFile())
                    .start());
        }
        for (int node = 0; node < NODES; node++) {
            replyOf(node);
        }
        System.out.printf(
                Locale.ROOT,
                "%s serves %d types after %.1f s, and %.1f s of CPU time for each node. Processes: %s, logs: %s%n",
                name,
                typeCount,
                (System.nanoTime() - startNanos) / 1e9,
                nodes.stream()
                                .mapToLong(node -> node.info()
                                        .totalCpuDuration()
                                        .orElseThrow()
                                        .toMillis())
                                .sum()
                        / 1e3
                        / NODES,
                nodes.stream().map(Process::pid).toList(),
                folder);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ServiceLoad.Turn run(ServiceLoad load, int seconds) throws IOException {
        for (int node = 0; node < NODES; node++) {
            nodes.get(node)
                    .outputWriter(UTF_8)
                    .append(load.partOf(node) + " " + seconds + "\n")
                    .flush();
        }
        long perSecond = 0;
        Histogram nanos = new Histogram(3);
        for (int node = 0; node < NODES; node++) {
            String[] reply = replyOf(node).split(" ", -1);
            perSecond += Long.parseLong(reply[1]);
            nanos.add(Histogram.decodeFromByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(reply[2])), 0));
        }
        return new ServiceLoad.Turn(
                perSecond, nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
    }

    private String replyOf(int node) throws IOException {
        return nodes.get(node)
                .inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(PerformanceProcess.REPLY))
                .findFirst()
                .orElseThrow(() -> new IOException("A node of " + name + " has exited; see " + logOf(node)));
    }

    private Path logOf(int node) {
        return folder.resolve("n" + node + ".log");
    }

    /** Stops the nodes, and keeps their logs if one has failed. */
    @Override
    public void close() throws IOException {
        boolean hasFailed = !nodes.stream().allMatch(Process::isAlive);
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        if (!hasFailed) {
            MoreFiles.deleteRecursively(folder);
        }
    }
}
