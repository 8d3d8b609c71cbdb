package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.types.ConsumerGroup;
import org.uitto.samples.redis.types.ConsumerGroup.Delivery;
import org.uitto.samples.redis.types.ConsumerGroupLagCalculator;
import org.uitto.samples.redis.types.Hash;
import org.uitto.samples.redis.types.OrderStatisticTree;
import org.uitto.samples.redis.types.RedisList;
import org.uitto.samples.redis.types.RedisSet;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisString;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;
import org.uitto.samples.redis.types.StreamNode;
import org.uitto.samples.redis.types.Value;

/** Decodes values from Redis' RDB dump format. */
final class RdbDecoder {
    private static final int DELETED = 1;
    private static final int SAME_FIELDS = 2;

    private final CommandInvocation call;

    /** @param call the current command, whose settings determine the values' encodings */
    RdbDecoder(CommandInvocation call) {
        this.call = call;
    }

    /** @throws IllegalArgumentException if the type is unknown */
    Value read(DumpReader dump) {
        int type = dump.oneByte();
        return switch (type) {
            case 0 -> new RedisString(dump.string());
            case 1 -> RedisList.of(dump.strings(dump.count()));
            case 2 -> set(dump.strings(dump.count()));
            case 4 -> hash(dump.strings(2 * dump.count()));
            case 5 -> {
                RedisSortedSet scores = RedisSortedSet.NONE;
                for (int left = dump.count(); left > 0; left--) {
                    Bytes member = dump.string();
                    scores = scores.plus(member, dump.real(), call::setting);
                }
                yield scores;
            }
            case 11 -> set(numbers(dump.string()));
            case 16 -> hash(DumpReader.listpack(dump.string(), call.budget()));
            case 17 ->
                DumpCommands.collect(
                        RedisSortedSet.NONE,
                        DumpReader.listpack(dump.string(), call.budget()),
                        (scores, member, score) -> scores.plus(member, Numbers.real(score), call::setting));
            case 18 -> {
                List<Bytes> items = new ArrayList<>();
                for (int left = dump.count(); left > 0; left--) {
                    boolean isPacked = dump.length() == 2;
                    Bytes node = dump.string();
                    items.addAll(isPacked ? DumpReader.listpack(node, call.budget()) : List.of(node));
                }
                yield RedisList.of(items);
            }
            case 20 -> set(DumpReader.listpack(dump.string(), call.budget()));
            case 15, 19, 21 -> stream(dump, type);
            default -> throw new IllegalArgumentException("Unknown RDB type " + type);
        };
    }

    private static RedisSet set(List<Bytes> all) {
        RedisSet members = RedisSet.NONE;
        for (Bytes each : all) {
            members = members.plus(each);
        }
        return members;
    }

    private Hash hash(List<Bytes> all) {
        return DumpCommands.collect(Hash.EMPTY, all, (hash, name, value) -> hash.plus(name, value, call::setting));
    }

    /** Returns the members of an intset, whose header gives the element width. */
    private List<Bytes> numbers(Bytes packed) {
        int size = packed.at(0);
        if (size != Short.BYTES && size != Integer.BYTES && size != Long.BYTES) {
            throw new IllegalArgumentException("Invalid intset width " + size);
        }
        call.budget().reserve((long) packed.length() / size * RequestBudget.ELEMENT_BYTES);
        List<Bytes> all = new ArrayList<>();
        for (int start = 8; start < packed.length(); start += size) {
            long number = (byte) packed.at(start + size - 1);
            for (int i = size - 2; i >= 0; i--) {
                number = number << 8 | packed.at(start + i);
            }
            all.add(Bytes.of(number));
        }
        return all;
    }

    private static StreamId id(Bytes raw) {
        DumpReader reader = new DumpReader(raw);
        return new StreamId(Long.reverseBytes(reader.fixed()), Long.reverseBytes(reader.fixed()));
    }

