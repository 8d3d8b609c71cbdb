package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The state of the replicated actor: all keys and their values. Immutable; each version shares most of its structure
 * with the previous one.
 */
@Immutable
public final class Keyspace implements KryoSerializable {
    /** The expiry time of a key that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int OVERHEAD_BYTES = 48;
    private static final int DEADLINE_BYTES = 16;

    /** The size of an empty keyspace. */
    private static final int EMPTY_BYTES = 64;

    /**
     * The entry of a key.
     *
     * @param expiresAtMillis the time from which the key counts as absent; {@link #NEVER} for no expiry
     * @param version the number of the change that wrote this entry; at least 1
     */
    public record Entry(Value value, long expiresAtMillis, long version) {}

    private record Deadline(long atMillis, Bytes key) {
        static final Comparator<Deadline> ORDER =
                Comparator.comparingLong(Deadline::atMillis).thenComparing(Deadline::key, Bytes.BY_HASH);
    }

    /**
     * The state other than the keys.
     *
     * @param timeMillis the replicated time of the last event; it never decreases
     * @param settings the values set by clients; the others have their {@link ReplicatedConfig#defaultValue()}
     */
    private record Metadata(long timeMillis, PubSubBacklog backlog, Map<ReplicatedConfig, Long> settings) {}

    public static final Keyspace EMPTY = new Keyspace(
            HashTrie.empty(),
            OrderStatisticTree.empty(Deadline.ORDER),
            0,
            EMPTY_BYTES,
            new Metadata(0, PubSubBacklog.EMPTY, Map.of()));

    private final HashTrie<Entry> entries;
    private final OrderStatisticTree<Deadline, Boolean> deadlines;
    private final long changes;
    private final long bytes;
    private final Metadata metadata;

    private Keyspace(
            HashTrie<Entry> entries,
            OrderStatisticTree<Deadline, Boolean> deadlines,
            long changes,
            long bytes,
            Metadata metadata) {
        this.entries = entries;
        this.deadlines = deadlines;
        this.changes = changes;
        this.bytes = bytes;
        this.metadata = metadata;
    }

    /** Returns all entries, including expired ones that are not yet removed, ordered by {@link Bytes#BY_HASH}. */
    public HashTrie<Entry> entries() {
        return entries;
    }

    /** Returns the entry of {@code key}, or null if it is missing or expired at {@code nowMillis}. */
    public @Nullable Entry entry(Bytes key, long nowMillis) {
        Entry entry = entries.get(key);
        return entry == null || entry.expiresAtMillis <= nowMillis ? null : entry;
    }

    /** Returns the total number of key changes. */
    public long changes() {
        return changes;
    }

    /**
     * Returns the accounted size: the clients' bytes, plus at least 25 % of the object overhead of each key, item,
     * field or member, which limits the number of small ones.
     */
    public long bytes() {
        return bytes;
    }

    /** Returns the size limit: {@code maxmemory} if a client has set it, capped at {@code max}. */
    public long maxBytes(long max) {
        long configured = metadata.settings.getOrDefault(ReplicatedConfig.MAXMEMORY, 0L);
        return configured == 0 ? max : Math.min(configured, max);
    }

    /** Returns the number of keys with an expiry. */
    public int expiring() {
        return deadlines.size();
    }

    /** The replicated time of the last event. */
    public long timeMillis() {
        return metadata.timeMillis;
    }

