package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.ResultEraser;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.MultiPartRead;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.PrerequisiteException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.Traced;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.part.CallHandler;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ReplicaLocals;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.replicated.internal.shared.SharedLeadership.AwaitPart;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * The state machine of a shared log. It passes each command and event to the machine of its part, which does not know
 * that it shares the log.
 */
public final class SharedStateMachine implements StateMachine<Object, Object, SharedState> {
    private final SharedLog log;
    private final StateMachineContext context;
    private final PartHost host;
    private final CatalogHandler catalog;
    private final PartReports reports;
    private final PartRunners runners;
    private final PartSignals signals;
    private final SharedStore store;
    private final TransactionHandler transactions;
    private final ProcedureHandler procedures;
    private final ScheduledCalls scheduled;

    /** The decision of one part. */
    private record Handled(PartRunner runner, Decision<Object, Object> decision) {}

    /** The decisions of the parts for the latest command, until it is proposed. */
    private final List<Handled> handled = new ArrayList<>();

    public SharedStateMachine(SharedLog log, StateMachineContext context, PartHost host) {
        this.log = log;
        this.context = context;
        this.host = host;
        this.runners = new PartRunners(log, context, host, new RunnerListener());
        this.catalog = new CatalogHandler(log, context, host);
        this.reports = new PartReports(runners);
        this.signals = new PartSignals(context, runners);
        this.store = new SharedStore(runners, host, Objects.requireNonNull(context.storage()));
        this.transactions = new TransactionHandler(new PartsOfSteps(), runners, context);
        this.procedures = new ProcedureHandler(this, transactions, runners, store, log.addressing, context, host);
        this.scheduled = new ScheduledCalls(log, context, runners, new PartsOfSteps(), procedures);
    }

    private final class PartsOfSteps implements TransactionHandler.Parts {
        @Override
        public PartRunner runnerFor(SharedState state, InPart command) {
            return SharedStateMachine.this.runnerFor(state, command);
        }

        @Override
        public Decision<Object, Object> decide(SharedState state, PartRunner runner, Object command) {
            return SharedStateMachine.this.decide(state, runner, command);
        }

        @Override
        public @Nullable Object prerequisite(SharedState state, InPart command) {
            return SharedStateMachine.this.prerequisite(state, command);
        }
    }

    private final class RunnerListener implements PartRunners.Listener {
        @Override
        public void onStarting(PartRunner runner) {
            store.onStarting(runner);
        }

        @Override
        public void onRunning(PartRunner runner, Object state) {
            store.onStarted();
            signals.catchUp(runner, state, host.appliedIndex());
            release(runner.row.name());
            if (runner.row.name().equals(Transact.CALLS_PART)) {
                scheduled.onCommitted(state);
            }
        }

        @Override
        public void onFailed(String part) {
            store.onStarted();
            release(part);
        }

        private void release(String part) {
            SharedLeadership leadership = signals.leadership();
            if (leadership != null) {
                leadership.release(part);
            }
        }

        @Override
        public boolean isLeading() {
            return signals.leadership() != null;
        }
    }

    @Override
    public SharedState emptyState() {
        return restore(SharedState.EMPTY);
    }

    @Override
    public SharedState restore(Object snapshot) {
        store.restore((SharedState) snapshot);
        signals.reset();
        return (SharedState) snapshot;
    }

    @Override
    public CallHandler<SharedState> calls() {
        return procedures;
    }

    @Override
    public StateStore<SharedState> store() {
        return store;
    }

    @Override
    public Decision<Object, SharedState> handle(SharedState state, Object command) {
        handled.clear();
        return checked(state, dispatch(state, command));
    }

    private Decision<Object, SharedState> checked(SharedState state, Decision<Object, SharedState> decision) {
        if (!decision.events().isEmpty()) {
            DecisionCheck check = new DecisionCheck(runners, state, decision.state());
            handled.forEach(each -> check.run(each.runner(), each.decision().events()));
        }
        return decision;
    }

