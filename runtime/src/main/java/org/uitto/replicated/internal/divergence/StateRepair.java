package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.replicated.internal.protocol.ComparisonMessage;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.ComparisonMessage.RetryRepair;
import org.uitto.replicated.internal.protocol.ComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.ComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.state.SnapshotTaking;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetSnapshot;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.TransferLeadership;

/**
 * What a replica does about its state when that is not the majority's: it says so, hands leadership over, and has the snapshot of
 * one that is right take its place. It helps others in the same way. Not thread-safe.
 */
public final class StateRepair implements ComparisonMessage.RepairHandler {
    private static final String CAUSE =
            " Most likely an event handler gives different states for the same events: it must look at nothing but the state"
                    + " and the event, at no clock, no chance, no field, and no order of a hash. ReplicatedTestKit finds"
                    + " that: see docs/guide/testing.md.";

    private static final Duration ASK_AGAIN = Duration.ofSeconds(2);
    private static final Duration FIRST_WAIT = Duration.ofSeconds(10);
    private static final int MOST_DOUBLINGS = 9;

    private final Participant self;
    private final ConsistencyCheckSetup comparing;
    private final SnapshotTaking snapshots;
    private final ActorContext<ReplicaInput> context;
    private final Consumer<RaftInput> raft;
    private final StateVerification verification;

    /** One that differs knows why; so does one that takes part in a dispute. */
    private Optional<String> trouble = Optional.empty();

    /** Why this replica's state is to be replaced, if it is. */
    private @Nullable ComparisonResult astray;

    /** What was said of the state up to here is about one that was replaced. */
    private long replacedUpToIndex;

    /** How often the state was replaced and differed again. */
    private int failures;

    private boolean wasReplaced;
    private long notBeforeNanos;
    private int questionCount;
    private boolean isAlarmSet;
    private boolean isLeader;

    /** Who waits for a snapshot of this replica. */
    private @Nullable SnapshotRequest asker;

    public StateRepair(
            Participant self,
            ConsistencyCheckSetup comparing,
            SnapshotTaking snapshots,
            ActorContext<ReplicaInput> context,
            Consumer<RaftInput> raft) {
        this.self = self;
        this.comparing = comparing;
        this.snapshots = snapshots;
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
        return trouble.isPresent() || (isLeaderKnown && verification.isPending());
    }

    /** Returns whether reads, commands and timers wait: until a restored state is verified, or a divergent leader has stepped down. */
    public boolean holdsRequests() {
        return isAstray() || verification.isHolding();
    }

    /** Returns why the state must not be copied to a backup, if there is a reason. */
    public Optional<String> objectionToBackup() {
        return trouble.or(() -> verification.isPending()
                ? Optional.of("Its state has not been compared with the other replicas' since its restart.")
                : Optional.empty());
    }

    /** Returns whether this replica's state differs from the majority's. */
    private boolean isAstray() {
        return astray != null;
    }

    /** What is wrong, for the operator. */
    public Optional<String> trouble() {
        return trouble;
    }

    /** Whether this node leads. */
    public void leads(boolean leads) {
        isLeader = leads;
        if (isAstray()) {
            lookForHelp();
        }
    }

    /** The states were compared. */
    @Override
    public void judged(ComparisonResult judged) {
        boolean isOfUse =
                judged.verdict() != Verdict.DIFFERS || !judged.sources().isEmpty();
        if (judged.index() <= replacedUpToIndex || !isOfUse) {
            return;
        }
        verification.end();
        switch (judged.verdict()) {
            case ALIKE -> alike();
            case DISPUTED -> disputed(judged.index());
            case DIFFERS -> differs(judged);
        }
    }

    private void alike() {
        if (trouble.isPresent()) {
            context.getLog()
                    .info("The state of {} on node {} is that of the majority again", comparing.group(), self.node());
        }
        wellAgain();
        wasReplaced = false;
        failures = 0;
    }

    private void wellAgain() {
        trouble = Optional.empty();
        astray = null;
        snapshots.isFit(true);
    }

