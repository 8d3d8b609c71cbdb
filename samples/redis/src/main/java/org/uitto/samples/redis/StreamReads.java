package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.StreamGroup.Delivery;
import org.uitto.samples.redis.StreamNode.Entry;

/** {@code XREAD} and {@code XREADGROUP}: what is new in some streams, or what a consumer has and has not acknowledged. */
final class StreamReads {
    private static final Bytes NEW = Bytes.of(">");
    private static final long MOST_AFTER_WAITING = 1000;

    private final Call call;
    private final boolean isForGroup;
    private @Nullable Bytes group;
    private @Nullable Bytes consumer;
    private boolean isAcknowledged;
    private long most = Long.MAX_VALUE;
    private long waitMillis = -1;
    private List<Bytes> keys = List.of();
    private List<Bytes> ids = List.of();

    static void addTo(CommandTable all) {
        all.add("xread", -4, "readonly blocking movablekeys", 0, 0, 0, call -> new StreamReads(call, false).run());
        all.add("xreadgroup", -7, "write blocking movablekeys", 0, 0, 0, call -> new StreamReads(call, true).run());
    }

    private StreamReads(Call call, boolean isForGroup) {
        this.call = call;
        this.isForGroup = isForGroup;
        if (call.hasWaited()) {
            most = MOST_AFTER_WAITING; // It may have waited for long.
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

    /** Reads the option at {@code i}, and gives where it ends. */
    private int parse(int i, int behind) {
        if (call.is(i, "BLOCK") && behind > 0) {
            waitMillis = Timeout.millis(call.arg(i + 1));
            return i + 1;
        } else if (call.is(i, "COUNT") && behind > 0) {
            long count = call.integer(i + 1);
            most = count > 0 ? count : most;
            return i + 1;
        } else if (call.is(i, "STREAMS") && behind > 0) {
            if (behind % 2 != 0) {
                throw new RedisError("ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be"
                        + " specified.");
            }
            keys = call.args().subList(i + 1, i + 1 + behind / 2);
            ids = call.args().subList(i + 1 + behind / 2, call.count());
            return i;
        } else if (call.is(i, "GROUP") && behind > 1) {
            checkForGroup("GROUP");
            group = call.arg(i + 1);
            consumer = call.arg(i + 2);
            return i + 2;
        } else if (call.is(i, "NOACK")) {
            checkForGroup("NOACK");
            isAcknowledged = true;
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
        List<Bytes> meant = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            meant.add(meaningOf(ids.get(i), streamAt(keys.get(i))));
        }
        List<Reply> found = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Stream stream = streamAt(keys.get(i));
            Reply entries = stream == null
                    ? null
                    : group == null ? after(stream, meant.get(i)) : give(keys.get(i), stream, group, meant.get(i));
            if (entries != null) {
                found.add(Reply.of(keys.get(i)));
                found.add(entries);
            }
        }
        if (!found.isEmpty()) {
            return new Reply.Pairs(found, true);
        } else if (waitMillis < 0) {
            return Reply.NULL_ARRAY;
        }
        List<Bytes> again = new ArrayList<>(call.args().subList(0, call.count() - ids.size()));
        again.addAll(meant);
        return call.waitFor(keys, waitMillis, Reply.NULL_ARRAY, again);
    }

    private @Nullable Stream streamAt(Bytes key) {
        Keyspace.Entry entry = call.entry(key);
        boolean isStream = entry != null && entry.value() instanceof Stream;
        if (call.hasWaited() && !isStream) {
            if (isForGroup) {
                throw new RedisError("UNBLOCKED the stream key no longer exists");
            }
            return null; // One may come again.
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

    /** The id, with {@code $} replaced by that of the last entry. */
    private Bytes meaningOf(Bytes id, @Nullable Stream stream) {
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
                ? StreamCommands.entries(stream.between(id.next(), StreamId.MAX, most))
                : null;
    }

    private @Nullable Reply give(Bytes key, Stream stream, Bytes name, Bytes id) {
        StreamGroup before = stream.groups().get(name);
        if (before == null
                || consumer == null
                || (id.equals(NEW) && !before.last().isBefore(stream.lastPresent()))) {
            return null;
        }
        StreamGroup seen = before.seen(consumer, call.nowMillis());
        List<Reply> given = new ArrayList<>();
        StreamGroup after = id.equals(NEW)
                ? giveNew(stream, seen, consumer, given)
                : giveAgain(stream, seen, consumer, StreamId.exactly(id).next(), given);
        call.put(key, stream.with(name, after));
        return Reply.array(given);
    }

    private StreamGroup giveNew(Stream stream, StreamGroup before, Bytes to, List<Reply> given) {
        StreamGroup after = before;
        for (Entry entry : stream.between(before.last().next(), StreamId.MAX, most)) {
            after = StreamProgress.after(stream, after, entry.id());
            if (!isAcknowledged) {
                after = after.given(entry.id(), new Delivery(to, call.nowMillis(), 1));
            }
            given.add(entry.reply());
        }
        return after;
    }

    private StreamGroup giveAgain(Stream stream, StreamGroup before, Bytes to, StreamId start, List<Reply> given) {
        StreamGroup after = before;
        for (Map.Entry<StreamId, Boolean> each : StreamGroup.between(before.pendingOf(to), start, StreamId.MAX, most)) {
            Entry entry = stream.find(each.getKey());
            Delivery delivery = before.pending().get(each.getKey());
            if (entry == null || delivery == null) {
                given.add(Reply.array(each.getKey().reply(), Reply.NULL_ARRAY)); // It was deleted meanwhile.
            } else {
                after = after.given(each.getKey(), new Delivery(to, call.nowMillis(), delivery.count() + 1));
                given.add(entry.reply());
            }
        }
        return after;
    }
}
