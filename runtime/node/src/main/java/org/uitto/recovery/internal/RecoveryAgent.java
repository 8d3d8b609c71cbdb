package org.uitto.recovery.internal;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.store.DataAtRest;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Applies a {@link Recovery} to this node's data. There is one per node. The replica is stopped meanwhile, and its data
 * is changed in one atomic write.
 */
public final class RecoveryAgent {
    /** The actor's name on every node. */
    public static final String NAME = "uitto-new-beginnings";

    private static final Duration DISK_TIMEOUT = Duration.ofMinutes(1);

    /**
     * The agent's dependencies.
     *
     * @param self this node's id
     * @param whileStopped stops the replica of a group, runs a task that may block, and restarts the replica
     * @param commitIndex asks the replica of a group for its commit index, which is not stored
     * @param fences receives the {@link Order#fencedSlices}
     */
    public record AgentSetup(
            NodeId self,
            BiFunction<GroupId, Runnable, CompletionStage<Void>> whileStopped,
            Function<GroupId, CompletionStage<Long>> commitIndex,
            Map<GroupId, BitSet> fences) {}

    private RecoveryAgent() {}

    /** Creates the behavior. */
    public static Behavior<Order> create(AgentSetup setup) {
        return Behaviors.supervise(Behaviors.<Order>setup(context -> Behaviors.receive(Order.class)
                        .onAnyMessage(order -> {
                            OperatorAccess.get(context.getSystem())
                                    .refusal(order)
                                    .ifPresentOrElse(
                                            reason -> order.replyTo().tell(new Outcome(reason, Optional.empty())),
                                            () -> prepare(context.getSystem(), setup, order));
                            return Behaviors.same();
                        })
                        .build()))
                .onFailure(SupervisorStrategy.restart());
    }

    /** A replica that does not reply counts as knowing of no commit beyond its snapshot. */
    private static void prepare(ActorSystem<?> system, AgentSetup setup, Order order) {
        if (order.fencedSlices().isPresent()) {
            setup.fences().put(order.group(), order.fencedSlices().get());
            order.replyTo().tell(new Outcome("", Optional.empty()));
            return;
        }
        setup.commitIndex()
                .apply(order.group())
                .exceptionally(_ -> 0L)
                .thenAccept(commitIndex -> execute(system, setup, order, commitIndex))
                .exceptionally(failure -> {
                    system.log()
                            .error(
                                    "The request {} for a forced recovery after the loss of a majority failed",
                                    order,
                                    failure);
                    return null;
                });
    }

    private static void execute(ActorSystem<?> system, AgentSetup setup, Order order, long commitIndex) {
        List<GroupIdentity> identity = new CopyOnWriteArrayList<>(); // Holds one element after success.
        AtomicBoolean isWriteStarted = new AtomicBoolean();
        setup.whileStopped()
                .apply(order.group(), () -> {
                    try (DataAtRest data = DataAtRest.open(
                            system, order.group(), setup.self(), Platform.of(system)::randomLong, DISK_TIMEOUT)) {
                        identity.add(change(
                                new ForcedReconfiguration(data.recovered(), setup.self(), Platform.of(system)),
                                data,
                                order,
                                commitIndex,
                                isWriteStarted));
                    }
                })
                .whenComplete((_, failure) -> {
                    Throwable cause = failure != null && failure.getCause() != null ? failure.getCause() : failure;
                    if (cause == null
                            || !isWriteStarted
                                    .get()) { // A failed write may still reach the disk, so its outcome is not
                        // reported.
                        order.replyTo()
                                .tell(new Outcome(
                                        cause == null ? "" : String.valueOf(cause.getMessage()),
                                        identity.stream().findFirst()));
                    }
                    system.log()
                            .warn(
                                    "An operator's request {} for a forced recovery after the loss of a majority finished: {}",
                                    order,
                                    cause == null ? "done" : cause.toString());
                });
    }

    private static GroupIdentity change(
            ForcedReconfiguration reconfiguration,
            DataAtRest data,
            Order order,
            long commitIndex,
            AtomicBoolean isWriteStarted) {
        Consumer<List<LogMutation>> disk = changes -> {
            isWriteStarted.set(true);
            data.write(changes);
        };
        if (order instanceof BeginAgain bootstrap) {
            return reconfiguration.bootstrap(bootstrap.last(), commitIndex, bootstrap.survivors(), disk);
        } else if (order instanceof Identify) {
            return reconfiguration.requireIdentity();
        }
        return reconfiguration.discardAndJoin(((JoinAnew) order).successor(), disk);
    }
}
