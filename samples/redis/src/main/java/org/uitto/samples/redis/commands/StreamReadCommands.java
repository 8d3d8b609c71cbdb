package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.ConsumerGroup;
import org.uitto.samples.redis.types.ConsumerGroup.Delivery;
import org.uitto.samples.redis.types.ConsumerGroupLagCalculator;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode.Entry;

/** {@code XREAD} and {@code XREADGROUP}: read new entries from streams, or a consumer's pending entries. */
final class StreamReadCommands {
    private static final Bytes NEW = Bytes.of(">");
    private static final long MAX_COUNT_AFTER_BLOCKING = 1000;

    private final CommandInvocation call;
    private final boolean isForGroup;
    private @Nullable Bytes group;
    private @Nullable Bytes consumer;
    private boolean isNoAck;
    private long max = Long.MAX_VALUE;
    private long waitMillis = -1;
    private List<Bytes> keys = List.of();
    private List<Bytes> ids = List.of();

    static void addTo(CommandTable all) {
        all.addUnkeyed("xread", -4, "readonly blocking movablekeys", call -> new StreamReadCommands(call, false).run());
        all.addUnkeyed(
                "xreadgroup", -7, "write blocking movablekeys", call -> new StreamReadCommands(call, true).run());
    }

    private StreamReadCommands(CommandInvocation call, boolean isForGroup) {
        this.call = call;
        this.isForGroup = isForGroup;
        if (call.hasWaited()) {
            max = MAX_COUNT_AFTER_BLOCKING; // Many entries may have arrived during the wait.
        }
        for (int i = 1; i < call.count() && keys.isEmpty(); i++) {
            i = parse(i, call.count() - i - 1);
        }
        if (keys.isEmpty()) {
            throw RedisError.syntax();
        } else if (isForGroup && group == null) {
            throw new RedisError("ERR Missing GROUP option for XREADGROUP");
        }
    }

    /** Parses the option at {@code i}, and returns the index of its last argument. */
    private int parse(int i, int remaining) {
        if (call.is(i, "BLOCK") && remaining > 0) {
            waitMillis = Timeout.millis(call.arg(i + 1));
            return i + 1;
        } else if (call.is(i, "COUNT") && remaining > 0) {
            long count = call.integer(i + 1);
            max = count > 0 ? count : max;
            return i + 1;
        } else if (call.is(i, "STREAMS") && remaining > 0) {
            if (remaining % 2 != 0) {
                throw new RedisError("ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be"
                        + " specified.");
            }
            keys = call.args().subList(i + 1, i + 1 + remaining / 2);
            ids = call.args().subList(i + 1 + remaining / 2, call.count());
            return i;
        } else if (call.is(i, "GROUP") && remaining > 1) {
            checkForGroup("GROUP");
            group = call.arg(i + 1);
            consumer = call.arg(i + 2);
            return i + 2;
        } else if (call.is(i, "NOACK")) {
            checkForGroup("NOACK");
            isNoAck = true;
            return i;
        }
        throw RedisError.syntax();
    }

    private void checkForGroup(String option) {
        if (!isForGroup) {
            throw new RedisError(
                    "ERR The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
    }

    private Reply run() {
        List<Bytes> resolved = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            resolved.add(resolve(ids.get(i), streamAt(keys.get(i))));
        }
        List<Reply> found = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Stream stream = streamAt(keys.get(i));
            Reply entries = stream == null
                    ? null
                    : group == null
                            ? after(stream, resolved.get(i))
                            : deliver(keys.get(i), stream, group, resolved.get(i));
            if (entries != null) {
                call.budget().reserve(ReplyWriter.estimateBytes(entries)); // A key may be repeated.
                call.budget().checkTime();
                found.add(Reply.of(keys.get(i)));
                found.add(entries);
            }
        }
        if (!found.isEmpty()) {
            return new Reply.Pairs(found, true);
        } else if (waitMillis < 0) {
            return Reply.NULL_ARRAY;
        }
        List<Bytes> retry = new ArrayList<>(call.args().subList(0, call.count() - ids.size()));
        retry.addAll(resolved);
        return call.waitFor(keys, waitMillis, Reply.NULL_ARRAY, retry);
    }

