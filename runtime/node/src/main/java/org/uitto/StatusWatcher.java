package org.uitto;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.StatusChange.Changed;
import org.uitto.StatusChange.Ended;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;

/**
 * Sends one listener the status of this node's groups whenever it changes. Polls at a fixed interval, because indexes
 * change with every command, and immediately after a role change. Stops when the listener terminates.
 */
final class StatusWatcher extends AbstractBehavior<StatusWatcher.Input> {
    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    private enum Poll implements Input {
        INSTANCE
    }

    private record StatusReceived(ReplicaStatus status) implements Input {}

    private record RoleChangeReceived(RoleChanged changed) implements Input {}

    private final Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas;
    private final ActorRef<? super StatusChange> listener;
    private final ActorRef<ReplicaStatus> statusAdapter;
    private final Map<GroupId, ReplicaStatus> known = new HashMap<>();
    private Map<GroupId, ActorRef<ReplicaInput>> current = Map.of();

    private StatusWatcher(
            ActorContext<Input> context,
            Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas,
            ActorRef<? super StatusChange> listener) {
        super(context);
        this.replicas = replicas;
        this.listener = listener;
        this.statusAdapter = context.messageAdapter(ReplicaStatus.class, StatusReceived::new);
        context.watch(listener);
        context.getSystem()
                .eventStream()
                .tell(new EventStream.Subscribe<>(
                        RoleChanged.class, context.messageAdapter(RoleChanged.class, RoleChangeReceived::new)));
    }

    /**
     * Creates the behavior.
     *
     * @param replicas supplies the current replicas of this node
     */
    static Behavior<Input> create(
            Supplier<? extends Map<GroupId, ActorRef<ReplicaInput>>> replicas,
            Duration interval,
            ActorRef<? super StatusChange> listener) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Poll.INSTANCE, Duration.ZERO, interval);
            return new StatusWatcher(context, replicas, listener);
        }));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Poll.INSTANCE, this::onPoll)
                .onMessage(StatusReceived.class, this::onStatus)
                .onMessage(RoleChangeReceived.class, this::onRoleChange)
                .onSignal(Terminated.class, _ -> Behaviors.stopped())
                .build();
    }

    private Behavior<Input> onPoll() {
        current = replicas.get();
        for (GroupId group : List.copyOf(known.keySet())) {
            if (!current.containsKey(group)) {
                known.remove(group);
                listener.tell(new Ended(group));
            }
        }
        current.values().forEach(this::requestStatus);
        return this;
    }

    private Behavior<Input> onRoleChange(RoleChangeReceived received) {
        current = replicas.get();
        ActorRef<ReplicaInput> replica = current.get(received.changed().group());
        if (replica != null) {
            requestStatus(replica);
        }
        return this;
    }

    private void requestStatus(ActorRef<ReplicaInput> replica) {
        replica.tell(new GetReplicaStatus(statusAdapter, false));
    }

    private Behavior<Input> onStatus(StatusReceived received) {
        GroupId group = received.status().group().group();
        ReplicaStatus now = received.status().withoutTimes();
        if (current.containsKey(group) && !now.equals(known.put(group, now))) {
            listener.tell(new Changed(received.status()));
        }
        return this;
    }
}
