package org.uitto.core;

import java.util.ArrayList;
import java.util.List;

/**
 * What a leader knows of one follower's log (paper Figure 2, nextIndex and matchIndex), and what is under way to it.
 *
 * @param matchIndex the last index known to be durable there and equal to the leader's; never decreases
 * @param nextIndex the next to send; always greater than {@code matchIndex}
 * @param mode how freely to send
 * @param inFlight what was sent and not yet answered, oldest first
 * @param heardAtNanos when the follower last answered in this term, on the leader's monotonic clock
 * @param roundAnswered the newest round of heartbeats that it answered
 * @param trust how far its word goes
 * @param steadySinceNanos since when it has acknowledged what it was sent without being asked again, on the leader's monotonic clock;
 *     without meaning unless it is replicated to
 */
public record Progress(
        long matchIndex,
        long nextIndex,
        Mode mode,
        List<InFlight> inFlight,
        long heardAtNanos,
        long roundAnswered,
        Trust trust,
        long steadySinceNanos) {
    /** How far a follower's word goes. */
    public enum Trust {
        /** It counts. */
        COUNTS,
        /** It counts; but the follower has started anew, and may turn out to have lost what it acknowledged. */
        RESTARTED,
        /** It does not: the follower says itself that it is a newcomer. */
        NEWCOMER,
        /** It does not: the follower has lost what it acknowledged, and does not know it. */
        FORGETFUL
    }

    /** How freely entries are sent. */
    public enum Mode {
        /** Looks for where the logs agree, one message at a time. */
        PROBE,
        /** Knows where the logs agree: sends ahead, as far as the window reaches. */
        REPLICATE
    }

    /**
     * One AppendEntries under way.
     *
     * @param lastIndex the last index that an acceptance would prove
     * @param sentAtNanos on the leader's monotonic clock
     */
    public record InFlight(long lastIndex, long lengthBytes, long sentAtNanos) {}

    public Progress {
        inFlight = List.copyOf(inFlight);
        if (matchIndex < 0 || nextIndex <= matchIndex) {
            throw new IllegalStateException(
                    "nextIndex " + nextIndex + " must be greater than matchIndex " + matchIndex);
        }
    }

    /** One that has just begun to be steady, if it is. */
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

    /** Nothing known but that the follower may have everything before {@code nextIndex}. */
    static Progress probing(long nextIndex, long nowNanos) {
        return new Progress(0, nextIndex, Mode.PROBE, List.of(), nowNanos, 0, Trust.COUNTS);
    }

    /** Whether what it has and what it answers counts. */
    public boolean counts() {
        return trust == Trust.COUNTS || trust == Trust.RESTARTED;
    }

    /** After the follower has started anew: what it says counts as before, until it turns out what it has lost. */
    Progress restarted() {
        return trust == Trust.COUNTS ? trust(Trust.RESTARTED) : this;
    }

    /** After the follower has acknowledged something as one whose word counts. A forgetful one does so until it shows another storage. */
    Progress acknowledged() {
        return trust == Trust.FORGETFUL || trust == Trust.COUNTS ? this : trust(Trust.COUNTS);
    }

    /** From now on with this standing. */
    Progress trust(Trust newTrust) {
        return new Progress(
                matchIndex, nextIndex, mode, inFlight, heardAtNanos, roundAnswered, newTrust, steadySinceNanos);
    }

    /** Whether there is anything to send up to {@code lastIndex}, or to ask: after its start a follower shows that it has what it had. */
    boolean hasQuestion(long lastIndex) {
        return nextIndex <= lastIndex || trust == Trust.RESTARTED;
    }

    /** Whether another message may be sent, going by {@code limits}. */
    boolean hasRoom(ProtocolLimits limits) {
        if (inFlight.isEmpty()) {
            return true;
        }
        return mode == Mode.REPLICATE
                && inFlight.size() < limits.maxInFlightMessages()
                && inFlight.stream().mapToLong(InFlight::lengthBytes).sum() < limits.maxInFlightBytes();
    }

    /** Whether what is under way has gone unanswered for too long. */
    boolean isOverdue(ProtocolLimits limits, long nowNanos) {
        return !inFlight.isEmpty() && nowNanos - inFlight.get(0).sentAtNanos() >= limits.resendNanos();
    }

    /** Whether it has acknowledged for so long, and in time, what it was sent. */
    boolean hasBeenSteadyFor(long durationNanos, ProtocolLimits limits, long nowNanos) {
        return mode == Mode.REPLICATE && !isOverdue(limits, nowNanos) && nowNanos - steadySinceNanos >= durationNanos;
    }

    /** After sending up to {@code lastIndex}. */
    Progress sent(long lastIndex, long lengthBytes, long nowNanos) {
        List<InFlight> more = new ArrayList<>(inFlight);
        more.add(new InFlight(lastIndex, lengthBytes, nowNanos));
        long next = mode == Mode.REPLICATE ? lastIndex + 1 : nextIndex;
        return new Progress(matchIndex, next, mode, more, heardAtNanos, roundAnswered, trust, steadySinceNanos);
    }

    /** After the follower has proved that it holds everything up to {@code index}. */
    Progress matched(long index) {
        long match = Math.max(matchIndex, index);
        List<InFlight> unanswered = new ArrayList<>(inFlight);
        unanswered.removeIf(sent -> sent.lastIndex() <= match);
        long next = Math.max(nextIndex, match + 1);
        long steadySince = mode == Mode.REPLICATE ? steadySinceNanos : heardAtNanos;
        return new Progress(match, next, Mode.REPLICATE, unanswered, heardAtNanos, roundAnswered, trust, steadySince);
    }

    /** What is under way to the follower is taken for lost: the next message goes on behind what is known to match, or asks again. */
    Progress resent() {
        return probeFrom(mode == Mode.PROBE ? nextIndex : matchIndex + 1);
    }

    /** Looks again for where the logs agree, from {@code nextIndex} down, but never below what is known to match. */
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

    /** After a sign of life. */
    public Progress heardAt(long nowNanos) {
        return new Progress(matchIndex, nextIndex, mode, inFlight, nowNanos, roundAnswered, trust, steadySinceNanos);
    }

    /** After the answer to the heartbeat of {@code round}. */
    Progress answered(long round) {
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
