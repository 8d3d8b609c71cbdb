package org.uitto.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.Retry;
import org.uitto.platform.Platform;

/** Finds the time by which the data that some groups have purged leaves the backup location. That needs a new copy of each, because a last copy never expires. */
final class ExpiryQuery {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration HOLDER_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final String NOT_STORED = "That point is not stored yet.";
    private static final String NO_HOLDER = "No node makes backups at the moment.";
    private static final String NO_REPLY = "A node does not respond. See \"status\".";

    private final ActorSystem<?> system;
    private final BackupCluster cluster;
    private final Set<String> groups;
    private final Duration timeout;
    private final long endNanos;

    /** The request in flight, by the address of the lease's holder. */
    private final Map<String, CompletableFuture<Optional<Report>>> requests = new ConcurrentHashMap<>();

    private volatile String reason = NOT_STORED;
    private volatile boolean knowsMembers;
    private volatile boolean hasBackups;

    ExpiryQuery(ActorSystem<?> system, BackupCluster cluster, Set<String> groups, Duration timeout) {
        this.system = system;
        this.cluster = cluster;
        this.groups = Set.copyOf(groups);
        this.timeout = timeout;
        this.endNanos = Platform.of(system).nanoTime() + timeout.toNanos();
    }

    /** Implements {@link Backups#awaitExpiry}. */
    CompletionStage<Optional<Instant>> run() {
        return new Retry(PAUSE, timeout.minus(PAUSE))
                .until(system, this::attempt, _ -> true)
                .exceptionallyCompose(_ -> failedFuture(new TimeoutException(
                        "It is not yet known when the data leaves the backups. That needs a new restore point with "
                                + groups.stream().sorted().toList() + ", so keep these groups running. " + reason)));
    }

    private Duration remaining() {
        return Duration.ofNanos(
                Math.max(PAUSE.toNanos(), endNanos - Platform.of(system).nanoTime()));
    }

    /** Leaves time for the next step if a node does not respond. */
    private Duration stepTimeout() {
        return Collections.min(
                List.of(RestorePointWriter.REQUEST_TIMEOUT, remaining().dividedBy(2)));
    }

    private CompletionStage<Optional<Instant>> attempt() {
        List<String> contacts = cluster.contacts();
        List<CompletionStage<Optional<Report>>> asked = contacts.stream()
                .map(contact -> cluster.report(contact, stepTimeout()))
                .toList();
        return StageResults.all(asked.stream()
                        .map(reply -> reply.exceptionally(_ -> Optional.empty()))
                        .toList())
                .thenCompose(reports -> {
                    Optional<BackupStatus> status = BackupStatus.of(
                            reports.stream().flatMap(Optional::stream).toList());
                    Optional<String> holder = IntStream.range(0, contacts.size())
                            .filter(at ->
                                    reports.get(at).filter(Report::holdsLease).isPresent())
                            .mapToObj(contacts::get)
                            .findFirst();
                    if (holder.isEmpty() && !knowsMembers) { // A client may know only its contact points.
                        return cluster.census(contacts, Set.of(), CensusScope.STARTED, stepTimeout())
                                .thenCompose(census -> {
                                    knowsMembers = !census.responsive().isEmpty();
                                    return knowsMembers ? attempt() : retry(NO_REPLY);
                                });
                    } else if (status.isEmpty() && !hasBackups) { // Backups are off only if all nodes confirm it.
                        return StageResults.all(asked)
                                .thenApply(_ -> Optional.<Instant>empty())
                                .exceptionallyCompose(_ -> retry(NO_REPLY));
                    }
                    hasBackups = true;
                    List<String> errors = status.map(BackupStatus::errors).orElse(List.of());
                    if (!errors.isEmpty()) {
                        reason = "Backups fail on " + String.join(" ", errors);
                    } else if (holder.isEmpty()) {
                        reason = NO_HOLDER;
                    } else if (reason.equals(NO_HOLDER) || reason.equals(NO_REPLY)) {
                        reason = NOT_STORED;
                    }
                    requests.keySet().retainAll(holder.stream().toList());
                    return holder.isEmpty() ? retry(reason) : awaitPoint(holder.get());
                });
    }

    /** Waits only briefly, because the holder may crash. The next attempt continues with the same request if it has not. */
    private CompletionStage<Optional<Instant>> awaitPoint(String holder) {
        CompletableFuture<Optional<Report>> request = requests.computeIfAbsent(
                holder, contact -> cluster.requestPoint(contact, remaining()).toCompletableFuture());
        CompletableFuture<Boolean> hasEnded = request.handle((_, _) -> true);
        Duration wait =
                remaining().compareTo(HOLDER_CHECK_INTERVAL.multipliedBy(2)) < 0 ? remaining() : HOLDER_CHECK_INTERVAL;
        system.scheduler().scheduleOnce(wait, () -> hasEnded.complete(false), system.executionContext());
        return hasEnded.thenCompose(isEnded -> {
            if (!isEnded) {
                return retry(reason);
            }
            requests.clear();
            return request.thenCompose(this::expiryIn);
        });
    }

    private CompletionStage<Optional<Instant>> expiryIn(Optional<Report> reply) {
        if (reply.isEmpty()) {
            return retry("The node that makes the backups is starting.");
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
