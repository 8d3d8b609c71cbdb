package org.uitto.replicated.internal.divergence;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.BudgetAvailable;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.CheckSchedule;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumComputed;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.RoundTimeout;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.VerdictOverdue;
import org.uitto.replicated.internal.release.ReleaseId;
import org.uitto.replicated.internal.serialization.StateComparisonCodec;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.role.GroupStatus;
import org.uitto.store.internal.StoreException;

/**
 * Detects divergence by comparing the states of a group's replicas. The leader periodically appends a no-op entry with
 * comparison metadata. Each replica that understands it computes the checksum of its state at that entry in the
 * background and reports it to the leader, which sends each its verdict. An idle group is compared again only during
 * a dispute. Not thread-safe.
 *
 * <p>The leader marks a comparison as <em>routine</em> unless a replica may be waiting for its verdict. Only that kind
 * is {@linkplain ComparisonPacer paced}, and only while the state keeps changing. A leader in doubt holds all requests,
 * so the replicas whose checksums it awaits then finish at full speed.
 */
public final class StateComparison implements StateComparisonMessage.ComparisonHandler {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESEND_AFTER = Duration.ofSeconds(1);
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    /** Covers {@link #REPORT_TIMEOUT}, after which a dispute is declared. */
    private static final int MAX_ATTEMPTS = 7;

    /** Odd, so that every slice starts a sample in turn, and far from simple fractions, so that consecutive samples overlap little. */
    private static final int SAMPLE_STRIDE = 633;

    /** A computation keeps an old version of the state alive, so it is paced only below this share of the memory limit. */
    private static final double MAX_PACED_MEMORY = 0.75;

    /** The metadata of an entry that asks for a comparison. */
    private record Request(Participant proposer, boolean isRoutine) {}

    /** The replica's state at such an entry. */
    private record Sample(
            long index, Participant proposer, boolean isRoutine, CompletionStage<Supplier<StateChecksum>> checksum) {}

    private final Participant self;
    private final ConsistencyCheckSetup check;
    private final Runnable requestStatus;
    private final StateRepair repair;
    private final ViewComparison views;
    private final Consumer<StateComparisonMessage.ReleaseMessage> releases;
    private final ComparisonBudget budget;
    private final CommittedState<?, ?> applied;
    private final ActorContext<ReplicaInput> context;

    /** The end of the log at startup. Comparisons up to here finished long ago. */
    private LogPosition recoveredUpTo = LogPosition.ZERO;

    /** The latest sample that was taken while the checksum of an earlier one was being computed. */
    private @Nullable Sample queued;

    /** Selects the part of a state on disk that the latest comparison has covered; negative before the first. */
    private int sampleNumber = -1;

    /** Whether the checksum in progress must not pause. Its thread reads this and the next field. */
    private volatile boolean isUrgent;

    private volatile long changedAtNanos;

    private long seenIndex;
    private long seenNoOps;
    private boolean isComputing;
    private boolean isCheckingViews;
    private boolean hasLoggedFailure;
    private boolean hasLoggedReleases;

    // Leader only. The term is 0 on other nodes.
    private long term;
    private ComparisonSchedule schedule;
    private boolean isCheckScheduled;
    private boolean isRepeatScheduled;
    private boolean isProposing;
    private boolean isVerdictAwaited;

    // The latest comparison that this node has proposed.
    private Configuration members = Configuration.UNKNOWN;
    private @Nullable ComparisonRound round;
    private final List<ChecksumReport> earlyReports = new ArrayList<>();

