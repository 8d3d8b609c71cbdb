package org.uitto.samples.redis.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.ReplicatedConfig;

/**
 * The parameters of {@code CONFIG}: this node's settings under Redis' names, which are read-only, and Redis parameters
 * that have no effect here, which can be set and read back.
 */
final class ConfigParameters {
    private static final String NOTIFICATIONS = "notify-keyspace-events";

    private final long storeBytes;
    private final Map<String, String> fixed = new TreeMap<>();
    private final Map<String, String> ignored = new TreeMap<>();

    ConfigParameters(RedisSettings settings, boolean isCluster) {
        storeBytes = settings.storeBytes();
        fixed.put("maxmemory", "");
        fixed.put("maxmemory-policy", "noeviction");
        fixed.put("maxclients", Integer.toString(settings.maxClients()));
        fixed.put("proto-max-bulk-len", Integer.toString(settings.maxRequestBytes()));
        fixed.put("databases", "1");
        fixed.put("daemonize", "no");
        fixed.put("cluster-enabled", isCluster ? "yes" : "no");
        ignored.put("appendonly", "yes");
        ignored.put("appendfsync", "always");
        ignored.put("aof-use-rdb-preamble", "yes");
        ignored.put("save", "");
        ignored.put("stop-writes-on-bgsave-error", "yes");
        ignored.put("repl-backlog-size", "1048576");
        ignored.put("tcp-keepalive", "300");
        ignored.put("timeout", "0");
        ignored.put("loglevel", "notice");
        ignored.put(NOTIFICATIONS, "");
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
            return setting == null
                    ? value
                    : Long.toString(state.settings().getOrDefault(setting, setting.defaultValue()));
        });
        all.put("maxmemory", Long.toString(state.maxBytes(storeBytes)));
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
        Map<String, String> changes = new TreeMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            String name = lower(pairs.get(i)).toString();
            String value = pairs.get(i + 1).toString();
            if (value.equals(fixed.get(name))) {
                continue; // Setting a parameter to its current value succeeds.
            } else if (fixed.containsKey(name)) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                        + "') - can't set immutable config");
            } else if (!ignored.containsKey(name)) {
                throw new RedisError(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + pairs.get(i) + "'");
            }
            if (name.equals(NOTIFICATIONS) && !value.isEmpty()) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                        + "') - there are no keyspace notifications");
            }
            changes.put(name, value);
        }
        ignored.putAll(changes);
        return Reply.OK;
    }
}
