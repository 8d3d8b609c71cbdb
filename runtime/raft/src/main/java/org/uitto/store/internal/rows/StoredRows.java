package org.uitto.store.internal.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreView;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;

/** Rows in a store, and the changes to them that are still on the heap. Immutable. */
public final class StoredRows {
    /** Never stored: such a change has as its bytes the prefix of the store keys whose old values must be purged. */
    private static final RowKind PURGE = new RowKind(15);

    /** No row has this key. Its removal makes the next purge cover the whole store, whose slices must include the first. */
    public static final RowKey PURGE_ALL = PURGE.first(0);

    /** The store. */
    public interface Source {
        /** Returns a stored value, or null. Blocks unless the row is loaded. */
        byte @Nullable [] get(RowKey key);

        /** Runs {@code query} in the background, possibly more than once. */
        <T> CompletionStage<T> query(Function<StoreView, T> query);
    }

    private static final class RowChange extends Change {
        /** Null for a deletion. */
        final byte @Nullable [] value;

        final long heapBytes;

        RowChange(RowKey key, byte @Nullable [] value) {
            this.value = value;
            this.heapBytes = OVERHEAD_BYTES + key.bytes().length + (value == null ? 0L : value.length);
        }
    }

    private final Source source;
    private final TreeMap<RowKey, RowChange> changes;
    private final long heapBytes;

    // The store may have further slices, which a split has moved.
    private final int firstSlice;
    private final int endSlice;

    private StoredRows(
            Source source, TreeMap<RowKey, RowChange> changes, long heapBytes, int firstSlice, int endSlice) {
        this.source = source;
        this.changes = changes;
        this.heapBytes = heapBytes;
        this.firstSlice = firstSlice;
        this.endSlice = endSlice;
    }

    public static StoredRows of(Source source, int firstSlice, int endSlice) {
        return new StoredRows(source, new TreeMap<>(Rows.ORDER), 0, firstSlice, endSlice);
    }

    public long heapBytes() {
        return heapBytes;
    }

    public boolean isChanged(RowKey key) {
        return changes.contains(key);
    }

    byte @Nullable [] get(RowKey key) {
        if (key.slice() < firstSlice || key.slice() >= endSlice) {
            return null;
        }
        var change = changes.get(key);
        return change.isEmpty() ? source.get(key) : change.get().value;
    }

    /** Returns a copy in which a row has {@code value}, or is deleted if that is null. */
    public StoredRows with(RowKey key, byte @Nullable [] value) {
        RowChange change = new RowChange(key, value);
        return new StoredRows(source, changes.updated(key, change), heapBytes + change.heapBytes, firstSlice, endSlice);
    }

    StoredRows purging(RowKey key) {
        return with(PURGE.key(key.slice(), key.toStoreKey()), null);
    }

    /** See {@link Rows#scan}. */
    public CompletionStage<List<Row>> scan(RowKind kind, int first, int end, byte[] from, byte[] until, int limit) {
        return source.query(view -> {
            List<Row> found = new ArrayList<>();
            for (int slice = Math.max(first, firstSlice);
                    slice < Math.min(end, endSlice) && found.size() < limit;
                    slice++) {
                found.addAll(scan(view, kind.key(slice, from), kind.key(slice, until), limit - found.size()));
            }
            return found;
        });
    }

    /** Returns the first rows in a range of one kind and slice. Blocks. */
    public List<Row> scan(StoreView view, RowKey from, RowKey until, int limit) {
        List<Row> found = new ArrayList<>();
        view.scan(from.toStoreKey(), until.toStoreKey(), (storeKey, value) -> {
            RowKey key = RowKey.ofStoreKey(storeKey);
            if (!isChanged(key)) {
                found.add(new Row(key, value));
            }
            return found.size() < limit;
        });
        int storedCount = found.size();
        var changed = changes.range(
                        from,
                        storedCount > 0 && storedCount == limit
                                ? found.get(storedCount - 1).key()
                                : until)
                .iterator();
        while (changed.hasNext() && found.size() - storedCount < limit) {
            var change = changed.next();
            byte[] value = change._2().value;
            if (value != null) {
                found.add(new Row(change._1(), value));
            }
        }
        found.sort(Comparator.comparing(Row::key));
        return found.subList(0, Math.min(limit, found.size()));
    }

    public StoredRows only(int first, int end) {
        return keeping(
                changes.filter(row -> row._1().slice() >= first && row._1().slice() < end), first, end);
    }

    /** Returns a copy without the changes that the writes up to {@code writeNumber} have stored. */
    public StoredRows trimmed(long writeNumber) {
        return keeping(changes.filter(row -> !row._2().isWrittenBy(writeNumber)), firstSlice, endSlice);
    }

    private StoredRows keeping(TreeMap<RowKey, RowChange> kept, int first, int end) {
        long bytes = CollectionConverters.asJava(kept).values().stream()
                .mapToLong(change -> change.heapBytes)
                .sum();
        return new StoredRows(source, kept, bytes, first, end);
    }

    /** Passes the changes that are not written yet to {@code batch}, and the store keys to purge to {@code purges}. */
    public void write(long writeNumber, KeyValueStore.Batch batch, Consumer<byte[]> purges) {
        CollectionConverters.asJava(changes).forEach((key, change) -> {
            if (change.isWritten()) {
                return;
            } else if (key.kind().equals(PURGE)) {
                purges.accept(key.bytes());
            } else if (change.value == null) {
                batch.delete(key.toStoreKey());
            } else {
                batch.put(key.toStoreKey(), change.value);
            }
            change.markWritten(writeNumber);
        });
    }

    /** Returns {@code copy}, which was read from the store, after the changes that are not written yet. */
    public Rows applyTo(Rows copy) {
        Rows all = copy;
        for (Map.Entry<RowKey, RowChange> row :
                CollectionConverters.asJava(changes).entrySet()) {
            byte[] value = row.getValue().value;
            if (!row.getValue().isWritten()) {
                all = value == null ? all.without(row.getKey()) : all.with(row.getKey(), value);
            }
        }
        return all;
    }
}
