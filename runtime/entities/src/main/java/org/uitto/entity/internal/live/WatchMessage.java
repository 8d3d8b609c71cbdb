package org.uitto.entity.internal.live;

import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.ReplicaLocals;

/** The messages of live queries, and their parts. They need protocol version 9. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public sealed interface WatchMessage extends KryoSerializable {
    /** The most ids of queries in one message. */
    int MAX_QUERIES = 4_000;

    /** The process that watches. A request may have only one reference of its own, that for its reply. */
    record Caller(ActorRef<Notice> ref) implements WatchMessage {}

    /**
     * The results of these queries may be outdated, and their read sets are removed.
     *
     * @param number its place among the notices of its session, from 1
     */
    record Notice(long session, long number, long[] queries) implements WatchMessage {}

    /**
     * Accompanies a result. The session has its read set, or sends a notice.
     *
     * @param index the log index of its moment
     * @param runNanos how long the procedure has run
     * @param usesTime whether it has read the clock, whose changes cause no notice
     */
    record Receipt(String log, long session, long index, long runNanos, boolean usesTime) implements WatchMessage {}

    /** Replaces a result. */
    enum Refusal implements WatchMessage {
        /** The procedure has a read that only the replica's thread can serve. */
        NEEDS_REPLICA,

        /** A held state cannot serve the procedure. A run on the replica's thread can, or reports the cause. */
        HELD_READ_FAILED,

        /** An erasure or a snapshot has released a held state. */
        RELEASED,

        /** The replica takes no new queries, because its heap is full. */
        HEAP_FULL
    }

    /**
     * A linearizable read that keeps a session alive. Its reply shows that the replica is up to date.
     *
     * @param ended the queries that have lost their last subscriber
     * @param queryCount the number of the caller's other queries
     */
    record Check(Caller caller, long[] ended, int queryCount, ActorRef<Checked> replyTo)
            implements WatchMessage, ReplicaLocals.Read {
        @Override
        public Checked serve(ReplicaLocals replica) {
            return WatchSessions.of(replica).check(this);
        }
    }

    /** A read at the leader, which then sends its commits to the followers at once. Their notices would otherwise wait for a heartbeat. */
    record AnnounceCommits(ActorRef<Done> replyTo) implements WatchMessage, ReplicaLocals.Read {
        /** Longer than the interval of the checks, each of which is followed by this request. */
        private static final Duration DURATION = Duration.ofSeconds(3);

        @Override
        public Done serve(ReplicaLocals replica) {
            replica.announceCommits.accept(DURATION);
            return Done.getInstance();
        }
    }

    /** The reply to a {@link Check}. */
    record Checked(long session, long noticeCount) implements WatchMessage {}
}
