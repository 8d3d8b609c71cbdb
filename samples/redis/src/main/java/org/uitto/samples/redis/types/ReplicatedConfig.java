package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The memory limit, the keyspace notifications and the encoding thresholds. Command results depend on them, so they are part of the
 * {@link Keyspace}, and {@code CONFIG SET} changes them on all replicas.
 */
public enum ReplicatedConfig {
    /** The number of groups over which the keys are spread; 0 if not yet recorded. Hidden from clients. */
    GROUPS(0),
    HASH_MAX_LISTPACK_ENTRIES(512),
    HASH_MAX_LISTPACK_VALUE(64),
    /** The memory limit, if lower than the nodes' own setting; 0 to use that setting. */
    MAXMEMORY(0),
    /** The enabled keyspace notifications, one bit for each of Redis' flags. */
    NOTIFY_KEYSPACE_EVENTS(0),
    STREAM_NODE_MAX_BYTES(4096),
    STREAM_NODE_MAX_ENTRIES(100),
    ZSET_MAX_LISTPACK_ENTRIES(128),
    ZSET_MAX_LISTPACK_VALUE(64);

    private static final Map<String, Long> UNITS = Map.of(
            "",
            1L,
            "b",
            1L,
            "k",
            1000L,
            "kb",
            1L << 10,
            "m",
            1_000_000L,
            "mb",
            1L << 20,
            "g",
            1_000_000_000L,
            "gb",
            1L << 30);

    private static final int MAX_DIGITS = 18;

    private final long defaultValue;

    ReplicatedConfig(long defaultValue) {
        this.defaultValue = defaultValue;
    }

    /** Returns the value that applies until a client sets one. */
    public long defaultValue() {
        return defaultValue;
    }

    /** Returns the setting with this name, accepting the older "ziplist" for "listpack"; null if there is none. */
    public static @Nullable ReplicatedConfig named(Bytes name) {
        ReplicatedConfig setting = stored(name);
        return setting == GROUPS ? null : setting;
    }

    private static @Nullable ReplicatedConfig stored(Bytes name) {
        String normalized = name.toString().toLowerCase(Locale.ROOT).replace("ziplist", "listpack");
        for (ReplicatedConfig each : values()) {
            if (each.toString().equals(normalized)) {
                return each;
            }
        }
        return null;
    }

    /** Parses a number with an optional unit, such as {@code 100mb}; -1 if it is invalid. */
    public static long number(String text) {
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        Long unit = UNITS.get(text.substring(digits));
        if (unit == null || digits == 0 || digits > MAX_DIGITS) {
            return -1;
        }
        long number = Long.parseLong(text.substring(0, digits));
        return number > Long.MAX_VALUE / unit ? -1 : number * unit;
    }

    static void write(Output output, Map<ReplicatedConfig, Long> settings) {
        output.writeVarInt(settings.size(), true);
        settings.forEach((setting, value) -> {
            BytesCodec.write(output, Bytes.of(setting.toString()));
            output.writeVarLong(value, true);
        });
    }

    static Map<ReplicatedConfig, Long> read(Input input) {
        Map<ReplicatedConfig, Long> settings = new EnumMap<>(ReplicatedConfig.class);
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            ReplicatedConfig setting = stored(BytesCodec.read(input));
            long value = input.readVarLong(true);
            if (setting != null) {
                settings.put(setting, value);
            }
        }
        return settings;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
