package org.uitto.entity.internal.view.index;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.codec.PausePoint;
import org.uitto.store.internal.StoreException;

/**
 * Compares the rows that a replica serves with those that the functions return now, and disables a view that has
 * others. Replicas that all read the clock agree with each other, so only this finds them. Each run continues where the
 * last has stopped, and only one may be in progress.
 */
final class ServedRowCheck {
    private static final int MAX_BYTES_PER_RUN = 4 << 20;
    private static final int OVERHEAD_BYTES_PER_ENTITY = 200;

    /** A replica that starts has just computed its rows, and has much other work. */
    private static final long INITIAL_DELAY_MILLIS = 10_000;

    private final ViewIndex index;
    private final KryoCodec codec;
    private final long createdMillis;
    private int slice;
    private String afterId = "";

    ServedRowCheck(ViewIndex index) {
        this.index = index;
        this.codec = index.functions.codec();
        this.createdMillis = index.context.clock().getAsLong();
    }

    boolean isDue() {
        return Math.abs(index.context.clock().getAsLong() - createdMillis) >= INITIAL_DELAY_MILLIS;
    }

    /** Holds the committed state, on the replica's thread. The result blocks, and must be run once. */
    Runnable prepare(List<ViewState> views) {
        Supplier<ViewRows> recent = index.committedRows();
        HeldRecords records = new HeldRecords(index.committed());
        return () -> {
            try (records) {
                new Run(views, recent.get(), records).checkNextEntities();
            } catch (StoreException _) {
                // A purge or a split has ended the held state, or the replica halts.
            }
        };
    }

    private final class Run {
        private final List<ViewState> views;
        private final ViewRows recent;
        private final HeldRecords records;
        private long lengthBytes;

        Run(List<ViewState> views, ViewRows recent, HeldRecords records) {
            this.views = views;
            this.recent = recent;
            this.records = records;
        }

        void checkNextEntities() {
            SliceRange slices = records.table().rangeOrAll();
            for (int left = slices.endSlice() - slices.firstSlice(); left > 0; left--) {
                slice = slices.contains(slice) ? slice : slices.firstSlice();
                for (Iterator<Map.Entry<String, EntityRecord>> rest = records.entitiesIn(slice, afterId);
                        rest.hasNext(); ) {
                    if (lengthBytes >= MAX_BYTES_PER_RUN) {
                        return;
                    }
                    PausePoint.reach();
                    Map.Entry<String, EntityRecord> entity = rest.next();
                    afterId = entity.getKey();
                    lengthBytes += OVERHEAD_BYTES_PER_ENTITY;
                    check(entity.getKey(), entity.getValue());
                }
                slice++;
                afterId = "";
            }
        }

        private void check(String id, EntityRecord record) {
            try {
                if (!(record.orFailed(id) instanceof FailedEntityRecord)) {
                    RestingValue state = record.serialized(codec);
                    EntityRows computed = index.functions.rowsOfStored(id, () -> state);
                    lengthBytes += state.lengthBytes() + computed.heapBytes();
                    for (ViewState view : views) {
                        if (computed.failureIn(view.keys) == null && differs(view.keys, id, state, computed)) {
                            view.onChangedRows(id);
                        }
                    }
                }
            } catch (StoreException e) {
                throw e;
            } catch (Throwable e) {
                ApplicationExceptionPolicy.contain(e); // Other checks report a class that rejects its bytes.
            }
        }

        private boolean differs(ViewKeys view, String id, RestingValue state, EntityRows computed)
                throws KryoSerializationException {
            List<byte[]> keys = records.read(
                    stored -> index.sourceOf(recent, records, stored).keysOf(view, id));
            if (keys.stream().anyMatch(ViewKeys::isFailure)) {
                return false;
            } else if (!Arrays.deepEquals(keys.toArray(), computed.keysIn(view).toArray())) {
                return true;
            }
            EntityRows onHeap = recent.byEntity().find(slice, id);
            List<RestingValue> values = keys.stream().map(computed::valueAt).toList();
            if (onHeap != null
                    && IntStream.range(0, keys.size())
                            .allMatch(i -> onHeap.valueAt(keys.get(i)).hasBytesOf(values.get(i)))) {
                return false;
            }
            // Jackson may read a state back with other classes, precision or time zones than the function first got.
            return (state.isCanonical(codec) || (onHeap != null && onHeap.isOfStoredForm()))
                    && differ(onHeap == null ? storedValuesAt(keys) : valuesAt(keys, onHeap), values);
        }

        private static List<StoredValue> valuesAt(List<byte[]> keys, EntityRows rows) {
            return keys.stream().map(key -> StoredValue.of(rows.valueAt(key))).toList();
        }

        private List<StoredValue> storedValuesAt(List<byte[]> keys) {
            return keys.isEmpty()
                    ? List.of()
                    : records.read(stored -> Objects.requireNonNull(stored).getAll(keys)).stream()
                            .map(Objects::requireNonNull)
                            .map(Objects.requireNonNull(index.store).codec::decodeValue)
                            .toList();
        }

        /** Ignores the order of the bytes, because a deserialized set may have its elements in another order. */
        private boolean differ(List<StoredValue> served, List<RestingValue> computed)
                throws KryoSerializationException {
            int[] surplus = new int[1 << Byte.SIZE];
            for (int i = 0; i < served.size(); i++) {
                if (!index.functions.isSame(served.get(i), computed.get(i))) {
                    addBytes(served.get(i).value(codec), 1, surplus);
                    addBytes(codec.wake(computed.get(i)), -1, surplus);
                }
            }
            return Arrays.stream(surplus).anyMatch(count -> count != 0);
        }

        private void addBytes(Object value, int sign, int[] counts) throws KryoSerializationException {
            for (byte each : StoredValue.of(codec.rest(value)).toBytes()) {
                counts[Byte.toUnsignedInt(each)] += sign;
            }
        }
    }
}
