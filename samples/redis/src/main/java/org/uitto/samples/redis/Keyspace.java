package org.uitto.samples.redis;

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

/** All keys with their values: the state of the replicated actor. Immutable; a changed one shares nearly all with the one before. */
@Immutable
final class Keyspace implements KryoSerializable {
    /** A time that never comes. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int OVERHEAD_BYTES = 48;
    private static final int DEADLINE_BYTES = 16;

    /** What there is without any key. */
    private static final int EMPTY_BYTES = 64;

    /**
     * What is under a key.
     *
     * @param expiresAtMillis from when on it is as if it were not there; {@link #NEVER} if it stays
     * @param version of all changes so far, the one that made this; at least 1
     */
    record Entry(Value value, long expiresAtMillis, long version) {}

    private record Deadline(long atMillis, Bytes key) {
        static final Comparator<Deadline> ORDER =
                Comparator.comparingLong(Deadline::atMillis).thenComparing(Deadline::key, Bytes.BY_HASH);
    }

    /**
     * What is there beside the keys.
     *
     * @param timeMillis the replicated time of the last event: none of a later one is before it
     * @param settings what clients have set, of the others {@link ReplicatedConfig#standard()} holds
     */
    private record Surroundings(long timeMillis, PubSubBacklog bulletin, Map<ReplicatedConfig, Long> settings) {}

    static final Keyspace EMPTY = new Keyspace(
            Table.empty(),
            Tree.empty(Deadline.ORDER),
            0,
            EMPTY_BYTES,
            new Surroundings(0, PubSubBacklog.EMPTY, Map.of()));

    private final Table<Entry> entries;
    private final Tree<Deadline, Boolean> deadlines;
    private final long changes;
    private final long bytes;
    private final Surroundings surroundings;

    private Keyspace(
            Table<Entry> entries,
            Tree<Deadline, Boolean> deadlines,
            long changes,
            long bytes,
            Surroundings surroundings) {
        this.entries = entries;
        this.deadlines = deadlines;
        this.changes = changes;
        this.bytes = bytes;
        this.surroundings = surroundings;
    }

    /** All of them, also those that have expired and are yet to be removed. Ordered by {@link Bytes#BY_HASH}. */
    Table<Entry> entries() {
        return entries;
    }

    /** What is under {@code key} at the time {@code nowMillis}. */
    @Nullable
    Entry entry(Bytes key, long nowMillis) {
        Entry entry = entries.get(key);
        return entry == null || entry.expiresAtMillis <= nowMillis ? null : entry;
    }

    /** How many keys have been changed, one of them twice if it was changed twice. */
    long changes() {
        return changes;
    }

    /**
     * How much it holds: the bytes of clients, and for each key, item, field or member at least a quarter of the memory that the objects
     * around it take, so that small ones are not too many.
     */
    long bytes() {
        return bytes;
    }

    /** How much it may hold: what clients have set as {@code maxmemory}, but no more than {@code most}. */
    long maxBytes(long most) {
        long wanted = surroundings.settings.getOrDefault(ReplicatedConfig.MAXMEMORY, 0L);
        return wanted == 0 ? most : Math.min(wanted, most);
    }

    /** How many keys will expire. */
    int expiring() {
        return deadlines.size();
    }

    /** The replicated time of the last event. */
    long timeMillis() {
        return surroundings.timeMillis;
    }

    /** When the next key expires, or {@link #NEVER}. */
    long nextDeadlineMillis() {
        return deadlines.isEmpty() ? NEVER : deadlines.at(0).getKey().atMillis();
    }

    /** The keys that have expired at the time {@code nowMillis}, the first of them, {@code most} at the most. */
    List<Bytes> expired(long nowMillis, int most) {
        List<Bytes> expired = new ArrayList<>();
        for (Map.Entry<Deadline, Boolean> each : deadlines) {
            if (each.getKey().atMillis() > nowMillis || expired.size() == most) {
                break;
            }
            expired.add(each.getKey().key());
        }
        return expired;
    }

    Keyspace with(Bytes key, Value value, long expiresAtMillis) {
        return with(key, new Entry(value, expiresAtMillis, changes + 1));
    }

    private Keyspace with(Bytes key, Entry entry) {
        Entry before = entries.get(key);
        Tree<Deadline, Boolean> nextDeadlines = deadlines;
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
                surroundings);
    }

    Keyspace without(Bytes key) {
        Entry before = entries.get(key);
        return before == null
                ? this
                : new Keyspace(
                        entries.minus(key),
                        withoutDeadline(key, before),
                        changes + 1,
                        bytes - bytesOf(key, before),
                        surroundings);
    }

    private Tree<Deadline, Boolean> withoutDeadline(Bytes key, @Nullable Entry entry) {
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

    /** Without any key. */
    Keyspace cleared() {
        return new Keyspace(EMPTY.entries, EMPTY.deadlines, changes + 1, EMPTY_BYTES, surroundings);
    }

    Keyspace at(long timeMillis) {
        return with(new Surroundings(timeMillis, surroundings.bulletin, surroundings.settings));
    }

    PubSubBacklog bulletin() {
        return surroundings.bulletin;
    }

    Keyspace with(PubSubBacklog bulletin) {
        return with(new Surroundings(surroundings.timeMillis, bulletin, surroundings.settings));
    }

    Map<ReplicatedConfig, Long> settings() {
        return surroundings.settings;
    }

    Keyspace with(ReplicatedConfig setting, long value) {
        Map<ReplicatedConfig, Long> settings = new EnumMap<>(ReplicatedConfig.class);
        settings.putAll(surroundings.settings);
        settings.put(setting, value);
        return with(new Surroundings(surroundings.timeMillis, surroundings.bulletin, settings));
    }

    private Keyspace with(Surroundings next) {
        return new Keyspace(entries, deadlines, changes, bytes, next);
    }

    void write(Output output) {
        output.writeVarLong(changes, true);
        output.writeVarLong(surroundings.timeMillis, true);
        surroundings.bulletin.write(output);
        ReplicatedConfig.write(output, surroundings.settings);
        output.writeVarInt(entries.size(), true);
        for (Map.Entry<Bytes, Entry> each : entries) {
            Entry entry = each.getValue();
            Layout.write(output, each.getKey());
            output.writeVarLong(entry.expiresAtMillis == NEVER ? 0 : entry.expiresAtMillis, true);
            output.writeVarLong(entry.version, true);
            output.writeByte(entry.value.kind().id());
            entry.value.kind().write(output, entry.value);
        }
        Layout.end(output);
    }

    static Keyspace read(Input input) {
        long changes = input.readVarLong(true);
        Surroundings surroundings =
                new Surroundings(input.readVarLong(true), PubSubBacklog.read(input), ReplicatedConfig.read(input));
        Table<Entry> entries = Table.empty();
        TreeMap<Deadline, Boolean> deadlines = new TreeMap<>(Deadline.ORDER);
        long bytes = EMPTY_BYTES;
        for (int left = Layout.readCount(input); left > 0; left--) {
            Bytes key = Layout.read(input);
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
        Layout.readEnd(input);
        return new Keyspace(
                entries,
                Tree.ofSorted(Deadline.ORDER, List.copyOf(deadlines.entrySet())),
                changes,
                bytes,
                surroundings);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof Keyspace keyspace)
                || changes != keyspace.changes
                || !surroundings.equals(keyspace.surroundings)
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
        return Objects.hash(changes, surroundings, entries.size());
    }
}
