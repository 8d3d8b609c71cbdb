package org.uitto.replicated.internal.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.SizeLimit;
import org.uitto.log.EntryKind;
import org.uitto.log.Payloads;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.codec.RejectedCommandLogger;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.Barriers;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandKey;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.Deduplicator;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.ReadOnlyResult;
import org.uitto.replicated.internal.session.ReadOnlyResults;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.replicated.internal.state.HandledCommand.Unconfirmed;

/**
 * The replica's state for one term as leader: the speculative state, which includes all handled commands, and the
 * commands that wait for a commit or a leadership confirmation. Discarded when the leadership ends.
 */
public final class LeaderTermState<Command, Event, State> {
    /** Larger than the difference between the bounded clocks of two nodes. */
    static final long CLOCK_TOLERANCE_MILLIS = 3_000;

    /**
     * The parameters of a leadership.
     *
     * @param sessions the committed sessions
     * @param appliedIndex supplies the last applied index
     * @param clock milliseconds since the epoch
     * @param memory null if no memory limit applies
     * @param dispute why new commands are rejected, if there is a reason
     * @param hasFourthVersion whether the group has agreed on protocol version 4
     */
    public record LeadershipSetup(
            ValueCodec codec,
            ReplicaSettings settings,
            Sessions sessions,
            LongSupplier appliedIndex,
            ReplyBatcher replies,
            LongSupplier clock,
            ActorContext<ReplicaInput> context,
            EventAndReplySizeLimits limits,
            @Nullable GroupMemoryLimit memory,
            Supplier<Optional<String>> dispute,
            BooleanSupplier hasFourthVersion) {}

    /** An upper bound for a command entry without its reply and events. */
    private static final int MAX_HEADER_BYTES = 48;

    /** Above this size, waiting until a proxy has its read-only results is cheaper than logging them. */
    private static final int MAX_LOGGED_RESULT_BYTES = 256 * 1024;

    private final long term;
    private final StateMachine<Command, Event, State> machine;
    private final EntityAddressing entities;
    private final LeadershipSetup setup;
    private final ReplyBatcher replies;
    private final Deduplicator deduplicator;
    private final EffectRunner<Event, State> effects;
    private final RejectedCommandLogger rejections;
    private final SlowHandlerLogger slowHandlers;
    private final CommandEntryWriter entries;
    private final DeliveryTracker deliveries;
    private final CommandMailboxes<Command> mailboxes;

    /** The sessions whose next command waits for a mailbox that it cannot enter. */
    private final Set<LeaderSession> blockedSessions = new LinkedHashSet<>();

    /** The sessions whose next commands wait for the store. */
    private final Set<LeaderSession> loadingSessions = new HashSet<>();

    private final ReadOnlyResult.ReplySerializer replySerializer = this::serializeReadOnlyReply;
    private final Effect<Event, State> noEffect = Inside.effect(List.of(), List.of());

    private final LeadershipConfirmations confirmations = new LeadershipConfirmations();
    private final PendingEffects<Event, State> waiting = new PendingEffects<>(confirmations);
    private State speculative;
    private long timeMillis;
    private long setbackMillis;

    private final Queue<ActorRef<ProxyInput>> sessionRequesters = new ArrayDeque<>();

    // The entries that the commands of the current batch propose.
    private Payloads.Builder proposals = new Payloads.Builder();

    private boolean isCleanupScheduled;

    /** @param uncommitted the result of the uncommitted part of the log when this leadership began */
    public LeaderTermState(
            long term,
            SpeculativeState<State> uncommitted,
            StateMachine<Command, Event, State> machine,
            LeadershipSetup setup) {
        this.term = term;
        this.speculative = uncommitted.state();
        this.timeMillis = uncommitted.timeMillis();
        this.machine = machine;
        this.entities = machine.addressing();
        this.setup = setup;
        this.replies = setup.replies();
        this.deduplicator = new Deduplicator(
                setup.sessions(), replies, this::unansweredKeys, this::ownerOf, setup.hasFourthVersion());
        this.entries = new CommandEntryWriter(setup.codec(), setup.limits());
        this.deliveries = new DeliveryTracker(term, replies, setup.context());
        this.mailboxes = new CommandMailboxes<>(term, setup.context(), entities);
        this.slowHandlers = new SlowHandlerLogger(setup.context());
        this.effects = new EffectRunner<>(
                replies, deliveries, entities, mailboxes::release, slowHandlers, setup.context()::getLog);
        this.rejections = new RejectedCommandLogger(setup.context()::getLog);
    }

