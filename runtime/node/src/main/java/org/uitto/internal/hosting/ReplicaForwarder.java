package org.uitto.internal.hosting;

import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Forwards messages to the current incarnation of a group's replica, for senders that do not know the incarnation
 * number. Its own name is stable, so they can select it by path. A wildcard selection would instead be matched against
 * every replica's name for each message.
 */
final class ReplicaForwarder extends AbstractBehavior<Object> {
    /** Switches forwarding to {@code replica}. */
    record SwitchTo(ActorRef<ReplicaInput> replica) implements NoSerializationVerificationNeeded {}

    /** Reports that the group is a part of a shared log or, with null, that it was retired from one. */
    record SwitchToLog(@Nullable GroupId log) implements NoSerializationVerificationNeeded {}

    private final Consumer<ActorPath> onDemand;
    private ActorPath replica;

    private ReplicaForwarder(ActorContext<Object> context, ActorRef<ReplicaInput> first, Consumer<ActorPath> onDemand) {
        super(context);
        this.replica = first.path();
        this.onDemand = onDemand;
    }

    /**
     * Creates a forwarder that initially forwards to {@code first}.
     *
     * @param onDemand called with the path of the group's Raft actor whenever a proxy asks for the leader
     */
    static Behavior<Object> create(ActorRef<ReplicaInput> first, Consumer<ActorPath> onDemand) {
        return Behaviors.setup(context -> new ReplicaForwarder(context, first, onDemand));
    }

    /** Creates the behavior for a part of a shared log, which refers proxies to that log. */
    static Behavior<Object> ofPart(@Nullable GroupId log, Consumer<ActorPath> onDemand) {
        return Behaviors.receiveMessage(message -> {
            if (message instanceof SwitchToLog next) {
                return ofPart(next.log(), onDemand);
            } else if (log == null) {
                return message instanceof SwitchTo next ? create(next.replica(), onDemand) : Behaviors.same();
            } else if (message instanceof GetLeader request) {
                request.replyTo().tell(new ProxyInput.Aliased(log));
            } else if (message instanceof ReplicaInput.ReadBatch batch) {
                batch.proxy().tell(new ProxyInput.Aliased(log));
            }
            return Behaviors.same();
        });
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(SwitchTo.class, switchTo -> {
                    replica = switchTo.replica().path();
                    return this;
                })
                .onMessage(SwitchToLog.class, switchTo -> ofPart(switchTo.log(), onDemand))
                .onMessage(GetLeader.class, request -> {
                    onDemand.accept(replica.child(PeerTransport.RAFT));
                    return forward(replica, request);
                })
                .onMessage(ReplicaInput.class, message -> forward(replica, message))
                .onMessage(PeerEnvelope.class, message -> forward(replica.child(PeerTransport.RAFT), message))
                .onMessage(
                        SnapshotTransfer.class,
                        message -> forward(replica.child(PeerTransport.RAFT).child(PeerTransport.SNAPSHOTS), message))
                .build();
    }

    private Behavior<Object> forward(ActorPath to, Object message) {
        Adapter.toClassic(getContext()).actorSelection(to).tell(message, org.apache.pekko.actor.ActorRef.noSender());
        return this;
    }
}
