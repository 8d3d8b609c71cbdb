package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.platform.Platform;

/** Deletes each full backup with its increments once all of them have expired, but never the last intact one. Blocks its thread. */
final class PointExpiry {
    /** A larger difference between the time of day and the monotonic clock is a step of the former. */
    private static final Duration MAX_DRIFT = Duration.ofMinutes(1);

    /** While backups succeed, at least this many chains are within the retention. */
    private static final int MIN_UNVERIFIED_CHAINS = 4;

    private final Platform platform;
    private final BackupHost host;
    private final BackupSettings settings;
    private final PointReader reader;

    /** The time since which this node has seen no step of its clock. */
    private Instant steadySince;

    private Instant lastTime;
    private long lastNanos;
    private long dueNanos;

    PointExpiry(Platform platform, BackupHost host, BackupSettings settings, PointReader reader) {
        this.platform = platform;
        this.host = host;
        this.settings = settings;
        this.reader = reader;
        this.steadySince = host.now();
        this.lastTime = steadySince;
        this.lastNanos = platform.nanoTime();
        this.dueNanos = lastNanos;
    }

    /** Lists the location only if a chain may have expired since the last time, or if {@code hasNewChain}. */
    void deleteExpired(boolean hasNewChain) throws IOException {
        Instant now = readClock();
        if (!hasNewChain && dueNanos - lastNanos > 0) {
            return;
        }
        List<List<RestorePoint>> chains = reader.chains();
        List<Duration> ages = agesOf(chains, now);
        List<List<RestorePoint>> expired = new ArrayList<>();
        Duration wait = settings.fullInterval();
        for (int at = 0; at < chains.size() - 1; at++) {
            Duration left = settings.retention().minus(ages.get(at));
            if (left.compareTo(Duration.ZERO) <= 0) {
                expired.add(chains.get(at));
            } else {
                wait = Collections.min(List.of(wait, left));
            }
        }
        // Reading a full backup delays the next upload, so it is done only when few remain.
        long remaining = chains.stream()
                .filter(chain -> chain.getFirst().isFull() && !expired.contains(chain))
                .count();
        long keptSequence =
                expired.isEmpty() || remaining >= MIN_UNVERIFIED_CHAINS ? Long.MAX_VALUE : lastIntactFullBackup(chains);
        for (List<RestorePoint> chain : expired) {
            for (int at = chain.size() - 1; at >= 0 && chain.get(at).fullSequence() < keptSequence; at--) {
                reader.store().delete(chain.get(at).name()); // The newest first, so that the rest stays restorable.
                reader.onProgress().run();
            }
        }
        dueNanos = lastNanos + wait.toNanos();
        reader.store().deleteIncomplete(now.minus(settings.fullInterval()));
    }

    private Instant readClock() {
        Instant now = host.now();
        long nanos = platform.nanoTime();
        if (Duration.between(lastTime.plusNanos(nanos - lastNanos), now).abs().compareTo(MAX_DRIFT) > 0) {
            steadySince = now;
        }
        lastTime = now;
        lastNanos = nanos;
        return now;
    }

    /** Returns the age of each chain's last point: the sum of the times between the later points, but not more than the clock shows. */
    private List<Duration> agesOf(List<List<RestorePoint>> chains, Instant now) {
        Deque<Duration> ages = new ArrayDeque<>();
        Duration sum = Duration.ZERO;
        Instant later = now;
        for (int number = chains.size() - 1; number >= 0; number--) {
            List<RestorePoint> chain = chains.get(number);
            for (int at = chain.size() - 1; at >= 0; at--) {
                Instant time = chain.get(at).time();
                sum = sum.plus(elapsed(time, later, now));
                later = time;
                if (at == chain.size() - 1) {
                    ages.addFirst(time.isAfter(now) ? sum : Collections.min(List.of(sum, Duration.between(time, now))));
                }
            }
        }
        return List.copyOf(ages);
    }

    /** A long gap is an outage or a step of a clock. It counts as far as this node has observed it, or if other nodes confirm the time. */
    private Duration elapsed(Instant from, Instant to, Instant now) {
        Duration gap = Duration.between(from, to);
        if (gap.abs().compareTo(settings.fullInterval().plus(settings.interval())) <= 0) {
            return gap;
        }
        Instant start = host.isClockConfirmed() || from.isAfter(steadySince) ? from : steadySince;
        return to.isAfter(start) && !to.isAfter(now) ? Duration.between(start, to) : Duration.ZERO;
    }

    /** Returns the number of the newest full backup that can be restored; 0 if there is none.  */
    private long lastIntactFullBackup(List<List<RestorePoint>> chains) throws IOException {
        for (int at = chains.size() - 1; at >= 0; at--) {
            RestorePoint first = chains.get(at).getFirst();
            if (first.isFull() && isIntact(first)) {
                return first.sequence();
            }
        }
        return 0;
    }

    private boolean isIntact(RestorePoint point) throws IOException {
        try {
            reader.contentsOf(point);
            return true;
        } catch (UnusableBackupException _) {
            return false;
        }
    }
}