    public long term() {
        return term;
    }

    /** Proposes a new session for {@code proxy}. */
    public void openSession(ActorRef<ProxyInput> proxy) {
        advanceTime();
        ReplicaSettings settings = setup.settings();
        SessionEntry opening = new SessionEntry(
                timeMillis, settings.sessionExpiry().toMillis(), settings.maxSessions(), ownerOf(proxy));
        proposals.add(EntryKind.SESSION_OPENED, opening.toBytes());
        sessionRequesters.add(proxy);
    }

    private long ownerOf(ActorRef<?> proxy) {
        return ProxyAddress.ownerOf(proxy, setup.codec().address());
    }

    /** Notifies the proxy of the oldest proposed session that it is committed. */
    void onSessionOpened(long session) {
        replies.tell(sessionRequesters.remove(), new SessionOpened(session));
    }

    public LeadershipConfirmations confirmations() {
        return confirmations;
    }

    private void advanceTime() {
        long nowMillis = setup.clock().getAsLong();
        if (timeMillis - nowMillis > CLOCK_TOLERANCE_MILLIS) {
            setbackMillis += timeMillis - nowMillis;
            timeMillis = nowMillis;
        } else {
            timeMillis = Math.max(timeMillis, nowMillis);
        }
    }

    /** Returns by how many milliseconds the time has turned out to be ahead of the clock since the last call; normally 0. */
    public long takeSetback() {
        advanceTime();
        long taken = setbackMillis;
        setbackMillis = 0;
        return taken;
    }

    /** Queues {@code batch} in its session, and returns that; null if the batch is refused or repeated. */
    public @Nullable LeaderSession admit(CommandBatch batch) {
        advanceTime();
        if (!isCleanupScheduled) {
            scheduleCleanup();
        }
        deliveries.onBatch(batch);
        return deduplicator.admit(batch, timeMillis);
    }

    private void scheduleCleanup() {
        isCleanupScheduled = true;
        ActorContext<ReplicaInput> context = setup.context();
        context.scheduleOnce(Deduplicator.IDLE_TIME, context.getSelf(), new ReplicaInput.FreeIdleSessions(term));
    }

    /** Frees the results that idle sessions hold in memory. */
    public void freeIdleSessions(ReplicaInput.FreeIdleSessions timer) {
        if (timer.term() == term) {
            isCleanupScheduled = false;
            if (deduplicator.freeIdle()) {
                scheduleCleanup();
            }
        }
    }

    /** Handles a proxy's acknowledgement, and returns its session; null if that is not open. */
    public @Nullable LeaderSession acknowledge(ReplicaInput.Acknowledgement acknowledgement) {
        advanceTime();
        deliveries.onAcknowledged(acknowledgement);
        LeaderSession session = deduplicator.find(acknowledgement.session(), timeMillis);
        if (session != null) {
            session.acknowledge(acknowledgement);
        }
        return session;
    }

    public DeliveryTracker deliveries() {
        return deliveries;
    }

    private Set<CommandKey> unansweredKeys() {
        Set<CommandKey> keys = new HashSet<>();
        forEachUnanswered(handled -> keys.add(handled.origin.key()));
        return keys;
    }

    private void forEachUnanswered(Consumer<HandledCommand<Event, State>> action) {
        Consumer<HandledCommand<Event, State>> filter = handled -> {
            if (!handled.isAnswered) {
                action.accept(handled);
            }
        };
        effects.forEachBlocked(filter);
        waiting.forEach(filter);
    }

    /** Returns whether side effects are pending, which would not run if the leadership ended now. */
    public boolean hasPendingSideEffects() {
        return effects.blockedCount() > 0
                || waiting.anyMatch(handled -> EffectRunner.hasSideEffects(handled.origin, handled.effect));
    }

    /** Returns the state after all handled commands, including the uncommitted ones. */
    public State speculativeState() {
        return speculative;
    }

    /** Returns whether so much is uncommitted or queued that a new command is rejected as overload. */
    public boolean isOverloaded() {
        return isFull() || mailboxes.sessionCommandCount() >= setup.settings().maxUncommittedCommands();
    }

    /** Returns whether so much is uncommitted that no further command can be handled. */
    public boolean isFull() {
        return waiting.count() >= setup.settings().maxUncommittedCommands()
                || waiting.uncommittedBytes() >= setup.settings().maxUncommittedBytes()
                || holdsTooManyCopies();
    }

