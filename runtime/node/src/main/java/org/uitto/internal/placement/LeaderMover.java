package org.uitto.internal.placement;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.role.GroupStatus;

/**
 * Periodically checks the groups that this node leads, and transfers leadership where {@link LeaderPlacement} prefers
 * another node.
 */
public final class LeaderMover extends AbstractBehavior<LeaderMover.Input> {
    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    private enum Check implements Input {
        INSTANCE
    }

    private record StatusReceived(ReplicaStatus status) implements Input {}

    private record TransferCompleted(TransferOutcome outcome) implements Input {}

    private final Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas;
    private final LeaderPlacement placement;
    private final LongSupplier clock;
    private final ActorRef<ReplicaStatus> statuses;
    private final ActorRef<TransferOutcome> outcomes;

    private LeaderMover(
            ActorContext<Input> context,
            Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas,
            LeaderPlacement placement,
            LongSupplier clock) {
        super(context);
        context.setLoggerName(LeaderMover.class);
        this.replicas = replicas;
        this.placement = placement;
        this.clock = clock;
        this.statuses = context.messageAdapter(ReplicaStatus.class, StatusReceived::new);
        this.outcomes = context.messageAdapter(TransferOutcome.class, TransferCompleted::new);
    }

    /**
     * Creates the behavior for one node.
     *
     * @param replicas supplies the current replicas of this node
     * @param interval the check interval
     * @param clock monotonic nanoseconds
     */
    public static Behavior<Input> create(
            Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas,
            LeaderPlacement placement,
            Duration interval,
            LongSupplier clock) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Check.INSTANCE, interval);
            return new LeaderMover(context, replicas, placement, clock);
        }));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Check.INSTANCE, this::onCheck)
                .onMessage(StatusReceived.class, this::onStatus)
                .onMessage(TransferCompleted.class, this::onTransferCompleted)
                .build();
    }

    private Behavior<Input> onCheck() {
        replicas.get().forEach((group, replica) -> {
            if (placement.appliesTo(group)) {
                replica.tell(new GetReplicaStatus(statuses, false));
            }
        });
        return this;
    }

    private Behavior<Input> onStatus(StatusReceived received) {
        GroupStatus status = received.status().group();
        placement.successor(status, clock.getAsLong()).ifPresent(successor -> {
            ActorRef<ReplicaInput> replica = replicas.get().get(status.group());
            if (replica != null) {
                getContext()
                        .getLog()
                        .info(
                                "Node {} is transferring leadership of group {} to its preferred leader {}",
                                status.node(),
                                status.group(),
                                successor);
                replica.tell(new RequestTransfer(Optional.of(successor), outcomes));
            }
        });
        return this;
    }

    private Behavior<Input> onTransferCompleted(TransferCompleted completed) {
        getContext()
                .getLog()
                .debug("The leadership transfer to the preferred leader finished with outcome {}", completed.outcome());
        return this;
    }
}
