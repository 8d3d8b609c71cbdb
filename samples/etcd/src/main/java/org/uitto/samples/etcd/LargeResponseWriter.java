package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.grpc.Status;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.uitto.samples.etcd.auth.Credentials;

/**
 * Executes a write whose response is too large for the log. The leader executes it without returning keys, and this node computes the
 * response from its own copy of the revision before the write. That works with every protocol version.
 */
final class LargeResponseWriter {
    private LargeResponseWriter() {}

    static CompletionStage<TxnResponse> write(EtcdNode node, Credentials caller, TxnRequest request) {
        return node.readLinearizable()
                .thenComposeAsync(
                        before -> {
                            // A response that is too large even for this node must be refused before the write.
                            new TxnExecution(before, RequestBudget.local(before)).run(request);
                            TxnRequest.Builder outer = TxnRequest.newBuilder();
                            TxnRequest sent = outer.addSuccess(
                                            RequestOp.newBuilder().setRequestTxn(withoutResults(request, outer)))
                                    .build();
                            Queue<Store> states =
                                    new ConcurrentLinkedQueue<>(List.of(before)); // They outlast a compaction.
                            Runnable stop = node.local()
                                    .listen(() -> states.add(node.local().latest()));
                            return node.execute(
                                            caller,
                                            RevisionedStore.Executed.class,
                                            replyTo -> new RevisionedStore.Write(sent, replyTo))
                                    .thenCompose(executed -> {
                                        long revision =
                                                executed.response().getHeader().getRevision();
                                        long base = hasChanges(executed.response()) ? revision - 1 : revision;
                                        node.recordReturned(revision);
                                        return node.readSerializable()
                                                .thenApplyAsync(
                                                        after -> response(
                                                                request,
                                                                base,
                                                                Stream.concat(states.stream(), Stream.of(after))),
                                                        node.executor());
                                    })
                                    .whenComplete((_, _) -> stop.run());
                        },
                        node.executor());
    }

    /** Adds a read for each removed {@code prev_kv} to the unused branch of {@code outer}, so that it needs the same permissions. */
    private static TxnRequest withoutResults(TxnRequest request, TxnRequest.Builder outer) {
        TxnRequest.Builder txn = request.toBuilder();
        Stream.concat(txn.getSuccessBuilderList().stream(), txn.getFailureBuilderList().stream())
                .forEach(op -> {
                    if (op.hasRequestTxn()) {
                        op.setRequestTxn(withoutResults(op.getRequestTxn(), outer));
                    } else if (op.hasRequestRange()) {
                        op.getRequestRangeBuilder().setCountOnly(true);
                    } else if (op.getRequestPut().getPrevKv()) {
                        outer.addFailure(
                                read(op.getRequestPutBuilder().clearPrevKv().getKey(), ByteString.EMPTY));
                    } else if (op.getRequestDeleteRange().getPrevKv()) {
                        var delete = op.getRequestDeleteRangeBuilder().clearPrevKv();
                        outer.addFailure(read(delete.getKey(), delete.getRangeEnd()));
                    }
                });
        return txn.build();
    }

    private static RequestOp.Builder read(ByteString key, ByteString rangeEnd) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd));
    }

    private static boolean hasChanges(TxnResponse response) {
        return response.getResponsesList().stream()
                .anyMatch(op -> op.hasResponsePut()
                        || op.getResponseDeleteRange().getDeleted() > 0
                        || hasChanges(op.getResponseTxn()));
    }

    private static TxnResponse response(TxnRequest request, long base, Stream<Store> states) {
        try {
            Store before = states.filter(state -> state.at(base) != null)
                    .findFirst()
                    .orElseThrow(EtcdError.COMPACTED::refusal)
                    .until(base);
            return new TxnExecution(before, RequestBudget.local(before)).repeat(request);
        } catch (EtcdError.Refusal refusal) { // Clients take etcd's errors to mean that nothing was written.
            throw Status.UNKNOWN
                    .withDescription("the request took effect, but its response is no longer available ("
                            + refusal.getMessage() + ")")
                    .asRuntimeException();
        }
    }
}
