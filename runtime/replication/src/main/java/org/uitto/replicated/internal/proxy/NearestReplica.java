package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.uitto.log.Lineage;

/**
 * Chooses the replica for a proxy's reads: the local one or, after a timeout, the next in rotation. It returns to the
 * local one after a delay, which doubles while that one stays slow. Not thread-safe.
 */
final class NearestReplica {
    private static final long MIN_ABSENCE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_ABSENCE_NANOS = Duration.ofSeconds(16).toNanos();

    private final ReplicaLocator locator;

    /** The number of replicas that were left since the last return. */
    private int leftCount;

    private long leftAtNanos;

    /** How long it stays away from the local replica; 0 before the first timeout. */
    private long absenceNanos;

    NearestReplica(ReplicaLocator locator) {
        this.locator = locator;
    }

    String contact() {
        List<String> all = new ArrayList<>(locator.contacts());
        locator.own().ifPresent(own -> {
            all.remove(own);
            all.addFirst(own);
        });
        return all.get(leftCount % all.size());
    }

    /** Continues with the next replica, because a read at {@link #contact} is overdue. */
    void leave(long nowNanos) {
        if (leftCount++ == 0) {
            boolean isStillSlow = absenceNanos > 0 && nowNanos - leftAtNanos < 2 * absenceNanos;
            absenceNanos = isStillSlow ? Math.min(2 * absenceNanos, MAX_ABSENCE_NANOS) : MIN_ABSENCE_NANOS;
            leftAtNanos = nowNanos;
        }
    }

    /** A node without a running replica stays away, because each attempt would delay some reads. */
    void returnIfDue(long nowNanos) {
        if (leftCount > 0
                && nowNanos - leftAtNanos >= absenceNanos
                && locator.localHistory() != Lineage.NO_ID
                && locator.localHistory() != ReplicaLocator.LOADING
                && locator.own().isPresent()) {
            reset();
        }
    }

    void reset() {
        leftCount = 0;
    }
}
