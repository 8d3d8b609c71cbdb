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

/**
 * Runs one transaction: decides all of its compares, those of nested ones too, by the state before it, refuses what can't be done,
 * and only then writes. Used once.
 */
final class Transactions {
    private final Store store;
    private final RevisionBuilder writing;
    private final List<RequestOp> facts = new ArrayList<>();

    Transactions(Store store) {
        this.store = store;
        this.writing = new RevisionBuilder(store);
    }

    /**
     * Says what comes of {@code request}.
     *
     * @throws EtcdError.Refusal if it can't be done; then nothing of it is
     */
    TxnResponse run(TxnRequest request) {
        Choice choice = choose(request);
        forEach(choice, this::checkPut); // All of them before any range, as etcd does.
        forEach(choice, this::checkRange);
        return execute(choice).setHeader(header()).build();
    }

    /** Does the same for one put. */
    PutResponse run(PutRequest request) {
        checkLease(request); // First, other than in a transaction.
        checkPrevious(request);
        return put(request);
    }

    /** The puts and deletions that were done, in order, without any condition: what the event tells. */
    List<RequestOp> facts() {
        return facts;
    }

    /** Does what {@link #facts} tell. */
    static Store replay(Store store, List<RequestOp> facts) {
        RevisionBuilder writing = new RevisionBuilder(store);
        for (RequestOp fact : facts) {
            if (fact.hasRequestPut()) {
                PutRequest put = fact.getRequestPut();
                writing.put(put.getKey(), put.getValue(), put.getLease());
            } else {
                DeleteRangeRequest delete = fact.getRequestDeleteRange();
                writing.delete(new KeySpan(delete.getKey(), delete.getRangeEnd()));
            }
        }
        return writing.end();
    }

    /** Which way a transaction goes, with the ways of those in it, one for each of its operations that is one. */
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
        if (found.isEmpty()) { // A key that is not there has no value, not even an empty one; all else of it is 0.
            return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance());
        }
        return found.stream().allMatch(each -> holds(compare, each));
    }

    private static boolean holds(Compare compare, KeyValue found) {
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

    /** Shows {@code check} all operations that will be done. */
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
            Ranges.keysAt(store, op.getRequestRange().getRevision()); // Refuses what is not there.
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
                .setHeader(ResponseHeader.getDefaultInstance()) // As little as etcd says of a nested one.
                .setSucceeded(choice.succeeded());
        int next = 0;
        for (RequestOp op : choice.ops()) {
            ResponseOp.Builder answer = response.addResponsesBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> answer.setResponseRange(Ranges.read(store, writing, op.getRequestRange()));
                case REQUEST_PUT -> answer.setResponsePut(put(op.getRequestPut()));
                case REQUEST_DELETE_RANGE -> answer.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
                case REQUEST_TXN ->
                    answer.setResponseTxn(execute(choice.nested().get(next++)));
                case REQUEST_NOT_SET -> {} // etcd answers as little.
            }
        }
        return response;
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(writing.revision()).build();
    }

    private PutResponse put(PutRequest put) {
        ByteString key = put.getKey();
        KeyValue current = writing.keys().get(key);
        ByteString value = put.getIgnoreValue() && current != null ? current.getValue() : put.getValue();
        long lease = put.getIgnoreLease() && current != null ? current.getLease() : put.getLease();
        writing.put(key, current, value, lease);
        facts.add(RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build());
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
        if (put.getPrevKv() && current != null) {
            response.setPrevKv(current);
        }
        return response.build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest delete) {
        Collection<KeyValue> deleted = writing.delete(new KeySpan(delete.getKey(), delete.getRangeEnd()));
        if (!deleted.isEmpty()) {
            facts.add(RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(delete.getKey())
                            .setRangeEnd(delete.getRangeEnd()))
                    .build());
        }
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header()).setDeleted(deleted.size());
        return delete.getPrevKv() ? response.addAllPrevKvs(deleted).build() : response.build();
    }
}
