package org.uitto.replicated.internal.protocol;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.uitto.kryo.KryoSerializable;

/**
 * The reply to {@link ReplicaInput.GetErasure}.
 *
 * @param appliedIndex the index of the last entry that the replica has applied
 * @param erasureIndex the index of the erasure in question, among those entries; 0 if there is none
 * @param purgedIndex the index up to which, inclusive, erasures have left no data on the replica's disk
 * @param activity the current step of the replica's purge, or why it has failed
 */
public record ErasureProgress(long appliedIndex, long erasureIndex, long purgedIndex, String activity)
        implements KryoSerializable, DeadLetterSuppression {
    private static final String PAUSE = " s, so that purges take at most 5 % of its time";

    /** Returns the activity of a replica that pauses between two purges. */
    public static String pauseOf(long seconds) {
        return "waiting for further erasures for up to " + seconds + PAUSE;
    }

    /** Returns whether an activity is a result of {@link #pauseOf}. */
    public static boolean isPause(String activity) {
        return activity.endsWith(PAUSE);
    }
}
