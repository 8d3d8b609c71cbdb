package org.uitto.laboratory.chaos;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Event;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.internal.Polling;

/** The clients of the etcd server: readers and writers, and one watch per node. */
final class EtcdClients implements ServiceClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<ManagedChannel> nodes;
    private final List<EtcdWatch> watches = new ArrayList<>();
    private int accesses;

    EtcdClients(LocalCluster cluster) {
        this.nodes = cluster.nodes().stream()
                .map(node -> NettyChannelBuilder.forTarget(cluster.etcd(node))
                        .usePlaintext()
                        .build())
                .toList();
    }

    @Override
    public void start() {
        for (int i = 0; i < nodes.size(); i++) {
            watches.add(new EtcdWatch(nodes, i));
        }
    }

    @Override
    public StoreConnection access(ActorSystem<?> system) {
        return new EtcdStoreConnection(nodes, accesses++, WorkloadClientThreads.REPLY_TIMEOUT);
    }

    /** Waits for all watches to catch up, and checks that they are complete. */
    @Override
    public List<PropertyCheckResult> checks() throws InterruptedException {
        long last = KVGrpc.newBlockingStub(nodes.getFirst())
                .withWaitForReady()
                .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("any"))
                        .build())
                .getHeader()
                .getRevision();
        Polling.holdsWithin(TIMEOUT, Polling.INTERVAL, () -> watches.stream().allMatch(watch -> watch.hasSeen(last)));
        List<List<Event>> seen = new ArrayList<>();
        watches.forEach(watch -> seen.add(watch.events()));
        return List.of(HistoryPropertyChecks.watchesAreComplete(seen, last));
    }

    @Override
    public void close() {
        watches.forEach(EtcdWatch::close);
        nodes.forEach(ManagedChannel::shutdownNow);
    }
}
