package org.uitto.entity.internal.scan;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.entity.internal.view.ViewRange;

/**
 * A record that a caller has read from a held state.
 *
 * @param position that of its first row in a view; empty without one
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ListedRecord(String id, byte[] position, Object value) {
    public static final Comparator<ListedRecord> BY_ID = Comparator.comparing(ListedRecord::id);

    public static Comparator<ListedRecord> orderOf(ViewRange range) {
        return Comparator.comparing(ListedRecord::position, range.order());
    }

    /** Returns the values by their ids, in this order. */
    public static Map<String, Object> toMap(List<ListedRecord> records, Comparator<ListedRecord> order) {
        Map<String, Object> values = LinkedHashMap.newLinkedHashMap(records.size());
        records.stream().sorted(order).forEachOrdered(each -> values.put(each.id, each.value));
        return values;
    }
}