    private @Nullable Stream streamAt(Bytes key) {
        Keyspace.Entry entry = call.entry(key);
        boolean isStream = entry != null && entry.value() instanceof Stream;
        if (call.hasWaited() && !isStream) {
            if (isForGroup) {
                throw new RedisError("UNBLOCKED the stream key no longer exists");
            }
            return null; // The key may be recreated.
        }
        Stream stream = call.get(key, Stream.class);
        if (group != null && (stream == null || stream.groups().get(group) == null)) {
            throw new RedisError(
                    call.hasWaited()
                            ? "NOGROUP the consumer group this client was blocked on no longer exists"
                            : "NOGROUP No such key '" + key + "' or consumer group '" + group
                                    + "' in XREADGROUP with GROUP option");
        }
        return stream;
    }

    /** Resolves {@code $} to the id of the last entry. */
    private Bytes resolve(Bytes id, @Nullable Stream stream) {
        if (id.is("$")) {
            if (isForGroup) {
                throw new RedisError(
                        "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of"
                                + " this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just"
                                + " return an empty result set.");
            }
            return Bytes.of((stream == null ? StreamId.MIN : stream.last()).toString());
        } else if (!id.equals(NEW)) {
            StreamId.exactly(id);
        } else if (!isForGroup) {
            throw new RedisError("ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
                    + " <consumer> option.");
        }
        return id;
    }

    private @Nullable Reply after(Stream stream, Bytes text) {
        StreamId id = StreamId.exactly(text);
        return id.isBefore(stream.lastPresent())
                ? StreamCommands.entries(stream.between(id.next(), StreamId.MAX, max))
                : null;
    }

    private @Nullable Reply deliver(Bytes key, Stream stream, Bytes name, Bytes id) {
        ConsumerGroup before = stream.groups().get(name);
        if (before == null
                || consumer == null
                || (id.equals(NEW) && !before.last().isBefore(stream.lastPresent()))) {
            return null;
        }
        ConsumerGroup seen = before.seen(consumer, call.nowMillis());
        List<Reply> delivered = new ArrayList<>();
        ConsumerGroup after = id.equals(NEW)
                ? deliverNew(stream, seen, consumer, delivered)
                : redeliver(stream, seen, consumer, StreamId.exactly(id).next(), delivered);
        call.put(key, stream.with(name, after));
        return Reply.array(delivered);
    }

    private ConsumerGroup deliverNew(Stream stream, ConsumerGroup before, Bytes to, List<Reply> delivered) {
        ConsumerGroup after = before;
        for (Entry entry : stream.between(before.last().next(), StreamId.MAX, max)) {
            after = ConsumerGroupLagCalculator.after(stream, after, entry.id());
            if (!isNoAck) {
                after = after.delivered(entry.id(), new Delivery(to, call.nowMillis(), 1));
            }
            delivered.add(entry.reply());
        }
        return after;
    }

    private ConsumerGroup redeliver(
            Stream stream, ConsumerGroup before, Bytes to, StreamId start, List<Reply> delivered) {
        ConsumerGroup after = before;
        for (Map.Entry<StreamId, Boolean> each :
                ConsumerGroup.between(before.pendingOf(to), start, StreamId.MAX, max)) {
            Entry entry = stream.find(each.getKey());
            Delivery delivery = before.pending().get(each.getKey());
            if (entry == null || delivery == null) {
                delivered.add(Reply.array(each.getKey().reply(), Reply.NULL_ARRAY)); // The entry has been deleted.
            } else {
                after = after.delivered(each.getKey(), new Delivery(to, call.nowMillis(), delivery.count() + 1));
                delivered.add(entry.reply());
            }
        }
        return after;
    }
}
