package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.samples.etcd.auth.Credentials;

/**
 * etcd's {@code Election} service. Its message classes come from a different library than the others, but have the same
 * wire format.
 */
final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final EtcdNode node;
    private final WaiterQueue queue;

    ElectionService(EtcdNode node, WaiterQueue queue) {
        this.node = node;
        this.queue = queue;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        WaiterQueue.Waiter waiting = queue.new Waiter();
        Credentials caller = Credentials.current();
        ((ServerCallStreamObserver<CampaignResponse>) call).setOnCancelHandler(waiting::cancel);
        GrpcReplies.replyAsClient(
                call,
                () -> waiting.join(request.getName(), request.getLease(), request.getValue())
                        .thenCompose(place -> proclaimed(caller, place, request.getValue()))
                        .thenApply(place -> CampaignResponse.newBuilder()
                                .setHeader(header(place.revision()))
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(place.key().getKey())
                                        .setRev(place.key().getCreateRevision())
                                        .setLease(place.key().getLease()))
                                .build()));
    }

    /** Updates the value of a candidate that was already queued with a different one. */
    private CompletionStage<WaiterQueue.Holder> proclaimed(
            Credentials caller, WaiterQueue.Holder place, ByteString value) {
        var key = place.key();
        return key.getValue().equals(value)
                ? CompletableFuture.completedFuture(place)
                : proclaim(caller, key.getKey(), key.getCreateRevision(), key.getLease(), value)
                        .thenApply(_ -> place);
    }

    private CompletionStage<TxnResponse> proclaim(
            Credentials caller, ByteString key, long created, long lease, ByteString value) {
        return queue.execute(
                        caller,
                        TxnRequest.newBuilder()
                                .addCompare(WaiterQueue.createdAt(key, created))
                                .addSuccess(RequestOp.newBuilder().setRequestPut(WaiterQueue.put(key, lease, value)))
                                .build())
                .thenApply(response -> {
                    if (!response.getSucceeded()) {
                        throw refused("not leader");
                    }
                    return response;
                });
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        LeaderKey leader = request.getLeader();
        GrpcReplies.replyAsClient(call, () -> {
            requireLeaderField(request.hasLeader());
            return proclaim(
                            Credentials.current(),
                            leader.getKey(),
                            leader.getRev(),
                            leader.getLease(),
                            request.getValue())
                    .thenApply(done -> ProclaimResponse.newBuilder()
                            .setHeader(header(done.getHeader().getRevision()))
                            .build());
        });
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        LeaderKey leader = request.getLeader();
        GrpcReplies.replyAsClient(call, () -> {
            requireLeaderField(request.hasLeader());
            return queue.leave(Credentials.current(), leader.getKey(), leader.getRev())
                    .thenApply(done -> ResignResponse.newBuilder()
                            .setHeader(header(done.getHeader().getRevision()))
                            .build());
        });
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        GrpcReplies.read(
                call,
                node.readLinearizable(),
                state -> WaiterQueue.holder(state.latest(), request.getName())
                        .map(holder -> leaderResponse(state.latest(), holder))
                        .orElseThrow(() -> refused("no leader")));
    }

    private static void requireLeaderField(boolean hasLeader) {
        if (!hasLeader) {
            throw Status.UNKNOWN
                    .withDescription("\"leader\" field must be provided")
                    .asRuntimeException();
        }
    }

    private static RuntimeException refused(String message) {
        return Status.UNKNOWN.withDescription("election: " + message).asRuntimeException();
    }

    private LeaderResponse leaderResponse(Revision revision, com.ibm.etcd.api.KeyValue holder) {
        return LeaderResponse.newBuilder()
                .setHeader(header(revision.number()))
                .setKv(GrpcReplies.convert(KeyValue.parser(), holder))
                .build();
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        Observation observation = new Observation(request.getName(), (ServerCallStreamObserver<LeaderResponse>) call);
        observation.start();
    }

    /** Streams the current leader, and every change of the leader or its value. */
    private final class Observation {
        private final ByteString name;
        private final ServerCallStreamObserver<LeaderResponse> call;
        private final SynchronizationContext serial =
                new SynchronizationContext((_, failure) -> GrpcReplies.failure(failure));
        private Optional<com.ibm.etcd.api.KeyValue> lastSent = Optional.empty();
        private long nextRevision = Long.MAX_VALUE; // Until the start revision is known.

        Observation(ByteString name, ServerCallStreamObserver<LeaderResponse> call) {
            this.name = name;
            this.call = call;
        }

        void start() {
            Runnable stop = node.local().listen(() -> serial.execute(this::sendChanges));
            call.setOnCancelHandler(stop);
            call.setOnReadyHandler(() -> serial.execute(this::sendChanges));
            node.retry(node::readLinearizable, call::isCancelled)
                    .thenAccept(state -> serial.execute(() -> {
                        nextRevision = state.revision();
                        sendChanges();
                    }));
        }

        /**
         * Processes the revisions one by one, because several may arrive between calls and each may change the leader.
         */
        private void sendChanges() {
            for (Revision revision : node.local().latest().from(nextRevision)) {
                if (call.isCancelled() || !call.isReady()) {
                    return;
                }
                nextRevision = revision.number() + 1;
                Optional<com.ibm.etcd.api.KeyValue> holder = WaiterQueue.holder(revision, name);
                if (holder.isPresent() && !holder.equals(lastSent)) {
                    lastSent = holder;
                    call.onNext(leaderResponse(revision, holder.get()));
                }
            }
        }
    }

    private ResponseHeader header(long revision) {
        return GrpcReplies.convert(ResponseHeader.parser(), node.header(revision));
    }
}
