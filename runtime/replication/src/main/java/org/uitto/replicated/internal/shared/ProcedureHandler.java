package org.uitto.replicated.internal.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.platform.Platform;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.LeaderCall;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.CallHandler;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.part.ReplicaLocals;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/** Runs procedures on the states of a shared log. Used on the replica's thread. */
final class ProcedureHandler implements CallHandler<SharedState> {
    private static final Logger LOG = LoggerFactory.getLogger(ProcedureHandler.class);

    /** After this many loads, a call reads what is still missing at once. Its ids may be random, or keep changing. */
    private static final int MAX_LOADS = 3;

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The command that the leader handles in place of a call. */
    record ExpandedCall(ProcedureCall call, ProcedureCall.Expansion expansion) {}

    private final SharedStateMachine machine;
    private final TransactionHandler transactions;
    private final PartRunners runners;
    private final SharedStore store;
    private final SharedAddressing addressing;
    private final PartHost host;
    private final StateMachineContext context;
    private final StateStore.Setup setup;
    private final TransactionCounters counters;
    private final Platform platform;
    private final ReplicaLocals locals;

    ProcedureHandler(
            SharedStateMachine machine,
            TransactionHandler transactions,
            PartRunners runners,
            SharedStore store,
            SharedAddressing addressing,
            StateMachineContext context,
            PartHost host) {
        this.host = host;
        this.machine = machine;
        this.transactions = transactions;
        this.runners = runners;
        this.store = store;
        this.addressing = addressing;
        this.context = context;
        this.setup = Objects.requireNonNull(context.storage());
        this.counters = TransactionCounters.of(context.system());
        this.platform = Platform.of(context.system());
        this.locals = new ReplicaLocals(
                context.system(), setup.group(), setup.replica(), host::appliedIndex, host::announceCommits);
    }

    @Override
    public Result expand(SharedState state, ProcedureCall call, Predicate<String> isBusy, int loadCount) {
        return new Run(state, call, isBusy, loadCount).result();
    }

    /** Commits the writes of a call like any transaction, and replaces the reply. */
    Decision<Object, SharedState> handle(SharedState state, ExpandedCall expanded, Handling trace) {
        Transact request = expanded.expansion.request();
        if (request == null) {
            TransactionOutcome reply = replyWithoutRequest(expanded);
            if (reply instanceof TransactionOutcome.Thrown) {
                onRefused(expanded.call);
            }
            return Decision.of(state, List.of(replyStep(expanded.call, reply)));
        }
        Decision<Object, SharedState> decision = transactions.handle(state, request, trace);
        List<Step> steps = new ArrayList<>(decision.steps());
        steps.set(
                steps.size() - 1,
                replyStep(expanded.call, expanded.expansion.reply().apply(outcomeOf(decision))));
        return expanded.call instanceof LeaderCall own && !own.countsAsGrowth()
                ? decision.withSteps(steps).withGrowth(Decision.EXEMPT)
                : decision.withSteps(steps);
    }

    private static Step replyStep(ProcedureCall call, TransactionOutcome outcome) {
        return call instanceof LeaderCall own
                ? new Step.Callback(() -> own.onOutcome(outcome), true)
                : new Step.Reply(call.replyTo().unsafeUpcast(), outcome);
    }

    /** Returns the writes of a call, without waiting for any mailbox; null if it has none. It blocks to read the disk store. */
    @Nullable
    Transact expandNow(SharedState state, LeaderCall call) {
        Expanded expanded = (Expanded) new Run(state, call, null, MAX_LOADS).result();
        return ((ExpandedCall) expanded.command()).expansion.request();
    }

    /** Handles a result of {@link #expandNow} in the same step, whatever the memory limit. */
    Decision<Object, SharedState> commit(SharedState state, @Nullable Transact writes) {
        return writes == null
                ? Decision.none(state)
                : transactions.handle(state, writes, Handling.NONE).withGrowth(Decision.EXEMPT);
    }

    /** Keeps the earlier calls with the same key from committing. A call with writes does that as a transaction. */
    private void onRefused(ProcedureCall call) {
        Transact lookup = call.lookup();
        if (lookup != null) {
            transactions.keys.raiseFence(lookup);
        }
    }

    private static TransactionOutcome outcomeOf(Decision<?, ?> ofTransaction) {
        List<Step> steps = ofTransaction.steps();
        return (TransactionOutcome) ((Step.Reply) steps.getLast()).message();
    }

    private static TransactionOutcome replyWithoutRequest(ExpandedCall expanded) {
        return expanded.expansion.reply().apply(new TransactionOutcome.Done(List.of()));
    }

