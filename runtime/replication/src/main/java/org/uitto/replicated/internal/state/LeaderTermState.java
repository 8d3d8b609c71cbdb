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
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Payloads;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Fenced;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.release.WriteGate;
import org.uitto.replicated.internal.session.CommandKey;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.Deduplicator;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;

/**
 * The replica's state for one term as leader: it decides whose turn it is. Commands wait in their sessions and
 * mailboxes, pass through the {@link CommandProposer}, and wait again for the {@link EffectRunner}. Discarded when the
 * leadership ends.
 */
public final class LeaderTermState<Command, Event, State> {
    /** After this time in one batch, the leader commits what it has, and serves other proxies, reads, timers and operators. */
    private static final long SLICE_MILLIS = 20;

    /**
     * The parameters of a leadership.
     *
     * @param sessions the committed sessions
     * @param appliedIndex supplies the last applied index
     * @param clock milliseconds since the epoch
     * @param memory null if no memory limit applies
     * @param dispute why new commands are rejected, if there is a reason
     */
    public record LeadershipSetup(
            EntityAddressing entities,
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
            WriteGate gate) {}

    private final long term;
    private final StateMachine<Command, Event, State> machine;
    private final EntityAddressing entities;
    private final LeadershipSetup setup;
    private final ReplyBatcher replies;
    private final Deduplicator deduplicator;
    private final EffectRunner<Event, State> effects;
    private final SlowHandlerLogger slowHandlers;
    private final DeliveryTracker deliveries;
    private final GroupTime time;
    private final CommandProposer<Command, Event, State> proposer;
    private final CommandMailboxes<Command> mailboxes;
    private final TransactionExpiry<Command> expiry;
    private final CommandFences fences;

    /** The sessions whose next command waits for a mailbox that it cannot enter. */
    private final Set<LeaderSession> blockedSessions = new LinkedHashSet<>();

    /** The sessions whose next commands wait for the store, or for their next time slice. */
    private final Set<LeaderSession> loadingSessions = new HashSet<>();

    private final LeadershipConfirmations confirmations = new LeadershipConfirmations();
    private final PendingEffects<Event, State> waiting = new PendingEffects<>(confirmations);

    private final Queue<ActorRef<ProxyInput>> sessionRequesters = new ArrayDeque<>();

    private boolean isCleanupScheduled;
    private long sliceStartMillis;

    /** @param uncommitted the result of the uncommitted part of the log when this leadership began */
    public LeaderTermState(
            long term,
            SpeculativeState<State> uncommitted,
            StateMachine<Command, Event, State> machine,
            LeadershipSetup setup) {
        this.term = term;
        this.time = new GroupTime(uncommitted.timeMillis(), setup.clock());
        this.machine = machine;
        this.entities = setup.entities();
        this.setup = setup;
        this.replies = setup.replies();
        this.deduplicator = new Deduplicator(setup.sessions(), replies, this::unansweredKeys, this::ownerOf);

        this.deliveries = new DeliveryTracker(term, replies, setup.context());
        this.mailboxes = new CommandMailboxes<>(term, setup.context(), entities);
        this.slowHandlers = new SlowHandlerLogger(setup.context());
        this.effects = new EffectRunner<>(
                replies, deliveries, entities, mailboxes::release, slowHandlers, setup.context()::getLog);
        this.fences = new CommandFences(entities);
        this.proposer = new CommandProposer<>(
                uncommitted.state(),
                machine,
                setup,
                time,
                deduplicator,
                fences,
                mailboxes,
                waiting,
                confirmations,
                slowHandlers);
        this.expiry = new TransactionExpiry<>(setup.context().getSystem(), mailboxes, proposer::reject);
    }

    public long term() {
        return term;
    }

    /** Proposes a new session for {@code proxy}. */
    public void openSession(ActorRef<ProxyInput> proxy) {
        time.advance();
        ReplicaSettings settings = setup.settings();
        SessionEntry opening = new SessionEntry(
                time.millis(), settings.sessionExpiry().toMillis(), settings.maxSessions(), ownerOf(proxy));
        proposer.proposeSession(opening);
        sessionRequesters.add(proxy);
    }

    private long ownerOf(ActorRef<?> proxy) {
        return ProxyAddress.ownerOf(proxy, setup.codec().address());
    }

    /** Notifies the proxy of the oldest proposed session that it is committed. */
    void onSessionOpened(long session) {
        replies.tell(
                sessionRequesters.remove(),
                new SessionOpened(session, setup.codec().protocolVersion() >= ProtocolVersion.NINTH));
    }

