package org.uitto.lease;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The commands that lease keepers send to the registry. */
@AlwaysAdmitted
sealed interface LeaseCommand extends KryoSerializable {
    /** Returns the name of the lease. */
    String lease();

    /**
     * Acquires the lease. The reply is {@link LeaseReply.Held} or {@link LeaseReply.Taken}.
     *
     * @param timeout how long the lease lasts without a renewal
     */
    record Acquire(String lease, LeaseOwner claim, Duration timeout, ActorRef<LeaseReply> replyTo)
            implements LeaseCommand {}

    /** Renews the lease. The reply is {@link LeaseReply.Held} or {@link LeaseReply.NotHeld}. */
    record Renew(String lease, LeaseOwner claim, ActorRef<LeaseReply> replyTo) implements LeaseCommand {}

    /** Requests a fencing token. The reply is {@link LeaseReply.Fenced} or {@link LeaseReply.NotHeld}. */
    record Fence(String lease, LeaseOwner claim, ActorRef<LeaseReply> replyTo) implements LeaseCommand {}

    /**
     * Renews the requester's leases of a {@link LeaseSet} and asks for its share. The reply is {@link LeaseReply.Share}.
     * It persists nothing, so only the leader has to know this command.
     *
     * @param lease the name of the set
     * @param held the numbers of the leases to renew
     * @param isLeaving whether the requester wants no share
     */
    record RenewShare(
            String lease,
            int size,
            LeaseOwner claim,
            Duration timeout,
            List<Integer> held,
            boolean isLeaving,
            ActorRef<LeaseReply> replyTo)
            implements LeaseCommand {}

    /** Releases the lease if this or an earlier attempt holds it. The reply is {@link LeaseReply.NotHeld}. */
    record Release(String lease, LeaseOwner claim, ActorRef<LeaseReply> replyTo) implements LeaseCommand {}

    /** Asks who holds the leases whose names start with {@code lease}. The reply is {@link LeaseReply.Owners}. It persists nothing. */
    record GetOwners(String lease, ActorRef<LeaseReply> replyTo) implements LeaseCommand {}
}
