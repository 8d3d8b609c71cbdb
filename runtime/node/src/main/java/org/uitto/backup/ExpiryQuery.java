package org.uitto.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.census.Retry;
import org.uitto.platform.Platform;

/** Finds the time by which the data that some groups have purged leaves the backup location. That needs a new copy of each, because a last copy never expires. */
final class ExpiryQuery {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final BackupCluster cluster;
    private final Set<String> groups;
    private final Duration timeout;
    private volatile String reason = "That point is not stored yet.";
    private volatile boolean hasBackups;

    ExpiryQuery(ActorSystem<?> system, BackupCluster cluster, Set<String> groups, Duration timeout) {
        this.system = system;
        this.cluster = cluster;
        this.groups = Set.copyOf(groups);
        this.timeout = timeout;
    }

    /** Implements {@link Backups#awaitExpiry}. */
    CompletionStage<Optional<Instant>> run() {
        long endNanos = Platform.of(system).nanoTime() + timeout.toNanos();
        return new Retry(PAUSE, timeout.minus(PAUSE))
                .until(system, () -> attempt(endNanos), expiry -> true)
                .exceptionallyCompose(failure -> failedFuture(new TimeoutException(
                        "It is not yet known when the data leaves the backups. That needs a new restore point with "
                                + groups.stream().sorted().toList() + ", so keep these groups running. " + reason)));
    }

    private CompletionStage<Optional<Instant>> attempt(long endNanos) {
        List<String> contacts = cluster.contacts();
        List<CompletionStage<Optional<Report>>> asked = contacts.stream()
                .map(contact -> cluster.report(contact, RestorePointWriter.REQUEST_TIMEOUT))
                .toList();
        return StageResults.all(asked.stream()
                        .map(reply -> reply.exceptionally(noReply -> Optional.empty()))
                        .toList())
                .thenCompose(reports -> {
                    Optional<BackupStatus> status = BackupStatus.of(
                            reports.stream().flatMap(Optional::stream).toList());
                    if (status.isEmpty() && !hasBackups) { // Backups are off only if all nodes confirm it.
                        return StageResults.all(asked)
                                .thenApply(all -> Optional.<Instant>empty())
                                .exceptionallyCompose(noReply -> retry("A node does not respond. See \"status\"."));
                    }
                    hasBackups = true;
                    List<String> errors = status.map(BackupStatus::errors).orElse(List.of());
                    Optional<String> holder = IntStream.range(0, contacts.size())
                            .filter(at ->
                                    reports.get(at).filter(Report::holdsLease).isPresent())
                            .mapToObj(contacts::get)
                            .findFirst();
                    reason = !errors.isEmpty()
                            ? "Backups fail on " + String.join(" ", errors)
                            : holder.isEmpty()
                                    ? "No node makes backups at the moment."
                                    : "That point is not stored yet.";
                    Duration remaining = Duration.ofNanos(Math.max(
                            PAUSE.toNanos(), endNanos - Platform.of(system).nanoTime()));
                    return holder.isEmpty()
                            ? retry(reason)
                            : cluster.requestPoint(holder.get(), remaining).thenCompose(this::expiryIn);
                });
    }

    private CompletionStage<Optional<Instant>> expiryIn(Optional<Report> reply) {
        if (reply.isEmpty()) {
            return retry("The node that makes the backups runs release 0.5. Update it.");
        }
        Report report = reply.get();
        if (!report.error().isEmpty()) {
            return retry("Backups fail on node " + report.node() + ": " + report.error());
        }
        List<String> omitted =
                report.omitted().stream().filter(groups::contains).toList();
        return omitted.isEmpty()
                ? completedFuture(Optional.of(Instant.ofEpochMilli(report.expiryMillis())))
                : retry(omitted + " could not be copied. See \"status\".");
    }

    private CompletionStage<Optional<Instant>> retry(String problem) {
        reason = problem;
        return failedFuture(new IllegalStateException(problem));
    }
}
