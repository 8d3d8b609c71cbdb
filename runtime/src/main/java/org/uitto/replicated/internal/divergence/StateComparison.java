package org.uitto.replicated.internal.divergence;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.log.Configuration;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryKind;
import org.uitto.log.internal.EntryMetadata;
import org.uitto.log.internal.Payloads;
import org.uitto.replicated.internal.codec.ChecksumOutput;
import org.uitto.replicated.internal.protocol.ComparisonCodec;
import org.uitto.replicated.internal.protocol.ComparisonMessage;
import org.uitto.replicated.internal.protocol.ComparisonMessage.BudgetAvailable;
import org.uitto.replicated.internal.protocol.ComparisonMessage.CheckSchedule;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ChecksumComputed;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.ComparisonMessage.NotComparable;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.ComparisonMessage.RoundTimeout;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.ComparisonMessage.VerdictOverdue;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.SnapshotLayout;
import org.uitto.role.GroupStatus;

/**
 * Compares the states of a group's replicas. Whoever leads puts a remark into the log that says so, now and then; each replica that
 * understands it makes a checksum of the state that it has right there, aside, and tells the leader, who tells whom it concerns what
 * the majority has. A group in which nothing happens is left alone. Not thread-safe.
 */
public final class StateComparison implements ComparisonMessage.ComparisonHandler {
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(5);
    private static final Duration RESEND_AFTER = Duration.ofSeconds(1);

    /** Covers {@link #ANSWERS_WITHIN}, after which a dispute is declared. */
    private static final int MAX_ATTEMPTS = 7;

    /** The replica's state at an entry that asks for a comparison. */
    private record Sample(long index, Participant proposer, SnapshotLayout.Content content) {}

    /**
     * What it is given.
     *
     * @param shape names the classes of the state and its handlers; called aside
     * @param askStatus has Raft say how it stands, see {@link #onStatus}
     * @param propose puts entries into the log, if this node still leads that term
     * @param verdict is told what came of a comparison for this replica
     * @param verification of the state that this replica has restored
     */
    public record ComparisonSetup(
            ConsistencyCheckSetup comparing,
            Supplier<String> shape,
            Runnable askStatus,
            ObjLongConsumer<Payloads> propose,
            Consumer<ComparisonMessage> verdict,
            StateVerification verification) {}

    private final Participant self;
    private final ComparisonSetup setup;
    private final ComparisonBudget budget;
    private final CommittedState<?, ?> applied;
    private final ActorContext<ReplicaInput> context;

    /** Up to here the log is from before this start: what was to be compared there has long been. */
    private LogPosition oldUpTo = LogPosition.ZERO;

    /** The latest sample that was taken while the checksum of an earlier one was being computed. */
    private @Nullable Sample queued;

    private long seenIndex;
    private long seenNoOps;
    private boolean isSumming;
    private boolean hasToldUnwritable;

    // While this node leads; the term is 0 while it does not.
    private long term;
    private ComparisonSchedule schedule;
    private boolean isAlarmSet;
    private boolean isProposing;

    // What this node has proposed last.
    private Configuration members = Configuration.UNKNOWN;
    private @Nullable ComparisonRound round;
    private final List<ChecksumReport> early = new ArrayList<>();

    /** Nothing is compared before this node leads, or another that does. */
    public StateComparison(
            NodeId self, ComparisonSetup setup, CommittedState<?, ?> applied, ActorContext<ReplicaInput> context) {
        this.self = new Participant(self, setup.comparing().contact());
        this.setup = setup;
        this.budget = setup.comparing().budget();
        this.applied = applied;
        this.context = context;
        this.schedule = new ComparisonSchedule(budget.interval(), budget.idleDelay(), budget.nowNanos());
        if (!budget.isOff()) {
            applied.observe(this::onNoOp);
        }
    }

    /** Checksums of this state tell nothing. */
    public void withdraw() {
        applied.observe((array, offset, length) -> {});
    }

    /** The log was read back, and reaches this far. */
    public void recovered(LogPosition last, boolean mayHaveOldNodes) {
        oldUpTo = last;
        if (applied.index() > 0 && applied.isComparable() && !budget.isOff()) { // Restored from a snapshot.
            setup.verification().start(mayHaveOldNodes);
        }
    }

