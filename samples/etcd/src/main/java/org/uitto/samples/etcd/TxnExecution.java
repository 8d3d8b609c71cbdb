package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.DeleteRangeResponse;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.ResponseHeader;
import com.ibm.etcd.api.ResponseOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one transaction: evaluates all compares, including nested ones, against the initial state, validates the
 * chosen operations, and only then writes. Single-use.
 */
final class TxnExecution {
    private final Store store;
    private final RequestBudget budget;
    private final RevisionBuilder builder;
    private final List<RequestOp> changes = new ArrayList<>();

    TxnExecution(Store store, RequestBudget budget) {
        this.budget = budget;
        this.store = store;
        this.builder = new RevisionBuilder(store);
    }

    /**
     * Executes {@code request} and returns its response.
     *
     * @throws EtcdError.Refusal if it is rejected, in which case it has no effect
     */
    TxnResponse run(TxnRequest request) {
        Choice choice = choose(request);
        forEach(choice, this::checkPut); // As in etcd, all puts are checked before any range.
        forEach(choice, this::checkRange);
        return execute(choice).setHeader(header()).build();
    }

    /** Returns the response to a request that the leader has accepted at this revision, when the leases may have been others. */
    TxnResponse repeat(TxnRequest request) {
        return execute(choose(request)).setHeader(header()).build();
    }

    /** Executes a single put. */
    PutResponse run(PutRequest request) {
        checkLease(request); // Checked first here, unlike in a transaction.
        checkPrevious(request);
        return put(request);
    }

    /** Returns the executed puts and deletions, in order and without conditions, for the event. */
    List<RequestOp> changes() {
        return changes.stream()
                .map(change -> change.getRequestPut().getIgnoreValue() ? stored(change.getRequestPut()) : change)
                .toList();
    }

    /** The event of a put with {@code ignore_value} does not repeat the value. */
    private static RequestOp stored(PutRequest put) {
        return RequestOp.newBuilder()
                .setRequestPut(put.toBuilder().clearValue())
                .build();
    }

    /** Applies the result of {@link #changes} to {@code store}. */
    static Store replay(Store store, List<RequestOp> changes) {
        RevisionBuilder builder = new RevisionBuilder(store);
        for (RequestOp change : changes) {
            if (change.hasRequestPut()) {
                PutRequest put = change.getRequestPut();
                KeyValue current = builder.keys().get(put.getKey());
                builder.put(put.getKey(), current, valueOf(put, current), put.getLease());
            } else {
                DeleteRangeRequest delete = change.getRequestDeleteRange();
                builder.delete(new KeySpan(delete.getKey(), delete.getRangeEnd()));
            }
        }
        return builder.build();
    }

    /** The branch that a transaction takes, with one nested choice for each nested transaction. */
    private record Choice(boolean succeeded, List<RequestOp> ops, List<Choice> nested) {}

    private Choice choose(TxnRequest request) {
        boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
        List<RequestOp> ops = succeeded ? request.getSuccessList() : request.getFailureList();
        List<Choice> nested = new ArrayList<>();
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                nested.add(choose(op.getRequestTxn()));
            }
        }
        return new Choice(succeeded, ops, nested);
    }

    private boolean holds(Compare compare) {
        Collection<KeyValue> found = new KeySpan(compare.getKey(), compare.getRangeEnd())
                .of(store.latest().keys())
                .values();
        if (found.isEmpty()) { // A missing key has no value, not even an empty one; its other fields are 0.
            return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance());
        }
        return found.stream().allMatch(each -> holds(compare, each));
    }

    private boolean holds(Compare compare, KeyValue found) {
        budget.countVisit(compare.getValue());
        int difference = switch (compare.getTarget()) {
            case VERSION -> Long.compare(found.getVersion(), compare.getVersion());
            case CREATE -> Long.compare(found.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(found.getModRevision(), compare.getModRevision());
            case VALUE -> KeySpan.ORDER.compare(found.getValue(), compare.getValue());
            case LEASE -> Long.compare(found.getLease(), compare.getLease());
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> difference == 0;
            case NOT_EQUAL -> difference != 0;
            case GREATER -> difference > 0;
            case LESS -> difference < 0;
            case UNRECOGNIZED -> true;
        };
    }

    /** Passes every operation of the chosen branches to {@code check}. */
    private static void forEach(Choice choice, Consumer<RequestOp> check) {
        int next = 0;
        for (RequestOp op : choice.ops()) {
            if (op.hasRequestTxn()) {
                forEach(choice.nested().get(next++), check);
            } else {
                check.accept(op);
            }
        }
    }

    private void checkPut(RequestOp op) {
        if (op.hasRequestPut()) {
            checkPrevious(op.getRequestPut());
            checkLease(op.getRequestPut());
        }
    }

    private void checkRange(RequestOp op) {
        if (op.hasRequestRange()) {
            RangeRequestEvaluator.keysAt(
                    store, op.getRequestRange().getRevision()); // Throws if the revision is unavailable.
        }
    }

    private void checkPrevious(PutRequest put) {
        if ((put.getIgnoreValue() || put.getIgnoreLease())
                && !store.latest().keys().containsKey(put.getKey())) {
            throw EtcdError.KEY_NOT_FOUND.refusal();
        }
    }

    private void checkLease(PutRequest put) {
        if (put.getLease() != 0 && store.lease(put.getLease()) == null) {
            throw EtcdError.LEASE_NOT_FOUND.refusal();
        }
    }

    private TxnResponse.Builder execute(Choice choice) {
        TxnResponse.Builder response = TxnResponse.newBuilder()
                .setHeader(
                        ResponseHeader.getDefaultInstance()) // etcd returns an empty header for a nested transaction.
                .setSucceeded(choice.succeeded());
        int next = 0;
        for (RequestOp op : choice.ops()) {
            ResponseOp.Builder result = response.addResponsesBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE ->
                    result.setResponseRange(RangeRequestEvaluator.read(store, builder, op.getRequestRange(), budget));
                case REQUEST_PUT -> result.setResponsePut(put(op.getRequestPut()));
                case REQUEST_DELETE_RANGE -> result.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
                case REQUEST_TXN ->
                    result.setResponseTxn(execute(choice.nested().get(next++)));
                case REQUEST_NOT_SET -> {} // etcd also returns an empty response.
            }
        }
        return response;
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(builder.revision()).build();
    }

    private static ByteString valueOf(PutRequest put, @Nullable KeyValue current) {
        return put.getIgnoreValue() && current != null ? current.getValue() : put.getValue();
    }

    private PutResponse put(PutRequest put) {
        ByteString key = put.getKey();
        KeyValue current = builder.keys().get(key);
        ByteString value = valueOf(put, current);
        long lease = put.getIgnoreLease() && current != null ? current.getLease() : put.getLease();
        builder.put(key, current, value, lease);
        changes.add(RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(value)
                        .setIgnoreValue(put.getIgnoreValue())
                        .setLease(lease))
                .build());
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
        if (put.getPrevKv() && current != null) {
            response.setPrevKv(budget.countResult(current));
        }
        return response.build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest delete) {
        Collection<KeyValue> deleted = builder.delete(new KeySpan(delete.getKey(), delete.getRangeEnd()));
        if (!deleted.isEmpty()) {
            changes.add(RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(delete.getKey())
                            .setRangeEnd(delete.getRangeEnd()))
                    .build());
        }
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header()).setDeleted(deleted.size());
        if (delete.getPrevKv()) {
            deleted.forEach(each -> response.addPrevKvs(budget.countResult(each)));
        }
        return response.build();
    }
}
