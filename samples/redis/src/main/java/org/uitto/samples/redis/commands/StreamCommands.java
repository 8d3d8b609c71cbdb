package org.uitto.samples.redis.commands;

import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode.Entry;

/** The stream commands that add, remove and read entries. */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class StreamCommands {
    private static final Bytes ANY = Bytes.of("*");

    private StreamCommands() {}

    static void addTo(CommandTable all) {
        all.add("xadd", -5, "write denyoom fast", StreamCommands::add);
        all.add("xlen", 2, "readonly fast", call -> {
            Stream stream = call.get(call.arg(1), Stream.class);
            return Reply.of(stream == null ? 0 : stream.length());
        });
        all.add("xrange", -4, "readonly", call -> range(call, call.arg(2), call.arg(3), false));
        all.add("xrevrange", -4, "readonly", call -> range(call, call.arg(3), call.arg(2), true));
        all.add("xtrim", -4, "write", StreamCommands::trim);
        all.add("xdel", -3, "write fast", StreamCommands::delete);
        all.add("xsetid", -3, "write denyoom fast", StreamCommands::setLast);
        StreamReadCommands.addTo(all);
        ConsumerGroupCommands.addTo(all);
        PendingEntryCommands.addTo(all);
        StreamInfo.addTo(all);
    }

    private static Reply add(CommandInvocation call) {
        StreamTrim.Options options = StreamTrim.parse(call, true);
        Bytes text = options.next() < call.count() ? call.arg(options.next()) : ANY;
        StreamId given = text.equals(ANY) ? StreamId.MAX : StreamId.exactly(timeOf(text));
        List<Bytes> fields = call.args().subList(Math.min(options.next() + 1, call.count()), call.count());
        if (fields.isEmpty() || fields.size() % 2 != 0) {
            throw new RedisError("ERR wrong number of arguments for 'xadd' command");
        } else if (given.equals(StreamId.MIN) && timeOf(text).equals(text)) {
            throw new RedisError("ERR The ID specified in XADD must be greater than 0-0");
        }
        Stream stream = call.get(call.arg(1), Stream.class);
        if (stream == null && options.onlyExisting()) {
            return Reply.NULL;
        }
        Stream before = stream == null ? Stream.EMPTY : stream;
        if (before.last().equals(StreamId.MAX)) {
            throw new RedisError("ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        StreamId id = idOf(text, before.last(), call.nowMillis());
        if (!before.last().isBefore(id)) {
            throw new RedisError("ERR The ID specified in XADD is equal or smaller than the target stream top item");
        }
        Stream after = before.plus(
                new Entry(id, List.copyOf(fields)),
                call.setting(ReplicatedConfig.STREAM_NODE_MAX_ENTRIES),
                call.setting(ReplicatedConfig.STREAM_NODE_MAX_BYTES));
        call.put(call.arg(1), options.trim().apply(after));
        return id.reply();
    }

    /** Strips the {@code -*} suffix that requests an automatic sequence number. */
    private static Bytes timeOf(Bytes text) {
        int length = text.length();
        return length > 2 && text.at(length - 2) == '-' && text.at(length - 1) == '*'
                ? text.slice(0, length - 2)
                : text;
    }

    private static StreamId idOf(Bytes text, StreamId last, long nowMillis) {
        if (text.equals(ANY)) {
            StreamId now = new StreamId(nowMillis, 0);
            return last.isBefore(now) ? now : last.next();
        }
        StreamId given = StreamId.exactly(timeOf(text));
        boolean isAutoSequence = !timeOf(text).equals(text);
        return isAutoSequence && given.millis() == last.millis() && last.sequence() != -1 ? last.next() : given;
    }

    private static Reply range(CommandInvocation call, Bytes from, Bytes to, boolean isBackwards) {
        StreamId start = StreamId.start(from);
        StreamId end = StreamId.end(to);
        long max = Long.MAX_VALUE;
        for (int i = 4; i < call.count(); i += 2) {
            if (!call.is(i, "COUNT") || i + 1 == call.count()) {
                throw RedisError.syntax();
            }
            max = Math.max(0, call.integer(i + 1));
        }
        Stream stream = call.get(call.arg(1), Stream.class);
        if (stream == null) {
            return Reply.EMPTY_ARRAY;
        } else if (max == 0) {
            return Reply.NULL_ARRAY;
        }
        return entries(isBackwards ? stream.backBetween(start, end, max) : stream.between(start, end, max));
    }

    static Reply entries(List<Entry> entries) {
        return Reply.array(entries.stream().map(Entry::reply).toList());
    }

    private static Reply trim(CommandInvocation call) {
        StreamTrim trim = StreamTrim.parse(call, false).trim();
        Stream before = call.get(call.arg(1), Stream.class);
        if (before == null) {
            return Reply.ZERO;
        }
        Stream after = trim.apply(before);
        if (after != before) {
            call.put(call.arg(1), after);
        }
        return Reply.of(before.length() - after.length());
    }

    private static Reply delete(CommandInvocation call) {
        Stream before = call.get(call.arg(1), Stream.class);
        if (before == null) {
            return Reply.ZERO;
        }
        Stream after = before;
        for (Bytes id : call.args().subList(2, call.count())) {
            after = after.without(StreamId.exactly(id));
        }
        if (after != before) {
            call.put(call.arg(1), after);
        }
        return Reply.of(before.length() - after.length());
    }

    private static Reply setLast(CommandInvocation call) {
        StreamId id = StreamId.exactly(call.arg(2));
        StreamId lastDeleted = StreamId.MIN;
        long added = -1;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 < call.count() && call.is(i, "ENTRIESADDED")) {
                added = call.integer(i + 1);
                if (added < 0) {
                    throw new RedisError("ERR entries_added must be positive");
                }
            } else if (i + 1 < call.count() && call.is(i, "MAXDELETEDID")) {
                lastDeleted = StreamId.exactly(call.arg(i + 1));
                if (id.isBefore(lastDeleted)) {
                    throw new RedisError(
                            "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
                }
            } else {
                throw RedisError.syntax();
            }
        }
        Stream stream = call.get(call.arg(1), Stream.class);
        if (stream == null) {
            throw new RedisError("ERR no such key");
        } else if (stream.length() > 0 && id.isBefore(stream.lastPresent())) {
            throw new RedisError("ERR The ID specified in XSETID is smaller than the target stream top item");
        } else if (added != -1 && stream.length() > added) {
            throw new RedisError("ERR The entries_added specified in XSETID is smaller than the target stream length");
        }
        call.put(
                call.arg(1),
                stream.at(
                        id,
                        lastDeleted.equals(StreamId.MIN) ? stream.lastDeleted() : lastDeleted,
                        added == -1 ? stream.added() : added));
        return Reply.OK;
    }
}
