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
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;
import org.uitto.role.internal.RaftInput.Turn;

/** A node that is to begin in a group while many others begin; followed by {@link Recovering}. What peers say meanwhile they say again. */
final class AwaitingStartPermit extends AbstractBehavior<RaftInput> {
    private final RaftSetup given;
    private final ActorRef<StartPermitter.Message> turns;
    private final Runnable onTurn;
    private boolean isCalled;

    AwaitingStartPermit(
            ActorContext<RaftInput> context, RaftSetup given, ActorRef<StartPermitter.Message> turns, Runnable onTurn) {
        super(context);
        this.given = given;
        this.turns = turns;
        this.onTurn = onTurn;
        turns.tell(new StartPermitter.Waits(context.getSelf()));
    }

    @Override
    public Receive<RaftInput> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Turn.INSTANCE, this::begin)
                .onMessage(PeerEnvelope.class, called -> {
                    if (!isCalled) {
                        isCalled = true;
                        turns.tell(new StartPermitter.Called(getContext().getSelf()));
                    }
                    return this;
                })
                .onMessage(GetStatus.class, request -> {
                    request.replyTo()
                            .tell(StatusReport.withoutLog(given, GroupStatus.Role.RECOVERING, Optional.empty()));
                    return this;
                })
                .onMessage(TransferLeadership.class, request -> {
                    request.answer().accept(TransferReply.NOT_LEADER);
                    return this;
                })
                .onMessage(ChangeMembers.class, request -> {
                    request.answer().accept(new ChangeReply.NotLeader());
                    return this;
                })
                .onAnyMessage(ignored -> this)
                .build();
    }

    private Behavior<RaftInput> begin() {
        onTurn.run();
        StartPermitter.Message through = new StartPermitter.Through(getContext().getSelf());
        return given.watchedBy(new FirstLeader(() -> turns.tell(through))).behavior();
    }

    /** Tells once that the node has found a leader, or takes no part. */
    private static final class FirstLeader implements RoleObserver {
        private final Runnable found;
        private boolean isFound;

        FirstLeader(Runnable found) {
            this.found = found;
        }

        private void find() {
            if (!isFound) {
                isFound = true;
                found.run();
            }
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView log) {
            if (!isFound && transition.next().leader().isPresent()) {
                find();
            }
        }

        @Override
        public void onRefused(String reason, Throwable cause) {
            find();
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            find();
        }
    }
}
