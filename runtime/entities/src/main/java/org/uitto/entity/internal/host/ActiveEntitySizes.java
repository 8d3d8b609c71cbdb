package org.uitto.entity.internal.host;

import java.util.ArrayDeque;
import java.util.Queue;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.internal.ValueSize;

/**
 * Estimates the heap of active entities from their serialized states, at a constant cost per event. Between two measurements, a state is
 * assumed to grow by the size of its events. A small event can add far more, so changed states are also measured in turn, within a budget that
 * grows with the events and with the unexpected growth that is found. Not thread-safe.
 */
final class ActiveEntitySizes {
    /** The estimated heap for an entity's behavior, its handlers and its entry. */
    private static final int BYTES_PER_ENTITY = 1_200;

    /** The estimated heap for each byte of a serialized state, before any compression. */
    private static final int HEAP_FACTOR = 6;

    /** The estimated serialized size of one of the values that {@link ValueSize} counts. */
    private static final int BYTES_PER_VALUE = 8;

    /** Measuring a smaller state costs about as much as one of this size. */
    private static final int MIN_MEASURED_BYTES = 512;

    private static final int BUDGET_BYTES_PER_EVENT = 16;

    /** Lets one state that has grown pay for measuring several that have not. */
    private static final int BUDGET_PER_GROWN_BYTE = 8;

    /** Limits the pause of the replica. */
    private static final int MAX_BUDGET_BYTES = 256 << 10;

    private final KryoCodec codec;

    /** The ids of the entities that have changed since their turn. Some may have been evicted. */
    private final Queue<String> changed = new ArrayDeque<>();

    private long budgetBytes = MAX_BUDGET_BYTES;

    ActiveEntitySizes(KryoCodec codec) {
        this.codec = codec;
    }

    /** @param maySerialize whether to serialize a state that has never been measured */
    long of(String id, ActiveEntity<?> entity, boolean maySerialize) {
        EntityInstance<?> instance = entity.instance();
        EntityRecord record = entity.record();
        if (record != null && (record.isSerialized() || (maySerialize && instance.stateBytes == 0))) {
            measure(instance, record);
        }
        return BYTES_PER_ENTITY + id.length() + HEAP_FACTOR * (instance.stateBytes + instance.unmeasuredBytes);
    }

    /** Measures the state when its events add up to its size. The next durable state counts with its difference. */
    void onEvent(String id, EntityInstance<?> instance, EntityRecord record, Object event) {
        long maxBytes = Math.max(MIN_MEASURED_BYTES, instance.stateBytes);
        int size = ValueSize.estimate(event, (int) (instance.replacedSize + maxBytes / BYTES_PER_VALUE));
        instance.unmeasuredBytes += (long) BYTES_PER_VALUE * Math.abs(size - instance.replacedSize);
        instance.replacedSize = instance.runner().isDurableState() ? size : 0;
        if (instance.unmeasuredBytes >= maxBytes) {
            measure(instance, record);
        } else if (!instance.isQueuedForMeasuring && !instance.runner().isDurableState()) {
            instance.isQueuedForMeasuring = true;
            changed.add(id);
        }
        addBudget(BUDGET_BYTES_PER_EVENT);
    }

    /** Measures changed states while the budget lasts, and returns whether any had its turn. */
    boolean measureQueued(TwoQueueCache<? extends ActiveEntity<?>> entries) {
        int countBefore = changed.size();
        while (budgetBytes > 0 && !changed.isEmpty()) {
            String id = changed.remove();
            entries.updateSize(id, entity -> {
                takeTurn(entity);
                return of(id, entity, false);
            });
        }
        return changed.size() < countBefore;
    }

    private void takeTurn(ActiveEntity<?> entity) {
        EntityInstance<?> instance = entity.instance();
        EntityRecord record = entity.record();
        if (instance.isQueuedForMeasuring && record != null && record.deferred() == null) {
            long expectedBytes = instance.stateBytes + instance.unmeasuredBytes;
            measure(instance, record);
            addBudget(BUDGET_PER_GROWN_BYTE * Math.max(0, instance.stateBytes - expectedBytes)
                    - Math.max(MIN_MEASURED_BYTES, instance.stateBytes));
        }
        instance.isQueuedForMeasuring = false;
    }

    private void addBudget(long bytes) {
        budgetBytes = Math.min(MAX_BUDGET_BYTES, budgetBytes + bytes);
    }

    /** Skips a deferred state, which would have to be replayed. */
    private void measure(EntityInstance<?> instance, EntityRecord record) {
        if (record.deferred() != null) {
            return;
        }
        try {
            RestingValue state = record.serialized(codec);
            instance.stateBytes = state.uncompressedLengthBytes();
            instance.hasKryoState = !state.isDelegated();
        } catch (KryoSerializationException _) {
            instance.stateBytes += instance.unmeasuredBytes + 1; // Its passivation reports the error.
        }
        instance.unmeasuredBytes = 0;
    }
}
