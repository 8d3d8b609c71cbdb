package org.uitto.metrics;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Operations;
import org.uitto.StatusChange.Changed;
import org.uitto.StatusChange.Ended;
import org.uitto.log.GroupId;

/** The actor that keeps the meters up to date, and removes them when it stops. */
final class MeterUpdater {
    /** Stops the actor. */
    enum Stop implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private enum Poll implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    /** The groups of this node that did not reply to the latest status request. */
    private record Unresponsive(List<GroupId> groups) implements NoSerializationVerificationNeeded {}

    private MeterUpdater() {}

    /**
     * Creates the behavior, which must be subscribed to the status changes of this node's groups.
     *
     * @param node empty on a client
     * @param interval the interval for polling values that have no change notification
     * @param removed runs once all meters are removed
     */
    static Behavior<Object> create(
            Operations operations,
            Optional<NodeMeters> node,
            GroupMeterRegistry groups,
            TransactionMeters transactions,
            Duration interval,
            Runnable removed) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ActorRef<Object> self = context.getSelf();
            timers.startTimerWithFixedDelay(Poll.INSTANCE, Duration.ZERO, interval);
            Behavior<Object> watch = Behaviors.receive(Object.class)
                    .onMessage(Changed.class, changed -> {
                        groups.changed(changed.status());
                        return Behaviors.same();
                    })
                    .onMessage(Ended.class, ended -> {
                        groups.groupStopped(ended.group());
                        return Behaviors.same();
                    })
                    .onMessageEquals(Poll.INSTANCE, () -> {
                        groups.overloaded(operations.overloads());
                        groups.updateTypes(operations.types().waitingHere().keySet());
                        transactions.poll();
                        node.ifPresent(meters -> meters.poll(
                                groups.isSettled(), unresponsive -> self.tell(new Unresponsive(unresponsive))));
                        return Behaviors.same();
                    })
                    .onMessage(Unresponsive.class, unresponsive -> {
                        groups.markUnresponsive(unresponsive.groups());
                        return Behaviors.same();
                    })
                    .onMessageEquals(Stop.INSTANCE, Behaviors::stopped)
                    .onSignal(PostStop.class, _ -> {
                        groups.remove();
                        transactions.remove();
                        node.ifPresent(NodeMeters::remove);
                        removed.run();
                        return Behaviors.same();
                    })
                    .build();
            return Behaviors.supervise(watch)
                    .onFailure(SupervisorStrategy.resume()); // A failed poll must not stop the metrics.
        }));
    }
}