    /** This node leads from now on. What was compared before is not known. */
    public void leadershipGained(long newTerm) {
        term = newTerm;
        isProposing = false;
        if (!budget.isOff()) {
            schedule = new ComparisonSchedule(budget.interval(), budget.idleDelay(), budget.nowNanos());
            schedule.onChange(budget.nowNanos());
            setAlarm();
        }
        if (setup.verification()
                .isPending()) { // Requests wait for this comparison, so it does not wait for the budget.
            setup.verification().hold();
            isProposing = true;
            setup.askStatus().run();
        }
    }

    /** A follower has started, possibly from a divergent snapshot, and may be able to settle a dispute. */
    public void peerStarted() {
        if (term > 0 && !budget.isOff()) {
            schedule.expedite(budget.nowNanos());
            setAlarm(schedule.nanosUntilDue(budget.nowNanos()));
        }
    }

    public void leadershipLost() {
        term = 0;
    }

    /** More of the log is applied. */
    public void applied() {
        boolean hasChanged = applied.index() - seenIndex > seenNoOps;
        seenIndex = applied.index();
        seenNoOps = 0;
        if (term > 0 && hasChanged && !budget.isOff()) {
            schedule.onChange(budget.nowNanos());
            setAlarm();
        }
    }

    private void setAlarm() {
        if (!isAlarmSet) {
            long nanos = schedule.nanosUntilDue(budget.nowNanos());
            if (nanos != ComparisonSchedule.NEVER) {
                setAlarm(nanos);
            }
        }
    }

    private void setAlarm(long nanos) {
        isAlarmSet = true;
        tellLater(Duration.ofNanos(nanos), new CheckSchedule());
    }

    private void tellLater(Duration after, ComparisonMessage message) {
        context.scheduleOnce(after, context.getSelf(), new Comparison(message));
    }

    /** Many groups may want to compare at once: each waits for its turn, and those that have to wait long try again later. */
    @Override
    public void onMayBeDue() {
        isAlarmSet = false;
        if (term == 0 || isProposing) {
            return;
        } else if (schedule.nanosUntilDue(budget.nowNanos()) > 0) {
            setAlarm();
            return;
        }
        Optional<Duration> turn = isSumming ? Optional.empty() : budget.reserve();
        if (turn.isEmpty()) {
            setAlarm(ANSWERS_WITHIN.toNanos());
        } else {
            isProposing = true;
            tellLater(turn.get(), new BudgetAvailable());
        }
    }

    /** Asks Raft first who takes part. A group that has come to rest meanwhile is woken once more: its last writes are not compared yet. */
    @Override
    public void onHasItsTurn() {
        setup.askStatus().run();
    }

    /** Raft has said how it stands, to whomever. */
    public void onStatus(GroupStatus status) {
        boolean leads = term > 0 && status.role() == GroupStatus.Role.LEADER && status.term() == term;
        boolean hasOthers = status.configuration().members().size() > 1;
        if (isProposing && leads && hasOthers) {
            members = status.configuration();
            schedule.onStarted(budget.nowNanos());
            setup.propose().accept(Payloads.single(EntryKind.NO_OP, remark()), term);
        } else if (isProposing && leads) {
            setup.verdict().accept(new NotComparable());
        }
        isProposing = false;
    }

    private byte[] remark() {
        Output output = new Output(64, -1);
        ComparisonCodec.writeParticipant(output, self);
        return EntryMetadata.NONE
                .with(EntryMetadata.STATE_COMPARISON, output.toBytes())
                .toBytes();
    }

    /** The state is that after an entry that changes nothing, and may say that it is to be compared here. */
    private void onNoOp(byte[] array, int offset, int length) {
        seenNoOps++;
        boolean isNew = applied.index() > oldUpTo.index() || applied.schemas().term() > oldUpTo.term();
        if (length > 0 && isNew && applied.hasState()) {
            proposer(array, offset, length).ifPresent(this::sample);
        }
    }

    /** Who wants to compare here, if this says so. One that is not understood is none: no remark may ever stop a replica. */
    private static Optional<Participant> proposer(byte[] array, int offset, int length) {
        try {
            return EntryMetadata.ofBytes(array, offset, length)
                    .get(EntryMetadata.STATE_COMPARISON)
                    .map(remark -> ComparisonCodec.readParticipant(new Input(remark)));
        } catch (IllegalArgumentException | KryoException e) {
            return Optional.empty();
        }
    }