    private static Decision<Object, SharedState> answer(SharedState state, ProcedureCall call, Object reply) {
        return Decision.of(state, List.of(new Step.Reply(call.replyTo().unsafeUpcast(), reply)));
    }

    /** Serves a procedure that writes nothing from the committed state. */
    Decision<Object, SharedState> read(SharedState state, ProcedureCall call) {
        return answer(state, call, new DeferredReply(read(state, call, 0)));
    }

    Decision<Object, SharedState> read(SharedState state, ReplicaLocals.Read read) {
        return Decision.of(state, List.of(new Step.Reply(read.replyTo().unsafeUpcast(), read.serve(locals))));
    }

    private CompletionStage<Object> read(SharedState state, ProcedureCall call, int loadCount) {
        Result result = new Run(state, call, null, loadCount).result();
        if (result instanceof Expanded expanded) {
            TransactionOutcome reply = replyWithoutRequest((ExpandedCall) expanded.command());
            return reply instanceof TransactionOutcome.Running(DeferredReply later)
                    ? later.result().thenApply(outcome -> outcome)
                    : completedFuture(reply);
        }
        CompletableFuture<Boolean> loaded = new CompletableFuture<>();
        ((Unloaded) result)
                .commands()
                .get()
                .thenAcceptAsync(
                        commands -> store.load(runners.committed(), commands, () -> loaded.complete(true)),
                        setup.replica());
        long index = host.appliedIndex();
        return loaded.thenCompose(_ -> host.appliedIndex() < index
                ? completedFuture(new Rejection(ErrorCode.PART_STARTING, "The replica is restoring its state."))
                : readAgain(call, loadCount + 1));
    }

    /** A later committed state is at least as fresh as the first. */
    private CompletionStage<Object> readAgain(ProcedureCall call, int loadCount) {
        try {
            return read(runners.committed(), call, loadCount);
        } catch (RejectionException e) {
            return completedFuture(e.rejection());
        } catch (SlicesMovedException e) {
            return completedFuture(e.rejection());
        }
    }

    /** One expansion. */
    private final class Run implements ProcedureCall.Source {
        private final SharedState state;
        private final ProcedureCall call;

        /** Null for a read, which waits for no mailbox. */
        private final @Nullable Predicate<String> isBusy;

        private final int loadCount;

        /** The replies to its commands, which a rehearsal cannot compute. */
        private final List<ProcedureRehearsal.Replied> replies = new ArrayList<>(0);

        private final ProcedureRun run = new ProcedureRun();

        Run(SharedState state, ProcedureCall call, @Nullable Predicate<String> isBusy, int loadCount) {
            this.state = state;
            this.call = call;
            this.isBusy = isBusy;
            this.loadCount = loadCount;
        }

        Result result() {
            return resultOf(Run::expand);
        }

        private Result resultOf(Function<Run, Result> action) {
            try {
                return action.apply(this);
            } catch (ProcedureCall.Interruption _) {
                return switch (Objects.requireNonNull(run.cause())) {
                    case ProcedureRun.Waits(Result next) -> next;
                    case ProcedureRun.NeedsType(String type) -> replying(new TransactionOutcome.NeedsType(type));
                    case ProcedureRun.NeedsCaller(String reason) -> replying(new TransactionOutcome.Fallback(reason));
                    case ProcedureRun.NeedsHeldState _ ->
                        new Run(state, call, isBusy, loadCount).resultOf(Run::startOnHeldState);
                    case ProcedureRun.OutOfTime(TransactionOutcome reply) -> replying(reply);
                    case ProcedureRun.Failed(RuntimeException failure) -> {
                        onRefused(call);
                        throw failure;
                    }
                };
            }
        }

        private Result replying(TransactionOutcome reply) {
            return new Expanded(new ExpandedCall(call, ProcedureCall.Expansion.of(reply)), List.of());
        }

        private Result startOnHeldState() {
            return replying(call.startOnHeldState(this));
        }

        private Result expand() {
            ProcedureCall.Expansion expansion = Objects.requireNonNullElseGet(repeat(), this::runProcedure);
            Transact request = expansion.request();
            if (request != null) {
                awaitTurn(request.participants(), request, false);
            }
            return new Expanded(
                    new ExpandedCall(call, expansion), request == null ? List.of() : request.participants());
        }

        /** Returns the outcome that the call's key has stored, or that it is fenced out; null if it can run. */
        private ProcedureCall.@Nullable Expansion repeat() {
            Transact lookup = call.lookup();
            if (lookup == null) {
                return null;
            }
            awaitTurn(lookup.participants(), lookup, true);
            TransactionOutcome stored = transactions.keys.lookUp(state, lookup);
            return stored == null ? null : ProcedureCall.Expansion.of(stored);
        }