    /**
     * Creates an idle instance. Only a leader starts comparisons.
     *
     * @param requestStatus requests Raft's status; see {@link #onStatus}
     * @param repair receives this replica's verdicts
     */
    public StateComparison(
            NodeId self,
            ConsistencyCheckSetup check,
            Runnable requestStatus,
            StateRepair repair,
            Consumer<StateComparisonMessage.ReleaseMessage> releases,
            CommittedState<?, ?> applied,
            ActorContext<ReplicaInput> context) {
        this.self = new Participant(self, check.contact());
        this.check = check;
        this.requestStatus = requestStatus;
        this.repair = repair;
        this.releases = releases;
        this.views = new ViewComparison(applied, this::send);
        this.budget = check.budget();
        this.applied = applied;
        this.context = context;
        this.schedule = new ComparisonSchedule(budget.interval(), budget.idleDelay(), budget.nowNanos());
        this.changedAtNanos = budget.nowNanos() - budget.idleDelay().toNanos();
        if (!budget.isOff()) {
            applied.observe(this::onNoOp);
        }
    }

    public int sampleNumber() {
        return Math.max(0, sampleNumber);
    }

    /** Stops participating in comparisons, because checksums of this state are meaningless. */
    public void withdraw() {
        applied.observe((_, _, _) -> {});
    }

    /** Records that the log was recovered and ends at {@code last}. */
    public void onRecovered(LogPosition last) {
        recoveredUpTo = last;
        if (applied.index() > 0 && applied.isComparable() && !budget.isOff()) { // Restored from a snapshot.
            repair.verification().start();
        }
    }

    /** Schedules a comparison on a new leader, which does not know what was compared before. */
    public void leadershipGained(long newTerm) {
        term = newTerm;
        isProposing = false;
        isVerdictAwaited = true;
        isUrgent = true;
        if (!budget.isOff()) {
            schedule = new ComparisonSchedule(budget.interval(), budget.idleDelay(), budget.nowNanos());
            schedule.onChange(budget.nowNanos());
            scheduleCheck();
        }
        if (repair.verification()
                .isPending()) { // Requests wait for this comparison, so it does not wait for the budget.
            repair.verification().hold();
            isProposing = true;
            requestStatus.run();
        }
    }

    /** A follower has started, possibly from a divergent snapshot, and may be able to settle a dispute. */
    public void peerStarted() {
        if (term > 0 && !budget.isOff()) {
            schedule.expedite(budget.nowNanos());
            scheduleCheck(schedule.nanosUntilDue(budget.nowNanos()));
            isVerdictAwaited = true;
            isUrgent = true;
        }
    }

    public void leadershipLost() {
        term = 0;
    }

    /** Records that more entries are applied. */
    public void applied() {
        boolean hasChanged = applied.index() - seenIndex > seenNoOps;
        seenIndex = applied.index();
        seenNoOps = 0;
        if (hasChanged && !budget.isOff()) {
            changedAtNanos = budget.nowNanos();
            if (term > 0) {
                schedule.onChange(changedAtNanos);
                scheduleCheck();
            }
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            long nanos = schedule.nanosUntilDue(budget.nowNanos());
            if (nanos != ComparisonSchedule.NEVER) {
                scheduleCheck(nanos);
            }
        }
    }

    private void scheduleCheck(long nanos) {
        isCheckScheduled = true;
        sendLater(Duration.ofNanos(nanos), new CheckSchedule());
    }

    private void sendLater(Duration after, StateComparisonMessage message) {
        context.scheduleOnce(after, context.getSelf(), new Comparison(message));
    }

    /**
     * Reserves budget for a due comparison. Many groups may be due at once; if the wait would be long, this one retries
     * later.
     */
    @Override
    public void onCheckSchedule() {
        isCheckScheduled = false;
        if (term == 0 || isProposing) {
            return;
        } else if (schedule.nanosUntilDue(budget.nowNanos()) > 0) {
            scheduleCheck();
            return;
        }
        Optional<Duration> delay = isComputing ? Optional.empty() : budget.reserve();
        if (delay.isEmpty()) {
            scheduleCheck(REPORT_TIMEOUT.toNanos());
        } else {
            isProposing = true;
            sendLater(delay.get(), new BudgetAvailable());
        }
    }

    /**
     * Requests the members from Raft first. A group that has become quiescent in the meantime is woken, because its
     * last writes are not compared yet.
     */
    @Override
    public void onBudgetAvailable() {
        requestStatus.run();
    }

