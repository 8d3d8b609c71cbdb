package org.uitto.backup;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.LocationCheck.Point;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupHost.Lease;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.BackupStatusMessage;
import org.uitto.backup.internal.BackupStatusMessage.GetReport;
import org.uitto.backup.internal.BackupStatusMessage.Report;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.log.GroupIdentity;
import org.uitto.platform.Platform;

/** Makes continuous backups while this node holds their lease. It has threads of its own, so a slow location delays nothing else. */
final class BackupAgent {
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration LOAD_POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(15);

    /** Limits the wait for the thread, because a request to a bucket may ignore the interrupt. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

    /** After this many failures in a row another node tries, which may be able to reach the location. */
    private static final int MAX_FAILURES = 3;

    /** After a failed upload, the cluster gets this many times as long as the backup took before it is repeated. */
    private static final int IDLE_FACTOR = 4;

    /** Without progress for five intervals, within these limits, the node gives up the lease. */
    private static final Duration MIN_STALL = Duration.ofMinutes(1);

    private static final Duration MAX_STALL = Duration.ofMinutes(5);

    private static final String NO_LEASE = "It no longer holds the lease for backups.";

    private final ActorSystem<?> system;
    private final Platform platform;
    private final BackupHost host;
    private final BackupSettings settings;
    private final Supplier<CompletionStage<List<Report>>> reports;
    private final RestorePointWriter writer;
    private final PointUploader uploader;
    private final PointRequests requests;
    private final LocationCheck location;
    private final ObjectStore store;
    private final ProgressWatch progress;
    private final Duration stallLimit;
    private final Instant startedAt;
    private final long pollNanos;
    private final Thread thread = new Thread(this::run, "uitto-backups");

    private volatile Optional<Lease> lease = Optional.empty();
    private volatile boolean isStopped;

    /** The report with the newest point, unless this node has made that. */
    private volatile Optional<Report> learned = Optional.empty();

    private volatile String error = "";
    private int failureCount;
    private long dueNanos;
    private long copyNanos;
    private long learnAtNanos;

    /**
     * @param uploads runs one blocking task at a time
     * @param reports asks all nodes
     */
    BackupAgent(BackupSetup setup, Executor uploads, Supplier<CompletionStage<List<Report>>> reports) {
        this.system = setup.system();
        this.platform = setup.platform();
        this.host = setup.host();
        this.settings = setup.settings();
        this.store = setup.store();
        this.reports = reports;
        this.progress = new ProgressWatch(platform);
        this.uploader = new PointUploader(setup, uploads);
        this.requests = new PointRequests(platform);
        this.location = new LocationCheck(setup);
        this.writer = new RestorePointWriter(setup, progress, uploader, requests, location, this::onStored);
        this.stallLimit = Collections.max(List.of(
                MIN_STALL,
                Collections.min(List.of(MAX_STALL, settings.interval().multipliedBy(5)))));
        this.startedAt = host.now();
        this.pollNanos = Math.min(settings.interval().toNanos(), MAX_POLL_INTERVAL.toNanos());
        this.learnAtNanos = platform.nanoTime();
    }

