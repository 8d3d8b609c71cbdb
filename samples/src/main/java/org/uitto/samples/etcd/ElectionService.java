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

/** etcd's service {@code Election}. Its messages are from another library than those of the rest, but the same on the wire. */
final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final EtcdNode node;
    private final WaiterQueue line;

    ElectionService(EtcdNode node, WaiterQueue line) {
        this.node = node;
        this.line = line;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        WaiterQueue.Waiting waiting = line.new Waiting();
        ((ServerCallStreamObserver<CampaignResponse>) call).setOnCancelHandler(waiting::giveUp);
        Answers.answerAsClient(
                call,
                () -> waiting.come(request.getName(), request.getLease(), request.getValue())
                        .thenCompose(place -> proclaimed(place, request.getValue()))
                        .thenApply(place -> CampaignResponse.newBuilder()
                                .setHeader(header(place.revision()))
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(place.key().getKey())
                                        .setRev(place.key().getCreateRevision())
                                        .setLease(place.key().getLease()))
                                .build()));
    }

    /** Who was in the line already may have come with another value. */
    private CompletionStage<WaiterQueue.Place> proclaimed(WaiterQueue.Place place, ByteString value) {
        var key = place.key();
        return key.getValue().equals(value)
                ? CompletableFuture.completedFuture(place)
                : proclaim(key.getKey(), key.getCreateRevision(), key.getLease(), value)
                        .thenApply(ignored -> place);
    }

    private CompletionStage<TxnResponse> proclaim(ByteString key, long created, long lease, ByteString value) {
        return line.execute(TxnRequest.newBuilder()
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
        Answers.answerAsClient(call, () -> {
            checkGiven(request.hasLeader());
            return proclaim(leader.getKey(), leader.getRev(), leader.getLease(), request.getValue())
                    .thenApply(done -> ProclaimResponse.newBuilder()
                            .setHeader(header(done.getHeader().getRevision()))
                            .build());
        });
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        LeaderKey leader = request.getLeader();
        Answers.answerAsClient(call, () -> {
            checkGiven(request.hasLeader());
            return line.leave(leader.getKey(), leader.getRev())
                    .thenApply(done -> ResignResponse.newBuilder()
                            .setHeader(header(done.getHeader().getRevision()))
                            .build());
        });
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        Answers.read(
                call,
                node.fresh(),
                state -> WaiterQueue.holder(state.latest(), request.getName())
                        .map(holder -> leaderResponse(state.latest(), holder))
                        .orElseThrow(() -> refused("no leader")));
    }

    private static void checkGiven(boolean hasLeader) {
        if (!hasLeader) {
            throw Status.UNKNOWN
                    .withDescription("\"leader\" field must be provided")
                    .asRuntimeException();
        }
    }

    private static RuntimeException refused(String words) {
        return Status.UNKNOWN.withDescription("election: " + words).asRuntimeException();
    }

    private LeaderResponse leaderResponse(Revision revision, com.ibm.etcd.api.KeyValue holder) {
        return LeaderResponse.newBuilder()
                .setHeader(header(revision.number()))
                .setKv(Answers.convert(KeyValue.parser(), holder))
                .build();
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        Observation observation = new Observation(request.getName(), (ServerCallStreamObserver<LeaderResponse>) call);
        observation.begin();
    }

    /** Tells who leads, and each time that this changes or says something else. */
    private final class Observation {
        private final ByteString name;
        private final ServerCallStreamObserver<LeaderResponse> call;
        private final SynchronizationContext turns =
                new SynchronizationContext((thread, failure) -> Answers.failure(failure));
        private Optional<com.ibm.etcd.api.KeyValue> told = Optional.empty();
        private long nextRevision = Long.MAX_VALUE; // Until it is known where to begin.

        Observation(ByteString name, ServerCallStreamObserver<LeaderResponse> call) {
            this.name = name;
            this.call = call;
        }

        void begin() {
            Runnable stop = node.local().listen(() -> turns.execute(this::look));
            call.setOnCancelHandler(stop);
            call.setOnReadyHandler(() -> turns.execute(this::look));
            node.atLast(node::fresh, call::isCancelled)
                    .thenAccept(state -> turns.execute(() -> {
                        nextRevision = state.revision();
                        look();
                    }));
        }

        /** One revision after the other, since several may come before this is called, and each may say something else. */
        private void look() {
            for (Revision revision : node.local().latest().from(nextRevision)) {
                if (call.isCancelled() || !call.isReady()) {
                    return;
                }
                nextRevision = revision.number() + 1;
                Optional<com.ibm.etcd.api.KeyValue> holder = WaiterQueue.holder(revision, name);
                if (holder.isPresent() && !holder.equals(told)) {
                    told = holder;
                    call.onNext(leaderResponse(revision, holder.get()));
                }
            }
        }
    }

    private ResponseHeader header(long revision) {
        return Answers.convert(ResponseHeader.parser(), node.header(revision));
    }
}