    private boolean holdsTooManyCopies() {
        return machine.inspector().isMemoryExhaustedBy(waiting.count() + effects.blockedCount());
    }

    public Mailboxes<Command> mailboxes() {
        return mailboxes;
    }

    /** Handles the commands in the mailboxes whose turn has come. In a dispute, those of clients are rejected, and the leader's own wait. */
    public void handleQueued() {
        advanceTime();
        while (!isFull()) {
            QueuedCommand<Command> next = setup.dispute().get().isEmpty()
                    ? mailboxes.poll(any -> true)
                    : mailboxes.poll(queued ->
                            queued.session != null || machine.isAllowedInDispute(speculative, queued.command));
            if (next == null) {
                return;
            } else if (next.isGivenUp()) {
                next.origin.handling().ended("given-up");
            } else if (setup.dispute().get().isPresent() && !machine.isAllowedInDispute(speculative, next.command)) {
                reject(next, Rejection.of(setup.dispute().get().orElseThrow()));
            } else if (!startLoading(next)) {
                slowHandlers.start();
                runHandler(next);
            }
        }
    }

    /** Replaces the speculative state before the first command. */
    public void startFrom(State committed) {
        speculative = committed;
    }

    /** Forgets the changes of the speculative state that the store has written. */
    public void trimState() {
        StateStore<State> store = machine.store();
        if (store != null) {
            speculative = store.trim(speculative);
        }
    }

    /** Starts to load what {@code commands} need, unless they can be handled now. Returns whether their session has to wait for that. */
    public boolean startLoading(LeaderSession session, List<?> commands) {
        StateStore<State> store = machine.store();
        if (store == null || store.isLoaded(speculative, commands)) {
            return false;
        }
        loadingSessions.add(session);
        store.load(speculative, commands, () -> {
            loadingSessions.remove(session);
            blockedSessions.add(session);
        });
        return true;
    }

    /** Likewise for a command from a mailbox, which returns there. */
    private boolean startLoading(QueuedCommand<Command> queued) {
        StateStore<State> store = machine.store();
        if (store == null || store.isLoaded(speculative, List.of(queued.command))) {
            return false;
        }
        mailboxes.enqueue(queued, true);
        mailboxes.hold(queued.entityId);
        store.load(speculative, List.of(queued.command), () -> mailboxes.release(queued.entityId));
        return true;
    }

    public boolean isLoading(LeaderSession session) {
        return !loadingSessions.isEmpty() && loadingSessions.contains(session);
    }

    public boolean isBlocked(LeaderSession session) {
        return blockedSessions.contains(session) || isLoading(session);
    }

    /** Removes and returns the sessions that may be able to continue. They take turns at being the first. */
    public List<LeaderSession> takeBlockedSessions() {
        if (blockedSessions.isEmpty()) {
            return List.of();
        }
        List<LeaderSession> taken = new ArrayList<>(blockedSessions);
        blockedSessions.clear();
        Collections.rotate(taken, -1);
        return taken;
    }

    /** Announces the next batch of commands. */
    public void beginBatch() {
        deduplicator.beginBatch();
        slowHandlers.start();
    }

    /**
     * Handles one command of {@code session} on the speculative state. A duplicate gets its original result, even if that leader had other classes.
     *
     * @param command a {@link CodecException} if it cannot be deserialized
     * @return false if it has to wait in its session
     */
    @SuppressWarnings("unchecked")
    public boolean handle(LeaderSession session, CommandOrigin origin, Object command) {
        String entityId = entities.addresseeOf(command);
        boolean mustWait = session.mustWait(origin.number());
        if (mailboxes.takesRetry(session, origin)) {
            origin.handling().ended("repeated");
        } else if (!mustWait && deduplicator.isDuplicate(session, origin)) {
            if (!session.hasPassed(origin.number()) && EffectRunner.isTracked(origin)) {
                ReadOnlyResult none = new ReadOnlyResult(origin, null, null, replySerializer);
                addPending(new Unconfirmed<>(none, entityId, noEffect, speculative, confirmations.awaitQuorum())
                        .asRepeated());
            }
            origin.handling().ended("repeated");
        } else if (isOverloaded()) {
            fail(origin, Failure.OVERLOADED, overloadMessage());
            return true; // Later commands wait until the proxy has retried it or given it up.
        } else if (!mustWait && command instanceof CodecException unreadable) {
            reject(session, origin, null, Rejection.of(String.valueOf(unreadable.getMessage())));
        } else if (!mustWait
                && setup.dispute().get().isPresent()
                && !machine.isAllowedInDispute(speculative, command)) {
            reject(session, origin, entityId, Rejection.of(setup.dispute().get().orElseThrow()));
        } else if (mustWait || !dispatch(session, new QueuedCommand<>(session, origin, (Command) command, entityId))) {
            origin.handling().ended("deferred");
            return false;
        }
        session.onHandled(origin.number());
        return true;
    }