    private Decision<Object, SharedState> dispatch(SharedState state, Object command) {
        Object plain = command instanceof Traced traced ? traced.command() : command;
        Handling trace = command instanceof Traced traced ? traced.trace() : Handling.NONE;
        return switch (plain) {
            case InPart inPart -> {
                erasedSourceOf(inPart)
                        .ifPresent(source -> transactions.keys.eraser().onErased(source));
                yield handle(
                        state, inPart, command instanceof Traced ? new Traced(inPart.value(), trace) : inPart.value());
            }
            case ResultEraser.Start start -> {
                transactions.keys.eraser().start(start);
                yield Decision.none(state);
            }
            case Transact request -> transactions.handle(state, request, trace);
            case ProcedureHandler.ExpandedCall call -> procedures.handle(state, call, trace);
            case ProcedureCall call -> procedures.read(state, call);
            case LogCommand own -> handle(state, own);
            case ScheduledCalls.Discard discard -> scheduled.handle(state, discard);
            case MessageCommand.Discard discard -> scheduled.resolve(state, discard, discard.id(), discard.token());
            case MessageCommand.RetryOrDiscard request ->
                scheduled.resolve(state, request, request.id(), request.discards() ? "" : null);
            case CatalogHandler.AddBuiltIn add ->
                catalog.addParts(
                        state,
                        new LogCommand.AddParts(
                                List.of(add.part()), context.system().ignoreRef()));
            case AwaitPart await -> {
                leadership().hold(await);
                yield Decision.none(state);
            }
            case MessageCommand.Pause pause -> {
                leadership().pause(pause.id());
                yield toAllRelays(state, pause, pause.replyTo(), true);
            }
            case MessageCommand.Resume resume ->
                toAllRelays(state, resume, resume.replyTo(), leadership().resume(resume.id()));
            case MessageCommand.GetStatus query -> statusOf(state, query);
            default -> throw notForPart(plain);
        };
    }

    private Decision<Object, SharedState> handle(SharedState state, LogCommand command) {
        return switch (command) {
            case LogCommand.AddParts add -> catalog.addParts(state, add);
            case LogCommand.GetParts query -> read(state, query);
            case LogCommand.RetirePart retire -> catalog.retirePart(state, retire, runners);
            case LogCommand.RepeatPurge purge ->
                Decision.<Object, SharedState>none(state).withEvents(List.of(purge), state);
        };
    }

    private SharedLeadership leadership() {
        return Objects.requireNonNull(signals.leadership());
    }

    private Decision<Object, SharedState> handle(SharedState state, InPart inPart, Object command) {
        PartRunner runner = runnerFor(state, inPart);
        Decision<Object, Object> own = decide(state, runner, command);
        if (own.events().isEmpty()) {
            return own.withEvents(List.of(), state);
        }

        List<Object> events = new ArrayList<>(own.events().size());
        for (Object event : own.events()) {
            events.add(new InPart(inPart.part(), event));
        }
        return own.withEvents(events, state.with(runner.row, own.state()));
    }

    private Decision<Object, Object> decide(SharedState state, PartRunner runner, Object command) {
        runners.touch(runner.row.name());
        try {
            Decision<Object, Object> own = runner.machine.handle(runner.stateIn(state), command);
            if (!own.events().isEmpty()) {
                handled.add(new Handled(runner, own));
            }
            return own;
        } catch (PrerequisiteException e) {
            throw new PrerequisiteException(new InPart(runner.row.name(), e.prerequisite()));
        }
    }

    /**
     * Pauses or resumes the relays of all running parts, and replies whether all agree. The relay of a part that has
     * started since the pause does not.
     *
     * @param agrees the reply of the log itself
     */
    private Decision<Object, SharedState> toAllRelays(
            SharedState state, MessageCommand command, ActorRef<Boolean> replyTo, boolean agrees) {
        List<Step> replies = new ArrayList<>();
        runners.forEach(
                state,
                (runner, own) ->
                        replies.addAll(runner.machine.handle(own, command).steps()));
        boolean allAgree = replies.stream()
                .allMatch(step ->
                        step instanceof Step.Reply reply && reply.message().equals(true));
        return Decision.of(state, List.of(new Step.Reply(replyTo.unsafeUpcast(), agrees && allAgree)));
    }

    @Override
    public Decision<Object, SharedState> read(SharedState state, Object command) {
        return switch (command) {
            case InPart inPart -> readPart(state, inPart);
            case ReplicaLocals.Read read -> procedures.read(state, read);
            case ProcedureCall call -> procedures.read(state, call);
            case LogCommand.GetParts query -> CatalogHandler.decide(state, List.of(), query.replyTo());
            case MessageCommand.GetStatus query -> scheduled.read(state, query);
            case CallScheduler.FindCalls query -> scheduled.read(state, query);
            default -> throw notForPart(command);
        };
    }

    private Decision<Object, SharedState> readPart(SharedState state, InPart read) {
        PartRunner runner = runnerFor(state, read);
        Object value = read.value() instanceof MultiPartRead multiPart
                ? multiPart.withParts((part, other) -> replyTo(state, new InPart(part, other)))
                : read.value();
        Decision<Object, Object> own = runner.machine.read(runner.stateIn(state), value);
        return own.withEvents(own.events(), state);
    }

