package org.uitto.recovery.internal;

import java.time.Duration;
import java.util.List;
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
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.store.DataAtRest;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.tls.internal.OperatorAccess;

/**
 * Does on a node what {@link Recovery} has decided for a group of which most nodes are lost. One for each node. The replica is stopped meanwhile, and
 * its data are changed in one write: whatever fails, they are as before or as they are to be.
 */
public final class RecoveryAgent {
    /** Its name on each node. */
    public static final String NAME = "uitto-new-beginnings";

    private static final Duration PATIENCE_WITH_DISK = Duration.ofMinutes(1);

    /**
     * What it is given.
     *
     * @param self this node's id
     * @param whileStopped stops the replica of a group, runs something that may block, and starts the replica again
     * @param commitIndex asks the replica of a group for its commit index, which is not stored
     */
    public record BeginningsSetup(
            NodeId self,
            BiFunction<GroupId, Runnable, CompletionStage<Void>> whileStopped,
            Function<GroupId, CompletionStage<Long>> commitIndex) {}

    private RecoveryAgent() {}

    /** The actor that takes orders. */
    public static Behavior<Order> create(BeginningsSetup setup) {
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
    private static void prepare(ActorSystem<?> system, BeginningsSetup setup, Order order) {
        setup.commitIndex()
                .apply(order.group())
                .exceptionally(silent -> 0L)
                .thenAccept(commitIndex -> carryOut(system, setup, order, commitIndex))
                .exceptionally(failure -> {
                    system.log().error("The order {} failed", order, failure);
                    return null;
                });
    }

    private static void carryOut(ActorSystem<?> system, BeginningsSetup setup, Order order, long commitIndex) {
        List<GroupIdentity> identity = new CopyOnWriteArrayList<>(); // One, once it is done.
        AtomicBoolean isSent = new AtomicBoolean();
        setup.whileStopped()
                .apply(order.group(), () -> {
                    try (DataAtRest data = DataAtRest.open(
                            system, order.group(), setup.self(), Platform.of(system)::randomLong, PATIENCE_WITH_DISK)) {
                        identity.add(change(
                                new ForcedReconfiguration(data.recovered(), setup.self(), Platform.of(system)),
                                data,
                                order,
                                commitIndex,
                                isSent));
                    }
                })
                .whenComplete((done, failure) -> {
                    Throwable cause = failure != null && failure.getCause() != null ? failure.getCause() : failure;
                    if (cause == null
                            || !isSent.get()) { // What a disk has been given may still get there: nobody knows.
                        order.replyTo()
                                .tell(new Outcome(
                                        cause == null ? "" : String.valueOf(cause.getMessage()),
                                        identity.stream().findFirst()));
                    }
                    system.log()
                            .warn("An operator has ordered {}: {}", order, cause == null ? "done" : cause.toString());
                });
    }

    private static GroupIdentity change(
            ForcedReconfiguration beginning, DataAtRest data, Order order, long commitIndex, AtomicBoolean isSent) {
        Consumer<List<LogMutation>> disk = changes -> {
            isSent.set(true);
            data.write(changes);
        };
        if (order instanceof BeginAgain again) {
            return beginning.with(again.last(), commitIndex, again.survivors(), disk);
        } else if (order instanceof Identify) {
            return beginning.asItIs();
        }
        return beginning.without(((JoinAnew) order).successor(), disk);
    }
}
