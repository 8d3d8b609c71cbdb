package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code CONFIG} tells: this node's settings by Redis' names, and parameters of Redis that have no meaning here. Only the latter
 * can be set: that changes nothing but what is told.
 */
final class Parameters {
    private static final String NOTIFICATIONS = "notify-keyspace-events";

    private final long storeBytes;
    private final Map<String, String> fixed = new TreeMap<>();
    private final Map<String, String> meaningless = new TreeMap<>();

    Parameters(RedisSettings settings, boolean isCluster) {
        storeBytes = settings.storeBytes();
        fixed.put("maxmemory", "");
        fixed.put("maxmemory-policy", "noeviction");
        fixed.put("maxclients", Integer.toString(settings.maxClients()));
        fixed.put("proto-max-bulk-len", Integer.toString(settings.maxRequestBytes()));
        fixed.put("databases", "1");
        fixed.put("daemonize", "no");
        fixed.put("cluster-enabled", isCluster ? "yes" : "no");
        meaningless.put("appendonly", "yes");
        meaningless.put("appendfsync", "always");
        meaningless.put("aof-use-rdb-preamble", "yes");
        meaningless.put("save", "");
        meaningless.put("stop-writes-on-bgsave-error", "yes");
        meaningless.put("repl-backlog-size", "1048576");
        meaningless.put("tcp-keepalive", "300");
        meaningless.put("timeout", "0");
        meaningless.put("loglevel", "notice");
        meaningless.put(NOTIFICATIONS, "");
        meaningless.put("list-compress-depth", "0");
        meaningless.put("list-max-listpack-size", "-2");
        meaningless.put("list-max-ziplist-size", "-2");
        meaningless.put("set-max-intset-entries", "512");
        meaningless.put("stream-node-max-entries", "100");
        meaningless.put("stream-node-max-bytes", "4096");
        for (String size : List.of("listpack", "ziplist")) {
            meaningless.put("hash-max-" + size + "-entries", "512");
            meaningless.put("hash-max-" + size + "-value", "64");
            meaningless.put("zset-max-" + size + "-entries", "128");
            meaningless.put("zset-max-" + size + "-value", "64");
        }
    }

    /** @param state has what clients have set of those that all replicas agree on */
    Reply get(List<Bytes> patterns, Keyspace state) {
        List<Reply> found = new ArrayList<>();
        Map<String, String> all = new TreeMap<>(fixed);
        all.putAll(meaningless);
        all.replaceAll((name, value) -> {
            ReplicatedConfig setting = ReplicatedConfig.named(Bytes.of(name));
            return setting == null ? value : Long.toString(state.settings().getOrDefault(setting, setting.standard()));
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
                continue; // Whoever wants what is so anyway is content.
            } else if (fixed.containsKey(name)) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                        + "') - can't set immutable config");
            } else if (!meaningless.containsKey(name)) {
                throw new RedisError(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + pairs.get(i) + "'");
            }
            if (name.equals(NOTIFICATIONS) && !value.isEmpty()) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + name
                        + "') - there are no keyspace notifications");
            }
            changes.put(name, value);
        }
        meaningless.putAll(changes);
        return Reply.OK;
    }
}
