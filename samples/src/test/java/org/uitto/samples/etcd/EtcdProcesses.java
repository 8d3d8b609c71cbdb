package org.uitto.samples.etcd;

import io.etcd.jetcd.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** Three node processes started with the {@code etcd} command. */
final class EtcdProcesses implements AutoCloseable {
    /** Provides the settings and the folders. Its own processes are never started. */
    private final LocalCluster cluster = LocalCluster.create(SampleActor.ETCD);

    private final Map<String, Process> processes = new LinkedHashMap<>();

    private final List<String> options;

    private EtcdProcesses(List<String> options) {
        this.options = options;
    }

    /** @param options further arguments for each node */
    static EtcdProcesses start(String... options) throws IOException {
        EtcdProcesses all = new EtcdProcesses(List.of(options));
        for (String node : LocalCluster.NODES) {
            all.start(node);
        }
        for (Process process : all.processes.values()) {
            awaitReady(process);
        }
        return all;
    }

    /** Starts a node, without waiting for it. */
    void start(String node) throws IOException {
        processes.put(
                node,
                new ProcessBuilder(Stream.concat(
                                        Stream.of(
                                                System.getProperty("java.home") + "/bin/java",
                                                "-XX:TieredStopAtLevel=1",
                                                "-XX:+UseSerialGC",
                                                "-Xmx256m",
                                                "-cp",
                                                LocalCluster.OWN_CLASS_PATH,
                                                "org.uitto.samples.Main",
                                                "etcd",
                                                "--config",
                                                cluster.configOf(node).toString()),
                                        options.stream())
                                .toList())
                        .redirectErrorStream(true)
                        .start());
    }

    private static void awaitReady(Process process) throws IOException {
        StringBuilder output = new StringBuilder();
        BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            if (line.startsWith("etcd: ready at ")) {
                drain(reader);
                return;
            }
            output.append(line).append('\n');
        }
        throw new IOException("A node has exited: " + output);
    }

    /** Discards the output. A node would block once its output pipe is full. */
    private static void drain(BufferedReader reader) {
        Thread thread = new Thread(
                () -> {
                    try {
                        reader.transferTo(Writer.nullWriter());
                    } catch (IOException e) {
                        // The process has exited.
                    }
                },
                "etcd-output");
        thread.setDaemon(true);
        thread.start();
    }

    List<URI> endpoints() {
        return LocalCluster.NODES.stream().map(this::endpoint).toList();
    }

    URI endpoint(String node) {
        return URI.create("http://" + cluster.etcd(node));
    }

    /** Waits until a node reports itself as the leader, and returns it. */
    String leader() throws InterruptedException, ExecutionException {
        try (Client client = Client.builder().endpoints(endpoints()).build()) {
            while (true) { // An election may be in progress.
                for (String node : LocalCluster.NODES) {
                    var status = client.getMaintenanceClient()
                            .statusMember(endpoint(node).toString())
                            .get();
                    if (status.getLeader() == status.getHeader().getMemberId()) {
                        return node;
                    }
                }
            }
        }
    }

    /** Kills a node with SIGKILL. */
    void kill(String node) {
        Objects.requireNonNull(processes.get(node)).destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        processes.keySet().forEach(this::kill);
        cluster.close();
    }
}
