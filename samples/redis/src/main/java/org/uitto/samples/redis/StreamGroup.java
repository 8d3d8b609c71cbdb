package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Consumers that share the entries of a stream. Immutable: who has been given what, when and how often is as durable as the entries.
 *
 * @param last the latest entry that one of them was given
 * @param entriesRead how many entries of the stream up to that one there have ever been; {@link #UNKNOWN} if that can't be told
 * @param pending what was given to somebody who has not acknowledged it yet
 */
@SuppressWarnings("ReferenceEquality") // What has changed is another object.
record StreamGroup(StreamId last, long entriesRead, Tree<StreamId, Delivery> pending, Tree<Bytes, Consumer> consumers) {
    static final long UNKNOWN = -1;

    private static final int ENTRY_BYTES = 40;
    private static final int CONSUMER_BYTES = 40;

    private static final Tree<StreamId, Delivery> NOTHING_PENDING = Tree.empty(Comparator.naturalOrder());
    private static final Tree<StreamId, Boolean> NO_IDS = Tree.empty(Comparator.naturalOrder());
    private static final Tree<Bytes, Consumer> NO_CONSUMERS = Tree.empty(Comparator.naturalOrder());

    /** An entry in somebody's hands, since {@code atMillis}, for the {@code count}th time. */
    record Delivery(Bytes consumer, long atMillis, long count) {}

    /** @param pending the ids of the entries that it has and has not acknowledged */
    record Consumer(long seenAtMillis, Tree<StreamId, Boolean> pending) {}

    static StreamGroup from(StreamId last, long entriesRead) {
        return new StreamGroup(last, entriesRead, NOTHING_PENDING, NO_CONSUMERS);
    }

    /** About how much it holds. */
    long bytes() {
        return CONSUMER_BYTES + (long) ENTRY_BYTES * pending.size() + (long) CONSUMER_BYTES * consumers.size();
    }

    StreamGroup at(StreamId newLast, long newEntriesRead) {
        return new StreamGroup(newLast, newEntriesRead, pending, consumers);
    }

    private StreamGroup with(Tree<StreamId, Delivery> newPending, Tree<Bytes, Consumer> newConsumers) {
        return new StreamGroup(last, entriesRead, newPending, newConsumers);
    }

    /** The consumer has shown up; it comes into being if there is none. */
    StreamGroup seen(Bytes consumer, long nowMillis) {
        return with(pending, consumers.plus(consumer, new Consumer(nowMillis, pendingOf(consumer))));
    }

    /** What a consumer has; nothing if there is no such. */
    Tree<StreamId, Boolean> pendingOf(Bytes consumer) {
        Consumer known = consumers.get(consumer);
        return known == null ? NO_IDS : known.pending;
    }

    StreamGroup without(Bytes consumer) {
        Tree<StreamId, Delivery> rest = pending;
        for (Map.Entry<StreamId, Boolean> each : pendingOf(consumer)) {
            rest = rest.minus(each.getKey());
        }
        return with(rest, consumers.minus(consumer));
    }

    /** An entry is in the hands of a consumer that is there, and of nobody else. */
    StreamGroup given(StreamId id, Delivery delivery) {
        Delivery before = pending.get(id);
        StreamGroup free = before == null || before.consumer.equals(delivery.consumer) ? this : acknowledged(id);
        return free.with(
                free.pending.plus(id, delivery),
                before != null && free == this ? consumers : free.holding(delivery.consumer, id, true));
    }

    /** The same if nobody has it. */
    StreamGroup acknowledged(StreamId id) {
        Delivery delivery = pending.get(id);
        return delivery == null ? this : with(pending.minus(id), holding(delivery.consumer, id, false));
    }

    private Tree<Bytes, Consumer> holding(Bytes name, StreamId id, boolean isHeld) {
        Consumer consumer = consumers.get(name);
        if (consumer == null) {
            throw new IllegalStateException("There is no consumer " + name);
        }
        Tree<StreamId, Boolean> held = isHeld ? consumer.pending.plus(id, true) : consumer.pending.minus(id);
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

    static StreamGroup read(Input input) {
        StreamGroup group = from(StreamId.read(input), input.readVarLong(false));
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes consumer = BytesCodec.read(input);
            group = group.seen(consumer, input.readVarLong(true));
            for (int held = BytesCodec.readCount(input); held > 0; held--) {
                StreamId id = StreamId.read(input);
                group = group.given(id, new Delivery(consumer, input.readVarLong(true), input.readVarLong(true)));
            }
        }
        return group;
    }

    /** The entries from {@code start} to {@code end}, both inclusive, that somebody has; in order. */
    static <V> List<Map.Entry<StreamId, V>> between(Tree<StreamId, V> ids, StreamId start, StreamId end, long most) {
        List<Map.Entry<StreamId, V>> found = new ArrayList<>();
        for (var rest = ids.from(ids.rank(start)); rest.hasNext() && found.size() < most; ) {
            Map.Entry<StreamId, V> each = rest.next();
            if (end.isBefore(each.getKey())) {
                break;
            }
            found.add(each);
        }
        return found;
    }
}
