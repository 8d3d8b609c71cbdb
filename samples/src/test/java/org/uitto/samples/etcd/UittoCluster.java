package org.uitto.samples.etcd;

import java.util.List;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;

/** Three nodes of this service, configured as by the {@code etcd} command. */
final class UittoCluster implements BesideEtcd.Nodes {
    private final LocalCluster cluster = LocalCluster.create(
            SampleActor.ETCD,
            new LocalCluster.Options(
                    "include required(classpath(\"etcd-node.conf\"))", SmallMachineOptions.javaOptions("-Xmx2g")));

    static UittoCluster start() throws InterruptedException {
        UittoCluster nodes = new UittoCluster();
        nodes.cluster.startAll();
        BesideEtcd.leader(nodes.endpoints());
        return nodes;
    }

    @Override
    public List<String> endpoints() {
        return LocalCluster.NODES.stream()
                .map(node -> "http://" + cluster.etcd(node))
                .toList();
    }

    @Override
    public int killLeader() throws InterruptedException {
        int leader = BesideEtcd.leader(endpoints());
        cluster.kill(LocalCluster.NODES.get(leader));
        return leader;
    }

    @Override
    public void restart(int node) {
        cluster.start(LocalCluster.NODES.get(node));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
