package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;

/**
 * The records of one type that an {@link Attempt} has written. It finds one that a query selects, before or after the
 * transaction, at a cost that does not grow with their number. Not thread-safe.
 */
final class WrittenRecords {
    /** @param before the value before the transaction */
    private record Write(String id, Optional<?> before, Optional<?> after) {}

    private final List<Write> writes = new ArrayList<>();

    /** One for each view and unique key that the attempt has queried. */
    private final Map<String, Index> indexes = new HashMap<>(0);

    void add(String id, Optional<?> before, Optional<?> after) {
        writes.add(new Write(id, before, after));
    }

    /** Returns the id of a record that exists before or after the transaction. */
    Optional<String> findAny() {
        byte[] key = {};
        return index("all", (_, _) -> List.of(key)).findAt(key);
    }

    /** Returns the id of a record that has a key. */
    @SuppressWarnings("unchecked") // The constraint is one of these records.
    <T> Optional<String> findOwner(Unique<T> unique, Key key) {
        return index(
                        "unique " + unique.name() + " " + unique.version(),
                        (_, value) -> unique.keyOf((T) value).stream()
                                .map(Key::toBytes)
                                .toList())
                .findAt(key.toBytes());
    }

    /** Returns the id of a record that has a row in a range. */
    Optional<String> findSelected(View<?, ?> view, ViewRange range) {
        return range.valuesIn(indexOf(view).changes)
                .findFirst()
                .map(byId -> byId.firstEntry().getKey());
    }

    /** Returns by how much the writes raise the number of a query's rows; negative if they lower it. */
    long addedRowCount(ViewQuery<?> query) {
        return query.range()
                .valuesIn(indexOf(query.view()).changes)
                .mapToLong(byId -> byId.firstEntry().getValue()) // A position has only one entity.
                .sum();
    }

    /** Returns the index by position. It gives the rows of a tie one position, because no range ends among them. */
    @SuppressWarnings("unchecked") // The view is one of these records.
    private Index indexOf(View<?, ?> view) {
        return index("view " + view.name() + " " + view.version(), (id, value) -> {
            ViewKeys keys = ViewKeys.of(view);
            return ((View<Object, ?>) view)
                    .rowsOf(id, value).stream()
                            .map(row -> keys.positionOf(row.key(), id))
                            .toList();
        });
    }

    private Index index(String name, BiFunction<String, Object, List<byte[]>> keysOf) {
        Index index = indexes.computeIfAbsent(name, _ -> new Index());
        for (; index.writeCount < writes.size(); index.writeCount++) {
            Write write = writes.get(index.writeCount);
            index.replace(
                    write.id,
                    write.before.map(value -> keysOf.apply(write.id, value)).orElse(List.of()),
                    write.after.map(value -> keysOf.apply(write.id, value)).orElse(List.of()));
        }
        return index;
    }

    private static final class Index {
        /** For each key, the records that have it before or after the transaction, and how many more times they have it afterwards. */
        private final NavigableMap<byte[], SequencedMap<String, Integer>> changes =
                new TreeMap<>(Arrays::compareUnsigned);

        private final Map<String, List<byte[]>> keysById = new HashMap<>();

        /** The number of writes that it reflects. */
        private int writeCount;

        void replace(String id, List<byte[]> before, List<byte[]> after) {
            for (byte[] former : keysById.getOrDefault(id, List.of())) {
                changes.computeIfPresent(former, (_, byId) -> byId.remove(id) != null && byId.isEmpty() ? null : byId);
            }
            keysById.put(id, Stream.concat(before.stream(), after.stream()).toList());
            before.forEach(key -> add(key, id, -1));
            after.forEach(key -> add(key, id, 1));
        }

        private void add(byte[] key, String id, int change) {
            changes.computeIfAbsent(key, _ -> new LinkedHashMap<>(2)).merge(id, change, Integer::sum);
        }

        Optional<String> findAt(byte[] key) {
            return Optional.ofNullable(changes.get(key))
                    .map(byId -> byId.firstEntry().getKey());
        }
    }
}
