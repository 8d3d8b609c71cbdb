package org.uitto.samples.etcd;

import com.ibm.etcd.api.WatchGrpc;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;

/** etcd's {@code Watch} service. */
final class WatchService extends WatchGrpc.WatchImplBase {
    private final EtcdNode node;
    private final Duration progressInterval;
    private final int fragmentBytes;

    /**
     * @param progressInterval the interval of progress notifications for watches that request them
     * @param fragmentBytes the size at which responses are split for watches that request fragments
     */
    WatchService(EtcdNode node, Duration progressInterval, int fragmentBytes) {
        this.fragmentBytes = fragmentBytes;
        this.node = node;
        this.progressInterval = progressInterval;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
        return new WatchStream(node, progressInterval, fragmentBytes, (ServerCallStreamObserver<WatchResponse>) call);
    }
}
