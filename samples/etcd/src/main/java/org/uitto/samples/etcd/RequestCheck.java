package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * etcd's request validation that does not depend on the state. Every method throws etcd's error for an
 * invalid request.
 */
final class RequestCheck {
    /** Protobuf parses 100 levels: two for each nested transaction, a few for results and for {@link LargeResponseWriter}. */
    private static final int MAX_DEPTH = 47;

    private RequestCheck() {}

    static void check(RangeRequest range) {
        checkKey(range.getKey());
        if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("etcdserver: invalid sort option")
                    .asRuntimeException();
        }
    }

    static void check(PutRequest put) {
        checkKey(put.getKey());
        if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
            throw EtcdError.VALUE_PROVIDED.refusal();
        } else if (put.getIgnoreLease() && put.getLease() != 0) {
            throw EtcdError.LEASE_PROVIDED.refusal();
        }
    }

    static void check(DeleteRangeRequest delete) {
        checkKey(delete.getKey());
    }

    /** @param maxOps the maximum number of operations, and of compares, including nested ones */
    static void check(TxnRequest txn, int maxOps) {
        checkOps(txn, maxOps, 0);
        new ModifiedKeys().addAll(txn.getSuccessList());
        new ModifiedKeys().addAll(txn.getFailureList());
    }

    private static void checkOps(TxnRequest txn, int maxOps, int depth) {
        int ops = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        if (ops > maxOps || depth > MAX_DEPTH) {
            throw EtcdError.TOO_MANY_OPS.refusal();
        }
        for (Compare compare : txn.getCompareList()) {
            checkKey(compare.getKey());
        }
        txn.getSuccessList().forEach(op -> check(op, maxOps - ops, depth));
        txn.getFailureList().forEach(op -> check(op, maxOps - ops, depth));
    }

    private static void check(RequestOp op, int maxOps, int depth) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> check(op.getRequestRange());
            case REQUEST_PUT -> check(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
            case REQUEST_TXN -> checkOps(op.getRequestTxn(), maxOps, depth + 1);
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.refusal();
        }
    }

    private static void checkKey(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdError.EMPTY_KEY.refusal();
        }
    }

    /** The keys that operations would modify; no key may be modified twice in one revision. */
    private static final class ModifiedKeys {
        private final Set<ByteString> puts = new HashSet<>();

        /** In ISO 8859-1, which has the order of the bytes. */
        private final RangeSet<String> deletions = TreeRangeSet.create();

        void addAll(List<RequestOp> ops) {
            for (RequestOp op : ops) {
                if (op.hasRequestDeleteRange()) {
                    DeleteRangeRequest delete = op.getRequestDeleteRange();
                    KeySpan span = new KeySpan(delete.getKey(), delete.getRangeEnd());
                    // etcd allows puts that overlap an open-ended deletion, and applies them in order.
                    if (!span.isOpen() && span.isPossible()) {
                        String first = span.key().toString(ISO_8859_1);
                        deletions.add(
                                span.isOneKey()
                                        ? Range.singleton(first)
                                        : Range.closedOpen(
                                                first, span.rangeEnd().toString(ISO_8859_1)));
                    }
                }
            }
            for (RequestOp op : ops) {
                if (op.hasRequestTxn()) {
                    addEither(op.getRequestTxn());
                }
            }
            for (RequestOp op : ops) {
                if (op.hasRequestPut()) {
                    add(op.getRequestPut().getKey());
                }
            }
        }

        /** Both branches of a transaction may put the same key, since only one of them runs. */
        private void addEither(TxnRequest txn) {
            ModifiedKeys then = new ModifiedKeys();
            then.addAll(txn.getSuccessList());
            ModifiedKeys otherwise = new ModifiedKeys();
            otherwise.addAll(txn.getFailureList());
            Set<ByteString> either = new HashSet<>(then.puts);
            either.addAll(otherwise.puts);
            either.forEach(this::add);
            deletions.addAll(then.deletions);
            deletions.addAll(otherwise.deletions);
        }

        private void add(ByteString key) {
            if (!puts.add(key) || deletions.contains(key.toString(ISO_8859_1))) {
                throw EtcdError.DUPLICATE_KEY.refusal();
            }
        }
    }
}
