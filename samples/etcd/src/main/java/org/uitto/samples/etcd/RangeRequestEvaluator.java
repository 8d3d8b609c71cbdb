package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RangeRequest.SortOrder;
import com.ibm.etcd.api.RangeRequest.SortTarget;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.ResponseHeader;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** Evaluates range requests against the keys at one revision. */
final class RangeRequestEvaluator {
    private RangeRequestEvaluator() {}

    /**
     * Reads from a committed state.
     *
     * @throws EtcdError.Refusal if the revision is compacted or in the future
     */
    static RangeResponse read(Store store, RangeRequest request) {
        return read(keysAt(store, request.getRevision()), request, store.revision(), RequestBudget.unlimited());
    }

    /** Reads within a transaction, which sees its own writes. */
    static RangeResponse read(Store store, RevisionBuilder builder, RangeRequest request, RequestBudget budget) {
        long revision = builder.revision();
        return read(keysAt(store, request.getRevision(), builder.keys(), revision), request, revision, budget);
    }

    /**
     * Returns the keys at {@code revision}; 0 means the latest.
     *
     * @throws EtcdError.Refusal if the revision is compacted or in the future
     */
    static TreePMap<ByteString, KeyValue> keysAt(Store store, long revision) {
        return keysAt(store, revision, store.latest().keys(), store.revision());
    }

    private static TreePMap<ByteString, KeyValue> keysAt(
            Store store, long requested, TreePMap<ByteString, KeyValue> latest, long latestRevision) {
        if (requested <= 0 || requested == latestRevision) {
            return latest;
        } else if (requested > latestRevision) {
            throw EtcdError.FUTURE_REVISION.refusal();
        }
        Revision revision = store.at(requested);
        if (revision == null) {
            throw EtcdError.COMPACTED.refusal();
        }
        return revision.keys();
    }

    private static RangeResponse read(
            TreePMap<ByteString, KeyValue> all, RangeRequest request, long revision, RequestBudget budget) {
        TreePMap<ByteString, KeyValue> keys = new KeySpan(request.getKey(), request.getRangeEnd()).of(all);
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .setCount(keys.size());
        if (request.getCountOnly()) {
            return response.build();
        }
        Stream<KeyValue> found =
                sorted(keys.values().stream().filter(each -> matchesFilters(each, request, budget)), request, budget);
        long limit = Math.min(
                request.getLimit(), Integer.MAX_VALUE); // Some clients pass the maximum value to mean "no limit".
        List<KeyValue> some = (limit > 0 ? found.limit(limit + 1) : found).toList();
        boolean isMore = limit > 0 && some.size() > limit;
        for (KeyValue each : isMore ? some.subList(0, (int) limit) : some) {
            response.addKvs(budget.countResult(
                    request.getKeysOnly() ? each.toBuilder().clearValue().build() : each));
        }
        return response.setMore(isMore).build();
    }

    private static boolean matchesFilters(KeyValue each, RangeRequest request, RequestBudget budget) {
        budget.countVisit(ByteString.EMPTY);
        return isWithin(each.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
                && isWithin(each.getCreateRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    /** A bound of 0 means unbounded. */
    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static Stream<KeyValue> sorted(Stream<KeyValue> keys, RangeRequest request, RequestBudget budget) {
        SortOrder order = request.getSortOrder();
        SortTarget target = request.getSortTarget();
        if (target == SortTarget.KEY && order != SortOrder.DESCEND) {
            return keys; // Already sorted by key.
        }
        Comparator<KeyValue> ascending = switch (target) {
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, KeySpan.ORDER);
            default -> Comparator.comparing(KeyValue::getKey, KeySpan.ORDER);
        };
        return keys.sorted((one, other) -> {
            budget.countVisit(target == SortTarget.VALUE ? one.getValue() : one.getKey());
            return order == SortOrder.DESCEND ? ascending.compare(other, one) : ascending.compare(one, other);
        });
    }
}
