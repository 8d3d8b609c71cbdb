package org.uitto.replicated.internal.state;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.SizeLimit;
import org.uitto.log.EntryKind;
import org.uitto.log.Payloads;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.codec.LocalCopies;
import org.uitto.replicated.internal.codec.RejectedCommandLogger;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.GroupKeys;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.PrerequisiteException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.machine.Traced;
import org.uitto.replicated.internal.part.CallHandler;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Delayed;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.Deduplicator;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.ReadOnlyResult;
import org.uitto.replicated.internal.session.ReadOnlyResults;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.replicated.internal.state.HandledCommand.Unconfirmed;
import org.uitto.replicated.internal.state.LeaderTermState.LeadershipSetup;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * Asks the state machine for the decision of one command at a time, and turns it into a log entry, a result that waits for a leadership
 * confirmation, or a rejection. Holds the speculative state of one term. Not thread-safe.
 */
final class CommandProposer<Command, Event, State> {
    /** An upper bound for a command entry without its reply and events. */
    private static final int MAX_HEADER_BYTES = 48;

    /** Above this size, waiting until a proxy has its read-only results is cheaper than logging them. */
    private static final int MAX_LOGGED_RESULT_BYTES = 256 * 1024;

    /** The most prerequisites of a transaction, for each of its entities. */
    private static final int MAX_PREREQUISITES = 16;

    /** The state after all handled commands, including the uncommitted ones. */
    State speculative;

    /** See {@link Decision#maxPendingCount}. */
    long maxPendingCount = Long.MAX_VALUE;

    private final StateMachine<Command, Event, State> machine;
    private final EntityAddressing entities;
    private final LeadershipSetup setup;
    private final GroupTime time;
    private final Deduplicator deduplicator;
    private final CommandFences fences;
    private final CommandMailboxes<Command> mailboxes;
    private final PendingEffects<Event, State> waiting;
    private final LeadershipConfirmations confirmations;
    private final SlowHandlerLogger slowHandlers;
    private final RejectedCommandLogger rejections;
    private final CommandEntryWriter entries;
    private final LocalCopies copies;
    private final ReadOnlyResult.ReplySerializer replySerializer = this::serializeReadOnlyReply;

    private final ProposalThrottle throttle;

    /** The entries that are not yet passed to Raft. */
    private Payloads.Builder proposals = new Payloads.Builder();

    CommandProposer(
            State speculative,
            StateMachine<Command, Event, State> machine,
            LeadershipSetup setup,
            GroupTime time,
            Deduplicator deduplicator,
            CommandFences fences,
            CommandMailboxes<Command> mailboxes,
            PendingEffects<Event, State> waiting,
            LeadershipConfirmations confirmations,
            SlowHandlerLogger slowHandlers) {
        this.speculative = speculative;
        this.machine = machine;
        this.entities = setup.entities();
        this.setup = setup;
        this.throttle = new ProposalThrottle(setup.clock());
        this.time = time;
        this.deduplicator = deduplicator;
        this.fences = fences;
        this.mailboxes = mailboxes;
        this.waiting = waiting;
        this.confirmations = confirmations;
        this.slowHandlers = slowHandlers;
        this.rejections = new RejectedCommandLogger(setup.context()::getLog);
        this.entries = new CommandEntryWriter(setup.codec(), setup.limits());
        this.copies = new LocalCopies(setup.codec());
    }

    void proposeSession(SessionEntry opening) {
        proposals.add(EntryKind.SESSION_OPENED, opening.toBytes());
    }

    /** Marks the place of a reply that an earlier leader has stored, for the side effects that follow. */
    void markRepeated(CommandOrigin origin, @Nullable String entityId) {
        ReadOnlyResult none = new ReadOnlyResult(origin, null, null, replySerializer);
        addPending(new Unconfirmed<>(none, entityId, noChange(), confirmations.awaitQuorum()).asRepeated());
    }

    private Decision<Event, State> noChange() {
        return Decision.none(speculative);
    }

