package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import java.util.List;

/** Short factories for etcd requests. */
final class Requests {
    private Requests() {}

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static RequestOp put(String key, String value) {
        return put(key, value, 0);
    }

    static RequestOp put(String key, String value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .setLease(lease)
                        .setPrevKv(true))
                .build();
    }

    /** {@code end} is "" for one key. */
    static RequestOp delete(String key, String end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))
                        .setPrevKv(true))
                .build();
    }

    /** {@code revision} is 0 for the latest. */
    static RequestOp range(String key, String end, long revision) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder()
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))
                        .setRevision(revision))
                .build();
    }

    static TxnRequest all(RequestOp... ops) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build();
    }

    static RequestOp nested(TxnRequest request) {
        return RequestOp.newBuilder().setRequestTxn(request).build();
    }

    /** Returns a transaction that branches on the version of {@code key}. */
    static TxnRequest ifVersion(String key, long version, List<RequestOp> then, List<RequestOp> otherwise) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes(key))
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setVersion(version))
                .addAllSuccess(then)
                .addAllFailure(otherwise)
                .build();
    }
}