    /** Handles a command now, or leaves it in its entity's mailbox. Returns false if it has to wait in its session instead. */
    private boolean dispatch(LeaderSession session, QueuedCommand<Command> queued) {
        boolean isOccupied = mailboxes.isOccupied(queued.entityId);
        // Before version 4, the next leader would not accept the gap that later commands leave in the log.
        if (isOccupied
                && (entities.equals(EntityAddressing.NONE)
                        || (queued.entityId != null && setup.hasFourthVersion().getAsBoolean()))) {
            mailboxes.enqueue(queued, false);
        } else if (isOccupied || (queued.entityId == null && mailboxes.hasCommandsOf(session))) {
            blockedSessions.add(session);
            return false;
        } else if (queued.entityId == null && startLoading(session, List.of(queued.command))) {
            return false; // What a query of the whole group needs depends on the commands before it.
        } else {
            return runHandler(queued);
        }
        return true;
    }

    private String overloadMessage() {
        return "The leader is overloaded: " + (waiting.count() + mailboxes.sessionCommandCount()) + " commands and "
                + waiting.uncommittedBytes()
                + " bytes of events are waiting to be committed (uitto.replica.max-uncommitted-commands,"
                + " uitto.replica.max-uncommitted-bytes)"
                + (holdsTooManyCopies()
                        ? ", each with a copy of a large mutable state; see docs/guide/behaviors.md"
                        : "");
    }

    /** Runs the command handler. Returns false if its effect is discarded, because the command has to wait in its session. */
    private boolean runHandler(QueuedCommand<Command> queued) {
        LeaderSession session = queued.session;
        CommandOrigin origin = queued.origin;
        Command command = queued.command;
        String entityId = queued.entityId;
        Command prerequisite = machine.prerequisite(speculative, command);
        if (prerequisite != null) {
            mailboxes.enqueue(queued, true);
            mailboxes.addFirst(prerequisite);
            return true;
        }
        mailboxes.onHandling(queued);
        Rejection rejection;
        try {
            Effect<Event, State> effect = machine.handle(speculative, command);
            if (!Inside.events(effect).isEmpty()) {
                return propose(queued, effect);
            } else if (session == null || !EffectRunner.hasSideEffects(origin, effect)) {
                awaitConfirmation(session, resultOf(origin, effect), entityId, effect);
            } else if (logOutdatedResults(session, queued, effect)) {
                // The entry keeps the next leader from repeating the side effects.
                ReadOnlyResult result = resultOf(origin, effect);
                log(result, entityId, effect, result.toResult(CommandResult.ANY_ATTEMPT));
            } else {
                return false;
            }
            return true;
        } catch (SlicesMovedException e) {
            rejection = e.rejection();
        } catch (ReplicationException.IdempotencyKeyReused e) {
            rejection = new Rejection(ErrorCode.KEY_REUSED, String.valueOf(e.getMessage()));
        } catch (ReplicationException.AlreadyHandled e) {
            rejection = new Rejection(ErrorCode.ALREADY_HANDLED, String.valueOf(e.getMessage()));
        } catch (ReplicationException.OutboxFull e) {
            rejection = new Rejection(ErrorCode.OUTBOX_FULL, String.valueOf(e.getMessage()));
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            rejections.logRejection(command, "cannot be replicated", e);
            rejection = Rejection.of(String.valueOf(e.getMessage()));
        } catch (Throwable thrown) { // Crashing would not help, because the next leader would get the same command.
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            rejections.logRejection(command, "was not handled: its handler failed", e);
            rejection = Rejection.of("Its handler failed: " + ApplicationExceptionPolicy.describe(e));
        } finally {
            slowHandlers.check("the command or event handler of", entities.unwrap(command), entityId);
        }
        reject(queued, rejection);
        return true;
    }