    private void sample(Participant proposer) {
        long index = applied.index();
        if (proposer.equals(self)) {
            round = new ComparisonRound(index, members);
            early.stream().filter(answer -> answer.index() == index).forEach(round::add);
            early.clear();
        }
        if (!applied.isComparable()) { // Its code cannot apply all events, so its state differs for a known reason.
            setup.verdict().accept(new NotComparable());
            return;
        }
        Sample sample = new Sample(index, proposer, applied.content());
        if (isSumming) {
            queued = sample;
        } else {
            sum(sample);
        }
    }

    private void sum(Sample sample) {
        isSumming = true;
        long beganNanos = budget.nowNanos();
        SnapshotLayout.Content content = sample.content();
        ActorSystem<?> system = context.getSystem();
        Executor aside = system.dispatchers().lookup(DispatcherSelector.blocking());
        context.pipeToSelf(
                CompletableFuture.supplyAsync(() -> checksum(system, content.sessions(), content.state()), aside),
                (checksum, failure) -> {
                    tellUnwritable(failure);
                    return new Comparison(new ChecksumComputed(
                            sample.index(),
                            sample.proposer(),
                            Optional.ofNullable(checksum),
                            budget.nowNanos() - beganNanos));
                });
    }

    /** Says once what is noticed here long before the first snapshot. */
    private void tellUnwritable(@Nullable Throwable failure) {
        if (failure != null && !hasToldUnwritable) {
            hasToldUnwritable = true;
            context.getLog()
                    .error(
                            "The state can't be turned to bytes, so there can be no snapshot, and the log will grow. Make its classes known"
                                    + " to Pekko Serialization, such as in uitto.kryo.registrations.",
                            failure);
        }
    }

    private StateChecksum checksum(ActorSystem<?> system, byte[] sessions, Object state) {
        try {
            String checksum = ChecksumOutput.of(system, sessions, state);
            return new StateChecksum(checksum, setup.shape().get());
        } catch (KryoSerializationException e) {
            throw new CompletionException(e);
        }
    }

    /** This replica knows its own checksum. */
    @Override
    public void onSummed(ChecksumComputed summed) {
        isSumming = false;
        budget.spend(summed.costNanos());
        schedule.recordCost(summed.costNanos(), budget.nowNanos());
        summed.state().ifPresent(state -> {
            ChecksumReport answer = new ChecksumReport(self, summed.index(), state);
            if (summed.proposer().equals(self)) {
                onStateIs(answer);
            } else {
                send(summed.proposer(), answer);
            }
            if (setup.verification().isPending()) {
                tellLater(RESEND_AFTER, new VerdictOverdue(summed.proposer(), answer, 1));
            }
        });
        Sample next = queued;
        queued = null;
        if (next != null) {
            sum(next);
        }
    }

    /** There is no verdict at all if the majority runs other classes, so the attempts are limited. */
    @Override
    public void onVerdictOverdue(VerdictOverdue overdue) {
        if (overdue.attempt() == MAX_ATTEMPTS) {
            setup.verification().end();
        } else if (setup.verification().isPending()) {
            if (!overdue.proposer().equals(self)) {
                send(overdue.proposer(), overdue.checksum());
            }
            tellLater(RESEND_AFTER, new VerdictOverdue(overdue.proposer(), overdue.checksum(), overdue.attempt() + 1));
        }
    }

    private void send(Participant to, ComparisonMessage.Remote message) {
        setup.comparing().network().accept(to.contact(), new Comparison(message));
    }

    /** A replica says what its state is. It may be ahead of this one. */
    @Override
    public void onStateIs(ChecksumReport answer) {
        ComparisonRound open = round;
        if (open != null && answer.index() == open.index()) {
            open.add(answer);
            judge(open, open.isComplete());
            if (open.isDisputed() && !open.isComplete()) {
                tellLater(ANSWERS_WITHIN, new RoundTimeout(open.index()));
            }
        } else if (answer.index() > applied.index()) {
            early.removeIf(other -> other.from().node().equals(answer.from().node()));
            early.add(answer);
        }
    }

    @Override
    public void onCloses(RoundTimeout closes) {
        ComparisonRound open = round;
        if (open != null && open.index() == closes.index()) {
            judge(open, true);
        }
    }

    private void judge(ComparisonRound open, boolean isOver) {
        for (Map.Entry<Participant, ComparisonResult> each :
                open.verdicts(isOver).entrySet()) {
            if (each.getKey().equals(self)) {
                setup.verdict().accept(each.getValue());
            } else {
                send(each.getKey(), each.getValue());
            }
        }
        if (open.isComplete()) { // If that brought no verdict, the majority runs other classes.
            setup.verdict().accept(new NotComparable());
        }
    }
}
