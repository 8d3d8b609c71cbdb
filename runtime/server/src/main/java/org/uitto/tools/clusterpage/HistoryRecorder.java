package org.uitto.tools.clusterpage;

import java.time.Duration;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.Raft;
import org.uitto.RoleChanged;
import org.uitto.StatusChange;

/** Records this node's status and role changes, and takes a sample every second. */
final class HistoryRecorder extends AbstractBehavior<HistoryRecorder.Input> {
    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    private record StatusSeen(StatusChange change) implements Input {}

    private record RoleSeen(RoleChanged change) implements Input {}

    private enum Sample implements Input {
        INSTANCE
    }

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    private final NodeHistory node;

    private HistoryRecorder(ActorContext<Input> context, NodeHistory node) {
        super(context);
        this.node = node;
        ActorRef<RoleChanged> roles = context.messageAdapter(RoleChanged.class, RoleSeen::new);
        context.getSystem().eventStream().tell(new EventStream.Subscribe<>(RoleChanged.class, roles));
        Raft.get(context.getSystem())
                .operations()
                .watch(SAMPLE_INTERVAL, context.messageAdapter(StatusChange.class, StatusSeen::new));
    }

    /** Creates the actor; one per node. */
    static Behavior<Input> create(NodeHistory node) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerAtFixedRate(Sample.INSTANCE, SAMPLE_INTERVAL);
            return new HistoryRecorder(context, node);
        }));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(StatusSeen.class, seen -> onStatus(seen.change()))
                .onMessage(RoleSeen.class, this::onRole)
                .onMessageEquals(Sample.INSTANCE, this::onSample)
                .build();
    }

    private Behavior<Input> onStatus(StatusChange change) {
        if (change instanceof StatusChange.Changed changed) {
            node.onStatus(changed.status(), System.currentTimeMillis());
        } else {
            node.remove(change.group());
        }
        return this;
    }

    private Behavior<Input> onRole(RoleSeen seen) {
        node.onRoleChanged(seen.change(), System.currentTimeMillis());
        return this;
    }

    private Behavior<Input> onSample() {
        node.sample(System.currentTimeMillis());
        return this;
    }
}
