package org.uitto.samples.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.tools.server.LoopbackPorts;

/** A three-node cluster of the real etcd. */
final class DebianCluster implements BesideEtcd.Nodes {
    private static final int COUNT = 3;

    private final Path folder;
    private final List<String> clients = addresses();
    private final List<String> peers = addresses();
    private final List<Process> processes = new ArrayList<>();

    private DebianCluster(Path folder) {
        this.folder = folder;
    }

    private static List<String> addresses() {
        return IntStream.range(0, COUNT)
                .mapToObj(_ -> "http://127.0.0.1:" + LoopbackPorts.one())
                .toList();
    }

    /** Starts the cluster and waits for a leader. */
    static DebianCluster start(Path folder) throws IOException, InterruptedException {
        DebianCluster cluster = new DebianCluster(folder);
        for (int i = 0; i < COUNT; i++) {
            cluster.processes.add(cluster.launch(i));
        }
        BesideEtcd.leader(cluster.clients);
        return cluster;
    }

    private Process launch(int node) throws IOException {
        String all = IntStream.range(0, COUNT)
                .mapToObj(i -> "n" + i + "=" + peers.get(i))
                .collect(Collectors.joining(","));
        return DebianEtcd.launch("n" + node, folder, clients.get(node), peers.get(node), all);
    }

    @Override
    public List<String> endpoints() {
        return clients;
    }

    @Override
    public int killLeader() throws InterruptedException {
        int leader = BesideEtcd.leader(clients);
        processes.get(leader).destroyForcibly().waitFor();
        return leader;
    }

    @Override
    public void restart(int node) throws IOException {
        processes.set(node, launch(node));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
