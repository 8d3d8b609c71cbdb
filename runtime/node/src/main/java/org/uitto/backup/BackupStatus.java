package org.uitto.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.uitto.backup.internal.BackupStatusMessage.Report;

/**
 * The state of a cluster's continuous backups.
 *
 * @param node the node that makes them; empty if none does
 * @param lastPoint the time of the newest restore point; empty if none is known
 * @param age the time since then or, without a point, since the nodes were started
 * @param interval the configured time between restore points
 * @param expiry the time by which every backup that has been started so far is deleted, provided that backups keep succeeding. Later backups
 *     can repeat a group's last copy, so for an erased entity use {@code EntityErasure.awaitBackupExpiry}
 * @param errors why the attempts since the last point have failed, each with its node
 * @param omitted the groups that the newest point could not copy, as when no node runs them. Their last copies do not expire until they run
 *     again or are retired
 */
public record BackupStatus(
        String location,
        Optional<String> node,
        Optional<Instant> lastPoint,
        Duration age,
        Duration interval,
        Instant expiry,
        List<String> errors,
        List<String> omitted) {
    /** Copies the lists. */
    public BackupStatus {
        errors = List.copyOf(errors);
        omitted = List.copyOf(omitted);
    }

    /** Merges the views of several nodes. */
    static Optional<BackupStatus> of(List<Report> reports) {
        Optional<Report> holder = reports.stream().filter(Report::holdsLease).findFirst();
        return newestOf(reports)
                .map(newest -> new BackupStatus(
                        newest.location(),
                        holder.map(Report::node),
                        Optional.of(Instant.ofEpochMilli(newest.pointMillis())).filter(any -> newest.sequence() > 0),
                        Duration.ofMillis(newest.ageMillis()),
                        Duration.ofMillis(newest.intervalMillis()),
                        Instant.ofEpochMilli(holder.orElse(newest).expiryMillis()),
                        reports.stream()
                                .filter(report -> !report.error().isEmpty() && report.sequence() >= newest.sequence())
                                .map(report -> "node " + report.node() + ": " + report.error())
                                .toList(),
                        newest.omitted()));
    }

    /** Prefers the holder of the lease, because the numbers start again in a location that was emptied. */
    static Optional<Report> newestOf(List<Report> reports) {
        return reports.stream()
                .max(Comparator.<Report, Boolean>comparing(report -> report.sequence() > 0 && report.holdsLease())
                        .thenComparingLong(Report::sequence)
                        .thenComparingLong(Report::ageMillis));
    }
}