    public LeadershipConfirmations confirmations() {
        return confirmations;
    }

    /**
     * Returns by how many milliseconds the time has turned out to be ahead of the clock since the last call; normally
     * 0.
     */
    public long takeSetback() {
        return time.takeSetback();
    }

    /** Queues {@code batch} in its session, and returns that; null if the batch is refused or repeated. */
    public @Nullable LeaderSession admit(CommandBatch batch) {
        time.advance();
        if (!isCleanupScheduled) {
            scheduleCleanup();
        }
        deliveries.onBatch(batch);
        return deduplicator.admit(batch, time.millis());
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
        time.advance();
        deliveries.onAcknowledged(acknowledgement);
        LeaderSession session = deduplicator.find(acknowledgement.session(), time.millis());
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
                || waiting.anyMatch(handled -> EffectRunner.hasSideEffects(handled.origin, handled.decision));
    }

    /** Returns the state after all handled commands, including the uncommitted ones. */
    public State speculativeState() {
        return proposer.speculative;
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
        return waiting.count() + effects.blockedCount() > proposer.maxPendingCount;
    }

    public Mailboxes<Command> mailboxes() {
        return mailboxes;
    }

    /** Queues the command of a timer, which is handled only if the state at its turn still {@code declaresTimer}. */
    public void addTimerCommand(Command command, Predicate<State> declaresTimer) {
        mailboxes.add(command, () -> !declaresTimer.test(proposer.speculative));
    }

    /**
     * Handles the commands in the mailboxes whose turn has come. In a dispute, those of clients are rejected, and the
     * leader's own wait.
     */
    public void handleQueued() {
        time.advance();
        expiry.check();
        while (!isFull()) {
            QueuedCommand<Command> next = setup.dispute().get().isEmpty()
                    ? mailboxes.poll(_ -> true)
                    : mailboxes.poll(queued -> queued.session != null
                            || machine.isAllowedInDispute(proposer.speculative, queued.command, false));
            if (next == null) {
                expiry.check();
                return;
            } else if (next.isGivenUp() || next.isObsolete.getAsBoolean()) {
                next.origin.handling().ended("given-up");
            } else if (setup.dispute().get().isPresent()
                    && !machine.isAllowedInDispute(proposer.speculative, next.command, false)) {
                proposer.reject(next, Rejection.of(setup.dispute().get().orElseThrow()));
            } else if (!startLoading(next)) {
                slowHandlers.start();
                proposer.runHandler(next);
            }
        }
    }

    /** Replaces the speculative state before the first command. */
    public void startFrom(State committed) {
        proposer.speculative = committed;
    }

    /** Forgets the changes of the speculative state that the store has written. */
    public void trimState() {
        StateStore<State> store = machine.store();
        if (store != null) {
            proposer.speculative = store.trim(proposer.speculative);
        }
    }

    /**
     * Starts to load what {@code commands} need, unless they can be handled now. Returns whether their session has to
     * wait for that.
     */
    public boolean startLoading(LeaderSession session, List<?> commands) {
        StateStore<State> store = machine.store();
        if (store == null || store.isLoaded(proposer.speculative, commands)) {
            return false;
        }
        store.load(proposer.speculative, commands, suspend(session));
        return true;
    }

    /**
     * Suspends a session whose batch has used up its time slice, until the replica has handled its other messages. Returns
     * whether it has done so.
     */
    public boolean yieldIfDue(LeaderSession session, CommandBatch batch, long nextNumber) {
        if (setup.clock().getAsLong() - sliceStartMillis < SLICE_MILLIS) {
            return false;
        }
        mailboxes.execute(suspend(session));
        // The acknowledgements also cover the commands that the proxy gives up meanwhile, which are then skipped.
        session.requestAcknowledgement(replies, batch.header(), nextNumber);
        return true;
    }

    /** Returns the task that lets the session continue. */
    private Runnable suspend(LeaderSession session) {
        loadingSessions.add(session);
        return () -> {
            loadingSessions.remove(session);
            blockedSessions.add(session);
        };
    }

    /** Likewise for a command from a mailbox, which returns there. */
    private boolean startLoading(QueuedCommand<Command> queued) {
        StateStore<State> store = machine.store();
        if (store == null || store.isLoaded(proposer.speculative, queued.toLoad())) {
            return false;
        }
        mailboxes.enqueue(queued, true);
        // A transaction is first in all its mailboxes, so holding one keeps it there.
        mailboxes.hold(queued.entityId);
        store.load(proposer.speculative, queued.toLoad(), () -> mailboxes.release(queued.entityId));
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
        return Collections.unmodifiableList(taken);
    }