    /**
     * Rejects a command. The rejection is sent only after leadership is confirmed, because an earlier attempt may be in
     * another node's log, and would take effect if that node became leader.
     */
    private void reject(
            @Nullable LeaderSession session, CommandOrigin origin, @Nullable String entityId, Rejection reason) {
        awaitConfirmation(session, new ReadOnlyResult(origin, null, reason, replySerializer), entityId, noEffect);
    }

    private void reject(QueuedCommand<Command> queued, Rejection reason) {
        if (queued.session == null) {
            boolean isTemporary = reason.code() == ErrorCode.MEMORY_LIMIT || reason.code() == ErrorCode.OUTBOX_FULL;
            queued.origin.handling().ended("rejected");
            machine.lifecycle().onRejected(queued.command, reason.message(), isTemporary);
        } else {
            reject(queued.session, queued.origin, queued.entityId, reason);
        }
    }

    private void addPending(HandledCommand<Event, State> handled) {
        waiting.add(handled);
        if (Barriers.isIn(handled.effect)) {
            mailboxes.hold(handled.entityId);
        }
    }

    private void fail(CommandOrigin origin, Failure failure, String message) {
        effects.respond(origin, new Failed(origin.number(), origin.header().attempt(), failure, message));
    }

    /** Computes the result of a command without events. */
    private ReadOnlyResult resultOf(CommandOrigin origin, Effect<Event, State> effect) {
        try {
            Object reply = EffectRunner.replyFor(origin, effect, speculative);
            return new ReadOnlyResult(
                    origin, reply, reply == null ? EffectRunner.unhandledReason(effect) : null, replySerializer);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            setup.context()
                    .getLog()
                    .error(
                            "The function that computes the reply threw an exception, for a command that persisted no events",
                            e);
            return new ReadOnlyResult(
                    origin,
                    null,
                    Rejection.of("Its reply function failed: " + ApplicationExceptionPolicy.describe(e)),
                    replySerializer);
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
            Effect<Event, State> effect) {
        if (session != null) {
            // Before version 4, the next leader cannot tell a harmless gap in the log from one that an earlier release
            // has left.
            session.results().add(result, setup.hasFourthVersion().getAsBoolean() ? entityId : null);
        } else if (Inside.steps(effect).isEmpty()) {
            return;
        }
        addPending(new Unconfirmed<>(result, entityId, effect, speculative, confirmations.awaitQuorum()));
    }

    /**
     * Logs the results that a command would outdate; see {@link ReadOnlyResults}. Returns false if the command has to
     * wait for their acknowledgement instead.
     */
    private boolean logOutdatedResults(
            LeaderSession session, QueuedCommand<Command> queued, Effect<Event, State> effect) throws CodecException {
        CommandOrigin origin = queued.origin;
        String entityId = queued.entityId;
        List<ReadOnlyResult> outdated = session.results().outdatedBy(entityId, origin.number());
        if (outdated.isEmpty()) {
            return true;
        }
        long maxTotalBytes = origin.header().acknowledges() ? MAX_LOGGED_RESULT_BYTES : Long.MAX_VALUE;
        // In a mailbox it would delay other clients, and a handler with a barrier may have acted.
        boolean mayWait = !queued.hasLeftSession && !Barriers.isIn(effect);
        if (mayWait && !ReadOnlyResults.canLog(outdated, maxStoredReplyBytes(), maxTotalBytes)) {
            session.awaitAcknowledgement(
                    outdated.get(outdated.size() - 1).origin().number());
            return false;
        }
        for (ReadOnlyResult result : outdated) {
            log(result, entityId, noEffect, null);
            session.results().onLogged(result);
        }
        return true;
    }

    /** Logs the results of an entity that sends itself a command. One of their handlers may have caused it, and would do so again in a retry. */
    private void logResultsOf(String entityId) throws CodecException {
        for (LeaderSession session : deduplicator.senders()) {
            for (ReadOnlyResult result : session.results().outdatedBy(entityId, Long.MAX_VALUE)) {
                log(result, entityId, noEffect, null);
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
            Effect<Event, State> effect,
            @Nullable CommandResult answer)
            throws CodecException {
        byte[] stored = result.toStored();
        Optional<byte[]> reply = stored.length == 0
                ? Optional.empty()
                : Optional.of(
                        stored.length > maxStoredReplyBytes() || result.mayContainErasedData()
                                ? SessionReplyCache.evicted()
                                : stored);
        CommandEntry written = entries.write(result.origin(), timeMillis, List.of(), reply);
        addPending(new Proposed<>(
                result.origin(), entityId, effect, speculative, answer, written, entries.propose(written, proposals)));
    }

    /** Proposes the events of {@code effect}, or rejects the command. Returns false if it has to wait in its session. */
    private boolean propose(QueuedCommand<Command> queued, Effect<Event, State> effect) throws CodecException {
        LeaderSession session = queued.session;
        CommandOrigin origin = queued.origin;
        String entityId = queued.entityId;
        List<Event> events = Inside.events(effect);
        State after = speculative;
        for (Event event : events) {
            after = machine.speculate(after, event);
            if (after == null) { // A null state could be written to a snapshot, but not read back.
                throw new IllegalStateException("The event handler returned null for "
                        + event.getClass().getName() + "; the state after an event must not be null");
            }
        }
        Optional<Rejection> lackOfMemory =
                setup.memory() == null || !setup.memory().isReached()
                        ? Optional.empty()
                        : setup.memory().rejection(machine.inspector().growth(speculative, events, after));
        if (lackOfMemory.isPresent()) {
            reject(queued, lackOfMemory.get());
            return true;
        } else if (session != null && !logOutdatedResults(session, queued, effect)) {
            return false;
        } else if (session == null && entityId != null && Barriers.isIn(effect)) {
            logResultsOf(entityId);
        }
        Object reply = EffectRunner.replyFor(origin, effect, after);
        CommandEntry written = entries.write(
                origin,
                timeMillis,
                events,
                reply == null ? Optional.empty() : serializeReply(reply, origin, queued.command));
        SizeLimit limit = setup.limits().eventsFor(origin, written.reply());
        if (entries.lengthBytes() > limit.maxBytes()) {
            reject(
                    queued,
                    Rejection.of("Its events and its reply have " + entries.lengthBytes() + " bytes or more; "
                            + limit.inWords()));
            return true;
        }
        machine.inspector().requireRoundTrip(events, after);
        speculative = after;
        for (Event event : events) {
            if (entities.impactOf(event) != EntityAddressing.Impact.NONE) {
                deduplicator.onErasure();
            }
        }
        CommandResult result = origin.isLocal() && reply != null
                ? new RepliedLocally(origin.number(), CommandResult.ANY_ATTEMPT, reply)
                : CommandResult.ofCommitted(origin.number(), written.reply().orElse(new byte[0]));
        addPending(
                new Proposed<>(origin, entityId, effect, after, result, written, entries.propose(written, proposals)));
        return true;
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

    /** Removes and returns the entries proposed since the last call, for Raft to replicate. */
    public Optional<Payloads> takeProposals() {
        if (proposals.count() == 0) {
            return Optional.empty();
        }
        Payloads payloads = proposals.build();
        proposals = new Payloads.Builder();
        return Optional.of(payloads);
    }

    /** Marks the oldest uncommitted command of this term as committed, and returns it. */
    Proposed<Event, State> committed() {
        Proposed<Event, State> proposed = waiting.committed();
        if (!proposed.isAnswered) {
            proposed.origin.handling().committed(setup.appliedIndex().getAsLong());
        }
        return proposed;
    }

    /** Runs the side effects that are ready, in command order, and sends the results. */
    public void runReadyEffects() {
        effects.resume();
        for (HandledCommand<Event, State> ready = waiting.nextReady(); ready != null; ready = waiting.nextReady()) {
            effects.run(ready);
        }
        deliveries.sendRequests();
    }

    /** Returns whether an effect has requested that this replica stop. */
    public boolean stopRequested() {
        return effects.stopRequested();
    }

    /** Fails all waiting commands, because this leadership has ended. The next leader can determine their outcome. */
    public void abandon() {
        if (effects.blockedCount() > 0) {
            setup.context()
                    .getLog()
                    .warn(
                            "The leadership of term {} has ended while {} committed commands waited for the delivery of earlier messages. Their remaining side effects do not run; see \"At-least-once delivery\" in docs/guide/behaviors.md.",
                            term,
                            effects.blockedCount());
        }
        forEachUnanswered(handled -> fail(
                handled.origin,
                handled.isLogged() ? Failure.LEADERSHIP_LOST : Failure.NOT_LEADER,
                "Leadership of term " + term + " was lost before the commit was confirmed"));
        mailboxes.forEachOfSessions(
                origin -> fail(origin, Failure.NOT_LEADER, "This node is no longer the leader of term " + term));
    }
}
