package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * A consumer group of a stream. Immutable; its delivery records are as durable as the entries.
 *
 * @param last the id of the last delivered entry
 * @param entriesRead the number of entries ever added up to that id, or {@link #UNKNOWN}
 * @param pending the entries that are delivered but not yet acknowledged
 */
@SuppressWarnings("ReferenceEquality")
public // A changed value is a different instance.
record ConsumerGroup(
        StreamId last,
        long entriesRead,
        OrderStatisticTree<StreamId, Delivery> pending,
        OrderStatisticTree<Bytes, Consumer> consumers) {
    public static final long UNKNOWN = -1;

    private static final int ENTRY_BYTES = 40;
    private static final int CONSUMER_BYTES = 40;

    private static final OrderStatisticTree<StreamId, Delivery> NOTHING_PENDING =
            OrderStatisticTree.empty(Comparator.naturalOrder());
    private static final OrderStatisticTree<StreamId, Boolean> NO_IDS =
            OrderStatisticTree.empty(Comparator.naturalOrder());
    private static final OrderStatisticTree<Bytes, Consumer> NO_CONSUMERS =
            OrderStatisticTree.empty(Comparator.naturalOrder());

    /** The delivery of an entry to a consumer at {@code atMillis}; {@code count} is the number of deliveries so far. */
    public record Delivery(Bytes consumer, long atMillis, long count) {}

    /**
     * A member of the group.
     *
     * @param pending the ids of the consumer's unacknowledged entries
     */
    public record Consumer(long seenAtMillis, OrderStatisticTree<StreamId, Boolean> pending) {}

    public static ConsumerGroup from(StreamId last, long entriesRead) {
        return new ConsumerGroup(last, entriesRead, NOTHING_PENDING, NO_CONSUMERS);
    }

    /** Returns the approximate size. */
    long bytes() {
        return CONSUMER_BYTES + (long) ENTRY_BYTES * pending.size() + (long) CONSUMER_BYTES * consumers.size();
    }

    public ConsumerGroup at(StreamId newLast, long newEntriesRead) {
        return new ConsumerGroup(newLast, newEntriesRead, pending, consumers);
    }

    private ConsumerGroup with(
            OrderStatisticTree<StreamId, Delivery> newPending, OrderStatisticTree<Bytes, Consumer> newConsumers) {
        return new ConsumerGroup(last, entriesRead, newPending, newConsumers);
    }

    /** Updates the consumer's seen time, creating the consumer if necessary. */
    public ConsumerGroup seen(Bytes consumer, long nowMillis) {
        return with(pending, consumers.plus(consumer, new Consumer(nowMillis, pendingOf(consumer))));
    }

    /** Returns a consumer's pending ids; empty for an unknown consumer. */
    public OrderStatisticTree<StreamId, Boolean> pendingOf(Bytes consumer) {
        Consumer known = consumers.get(consumer);
        return known == null ? NO_IDS : known.pending;
    }

    public ConsumerGroup without(Bytes consumer) {
        OrderStatisticTree<StreamId, Delivery> rest = pending;
        for (Map.Entry<StreamId, Boolean> each : pendingOf(consumer)) {
            rest = rest.minus(each.getKey());
        }
        return with(rest, consumers.minus(consumer));
    }

    /** Assigns an entry to an existing consumer, taking it from any other. */
    public ConsumerGroup delivered(StreamId id, Delivery delivery) {
        Delivery before = pending.get(id);
        ConsumerGroup free = before == null || before.consumer.equals(delivery.consumer) ? this : acknowledged(id);
        return free.with(
                free.pending.plus(id, delivery),
                before != null && free == this ? consumers : free.withOwnership(delivery.consumer, id, true));
    }

    /** Acknowledges an entry; returns the same instance if it is not pending. */
    public ConsumerGroup acknowledged(StreamId id) {
        Delivery delivery = pending.get(id);
        return delivery == null ? this : with(pending.minus(id), withOwnership(delivery.consumer, id, false));
    }

    private OrderStatisticTree<Bytes, Consumer> withOwnership(Bytes name, StreamId id, boolean isHeld) {
        Consumer consumer = consumers.get(name);
        if (consumer == null) {
            throw new IllegalStateException("There is no consumer " + name);
        }
        OrderStatisticTree<StreamId, Boolean> held =
                isHeld ? consumer.pending.plus(id, true) : consumer.pending.minus(id);
        return consumers.plus(name, new Consumer(consumer.seenAtMillis, held));
    }

    void write(Output output) {
        last.write(output);
        output.writeVarLong(entriesRead, false);
        output.writeVarInt(consumers.size(), true);
        for (Map.Entry<Bytes, Consumer> each : consumers) {
            BytesCodec.write(output, each.getKey());
            output.writeVarLong(each.getValue().seenAtMillis, true);
            output.writeVarInt(each.getValue().pending.size(), true);
            for (Map.Entry<StreamId, Boolean> held : each.getValue().pending) {
                Delivery delivery = pending.get(held.getKey());
                held.getKey().write(output);
                output.writeVarLong(delivery == null ? 0 : delivery.atMillis, true);
                output.writeVarLong(delivery == null ? 0 : delivery.count, true);
            }
        }
    }

    static ConsumerGroup read(Input input) {
        ConsumerGroup group = from(StreamId.read(input), input.readVarLong(false));
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes consumer = BytesCodec.read(input);
            group = group.seen(consumer, input.readVarLong(true));
            for (int held = BytesCodec.readCount(input); held > 0; held--) {
                StreamId id = StreamId.read(input);
                group = group.delivered(id, new Delivery(consumer, input.readVarLong(true), input.readVarLong(true)));
            }
        }
        return group;
    }

    /** Returns up to {@code max} pending entries from {@code start} to {@code end}, both inclusive, in order. */
    public static <V> List<Map.Entry<StreamId, V>> between(
            OrderStatisticTree<StreamId, V> ids, StreamId start, StreamId end, long max) {
        List<Map.Entry<StreamId, V>> found = new ArrayList<>();
        for (var rest = ids.from(ids.rank(start)); rest.hasNext() && found.size() < max; ) {
            Map.Entry<StreamId, V> each = rest.next();
            if (end.isBefore(each.getKey())) {
                break;
            }
            found.add(each);
        }
        return found;
    }
}
