package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;

/** The messages of a proxy other than the user's commands. */
public sealed interface ProxyInput extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    /** A message from a replica. */
    sealed interface FromReplica extends ProxyInput {}

    /**
     * The results of some commands, in any order.
     *
     * @param appliedIndex an index that covers the events of these commands
     */
    record CommandResults(List<CommandResult> results, long appliedIndex) implements FromReplica {
        public CommandResults {
            results = List.copyOf(results);
        }
    }

    /**
     * The leader, as known to one replica.
     *
     * @param term the latest term that the replica knows
     * @param contact the address of the leader of that term; empty if the replica knows of none
     * @param members the addresses of the group's members, as known to the replica
     * @param acceptsChunks whether the group accepts chunked commands
     * @param lineage the lineage of the replica's log, which may be {@link Lineage#UNKNOWN}; empty if the replica or
     *     the proxy runs Uitto 0.1 or 0.2
     * @param keyVersion the protocol version of the group, which decides how idempotency keys are sent; 0 if it is below 8
     */
    record LeaderInfo(
            long term,
            Optional<String> contact,
            List<String> members,
            boolean acceptsChunks,
            Optional<Lineage> lineage,
            int keyVersion)
            implements FromReplica {
        public LeaderInfo {
            members = List.copyOf(members);
        }

        /** Creates one for a group below protocol version 5. */
        public LeaderInfo(
                long term,
                Optional<String> contact,
                List<String> members,
                boolean acceptsChunks,
                Optional<Lineage> lineage) {
            this(term, contact, members, acceptsChunks, lineage, 0);
        }

        /** Creates one for a group without chunking. */
        public LeaderInfo(long term, Optional<String> contact, List<String> members) {
            this(term, contact, members, false, Optional.empty());
        }
    }

    /**
     * Consecutive commands of a stream. Local only.
     *
     * @param firstTicket the stream's number for the first command; the others follow consecutively
     * @param stream receives the result of each command
     */
    record StreamedCommands(List<Object> commands, long firstTicket, ActorRef<StreamedCommandResults> stream)
            implements ProxyInput {
        public StreamedCommands {
            commands = List.copyOf(commands);
        }
    }

    /** Requests a token that covers the replies to all commands and reads of this proxy. Local only. */
    record GetToken(ActorRef<ReadToken> replyTo) implements ProxyInput {}

    /** Like {@link GetToken}, but never asks the leader. Local only. */
    record GetLocalToken(ActorRef<LocalToken> replyTo) implements ProxyInput {}

    /**
     * A token that covers the replies that have passed through a proxy.
     *
     * @param directCount grows whenever a reply may have bypassed the proxy
     */
    record LocalToken(ReadToken token, long directCount) implements NoSerializationVerificationNeeded {}

    /** Triggers sending the waiting commands. The proxy sends it to itself. */
    enum Flush implements ProxyInput {
        INSTANCE
    }

    /** Triggers the check for retries and timeouts. The proxy sends it to itself. */
    enum Tick implements ProxyInput {
        INSTANCE
    }

    /**
     * The results of some reads, in any order.
     *
     * @param appliedIndex an index that covers everything that the reads have seen
     * @param lineage the lineage of the entries that they have seen; unknown if the replica or the proxy runs Uitto 0.1
     *     or 0.2
     */
    record ReadResults(List<CommandResult> results, long appliedIndex, Lineage lineage) implements FromReplica {
        public ReadResults {
            results = List.copyOf(results);
        }
    }

    /**
     * The read index: it covers every write that was acknowledged before the request with this ticket (thesis §6.4).
     *
     * @param ticket as in {@link ReplicaInput.GetReadIndex}
     */
    record ReadIndexReply(long ticket, long index) implements FromReplica {}

    /** Makes the proxy query the leader and the members, even if it has nothing to send. */
    enum RefreshMembers implements ProxyInput {
        INSTANCE
    }

    /** Triggers the decision whether to move to a later history. The proxy sends it to itself. */
    enum GracePeriodOver implements ProxyInput {
        INSTANCE
    }

    /** The proxy's group is a part of the shared log whose group is {@code log}. */
    record Aliased(GroupId log) implements FromReplica {}

    /**
     * The requested session is open.
     *
     * @param hasKeyOwners whether the group has protocol version 9
     */
    record SessionOpened(long session, boolean hasKeyOwners) implements FromReplica {
        public SessionOpened(long session) {
            this(session, false);
        }
    }

    /** The commands of this attempt were not handled, because their session has expired or never existed. */
    record SessionUnknown(long attempt) implements FromReplica {}

    /**
     * Asks for a {@link ReplicaInput.Acknowledgement} now, and after each progress until command {@code number} is complete.
     *
     * @param term the term of the leader that asks
     * @param holdsEffects whether side effects wait for it
     */
    record RequestAcknowledgement(long term, long session, long number, boolean holdsEffects) implements FromReplica {}

    /** The result of one command. */
    sealed interface CommandResult {
        /**
         * Marks a result that is valid for every attempt, because it is committed.
         */
        long ANY_ATTEMPT = 0;

        /** Returns the command's sequence number. */
        long number();

        /**
         * Returns the attempt that this result is for, or {@link #ANY_ATTEMPT}. An attempt without an effect implies
         * nothing about the others.
         */
        long attempt();

        /**
         * Creates the result of a committed command.
         *
         * @param reply the reply as serialized by {@code ValueCodec}; empty if there is none
         */
        static CommandResult ofCommitted(long number, byte[] reply) {
            return reply.length == 0
                    ? new Done(number, ANY_ATTEMPT)
                    : new Replied(number, ANY_ATTEMPT, ByteString.fromArrayUnsafe(reply));
        }
    }

    /**
     * The command was handled and has a reply.
     *
     * @param value the reply as serialized by {@code ValueCodec}
     */
    record Replied(long number, long attempt, ByteString value) implements CommandResult {}

    /** The command was handled and has a reply, which is not serialized. Local only. */
    record RepliedLocally(long number, long attempt, Object reply) implements CommandResult {}

    /** The command was handled and has no reply for the proxy to deliver. */
    record Done(long number, long attempt) implements CommandResult {}

    /** The command may have been handled, but its reply is no longer stored. */
    record ReplyLost(long number, long attempt) implements CommandResult {}

    /**
     * The command was not handled, because another one with its idempotency key has arrived since the mark of its batch. The proxy
     * sends it again with {@code mark}, if its caller is still waiting. Needs protocol version 8.
     */
    record Fenced(long number, long attempt, long mark) implements CommandResult {}

    /** The call waits for the disk store, so the proxy may send further batches. Its result follows. Needs protocol version 8. */
    record Delayed(long number, long attempt) implements CommandResult {}

    /** The command was not handled, or its outcome is unknown. */
    record Failed(long number, long attempt, Failure failure, String message, ErrorCode code) implements CommandResult {
        /** Creates a failure without a particular cause. */
        public Failed(long number, long attempt, Failure failure, String message) {
            this(number, attempt, failure, message, failure == Failure.REJECTED ? ErrorCode.OTHER : ErrorCode.NONE);
        }
    }

    /** The meaning of a failure for the command; see {@link ReplicationException}. A new cause gets an {@link ErrorCode}, not a constant here. */
    enum Failure {
        /** Not handled, because this node is not the leader. */
        NOT_LEADER,
        /** Not handled, because too many commands are pending. */
        OVERLOADED,
        /** Rejected. Neither this attempt nor an earlier one will ever take effect. */
        REJECTED,
        /**
         * Handled, but leadership was lost before the commit was confirmed. The next leader can determine the outcome.
         */
        LEADERSHIP_LOST
    }
}
