package org.uitto.backup;

import static org.uitto.backup.LocationCheck.NOTICE;
import static org.uitto.backup.LocationCheck.PROBLEM;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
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
 * @param problems those of the errors that mean that a node's location is not the cluster's: it is unmounted, emptied, local to one node, or used by
 *     another cluster. They need an operator
 * @param notices the nodes that have a new location while others still have the old one
 */
public record BackupStatus(
        String location,
        Optional<String> node,
        Optional<Instant> lastPoint,
        Duration age,
        Duration interval,
        Instant expiry,
        List<String> errors,
        List<String> omitted,
        List<String> problems,
        List<String> notices) {
    /** Copies the lists. */
    public BackupStatus {
        errors = List.copyOf(errors);
        omitted = List.copyOf(omitted);
        problems = List.copyOf(problems);
        notices = List.copyOf(notices);
    }

    /** Merges the views of several nodes. */
    static Optional<BackupStatus> of(List<Report> reports) {
        Optional<Report> holder = reports.stream().filter(Report::holdsLease).findFirst();
        return newestOf(reports)
                .map(newest -> new BackupStatus(
                        newest.location(),
                        holder.map(Report::node),
                        Optional.of(Instant.ofEpochMilli(newest.pointMillis())).filter(_ -> newest.sequence() > 0),
                        Duration.ofMillis(newest.ageMillis()),
                        Duration.ofMillis(newest.intervalMillis()),
                        Instant.ofEpochMilli(holder.orElse(newest).expiryMillis()),
                        findings(
                                reports,
                                (report, line) -> line.startsWith(PROBLEM)
                                        || (!line.startsWith(NOTICE) && !isOutdated(report, newest))),
                        newest.omitted(),
                        findings(reports, (_, line) -> line.startsWith(PROBLEM)),
                        findings(reports, (_, line) -> line.startsWith(NOTICE))));
    }

    private static boolean isOutdated(Report report, Report newest) {
        return report.sequence() < newest.sequence() && report.location().equals(newest.location());
    }

    private static List<String> findings(List<Report> reports, BiPredicate<Report, String> filter) {
        return reports.stream()
                .flatMap(report -> report.error()
                        .lines()
                        .filter(line -> filter.test(report, line))
                        .map(line -> "node " + report.node() + ": " + line))
                .toList();
    }

    /** Prefers the holder of the lease, because the numbers start again in a new location. */
    static Optional<Report> newestOf(List<Report> reports) {
        return reports.stream()
                .max(Comparator.<Report, Boolean>comparing(report -> report.sequence() > 0 && report.holdsLease())
                        .thenComparingLong(Report::sequence)
                        .thenComparingLong(Report::ageMillis));
    }
}
