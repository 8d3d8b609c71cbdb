package org.uitto.samples.etcd;

import com.ibm.etcd.api.LeaseGrantRequest;
import com.ibm.etcd.api.LeaseGrantResponse;
import com.ibm.etcd.api.LeaseGrpc;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.LeaseKeepAliveResponse;
import com.ibm.etcd.api.LeaseLeasesRequest;
import com.ibm.etcd.api.LeaseLeasesResponse;
import com.ibm.etcd.api.LeaseRevokeRequest;
import com.ibm.etcd.api.LeaseRevokeResponse;
import com.ibm.etcd.api.LeaseStatus;
import com.ibm.etcd.api.LeaseTimeToLiveRequest;
import com.ibm.etcd.api.LeaseTimeToLiveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/** etcd's {@code Lease} service. */
final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private final EtcdNode node;

    LeaseService(EtcdNode node) {
        this.node = node;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
        long id = request.getID() == 0 ? newId() : request.getID();
        GrpcReplies.reply(
                call,
                () -> grant(node, id, request.getTTL())
                        .thenApply(ttl -> LeaseGrantResponse.newBuilder()
                                .setHeader(node.header(ttl.revision()))
                                .setID(id)
                                .setTTL(ttl.ttlSeconds())
                                .build()));
    }

    /** Generates a random id for a lease whose client specified none. */
    static long newId() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    static CompletionStage<RevisionedStore.Lives> grant(EtcdNode node, long id, long ttlSeconds) {
        return node.execute(RevisionedStore.Lives.class, replyTo -> new RevisionedStore.Grant(id, ttlSeconds, replyTo));
    }

    static CompletionStage<RevisionedStore.Lives> keepAlive(EtcdNode node, long id) {
        return node.execute(RevisionedStore.Lives.class, replyTo -> new RevisionedStore.KeepAlive(id, replyTo));
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> call) {
        GrpcReplies.reply(
                call,
                () -> node.execute(
                                RevisionedStore.Done.class,
                                replyTo -> new RevisionedStore.Revoke(request.getID(), replyTo))
                        .thenApply(done -> LeaseRevokeResponse.newBuilder()
                                .setHeader(node.header(done.revision()))
                                .build()));
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
        return new KeepAlives(call);
    }

    /** One client's keep-alive stream. Responses are sent in request order. */
    private final class KeepAlives implements StreamObserver<LeaseKeepAliveRequest> {
        private final StreamObserver<LeaseKeepAliveResponse> call;
        private final AtomicBoolean failed = new AtomicBoolean();
        private CompletionStage<Boolean> before = CompletableFuture.completedFuture(true);

        KeepAlives(StreamObserver<LeaseKeepAliveResponse> call) {
            this.call = call;
            ((ServerCallStreamObserver<LeaseKeepAliveResponse>) call).setOnCancelHandler(() -> failed.set(true));
        }

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
            before = before.thenCombine(keepAlive(node, request.getID()), (_, ttl) -> {
                call.onNext(LeaseKeepAliveResponse.newBuilder()
                        .setHeader(node.header(ttl.revision()))
                        .setID(request.getID())
                        .setTTL(ttl.ttlSeconds())
                        .build());
                return true;
            });
            before.exceptionally(this::fail);
        }

        private boolean fail(Throwable failure) {
            if (!failed.getAndSet(true)) {
                call.onError(GrpcReplies.failure(failure));
            }
            return false;
        }

        @Override
        public void onError(Throwable failure) {
            // The client has disconnected. Its leases remain until they expire.
        }

        @Override
        public void onCompleted() {
            before.thenAccept(_ -> call.onCompleted());
        }
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        GrpcReplies.read(call, node.readLinearizable(), state -> timeToLive(state, request));
    }

    private LeaseTimeToLiveResponse timeToLive(Store state, LeaseTimeToLiveRequest request) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(node.header(state))
                .setID(request.getID());
        Lease lease = state.lease(request.getID());
        if (lease == null) {
            return response.setTTL(-1).build();
        } else if (request.getKeys()) {
            response.addAllKeys(lease.keys());
        }
        return response.setTTL(lease.remainingSeconds(state.timeMillis()))
                .setGrantedTTL(lease.ttlSeconds())
                .build();
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> call) {
        GrpcReplies.read(call, node.readLinearizable(), state -> {
            LeaseLeasesResponse.Builder response =
                    LeaseLeasesResponse.newBuilder().setHeader(node.header(state));
            state.leases().stream()
                    .sorted(Comparator.comparingLong(Lease::endsAtMillis))
                    .forEach(
                            lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
            return response.build();
        });
    }
}