    /** Starts the threads, which end with the actor system. */
    static void start(BackupSetup setup, Supplier<CompletionStage<List<Report>>> reports) {
        ExecutorService uploads = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("uitto-backup-uploads").factory());
        new BackupAgent(setup, uploads, reports).start(uploads);
    }

    private void start(ExecutorService uploads) {
        spawn(BackupStatusMessage.ACTOR, request -> request.replyTo().tell(report()));
        spawn(BackupStatusMessage.POINT_ACTOR, request -> requestPoint(request.replyTo()::tell));
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "uitto-stop-backups", () -> {
                    stop(uploads);
                    lease.ifPresent(Lease::release);
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        system.classicSystem().registerOnTermination(() -> stopAndWait(uploads));
        watchProgress();
        thread.setDaemon(true);
        thread.start();
    }

    private void spawn(String name, Consumer<GetReport> handler) {
        host.spawn(
                Behaviors.receive(GetReport.class)
                        .onAnyMessage(request -> {
                            handler.accept(request);
                            return Behaviors.same();
                        })
                        .build(),
                name);
    }

    /** Implements {@link BackupStatusMessage#POINT_ACTOR}. */
    void requestPoint(Consumer<Report> replyTo) {
        requests.add(replyTo);
    }

    /** Gives up the lease if a thread is blocked, as by a network file system. The lease is renewed by an actor, which would never stop. */
    Cancellable watchProgress() {
        Duration period = stallLimit.dividedBy(10);
        return system.scheduler()
                .scheduleWithFixedDelay(
                        period,
                        period,
                        () -> {
                            if (holdsLease() && isStalled()) {
                                report("There was no progress for " + stallLimit.toSeconds()
                                        + " s, so this node gives up the lease. Check its connection to the location.");
                                lease.ifPresent(Lease::release);
                            }
                        },
                        system.executionContext());
    }

    private boolean isStalled() {
        return progress.isStalled(stallLimit) || uploader.isStalled(stallLimit);
    }

    private void stop(ExecutorService uploads) {
        isStopped = true;
        uploads.shutdownNow();
        thread.interrupt();
    }

    /** The caller may delete or reuse the node's folders once the system has terminated. */
    private void stopAndWait(ExecutorService uploads) {
        stop(uploads);
        try {
            thread.join(STOP_TIMEOUT.toMillis());
            uploads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    Report report() {
        String problems = Stream.concat(location.findings().stream(), Stream.of(error))
                .filter(line -> !line.isEmpty())
                .distinct()
                .collect(Collectors.joining("\n"));
        return report(problems, learned.map(Report::omitted).orElse(writer.omitted()));
    }

    private Report report(String problem, List<String> omitted) {
        Optional<RestorePoint> own = writer.newest();
        Optional<Report> other = learned;
        Optional<Point> point = other.map(Point::of)
                .or(() -> own.map(made -> new Point(settings.location(), made.sequence(), made.time())))
                .or(location::newest);
        long pointMillis = point.map(Point::time).orElse(startedAt).toEpochMilli();
        Instant now = host.now();
        return new Report(
                host.node(),
                holdsLease(),
                settings.location(),
                settings.interval().toMillis(),
                point.map(Point::sequence).orElse(0L),
                pointMillis,
                Math.max(0, now.toEpochMilli() - pointMillis),
                settings.expiryOf(writer.fullTime().filter(_ -> holdsLease()).orElse(now))
                        .toEpochMilli(),
                problem,
                omitted);
    }

    private boolean holdsLease() {
        return !isStopped && lease.filter(Lease::isHeld).isPresent();
    }

    private void run() {
        try (store) {
            while (!isStopped) {
                long sleepNanos = step();
                for (long endNanos = platform.nanoTime() + sleepNanos;
                        !isStopped && endNanos - platform.nanoTime() > 0; ) {
                    platform.sleep(Duration.ofNanos(endNanos - platform.nanoTime()));
                }
            }
        } finally {
            lease.ifPresent(Lease::release); // After a fatal error, another node takes over.
        }
    }

    /** Does what is due, and returns the nanoseconds until the next step. */
    long step() {
        progress.advance();
        try {
            return tryStep();
        } catch (IOException | RuntimeException | LinkageError e) {
            return onFailure(e);
        } finally {
            progress.stop();
        }
    }

    private long tryStep() throws IOException {
        if (lease.isEmpty()) {
            writer.deleteLocalFiles();
            lease = host.openLease();
            return pollNanos;
        }
        if (!location.load()) {
            return Math.min(pollNanos, LOAD_POLL_INTERVAL.toNanos());
        }
        learn();
        boolean isUploading = !writer.awaitUpload(Duration.ZERO);
        Optional<GroupIdentity> identity = host.identity();
        if (identity.isEmpty() || !holdsLease()) {
            writer.onLeaseLost();
            requests.onFailure(report(NO_LEASE, List.of()));
            location.run();
            location.confirmedHolder()
                    .filter(holder -> !holder.node().equals(host.node()))
                    .ifPresent(this::onLearned);
            if (holdsLease()) {
                lease.get().release();
                return 2 * pollNanos;
            } else if (isUploading || isStalled() || location.missesNewest()) {
                return pollNanos;
            }
            // Also without an identity, because a single node adopts it only with the next entry.
            boolean isAcquired = platform.join(lease.get().acquire().exceptionally(_ -> false));
            dueNanos = platform.nanoTime();
            return isAcquired ? 0 : pollNanos;
        }
        if (requests.isDue()) {
            dueNanos = platform.nanoTime();
        }
        long remainingNanos = dueNanos - platform.nanoTime();
        if (remainingNanos > 0 && !writer.followsLogs()) {
            return Math.min(remainingNanos, pollNanos);
        }
        if (location.newest().isEmpty()) { // Only the other nodes can tell a new node whether the location is new too.
            location.onReports(platform.join(reports.get()));
        }
        dueNanos = writer.write(identity.get(), dueNanos, this::holdsLease, nanos -> copyNanos = nanos)
                + settings.interval().toNanos();
        return 0;
    }

    private void onStored(List<String> omittedBefore) {
        learned = Optional.empty();
        copyNanos = 0;
        failureCount = 0;
        String problem = uploader.error();
        if (!problem.isEmpty()) {
            report(problem);
        } else if (!error.isEmpty()) {
            error = "";
            system.log().info("Backups to {} have resumed.", settings.location());
        }
        requests.onStored(report(
                holdsLease() ? error : NO_LEASE,
                Stream.concat(omittedBefore.stream(), writer.omitted().stream())
                        .distinct()
                        .toList()));
    }

    private void learn() {
        if (platform.nanoTime() - learnAtNanos < 0) {
            return;
        }
        learnAtNanos = platform.nanoTime() + settings.interval().toNanos() / 4;
        reports.get().thenAccept(all -> {
            location.onReports(all);
            BackupStatus.newestOf(all.stream()
                            .filter(report -> report.location().equals(settings.location()))
                            .toList())
                    .filter(newest -> !holdsLease() && newest.sequence() != report().sequence())
                    .ifPresent(this::onLearned);
        });
    }

    private void onLearned(Report newest) {
        learned = Optional.of(newest);
        error = "";
    }

    private long onFailure(Throwable failure) {
        if (isStopped) {
            return 0;
        }
        if (location.missesNewest()) {
            error = ""; // The check of the location reports the cause.
        } else if (!uploader.isStalled(stallLimit)) {
            report(describe(failure));
        }
        requests.onFailure(report(describe(failure), List.of()));
        if (holdsLease() && writer.ownsLocation()) {
            uploader.startExpiry(); // The location may be full.
        }
        long delayNanos =
                Math.max(Math.min(settings.interval().toNanos(), MAX_RETRY_DELAY.toNanos()), IDLE_FACTOR * copyNanos);
        copyNanos = 0;
        dueNanos = platform.nanoTime();
        if (++failureCount > MAX_FAILURES || location.missesNewest()) {
            failureCount = 0;
            lease.ifPresent(Lease::release);
            return 2 * pollNanos;
        }
        return delayNanos;
    }

    static String describe(Throwable failure) {
        boolean hasOwnMessage = failure instanceof IOException && !(failure instanceof FileSystemException);
        return hasOwnMessage
                        && failure.getMessage() != null
                        && !failure.getMessage().isEmpty()
                ? failure.getMessage()
                : failure.toString();
    }

    private void report(String problem) {
        if (!problem.equals(error)) {
            system.log()
                    .warn(
                            "Backup to {} failed: {} See UittoBackupStale in docs/operate/runbook.md.",
                            settings.location(),
                            problem);
        }
        error = problem;
    }
}
