package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.typesafe.config.ConfigUtil;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.server.LoopbackPorts;

/** Three {@link ServiceProcess} nodes with only {@code uitto.conf} and a shared log. Each sends a third of the load, and exits with this process. */
final class ServiceCluster implements Closeable {
    static final int NODES = 3;

    /** A load that the nodes divide among themselves. */
    interface Load {
        /** Returns the request for one node, without the seconds. */
        String partOf(int node);
    }

    private static final String SETTINGS = """
            include required(classpath("uitto.conf"))
            uitto { node = n%s, data-directory = %s, members { n0 = "127.0.0.1:%s", n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s" } }
            """;

    private final String name;
    private final Path folder = Files.createTempDirectory("uitto-service-");
    private final List<Process> nodes = new ArrayList<>();
    private final double startSeconds;
    private boolean hasFailedCalls;

    /** Starts the nodes, and prints how long it takes until every type has replied to each. {@code main} gets the settings, and then {@code arguments}. */
    ServiceCluster(String name, String classPath, List<String> jvmOptions, Class<?> main, String... arguments)
            throws IOException {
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
                    main.getName(),
                    SETTINGS.formatted(node, data, ports.get(0), ports.get(1), ports.get(2))));
            command.addAll(List.of(arguments));
            nodes.add(new ProcessBuilder(command)
                    .redirectError(logOf(node).toFile())
                    .start());
        }
        for (int node = 0; node < NODES; node++) {
            replyOf(node);
        }
        startSeconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%s serves after %.1f s, and %.1f s of CPU time for each node. Processes: %s, logs: %s%n",
                name,
                startSeconds,
                cpuSeconds() / NODES,
                nodes.stream().map(Process::pid).toList(),
                folder);
    }

    /** Starts a cluster that runs another samples jar, or has a further JVM option. */
    static ServiceCluster ofVariant(String variant, List<String> jvmOptions, Class<?> main, String... arguments)
            throws IOException {
        if (variant.endsWith(".jar")) {
            return new ServiceCluster(
                    variant, PerformanceCluster.classPathOf(Path.of(variant)), jvmOptions, main, arguments);
        }
        List<String> options = new ArrayList<>(jvmOptions);
        options.add(variant);
        return new ServiceCluster(variant, LocalCluster.OWN_CLASS_PATH, options, main, arguments);
    }

    String name() {
        return name;
    }

    double startSeconds() {
        return startSeconds;
    }

    /** Returns the CPU time that all nodes have used so far. */
    double cpuSeconds() {
        return nodes.stream()
                        .mapToLong(node ->
                                node.info().totalCpuDuration().orElseThrow().toMillis())
                        .sum()
                / 1e3;
    }

    /** Returns the bytes that all nodes have allocated so far. */
    long allocatedBytes() throws IOException {
        return ask(_ -> ServiceProcess.ALLOCATED).stream()
                .mapToLong(reply -> Long.parseLong(reply[0]))
                .sum();
    }

    Turn run(Load load, int seconds) throws IOException {
        long perSecond = 0;
        long failedCount = 0;
        Histogram nanos = new Histogram(3);
        for (String[] reply : ask(node -> load.partOf(node) + " " + seconds)) {
            perSecond += Long.parseLong(reply[0]);
            failedCount += Long.parseLong(reply[1]);
            nanos.add(Histogram.decodeFromByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(reply[2])), 0));
        }
        hasFailedCalls |= failedCount > 0;
        return new Turn(
                perSecond, nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6, failedCount);
    }

    /** Sends each node its request, and returns the words of their replies. */
    List<String[]> ask(IntFunction<String> requests) throws IOException {
        for (int node = 0; node < NODES; node++) {
            send(node, requests.apply(node));
        }
        List<String[]> replies = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            replies.add(wordsOfReply(node));
        }
        return replies;
    }

    /** Like {@link #ask}, for the first node alone. */
    String[] askFirst(String request) throws IOException {
        send(0, request);
        return wordsOfReply(0);
    }

    private void send(int node, String request) throws IOException {
        nodes.get(node).outputWriter(UTF_8).append(request + "\n").flush();
    }

    private String[] wordsOfReply(int node) throws IOException {
        return replyOf(node).substring(PerformanceProcess.REPLY.length()).split(" ", -1);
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

    /** Stops the nodes, and keeps their logs if a node or a call has failed. */
    @Override
    public void close() throws IOException {
        boolean hasFailed = hasFailedCalls || !nodes.stream().allMatch(Process::isAlive);
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        if (!hasFailed) {
            MoreFiles.deleteRecursively(folder);
        }
    }
}