    /** Handles Raft's status, regardless of who requested it. Returns the entry to propose, if a comparison starts. */
    public Optional<Payloads> onStatus(GroupStatus status) {
        Optional<Payloads> entry = Optional.empty();
        boolean leads = term > 0 && status.role() == GroupStatus.Role.LEADER && status.term() == term;
        boolean hasOthers = status.configuration().members().size() > 1;
        if (isProposing && leads && hasOthers) {
            members = status.configuration();
            schedule.onStarted(budget.nowNanos());
            entry = Optional.of(Payloads.single(EntryKind.NO_OP, metadata()));
            isVerdictAwaited = false;
        } else if (isProposing && leads) { // The only member is its own majority.
            repair.onVerdict(new ComparisonResult(applied.index(), Verdict.ALIKE, List.of()));
            schedule.onStarted(budget.nowNanos());
            checkViews();
        }
        isProposing = false;
        return entry;
    }

    /** A disputed group accepts no writes, so nothing else would start the comparison that ends the dispute. */
    private void repeatIfDisputed() {
        if (!isRepeatScheduled && term > 0 && repair.dispute().isPresent()) {
            isRepeatScheduled = true;
            sendLater(REPEAT_AFTER, new StateComparisonMessage.RepeatComparison());
        }
    }

    @Override
    public void onRepeatComparison() {
        isRepeatScheduled = false;
        schedule.onChange(budget.nowNanos());
        scheduleCheck();
        repeatIfDisputed();
    }

    /** Returns the proposer, the sample number (4 bytes), and whether it is routine (1 byte), which Uitto 0.8 neither writes nor reads. */
    private byte[] metadata() {
        Output output = new Output(64, -1);
        StateComparisonCodec.writeParticipant(output, self);
        output.writeInt(applied.diskStore().isPresent() ? nextSampleNumber() : 0);
        output.writeBoolean(!isVerdictAwaited && hasShownNoDifference());
        return EntryMetadata.NONE
                .with(EntryMetadata.STATE_COMPARISON, output.toBytes())
                .toBytes();
    }

    /** A sample is repeated until it has shown no difference, because another would wrongly end a dispute. */
    private int nextSampleNumber() {
        if (sampleNumber < 0) {
            return sampleAfter(Long.hashCode(applied.index()));
        }
        return hasShownNoDifference() ? sampleAfter(sampleNumber) : sampleNumber;
    }

    private boolean hasShownNoDifference() {
        return repair.error().isEmpty() && (round == null || round.isUnanimous());
    }

    /** A sample has the slice that was changed last, which finds a faulty handler at once, and further slices in rotation. */
    private int sampleAfter(int number) {
        int count = Slices.ALL.end();
        return applied.lastChangedSlice() * count + Math.floorMod(number + SAMPLE_STRIDE, count);
    }

    /** Called with the state at a no-op entry, which may request a comparison. */
    private void onNoOp(byte[] array, int offset, int length) {
        seenNoOps++;
        boolean isNew =
                applied.index() > recoveredUpTo.index() || applied.schemas().term() > recoveredUpTo.term();
        if (length > 0 && isNew && applied.hasState()) {
            requestIn(array, offset, length).ifPresent(this::sample);
        }
    }

    /**
     * Returns the request if the entry has one, and sets the sample number. Unreadable metadata is ignored, because metadata must
     * never stop a replica.
     */
    private Optional<Request> requestIn(byte[] array, int offset, int length) {
        try {
            return EntryMetadata.ofBytes(array, offset, length)
                    .get(EntryMetadata.STATE_COMPARISON)
                    .map(metadata -> {
                        Input input = new Input(metadata);
                        Participant proposer = StateComparisonCodec.readParticipant(input);
                        sampleNumber = input.end() ? 0 : input.readInt();
                        return new Request(proposer, !input.end() && input.readBoolean());
                    });
        } catch (IllegalArgumentException | KryoException _) {
            return Optional.empty();
        }
    }

