package org.uitto.replicated.internal.state;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.uitto.replicated.internal.protocol.ShortestRoundTrip;

/**
 * Decides when a leader passes its new entries to Raft. A round of replication costs the nodes far more than an entry in it. While
 * they are saturated, a few entries therefore wait until the earlier commands are committed, and share a round with the batches of
 * other proxies. A group that is merely distant keeps its pipelining. Not thread-safe.
 *
 * <p>Combining only the batches that are in the mailbox together would gain nothing measurable.
 */
public final class ProposalThrottle {
    /** This many commands are worth a round of their own. */
    static final int FULL_COUNT = 32;

    /** So are commands whose entries have this size. */
    static final int FULL_BYTES = 16 * 1024;

    /** The ratio to the shortest commit time above which the nodes count as saturated. */
    private static final int QUEUED_FACTOR = 2;

    private static final long CLOCK_RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The time at which the new entries should be proposed. */
    public enum Due {
        NOW,

        /** After the messages that the replica has already received, which may add entries. */
        AFTER_MAILBOX,

        /** After the proposed commands are committed. */
        AFTER_COMMIT
    }

    private final LongSupplier clock;
    private final ShortestRoundTrip shortest;

    // The commands that have an entry, but are not yet proposed.
    private int heldCount;
    private long heldBytes;

    /** The number of commands that are proposed, but not yet committed. */
    private int inFlightCount;

    /** The number of commits that complete the proposal that is being timed; 0 if none is. */
    private int timedCount;

    private long timedSinceNanos;
    private boolean wasQueued;

    /** @param clock milliseconds; a jump affects only the size of the proposals */
    ProposalThrottle(LongSupplier clock) {
        this.clock = clock;
        this.shortest = new ShortestRoundTrip(nowNanos());
    }

    Due due() {
        if (!wasQueued || heldCount == 0 || heldCount >= FULL_COUNT || heldBytes >= FULL_BYTES) {
            return Due.NOW;
        }
        return inFlightCount > 0 ? Due.AFTER_COMMIT : Due.AFTER_MAILBOX;
    }

    /** Records that the entry of a command was written. */
    void onAdded(int lengthBytes) {
        heldCount++;
        heldBytes += lengthBytes;
    }

    /** Records that all entries were passed to Raft. */
    void onProposed() {
        inFlightCount += heldCount;
        if (timedCount == 0 && heldCount > 0) {
            timedCount = inFlightCount;
            timedSinceNanos = nowNanos();
        }
        heldCount = 0;
        heldBytes = 0;
    }

    /** Records that the oldest proposed command was committed. */
    void onCommitted() {
        inFlightCount--;
        if (timedCount > 0 && --timedCount == 0) {
            long nowNanos = nowNanos();
            wasQueued = (nowNanos - timedSinceNanos - CLOCK_RESOLUTION_NANOS) / QUEUED_FACTOR
                    > shortest.record(timedSinceNanos, nowNanos);
        }
    }

    private long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clock.getAsLong());
    }
}
