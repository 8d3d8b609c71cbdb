package org.uitto.samples.peers;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Uitto's adapter for a harness that benchmarks several systems. */
public final class UittoPeer implements Peer {
    @Override
    public String name() {
        return "Uitto";
    }

    @Override
    public String version() {
        return "config/cluster.conf";
    }

    private static PeerCluster cluster(Spec spec) {
        return new PeerCluster(IntStream.range(0, spec.nodes())
                .mapToObj(i -> spec.address(i, 0))
                .toList());
    }

    @Override
    public void runNode(Spec spec, int i) {
        PeerNode.start(cluster(spec), i, spec.nodeDir(i));
    }

    @Override
    public Client connect(Spec spec) {
        PeerClient client = new PeerClient(cluster(spec));
        return new Client() {
            @Override
            public CompletableFuture<?> submit(byte[] command) {
                return client.submit(command);
            }

            @Override
            public CompletableFuture<?> read() {
                return client.read();
            }

            @Override
            public int leader() throws Exception {
                return client.leader();
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }
}
