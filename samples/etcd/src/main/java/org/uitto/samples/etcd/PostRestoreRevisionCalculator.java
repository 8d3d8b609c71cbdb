package org.uitto.samples.etcd;

import org.uitto.log.Lineage;

/**
 * Computes the revision at which a store continues after a restore or a recovery. It must exceed every revision of the lost histories,
 * including those of an earlier restore of the same backup, which no remaining log records. It is therefore the time of the restore in
 * microseconds: no store makes a million revisions per second, and the number stays below 2<sup>53</sup> for JSON clients.
 */
final class PostRestoreRevisionCalculator {
    /** The largest value of {@code uitto-etcd.min-revision}. */
    static final long MAX_CONFIGURED = 1L << 52;

    /** The distance to the previous floor if the clock is behind it. */
    private static final long FALLBACK_STEP = 1_000_000_000;

    private PostRestoreRevisionCalculator() {}

    /** Returns the lowest revision that the current history may serve; {@code configured} if there was no restore or recovery. */
    static long of(long configured, Lineage lineage) {
        long floor = configured;
        for (Lineage.History history : lineage.histories()) {
            if (history.startedAtMillis() != 0) {
                long micros = history.startedAtMillis() * 1000;
                floor = micros > floor ? micros : floor + FALLBACK_STEP;
            }
        }
        return floor;
    }
}