    /** Runs the command handler. Returns false if its decision is discarded, because the command has to wait in its session. */
    boolean runHandler(QueuedCommand<Command> queued) {
        LeaderSession session = queued.session;
        CommandOrigin origin = queued.origin;
        Command command = queued.command;
        String entityId = queued.entityId;
        Command handled = command;
        Rejection rejection;
        try {
            if (command instanceof ProcedureCall call) {
                Command expanded = expand(queued, call);
                if (expanded == null) {
                    return true;
                }
                handled = expanded;
            } else if (postpone(queued, machine.prerequisite(speculative, command))) {
                return true;
            }
            Decision<Event, State> decision = machine.handle(speculative, traced(handled, origin.handling()));
            maxPendingCount = decision.isConsumed() ? decision.maxPendingCount() : maxPendingCount;
            if (!decision.events().isEmpty()) {
                return propose(queued, decision);
            } else if (session == null || !EffectRunner.hasSideEffects(origin, decision)) {
                awaitConfirmation(
                        session, resultOf(queued, decision).dependingOn(queued.participants), entityId, decision);
            } else if (logOutdatedResults(session, queued, decision)) {
                // The entry keeps the next leader from repeating the side effects.
                ReadOnlyResult result = resultOf(queued, decision);
                log(result, entityId, decision, result.toResult(CommandResult.ANY_ATTEMPT));
            } else {
                return false;
            }
            return true;
        } catch (PrerequisiteException e) {
            return postpone(queued, e.prerequisite());
        } catch (TemporaryRejectionException e) {
            reject(queued, e.rejection(), true);
            return true;
        } catch (RejectionException e) {
            // Only its handler can show that a command needs the index. The leader retries its own commands anyway.
            boolean needsIndex = e.rejection().code().is(ErrorCode.UNIQUE_UNAVAILABLE);
            if (!needsIndex || session == null || !postpone(queued, machine.prerequisite(speculative, handled))) {
                reject(queued, e.rejection(), needsIndex || e.rejection().code().isOfUnavailablePart());
            }
            return true;
        } catch (SlicesMovedException e) {
            rejection = e.rejection();
        } catch (ReplicationException.IdempotencyKeyReused e) {
            rejection = new Rejection(ErrorCode.KEY_REUSED, String.valueOf(e.getMessage()));
        } catch (ReplicationException.AlreadyHandled e) {
            rejection = new Rejection(ErrorCode.ALREADY_HANDLED, String.valueOf(e.getMessage()));
        } catch (GroupKeys.OutcomeUnknownException e) {
            rejection = new Rejection(ErrorCode.KEY_OUTCOME_UNKNOWN, String.valueOf(e.getMessage()));
        } catch (ReplicationException.OutboxFull e) {
            rejection = new Rejection(ErrorCode.OUTBOX_FULL, String.valueOf(e.getMessage()));
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            rejections.logRejection(command, "cannot be replicated", e);
            rejection = e instanceof CodecException codec
                    ? Rejection.of(codec)
                    : new Rejection(ErrorCode.NOT_SERIALIZABLE, String.valueOf(e.getMessage()));
        } catch (Throwable thrown) { // Crashing would not help, because the next leader would get the same command.
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            rejections.logRejection(command, "was not handled: its handler failed", e);
            rejection = new Rejection(
                    ErrorCode.HANDLER_FAILED, "Its handler failed: " + ApplicationExceptionPolicy.describe(e));
        } finally {
            slowHandlers.check("the command or event handler of", entities.messageOf(command), entityId);
        }
        reject(queued, rejection);
        return true;
    }

