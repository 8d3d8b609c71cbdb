package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.view.ViewRange;

/**
 * The records of one type that an {@link Attempt} has written. It finds one that a query selects, before or after the
 * transaction, at a cost that does not grow with their number. Not thread-safe.
 */
final class WrittenRecords {
    /** @param values that before the transaction and the latest, as far as they exist */
    private record Write(String id, List<?> values) {}

    private final List<Write> writes = new ArrayList<>();

    /** One for each view and unique key that the attempt has queried. */
    private final Map<String, Index> indexes = new HashMap<>(0);

    void add(String id, List<?> values) {
        writes.add(new Write(id, values));
    }

    /** Returns the id of a record that exists before or after the transaction. */
    Optional<String> findAny() {
        return index("all", (_, _) -> List.of(Key.of(0))).find(ViewRange.ALL);
    }

    /** Returns the id of a record that has a key. */
    @SuppressWarnings("unchecked") // The constraint is one of these records.
    <T> Optional<String> findOwner(Unique<T> unique, Key key) {
        Index index = index(
                "unique " + unique.name() + " " + unique.version(),
                (_, value) -> unique.keyOf((T) value).stream().toList());
        return Optional.ofNullable(index.ids.get(key.toBytes())).map(SequencedSet::getFirst);
    }

    /** Returns the id of a record that has a row of a query. */
    @SuppressWarnings("unchecked") // The view is one of these records.
    Optional<String> findSelected(ViewQuery<?> query) {
        View<Object, ?> view = (View<Object, ?>) query.view();
        return index(
                        "view " + view.name() + " " + view.version(),
                        (id, value) -> view.rowsOf(id, value).stream()
                                .map(View.Row::key)
                                .toList())
                .find(query.range());
    }

    private Index index(String name, BiFunction<String, Object, List<Key>> keysOf) {
        Index index = indexes.computeIfAbsent(name, _ -> new Index());
        for (; index.writeCount < writes.size(); index.writeCount++) {
            Write write = writes.get(index.writeCount);
            List<byte[]> keys = new ArrayList<>();
            write.values.forEach(value -> keysOf.apply(write.id, value).forEach(key -> keys.add(key.toBytes())));
            index.replace(write.id, keys);
        }
        return index;
    }

    private static final class Index {
        private final NavigableMap<byte[], SequencedSet<String>> ids = new TreeMap<>(Arrays::compareUnsigned);
        private final Map<String, List<byte[]>> keysById = new HashMap<>();

        /** The number of writes that it reflects. */
        private int writeCount;

        void replace(String id, List<byte[]> keys) {
            for (byte[] former : keysById.getOrDefault(id, List.of())) {
                ids.computeIfPresent(former, (_, owners) -> owners.remove(id) && owners.isEmpty() ? null : owners);
            }
            keysById.put(id, keys);
            keys.forEach(
                    key -> ids.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(id));
        }

        Optional<String> find(ViewRange range) {
            return range.findIn(ids).map(SequencedSet::getFirst);
        }
    }
}
