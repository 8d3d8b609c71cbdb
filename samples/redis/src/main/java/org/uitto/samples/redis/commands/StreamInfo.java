package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.ConsumerGroup;
import org.uitto.samples.redis.types.ConsumerGroup.Consumer;
import org.uitto.samples.redis.types.ConsumerGroup.Delivery;
import org.uitto.samples.redis.types.ConsumerGroupLagCalculator;
import org.uitto.samples.redis.types.OrderStatisticTree;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode.Entry;

/** {@code XINFO}: information about a stream, its groups and their consumers. */
final class StreamInfo {
    private static final long DEFAULT_COUNT = 10;

    private StreamInfo() {}

    static void addTo(CommandTable all) {
        all.addContainer("xinfo", "readonly", 2);
        all.addSubcommand("xinfo", "consumers", 4, StreamInfo::consumers);
        all.addSubcommand("xinfo", "groups", 3, StreamInfo::groups);
        all.addSubcommand("xinfo", "stream", -3, StreamInfo::stream);
    }

    /** Builds a map reply. */
    private static final class MapBuilder {
        private final List<Reply> all = new ArrayList<>();

        MapBuilder with(String name, Reply value) {
            all.add(Reply.of(name));
            all.add(value);
            return this;
        }

        MapBuilder with(String name, long value) {
            return with(name, Reply.of(value));
        }

        Reply reply() {
            return new Reply.Map(all);
        }
    }

    private static Stream existing(CommandInvocation call) {
        Stream stream = call.get(call.arg(2), Stream.class);
        if (stream == null) {
            throw new RedisError("ERR no such key");
        }
        return stream;
    }

    private static Reply consumers(CommandInvocation call) {
        ConsumerGroup group = existing(call).groups().get(call.arg(3));
        if (group == null) {
            throw ConsumerGroupCommands.noGroup(call);
        }
        List<Reply> rows = new ArrayList<>();
        for (Map.Entry<Bytes, Consumer> each : group.consumers()) {
            rows.add(new MapBuilder()
                    .with("name", Reply.of(each.getKey()))
                    .with("pending", each.getValue().pending().size())
                    .with("idle", Math.max(0, call.nowMillis() - each.getValue().seenAtMillis()))
                    .reply());
        }
        return Reply.array(rows);
    }

    private static Reply groups(CommandInvocation call) {
        Stream stream = existing(call);
        List<Reply> rows = new ArrayList<>();
        for (Map.Entry<Bytes, ConsumerGroup> each : stream.groups()) {
            ConsumerGroup group = each.getValue();
            MapBuilder fields = new MapBuilder()
                    .with("name", Reply.of(each.getKey()))
                    .with("consumers", group.consumers().size())
                    .with("pending", group.pending().size());
            rows.add(progress(fields, stream, group).reply());
        }
        return Reply.array(rows);
    }

    private static MapBuilder progress(MapBuilder fields, Stream stream, ConsumerGroup group) {
        return fields.with("last-delivered-id", group.last().reply())
                .with(
                        "entries-read",
                        group.entriesRead() == ConsumerGroup.UNKNOWN ? Reply.NULL : Reply.of(group.entriesRead()))
                .with("lag", ConsumerGroupLagCalculator.lag(stream, group));
    }

    private static Reply stream(CommandInvocation call) {
        boolean isFull = call.is(3, "FULL");
        boolean hasCount = call.count() == 6 && call.is(4, "COUNT");
        Stream stream = existing(call);
        if (call.count() > 3 && !(isFull && (call.count() == 4 || hasCount))) {
            throw RedisError.subcommandSyntax(call.arg(0), call.arg(1));
        }
        MapBuilder fields = new MapBuilder()
                .with("length", stream.length())
                .with("radix-tree-keys", stream.nodes().size())
                .with("radix-tree-nodes", stream.nodes().size() + 1L)
                .with("last-generated-id", stream.last().reply())
                .with("max-deleted-entry-id", stream.lastDeleted().reply())
                .with("entries-added", stream.added())
                .with("recorded-first-entry-id", stream.first().reply());
        if (!isFull) {
            return fields.with("groups", stream.groups().size())
                    .with("first-entry", only(stream.between(StreamId.MIN, StreamId.MAX, 1)))
                    .with("last-entry", only(stream.backBetween(StreamId.MIN, StreamId.MAX, 1)))
                    .reply();
        }
        long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
        long max = count == 0 ? Long.MAX_VALUE : count < 0 ? DEFAULT_COUNT : count;
        List<Reply> groups = new ArrayList<>();
        for (Map.Entry<Bytes, ConsumerGroup> each : stream.groups()) {
            groups.add(inFull(each.getKey(), stream, each.getValue(), max));
        }
        return fields.with("entries", StreamCommands.entries(stream.between(StreamId.MIN, StreamId.MAX, max)))
                .with("groups", Reply.array(groups))
                .reply();
    }

    private static Reply only(List<Entry> entries) {
        return entries.isEmpty() ? Reply.NULL : entries.getFirst().reply();
    }

    private static Reply inFull(Bytes name, Stream stream, ConsumerGroup group, long max) {
        List<Reply> consumers = new ArrayList<>();
        for (Map.Entry<Bytes, Consumer> each : group.consumers()) {
            consumers.add(new MapBuilder()
                    .with("name", Reply.of(each.getKey()))
                    .with("seen-time", each.getValue().seenAtMillis())
                    .with("pel-count", each.getValue().pending().size())
                    .with("pending", pending(group, each.getValue().pending(), max, false))
                    .reply());
        }
        return progress(new MapBuilder().with("name", Reply.of(name)), stream, group)
                .with("pel-count", group.pending().size())
                .with("pending", pending(group, group.pending(), max, true))
                .with("consumers", Reply.array(consumers))
                .reply();
    }

    private static <V> Reply pending(
            ConsumerGroup group, OrderStatisticTree<StreamId, V> ids, long max, boolean isWithOwner) {
        List<Reply> rows = new ArrayList<>();
        for (Map.Entry<StreamId, V> each : ConsumerGroup.between(ids, StreamId.MIN, StreamId.MAX, max)) {
            Delivery delivery = group.pending().get(each.getKey());
            if (delivery != null) {
                List<Reply> fields = new ArrayList<>(
                        List.of(each.getKey().reply(), Reply.of(delivery.atMillis()), Reply.of(delivery.count())));
                if (isWithOwner) {
                    fields.add(1, Reply.of(delivery.consumer()));
                }
                rows.add(Reply.array(fields));
            }
        }
        return Reply.array(rows);
    }
}