    /** Returns the command to handle in place of a call; null if the call has returned to its mailboxes. */
    @SuppressWarnings("unchecked") // A shared log takes any object.
    private @Nullable Command expand(QueuedCommand<Command> queued, ProcedureCall call) {
        CallHandler<State> calls = Objects.requireNonNull(machine.calls(), "Only a shared log runs procedures");
        Set<String> atTurn = queued.participants == null ? Set.of() : new HashSet<>(queued.participants);
        CallHandler.Result result;
        try {
            result = calls.expand(
                    speculative, call, key -> mailboxes.isOccupied(key) && !atTurn.contains(key), queued.loadCount);
        } finally {
            slowHandlers.start(); // The shared log names a slow procedure.
        }
        if (result instanceof CallHandler.Expanded expanded) {
            queued.addParticipants(expanded.mailboxes());
            return (Command) expanded.command();
        } else if (result instanceof CallHandler.Postponed postponed) {
            queued.addParticipants(postponed.mailboxes());
            if (!postpone(queued, (Command) postponed.prerequisite())) {
                mailboxes.enqueue(queued, false);
            }
        } else {
            if (queued.loadCount++ == 0) {
                CommandOrigin origin = queued.origin;
                setup.replies()
                        .add(
                                origin.proxy(),
                                new Delayed(origin.number(), origin.header().attempt()));
            }
            mailboxes.enqueue(queued, true);
            mailboxes.hold(queued.entityId);
            ((CallHandler.Unloaded) result)
                    .commands()
                    .get()
                    .thenAcceptAsync(
                            commands -> {
                                queued.unloaded = commands;
                                mailboxes.release(queued.entityId);
                            },
                            mailboxes);
        }
        return null;
    }

