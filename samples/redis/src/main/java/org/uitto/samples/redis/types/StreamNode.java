package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/**
 * A block of consecutive stream entries. It mirrors Redis' nodes, because {@code XTRIM ~} removes only whole nodes.
 *
 * @param entries never empty
 * @param last the id of the last entry ever added to it
 * @param deleted the number of removed entries
 * @param bytes its approximate size
 */
public record StreamNode(List<Entry> entries, StreamId last, int deleted, long bytes) {
    private static final int ENTRY_BYTES = 8;
    private static final int WORD_BYTES = 2;

    /**
     * An entry of a stream.
     *
     * @param fields each name, followed by its value
     */
    public record Entry(StreamId id, List<Bytes> fields) {
        public Reply reply() {
            return Reply.array(id.reply(), Reply.bulks(fields));
        }
    }

    static StreamNode of(Entry entry) {
        return new StreamNode(List.of(entry), entry.id, 0, bytesOf(entry.fields, 1));
    }

    private static long bytesOf(List<Bytes> fields, int step) {
        long bytes = ENTRY_BYTES;
        for (int i = step == 1 ? 0 : 1; i < fields.size(); i += step) {
            bytes += fields.get(i).length() + WORD_BYTES;
        }
        return bytes;
    }

    /** Returns the node's size if these fields were added. */
    long bytesWith(List<Bytes> fields) {
        long more = 0;
        for (Bytes each : fields) {
            more += each.length();
        }
        return bytes + more;
    }

    /** Appends an entry. Field names equal to those of the first entry are shared. */
    StreamNode plus(Entry entry) {
        List<Bytes> first = entries.getFirst().fields;
        List<Bytes> fields = new ArrayList<>(entry.fields);
        boolean hasSameFields = first.size() == fields.size();
        for (int i = 0; hasSameFields && i < fields.size(); i += 2) {
            hasSameFields = first.get(i).equals(fields.get(i));
            fields.set(i, hasSameFields ? first.get(i) : fields.get(i));
        }
        List<Entry> all = new ArrayList<>(entries.size() + 1);
        all.addAll(entries);
        all.add(new Entry(entry.id, fields));
        return new StreamNode(all, entry.id, deleted, bytes + bytesOf(fields, hasSameFields ? 2 : 1));
    }

    StreamNode without(int index) {
        List<Entry> rest = new ArrayList<>(entries);
        rest.remove(index);
        return new StreamNode(rest, last, deleted + 1, bytes);
    }

    StreamNode withoutFirst(int count) {
        return new StreamNode(new ArrayList<>(entries.subList(count, entries.size())), last, deleted + count, bytes);
    }

    /** Returns the index of the first entry at or after {@code id}; the entry count if there is none. */
    public int firstFrom(StreamId id) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).id.isBefore(id)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void write(Output output) {
        last.write(output);
        output.writeVarInt(deleted, true);
        output.writeVarLong(bytes, true);
        output.writeVarInt(entries.size(), true);
        for (Entry entry : entries) {
            entry.id.write(output);
            BytesCodec.writeAll(output, entry.fields);
        }
    }

    static StreamNode read(Input input) {
        StreamId last = StreamId.read(input);
        int deleted = input.readVarInt(true);
        long bytes = input.readVarLong(true);
        int count = BytesCodec.readCount(input);
        StreamNode first = of(readEntry(input));
        List<Entry> entries = new ArrayList<>(first.entries);
        for (int i = 1; i < count; i++) {
            entries.add(
                    first.plus(readEntry(input)).entries.get(1)); // Shares the field names without copying all entries.
        }
        return new StreamNode(entries, last, deleted, bytes);
    }

    private static Entry readEntry(Input input) {
        return new Entry(StreamId.read(input), BytesCodec.readAll(input));
    }
}
