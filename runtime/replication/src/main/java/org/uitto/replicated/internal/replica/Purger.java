package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.failure.internal.Backoff;
import org.uitto.history.RewritableHistory.PurgeMark;
import org.uitto.journal.JournalScrubber;
import org.uitto.log.store.LogStore;
import org.uitto.platform.Platform;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.events.EventFeed;
import org.uitto.replicated.internal.events.HistoryPurge;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.StoredLog;

/**
 * Removes the data of erased entities from one replica's disk. A purge serves all erasures that were applied when it started.
 * Each step leaves valid data and can be repeated, so a failed step is retried, and after a crash the purge starts over. Only
 * its completion is stored.
 */
final class Purger extends AbstractBehavior<Purger.Input> {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(200), Duration.ofSeconds(30));
    private static final Duration REPETITION_TIMEOUT = Duration.ofSeconds(5);
    private static final String REPETITION = "repetition";

    private static final String CORRUPT_LOG =
            "its journal still has a corrupt log, which it has abandoned. Stop the node,"
                    + " delete its data and start it again";

    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /**
     * The replica has applied an erasure, or restored a snapshot with one. Only a shared log has {@code unread} ones.
     *
     * @param dueIndex the {@link org.uitto.replicated.internal.state.PurgeIndex}
     * @param defers whether later erasures wait until the leader logs a purge
     */
    record Erased(Erasures erasures, long dueIndex, boolean defers, List<UnreadErasures.Range> unread)
            implements Input {}

    /** Completes the reply to a {@link ReplicaInput.GetErasure}. In a shared log it concerns one {@code part}, or all if that is empty. */
    record Report(String part, long appliedIndex, long erasureIndex, ActorRef<ErasureProgress> replyTo)
            implements Input {}

    private record Task(Runnable step) implements Input {}

    /** Two ways to send {@code LogCommand.RepeatPurge} to the replica's group. */
    record Requests(Runnable always, Runnable ifLeading) {}

    /** The actors of the replica, and its requests for purges. */
    record Parts(
            ActorRef<ReplicaInput> replica,
            ActorRef<RaftInput> raft,
            ActorRef<EventFeed.Input> feed,
            Requests requests) {}

    /** A step of a purge. Its result is a task for this actor, which runs before the next step. */
    private record Step(String activity, Supplier<CompletionStage<Runnable>> start) {}

    private final TimerScheduler<Input> timers;
    private final Parts parts;
    private final Platform platform;
    private final Duration delay;
    private final PurgePacer pacer;

    private Erasures erasures = Erasures.NONE;
    private boolean defers;

    /** The index of the latest erasure that is not deferred. */
    private long erasedIndex;

    /** The index of the latest erasure that a purge has been started for. */
    private long targetIndex;

    private long purgedIndex;

    /** The index in the stored mark. It stays before the unread erasures, so that a restart cannot lose them. */
    private long markIndex;

    private List<UnreadErasures.Range> unread = List.of();

    /** The target of the last purge that has run since the start. */
    private long completedIndex;

    private long snapshotIndex;
    private long storage;
    private boolean hasCorruptLog;
    private boolean isBusy = true;
    private long workNanos;
    private String activity = "";
    private CompletableFuture<SnapshotOutcome> snapshot = new CompletableFuture<>();

    private Purger(ActorContext<Input> context, TimerScheduler<Input> timers, Parts parts) {
        super(context);
        context.setLoggerName(Purger.class);
        this.timers = timers;
        this.parts = parts;
        this.platform = Platform.of(context.getSystem());
        this.delay = context.getSystem().settings().config().getDuration("uitto.erasure.delay");
        this.pacer = new PurgePacer(delay);
        run(
                List.of(
                        step("opening the log", () -> ask(parts.raft(), RaftInput.GetStoredLog::new), this::onLog),
                        step(
                                "opening the event history",
                                () -> ask(parts.feed(), HistoryPurge.GetMark::new),
                                this::onMark)),
                BACKOFF.first());
    }

    static Behavior<Input> create(Parts parts) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Purger(context, timers, parts)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Erased.class, erased -> {
                    erasures = erased.erasures();
                    erasedIndex = erased.dueIndex();
                    defers = erased.defers();
                    unread = erased.unread();
                    scheduleIfDue();
                    return this;
                })
                .onMessage(Report.class, report -> {
                    report.replyTo().tell(progress(report));
                    return this;
                })
                .onMessage(Task.class, task -> {
                    task.step().run();
                    return this;
                })
                .build();
    }

    private ErasureProgress progress(Report report) {
        Optional<UnreadErasures.Range> range = unpurged()
                .filter(each -> (report.part().isEmpty() || each.part().equals(report.part()))
                        && each.firstIndex() <= report.erasureIndex())
                .min(Comparator.comparingLong(UnreadErasures.Range::firstIndex));
        return new ErasureProgress(
                report.appliedIndex(),
                report.erasureIndex(),
                range.map(found -> Math.min(purgedIndex, found.firstIndex() - 1))
                        .orElse(purgedIndex),
                range.filter(found -> found.lastIndex() == UnreadErasures.Range.SUSPENDED
                                || (found.lastIndex() >= erasedIndex && !hasDeferred()))
                        .map(UnreadErasures.Range::reason)
                        .orElse(activity));
    }

    private Stream<UnreadErasures.Range> unpurged() {
        return unread.stream().filter(range -> range.lastIndex() >= completedIndex);
    }

    /** Returns the highest index that the mark may have. */
    private long markLimit() {
        return unpurged().mapToLong(range -> range.firstIndex() - 1).reduce(targetIndex, Math::min);
    }

    private void onLog(StoredLog log) {
        storage = log.storage().value();
        hasCorruptLog = log.followsCorruptLog();
    }

    /** A mark is void for a log that was rebuilt since: that may have come from a member that was not purged yet. */
    private void onMark(PurgeMark mark) {
        if (mark.storage() == storage) {
            targetIndex = mark.index();
            markIndex = mark.index();
            onPurged();
        }
    }

    private void onPurged() {
        purgedIndex = hasCorruptLog ? 0 : targetIndex;
        parts.feed().tell(new HistoryPurge.Purged(targetIndex));
    }

    private void scheduleIfDue() {
        if (!isBusy && erasedIndex > targetIndex) {
            isBusy = true;
            if (defers) {
                purge(); // The leader has waited, and each further snapshot depends on this purge.
            } else {
                timers.startSingleTimer(Task.class, new Task(this::purge), pause());
            }
        } else if (!isBusy && markLimit() < markIndex) {
            isBusy = true; // The replica has installed the snapshot of a peer that does not run a part.
            run(List.of(step("recording that erased data has returned", this::storeMark, _ -> {})), BACKOFF.first());
        } else if (!isBusy && hasDeferred()) {
            Duration wait = pause();
            if (!timers.isTimerActive(REPETITION)) {
                timers.startSingleTimer(REPETITION, new Task(this::requestRepetition), wait);
            }
        } else if (!isBusy && needsRepetition() && !timers.isTimerActive(REPETITION)) {
            timers.startSingleTimer(REPETITION, new Task(this::requestRepetition), delay);
        }
    }

    /** Returns the time until the next purge, and reports it as the activity. */
    private Duration pause() {
        Duration wait = pacer.waitAt(platform.nanoTime());
        activity = wait.equals(delay)
                ? "waiting for further erasures (uitto.erasure.delay)"
                : ErasureProgress.pauseOf(wait.toSeconds() + 1);
        return wait;
    }

    /** Includes the erasures that were due here before the upgrade, because another replica may have applied them after it. */
    private boolean hasDeferred() {
        return defers && erasures.lastIndex() > erasures.indexOf(Erasures.PURGE_ID);
    }

    /** Returns whether a part has resumed after the last erasure. The next purge needs a new entry then, because a snapshot does. */
    private boolean needsRepetition() {
        return unpurged()
                .anyMatch(range ->
                        range.lastIndex() != UnreadErasures.Range.SUSPENDED && range.lastIndex() >= erasedIndex);
    }

    private void requestRepetition() {
        if (hasDeferred() || needsRepetition()) {
            (hasDeferred() ? parts.requests().ifLeading() : parts.requests().always()).run();
            timers.startSingleTimer(REPETITION, new Task(this::requestRepetition), REPETITION_TIMEOUT);
        }
    }

    private void purge() {
        targetIndex = erasedIndex;
        workNanos = 0;
        timers.cancel(REPETITION);
        // Followers and streams may still need the entries just before the one that has started this purge.
        long logIndex = defers
                        && targetIndex == erasures.indexOf(Erasures.PURGE_ID)
                        && unpurged().findAny().isEmpty()
                ? erasures.lastIndexBefore(targetIndex)
                : targetIndex;
        run(
                List.of(
                        step("taking a snapshot", this::takeSnapshot, index -> snapshotIndex = index),
                        step(
                                "copying events from the log",
                                parts.feed(),
                                done -> new HistoryPurge.Retain(snapshotIndex, done)),
                        step(
                                "compacting the log",
                                parts.raft(),
                                done -> new RaftInput.PurgeLog(logIndex, snapshotIndex, done)),
                        step(
                                "deleting the previous snapshot",
                                parts.raft(),
                                done -> new RaftInput.PurgeSnapshots(targetIndex, done)),
                        step(
                                "rewriting the event history",
                                parts.feed(),
                                done -> new HistoryPurge.Rewrite(targetIndex, done)),
                        step("compacting the journal", this::scrubJournal, _ -> completedIndex = targetIndex),
                        step("recording that the erased data is removed", this::storeMark, _ -> {
                            pacer.onPurged(Duration.ofNanos(workNanos), platform.nanoTime());
                            onPurged();
                        })),
                BACKOFF.first());
    }

    private CompletionStage<Long> takeSnapshot() {
        snapshot = new CompletableFuture<>();
        parts.replica()
                .tell(new ReplicaInput.TakeSnapshot(getContext()
                        .messageAdapter(SnapshotOutcome.class, outcome -> new Task(() -> snapshot.complete(outcome)))));
        return snapshot.thenApply(outcome -> switch (outcome.result()) {
            case TAKEN, NOTHING_NEW -> outcome.index();
            default -> throw new IllegalStateException(outcome.trouble().orElse("another snapshot is in progress"));
        });
    }

    private CompletionStage<Void> scrubJournal() {
        org.apache.pekko.actor.ActorSystem system =
                Adapter.toClassic(getContext().getSystem());
        return JournalScrubber.of(system).scrub(system.settings().config().getString(LogStore.JOURNAL_SETTING));
    }

    private CompletionStage<Void> storeMark() {
        markIndex = markLimit();
        return ask(parts.feed(), done -> new HistoryPurge.SetMark(new PurgeMark(markIndex, storage), done));
    }

    private void run(List<Step> steps, Duration retryDelay) {
        if (steps.isEmpty()) {
            isBusy = false;
            activity = hasCorruptLog ? CORRUPT_LOG : "";
            scheduleIfDue();
            return;
        }
        Step step = steps.getFirst();
        activity = step.activity();
        long startNanos = platform.nanoTime();
        getContext()
                .pipeToSelf(
                        step.start().get(),
                        (result, failure) -> new Task(() -> {
                            if (failure == null) {
                                workNanos += platform.nanoTime() - startNanos;
                                result.run();
                                run(steps.subList(1, steps.size()), BACKOFF.first());
                            } else {
                                retry(steps, retryDelay, failure);
                            }
                        }));
    }

    private void retry(List<Step> steps, Duration retryDelay, Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        activity = "retrying, because " + steps.getFirst().activity() + " failed: " + cause.getMessage();
        Duration nextDelay = BACKOFF.next(retryDelay);
        if (retryDelay.equals(BACKOFF.max())) {
            getContext().getLog().warn("The data of erased entities is still on this node's disk; {}", activity);
        }
        timers.startSingleTimer(Task.class, new Task(() -> run(steps, nextDelay)), retryDelay);
    }

    private static <T> Step step(String activity, Supplier<CompletionStage<T>> start, Consumer<T> onResult) {
        return new Step(activity, () -> start.get().thenApply(result -> () -> onResult.accept(result)));
    }

    private static <M> Step step(String activity, ActorRef<M> actor, Function<CompletableFuture<Void>, M> request) {
        return step(activity, () -> ask(actor, request), _ -> {});
    }

    private static <M, T> CompletionStage<T> ask(ActorRef<M> actor, Function<CompletableFuture<T>, M> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        actor.tell(request.apply(result));
        return result;
    }
}