    /** Returns a command to its mailbox, behind its prerequisite, if it has one. */
    private boolean postpone(QueuedCommand<Command> queued, @Nullable Command prerequisite) {
        if (prerequisite != null
                && queued.participants != null
                && ++queued.prerequisiteCount > MAX_PREREQUISITES * queued.entityCount()) {
            // Entities that fail to start would take turns without end.
            reject(queued, Rejection.of("The entities of the transaction have failed to start; see the leader's log."));
        } else if (prerequisite != null) {
            mailboxes.enqueue(queued, true);
            mailboxes.addFirst(prerequisite);
        }
        return prerequisite != null;
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // The outermost state machine takes any object.
    private Command traced(Command command, Handling trace) {
        return trace == Handling.NONE ? command : (Command) new Traced(command, trace);
    }

    /**
     * Rejects a command. The rejection is sent only after leadership is confirmed, because an earlier attempt may be in
     * another node's log, and would take effect if that node became leader.
     */
    void reject(@Nullable LeaderSession session, CommandOrigin origin, @Nullable String entityId, Rejection reason) {
        awaitConfirmation(session, new ReadOnlyResult(origin, null, reason, replySerializer), entityId, noChange());
    }

    void reject(QueuedCommand<Command> queued, Rejection reason) {
        reject(queued, reason, false);
    }

    private void reject(QueuedCommand<Command> queued, Rejection reason, boolean isTemporary) {
        if (queued.session == null) {
            queued.origin.handling().ended("rejected");
            machine.onNotice(speculative, new ReplicaNotice.Rejected(queued.command, reason, isTemporary));
        } else {
            ReadOnlyResult result = rejectionOf(queued, reason);
            awaitConfirmation(queued.session, result.dependingOn(queued.participants), queued.entityId, noChange());
        }
    }

    private ReadOnlyResult rejectionOf(QueuedCommand<Command> queued, Rejection reason) {
        boolean isRepeatOfStashed = entities.messageOf(queued.command) instanceof KeyedCommand keyed
                && machine.hasStashedKey(speculative, queued.command, keyed.key());
        return new ReadOnlyResult(
                queued.origin, null, isRepeatOfStashed ? reason.besideStashedCommand() : reason, replySerializer);
    }

    private void addPending(HandledCommand<Event, State> handled) {
        waiting.add(handled);
        if (handled.decision.hasBarrier()) {
            mailboxes.hold(handled.entityId);
        }
        List<Step> steps = handled.decision.steps();
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof Step.OfEntity own) {
                addEffect(handled.origin, own);
            }
        }
    }

    /** Adds the effect of one entity directly behind the entry of its transaction, whose commit is all that it waits for. */
    private void addEffect(CommandOrigin transaction, Step.OfEntity own) {
        CommandOrigin origin = new CommandOrigin(
                transaction.proxy(), transaction.header(), transaction.number(), Optional.empty(), true, Handling.NONE);
        ReadOnlyResult none = new ReadOnlyResult(origin, null, null, replySerializer);
        Decision<Event, State> effect = own.decision().withEvents(List.of(), speculative);
        addPending(new Unconfirmed<>(none, own.entityId(), effect, 0).asAnswered());
    }

    /** Computes the result of a command without events. */
    private ReadOnlyResult resultOf(QueuedCommand<Command> queued, Decision<Event, State> decision) {
        try {
            Object reply = EffectRunner.replyFor(queued.origin, decision);
            if (queued.session != null && reply instanceof TransactionOutcome.Done done) {
                queued.session.onResult(queued.origin, done.bytes().length);
            }
            String unhandled = reply == null ? decision.unhandledReason() : null;
            return unhandled == null
                    ? new ReadOnlyResult(queued.origin, reply, null, replySerializer)
                    : rejectionOf(queued, Rejection.of(unhandled));
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            setup.context()
                    .getLog()
                    .error(
                            "The function that computes the reply threw an exception, for a command that persisted no events",
                            e);
            return rejectionOf(
                    queued, Rejection.of("Its reply function failed: " + ApplicationExceptionPolicy.describe(e)));
        }
    }

    private ByteString serializeReadOnlyReply(Object reply, CommandOrigin origin) throws CodecException {
        try {
            return setup.limits().reply(reply, origin.header().acceptsChunks(), setup.codec());
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            if (!origin.isLocal()) {
                setup.context().getLog().error("Cannot serialize a reply", e);
            }
            throw e;
        }
    }

    /** Even a command without a reply waits, because a deposed leader may have ignored it on a stale state. */
    private void awaitConfirmation(
            @Nullable LeaderSession session,
            ReadOnlyResult result,
            @Nullable String entityId,
            Decision<Event, State> decision) {
        if (session != null) {
            session.results().add(result, entityId);
        } else if (decision.steps().isEmpty() && !decision.hasBarrier()) {
            return;
        }
        addPending(new Unconfirmed<>(result, entityId, decision, confirmations.awaitQuorum()));
    }

    /**
     * Logs the results that a command would outdate; see {@link ReadOnlyResults}. Returns false if the command has to
     * wait for their acknowledgement instead.
     */
    private boolean logOutdatedResults(
            LeaderSession session, QueuedCommand<Command> queued, Decision<Event, State> decision)
            throws CodecException {
        CommandOrigin origin = queued.origin;
        String entityId = queued.entityId;
        List<ReadOnlyResult> outdated = queued.participants == null
                ? session.results().outdatedBy(entityId, origin.number())
                : session.results().outdatedByAny(queued.participants, origin.number());
        if (outdated.isEmpty()) {
            return true;
        }
        long maxTotalBytes = origin.header().acknowledges() ? MAX_LOGGED_RESULT_BYTES : Long.MAX_VALUE;
        // In a mailbox it would delay other clients, and a handler with a barrier may have acted.
        boolean mayWait = !queued.hasLeftSession && !decision.hasBarrier();
        if (mayWait && !ReadOnlyResults.canLog(outdated, maxStoredReplyBytes(), maxTotalBytes)) {
            session.awaitAcknowledgement(outdated.getLast().origin().number());
            return false;
        }
        for (ReadOnlyResult result : outdated) {
            log(result, entityId, noChange(), null);
            session.results().onLogged(result);
        }
        return true;
    }

    /** Logs the results of an entity that sends itself a command. One of their handlers may have caused it, and would do so again in a retry. */
    private void logResultsOf(String entityId) throws CodecException {
        for (LeaderSession session : deduplicator.senders()) {
            for (ReadOnlyResult result : session.results().outdatedBy(entityId, Long.MAX_VALUE)) {
                log(result, entityId, noChange(), null);
                session.results().onLogged(result);
            }
        }
    }

    private int maxStoredReplyBytes() {
        return setup.limits().events().maxBytes() - MAX_HEADER_BYTES;
    }

    /** Proposes an entry without events, which stores {@code result} in its session. */
    private void log(
            ReadOnlyResult result,
            @Nullable String entityId,
            Decision<Event, State> decision,
            @Nullable CommandResult answer)
            throws CodecException {
        byte[] stored = result.toStored();
        Optional<byte[]> reply = stored.length == 0
                ? Optional.empty()
                : Optional.of(
                        stored.length > maxStoredReplyBytes() || result.mayContainErasedData()
                                ? SessionReplyCache.evicted()
                                : stored);
        CommandEntry written = entries.write(result.origin(), time.millis(), List.of(), reply);
        addPending(new Proposed<>(result.origin(), entityId, decision, answer, written, addEntry(written)));
    }

    /** Proposes the events of {@code decision}, or rejects the command. Returns false if it has to wait in its session. */
    private boolean propose(QueuedCommand<Command> queued, Decision<Event, State> decision) throws CodecException {
        LeaderSession session = queued.session;
        CommandOrigin origin = queued.origin;
        String entityId = queued.entityId;
        List<Event> events = decision.events();
        Optional<Rejection> lackOfMemory =
                setup.memory() == null || !setup.memory().isReached()
                        ? Optional.empty()
                        : setup.memory().rejection(decision.growth().getAsInt());
        if (lackOfMemory.isPresent()) {
            reject(queued, lackOfMemory.get());
            return true;
        } else if (!setup.gate().admits(events, () -> hold(queued))) {
            return true;
        } else if (session != null && !logOutdatedResults(session, queued, decision)) {
            return false;
        } else if (session == null && entityId != null && decision.hasBarrier()) {
            logResultsOf(entityId);
        }
        Object reply = EffectRunner.replyFor(origin, decision);
        Optional<byte[]> replyBytes = reply == null ? Optional.empty() : serializeReply(reply, origin, queued.command);
        CommandEntry written = entries.write(origin, time.millis(), events, replyBytes);
        SizeLimit limit = setup.limits().eventsFor(origin, written.reply());
        if (entries.lengthBytes() > limit.maxBytes()) {
            reject(
                    queued,
                    new Rejection(
                            ErrorCode.TOO_LARGE,
                            "Its events and its reply have " + entries.lengthBytes() + " bytes or more; "
                                    + limit.inWords()));
            return true;
        }
        machine.onNotice(decision.state(), new ReplicaNotice.Proposed(decision));
        speculative = decision.state();
        if (session != null && replyBytes.isPresent()) {
            session.onResult(origin, replyBytes.get().length);
        }
        fences.onProposed(queued, decision);
        for (Event event : events) {
            if (entities.subjectInPart(event).impact() != EntityAddressing.Impact.NONE) {
                deduplicator.onErasure();
            }
        }
        CommandResult result = origin.isLocal() && reply != null
                ? new RepliedLocally(
                        origin.number(),
                        CommandResult.ANY_ATTEMPT,
                        replyBytes.isEmpty() ? reply : copies.withBytes(reply, replyBytes.get()))
                : CommandResult.ofCommitted(origin.number(), written.reply().orElse(new byte[0]));
        addPending(new Proposed<>(origin, entityId, decision, result, written, addEntry(written)));
        return true;
    }

    /** Returns a command to its mailbox, and returns the task that lets it be handled again. */
    private Runnable hold(QueuedCommand<Command> queued) {
        mailboxes.enqueue(queued, true);
        mailboxes.hold(queued.entityId);
        return () -> mailboxes.release(queued.entityId);
    }

    /**
     * Serializes a reply. Empty for an unserializable reply to a local caller that 0.1 would not have logged either.
     */
    private Optional<byte[]> serializeReply(Object reply, CommandOrigin origin, Command command) throws CodecException {
        try {
            return Optional.of(setup.codec().writeReply(reply, setup.limits().events()));
        } catch (CodecException e) {
            if (origin.isLocal() && ReplyTargets.returnedBy(command).isEmpty()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Adds the entry that was just written to the next proposal, and returns its size. */
    private int addEntry(CommandEntry written) {
        int lengthBytes = entries.propose(written, proposals);
        throttle.onAdded(lengthBytes);
        return lengthBytes;
    }

    ProposalThrottle throttle() {
        return throttle;
    }

    /** Removes and returns the entries proposed since the last call, for Raft to replicate. */
    Optional<Payloads> takeProposals() {
        if (proposals.count() == 0) {
            return Optional.empty();
        }
        throttle.onProposed();
        Payloads payloads = proposals.build();
        proposals = new Payloads.Builder();
        return Optional.of(payloads);
    }
}