    /** Without parts, an operator's tool cannot tell a log from an actor, so the log replies like one. */
    private static Decision<Object, SharedState> statusOf(SharedState state, MessageCommand.GetStatus query) {
        if (!state.catalog.names().isEmpty()) {
            throw notForPart(query);
        }
        return Decision.of(state, List.of(new Step.Reply(query.replyTo().unsafeUpcast(), MessageStatus.NONE)));
    }

    private static RejectionException notForPart(Object command) {
        return new RejectionException(Rejection.of("A shared log takes only commands for its entity types, and not "
                + command.getClass().getName() + ". Send it to a type's group."));
    }

    private Object replyTo(SharedState state, InPart read) {
        return ((Step.Reply) readPart(state, read).steps().getFirst()).message();
    }

    /** Returns the runner that can handle {@code command}, or rejects it. */
    private PartRunner runnerFor(SharedState state, InPart command) {
        PartRunner runner = runners.running(command.part());
        if (runner == null || state.stateOf(runner.row) == null) {
            throw new RejectionException(new Rejection(
                    runners.isStarting(command.part()) ? ErrorCode.PART_STARTING : ErrorCode.PART_UNAVAILABLE,
                    "The request had no effect. " + runners.problemOf(command.part(), state)));
        } else if (command.value() instanceof CodecException unreadable) {
            throw new RejectionException(Rejection.ofUnreadableRequest(unreadable));
        }
        return runner;
    }

    @Override
    public @Nullable Object prerequisite(SharedState state, Object command) {
        if (command instanceof ProcedureHandler.ExpandedCall call
                && call.expansion().request() != null) {
            return prerequisite(state, call.expansion().request());
        } else if (command instanceof Transact request) {
            Object forKey = request.hasKey() ? prerequisiteOfKey(state, request) : null;
            return forKey != null ? forKey : transactions.prerequisite(state, request);
        }
        if (!(command instanceof InPart inPart)) {
            return null;
        }
        PartRunner runner = runners.running(inPart.part());
        if (runner == null || state.stateOf(runner.row) == null) {
            Object forCalls =
                    inPart.part().equals(Transact.CALLS_PART) ? scheduled.prerequisiteOfWrite(state, inPart) : null;
            if (forCalls != null) {
                return forCalls;
            }
            boolean mayWait = state.catalog.find(inPart.part()) != null
                    && leadership().mayWait(runners.isStarting(inPart.part()));
            return mayWait
                    ? new AwaitPart(Objects.requireNonNull(
                            log.addressing.addressOf(command).entityId()))
                    : null;
        }
        Object forResults = prerequisiteOfErasure(state, inPart);
        if (forResults != null) {
            return forResults;
        }
        Object first = inPart.value() instanceof CodecException
                ? null
                : runner.machine.prerequisite(runner.stateIn(state), inPart.value());
        return first == null ? null : new InPart(inPart.part(), first);
    }

    /** Returns the entity that a command erases, as a source of stored results. */
    private OptionalLong erasedSourceOf(InPart command) {
        String entityId = log.addressing.erasedBy(command);
        return entityId == null
                ? OptionalLong.empty()
                : OptionalLong.of(ResultSources.of(InPart.typeOf(command.part()), entityId));
    }

    /** An erasure waits until the results and the scheduled calls of its transactions are dropped. Only those of protocol version 9 can be found. */
    private @Nullable Object prerequisiteOfErasure(SharedState state, InPart command) {
        OptionalLong source = erasedSourceOf(command);
        if (source.isEmpty() || context.protocolVersion().getAsInt() < ProtocolVersion.NINTH) {
            return null;
        }
        String mailbox = log.addressing.addressOf(command).id();
        for (String part : List.of(Transact.KEYS_PART, Transact.CALLS_PART)) {
            if (state.catalog.find(part) != null
                    && runners.isStarting(part)
                    && leadership().mayWait(true)) {
                return new AwaitPart(mailbox, part);
            }
        }
        Object forResults = null;
        if (state.catalog.find(Transact.KEYS_PART) != null) {
            var _ = transactions.keys.runnerFor(state, command);
            forResults = transactions.keys.eraser().prerequisite(mailbox, source.getAsLong());
        }
        if (forResults != null) {
            return forResults;
        }
        Object forCalls = scheduled.prerequisiteOfErasure(state, mailbox, source.getAsLong());
        return forCalls == null || isRefused(state, command) ? null : forCalls;
    }

