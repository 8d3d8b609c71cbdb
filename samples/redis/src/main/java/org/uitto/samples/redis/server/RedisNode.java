package org.uitto.samples.redis.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.RoleChanged;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.redis.replica.ReplicatedRedis;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ReplicaHaltDetector;
import org.uitto.tools.server.ServingNode;

/**
 * Manages the lifecycle of a node's {@link RedisServer}: forwards leader changes, opens it for requests once the store
 * has confirmed the configured number of groups, and stops it with the actor system.
 */
public final class RedisNode extends AbstractBehavior<Object> {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private record QueryGroupCount() {}

    private record GroupCount(long groups) {}

    private record QueryFailed(@Nullable Throwable cause) {}

    private record StartFailed(SettingsRefused reason) {}

    private final RedisServer server;
    private final CompletableFuture<Object> serving;

    private RedisNode(ActorContext<Object> context, RedisServer server, CompletableFuture<Object> serving) {
        super(context);
        this.server = server;
        this.serving = serving;
    }

    /** Starts this node's replicas and listens at {@code address}; requests wait until there is a leader. */
    public static ReplicaHaltDetector start(ActorSystem<?> system, RedisSettings settings, InetSocketAddress address) {
        RedisServer server = new RedisServer(system, settings, address);
        settings.tls().ifPresent(tls -> tls.watch(system));
        CompletableFuture<Object> serving = new CompletableFuture<>();
        ActorRef<Object> node = system.systemActorOf(
                Behaviors.setup(context -> new RedisNode(context, server, serving)),
                ReplicatedRedis.NAME,
                Props.empty());
        Raft.get(system).dependOn(node);
        Adapter.toClassic(system)
                .eventStream()
                .subscribe(Adapter.toClassic(node), RoleChanged.class); // Subscribe before the first role change.
        var _ = server.start()
                .whenComplete((_, failure) -> node.tell(
                        failure == null
                                ? new QueryGroupCount()
                                : new StartFailed(ServingNode.cannotListen("a Redis", address, failure))));
        return ReplicaHaltDetector.of(
                system,
                IntStream.range(0, settings.slots().groups())
                        .mapToObj(Slots::nameOf)
                        .toList(),
                serving,
                server.store()::pingLeaders);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(RoleChanged.class, changed -> onServer(() -> server.onRoleChanged(changed)))
                .onMessage(QueryGroupCount.class, _ -> count())
                .onMessage(GroupCount.class, this::onGroupCount)
                .onMessage(QueryFailed.class, this::onQueryFailed)
                .onMessage(StartFailed.class, refused -> failStartup(refused.reason))
                .onSignal(PostStop.class, _ -> {
                    server.stop();
                    return this;
                })
                .build();
    }

    private Behavior<Object> onServer(Runnable task) {
        server.execute(task);
        return this;
    }

    private Behavior<Object> count() {
        getContext()
                .pipeToSelf(
                        server.store().countGroups(),
                        (groups, failure) -> groups == null ? new QueryFailed(failure) : new GroupCount(groups));
        return this;
    }

    private Behavior<Object> onQueryFailed(QueryFailed failed) {
        getContext().getLog().debug("No reply to the query for the number of Redis groups; retrying", failed.cause);
        getContext().scheduleOnce(RETRY_DELAY, getContext().getSelf(), new QueryGroupCount());
        return onServer(
                () -> server.store()
                        .failUnsent(
                                new ReplicationException.NotLeader(
                                        "no leader has replied to this node since it started. Check that a majority of the nodes is running.")));
    }

    private Behavior<Object> onGroupCount(GroupCount counted) {
        int own = server.store().slots().groups();
        if (counted.groups != own) {
            return failStartup(new SettingsRefused("uitto-redis.groups is " + own
                    + " on this node, but the keys are in "
                    + counted.groups + (counted.groups == 1 ? " group" : " groups")
                    + ", the number that the store was created with." + " Nothing is lost: set it to " + counted.groups
                    + " on every node. To change the number, start a new cluster"
                    + " and copy the keys to it, see samples/redis/manual.md."));
        }
        server.execute(server.store()::open);
        serving.complete(counted);
        return this;
    }

    private Behavior<Object> failStartup(SettingsRefused reason) {
        getContext().getLog().error(reason.getMessage());
        serving.completeExceptionally(reason);
        return Behaviors.stopped();
    }
}
