package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.Backoff;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.RetryRepair;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.TransferLeadership;

/**
 * Repairs a replica whose state has diverged from the majority's: reports the error, transfers leadership, and installs
 * a snapshot from a healthy replica. Not thread-safe.
 */
public final class StateRepair implements StateComparisonMessage.RepairHandler {
    private static final String CAUSE =
            " If an event handler was changed, the replicas have applied it from different snapshots: run \"uitto rebuild\" for an entity type; see docs/guide/rebuild.md."
                    + " Otherwise the most likely cause is a non-deterministic event handler: it must depend only on the state"
                    + " and the event, not on clocks, random numbers, fields or hash order. ReplicatedTestKit detects"
                    + " this: see docs/guide/testing.md.";

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofSeconds(10), 9);

    private final NodeId self;
    private final ConsistencyCheckSetup check;
    private final Snapshotter snapshots;
    private final SnapshotExchange exchange;
    private final ActorContext<ReplicaInput> context;
    private final Consumer<RaftInput> raft;
    private final StateVerification verification;

    /** The error of a replica whose state is diverged or disputed. */
    private Optional<String> error = Optional.empty();

    /** The verdict that requires replacing this replica's state; null if there is none. */
    private @Nullable ComparisonResult divergence;

    /** Verdicts up to this index refer to a state that has since been replaced. */
    private long replacedUpToIndex;

    /** The number of times that the state has diverged again after being replaced. */
    private int failures;

    private boolean wasReplaced;
    private long notBeforeNanos;
    private int requestCount;
    private boolean isRetryScheduled;
    private boolean isLeader;
    private boolean comparesSamples;

    public StateRepair(
            NodeId self,
            ConsistencyCheckSetup check,
            Snapshotter snapshots,
            SnapshotExchange exchange,
            ActorContext<ReplicaInput> context,
            Consumer<RaftInput> raft) {
        this.self = self;
        this.check = check;
        this.snapshots = snapshots;
        this.exchange = exchange;
        this.context = context;
        this.raft = raft;
        this.verification = new StateVerification(
                (delay, message) -> context.scheduleOnce(delay, context.getSelf(), new Comparison(message)));
    }

    public StateVerification verification() {
        return verification;
    }

    /** Returns whether a follower passes reads to the leader, because its state is divergent, disputed, or unverified while a leader is known. */
    public boolean redirectsReads(boolean isLeaderKnown) {
        return error.isPresent() || (isLeaderKnown && verification.isPending());
    }

    /** Returns whether reads, commands and timers wait: until a restored or doubtful state has a verdict, or a divergent leader has stepped down. */
    public boolean holdsRequests() {
        return isDiverged() || verification.isHolding();
    }

    /** Returns why commands and reads are rejected, if the states differ and none has a majority. */
    public Optional<String> dispute() {
        return isDiverged() ? Optional.empty() : error;
    }

    /** Returns why the state must not be copied to a backup, if there is a reason. */
    public Optional<String> backupBlocker() {
        return error.or(() -> verification.isPending()
                ? Optional.of("Its state has not been compared with the other replicas' since its restart.")
                : Optional.empty());
    }

    /** Returns whether this replica's state differs from the majority's. */
    private boolean isDiverged() {
        return divergence != null;
    }

    /** Returns the error to report to the operator, if any. */
    public Optional<String> error() {
        return error;
    }

    /** Records whether this node is the leader. */
    public void onLeadershipChanged(boolean isNowLeader) {
        isLeader = isNowLeader;
        if (isDiverged()) {
            requestRepair();
        }
    }

    /** Handles this replica's verdict. */
    @Override
    public void onVerdict(ComparisonResult result) {
        boolean isUsable =
                result.verdict() != Verdict.DIFFERS || !result.sources().isEmpty();
        if (result.index() <= replacedUpToIndex || !isUsable) {
            return;
        }
        verification.end();
        switch (result.verdict()) {
            case ALIKE -> onMatch();
            case DISPUTED -> onDispute(result);
            case DIFFERS -> onDivergence(result);
        }
    }

    /** Declares that a comparison covers only a part of the state, so that a later match does not cancel a repair. */
    public void compareSamples() {
        comparesSamples = true;
    }

    /** Records that the state is unusable until it is {@linkplain #onReplaced replaced}. The caller fetches the snapshot. */
    public void onLost(String reason) {
        error = Optional.of(reason);
        divergence = null;
        replacedUpToIndex = Long.MAX_VALUE;
        snapshots.setStateValid(false);
    }

    public boolean isLost() {
        return replacedUpToIndex == Long.MAX_VALUE;
    }

    private void onMatch() {
        if (comparesSamples && isDiverged()) {
            return;
        }
        if (error.isPresent()) {
            context.getLog().info("The state of {} on node {} matches the majority again", check.group(), self);
        }
        markHealthy();
        wasReplaced = false;
        failures = 0;
    }

    private void markHealthy() {
        error = Optional.empty();
        divergence = null;
        snapshots.setStateValid(true);
        exchange.cancel();
    }

    private static String placeOf(ComparisonResult result) {
        return "at index " + result.index()
                + (result.parts().isEmpty() ? "" : ", in " + String.join(", ", result.parts()));
    }

    private void onDispute(ComparisonResult result) {
        String message = "The replicas' states have diverged " + placeOf(result)
                + ", and no state has a majority. The correct state is unknown, so " + check.group()
                + " rejects commands and reads. Start any member that is down, or see \"State divergence\" in"
                + " docs/operate/runbook.md." + CAUSE;
        if (error.isEmpty()) {
            context.getLog().error("{} on node {}: {}", check.group(), self, message);
        }
        error = error.or(() -> Optional.of(message));
    }

    private void onDivergence(ComparisonResult result) {
        boolean isNew = divergence == null;
        divergence = result;
        if (!isNew) {
            return;
        }

        snapshots.setStateValid(false);
        String message = "The state of this replica has diverged from the majority " + placeOf(result) + ". ";
        if (wasReplaced) {
            long waitSeconds = BACKOFF.after(failures).toSeconds();
            failures++;
            notBeforeNanos =
                    check.budget().nowNanos() + Duration.ofSeconds(waitSeconds).toNanos();
            message +=
                    "The replica had just copied the state of the majority and has diverged again. The next repair is in "
                            + waitSeconds + " s, and the replica serves no reads until then." + CAUSE;
        } else {
            message +=
                    "The replica is copying the state of the majority, and serves no reads until then; no action is needed"
                            + " unless an event handler was changed: then run \"uitto rebuild\", because the majority may be wrong too.";
        }
        error = Optional.of(message);
        context.getLog().error("{} on node {}: {}", check.group(), self, message);
        requestRepair();
    }

    /** Takes the next repair step, and schedules a retry because any request may be lost. */
    private void requestRepair() {
        ComparisonResult verdict = divergence;
        if (verdict == null) {
            return;
        } else if (isLeader) {
            exchange.cancel();
            raft.accept(new TransferLeadership(Optional.empty()));
        } else if (check.budget().nowNanos() - notBeforeNanos >= 0) {
            Participant source =
                    verdict.sources().get(requestCount++ % verdict.sources().size());
            // The source may have restarted, and a later sample that matches names no new address.
            // An address without its "~incarnation" reaches the current one.
            boolean isRepeat = requestCount > verdict.sources().size();
            exchange.request(
                    isRepeat ? source.contact().replaceFirst("~.*", "") : source.contact(), snapshots.latestIndex());
        }
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            context.scheduleOnce(RETRY_INTERVAL, context.getSelf(), new Comparison(new RetryRepair()));
        }
    }

    @Override
    public void onRetryRepair() {
        isRetryScheduled = false;
        requestRepair();
    }

    /**
     * Records that the state was replaced.
     *
     * @param wasEqual whether the previous state at the same index was equal to the new one, although its bytes
     *     differed
     */
    public void onReplaced(long index, boolean wasEqual) {
        wasReplaced = isDiverged() || wasEqual;
        replacedUpToIndex = index;
        markHealthy();
        if (wasEqual) {
            context.getLog()
                    .warn(
                            "The state of {} on node {} was replaced by the majority's at index {}, but was equal to"
                                    + " it. Equal states serialize to different bytes, so this node stops comparing them until it"
                                    + " is restarted. Use collections with a defined order.",
                            check.group(),
                            self,
                            index);
        } else {
            context.getLog()
                    .warn(
                            "The state of {} on node {} was replaced by {} at index {}",
                            check.group(),
                            self,
                            wasReplaced ? "the majority's" : "a peer's",
                            index);
        }
    }

    @Override
    public void onNotComparable() {
        verification().end();
    }

    @Override
    public void onHoldExpired(int number) {
        verification().onHoldExpired(number);
    }
}
