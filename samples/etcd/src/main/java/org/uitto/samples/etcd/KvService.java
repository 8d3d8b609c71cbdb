package org.uitto.samples.etcd;

import com.google.protobuf.MessageLite;
import com.ibm.etcd.api.CompactionRequest;
import com.ibm.etcd.api.CompactionResponse;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.DeleteRangeResponse;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.samples.etcd.auth.Credentials;

/** etcd's {@code KV} service. Reads use the local replica; writes go to the replicated actor. */
final class KvService extends KVGrpc.KVImplBase {
    private static final Status TOO_EXPENSIVE = Status.INVALID_ARGUMENT.withDescription(
            "etcdserver: the transaction covers too much data, or its response exceeds "
                    + (RequestBudget.MAX_RESPONSE_BYTES >> 20) + " MiB; it had no effect, split it into smaller ones");

    private final EtcdNode node;
    private final int maxRequestBytes;
    private final int maxTxnOps;

    KvService(EtcdNode node, int maxRequestBytes, int maxTxnOps) {
        this.maxTxnOps = maxTxnOps;
        this.node = node;
        this.maxRequestBytes = maxRequestBytes;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
        GrpcReplies.reply(call, () -> {
            RequestCheck.check(request);
            return state(request.getSerializable())
                    .thenApply(state -> RangeRequestEvaluator.read(state, request).toBuilder()
                            .setHeader(node.header(state.revision()))
                            .build());
        });
    }

    private CompletionStage<Store> state(boolean maybeStale) {
        return maybeStale ? node.readSerializable() : node.readLinearizable();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
        GrpcReplies.reply(call, () -> {
            RequestCheck.check(request);
            checkSize(request);
            return node.execute(RevisionedStore.Stored.class, replyTo -> new RevisionedStore.Put(request, replyTo))
                    .thenApply(RevisionedStore.Stored::response)
                    .thenApply(response -> response.toBuilder()
                            .setHeader(node.header(response.getHeader().getRevision()))
                            .build());
        });
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
        GrpcReplies.reply(call, () -> {
            RequestCheck.check(request);
            return write(RequestOp.newBuilder().setRequestDeleteRange(request))
                    .thenApply(response -> response.getResponses(0).getResponseDeleteRange().toBuilder()
                            .setHeader(response.getHeader())
                            .build());
        });
    }

    private CompletionStage<TxnResponse> write(RequestOp.Builder single) {
        return write(TxnRequest.newBuilder().addSuccess(single).build());
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
        GrpcReplies.reply(call, () -> {
            RequestCheck.check(request, maxTxnOps);
            if (!isReadOnly(request)) {
                return write(request);
            }
            return state(all(request, op -> op.getRequestRange().getSerializable()))
                    .thenApplyAsync(
                            state -> withHeader(new TxnExecution(state, RequestBudget.local(state)).run(request)),
                            node.executor())
                    .exceptionallyCompose(KvService::explainBudget);
        });
    }

    static boolean isReadOnly(TxnRequest request) {
        return all(request, RequestOp::hasRequestRange);
    }

    /** Returns whether {@code condition} holds for all operations, including those of nested transactions. */
    private static boolean all(TxnRequest request, Predicate<RequestOp> condition) {
        return List.of(request.getSuccessList(), request.getFailureList()).stream()
                .flatMap(List::stream)
                .allMatch(op -> op.hasRequestTxn() ? all(op.getRequestTxn(), condition) : condition.test(op));
    }

    private void checkSize(MessageLite request) {
        if (request.getSerializedSize() > maxRequestBytes) {
            throw EtcdError.REQUEST_TOO_LARGE.refusal();
        }
    }

    private CompletionStage<TxnResponse> write(TxnRequest request) {
        checkSize(request);
        Credentials caller = Credentials.current();
        return node.execute(RevisionedStore.Executed.class, replyTo -> new RevisionedStore.Write(request, replyTo))
                .thenApply(RevisionedStore.Executed::response)
                .exceptionallyCompose(failure -> isTooLarge(failure)
                        ? LargeResponseWriter.write(node, caller, request)
                                .exceptionallyCompose(KvService::explainBudget)
                        : CompletableFuture.failedStage(failure))
                .thenApply(this::withHeader);
    }

    private static boolean isTooLarge(Throwable failure) {
        return StageFailures.causeOf(failure) instanceof EtcdError.Refusal refusal
                && refusal.error() == EtcdError.REQUEST_TOO_LARGE;
    }

    private static CompletionStage<TxnResponse> explainBudget(Throwable failure) {
        return CompletableFuture.failedStage(isTooLarge(failure) ? TOO_EXPENSIVE.asRuntimeException() : failure);
    }

    private TxnResponse withHeader(TxnResponse response) {
        return response.toBuilder()
                .setHeader(node.header(response.getHeader().getRevision()))
                .build();
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
        GrpcReplies.reply(
                call,
                () -> node.execute(
                                RevisionedStore.Done.class,
                                replyTo -> new RevisionedStore.Compact(request.getRevision(), replyTo))
                        .thenApply(done -> CompactionResponse.newBuilder()
                                .setHeader(node.header(done.revision()))
                                .build()));
    }
}
