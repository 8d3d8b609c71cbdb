package org.uitto.role.internal;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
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
        return newReceiveBuilder().onAnyMessage(this::onInput).build();
    }

    private Behavior<RaftInput> onInput(RaftInput input) {
        Behavior<RaftInput> next = this;
        switch (input) {
            case StartPermit permit -> next = begin(permit);
            case PeerEnvelope _ -> {
                if (!isContacted) {
                    isContacted = true;
                    permitter.tell(new StartPermitter.PeerContacted(getContext().getSelf()));
                }
            }
            case GetStatus request ->
                request.replyTo().tell(StatusReport.withoutLog(setup, GroupStatus.Role.RECOVERING, Optional.empty()));
            case TransferLeadership request -> request.onReply().accept(TransferReply.NOT_LEADER);
            case ChangeMembers request -> request.onReply().accept(new ChangeReply.NotLeader());
            case RaftInput.ForRole _,
                    RaftInput.RequestReadIndex _,
                    RaftInput.LogChanged _,
                    RaftInput.SnapshotChanged _ -> {}
        }
        return next;
    }

    private Behavior<RaftInput> begin(StartPermit permit) {
        onPermit.run();
        return setup.withObserver(new StartPermitHolder(
                        getContext().getSelf(), permitter, permit, setup.self(), setup.configuration()))
                .behavior();
    }
}