    /** Tries an erasure, because one that is refused must leave the scheduled calls. The refusal is repeated in this step. */
    private boolean isRefused(SharedState state, InPart erasure) {
        handled.clear();
        try {
            var _ = checked(state, handle(state, erasure, erasure.value()));
            return false;
        } catch (RuntimeException _) {
            return true;
        }
    }

    private @Nullable Object prerequisiteOfKey(SharedState state, Transact request) {
        if (state.catalog.find(Transact.KEYS_PART) == null) {
            return request.header().mode() == Transact.Mode.COMMIT
                            && log.types().containsKey(Transact.KEYS_PART)
                    ? new CatalogHandler.AddBuiltIn(Transact.KEYS_PART, request.keyMailbox())
                    : null;
        }
        return runners.isStarting(Transact.KEYS_PART) && leadership().mayWait(true)
                ? new AwaitPart(request.keyMailbox())
                : null;
    }

    @Override
    public boolean isAllowedInDispute(SharedState state, Object command, boolean isRead) {
        if (command instanceof Transact request) {
            return !request.hasKey()
                    && request.values().stream().allMatch(step -> isAllowedInDispute(state, step, false));
        }
        if (!(command instanceof InPart inPart)) {
            return command instanceof LogCommand.GetParts || command instanceof AwaitPart;
        }
        PartRunner runner = runners.running(inPart.part());
        return runner != null && runner.machine.isAllowedInDispute(runner.stateIn(state), inPart.value(), isRead);
    }

    @Override
    public boolean hasStashedKey(SharedState state, Object command, String key) {
        if (!(command instanceof InPart inPart)) {
            return false;
        }
        PartRunner runner = runners.running(inPart.part());
        return runner != null && runner.machine.hasStashedKey(runner.stateIn(state), inPart.value(), key);
    }

    @Override
    public SharedState apply(SharedState state, List<Object> events) {
        SharedState after = state;
        Map<String, List<InPart>> byPart = new LinkedHashMap<>();
        for (Object event : events) {
            if (event instanceof InPart inPart) {
                byPart.computeIfAbsent(inPart.part(), _ -> new ArrayList<>()).add(inPart);
            } else {
                after = CatalogHandler.apply(after, event);
                byPart.keySet().removeIf(after.catalog::isRetired);
            }
        }
        for (Map.Entry<String, List<InPart>> part : byPart.entrySet()) {
            Row row = Objects.requireNonNull(after.catalog.find(part.getKey()), part.getKey());
            after = after.with(row, applyTo(after, row, part.getValue()));
        }
        return after;
    }

    private Object applyTo(SharedState state, Row row, List<InPart> events) {
        PartRunner runner = runners.running(row.name());
        if (runner == null) {
            SuspendedPart suspended = (SuspendedPart) state.contentOf(row);
            for (InPart event : events) {
                suspended = suspended.with((UnreadEvent) event.value());
            }
            return suspended;
        }
        List<Object> own = new ArrayList<>(events.size());
        events.forEach(event -> own.add(runners.decoded(event)));
        return runner.machine.apply(runner.stateIn(state), own);
    }

    @Override
    public void onNotice(SharedState state, ReplicaNotice notice) {
        scheduled.onNotice(state, notice);
        switch (notice) {
            case ReplicaNotice.Proposed _ -> {
                for (Handled each : handled) {
                    each.runner()
                            .machine
                            .onNotice(each.decision().state(), new ReplicaNotice.Proposed(each.decision()));
                }
                handled.clear();
            }
            case ReplicaNotice.Rejected rejected -> {
                PartRunner runner = rejected.command() instanceof InPart inPart ? runners.running(inPart.part()) : null;
                if (runner != null) {
                    runner.machine.onNotice(
                            runner.stateIn(state),
                            new ReplicaNotice.Rejected(
                                    InPart.unwrap(rejected.command()), rejected.reason(), rejected.isTemporary()));
                }
            }
            case ReplicaNotice.Stopped _ -> runners.stop();
            case ReplicaNotice.Elected elected -> {
                transactions.keys.onElected(elected);
                signals.onNotice(state, notice);
            }
            case ReplicaNotice.Signaled _, ReplicaNotice.LineageChanged _ -> signals.onNotice(state, notice);
        }
    }

    @Override
    public Optional<Checksum> checksum(SharedState state) {
        return Optional.of(reports.checksum(state));
    }

    @Override
    public TimerSchedule<Object> timers(SharedState state) {
        return reports.timers(state);
    }

    @Override
    public FailedEntities failures(SharedState state) {
        return reports.failures(state);
    }

    @Override
    public Constraints constraints(SharedState state) {
        return reports.constraints(state);
    }

    @Override
    public Parts<SharedState> parts() {
        return reports;
    }
}
