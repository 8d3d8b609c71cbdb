package org.uitto.replicated.internal.protocol;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.TransferReply;
import org.uitto.role.internal.StateMachineNotification;

/** The messages of the actor that runs a replicated behavior on one node. */
public sealed interface ReplicaInput extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    /** A message for the leader. A replica that no longer leads ignores it. */
    sealed interface ForLeader extends ReplicaInput {}

    /**
     * Asks the leader to open a session, in which the proxy's commands are deduplicated. The reply is
     * {@link ProxyInput.SessionOpened}, or {@link ProxyInput.LeaderInfo} if this node is not the leader.
     */
    record OpenSession(ActorRef<ProxyInput> proxy) implements ReplicaInput {}

    /**
     * Consecutive commands of one proxy.
     *
     * @param proxy receives the results
     */
    record CommandBatch(ActorRef<ProxyInput> proxy, BatchHeader header, CommandPayload payload)
            implements ReplicaInput {}

    /**
     * The header of a command batch.
     *
     * @param session the proxy's session
     * @param term the term of the intended leader; a delayed batch must not be handled by a later leader
     * @param attempt the sequence number of this batch
     * @param firstNumber the sequence number of the first command; the others follow consecutively
     * @param firstUnanswered the lowest sequence number that still awaits a reply; at most {@code firstNumber}
     * @param isRetry whether any of the commands may have been handled before
     * @param acceptsChunks whether the proxy accepts chunked replies
     * @param acknowledges whether the proxy answers a {@link ProxyInput.RequestAcknowledgement}; implies {@code acceptsChunks}
     * @param mark the last {@link ProxyInput.Fenced#mark} of this term, or 0. The asks with an idempotency key were still waiting when it arrived
     */
    record BatchHeader(
            long session,
            long term,
            long attempt,
            long firstNumber,
            long firstUnanswered,
            boolean isRetry,
            boolean acceptsChunks,
            boolean acknowledges,
            long mark) {
        /** The mark of a batch without idempotency keys, and of every batch before protocol version 8. */
        public static final long NO_MARK = -1;

        /** The maximum distance from a proxy's oldest pending command to its newest. Replicas keep this many replies. */
        public static final int MAX_AHEAD = 1 << 16;

        /** Creates the header of a 0.1 proxy, which does not support chunking. */
        public BatchHeader(
                long session, long term, long attempt, long firstNumber, long firstUnanswered, boolean isRetry) {
            this(session, term, attempt, firstNumber, firstUnanswered, isRetry, false, false, NO_MARK);
        }
    }

    /**
     * Reports that the proxy of {@code session} has delivered the replies to all commands below {@code firstUnanswered}.
     *
     * @param later the commands after that whose replies it has delivered too, by their distance from it; never changed
     */
    record Acknowledgement(long session, long firstUnanswered, BitSet later) implements ForLeader {
        public boolean covers(long number) {
            return number < firstUnanswered
                    || (number - firstUnanswered < later.length() && later.get((int) (number - firstUnanswered)));
        }
    }

    /** Reports that the messages of the first {@code stepCount} side effects of {@code term} have reached {@code address}. Local only. */
    record Flushed(long term, Address address, long stepCount) implements ForLeader {}

    /** Repeats the requests for acknowledgements and flushes. The leader of {@code term} sends it to itself. */
    record CheckDeliveries(long term) implements ForLeader {}

    /** Proposes the entries that have waited for the earlier messages in the mailbox. The leader sends it to itself. */
    record FlushProposals() implements ForLeader {}

    /** Frees the results that idle sessions hold. The leader of {@code term} sends it to itself. */
    record FreeIdleSessions(long term) implements ForLeader {}

    /**
     * Asks the leader for a read index that covers every write acknowledged so far. The reply is
     * {@link ProxyInput.ReadIndexReply}, or {@link ProxyInput.LeaderInfo} if this node is not the leader.
     *
     * @param ticket echoed in the reply
     */
    record GetReadIndex(ActorRef<ProxyInput> proxy, long ticket) implements ReplicaInput {}

    /** Asks a follower for the read index. Unless it is a quorum with the leader of {@code term}, it passes the request to {@code leader}. Local only. */
    record GetReadIndexAsFollower(GetReadIndex request, long term, ActorRef<ReplicaInput> leader)
            implements ReplicaInput {}

    /**
     * Consecutive reads of one proxy, for any replica.
     *
     * @param proxy receives the results
     * @param attempt the sequence number of this batch
     * @param firstNumber the sequence number of the first read; the others follow consecutively
     * @param minIndex the index that the replica must have applied before it replies; {@link #BY_LEASE} if it must be
     *     the leader
     * @param acceptsChunks whether the proxy accepts chunked replies
     * @param wasRefused whether all are queries of views that another replica cannot serve
     */
    record ReadBatch(
            ActorRef<ProxyInput> proxy,
            long attempt,
            long firstNumber,
            long minIndex,
            CommandPayload payload,
            boolean acceptsChunks,
            boolean wasRefused)
            implements ReplicaInput {
        /**
         * Stands for the leader's applied index at the time that its lease, or else a quorum, confirms its leadership.
         */
        public static final long BY_LEASE = Long.MAX_VALUE;

        public ReadBatch withMinIndex(long newMinIndex) {
            return new ReadBatch(proxy, attempt, firstNumber, newMinIndex, payload, acceptsChunks, wasRefused);
        }
    }

    /** Delivers the state at index 0 of a group that inherits it from another, before or after its own store has opened it. Local only. */
    record StateInherited(Object state, boolean isOpened) implements ReplicaInput {}

    /** Reminds a replica that it may still lack its inherited state. It sends this to itself. */
    record CheckInheritedState() implements ReplicaInput {}

    /** The commands of a batch, as objects or serialized. */
    sealed interface CommandPayload {
        /** Returns the number of commands; at least 1. */
        int count();
    }

    /** Commands that stay in this process, with their trace contexts. */
    record LocalCommands(List<Object> commands, CommandTraceContexts contexts) implements CommandPayload {
        public LocalCommands {
            commands = List.copyOf(commands);
        }

        /** Creates a payload without trace contexts. */
        public LocalCommands(List<Object> commands) {
            this(commands, CommandTraceContexts.NONE);
        }

        @Override
        public int count() {
            return commands.size();
        }
    }

    /**
     * Commands for another node.
     *
     * @param count the number of commands; at least 1
     * @param bytes the commands as serialized by {@code ValueCodec}, followed by the {@link CommandTraceContexts} and the
     *     schemas of their classes
     */
    record SerializedCommands(int count, ByteString bytes) implements CommandPayload {}

    /** Requests the current leader. The replica replies immediately, and once more after the next leader change. */
    record GetLeader(ActorRef<ProxyInput> replyTo) implements ReplicaInput {}

    /**
     * Requests the status of this replica.
     *
     * @param withDigest whether to include a checksum of the state, which takes as long as serializing all of it
     * @param wantsFields whether the reply is a {@link TaggedStatus}; only for a node that supports protocol version 4
     */
    record GetReplicaStatus(ActorRef<ReplicaStatus> replyTo, boolean withDigest, boolean wantsFields)
            implements ReplicaInput {
        /** Creates a request that every release answers. */
        public GetReplicaStatus(ActorRef<ReplicaStatus> replyTo, boolean withDigest) {
            this(replyTo, withDigest, false);
        }

        /** Requests the status including the checksum. */
        public GetReplicaStatus(ActorRef<ReplicaStatus> replyTo) {
            this(replyTo, true);
        }

        public static GetReplicaStatus tagged(ActorRef<TaggedStatus> replyTo, boolean withDigest) {
            return new GetReplicaStatus(replyTo.unsafeUpcast(), withDigest, true);
        }

        public void reply(ReplicaStatus status) {
            replyTo.unsafeUpcast().tell(wantsFields ? new TaggedStatus(status) : status);
        }
    }

    /**
     * Requests the reason why this replica's state must not be copied to others; the reply is empty if it may be. Local
     * only.
     */
    record GetStateError(ActorRef<String> replyTo) implements ReplicaInput {}

    /**
     * Makes this node transfer leadership, if it is the leader.
     *
     * @param target the new leader; empty for the node that can take over soonest
     */
    record RequestTransfer(Optional<NodeId> target, ActorRef<TransferOutcome> replyTo) implements ReplicaInput {}

    /** Makes this node start a membership change, if it is the leader. */
    record ChangeMembers(MembershipChange change, ActorRef<MembershipOutcome> replyTo) implements ReplicaInput {}

    /** Makes this replica take a snapshot now, even if none is due. */
    record TakeSnapshot(ActorRef<SnapshotOutcome> replyTo) implements ReplicaInput {}

    /** Stops this replica and keeps its data. Local only. */
    record StopReplica() implements ReplicaInput {}

    /** Raft's reply to the transfer request of {@code replyTo}. Local only. */
    record FromTransfer(ActorRef<TransferOutcome> replyTo, TransferReply reply) implements ReplicaInput {}

    /** A notice from Raft. Local only. */
    record FromRaft(StateMachineNotification notice) implements ReplicaInput {}

    /** Raft's status of this node in the group. Local only. */
    record FromRaftStatus(GroupStatus status) implements ReplicaInput {}

    /** The requested state checksum has been computed. Local only. */
    record StateDigested(ReplicaStatus status, List<GetReplicaStatus> requests) implements ReplicaInput {
        public void tell() {
            requests.forEach(request -> request.reply(status));
        }
    }

    /**
     * A snapshot is ready to be written to disk. Local only.
     *
     * @param failure null unless serialization failed
     */
    record SnapshotPrepared(@Nullable Throwable failure) implements ReplicaInput {}

    /** Triggers the next step of a {@link ClockCorrection}. The replica sends it to itself. */
    record ContinueClockCorrection() implements ForLeader {}

    /** Makes the replica act on the memory limit of its node. Local only. */
    record CheckMemory() implements ReplicaInput {}

    /**
     * A follower's notice to its leader that it has reached its memory limit, or is below it again.
     *
     * @param limit the limit of the node, in words; empty if the node is below it
     * @param isCritical whether its heap is nearly exhausted
     * @param isDisk whether the limit is the minimum free space of its disk store
     */
    record MemoryReport(String node, Optional<String> limit, boolean isCritical, boolean isDisk)
            implements ReplicaInput {}

    /** A task of the state machine, for the thread of the replica. Local only. */
    record RunTask(Runnable task) implements ReplicaInput {}

    /** A timer of the behavior has fired. The replica sends it to itself. */
    record TimerFired(Object key) implements ForLeader {}

    /**
     * Requests committed events. The reply is a page of events as soon as there are any; a page that starts later if
     * this replica has nothing older; an empty page if nothing is committed for a while; or a {@code StatusReply} with an
     * error, which {@link EventPageWithSender#of} throws.
     *
     * @param firstIndex the first log index to read
     * @param wantsOrigin whether {@code replyTo} also accepts a {@link EventPageWithSender}
     */
    record GetEvents(long firstIndex, ActorRef<EventPage> replyTo, boolean wantsOrigin, VersionRequest versions)
            implements ReplicaInput {
        /** Asks for a plain page, as Uitto 0.2 does. */
        public GetEvents(long firstIndex, ActorRef<EventPage> replyTo) {
            this(firstIndex, replyTo, false, VersionRequest.NONE);
        }
    }

    /** Like {@link GetEvents} with its origin, but the page omits the events of other entities. Needs protocol version 4. */
    record GetEntityEvents(long firstIndex, String entityId, ActorRef<EventPage> replyTo, VersionRequest versions)
            implements ReplicaInput {
        /** Throws an {@link IllegalArgumentException} if the index is invalid. */
        public GetEntityEvents {
            if (firstIndex < 1) {
                throw new IllegalArgumentException(
                        "Cannot read events from log index " + firstIndex + ": the first index is 1");
            }
        }

        public GetEvents unfiltered() {
            return new GetEvents(firstIndex, replyTo, true, versions);
        }
    }

    /**
     * Like {@link GetEvents} with its origin, for one part of a shared log. The page is as that of a group of its own. Needs protocol version 7.
     *
     * @param entityId unless it is empty, the page may omit the events of other entities
     */
    record GetPartEvents(
            String part, long firstIndex, String entityId, ActorRef<EventPage> replyTo, VersionRequest versions)
            implements ReplicaInput {}

    /**
     * Requests how far this replica is with an erasure.
     *
     * @param entityId empty for the latest erasure of any entity
     */
    record GetErasure(String entityId, ActorRef<ErasureProgress> replyTo) implements ReplicaInput {}

    /** A message of the state comparison between replicas. */
    record Comparison(StateComparisonMessage message) implements ReplicaInput {}
}
