package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.Keyspace.Entry;

/** The keys of one numbered database, indexed by name and by expiry time. Immutable. */
public final class Database {
    private static final int OVERHEAD_BYTES = 48;
    private static final int DEADLINE_BYTES = 16;

    private record Deadline(long atMillis, Bytes key) {
        static final Comparator<Deadline> ORDER =
                Comparator.comparingLong(Deadline::atMillis).thenComparing(Deadline::key, Bytes.BY_HASH);
    }

    static final Database EMPTY = new Database(HashTrie.empty(), OrderStatisticTree.empty(Deadline.ORDER), 0);

    private final HashTrie<Entry> entries;
    private final OrderStatisticTree<Deadline, Boolean> deadlines;
    private final long bytes;

    private Database(HashTrie<Entry> entries, OrderStatisticTree<Deadline, Boolean> deadlines, long bytes) {
        this.entries = entries;
        this.deadlines = deadlines;
        this.bytes = bytes;
    }

    /** Returns all entries, including expired ones that are not yet removed, ordered by {@link Bytes#BY_HASH}. */
    public HashTrie<Entry> entries() {
        return entries;
    }

    /** Returns the entry of {@code key}, or null if it is missing or expired at {@code nowMillis}. */
    public @Nullable Entry entry(Bytes key, long nowMillis) {
        Entry entry = entries.get(key);
        return entry == null || entry.expiresAtMillis() <= nowMillis ? null : entry;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the number of keys with an expiry. */
    public int expiring() {
        return deadlines.size();
    }

    long nextDeadlineMillis() {
        return deadlines.isEmpty() ? Keyspace.NEVER : deadlines.at(0).getKey().atMillis();
    }

    /** Returns up to {@code max} keys that have expired at {@code nowMillis}, earliest first. */
    public List<Bytes> expired(long nowMillis, int max) {
        List<Bytes> expired = new ArrayList<>();
        for (Map.Entry<Deadline, Boolean> each : deadlines) {
            if (each.getKey().atMillis() > nowMillis || expired.size() == max) {
                break;
            }
            expired.add(each.getKey().key());
        }
        return expired;
    }

    Database with(Bytes key, Entry entry) {
        Entry before = entries.get(key);
        OrderStatisticTree<Deadline, Boolean> nextDeadlines = deadlines;
        if (before == null || before.expiresAtMillis() != entry.expiresAtMillis()) {
            nextDeadlines = withoutDeadline(key, before);
            if (entry.expiresAtMillis() != Keyspace.NEVER) {
                nextDeadlines = nextDeadlines.plus(new Deadline(entry.expiresAtMillis(), key), true);
            }
        }
        return new Database(
                entries.plus(key, entry),
                nextDeadlines,
                bytes + bytesOf(key, entry) - (before == null ? 0 : bytesOf(key, before)));
    }

    /** Returns this instance if it has no such key. */
    Database without(Bytes key) {
        Entry before = entries.get(key);
        return before == null
                ? this
                : new Database(entries.minus(key), withoutDeadline(key, before), bytes - bytesOf(key, before));
    }

    private OrderStatisticTree<Deadline, Boolean> withoutDeadline(Bytes key, @Nullable Entry entry) {
        return entry == null || entry.expiresAtMillis() == Keyspace.NEVER
                ? deadlines
                : deadlines.minus(new Deadline(entry.expiresAtMillis(), key));
    }

    private static long bytesOf(Bytes key, Entry entry) {
        return key.length()
                + entry.value().bytes()
                + OVERHEAD_BYTES
                + (entry.expiresAtMillis() == Keyspace.NEVER ? 0 : DEADLINE_BYTES);
    }

    void write(Output output) {
        output.writeVarInt(entries.size(), true);
        for (Map.Entry<Bytes, Entry> each : entries) {
            Entry entry = each.getValue();
            BytesCodec.write(output, each.getKey());
            output.writeVarLong(entry.expiresAtMillis() == Keyspace.NEVER ? 0 : entry.expiresAtMillis(), true);
            output.writeVarLong(entry.version(), true);
            output.writeByte(entry.value().kind().id());
            entry.value().kind().write(output, entry.value());
        }
    }

    static Database read(Input input) {
        HashTrie<Entry> entries = HashTrie.empty();
        TreeMap<Deadline, Boolean> deadlines = new TreeMap<>(Deadline.ORDER);
        long bytes = 0;
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes key = BytesCodec.read(input);
            long expiresAt = input.readVarLong(true);
            long version = input.readVarLong(true);
            Value value = RedisType.of(input.readByte()).read(input);
            Entry entry = new Entry(value, expiresAt == 0 ? Keyspace.NEVER : expiresAt, version);
            entries = entries.plus(key, entry);
            bytes += bytesOf(key, entry);
            if (expiresAt != 0) {
                deadlines.put(new Deadline(expiresAt, key), true);
            }
        }
        return new Database(
                entries, OrderStatisticTree.ofSorted(Deadline.ORDER, List.copyOf(deadlines.entrySet())), bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Database database
                && entries.size() == database.entries.size()
                && Iterables.elementsEqual(entries, database.entries);
    }

    @Override
    public int hashCode() {
        return entries.size();
    }
}
