package org.uitto.role.internal;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.internal.LogView;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftInput.StartPermit;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;

/**
 * The first phase of a replica when many start at once: it waits for a permit from the {@link StartPermitter}. Followed
 * by {@link Recovering}. Peer messages are dropped meanwhile; the peers resend them.
 */
final class AwaitingStartPermit extends AbstractBehavior<RaftInput> {
    private final RaftSetup setup;
    private final ActorRef<StartPermitter.Message> permitter;
    private final Runnable onPermit;
    private boolean isContacted;

    AwaitingStartPermit(
            ActorContext<RaftInput> context,
            RaftSetup setup,
            ActorRef<StartPermitter.Message> permitter,
            Runnable onPermit) {
        super(context);
        this.setup = setup;
        this.permitter = permitter;
        this.onPermit = onPermit;
        permitter.tell(new StartPermitter.RequestPermit(context.getSelf()));
    }

    @Override
    public Receive<RaftInput> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(StartPermit.INSTANCE, this::begin)
                .onMessage(PeerEnvelope.class, envelope -> {
                    if (!isContacted) {
                        isContacted = true;
                        permitter.tell(
                                new StartPermitter.PeerContacted(getContext().getSelf()));
                    }
                    return this;
                })
                .onMessage(GetStatus.class, request -> {
                    request.replyTo()
                            .tell(StatusReport.withoutLog(setup, GroupStatus.Role.RECOVERING, Optional.empty()));
                    return this;
                })
                .onMessage(TransferLeadership.class, request -> {
                    request.onReply().accept(TransferReply.NOT_LEADER);
                    return this;
                })
                .onMessage(ChangeMembers.class, request -> {
                    request.onReply().accept(new ChangeReply.NotLeader());
                    return this;
                })
                .onAnyMessage(ignored -> this)
                .build();
    }

    private Behavior<RaftInput> begin() {
        onPermit.run();
        StartPermitter.Message finished =
                new StartPermitter.StartFinished(getContext().getSelf());
        return setup.withObserver(new StartupObserver(() -> permitter.tell(finished)))
                .behavior();
    }

    /** Runs a callback once, when the replica finds a leader, is refused or halts. */
    private static final class StartupObserver implements RoleObserver {
        private final Runnable onFinished;
        private boolean isFinished;

        StartupObserver(Runnable onFinished) {
            this.onFinished = onFinished;
        }

        private void finish() {
            if (!isFinished) {
                isFinished = true;
                onFinished.run();
            }
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView log) {
            if (!isFinished && transition.next().leader().isPresent()) {
                finish();
            }
        }

        @Override
        public void onRefused(String reason, Throwable cause) {
            finish();
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            finish();
        }
    }
}
