package org.uitto.samples.redis.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.commands.KeyspaceNotifier;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.ReplicatedConfig;

/**
 * The parameters of {@code CONFIG}: this node's settings under Redis' names, which are read-only; parameters that clients can
 * set on this node until it restarts; and Redis parameters that have no effect here, which can be set and read back.
 */
final class ConfigParameters {
    /** A numeric parameter of this node, and its range. */
    private record Adjustable(long min, long max, LongSupplier getter, LongConsumer setter) {}

    private final long storeBytes;
    private final Map<String, String> fixed = new TreeMap<>();
    private final Map<String, Adjustable> adjustable = new TreeMap<>();
    private final Map<String, String> ignored = new TreeMap<>();

    ConfigParameters(RedisSettings settings, RedisServer server) {
        SlowLog slowLog = server.statistics().slowLog;
        LatencyMonitor latency = server.statistics().latency;
        ConnectionAcceptor connections = server.connections();
        adjustable.put(
                "slowlog-log-slower-than",
                new Adjustable(
                        -1, Long.MAX_VALUE, () -> slowLog.thresholdMicros, value -> slowLog.thresholdMicros = value));
        adjustable.put(
                "slowlog-max-len",
                new Adjustable(0, Long.MAX_VALUE, () -> slowLog.maxEntries, value -> slowLog.maxEntries = value));
        adjustable.put(
                "latency-monitor-threshold",
                new Adjustable(
                        0, Long.MAX_VALUE, () -> latency.thresholdMillis, value -> latency.thresholdMillis = value));
        adjustable.put(
                "tcp-keepalive",
                new Adjustable(
                        0,
                        RedisSettings.MAX_KEEPALIVE_SECONDS,
                        () -> connections.keepaliveSeconds,
                        value -> connections.keepaliveSeconds = (int) value));
        storeBytes = settings.storeBytes();
        BusyScriptGuard busy = server.busy();
        for (String name : List.of("busy-reply-threshold", "lua-time-limit")) {
            adjustable.put(
                    name,
                    new Adjustable(
                            0, Long.MAX_VALUE, () -> busy.thresholdMillis, value -> busy.thresholdMillis = value));
        }
        fixed.put("maxmemory", "");
        fixed.put("maxmemory-policy", "noeviction");
        fixed.put("maxclients", Integer.toString(settings.maxClients()));
        fixed.put("proto-max-bulk-len", Integer.toString(settings.maxRequestBytes()));
        fixed.put("databases", Integer.toString(settings.slots().groups() > 1 ? 1 : Keyspace.DATABASES));
        fixed.put("daemonize", "no");
        fixed.put("cluster-enabled", server.cluster().isCluster() ? "yes" : "no");
        ignored.put("appendonly", "yes");
        ignored.put("appendfsync", "always");
        ignored.put("aof-use-rdb-preamble", "yes");
        ignored.put("save", "");
        ignored.put("stop-writes-on-bgsave-error", "yes");
        ignored.put("repl-backlog-size", "1048576");
        ignored.put("timeout", "0");
        ignored.put("loglevel", "notice");
        ignored.put("list-compress-depth", "0");
        ignored.put("list-max-listpack-size", "-2");
        ignored.put("list-max-ziplist-size", "-2");
        ignored.put("set-max-intset-entries", "512");
        ignored.put("stream-node-max-entries", "100");
        ignored.put("stream-node-max-bytes", "4096");
        for (String size : List.of("listpack", "ziplist")) {
            ignored.put("hash-max-" + size + "-entries", "512");
            ignored.put("hash-max-" + size + "-value", "64");
            ignored.put("zset-max-" + size + "-entries", "128");
            ignored.put("zset-max-" + size + "-value", "64");
        }
    }

    /** @param state holds the replicated parameters that clients have set */
    Reply get(List<Bytes> patterns, Keyspace state) {
        List<Reply> found = new ArrayList<>();
        Map<String, String> all = new TreeMap<>(fixed);
        all.putAll(ignored);
        all.replaceAll((name, value) -> {
            ReplicatedConfig setting = ReplicatedConfig.named(Bytes.of(name));
            return setting == null ? value : Long.toString(state.setting(setting));
        });
        all.put("maxmemory", Long.toString(state.maxBytes(storeBytes)));
        all.put(
                ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS.toString(),
                KeyspaceNotifier.format(state.setting(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS)));
        adjustable.forEach((name, parameter) -> all.put(name, Long.toString(parameter.getter.getAsLong())));
        for (Map.Entry<String, String> each : all.entrySet()) {
            Bytes name = Bytes.of(each.getKey());
            if (patterns.stream().anyMatch(pattern -> new Glob(lower(pattern)).matches(name))) {
                found.add(Reply.of(name));
                found.add(Reply.of(each.getValue()));
            }
        }
        return new Reply.Map(found);
    }

    private static Bytes lower(Bytes name) {
        return Bytes.of(name.toString().toLowerCase(Locale.ROOT));
    }

    Reply set(List<Bytes> pairs) {
        if (pairs.size() % 2 != 0) {
            throw new RedisError("ERR wrong number of arguments for 'config|set' command");
        }
        List<Runnable> changes = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            String name = lower(pairs.get(i)).toString();
            String value = pairs.get(i + 1).toString();
            Adjustable parameter = adjustable.get(name);
            if (parameter != null) {
                long number = number(name, pairs.get(i + 1), parameter);
                changes.add(() -> parameter.setter.accept(number));
                continue;
            } else if (value.equals(fixed.get(name))) {
                continue; // Setting a parameter to its current value succeeds.
            } else if (fixed.containsKey(name)) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                        + "') - can't set immutable config");
            } else if (!ignored.containsKey(name)) {
                throw new RedisError(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + pairs.get(i) + "'");
            }
            changes.add(() -> ignored.put(name, value));
        }
        changes.forEach(Runnable::run);
        return Reply.OK;
    }

    private static long number(String name, Bytes value, Adjustable parameter) {
        if (!Numbers.isInteger(value)
                || Numbers.integer(value) < parameter.min
                || Numbers.integer(value) > parameter.max) {
            throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                    + "') - argument must be between " + parameter.min + " and " + parameter.max + " inclusive");
        }
        return Numbers.integer(value);
    }
}