        private ProcedureCall.Expansion runProcedure() {
            long startNanos = platform.nanoTime();
            try {
                return call.expand(this);
            } finally {
                long nanos = platform.nanoTime() - startNanos;
                counters.ofProcedure(call.name()).nanos().add(nanos);
                if (nanos >= SLOW_NANOS) {
                    RateLimitedLogger.of(context.system())
                            .on(LOG)
                            .warn(
                                    "Slow handler: the procedure {} took {} ms in {}, and the log's other commands had to wait. Do slow work before the call, and pass its result as a field.",
                                    call.name(),
                                    TimeUnit.NANOSECONDS.toMillis(nanos),
                                    setup.group());
                }
            }
        }

        /** Interrupts the run unless {@code command}, which has these mailboxes, can be handled in this step. */
        private void awaitTurn(List<String> mailboxes, Object command, boolean needsRehearsal) {
            for (int i = 0; isBusy != null && i < mailboxes.size(); i++) {
                if (isBusy.test(mailboxes.get(i))) {
                    throw interrupt(new Postponed(mailboxes, null));
                }
            }
            requireLoaded(List.of(command), needsRehearsal);
            Object first = isBusy == null ? null : machine.prerequisite(state, command);
            if (isBusy != null && first != null) {
                String own = Objects.requireNonNull(addressing.addressOf(first).entityId());
                List<String> all = new ArrayList<>(mailboxes);
                all.add(own);
                throw interrupt(new Postponed(all, isBusy.test(own) ? null : first));
            }
        }

        /** @param needsRehearsal whether the procedure has more to read after these commands */
        private void requireLoaded(List<?> commands, boolean needsRehearsal) {
            if (store.isLoaded(state, commands)) {
                return;
            } else if (loadCount < MAX_LOADS) {
                throw interrupt(new Unloaded(() -> needsRehearsal ? rehearse(commands) : completedFuture(commands)));
            }
            counters.ofProcedure(call.name()).blockingReads().increment();
            store.loadNow(state, commands);
        }

        private CompletionStage<List<?>> rehearse(List<?> missing) {
            ProcedureRehearsal rehearsal = new ProcedureRehearsal(context.system(), state, missing, replies);
            return CompletableFuture.<List<?>>supplyAsync(
                            () -> rehearsal.run(call), setup.stores().provider().readExecutor())
                    .exceptionally(_ -> missing);
        }

        private ProcedureCall.Interruption interrupt(Result result) {
            return run.interrupt(new ProcedureRun.Waits(result));
        }

        @Override
        public ProcedureRun run() {
            return run;
        }

        @Override
        public ActorSystem<?> system() {
            return context.system();
        }

        @Override
        public boolean isRehearsal() {
            return false;
        }

        @Override
        public ReplicaLocals replica() {
            if (isBusy != null) {
                throw fail(new RejectionException(Rejection.of("A live query must be sent as a read.")));
            }
            return locals;
        }

        @Override
        public Object stateOf(String part) {
            return Objects.requireNonNull(runners.running(part)).stateIn(state);
        }

        @Override
        public Object read(InPart step) {
            run.requireRunning();
            try {
                awaitTurn(step.value() instanceof Envelope ? List.of(step.key()) : List.of(), step, true);
                Object reply = transactions.read(state, step, Handling.NONE);
                replies.add(new ProcedureRehearsal.Replied(step, reply));
                return reply;
            } catch (RuntimeException e) {
                throw fail(e);
            }
        }

        @Override
        public Map<String, Object> readOtherParts(List<String> parts, Object command) {
            Map<String, Object> all = new LinkedHashMap<>();
            runners.forEach(state, (runner, _) -> {
                String part = runner.row.name();
                try {
                    if (!parts.contains(part)) {
                        all.put(part, transactions.read(state, new InPart(part, command), Handling.NONE));
                    }
                } catch (RuntimeException _) {
                    // If the procedure uses that part, its caller names it, and then gets this failure.
                }
            });
            return all;
        }

        @Override
        public void load(List<InPart> steps) {
            run.requireRunning();
            requireLoaded(steps, true);
        }

        /** After a rehearsal, the rows are in the caches of the store and the operating system. */
        @Override
        public void beforeStoredQuery() {
            run.requireRunning();
            if (loadCount == 0) {
                throw interrupt(new Unloaded(() -> rehearse(List.of())));
            }
        }
    }
}
