package org.uitto.samples.redis;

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
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ReplicaWatch;
import org.uitto.tools.server.ServingNode;

/**
 * The life of a node's {@link RedisServer}: tells it who leads, lets it serve once the store has said that its keys are in as many groups
 * as this node takes them to be, and ends it with the system.
 */
final class RedisNode extends AbstractBehavior<Object> {
    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(200);

    private record Count() {}

    private record Counted(long groups) {}

    private record Unanswered(@Nullable Throwable cause) {}

    private record Refused(SettingsRefused reason) {}

    private final RedisServer server;
    private final CompletableFuture<Object> serving;

    private RedisNode(ActorContext<Object> context, RedisServer server, CompletableFuture<Object> serving) {
        super(context);
        this.server = server;
        this.serving = serving;
    }

    /** Starts this node's replicas and listens at {@code address}; requests wait until there is a leader. */
    static ReplicaWatch start(ActorSystem<?> system, RedisSettings settings, InetSocketAddress address) {
        RedisServer server = new RedisServer(system, settings, address);
        CompletableFuture<Object> serving = new CompletableFuture<>();
        ActorRef<Object> node = system.systemActorOf(
                Behaviors.setup(context -> new RedisNode(context, server, serving)),
                ReplicatedRedis.NAME,
                Props.empty());
        Raft.get(system).dependOn(node);
        Adapter.toClassic(system)
                .eventStream()
                .subscribe(Adapter.toClassic(node), RoleChanged.class); // Before there is any.
        CompletableFuture<?> unused = server.start()
                .whenComplete((listens, failure) -> node.tell(
                        failure == null
                                ? new Count()
                                : new Refused(ServingNode.cannotListen("a Redis", address, failure))));
        return ReplicaWatch.of(
                system,
                IntStream.range(0, settings.slots().groups())
                        .mapToObj(Slots::nameOf)
                        .toList(),
                serving,
                server.store()::answers);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(RoleChanged.class, changed -> onServer(() -> server.onRoleChanged(changed)))
                .onMessage(Count.class, count -> count())
                .onMessage(Counted.class, this::onCounted)
                .onMessage(Unanswered.class, this::onUnanswered)
                .onMessage(Refused.class, refused -> refuse(refused.reason))
                .onSignal(PostStop.class, stopped -> {
                    server.stop();
                    return this;
                })
                .build();
    }

    private Behavior<Object> onServer(Runnable task) {
        server.later(task);
        return this;
    }

    private Behavior<Object> count() {
        getContext()
                .pipeToSelf(
                        server.store().countGroups(),
                        (groups, failure) -> groups == null ? new Unanswered(failure) : new Counted(groups));
        return this;
    }

    private Behavior<Object> onUnanswered(Unanswered unanswered) {
        getContext().getLog().debug("Nobody has said in how many groups the keys are", unanswered.cause);
        getContext().scheduleOnce(ASK_AGAIN_AFTER, getContext().getSelf(), new Count());
        return onServer(() -> server.store()
                .refuse(new ReplicationException.NotLeader(
                        "no leader has answered this node since its start. Does a majority of the nodes run?")));
    }

    private Behavior<Object> onCounted(Counted counted) {
        int own = server.store().slots().groups();
        if (counted.groups != own) {
            return refuse(new SettingsRefused("uitto-redis.groups is " + own + " on this node, but the keys are in "
                    + counted.groups + (counted.groups == 1 ? " group" : " groups") + ", as when the store was new."
                    + " Nothing is lost: set it to " + counted.groups
                    + " on every node. For another number, start a new cluster"
                    + " and copy the keys there, see docs/services/redis.md."));
        }
        server.later(server.store()::open);
        serving.complete(counted);
        return this;
    }

    private Behavior<Object> refuse(SettingsRefused reason) {
        getContext().getLog().error(reason.getMessage());
        serving.completeExceptionally(reason);
        return Behaviors.stopped();
    }
}
