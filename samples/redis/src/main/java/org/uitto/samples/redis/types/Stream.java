package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.StreamNode.Entry;

/**
 * A Redis stream: entries in id order, and its consumer groups. Immutable; each version shares all but one or two nodes
 * with the previous one.
 *
 * @param length the number of entries
 * @param last the highest id ever generated
 * @param lastDeleted the highest id removed by {@code XDEL}; {@link StreamId#MIN} if there is none
 * @param added the number of entries ever added
 */
public record Stream(
        OrderStatisticTree<StreamId, StreamNode> nodes,
        long length,
        StreamId last,
        StreamId lastDeleted,
        long added,
        long bytes,
        OrderStatisticTree<Bytes, ConsumerGroup> groups)
        implements Value {
    static final RedisType<Stream> KIND =
            new RedisType<>(6, "stream", Stream.class, (output, stream) -> stream.write(output), Stream::read);

    private static final int ENTRY_BYTES = 40;
    private static final int WORD_BYTES = 16;

    public static final Stream EMPTY = new Stream(
            OrderStatisticTree.empty(Comparator.naturalOrder()),
            0,
            StreamId.MIN,
            StreamId.MIN,
            0,
            0,
            OrderStatisticTree.empty(Comparator.naturalOrder()));

    @Override
    public RedisType<?> kind() {
        return KIND;
    }

    @Override
    public String encoding() {
        return "stream";
    }

    /** The first entry's id; {@link StreamId#MIN} if there is none. */
    public StreamId first() {
        return nodes.isEmpty()
                ? StreamId.MIN
                : nodes.at(0).getValue().entries().getFirst().id();
    }

    /** The id of the last remaining entry; {@link StreamId#MIN} if there is none. */
    public StreamId lastPresent() {
        if (nodes.isEmpty()) {
            return StreamId.MIN;
        }
        List<Entry> entries = nodes.at(nodes.size() - 1).getValue().entries();
        return entries.getLast().id();
    }

    /** Appends an entry, whose id must be higher than all earlier ones. */
    public Stream plus(Entry entry, long maxNodeEntries, long maxNodeBytes) {
        Map.Entry<StreamId, StreamNode> tail = nodes.isEmpty() ? null : nodes.at(nodes.size() - 1);
        OrderStatisticTree<StreamId, StreamNode> next;
        if (tail == null || isFull(tail.getValue(), entry, maxNodeEntries, maxNodeBytes)) {
            next = nodes.plus(entry.id(), StreamNode.of(entry));
        } else {
            next = nodes.plus(tail.getKey(), tail.getValue().plus(entry));
        }
        return new Stream(next, length + 1, entry.id(), lastDeleted, added + 1, bytes + bytesOf(entry), groups);
    }

    private static boolean isFull(StreamNode node, Entry entry, long maxEntries, long maxBytes) {
        return (maxBytes > 0 && node.bytesWith(entry.fields()) >= maxBytes)
                || (maxEntries > 0 && node.entries().size() + node.deleted() >= maxEntries);
    }

    private static long bytesOf(Entry entry) {
        long bytes = ENTRY_BYTES;
        for (Bytes each : entry.fields()) {
            bytes += each.length() + WORD_BYTES;
        }
        return bytes;
    }

    /** Returns this stream with the group added or replaced. */
    public Stream with(Bytes name, ConsumerGroup group) {
        return new Stream(
                nodes,
                length,
                last,
                lastDeleted,
                added,
                bytes + group.bytes() - bytesOfGroup(name),
                groups.plus(name, group));
    }

    public Stream withoutGroup(Bytes name) {
        return new Stream(nodes, length, last, lastDeleted, added, bytes - bytesOfGroup(name), groups.minus(name));
    }

    private long bytesOfGroup(Bytes name) {
        ConsumerGroup group = groups.get(name);
        return group == null ? 0 : group.bytes();
    }

    /** Returns this stream with different counters, for {@code XSETID}. */
    public Stream at(StreamId newLast, StreamId newLastDeleted, long newAdded) {
        return new Stream(nodes, length, newLast, newLastDeleted, newAdded, bytes, groups);
    }

    /** Returns the position of the node that would contain {@code id}. */
    private int nodeOf(StreamId id) {
        int position = nodes.rank(id);
        return position < nodes.size() && nodes.at(position).getKey().equals(id) ? position : Math.max(0, position - 1);
    }

    public @Nullable Entry find(StreamId id) {
        List<Entry> found = nodes.isEmpty() ? List.of() : between(id, id, 1);
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns the first {@code max} entries from {@code start} to {@code end}, both inclusive. */
    public List<Entry> between(StreamId start, StreamId end, long max) {
        List<Entry> found = new ArrayList<>();
        for (Iterator<Map.Entry<StreamId, StreamNode>> rest = nodes.from(nodeOf(start)); rest.hasNext(); ) {
            StreamNode node = rest.next().getValue();
            for (int i = node.firstFrom(start); i < node.entries().size(); i++) {
                Entry entry = node.entries().get(i);
                if (found.size() >= max || end.isBefore(entry.id())) {
                    return found;
                }
                found.add(entry);
            }
        }
        return found;
    }

    /** Returns the last {@code max} entries of the range, newest first. */
    public List<Entry> backBetween(StreamId start, StreamId end, long max) {
        List<Entry> found = new ArrayList<>();
        if (nodes.isEmpty()) {
            return found;
        }
        for (Iterator<Map.Entry<StreamId, StreamNode>> rest = nodes.backFrom(nodeOf(end)); rest.hasNext(); ) {
            StreamNode node = rest.next().getValue();
            int limit = end.equals(StreamId.MAX) ? node.entries().size() : node.firstFrom(end.next());
            for (int i = limit - 1; i >= 0; i--) {
                Entry entry = node.entries().get(i);
                if (found.size() >= max || entry.id().isBefore(start)) {
                    return found;
                }
                found.add(entry);
            }
        }
        return found;
    }

    /** Returns this stream without the entry; the same instance if it is absent. */
    public Stream without(StreamId id) {
        Entry entry = find(id);
        if (entry == null) {
            return this;
        }
        Map.Entry<StreamId, StreamNode> at = nodes.at(nodeOf(id));
        StreamNode node = at.getValue();
        return new Stream(
                node.entries().size() == 1
                        ? nodes.minus(at.getKey())
                        : nodes.plus(at.getKey(), node.without(node.firstFrom(id))),
                length - 1,
                last,
                lastDeleted.isBefore(id) ? id : lastDeleted,
                added,
                bytes - bytesOf(entry),
                groups);
    }

    /** Removes the first {@code count} entries of the first node. */
    public Stream withoutFirst(int count) {
        Map.Entry<StreamId, StreamNode> first = nodes.at(0);
        StreamNode node = first.getValue();
        long removedBytes = 0;
        for (Entry entry : node.entries().subList(0, count)) {
            removedBytes += bytesOf(entry);
        }
        return new Stream(
                count == node.entries().size()
                        ? nodes.minus(first.getKey())
                        : nodes.plus(first.getKey(), node.withoutFirst(count)),
                length - count,
                last,
                lastDeleted,
                added,
                bytes - removedBytes,
                groups);
    }

    private void write(Output output) {
        last.write(output);
        lastDeleted.write(output);
        output.writeVarLong(added, true);
        output.writeVarInt(nodes.size(), true);
        for (Map.Entry<StreamId, StreamNode> each : nodes) {
            each.getKey().write(output);
            each.getValue().write(output);
        }
        output.writeVarInt(groups.size(), true);
        for (Map.Entry<Bytes, ConsumerGroup> each : groups) {
            BytesCodec.write(output, each.getKey());
            each.getValue().write(output);
        }
    }

    private static Stream read(Input input) {
        StreamId last = StreamId.read(input);
        StreamId lastDeleted = StreamId.read(input);
        long added = input.readVarLong(true);
        List<Map.Entry<StreamId, StreamNode>> nodes = new ArrayList<>();
        long length = 0;
        long bytes = 0;
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            StreamId key = StreamId.read(input);
            StreamNode node = StreamNode.read(input);
            nodes.add(Map.entry(key, node));
            length += node.entries().size();
            bytes += node.entries().stream().mapToLong(Stream::bytesOf).sum();
        }
        checkOrder(nodes, last);
        Stream stream = new Stream(
                OrderStatisticTree.ofSorted(Comparator.naturalOrder(), nodes),
                length,
                last,
                lastDeleted,
                added,
                bytes,
                EMPTY.groups);
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            stream = stream.with(BytesCodec.read(input), ConsumerGroup.read(input));
        }
        return stream;
    }

    /**
     * @throws IllegalArgumentException if entries are out of order and so could never be found, as in a corrupt dump
     */
    private static void checkOrder(List<Map.Entry<StreamId, StreamNode>> nodes, StreamId last) {
        StreamId latest = StreamId.MIN;
        for (Map.Entry<StreamId, StreamNode> node : nodes) {
            boolean isOrdered = latest.isBefore(node.getKey());
            for (Entry entry : node.getValue().entries()) {
                isOrdered &= latest.isBefore(entry.id()) && !entry.id().isBefore(node.getKey());
                latest = entry.id();
            }
            if (!isOrdered || last.isBefore(latest)) {
                throw new IllegalArgumentException("Entries are out of order at " + latest);
            }
        }
    }
}
