package org.uitto.samples.etcd;

import static org.uitto.samples.etcd.Requests.bytes;

import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeResponse;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.ResponseHeader;
import com.ibm.etcd.api.ResponseOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.uitto.testkit.SequentialModel;

/**
 * A reference model of the store that keeps a copy of all keys for each revision. It supports the commands
 * {@code Write}, {@code Put} and {@code Compact}, single keys and bounded ranges, and version comparisons.
 */
final class ReferenceModel implements SequentialModel<ReferenceModel.Copies, RevisionedStore.Command, Object> {
    record Row(String value, long created, long modified, long version) {
        KeyValue under(String key) {
            return KeyValue.newBuilder()
                    .setKey(bytes(key))
                    .setValue(bytes(value))
                    .setCreateRevision(created)
                    .setModRevision(modified)
                    .setVersion(version)
                    .build();
        }
    }

    /** The keys at every revision. Revisions before {@code compacted} are kept but must not be read. */
    record Copies(List<TreeMap<String, Row>> all, long compacted) {
        long revision() {
            return all.size();
        }
    }

    @Override
    public Copies initial() {
        return new Copies(List.of(new TreeMap<>()), 0);
    }

    @Override
    public boolean isRead(RevisionedStore.Command command) {
        return command instanceof RevisionedStore.Write write
                && write.request().getCompareList().isEmpty()
                && write.request().getSuccessList().stream().allMatch(RequestOp::hasRequestRange);
    }

    @Override
    public Step<Copies, Object> apply(Copies copies, RevisionedStore.Command command) {
        if (command instanceof RevisionedStore.Compact compact) {
            if (compact.revision() > copies.revision()) {
                return new Step<>(copies, new RevisionedStore.Refused(EtcdError.FUTURE_REVISION));
            } else if (compact.revision() <= copies.compacted()) {
                return new Step<>(copies, new RevisionedStore.Refused(EtcdError.COMPACTED));
            }
            return new Step<>(
                    new Copies(copies.all(), compact.revision()), new RevisionedStore.Done(copies.revision()));
        }
        Transaction transaction = new Transaction(copies);
        if (command instanceof RevisionedStore.Put put) {
            PutResponse response = transaction.put(put.request());
            return new Step<>(transaction.end(), new RevisionedStore.Stored(response));
        }
        try {
            TxnResponse response = transaction
                    .run(((RevisionedStore.Write) command).request())
                    .setHeader(transaction.header())
                    .build();
            return new Step<>(transaction.end(), new RevisionedStore.Executed(response));
        } catch (EtcdError.Refusal refusal) {
            return new Step<>(copies, new RevisionedStore.Refused(refusal.error()));
        }
    }

    /** A transaction in progress. */
    private static final class Transaction {
        private final Copies before;
        private final TreeMap<String, Row> keys;
        private boolean changed;

        Transaction(Copies before) {
            this.before = before;
            this.keys = new TreeMap<>(last(before));
        }

        private static NavigableMap<String, Row> last(Copies copies) {
            return copies.all().getLast();
        }

        Copies end() {
            if (!changed) {
                return before;
            }
            List<TreeMap<String, Row>> all = new ArrayList<>(before.all());
            all.add(keys);
            return new Copies(List.copyOf(all), before.compacted());
        }

        private ResponseHeader header() {
            return ResponseHeader.newBuilder()
                    .setRevision(before.revision() + (changed ? 1 : 0))
                    .build();
        }

        /** etcd reports no revision for nested transactions. */
        TxnResponse.Builder run(TxnRequest request) {
            boolean holds = true;
            for (Compare compare : request.getCompareList()) {
                Row row = last(before).get(compare.getKey().toStringUtf8());
                holds &= (row == null ? 0 : row.version()) == compare.getVersion();
            }
            TxnResponse.Builder response = TxnResponse.newBuilder()
                    .setHeader(ResponseHeader.getDefaultInstance())
                    .setSucceeded(holds);
            for (RequestOp op : holds ? request.getSuccessList() : request.getFailureList()) {
                ResponseOp.Builder answer = response.addResponsesBuilder();
                if (op.hasRequestPut()) {
                    answer.setResponsePut(put(op.getRequestPut()));
                } else if (op.hasRequestDeleteRange()) {
                    answer.setResponseDeleteRange(delete(
                            op.getRequestDeleteRange().getKey().toStringUtf8(),
                            op.getRequestDeleteRange().getRangeEnd().toStringUtf8()));
                } else if (op.hasRequestRange()) {
                    answer.setResponseRange(range(
                            op.getRequestRange().getKey().toStringUtf8(),
                            op.getRequestRange().getRangeEnd().toStringUtf8(),
                            op.getRequestRange().getRevision()));
                } else {
                    answer.setResponseTxn(run(op.getRequestTxn()));
                }
            }
            return response;
        }

        PutResponse put(PutRequest request) {
            String key = request.getKey().toStringUtf8();
            String value = request.getValue().toStringUtf8();
            long revision = before.revision() + 1;
            Row row = keys.get(key);
            keys.put(
                    key,
                    row == null
                            ? new Row(value, revision, revision, 1)
                            : new Row(value, row.created(), revision, row.version() + 1));
            changed = true;
            PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
            return row == null
                    ? response.build()
                    : response.setPrevKv(row.under(key)).build();
        }

        private DeleteRangeResponse delete(String key, String end) {
            DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
            for (String each : List.copyOf(between(keys, key, end).keySet())) {
                response.addPrevKvs(Objects.requireNonNull(keys.remove(each)).under(each));
                changed = true;
            }
            return response.setHeader(header())
                    .setDeleted(response.getPrevKvsCount())
                    .build();
        }

        private RangeResponse range(String key, String end, long revision) {
            long latest = before.revision() + (changed ? 1 : 0);
            if (revision > latest) {
                throw EtcdError.FUTURE_REVISION.refusal();
            } else if (revision != 0 && revision < before.compacted()) {
                throw EtcdError.COMPACTED.refusal();
            }
            TreeMap<String, Row> seen =
                    revision == 0 || revision == latest ? keys : before.all().get((int) revision - 1);
            RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header());
            between(seen, key, end).forEach((each, row) -> response.addKvs(row.under(each)));
            return response.setCount(response.getKvsCount()).build();
        }

        private static Map<String, Row> between(NavigableMap<String, Row> keys, String key, String end) {
            if (end.isEmpty()) {
                return keys.subMap(key, true, key, true);
            }
            return key.compareTo(end) < 0 ? keys.subMap(key, end) : Map.of();
        }
    }
}
