package org.uitto.laboratory.chaos;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.KVGrpc.KVBlockingStub;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Accesses the etcd server through one node, and switches to the next after a failure. */
final class EtcdStoreConnection implements StoreConnection {
    private final List<? extends Channel> nodes;
    private final Duration timeout;
    private int at;

    /** @param first the index of the node to use first */
    EtcdStoreConnection(List<? extends Channel> nodes, int first, Duration timeout) {
        this.nodes = nodes;
        this.at = first % nodes.size();
        this.timeout = timeout;
    }

    @Override
    public StoreReply call(StoreOperation input) throws ExecutionException {
        KVBlockingStub kv =
                KVGrpc.newBlockingStub(nodes.get(at)).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return call(kv, input, ByteString.copyFromUtf8(input.key()));
        } catch (StatusRuntimeException e) {
            at = (at + 1) % nodes.size();
            throw e.getCause() instanceof ConnectException ? new NotSent(e) : new ExecutionException(e);
        }
    }

    private static StoreReply call(KVBlockingStub kv, StoreOperation input, ByteString key) {
        Compare.Builder isAsExpected = Compare.newBuilder().setKey(key).setResult(Compare.CompareResult.EQUAL);
        return switch (input.verb()) {
            case GET ->
                StoreReply.found(find(kv, key).getKvsList().stream()
                        .map(found -> found.getValue().toStringUtf8())
                        .findFirst());
            case PUT -> {
                kv.put(put(key, input.value()));
                yield StoreReply.DONE;
            }
            case DELETE -> {
                kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
                yield StoreReply.DONE;
            }
            case CAS ->
                swap(
                                kv,
                                isAsExpected
                                        .setTarget(Compare.CompareTarget.VALUE)
                                        .setValue(ByteString.copyFromUtf8(input.expected())),
                                put(key, input.value()))
                        ? StoreReply.DONE
                        : StoreReply.NOT_SWAPPED;
            case APPEND -> {
                boolean isDone = false;
                while (!isDone) { // Retry on a concurrent modification.
                    KeyValue found =
                            find(kv, key).getKvsList().stream().findFirst().orElse(KeyValue.getDefaultInstance());
                    isDone = swap(
                            kv,
                            isAsExpected.setTarget(Compare.CompareTarget.MOD).setModRevision(found.getModRevision()),
                            put(key, found.getValue().toStringUtf8() + input.value()));
                }
                yield StoreReply.DONE;
            }
        };
    }

    private static com.ibm.etcd.api.RangeResponse find(KVBlockingStub kv, ByteString key) {
        return kv.range(RangeRequest.newBuilder().setKey(key).build());
    }

    private static PutRequest put(ByteString key, String value) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static boolean swap(KVBlockingStub kv, Compare.Builder condition, PutRequest put) {
        return kv.txn(TxnRequest.newBuilder()
                        .addCompare(condition)
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .build())
                .getSucceeded();
    }
}
