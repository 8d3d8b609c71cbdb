package org.uitto.replicated.internal.messaging;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Route;
import org.uitto.replicated.internal.machine.Slices;

/** The requests that every group serves for durable messages. */
@AlwaysAdmitted
public sealed interface MessageCommand extends KryoSerializable, EntityAddressing.Addressed {
    /**
     * Offers the oldest unacknowledged messages from the slices {@code from} of {@code sender} to the slices {@code to}, in order and
     * without omissions. An empty batch is a <em>probe</em>.
     *
     * @param acknowledged the highest number that the receiver has acknowledged, by history
     * @param historyEnds the last number of each history of the sender that has ended
     */
    record Deliver(
            String sender,
            Slices from,
            Slices to,
            Map<Long, Long> acknowledged,
            Map<Long, Long> historyEnds,
            List<byte[]> messages,
            ActorRef<Delivered> replyTo)
            implements MessageCommand {}

    /**
     * The reply to a batch.
     *
     * @param isAccepted false if the group does not have exactly the slices of the batch
     * @param blockedIds the receivers whose backlog must not grow, or it would fill the inbox. The empty id stands for all
     */
    record Delivered(boolean isAccepted, List<String> blockedIds) implements KryoSerializable {}

    /** Asks a group to send a probe to each group of {@code receiver}. */
    record Probe(String receiver, ActorRef<Boolean> replyTo) implements MessageCommand {}

    /** Asks the first group of a type for all its groups. May be a read. */
    record GetRoutes(ActorRef<Routes> replyTo) implements MessageCommand {}

    /**
     * The groups of a type, in slice order.
     *
     * @param routes empty if they are not determined yet
     */
    record Routes(List<Route> routes) implements KryoSerializable {}

    /** Makes this leader's relay send and acknowledge nothing, for at most {@code millis}. The reply is whether the group has ever sent a message. */
    record Pause(long id, long millis, ActorRef<Boolean> replyTo) implements MessageCommand {}

    /** Ends a pause. The reply is whether it has lasted until now. */
    record Resume(long id, ActorRef<Boolean> replyTo) implements MessageCommand {}

    /** Requests the backlog, with up to {@code limit} problems of each kind. As a read, it has no problems. */
    record GetStatus(int limit, ActorRef<MessageStatus> replyTo) implements MessageCommand {}

    /**
     * A read of one message, with the token of an operator's login at the leader.
     *
     * @param id that of a {@link MessageStatus.Problem}
     */
    record GetContent(String id, String token, ActorRef<Content> replyTo) implements MessageCommand {
        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "GetContent[" + id + "]";
        }
    }

    /**
     * The content of a message.
     *
     * @param payload a {@code StoredValue}; empty if it is large, or if there is none
     * @param text the start of its {@code toString()}, or the reason why there is none
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Content(byte[] payload, String text) implements KryoSerializable {}

    /** An admin request that changes messages. The reply is the number of messages or gaps. */
    sealed interface Resolve extends MessageCommand {
        ActorRef<Integer> replyTo();
    }

    /**
     * Retries or discards. A node that requires an operator's certificate refuses to discard.
     *
     * @param id that of a {@link MessageStatus.Problem}; empty for all parked messages
     */
    record RetryOrDiscard(Optional<String> id, boolean discards, ActorRef<Integer> replyTo) implements Resolve {}

    /** Discards with the token of an operator's login at the leader. */
    record Discard(Optional<String> id, String token, ActorRef<Integer> replyTo) implements Resolve {
        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "Discard[" + id + "]";
        }
    }

    /**
     * Counts the undelivered messages for a retired type or actor, or removes its high-water marks and as many of them as fit into one log
     * entry. The reply is their number.
     *
     * @param token that of an operator's login at the leader, if it {@code forgets}
     */
    record ForgetPeer(String name, boolean forgets, String token, ActorRef<Integer> replyTo) implements Resolve {
        /** The reply of a group that has neither. */
        public static final int UNKNOWN = -1;

        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "ForgetPeer[" + name + "]";
        }
    }

    /** A read of the names that a group has exchanged messages with. */
    record GetPeers(String erasedId, ActorRef<Peers> replyTo) implements MessageCommand {}

    /** The names, and whether their groups have yet to get {@link EraseCopies} for the entity. */
    record Peers(List<String> names, boolean isErasing) implements KryoSerializable {}

    /** Removes the messages from and to an erased entity of the type {@code name}, and purges the log. The reply is false if it has to be repeated. */
    record EraseCopies(String name, String erasedId, Slices slices, ActorRef<Boolean> replyTo)
            implements MessageCommand {}

    /** Tells the group of an erased entity that all peers have had {@link EraseCopies}. */
    record CopiesErased(String erasedId, ActorRef<Boolean> replyTo) implements MessageCommand {}
}
