package org.uitto.backup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.platform.Platform;

/** The callers that wait for a restore point that starts after their request. They share points. Thread-safe. */
final class PointRequests {
    /** Limits the number of points that requests cause. */
    private static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final Platform platform;
    private final List<Consumer<Report>> waiting = new ArrayList<>();
    private final List<Consumer<Report>> copying = new ArrayList<>();
    private final List<Consumer<Report>> uploading = new ArrayList<>();
    private long earliestNanos;

    /** False for the first point after a failure or a change of the lease, because an earlier upload with its number may still arrive and supersede it. */
    private boolean followsOwnPoint;

    PointRequests(Platform platform) {
        this.platform = platform;
        this.earliestNanos = platform.nanoTime();
    }

    synchronized void add(Consumer<Report> replyTo) {
        waiting.add(replyTo);
    }

    /** Returns whether a point should be made now, even if its interval has not passed. */
    synchronized boolean isDue() {
        return !(waiting.isEmpty() && copying.isEmpty()) && platform.nanoTime() - earliestNanos >= 0;
    }

    synchronized void onCopyStarted() {
        if (followsOwnPoint) {
            copying.addAll(waiting);
            waiting.clear();
        }
    }

    synchronized void onUploadStarted() {
        uploading.addAll(copying);
        copying.clear();
        earliestNanos = platform.nanoTime() + MIN_INTERVAL_NANOS;
    }

    synchronized void onStored(Report report) {
        followsOwnPoint = true;
        reply(uploading, report);
    }

    /** Replies to all callers with a report that has an error. */
    synchronized void onFailure(Report report) {
        followsOwnPoint = false;
        List.of(uploading, copying, waiting).forEach(callers -> reply(callers, report));
    }

    private static void reply(List<Consumer<Report>> callers, Report report) {
        callers.forEach(caller -> caller.accept(report));
        callers.clear();
    }
}
