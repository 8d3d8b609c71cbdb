package org.uitto.samples.etcd;

import io.etcd.jetcd.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.TestJvm;

/** Three node processes started with the {@code etcd} command. */
final class EtcdProcesses implements AutoCloseable {
    /** Provides the settings and the folders. Its own processes are never started. */
    private final LocalCluster cluster = LocalCluster.create(SampleActor.ETCD);

    private final Map<String, Process> processes = new LinkedHashMap<>();

    private final List<CompletableFuture<Void>> ready = new ArrayList<>();
    private final List<String> options;

    private EtcdProcesses(List<String> options) {
        this.options = options;
    }

    /** @param options further arguments for each node */
    static EtcdProcesses start(String... options) throws IOException, InterruptedException, ExecutionException {
        EtcdProcesses all = new EtcdProcesses(List.of(options));
        try {
            for (String node : LocalCluster.NODES) {
                all.start(node);
            }
            CompletableFuture<Void> ready = CompletableFuture.allOf(all.ready.toArray(CompletableFuture<?>[]::new));
            all.ready.forEach(node -> node.exceptionally(failure -> {
                ready.completeExceptionally(failure); // The others may wait for this node forever.
                return null;
            }));
            ready.get();
            return all;
        } catch (IOException | InterruptedException | ExecutionException e) {
            all.close();
            throw e;
        }
    }

    /** Starts a node, without waiting for it. */
    void start(String node) throws IOException {
        List<String> command = TestJvm.command(
                "-Xmx256m",
                "org.uitto.samples.Main",
                "etcd",
                "--config",
                cluster.configOf(node).toString());
        command.addAll(options);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        processes.put(node, process);
        ready.add(whenReady(process));
    }

    /** Reads a node's output from the start, because the node would block on a full pipe while another one waits for it. */
    private static CompletableFuture<Void> whenReady(Process process) {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Thread reader = new Thread(
                () -> {
                    StringBuilder output = new StringBuilder();
                    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                            if (line.startsWith("etcd: ready at ")) {
                                ready.complete(null);
                            } else if (!ready.isDone()) {
                                output.append(line).append('\n');
                            }
                        }
                    } catch (IOException _) {
                        // The process was killed.
                    }
                    ready.completeExceptionally(new IOException("A node has exited: " + output));
                },
                "etcd-output");
        reader.setDaemon(true);
        reader.start();
        return ready;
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
