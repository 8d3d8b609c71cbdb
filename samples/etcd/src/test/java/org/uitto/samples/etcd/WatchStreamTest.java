package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ibm.etcd.api.WatchCancelRequest;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchGrpc;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watch requests from a client that does not wait for responses. */
@Timeout(120)
class WatchStreamTest {
    private static final long ID = 7;

    /** Collects responses until the stream ends. */
    private record ResponseCollector(List<WatchResponse> responses, CompletableFuture<List<WatchResponse>> all)
            implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            all.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            all.complete(responses);
        }
    }

    @Test
    void cancelsAWatchThatIsStillBeingCreated(@TempDir Path folder) throws Exception {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            etcd.endpoint().getHost(), etcd.endpoint().getPort())
                    .usePlaintext()
                    .build();
            ResponseCollector collector =
                    new ResponseCollector(new CopyOnWriteArrayList<>(), new CompletableFuture<>());

            StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).watch(collector);
            requests.onNext(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(Requests.bytes("k"))
                            .setWatchId(ID))
                    .build());
            requests.onNext(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(ID))
                    .build());
            requests.onCompleted(); // The stream ends when no watch is left.

            List<WatchResponse> all = collector.all().get();
            assertEquals(2, all.size());
            assertTrue(all.get(0).getCreated());
            assertTrue(all.get(1).getCanceled());
            channel.shutdownNow();
        }
    }
}