    /** Announces the next batch of commands. */
    public void beginBatch() {
        deduplicator.beginBatch();
        slowHandlers.start();
        sliceStartMillis = setup.clock().getAsLong();
    }

    /**
     * Handles one command of {@code session} on the speculative state. A duplicate gets its original result, even if
     * that leader had other classes.
     *
     * @param command a {@link CodecException} if it cannot be deserialized
     * @return false if it has to wait in its session
     */
    public boolean handle(LeaderSession session, CommandOrigin origin, Object command) {
        String entityId = entities.addressOf(command).entityId();
        boolean mustWait = session.mustWait(origin.number());
        Fenced fenced = fences.check(origin, command, entityId);
        if (mailboxes.takesRetry(session, origin)) {
            origin.handling().ended("repeated");
        } else if (!mustWait && deduplicator.isDuplicate(session, origin)) {
            if (!session.hasPassed(origin.number()) && EffectRunner.isTracked(origin)) {
                proposer.markRepeated(origin, entityId);
            }
            origin.handling().ended("repeated");
        } else if (isOverloaded() && !AlwaysAdmitted.Check.appliesTo(command)) {
            fail(origin, Failure.OVERLOADED, overloadMessage());
            return true; // Later commands wait until the proxy has retried it or given it up.
        } else if (fenced != null) {
            origin.handling().ended("deferred");
            replies.add(origin.proxy(), fenced);
            return true; // Likewise.
        } else if (!mustWait && unwrapIfRunning(command) instanceof CodecException unreadable) {
            proposer.reject(session, origin, null, Rejection.ofUnreadableRequest(unreadable));
        } else if (!mustWait
                && setup.dispute().get().isPresent()
                && !machine.isAllowedInDispute(proposer.speculative, command, false)) {
            proposer.reject(
                    accept(session, origin, command, entityId),
                    Rejection.of(setup.dispute().get().orElseThrow()));
        } else if (mustWait || !dispatch(session, accept(session, origin, command, entityId))) {
            origin.handling().ended("deferred");
            if (isOverloaded()) {
                blockedSessions.add(session); // Otherwise its batch would be offered again at once, to be refused.
            }
            return false;
        }
        session.onHandled(origin.number());
        return true;
    }

    @SuppressWarnings("unchecked")
    private QueuedCommand<Command> accept(
            LeaderSession session, CommandOrigin origin, Object command, @Nullable String entityId) {
        var queued =
                new QueuedCommand<>(session, origin, (Command) command, entityId, entities.participantsOf(command));
        fences.raise(queued);
        return queued;
    }

    /** A leader that does not run a part of a shared log lacks its classes, which says nothing about the command. */
    private Object unwrapIfRunning(Object command) {
        return command instanceof InPart inPart && machine.runsPart(inPart.part()) ? inPart.value() : command;
    }

    /**
     * Handles a command now, or leaves it in its entity's mailbox. Returns false if it has to wait in its session
     * instead.
     */
    private boolean dispatch(LeaderSession session, QueuedCommand<Command> queued) {
        boolean isOccupied = mailboxes.isOccupiedFor(queued);
        if (isOccupied && (entities.equals(EntityAddressing.NONE) || queued.entityId != null)) {
            mailboxes.enqueue(queued, false);
        } else if (isOccupied || (queued.entityId == null && mailboxes.hasCommandsOf(session))) {
            blockedSessions.add(session);
            return false;
        } else if (queued.entityId == null && startLoading(session, List.of(queued.command))) {
            return false; // What a query of the whole group needs depends on the commands before it.
        } else if (entities.isForWholePart(queued.command)) {
            mailboxes.enqueue(queued, false); // It loads there, without delaying the other parts.
        } else {
            return proposer.runHandler(queued);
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

    private void fail(CommandOrigin origin, Failure failure, String message) {
        effects.respond(origin, new Failed(origin.number(), origin.header().attempt(), failure, message));
    }

    /** Returns when {@link #takeProposals} should be called. */
    public ProposalThrottle.Due proposalsDue() {
        return proposer.throttle().due();
    }

    /** Removes and returns the entries proposed since the last call, for Raft to replicate. */
    public Optional<Payloads> takeProposals() {
        return proposer.takeProposals();
    }

    /** Marks the oldest uncommitted command of this term as committed, and returns it. */
    Proposed<Event, State> committed() {
        Proposed<Event, State> proposed = waiting.committed();
        proposer.throttle().onCommitted();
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
