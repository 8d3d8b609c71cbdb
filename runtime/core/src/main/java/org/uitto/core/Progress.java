package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The leader's replication state for one follower (paper Figure 2, nextIndex and matchIndex), including the messages in
 * flight.
 *
 * @param matchIndex the last index known to be durable on the follower and to match the leader's log; never decreases
 * @param nextIndex the next index to send; always greater than {@code matchIndex}
 * @param mode whether the leader probes or pipelines
 * @param inFlight the unacknowledged messages, oldest first
 * @param heardAtNanos when the follower last replied in this term, on the leader's monotonic clock
 * @param roundAnswered the newest heartbeat round that it has replied to
 * @param trust its voting status
 * @param steadySinceNanos since when it has acknowledged every message without a resend, on the leader's monotonic
 *     clock; meaningful only in {@link Mode#REPLICATE}
 */
@InternalApi
public record Progress(
        long matchIndex,
        long nextIndex,
        Mode mode,
        List<InFlight> inFlight,
        long heardAtNanos,
        long roundAnswered,
        Trust trust,
        long steadySinceNanos) {
    /** The voting status of a follower: whether its replies count toward a quorum. */
    public enum Trust {
        /** Its replies count. */
        COUNTS,
        /** Its replies count, but it has restarted and may turn out to have lost acknowledged entries. */
        RESTARTED,
        /** Its replies do not count: it reports that it is rejoining. */
        NEWCOMER,
        /** Its replies do not count: it has lost acknowledged entries and does not know it. */
        FORGETFUL
    }

    /** The flow control mode of replication. */
    public enum Mode {
        /** Searches for the last matching entry, one message at a time. */
        PROBE,
        /** Pipelines entries up to the in-flight limits, because the last matching entry is known. */
        REPLICATE
    }

    /**
     * An AppendEntries in flight.
     *
     * @param lastIndex the last index that an acceptance would prove
     * @param sentAtNanos on the leader's monotonic clock
     */
    public record InFlight(long lastIndex, long lengthBytes, long sentAtNanos) {}

    public Progress {
        inFlight = List.copyOf(inFlight);
        if (matchIndex < 0 || nextIndex <= matchIndex) {
            throw new IllegalStateException("Invalid follower progress: nextIndex " + nextIndex
                    + " must be greater than matchIndex " + matchIndex);
        }
    }

    /** Creates a progress whose steady period starts at {@code heardAtNanos}. */
    public Progress(
            long matchIndex,
            long nextIndex,
            Mode mode,
            List<InFlight> inFlight,
            long heardAtNanos,
            long roundAnswered,
            Trust trust) {
        this(matchIndex, nextIndex, mode, inFlight, heardAtNanos, roundAnswered, trust, heardAtNanos);
    }

    /** Returns the progress of a follower with an unknown log, to be probed at {@code nextIndex}. */
    static Progress probing(long nextIndex, long nowNanos) {
        return new Progress(0, nextIndex, Mode.PROBE, List.of(), nowNanos, 0, Trust.COUNTS);
    }

    /** Returns whether the follower's log and replies count toward a quorum. */
    public boolean counts() {
        return trust == Trust.COUNTS || trust == Trust.RESTARTED;
    }

    /** Returns the progress after a restart of the follower: its replies count until a data loss is detected. */
    Progress restarted() {
        return trust == Trust.COUNTS ? trust(Trust.RESTARTED) : this;
    }

    /**
     * Returns the progress after an acknowledgement as a regular member. A follower that has lost data remains excluded
     * until it reports a new storage id.
     */
    Progress acknowledged() {
        return trust == Trust.FORGETFUL || trust == Trust.COUNTS ? this : trust(Trust.COUNTS);
    }

    Progress trust(Trust newTrust) {
        return new Progress(
                matchIndex, nextIndex, mode, inFlight, heardAtNanos, roundAnswered, newTrust, steadySinceNanos);
    }

    /**
     * Returns whether there are entries to send up to {@code lastIndex}, or a restarted follower must be probed for
     * data loss.
     */
    boolean needsAppend(long lastIndex) {
        return nextIndex <= lastIndex || trust == Trust.RESTARTED;
    }

    /** Returns whether {@code limits} allow another message in flight. */
    boolean hasCapacity(ProtocolLimits limits) {
        if (inFlight.isEmpty()) {
            return true;
        }
        return mode == Mode.REPLICATE
                && inFlight.size() < limits.maxInFlightMessages()
                && inFlight.stream().mapToLong(InFlight::lengthBytes).sum() < limits.maxInFlightBytes();
    }

    /** Returns whether the oldest message in flight has timed out. */
    boolean isOverdue(ProtocolLimits limits, long nowNanos) {
        return !inFlight.isEmpty() && nowNanos - inFlight.getFirst().sentAtNanos() >= limits.resendNanos();
    }

    /** Returns whether the follower has acknowledged every message in time for {@code durationNanos}. */
    boolean hasBeenSteadyFor(long durationNanos, ProtocolLimits limits, long nowNanos) {
        return mode == Mode.REPLICATE && !isOverdue(limits, nowNanos) && nowNanos - steadySinceNanos >= durationNanos;
    }

    /** Returns the progress after sending entries up to {@code lastIndex}. */
    Progress sent(long lastIndex, long lengthBytes, long nowNanos) {
        List<InFlight> more = new ArrayList<>(inFlight);
        more.add(new InFlight(lastIndex, lengthBytes, nowNanos));
        long next = mode == Mode.REPLICATE ? lastIndex + 1 : nextIndex;
        return new Progress(matchIndex, next, mode, more, heardAtNanos, roundAnswered, trust, steadySinceNanos);
    }

    /** Returns the progress after the follower has acknowledged all entries up to {@code index}. */
    Progress matched(long index) {
        long match = Math.max(matchIndex, index);
        List<InFlight> unacknowledged = new ArrayList<>(inFlight);
        unacknowledged.removeIf(sent -> sent.lastIndex() <= match);
        long next = Math.max(nextIndex, match + 1);
        long steadySince = mode == Mode.REPLICATE ? steadySinceNanos : heardAtNanos;
        return new Progress(
                match, next, Mode.REPLICATE, unacknowledged, heardAtNanos, roundAnswered, trust, steadySince);
    }

    /**
     * Treats the messages in flight as lost: the next message resumes after {@code matchIndex}, or repeats the probe.
     */
    Progress resetForResend() {
        return probeFrom(mode == Mode.PROBE ? nextIndex : matchIndex + 1);
    }

    /** Restarts probing at {@code newNextIndex}, but never at or below {@code matchIndex}. */
    Progress probeFrom(long newNextIndex) {
        return new Progress(
                matchIndex,
                Math.max(matchIndex + 1, newNextIndex),
                Mode.PROBE,
                List.of(),
                heardAtNanos,
                roundAnswered,
                trust,
                steadySinceNanos);
    }

    /** Returns the progress after any reply from the follower. */
    public Progress heardAt(long nowNanos) {
        return new Progress(matchIndex, nextIndex, mode, inFlight, nowNanos, roundAnswered, trust, steadySinceNanos);
    }

    /** Returns the progress after the reply to the heartbeat of {@code round}. */
    Progress withRoundAcknowledged(long round) {
        return new Progress(
                matchIndex,
                nextIndex,
                mode,
                inFlight,
                heardAtNanos,
                Math.max(roundAnswered, round),
                trust,
                steadySinceNanos);
    }
}