    private static StreamId id(DumpReader dump) {
        return new StreamId(dump.length(), dump.length());
    }

    private static StreamId rawId(DumpReader dump) {
        return new StreamId(Long.reverseBytes(dump.fixed()), Long.reverseBytes(dump.fixed()));
    }

    private Stream stream(DumpReader dump, int type) {
        boolean isNewer = type > 15; // Redis 7 added counters of deleted and read entries.
        Stream stream = Stream.EMPTY;
        for (int left = dump.count(); left > 0; left--) {
            StreamId first = id(dump.string());
            stream = withNode(stream, first, DumpReader.listpack(dump.string(), call.budget()));
        }
        long length = dump.length();
        StreamId last = id(dump);
        if (last.isBefore(stream.last())) {
            throw new IllegalArgumentException("The last id of the stream is lower than that of an entry");
        }
        if (isNewer) {
            id(dump); // Skip the first id, which follows from the entries.
        }
        stream = stream.at(last, isNewer ? id(dump) : StreamId.MIN, isNewer ? dump.length() : length);
        for (int left = dump.count(); left > 0; left--) {
            Bytes name = dump.string();
            StreamId lastDelivered = id(dump);
            long read = isNewer ? dump.length() : ConsumerGroupLagCalculator.countUpTo(stream, lastDelivered);
            stream = stream.with(name, group(dump, ConsumerGroup.from(lastDelivered, read), type == 21));
        }
        return stream;
    }

    private Stream withNode(Stream before, StreamId first, List<Bytes> packed) {
        Stream stream = before;
        int common = (int) Numbers.integer(packed.get(2));
        for (int i = 4 + common; i < packed.size(); i++) {
            long flags = Numbers.integer(packed.get(i++));
            StreamId id = new StreamId(
                    first.millis() + Numbers.integer(packed.get(i++)),
                    first.sequence() + Numbers.integer(packed.get(i++)));
            boolean hasSameFields = (flags & SAME_FIELDS) != 0;
            int count = hasSameFields ? common : (int) Numbers.integer(packed.get(i++));
            List<Bytes> fields = new ArrayList<>();
            for (int field = 0; field < count; field++) {
                fields.add(hasSameFields ? packed.get(3 + field) : packed.get(i++));
                fields.add(packed.get(i++));
            }
            if ((flags & DELETED) == 0) {
                if (!stream.last().isBefore(id)) {
                    throw new IllegalArgumentException("Entry " + id + " is out of order");
                }
                stream = stream.plus(
                        new StreamNode.Entry(id, fields),
                        call.setting(ReplicatedConfig.STREAM_NODE_MAX_ENTRIES),
                        call.setting(ReplicatedConfig.STREAM_NODE_MAX_BYTES));
            }
        }
        return stream;
    }

    /** @param hasActivity whether the dump includes each consumer's active time, as from Redis 7.2 */
    private static ConsumerGroup group(DumpReader dump, ConsumerGroup empty, boolean hasActivity) {
        OrderStatisticTree<StreamId, Delivery> deliveries = empty.pending();
        for (int left = dump.count(); left > 0; left--) {
            StreamId id = rawId(dump);
            deliveries = deliveries.plus(id, new Delivery(Bytes.EMPTY, dump.fixed(), dump.length()));
        }
        ConsumerGroup group = empty;
        for (int left = dump.count(); left > 0; left--) {
            Bytes consumer = dump.string();
            group = group.seen(consumer, dump.fixed());
            if (hasActivity) {
                dump.fixed();
            }
            for (int held = dump.count(); held > 0; held--) {
                StreamId id = rawId(dump);
                Delivery delivery = deliveries.get(id);
                if (delivery == null) {
                    throw new IllegalArgumentException("Entry " + id + " is not in the group's pending list");
                }
                group = group.delivered(id, new Delivery(consumer, delivery.atMillis(), delivery.count()));
            }
        }
        return group;
    }
}