    private void disputed(long index) {
        String words = "The replicas' states differ after index " + index
                + ", and none is that of a majority: nobody can" + " say which is right, so none is replaced." + CAUSE;
        if (trouble.isEmpty()) {
            context.getLog().error("{} on node {}: {}", comparing.group(), self.node(), words);
        }
        trouble = trouble.or(() -> Optional.of(words));
    }

    private void differs(ComparisonResult judged) {
        boolean isNews = astray == null;
        astray = judged;
        if (!isNews) {
            return;
        }
        snapshots.isFit(false);
        String words = "The state of this replica is not that of the majority after index " + judged.index() + ". ";
        if (wasReplaced) {
            long waitSeconds = FIRST_WAIT.toSeconds() << Math.min(failures, MOST_DOUBLINGS);
            failures++;
            notBeforeNanos = comparing.budget().nowNanos()
                    + Duration.ofSeconds(waitSeconds).toNanos();
            words += "It was replaced by the majority's a moment ago, and differs again; the next time is in "
                    + waitSeconds + " s. It answers no reads until then." + CAUSE;
        } else {
            words += "It is replaced by the majority's, and answers no reads until then; nothing has to be done.";
        }
        trouble = Optional.of(words);
        context.getLog().error("{} on node {}: {}", comparing.group(), self.node(), words);
        lookForHelp();
    }

    /** Does what can be done now, and looks again in a moment: whatever is asked for may get lost. */
    private void lookForHelp() {
        ComparisonResult why = astray;
        if (why == null) {
            return;
        } else if (isLeader) {
            raft.accept(new TransferLeadership(Optional.empty()));
        } else if (comparing.budget().nowNanos() - notBeforeNanos >= 0) {
            Participant source =
                    why.sources().get(questionCount++ % why.sources().size());
            send(source, new SnapshotRequest(self, snapshots.latestIndex()));
        }
        if (!isAlarmSet) {
            isAlarmSet = true;
            context.scheduleOnce(ASK_AGAIN, context.getSelf(), new Comparison(new RetryRepair()));
        }
    }

    @Override
    public void onLooksForHelp() {
        isAlarmSet = false;
        lookForHelp();
    }

    private void send(Participant to, ComparisonMessage.Remote message) {
        comparing.network().accept(to.contact(), new Comparison(message));
    }

    /** Another replica's state is wrong. */
    @Override
    public void onAskForSnapshot(SnapshotRequest question) {
        if (!isAstray()) {
            asker = question;
            raft.accept(new GetSnapshot());
        }
    }

    /** Tells who has asked which one there is. One that is too old for it is replaced; it asks again. */
    public void onSnapshotInUse(Optional<SnapshotInfo> snapshot) {
        SnapshotRequest question = asker;
        asker = null;
        if (question == null) {
            return;
        }
        Optional<SnapshotInfo> good = snapshot.filter(info -> info.position().index() >= question.minIndex());
        if (good.isPresent()) {
            send(question.from(), new SnapshotOffer(self.node(), good.get()));
        } else {
            snapshots.ask(context.getSystem().ignoreRef());
        }
    }

    @Override
    public void onSnapshotIs(SnapshotOffer offer) {
        if (isAstray() && !isLeader) {
            raft.accept(new ReplaceState(offer.snapshot(), offer.source()));
        }
    }

    /**
     * The state was replaced.
     *
     * @param wasEqual whether the one before was equal to it, after the same index, though its bytes were not the same
     */
    public void replaced(long index, boolean wasEqual) {
        replacedUpToIndex = index;
        wasReplaced = true;
        wellAgain();
        if (wasEqual) {
            context.getLog()
                    .warn(
                            "The state of {} on node {} was replaced by the majority's, after index {}, and is equal to"
                                    + " it: equal states have different bytes, so this node compares them no more until it"
                                    + " is started again. Use collections that keep an order.",
                            comparing.group(),
                            self.node(),
                            index);
        } else {
            context.getLog()
                    .warn(
                            "The state of {} on node {} was replaced by the majority's, after index {}",
                            comparing.group(),
                            self.node(),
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