    private void sample(Request request) {
        Participant proposer = request.proposer();
        long index = applied.index();
        if (proposer.equals(self)) {
            round = new ComparisonRound(index, members);
            earlyReports.stream().filter(report -> report.index() == index).forEach(round::add);
            earlyReports.clear();
        }
        if (!applied.isComparable()) { // Its code cannot apply all events, so its state differs for a known reason.
            repair.onNotComparable();
            return;
        }
        ActorRef<ReplicaInput> replica = context.getSelf();
        BiConsumer<StateChecksum, byte[]> ofViews = (state, checksums) -> replica.tell(new ReplicaInput.RunTask(
                () -> views.onComputed(proposer, new ChecksumReport(self, index, state), checksums)));
        replica.tell(new ReplicaInput.RunTask(this::checkViews)); // The views follow the state after this step.
        Sample sample = new Sample(
                index, proposer, request.isRoutine(), applied.version().checksum(sampleNumber, ofViews));
        if (isComputing) {
            isUrgent = true;
            queued = sample;
        } else {
            computeChecksum(sample);
        }
    }

    /** Compares the rows that this replica serves with their functions, which needs no other member. */
    private void checkViews() {
        List<Runnable> checks = isCheckingViews
                ? List.of()
                : applied.store().map(StateStore::checksOfViews).orElse(List.of());
        if (checks.isEmpty()) {
            return;
        }
        isCheckingViews = true;
        ActorRef<ReplicaInput> replica = context.getSelf();
        ComparisonPacer pacer = newPacer(() -> false);
        context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()).execute(() -> {
            long startNanos = budget.nowNanos();
            long costNanos = pacer.run(() -> {
                checks.forEach(Runnable::run);
                return ComparisonSchedule.plausibleCost(pacer.unpausedNanos() - startNanos, checks.size());
            });
            replica.tell(new ReplicaInput.RunTask(() -> {
                isCheckingViews = false;
                budget.spend(costNanos);
                schedule.recordCost(costNanos, budget.nowNanos());
            }));
        });
    }

    private ComparisonPacer newPacer(BooleanSupplier isAwaited) {
        HeapMonitor heap = HeapMonitor.get(context.getSystem());
        return new ComparisonPacer(
                budget,
                () -> !isAwaited.getAsBoolean()
                        && budget.nowNanos() - changedAtNanos
                                < budget.idleDelay().toNanos()
                        && heap.liveBytes() < MAX_PACED_MEMORY * heap.limitBytes(),
                LockSupport::parkNanos);
    }

    private void computeChecksum(Sample sample) {
        isComputing = true;
        isUrgent = !sample.isRoutine() || repair.verification().isPending() || (term > 0 && isVerdictAwaited);
        ComparisonPacer pacer = newPacer(() -> isUrgent);
        long startNanos = budget.nowNanos();
        Executor executor = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        ActorSystem<?> system = context.getSystem();
        CompletionStage<ChecksumComputed> result = sample.checksum()
                .thenApplyAsync(
                        task -> {
                            StateChecksum state = pacer.run(task);
                            // Excludes the class path, which is read only once.
                            long costNanos = pacer.unpausedNanos() - startNanos;
                            ChecksumReport report = new ChecksumReport(
                                    self, sample.index(), state, Long.toHexString(ReleaseId.of(system)));
                            return new ChecksumComputed(sample.proposer(), Optional.of(report), costNanos);
                        },
                        executor);
        context.pipeToSelf(result, (computed, failure) -> {
            logSerializationFailure(failure);
            return new Comparison(
                    computed != null
                            ? computed
                            : new ChecksumComputed(
                                    sample.proposer(), Optional.empty(), pacer.unpausedNanos() - startNanos));
        });
    }

    /** Logs, once, a serialization failure that shows here long before the first snapshot. */
    private void logSerializationFailure(@Nullable Throwable failure) {
        if (failure != null
                && !hasLoggedFailure
                && !(failure.getCause() instanceof StoreException)
                && !GroupMemoryLimit.isOutOfMemory(failure)) {
            hasLoggedFailure = true;
            context.getLog()
                    .error(
                            "Cannot serialize the state, so no snapshot can be taken and the log will grow. Make its classes known"
                                    + " to Pekko Serialization, for example by implementing KryoSerializable.",
                            failure);
        }
    }

    /** Reports this replica's checksum to the proposer. */
    @Override
    public void onChecksumComputed(ChecksumComputed computed) {
        isComputing = false;
        long costNanos = schedule.estimateCost(computed.costNanos());
        budget.spend(costNanos);
        schedule.recordCost(costNanos, budget.nowNanos());
        computed.report().ifPresent(report -> {
            if (computed.proposer().equals(self)) {
                onChecksumReport(report);
            } else {
                send(computed.proposer(), report);
            }
            if (repair.verification().isPending()) {
                sendLater(RESEND_AFTER, new VerdictOverdue(computed.proposer(), report, 1));
            }
        });
        Sample next = queued;
        queued = null;
        if (next != null) {
            computeChecksum(next);
        }
    }

    /** There is no verdict at all if the majority runs other classes, so the attempts are limited. */
    @Override
    public void onVerdictOverdue(VerdictOverdue overdue) {
        if (overdue.attempt() == MAX_ATTEMPTS) {
            repair.verification().end();
        } else if (repair.verification().isPending()) {
            if (!overdue.proposer().equals(self)) {
                send(overdue.proposer(), overdue.checksum());
            }
            sendLater(RESEND_AFTER, new VerdictOverdue(overdue.proposer(), overdue.checksum(), overdue.attempt() + 1));
        }
    }

    private void send(Participant to, StateComparisonMessage.Remote message) {
        check.network().accept(to.contact(), new Comparison(message));
    }

    /** Handles a replica's checksum. That replica may have applied the entry before this one. */
    @Override
    public void onChecksumReport(ChecksumReport report) {
        ComparisonRound open = round;
        if (open != null && report.index() == open.index()) {
            open.add(report);
            logDifferenceBetweenReleases(open);
            sendVerdicts(open, open.isComplete());
            if (open.isDisputed() && !open.isComplete()) {
                isUrgent = true;
                sendLater(REPORT_TIMEOUT, new RoundTimeout(open.index()));
                if (term > 0 && open.isInDoubt(self.node()) && repair.dispute().isEmpty()) {
                    // Further writes would also replace each round before its timeout.
                    repair.verification().holdFor(REPORT_TIMEOUT.multipliedBy(2));
                }
            }
        } else if (report.index() > applied.index()) {
            earlyReports.removeIf(
                    other -> other.from().node().equals(report.from().node()));
            earlyReports.add(report);
        }
    }

    private void logDifferenceBetweenReleases(ComparisonRound open) {
        if (!hasLoggedReleases && open.differsBetweenReleases()) {
            hasLoggedReleases = true;
            context.getLog()
                    .warn(
                            "The states of {} differ between nodes that run different releases of the application. They are compared again"
                                    + " when those run the same release. If the class paths of your nodes always differ, set uitto.release; see docs/operate/releases.md.",
                            check.group().value());
        }
    }

    @Override
    public void onViewReport(StateComparisonMessage.ViewReport report) {
        views.onReport(report);
    }

    @Override
    public void onReleaseMessage(StateComparisonMessage.ReleaseMessage message) {
        releases.accept(message);
    }

    @Override
    public void onRoundTimeout(RoundTimeout timeout) {
        ComparisonRound open = round;
        if (open != null && open.index() == timeout.index()) {
            sendVerdicts(open, true);
        }
    }

    private void sendVerdicts(ComparisonRound open, boolean isClosed) {
        for (Map.Entry<Participant, ComparisonResult> each :
                open.verdicts(isClosed).entrySet()) {
            if (each.getKey().equals(self)) {
                repair.onVerdict(each.getValue());
            } else {
                send(each.getKey(), each.getValue());
            }
        }
        repeatIfDisputed();
        if (open.isComplete()) { // If that brought no verdict, the majority runs other classes.
            repair.onNotComparable();
        }
    }
}
