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

/** Keeps the meters up to what changes, and removes them when it ends. */
final class MetricsWatch {
    /** Ends it. */
    enum Stop implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private enum Look implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    /** These groups of the node don't answer, and all others do. */
    private record Silent(List<GroupId> groups) implements NoSerializationVerificationNeeded {}

    private MetricsWatch() {}

    /**
     * The watch, which is to be told how the groups of this node change.
     *
     * @param node empty on a client
     * @param interval how often to look at what tells nobody
     * @param removed is run once all meters are removed
     */
    static Behavior<Object> create(
            Operations operations,
            Optional<NodeMeters> node,
            GroupMeterRegistry groups,
            Duration interval,
            Runnable removed) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ActorRef<Object> self = context.getSelf();
            timers.startTimerWithFixedDelay(Look.INSTANCE, Duration.ZERO, interval);
            Behavior<Object> watch = Behaviors.receive(Object.class)
                    .onMessage(Changed.class, changed -> {
                        groups.changed(changed.status());
                        return Behaviors.same();
                    })
                    .onMessage(Ended.class, ended -> {
                        groups.groupStopped(ended.group());
                        return Behaviors.same();
                    })
                    .onMessageEquals(Look.INSTANCE, () -> {
                        groups.overloaded(operations.overloads());
                        node.ifPresent(
                                meters -> meters.look(groups.isSettled(), silent -> self.tell(new Silent(silent))));
                        return Behaviors.same();
                    })
                    .onMessage(Silent.class, silent -> {
                        groups.markUnresponsive(silent.groups());
                        return Behaviors.same();
                    })
                    .onMessageEquals(Stop.INSTANCE, Behaviors::stopped)
                    .onSignal(PostStop.class, stopped -> {
                        groups.remove();
                        node.ifPresent(NodeMeters::remove);
                        removed.run();
                        return Behaviors.same();
                    })
                    .build();
            return Behaviors.supervise(watch)
                    .onFailure(SupervisorStrategy.resume()); // One look that fails is no reason to measure no more.
        }));
    }
}
