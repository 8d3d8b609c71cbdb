package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.LockGrpc;
import com.ibm.etcd.api.LockRequest;
import com.ibm.etcd.api.LockResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.UnlockRequest;
import com.ibm.etcd.api.UnlockResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.uitto.samples.etcd.auth.Credentials;

/** etcd's {@code Lock} service. */
final class LockService extends LockGrpc.LockImplBase {
    private final EtcdNode node;
    private final WaiterQueue queue;

    LockService(EtcdNode node, WaiterQueue queue) {
        this.node = node;
        this.queue = queue;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> call) {
        WaiterQueue.Waiter waiting = queue.new Waiter();
        ((ServerCallStreamObserver<LockResponse>) call).setOnCancelHandler(waiting::cancel);
        GrpcReplies.replyAsClient(
                call,
                () -> waiting.join(request.getName(), request.getLease(), ByteString.EMPTY)
                        .thenApply(place -> LockResponse.newBuilder()
                                .setHeader(node.header(place.revision()))
                                .setKey(place.key().getKey())
                                .build()));
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
        GrpcReplies.replyAsClient(call, () -> {
            DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(request.getKey());
            return queue.execute(
                            Credentials.current(),
                            TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
                                    .build())
                    .thenApply(done -> UnlockResponse.newBuilder()
                            .setHeader(node.header(done.getHeader().getRevision()))
                            .build());
        });
    }
}
