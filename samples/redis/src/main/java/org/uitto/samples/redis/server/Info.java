package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.uitto.node.Contact;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Database;
import org.uitto.samples.redis.types.Keyspace;

/** Builds the reply to {@code INFO}, with the field names that dashboards expect. */
final class Info {
    /** The only section that is not included by default. */
    private static final String COMMANDS = "Commandstats";

    private final RedisServer server;
    private final ServerClock clock;
    private final RedisSettings settings;
    private final Map<String, Supplier<String>> sections = new LinkedHashMap<>();

    Info(RedisServer server, ServerClock clock, RedisSettings settings) {
        this.server = server;
        this.clock = clock;
        this.settings = settings;
        sections.put("Server", this::server);
        sections.put("Clients", this::clients);
        sections.put("Memory", this::memory);
        sections.put("Persistence", this::persistence);
        sections.put("Stats", this::statistics);
        sections.put("Replication", this::replication);
        sections.put("CPU", Info::cpu);
        sections.put(COMMANDS, server.statistics().calls::byCommand);
        sections.put("Errorstats", server.statistics().calls::byError);
        sections.put("Cluster", () -> "cluster_enabled:" + (server.cluster().isCluster() ? 1 : 0) + "\n");
        sections.put("Keyspace", this::keyspace);
    }

    /** @param requested the names of sections, or of groups of sections */
    Reply of(List<Bytes> requested) {
        boolean isAll = requested.stream().anyMatch(name -> name.is("ALL") || name.is("EVERYTHING"));
        boolean isDefault = requested.isEmpty() || requested.stream().anyMatch(name -> name.is("DEFAULT"));
        List<String> texts = new ArrayList<>();
        sections.forEach((name, lines) -> {
            if (isAll
                    || (isDefault && !name.equals(COMMANDS))
                    || requested.stream().anyMatch(each -> each.is(name.toUpperCase(Locale.ROOT)))) {
                texts.add(("# " + name + "\n" + lines.get()).replace("\n", "\r\n"));
            }
        });
        return new Reply.Verbatim(String.join("\r\n", texts));
    }

    private String server() {
        return """
                redis_version:%s
                server_name:uitto
                redis_mode:%s
                os:%s %s
                arch_bits:64
                process_id:%s
                run_id:%s
                tcp_port:%s
                uptime_in_seconds:%s
                uptime_in_days:%s
                """.formatted(
                        ConnectionCommands.REDIS_VERSION,
                        server.cluster().isCluster() ? "cluster" : "standalone",
                        System.getProperty("os.name"),
                        System.getProperty("os.arch"),
                        ProcessHandle.current().pid(),
                        server.cluster().ownId(),
                        server.cluster().ownPort(),
                        clock.upMillis() / 1000,
                        clock.upMillis() / 86_400_000);
    }

    private String clients() {
        return """
                connected_clients:%s
                maxclients:%s
                blocked_clients:%s
                """.formatted(
                        server.clients().size(),
                        settings.maxClients(),
                        server.requests().blocked());
    }

    private String memory() {
        Runtime runtime = Runtime.getRuntime();
        long used = server.store().bytes();
        long max = server.store().maxBytes();
        return """
                used_memory:%s
                used_memory_human:%s
                used_memory_rss:%s
                maxmemory:%s
                maxmemory_human:%s
                maxmemory_policy:noeviction
                lazyfree_pending_objects:0
                number_of_cached_scripts:%s
                """.formatted(
                        used,
                        humanReadable(used),
                        runtime.totalMemory() - runtime.freeMemory(),
                        max,
                        humanReadable(max),
                        server.store().latest(0).scripts().size());
    }

    private static String humanReadable(long bytes) {
        double number = bytes;
        int unit = 0;
        while (number >= 1024 && unit < 3) {
            number /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + "B" : String.format(Locale.ROOT, "%.2f%s", number, "BKMG".charAt(unit));
    }

    /** Every acknowledged write is durable. */
    private String persistence() {
        return """
                loading:0
                rdb_changes_since_last_save:0
                rdb_bgsave_in_progress:0
                rdb_last_save_time:%s
                rdb_last_bgsave_status:ok
                aof_enabled:1
                aof_rewrite_in_progress:0
                aof_rewrite_scheduled:0
                aof_last_bgrewrite_status:ok
                aof_last_write_status:ok
                """.formatted(clock.nowMillis() / 1000);
    }

    private String statistics() {
        Statistics statistics = server.statistics();
        return """
                total_connections_received:%s
                total_commands_processed:%s
                instantaneous_ops_per_sec:%s
                rejected_connections:%s
                total_error_replies:%s
                expired_keys:%s
                evicted_keys:0
                keyspace_hits:%s
                keyspace_misses:%s
                pubsub_channels:%s
                pubsub_patterns:%s
                migrate_cached_sockets:0
                """.formatted(
                        statistics.connections,
                        statistics.commands,
                        statistics.perSecond(System.currentTimeMillis()),
                        statistics.refusedConnections,
                        statistics.calls.errors(),
                        statistics.keyspace.expiredKeys(),
                        statistics.keyspace.hits(),
                        statistics.keyspace.misses(),
                        server.channels().counts().channels().size(),
                        server.channels().counts().patterns().size());
    }

    private String replication() {
        ClusterView cluster = server.cluster();
        long offset = server.store().changes();
        StringBuilder lines = new StringBuilder();
        if (cluster.isMaster()) {
            List<Contact> followers = cluster.replicas();
            lines.append("role:master\nconnected_slaves:" + followers.size() + "\n");
            for (int i = 0; i < followers.size(); i++) {
                lines.append("slave%s:ip=%s,port=%s,state=online,offset=%s,lag=0\n"
                        .formatted(i, followers.get(i).host(), followers.get(i).port(), offset));
            }
        } else {
            lines.append("role:slave\nmaster_host:%s\nmaster_port:%s\nmaster_link_status:%s\nconnected_slaves:0\n"
                    .formatted(
                            cluster.masterAddress().host(),
                            cluster.masterAddress().port(),
                            cluster.areLeadersKnown() ? "up" : "down"));
        }
        return lines.append("master_replid:" + cluster.ownId() + "\nmaster_repl_offset:" + offset + "\n")
                .toString();
    }

    /** System time is included in user time, because Java does not report them separately. */
    private static String cpu() {
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        return """
                used_cpu_sys:0.000000
                used_cpu_user:%s
                used_cpu_sys_children:0.000000
                used_cpu_user_children:0.000000
                """.formatted(String.format(Locale.ROOT, "%.6f", used.toNanos() / 1e9));
    }

    private String keyspace() {
        StringBuilder lines = new StringBuilder();
        for (int number = 0; number < Keyspace.DATABASES; number++) {
            long keys = 0;
            long expiring = 0;
            for (int group : server.cluster().localGroups()) {
                Database database = server.store().latest(group).database(number);
                keys += database.entries().size();
                expiring += database.expiring();
            }
            if (keys > 0) {
                lines.append("db" + number + ":keys=" + keys + ",expires=" + expiring + ",avg_ttl=0\n");
            }
        }
        return lines.toString();
    }
}
