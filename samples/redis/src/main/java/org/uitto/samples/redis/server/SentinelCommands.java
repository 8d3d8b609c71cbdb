package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.node.Contact;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.PubSubBacklog;

/**
 * The discovery commands of Redis Sentinel. Each node acts as a Sentinel that reports the leader as the master, and publishes
 * {@code +switch-master} to its own subscribers. Confined to the {@link RedisServer}'s thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Failures are handled in the callbacks.
final class SentinelCommands {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final Bytes SWITCH_MASTER = Bytes.of("+switch-master");

    private final RedisServer server;
    private final ClusterView cluster;
    private final RedisSettings settings;
    private @Nullable String announced;

    SentinelCommands(RedisServer server, RedisSettings settings) {
        this.server = server;
        this.cluster = server.cluster();
        this.settings = settings;
    }

    void addTo(LocalCommands all) {
        all.addContainer("sentinel", "admin noscript no_multi loading stale");
        all.addSubcommand(
                "sentinel",
                "get-master-addr-by-name",
                3,
                (client, arguments) ->
                        isMasterName(arguments.get(2)) ? withLeader(client, this::leaderAddress) : Reply.NULL_ARRAY);
        all.addSubcommand("sentinel", "masters", 2, (client, _) -> withLeader(client, () -> Reply.array(master())));
        addQuery(all, "master", this::master);
        addQuery(all, "replicas", this::replicas);
        addQuery(all, "slaves", this::replicas);
        addQuery(all, "sentinels", this::sentinels);
        addQuery(all, "ckquorum", () -> new Reply.Simple("OK A majority of the nodes is reachable"));
        all.addSubcommand("sentinel", "myid", 2, (_, _) -> Reply.of(cluster.ownId()));
    }

    /** Adds a subcommand whose argument is the name of the master. */
    private void addQuery(LocalCommands all, String name, Supplier<Reply> reply) {
        all.addSubcommand("sentinel", name, 3, (client, arguments) -> {
            if (!isMasterName(arguments.get(2))) {
                throw new RedisError("ERR No such master with that name");
            }
            return withLeader(client, reply);
        });
    }

    private boolean isMasterName(Bytes name) {
        return name.equals(Bytes.of(settings.sentinelMasterName()));
    }

    /**
     * Replies once a majority has confirmed the leader, so that a query during an election gets the new leader. If there is none in
     * time, closes the connection: clients then ask the next Sentinel, whereas an error or "no master" makes some of them exit.
     */
    private @Nullable Reply withLeader(Client client, Supplier<Reply> reply) {
        if (settings.slots().groups() > 1) {
            throw new RedisError(
                    "ERR SENTINEL is not available with several groups, which have several leaders. Use a cluster client.");
        }
        PendingRequest held = new PendingRequest(client);
        held.deadlineNanos = System.nanoTime() + KeyspaceReplicaRefs.REQUEST_TIMEOUT.toNanos();
        client.pending.add(held);
        client.stalledOn = held;
        confirmLeader(held, reply);
        return null;
    }

    private void confirmLeader(PendingRequest held, Supplier<Reply> reply) {
        server.store()
                .pingLeaders()
                .whenComplete((_, failure) -> server.execute(() -> {
                    if (failure == null && cluster.areLeadersKnown()) {
                        held.reply = reply.get();
                        held.client.stalledOn = null;
                        server.resume(held.client);
                    } else if (failure != null || held.client.isClosed || System.nanoTime() - held.deadlineNanos > 0) {
                        server.close(held.client);
                    } else {
                        server.schedule(RETRY_DELAY, () -> confirmLeader(held, reply));
                    }
                }));
    }

    /** Publishes {@code +switch-master} if the leader has changed. */
    void onLeader() {
        String leader = leader();
        if (announced != null && !announced.equals(leader) && settings.slots().groups() == 1) {
            Contact from = cluster.addressOf(announced);
            Contact to = cluster.addressOf(leader);
            String text = "%s %s %s %s %s"
                    .formatted(settings.sentinelMasterName(), from.host(), from.port(), to.host(), to.port());
            server.deliver(List.of(new PubSubBacklog.Message(SWITCH_MASTER, Bytes.of(text))));
        }
        announced = leader;
    }

    private String leader() {
        return cluster.of(0).latest();
    }

    private Reply leaderAddress() {
        Contact address = cluster.addressOf(leader());
        return Reply.array(Reply.of(address.host()), Reply.of(Bytes.of(address.port())));
    }

    private Reply master() {
        int others = cluster.leaderAndFollowers().size() - 1;
        return describe(
                settings.sentinelMasterName(),
                leader(),
                "master",
                List.of(
                        "role-reported",
                        "master",
                        "config-epoch",
                        cluster.of(0).term(),
                        "num-slaves",
                        others,
                        "num-other-sentinels",
                        others,
                        "quorum",
                        cluster.size() / 2 + 1));
    }

    private Reply replicas() {
        Contact master = cluster.addressOf(leader());
        List<?> fields = List.of(
                "role-reported",
                "slave",
                "master-link-down-time",
                0,
                "master-link-status",
                "ok",
                "master-host",
                master.host(),
                "master-port",
                master.port(),
                "slave-priority",
                100,
                "slave-repl-offset",
                server.store().changes());
        return Reply.array(cluster.leaderAndFollowers().stream()
                .skip(1)
                .map(node -> describe(cluster.addressOf(node).toString(), node, "slave", fields))
                .toList());
    }

    private Reply sentinels() {
        return Reply.array(cluster.leaderAndFollowers().stream()
                .filter(node -> !node.equals(cluster.own()))
                .map(node -> describe(cluster.idOf(node), node, "sentinel", List.of()))
                .toList());
    }

    /** @param more further fields, each name followed by its value */
    private Reply describe(String name, String node, String flags, List<?> more) {
        Contact address = cluster.addressOf(node);
        List<Object> fields = new ArrayList<>(List.of(
                "name",
                name,
                "ip",
                address.host(),
                "port",
                address.port(),
                "runid",
                cluster.idOf(node),
                "flags",
                flags));
        fields.addAll(more);
        return new Reply.Map(
                fields.stream().map(field -> Reply.of(field.toString())).toList());
    }
}