    /** When the next key expires, or {@link #NEVER}. */
    public long nextDeadlineMillis() {
        return deadlines.isEmpty() ? NEVER : deadlines.at(0).getKey().atMillis();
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

    public Keyspace with(Bytes key, Value value, long expiresAtMillis) {
        return with(key, new Entry(value, expiresAtMillis, changes + 1));
    }

    private Keyspace with(Bytes key, Entry entry) {
        Entry before = entries.get(key);
        OrderStatisticTree<Deadline, Boolean> nextDeadlines = deadlines;
        if (before == null || before.expiresAtMillis != entry.expiresAtMillis) {
            nextDeadlines = withoutDeadline(key, before);
            if (entry.expiresAtMillis != NEVER) {
                nextDeadlines = nextDeadlines.plus(new Deadline(entry.expiresAtMillis, key), true);
            }
        }
        return new Keyspace(
                entries.plus(key, entry),
                nextDeadlines,
                changes + 1,
                bytes + bytesOf(key, entry) - (before == null ? 0 : bytesOf(key, before)),
                metadata);
    }

    public Keyspace without(Bytes key) {
        Entry before = entries.get(key);
        return before == null
                ? this
                : new Keyspace(
                        entries.minus(key),
                        withoutDeadline(key, before),
                        changes + 1,
                        bytes - bytesOf(key, before),
                        metadata);
    }

    private OrderStatisticTree<Deadline, Boolean> withoutDeadline(Bytes key, @Nullable Entry entry) {
        return entry == null || entry.expiresAtMillis == NEVER
                ? deadlines
                : deadlines.minus(new Deadline(entry.expiresAtMillis, key));
    }

    private static long bytesOf(Bytes key, Entry entry) {
        return key.length()
                + entry.value.bytes()
                + OVERHEAD_BYTES
                + (entry.expiresAtMillis == NEVER ? 0 : DEADLINE_BYTES);
    }

    /** Returns this keyspace without any keys. */
    public Keyspace cleared() {
        return new Keyspace(EMPTY.entries, EMPTY.deadlines, changes + 1, EMPTY_BYTES, metadata);
    }

    public Keyspace at(long timeMillis) {
        return with(new Metadata(timeMillis, metadata.backlog, metadata.settings));
    }

    public PubSubBacklog backlog() {
        return metadata.backlog;
    }

    public Keyspace with(PubSubBacklog backlog) {
        return with(new Metadata(metadata.timeMillis, backlog, metadata.settings));
    }

    public Map<ReplicatedConfig, Long> settings() {
        return metadata.settings;
    }

    public Keyspace with(ReplicatedConfig setting, long value) {
        Map<ReplicatedConfig, Long> settings = new EnumMap<>(ReplicatedConfig.class);
        settings.putAll(metadata.settings);
        settings.put(setting, value);
        return with(new Metadata(metadata.timeMillis, metadata.backlog, settings));
    }

    private Keyspace with(Metadata next) {
        return new Keyspace(entries, deadlines, changes, bytes, next);
    }

    public void write(Output output) {
        output.writeVarLong(changes, true);
        output.writeVarLong(metadata.timeMillis, true);
        metadata.backlog.write(output);
        ReplicatedConfig.write(output, metadata.settings);
        output.writeVarInt(entries.size(), true);
        for (Map.Entry<Bytes, Entry> each : entries) {
            Entry entry = each.getValue();
            BytesCodec.write(output, each.getKey());
            output.writeVarLong(entry.expiresAtMillis == NEVER ? 0 : entry.expiresAtMillis, true);
            output.writeVarLong(entry.version, true);
            output.writeByte(entry.value.kind().id());
            entry.value.kind().write(output, entry.value);
        }
        BytesCodec.end(output);
    }

    public static Keyspace read(Input input) {
        long changes = input.readVarLong(true);
        Metadata metadata =
                new Metadata(input.readVarLong(true), PubSubBacklog.read(input), ReplicatedConfig.read(input));
        HashTrie<Entry> entries = HashTrie.empty();
        TreeMap<Deadline, Boolean> deadlines = new TreeMap<>(Deadline.ORDER);
        long bytes = EMPTY_BYTES;
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            Bytes key = BytesCodec.read(input);
            long expiresAt = input.readVarLong(true);
            long version = input.readVarLong(true);
            Entry entry =
                    new Entry(RedisType.of(input.readByte()).read(input), expiresAt == 0 ? NEVER : expiresAt, version);
            entries = entries.plus(key, entry);
            bytes += bytesOf(key, entry);
            if (expiresAt != 0) {
                deadlines.put(new Deadline(expiresAt, key), true);
            }
        }
        BytesCodec.readEnd(input);
        return new Keyspace(
                entries,
                OrderStatisticTree.ofSorted(Deadline.ORDER, List.copyOf(deadlines.entrySet())),
                changes,
                bytes,
                metadata);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof Keyspace keyspace)
                || changes != keyspace.changes
                || !metadata.equals(keyspace.metadata)
                || entries.size() != keyspace.entries.size()) {
            return false;
        }
        for (Map.Entry<Bytes, Entry> each : entries) {
            if (!each.getValue().equals(keyspace.entries.get(each.getKey()))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return Objects.hash(changes, metadata, entries.size());
    }
}
