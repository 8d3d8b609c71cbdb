package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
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

    /** The number of databases. */
    public static final int DATABASES = 16;

    /** The extension that holds the number of databases in a snapshot. Those after the first follow the extensions. */
    private static final String DATABASE_COUNT = "databases";

    private static final String SCRIPTS = "scripts";

    /** The size of an empty keyspace. */
    private static final int EMPTY_BYTES = 64;

    /**
     * The entry of a key.
     *
     * @param expiresAtMillis the time from which the key counts as absent; {@link #NEVER} for no expiry
     * @param version the number of the change that wrote this entry; at least 1
     */
    public record Entry(Value value, long expiresAtMillis, long version) {}

    /**
     * The state other than the keys.
     *
     * @param timeMillis the replicated time of the last event; it never decreases
     * @param settings the values set by clients; the others have their {@link ReplicatedConfig#defaultValue()}
     */
    private record Metadata(
            long timeMillis, PubSubBacklog backlog, Map<ReplicatedConfig, Long> settings, ScriptCache scripts) {}

    public static final Keyspace EMPTY =
            new Keyspace(new Database[0], 0, new Metadata(0, PubSubBacklog.EMPTY, Map.of(), ScriptCache.EMPTY));

    /** The databases up to the last that has keys. Never modified. */
    private final Database[] databases;

    private final long changes;
    private final Metadata metadata;

    private Keyspace(Database[] databases, long changes, Metadata metadata) {
        this.databases = databases;
        this.changes = changes;
        this.metadata = metadata;
    }

    /** Returns the database with this number, from 0 to 15. */
    public Database database(int number) {
        return number < databases.length ? databases[number] : Database.EMPTY;
    }

    /** Returns whether no database has a key, not even an expired one. */
    public boolean isEmpty() {
        return databases.length == 0;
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
        long bytes = EMPTY_BYTES;
        for (Database each : databases) {
            bytes += each.bytes();
        }
        return bytes;
    }

    /** Returns the size limit: {@code maxmemory} if a client has set it, capped at {@code max}. */
    public long maxBytes(long max) {
        long configured = metadata.settings.getOrDefault(ReplicatedConfig.MAXMEMORY, 0L);
        return configured == 0 ? max : Math.min(configured, max);
    }

    /** Returns the number of keys with an expiry. */
    public int expiring() {
        return Arrays.stream(databases).mapToInt(Database::expiring).sum();
    }

    /** The replicated time of the last event. */
    public long timeMillis() {
        return metadata.timeMillis;
    }

    /** When the next key expires, or {@link #NEVER}. */
    public long nextDeadlineMillis() {
        long next = NEVER;
        for (Database each : databases) {
            next = Math.min(next, each.nextDeadlineMillis());
        }
        return next;
    }

    public Keyspace with(int database, Bytes key, Value value, long expiresAtMillis) {
        return with(database, database(database).with(key, new Entry(value, expiresAtMillis, changes + 1)));
    }

    @SuppressWarnings("ReferenceEquality") // A changed database is a different instance.
    public Keyspace without(int database, Bytes key) {
        Database after = database(database).without(key);
        return after == database(database) ? this : with(database, after);
    }

    private Keyspace with(int number, Database database) {
        Database[] next = Arrays.copyOf(databases, Math.max(databases.length, number + 1));
        Arrays.fill(next, databases.length, next.length, Database.EMPTY);
        next[number] = database;
        int used = next.length;
        while (used > 0 && next[used - 1].entries().isEmpty()) {
            used--;
        }
        return new Keyspace(used == next.length ? next : Arrays.copyOf(next, used), changes + 1, metadata);
    }

    /** Returns this keyspace without any keys. */
    public Keyspace cleared() {
        return new Keyspace(EMPTY.databases, changes + 1, metadata);
    }

    /** Returns this keyspace without the keys of one database. */
    public Keyspace cleared(int database) {
        return with(database, Database.EMPTY);
    }

    /** Returns this keyspace with the keys of two databases exchanged. */
    public Keyspace swapped(int one, int other) {
        return with(one, database(other)).with(other, database(one));
    }

    public Keyspace at(long timeMillis) {
        return with(new Metadata(timeMillis, metadata.backlog, metadata.settings, metadata.scripts));
    }

    public PubSubBacklog backlog() {
        return metadata.backlog;
    }

    public Keyspace with(PubSubBacklog backlog) {
        return with(new Metadata(metadata.timeMillis, backlog, metadata.settings, metadata.scripts));
    }

    public Map<ReplicatedConfig, Long> settings() {
        return metadata.settings;
    }

    /** Returns the value of {@code setting} that is in effect. */
    public long setting(ReplicatedConfig setting) {
        Long value = metadata.settings.get(setting);
        return value == null ? setting.defaultValue() : value;
    }

    public Keyspace with(ReplicatedConfig setting, long value) {
        Map<ReplicatedConfig, Long> settings = new EnumMap<>(ReplicatedConfig.class);
        settings.putAll(metadata.settings);
        settings.put(setting, value);
        return with(new Metadata(metadata.timeMillis, metadata.backlog, settings, metadata.scripts));
    }

    public ScriptCache scripts() {
        return metadata.scripts;
    }

    public Keyspace with(ScriptCache scripts) {
        return with(new Metadata(metadata.timeMillis, metadata.backlog, metadata.settings, scripts));
    }

    private Keyspace with(Metadata next) {
        return new Keyspace(databases, changes, next);
    }

    public void write(Output output) {
        output.writeVarLong(changes, true);
        output.writeVarLong(metadata.timeMillis, true);
        metadata.backlog.write(output);
        ReplicatedConfig.write(output, metadata.settings);
        database(0).write(output);
        Map<String, Bytes> extensions = new HashMap<>();
        if (databases.length > 1) {
            extensions.put(DATABASE_COUNT, Bytes.wrap(new byte[] {(byte) databases.length}));
        }
        metadata.scripts.write().ifPresent(scripts -> extensions.put(SCRIPTS, scripts));
        BytesCodec.end(output, extensions);
        for (int i = 1; i < databases.length; i++) {
            databases[i].write(output);
        }
    }

    public static Keyspace read(Input input) {
        long changes = input.readVarLong(true);
        long timeMillis = input.readVarLong(true);
        PubSubBacklog backlog = PubSubBacklog.read(input);
        Map<ReplicatedConfig, Long> settings = ReplicatedConfig.read(input);
        Database first = Database.read(input);
        Map<String, Bytes> extensions = BytesCodec.readEnd(input);
        Bytes count = extensions.get(DATABASE_COUNT);
        Database[] databases =
                new Database[count != null ? count.at(0) : first.entries().isEmpty() ? 0 : 1];
        Arrays.setAll(databases, number -> number == 0 ? first : Database.read(input));
        Bytes scripts = extensions.get(SCRIPTS);
        return new Keyspace(
                databases,
                changes,
                new Metadata(
                        timeMillis,
                        backlog,
                        settings,
                        scripts == null ? ScriptCache.EMPTY : ScriptCache.read(scripts)));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Keyspace keyspace
                && changes == keyspace.changes
                && metadata.equals(keyspace.metadata)
                && Arrays.equals(databases, keyspace.databases);
    }

    @Override
    public int hashCode() {
        return Objects.hash(changes, metadata, Arrays.hashCode(databases));
    }
}
