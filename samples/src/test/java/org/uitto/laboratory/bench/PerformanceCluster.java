package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.server.LoopbackPorts;

/** Three node processes and a client process for {@link Performance}, without JVM options. */
final class PerformanceCluster implements AutoCloseable {
    private static final int NODES = 3;

    /** What differs between the processes. Each system ignores the settings of the other. */
    private static final String OWN_SETTINGS = """
            include required(classpath("shop.conf"))
            uitto.node = "%1$s"
            uitto.journal.directory = "%2$s/journal"
            uitto.snapshot-store.directory = "%2$s/snapshots"
            uitto.members = null
            uitto.members { n0 = "127.0.0.1:%4$d", n1 = "127.0.0.1:%5$d", n2 = "127.0.0.1:%6$d" }
            pekko.loglevel = ERROR
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %3$d }
            pekko.cluster { seed-nodes = ["pekko://uitto@127.0.0.1:%4$d"], roles = [%7$s] }
            """;

    private final String name;
    private final Path folder = Files.createTempDirectory("uitto-performance-");
    private final List<Integer> ports = List.copyOf(LoopbackPorts.free(NODES + 1));
    private final List<Process> processes = new ArrayList<>();

    /** Starts the processes, and waits until they serve commands. They exit with this process. */
    PerformanceCluster(String name, String settings, String classPath) throws IOException {
        this.name = name;
        for (int number = 0; number <= NODES; number++) {
            boolean isNode = number < NODES;
            String own = OWN_SETTINGS.formatted(
                    isNode ? "n" + number : "",
                    folder.resolve("n" + number),
                    ports.get(number),
                    ports.get(0),
                    ports.get(1),
                    ports.get(2),
                    isNode ? "host" : "client");
            Path file = Files.writeString(folder.resolve(number + ".conf"), settings + "\n" + own);
            processes.add(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            classPath,
                            PerformanceProcess.class.getName(),
                            file.toString())
                    .redirectOutput(isNode ? ProcessBuilder.Redirect.DISCARD : ProcessBuilder.Redirect.PIPE)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
        ask("reach");
    }

    /** Returns the class path that runs a released samples jar, which lacks this benchmark and Pekko's Jackson serializer. */
    static String classPathOf(Path releasedJar) {
        return Stream.concat(
                        Stream.of(releasedJar.toString()),
                        Stream.of(LocalCluster.OWN_CLASS_PATH.split(File.pathSeparator, -1))
                                .filter(entry ->
                                        entry.matches(".*(jackson|lz4|paranamer).*jar|.*samples.target.test-classes")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    String name() {
        return name;
    }

    /** Sends a line to the client, and returns the numbers of its reply. */
    List<Long> ask(String request) throws IOException {
        Process client = processes.get(NODES);
        client.outputWriter(UTF_8).append(request).append('\n').flush();
        String reply = client.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(PerformanceProcess.REPLY))
                .findFirst()
                .orElseThrow(() -> new IOException("The client of " + name + " exited during \"" + request + "\""));
        return Stream.of(reply.split(" ", -1)).skip(1).map(Long::valueOf).toList();
    }

    /** Makes all nodes host orders with a view, and creates the orders. Until then, they do not affect the other loads. */
    void createOrders() throws IOException {
        for (Process node : processes.subList(0, NODES)) {
            node.outputWriter(UTF_8).append("host-orders\n").flush();
        }
        ask("create-orders");
    }

    /** Returns the number of the node that leads Uitto's carts. */
    int leader() throws IOException {
        return ask("leader 127.0.0.1:" + ports.getFirst()).getFirst().intValue();
    }

    /** Kills a node, and returns the time until carts of all nodes have acknowledged a write. */
    long failoverMillis(int node) throws IOException {
        processes.get(node).destroyForcibly().onExit().join();
        return ask("reach").getFirst();
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        MoreFiles.deleteRecursively(folder);
    }
}
