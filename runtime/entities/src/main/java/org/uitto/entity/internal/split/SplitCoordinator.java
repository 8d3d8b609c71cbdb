package org.uitto.entity.internal.split;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.layout.Split.Phase;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.replicated.Consistency;
import org.uitto.text.internal.Durations;

/**
 * Takes the pending split of an entity type through its phases, while this node leads the type's first group. Every
 * step is idempotent; see {@code docs/internals/mechanisms/splitting.md}. Thread-safe.
 */
public final class SplitCoordinator {
    /** The time that a new group has to bootstrap. */
    static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(SplitCoordinator.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MIN_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_DELAY = Duration.ofSeconds(2);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final EntityNode node;
    private final EntityTypeKey<?> key;

    // The fields below are guarded by this object's lock.
    private GroupLayout layout = GroupLayout.of(0);
    private boolean isLeader;
    private boolean isRunning;

    /** The split in the phase that this node works on, and when it started to. */
    private @Nullable Split current;

    private SplitChecks.ReplicationTarget replicated = new SplitChecks.ReplicationTarget();
    private SplitChecks.ReplicationTarget copied = new SplitChecks.ReplicationTarget();

    /** Why the last step in this phase has failed. */
    private String lastFailure = "";

    private long sinceNanos;
    private long warnedAtNanos;
    private String problem = "";

    public SplitCoordinator(EntityNode node, EntityTypeKey<?> key) {
        this.node = node;
        this.key = key;
    }

    /** Receives the committed layout of this node's replica of the first group. */
    public synchronized void onLayout(GroupLayout committed) {
        layout = committed;
        startIfDue();
    }

    public synchronized void onLeadership(boolean isNowLeader) {
        isLeader = isNowLeader;
        current = null;
        startIfDue();
    }

    /** Returns why the pending split has not advanced for a minute or more; empty if it has. */
    public synchronized String problem() {
        return layout.pending().filter(split -> split.equals(current)).isPresent() ? problem : "";
    }

    private void startIfDue() {
        if (!isRunning && isLeader && layout.pending().isPresent()) {
            isRunning = true;
            node.schedule(Duration.ZERO, this::step);
        }
    }

    private synchronized void step() {
        Split split = layout.pending().orElse(null);
        if (!isLeader || split == null) {
            isRunning = false;
            return;
        } else if (!split.equals(current)) {
            current = split;
            replicated = new SplitChecks.ReplicationTarget();
            copied = new SplitChecks.ReplicationTarget();
            lastFailure = "";
            sinceNanos = node.nanoTime();
            warnedAtNanos = sinceNanos;
            problem = "";
        }
        var _ = completedFuture(Duration.ofNanos(node.nanoTime() - sinceNanos))
                .thenCompose(elapsed -> nextPhase(split, elapsed))
                .thenCompose(next -> next.map(
                                phase -> record(phase == Phase.CANCELLED ? cancelled(split) : split.in(phase)))
                        .orElse(completedFuture(false)))
                .whenComplete((_, failure) -> onStepEnded(split, failure));
    }

    /** Does the work of the split's phase, and returns the next phase once that is complete. */
    private CompletionStage<Optional<Phase>> nextPhase(Split split, Duration elapsed) {
        String parent = GroupLayout.nameOf(key, split.parent());
        String group = GroupLayout.nameOf(key, split.number());
        return switch (split.phase()) {
            case PLANNED ->
                hasCut(parent, split)
                        .thenCompose(isCut -> isCut
                                ? completedFuture(Optional.of(Phase.CUTTING))
                                : checkBootstrap(split, parent, group, elapsed));
            case CUTTING -> then(cutAndCopy(parent, split), Phase.CUT);
            // The cut is repeated, because a recovery of the parent may have lost it.
            case CUT ->
                split.isMove()
                        ? checkCopy(parent, split)
                        : cut(parent, split).thenCompose(_ -> checkSnapshots(parent, group));
            case RELEASING ->
                then(
                        release(parent, split)
                                .thenCompose(
                                        _ -> isFinished(node.raftGroupOf(parent), node.raftGroupOf(group), elapsed)),
                        Phase.DONE);
            case DONE, CANCELLED -> completedFuture(Optional.empty());
        };
    }

    private CompletionStage<Optional<Phase>> checkBootstrap(
            Split split, String parent, String group, Duration elapsed) {
        boolean isOverdue = elapsed.compareTo(BOOTSTRAP_TIMEOUT) > 0;
        if (split.isMove()) {
            MoveSteps move = new MoveSteps(node, key, split);
            return isOverdue
                    ? move.hasStarted().thenApply(started -> Optional.of(started ? Phase.CUTTING : Phase.CANCELLED))
                    : then(move.prepare(replicated), Phase.CUTTING);
        } else if (isOverdue) {
            return completedFuture(Optional.of(Phase.CANCELLED));
        }
        return then(
                node.checks()
                        .isReadyForCut(parent, group)
                        .thenCombine(
                                node.checks().votersBehind(node.raftGroupOf(key.group()), replicated),
                                (ready, voters) -> ready && voters.isEmpty()),
                Phase.CUTTING);
    }

    private synchronized Split cancelled(Split split) {
        return split.cancelled(split.log().orElse(GroupLayout.nameOf(key, split.number())) + " was not ready within "
                + Durations.format(BOOTSTRAP_TIMEOUT) + (lastFailure.isEmpty() ? "" : ": " + lastFailure)
                + ". Check that all its initial members are up and host the entity type");
    }

    private CompletionStage<Boolean> cutAndCopy(String parent, Split split) {
        return cut(parent, split)
                .thenCompose(isCut -> isCut && split.isMove()
                        ? new MoveSteps(node, key, split).copy(() -> isCurrent(split))
                        : completedFuture(isCut));
    }

    private synchronized boolean isCurrent(Split split) {
        return isLeader && split.equals(current);
    }

    /** Fails with the reason until the copy and the cut survive a recovery from any single voter. */
    private CompletionStage<Optional<Phase>> checkCopy(String parent, Split split) {
        return then(
                cutAndCopy(parent, split)
                        .thenCompose(isComplete -> !isComplete
                                ? completedFuture(false)
                                : new MoveSteps(node, key, split)
                                        .votersBehind(copied)
                                        .thenCombine(
                                                node.checks().votersBehind(node.raftGroupOf(parent), replicated),
                                                (ofCopy, ofCut) -> {
                                                    if (!ofCopy.isEmpty() || !ofCut.isEmpty()) {
                                                        throw new IllegalStateException(
                                                                "The voters " + (ofCopy.isEmpty() ? ofCut : ofCopy)
                                                                        + " have not stored the move yet");
                                                    }
                                                    return true;
                                                })),
                Phase.RELEASING);
    }

    /** Fails with the reason while the handover is still needed. */
    private CompletionStage<Optional<Phase>> checkSnapshots(String parent, String group) {
        return node.checks()
                .membersWithoutSnapshot(parent, group)
                .thenCombine(node.checks().votersBehind(parent, replicated), (members, voters) -> {
                    if (!members.isEmpty()) {
                        throw new IllegalStateException("Its members " + members + " have no snapshot yet");
                    } else if (!voters.isEmpty()) {
                        throw new IllegalStateException(
                                "The voters " + voters + " of " + parent + " have not stored the cut yet");
                    }
                    return Optional.of(Phase.RELEASING);
                });
    }

    /**
     * Waits for the snapshots that the release makes the parent's replicas take, without which a restart loads the moved entities twice. Then
     * passes on an upgrade that the parent has had during the split. The wait is limited, because a learner that is down prevents an upgrade.
     */
    private CompletionStage<Boolean> isFinished(String parent, String group, Duration elapsed) {
        SplitChecks checks = node.checks();
        if (elapsed.compareTo(RELEASE_TIMEOUT) > 0) {
            return checks.inheritVersion(parent, group).handle((_, _) -> true);
        }
        return checks.isTakingSnapshot(parent)
                .thenCompose(isTaking -> isTaking ? completedFuture(false) : checks.inheritVersion(parent, group));
    }

    private CompletionStage<Boolean> cut(String parent, Split split) {
        return node.ask(parent, replyTo -> new SplitCommand.MoveSlices<>(split, replyTo), REQUEST_TIMEOUT);
    }

    private CompletionStage<Boolean> release(String parent, Split split) {
        // A recovery of the new group may have lost pages of a move.
        CompletionStage<Boolean> isCopied = split.isMove() ? cutAndCopy(parent, split) : completedFuture(true);
        return isCopied.thenCompose(isComplete -> isComplete
                ? node.<Boolean>ask(
                        parent, replyTo -> new SplitCommand.ReleaseSlices<>(split.number(), replyTo), REQUEST_TIMEOUT)
                : failedFuture(new IllegalStateException("Its copy is incomplete")));
    }

    /** A parent has the cut of a planned split only if a recovery of the first group has lost the later phases. */
    private CompletionStage<Boolean> hasCut(String parent, Split split) {
        return node.<Integer>query(
                        parent,
                        Consistency.linearizable(),
                        replyTo -> new SplitCommand.CountSlices<>(split.endSlice(), replyTo),
                        REQUEST_TIMEOUT)
                .thenApply(_ -> false)
                .exceptionallyCompose(
                        failure -> EntityTypeRouter.isMoved(failure) ? completedFuture(true) : failedFuture(failure));
    }

    private static CompletionStage<Optional<Phase>> then(CompletionStage<Boolean> isComplete, Phase next) {
        return isComplete.thenApply(complete -> complete ? Optional.of(next) : Optional.empty());
    }

    private CompletionStage<Boolean> record(Split next) {
        return node.<GroupLayout>ask(
                        key.group(), replyTo -> new SplitCommand.UpdateSplit<>(next, replyTo), REQUEST_TIMEOUT)
                .thenApply(after -> {
                    boolean isRecorded = after.splits().contains(next);
                    if (isRecorded) {
                        log(next);
                    }
                    return isRecorded;
                });
    }

    private void log(Split split) {
        String parent = GroupLayout.nameOf(key, split.parent());
        String group = GroupLayout.nameOf(key, split.number());
        if (split.move() != null && split.phase() == Phase.CANCELLED) {
            LOG.warn(
                    "The move of entity type {} was cancelled, and nothing has moved: {}.",
                    key.name(),
                    split.move().refusal());
        } else if (split.phase() == Phase.CANCELLED) {
            LOG.warn(
                    "The split of {} was cancelled, because {} did not bootstrap on its voters within {}. Nothing has"
                            + " moved. Check that these nodes and the voters of the first group are up and host entity type {}, then split again.",
                    parent,
                    group,
                    Durations.format(BOOTSTRAP_TIMEOUT),
                    key.name());
        } else if (split.phase() == Phase.CUT) {
            LOG.info(
                    "Slices {} to {} have moved from {} to {}",
                    split.firstSlice(),
                    split.endSlice() - 1,
                    parent,
                    group);
        }
    }

    private synchronized void onStepEnded(Split split, @Nullable Throwable failure) {
        if (!layout.pending().equals(Optional.of(split))) {
            node.schedule(Duration.ZERO, this::step);
            return;
        }
        lastFailure = failure == null
                ? ""
                : String.valueOf(StageFailures.causeOf(failure).getMessage());
        long nowNanos = node.nanoTime();
        if (nowNanos - warnedAtNanos >= WARNING_INTERVAL.toNanos()) {
            warnedAtNanos = nowNanos;
            problem = (split.isMove() ? "The move" : "The split") + " that creates "
                    + GroupLayout.nameOf(key, split.number()) + " has been in phase "
                    + split.phase() + " for "
                    + Duration.ofNanos(nowNanos - sinceNanos).toSeconds() + " s: "
                    + (failure == null
                            ? "the parent's slices do not match the layout"
                            : StageFailures.causeOf(failure).getMessage())
                    + ". See docs/operate/runbook.md.";
            LOG.warn(problem);
        }
        long delayNanos = Math.min(MAX_DELAY.toNanos(), Math.max(MIN_DELAY.toNanos(), (nowNanos - sinceNanos) / 10));
        node.schedule(Duration.ofNanos(delayNanos), this::step);
    }
}
