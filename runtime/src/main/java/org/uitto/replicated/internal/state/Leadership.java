package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.SizeLimit;
import org.uitto.log.internal.EntryKind;
import org.uitto.log.internal.EntryMetadata;
import org.uitto.log.internal.Payloads;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.GuardedBehavior;
import org.uitto.replicated.internal.behavior.HostingBehavior;
import org.uitto.replicated.internal.behavior.StateGuard;
import org.uitto.replicated.internal.codec.BufferTrimmer;
import org.uitto.replicated.internal.codec.RejectionLog;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.TransitionCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexIs;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedHere;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Sending;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.ReplyWindow;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandKey;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.Deduplicator;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SessionOpening;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.replicated.internal.state.HandledCommand.Unconfirmed;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * One term of leadership, as the replica lives it: the state as it will be when everything handled so far is committed, and
 * what waits for that. Dropped as a whole when the leadership ends.
 */
public final class Leadership<Command, Event, State> {
    /** Larger than the difference between the bounded clocks of two nodes. */
    static final long CLOCK_TOLERANCE_MILLIS = 3_000;

    /** Asks for an index; waits for the confirmation of {@code ticket}. */
    private record IndexAsker(ActorRef<ProxyInput> proxy, long theirTicket, long ticket) {}

    /**
     * What a leadership is given.
     *
     * @param sessions the committed ones
     * @param appliedIndex up to where the log is committed and applied
     * @param clock milliseconds since 1970
     */
    public record LeadershipSetup(
            ValueCodec codec,
            ReplicaSettings settings,
            Sessions sessions,
            LongSupplier appliedIndex,
            ReplyBatcher answers,
            LongSupplier clock,
            Logger log,
            ValueLimits limits) {
        /** With nothing that is larger than a message. */
        public LeadershipSetup(
                ValueCodec codec,
                ReplicaSettings settings,
                Sessions sessions,
                LongSupplier appliedIndex,
                ReplyBatcher answers,
                LongSupplier clock,
                Logger log) {
            this(codec, settings, sessions, appliedIndex, answers, clock, log, new ValueLimits(settings));
        }
    }

    /** Sessions are called by the index at which they begin, and there is no index 0. */
    private static final long NO_SESSION = 0;

    private final long term;
    private final CommandHandler<Command, Event, State> commandHandler;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable HostingBehavior host;
    private final @Nullable StateGuard guard;
    private final LeadershipSetup setup;
    private final ReplyBatcher answers;
    private final Deduplicator repeats;
    private final EffectRunner<Event, State> steps;
    private final RejectionLog rejections;
    private final TransitionCheck roundTrips;
    private final Output entry = new Output(1024, -1);

    private final WaitingEffects<Event, State> waiting = new WaitingEffects<>();
    private State speculative;
    private long timeMillis;
    private long setbackMillis;
    private long nextTicket = 1;
    private long nextOwnNumber = 1;
    private long nextLeaseTicket = -1;

    private final Queue<ActorRef<ProxyInput>> openers = new ArrayDeque<>();
    private final Queue<IndexAsker> indexAskers = new ArrayDeque<>();
    private final Map<Long, ReadBatch> byLease = new HashMap<>();

    // What the commands of the present batch want of Raft.
    private Payloads.Builder proposals = new Payloads.Builder();
    /** The shapes that this term's log has noted, see {@code TermSchemas}. */
    private ClassShapes notedShapes = ClassShapes.NONE;

    private boolean asksForConfirmation;

    /** @param ahead what the log held beyond what is committed when this leadership began */
    public Leadership(
            long term,
            SpeculativeState<State> ahead,
            ReplicatedBehavior<Command, Event, State> behavior,
            LeadershipSetup setup) {
        this.term = term;
        this.speculative = ahead.state();
        this.timeMillis = ahead.timeMillis();
        this.commandHandler = Inside.commandHandler(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.host = behavior instanceof HostingBehavior hosting ? hosting : null;
        this.guard = behavior instanceof GuardedBehavior<?, ?, ?> guarded ? guarded.guard() : null;
        this.setup = setup;
        this.answers = setup.answers();
        this.repeats = new Deduplicator(ahead, setup.sessions(), answers, this::keysUnderWay, this::ownerOf);
        this.steps = new EffectRunner<>(setup.codec(), setup.limits(), setup.log());
        this.roundTrips = new TransitionCheck(setup.codec().system(), false, () -> timeMillis);
        this.rejections = new RejectionLog(setup::log);
    }

    public long term() {
        return term;
    }

    /** Proposes to begin a session for {@code proxy}. */
    public void openSession(ActorRef<ProxyInput> proxy) {
        advanceTime();
        ReplicaSettings settings = setup.settings();
        SessionOpening opening = new SessionOpening(
                timeMillis, settings.sessionExpiry().toMillis(), settings.maxSessions(), ownerOf(proxy));
        proposals.add(EntryKind.SESSION_OPENED, opening.toBytes());
        openers.add(proxy);
        repeats.removeExpired(settings.maxSessions(), timeMillis);
    }

    private long ownerOf(ActorRef<?> proxy) {
        return ProxyAddress.ownerOf(proxy, setup.codec().address());
    }

    /** The next of the sessions proposed in this term has begun. */
    void sessionOpened(long session) {
        openers.remove().tell(new SessionOpened(session));
    }

    /** Tells {@code proxy} an index as fresh as now, once it is known that this node leads. */
    public void askReadIndex(ActorRef<ProxyInput> proxy, long theirTicket) {
        asksForConfirmation = true;
        indexAskers.add(new IndexAsker(proxy, theirTicket, nextTicket));
    }

    /** The ticket, below 0, of the confirmation that {@code reads} wait for, by the lease if it can be. */
    public long awaitLease(ReadBatch reads) {
        byLease.put(nextLeaseTicket, reads);
        return nextLeaseTicket--;
    }

    /** The reads that wait for {@code ticket}, which is confirmed. */
    public Optional<ReadBatch> leaseConfirmed(long ticket) {
        return Optional.ofNullable(byLease.remove(ticket));
    }

    /** All reads that wait for a lease or a confirmation in its stead. */
    public List<ReadBatch> takeLeaseReads() {
        List<ReadBatch> taken = List.copyOf(byLease.values());
        byLease.clear();
        return taken;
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

    /** Whether the commands of {@code batch} are to be handled, each unless it {@linkplain #repeats() is known}. */
    public boolean admits(CommandBatch batch) {
        advanceTime();
        return repeats.admit(batch, timeMillis);
    }

    /** What it knows of commands that are sent again. */
    public Deduplicator repeats() {
        return repeats;
    }

    private Set<CommandKey> keysUnderWay() {
        Set<CommandKey> keys = new HashSet<>();
        waiting.forEachUncommitted(proposed -> keys.add(proposed.entry.key()));
        return keys;
    }

    /** The state as it will be when everything handled so far is committed. */
    public State ahead() {
        return speculative;
    }

    /** Whether so much waits to be committed that a command would be refused. */
    public boolean isFull() {
        return waiting.count() >= setup.settings().maxUncommittedCommands()
                || waiting.uncommittedBytes() >= setup.settings().maxUncommittedBytes()
                || holdsTooManyCopies();
    }

    private boolean holdsTooManyCopies() {
        return guard != null && guard.isMemoryExhaustedBy(waiting.count());
    }

    /**
     * Handles a command that no client has sent. It belongs to no session, so no other leader will ever be asked for it.
     *
     * @param nobody gets the answer
     */
    public void handleOwn(Command command, ActorRef<ProxyInput> nobody) {
        advanceTime();
        long number = nextOwnNumber++;
        handle(
                new CommandOrigin(
                        nobody,
                        new Sending(NO_SESSION, term, number, number, number, false),
                        number,
                        Optional.empty(),
                        true),
                command);
    }

    /** These commands are the next. */
    public void expect(List<?> commands) {
        if (host != null && commands.size() > 1) {
            host.prefetch(speculative, commands);
        }
    }

    /** Handles one command, on the state as it will be. */
    public void handle(CommandOrigin origin, Command command) {
        if (isFull()) {
            answer(
                    origin,
                    failed(
                            origin,
                            Failure.OVERLOADED,
                            "The leader has " + waiting.count()
                                    + " commands and " + waiting.uncommittedBytes()
                                    + " bytes of events that wait to be committed (uitto.replica.max-uncommitted-commands,"
                                    + " uitto.replica.max-uncommitted-bytes)"
                                    + (holdsTooManyCopies()
                                            ? ", each with a copy of a large mutable state; see docs/guide/behaviors.md"
                                            : "")));
            return;
        }
        try {
            Effect<Event, State> effect = commandHandler.apply(speculative, command);
            if (Inside.events(effect).isEmpty()) {
                awaitConfirmation(origin, effect, Optional.empty());
            } else {
                awaitCommit(origin, effect, command);
            }
        } catch (CodecException | RoundTripCheck.Refusal e) {
            rejections.tell(command, "can't be replicated", e);
            reject(origin, String.valueOf(e.getMessage()));
        } catch (Throwable thrown) { // The next leader would get it too.
            Throwable e = UserFailures.contain(thrown);
            rejections.tell(command, "was not handled: its handler failed", e);
            reject(origin, "Its handler failed: " + UserFailures.describe(e));
        }
    }

    /**
     * Rejects a command. Said when leadership is confirmed: an earlier attempt may be in the log of another node, and would
     * take effect if that led.
     */
    public void reject(CommandOrigin origin, String message) {
        awaitConfirmation(
                origin, Inside.effect(List.of(), List.of()), Optional.of(failed(origin, Failure.REJECTED, message)));
    }

    private void answer(CommandOrigin origin, Answer answer) {
        answers.add(origin.proxy(), answer);
        if (origin.handling() != Handling.NONE) {
            origin.handling()
                    .ended(
                            answer instanceof Failed failed
                                    ? failed.failure()
                                            .name()
                                            .toLowerCase(Locale.ROOT)
                                            .replace('_', '-')
                                    : "answered");
        }
    }

    private static Failed failed(CommandOrigin origin, Failure failure, String message) {
        return new Failed(origin.number(), origin.sending().attempt(), failure, message);
    }

    private void awaitConfirmation(CommandOrigin origin, Effect<Event, State> effect, Optional<Answer> answer) {
        if (Inside.steps(effect).isEmpty() && answer.isEmpty()) {
            answer(origin, new Done(origin.number(), origin.sending().attempt()));
            return;
        }
        asksForConfirmation = true;
        waiting.add(new Unconfirmed<>(origin, effect, speculative, nextTicket, answer));
    }

    private void awaitCommit(CommandOrigin origin, Effect<Event, State> effect, Command command) throws CodecException {
        State after = speculative;
        for (Event event : Inside.events(effect)) {
            after = eventHandler.apply(after, event);
            if (after == null) { // It could be written, and not be read again.
                throw new IllegalStateException("The event handler has no state after "
                        + event.getClass().getName() + ": there always is one after an event");
            }
        }
        Optional<Object> reply = steps.replyFor(origin, effect, after);
        Optional<byte[]> replyBytes = reply.isEmpty() ? Optional.empty() : written(reply.get(), origin, command);
        CommandEntry written = writeEntry(origin, Inside.events(effect), replyBytes);
        ClassShapes shapes = setup.codec().takeShapes();
        boolean isNews = !notedShapes.holds(shapes);
        if (isNews && replyBytes.isPresent()) {
            replyBytes = Optional.of(setup.codec().withShapes(replyBytes.get(), shapes));
            written = writeEntry(origin, Inside.events(effect), replyBytes);
        }
        int lengthBytes = entry.position();
        SizeLimit limit = setup.limits().eventsFor(origin, replyBytes);
        if (lengthBytes > limit.maxBytes()) {
            reject(origin, "Its events and its reply have " + lengthBytes + " bytes or more; " + limit.inWords());
            return;
        }
        if (host == null) { // A host checks the values of its entities.
            roundTrips.require(Inside.events(effect), after);
        }
        if (isNews) {
            notedShapes = notedShapes.and(shapes);
            if (replyBytes.isEmpty()) {
                proposals.add(
                        EntryKind.NO_OP,
                        EntryMetadata.NONE
                                .with(EntryMetadata.CLASS_SCHEMAS, shapes.toBytes())
                                .toBytes());
            }
        }
        proposals.add(EntryKind.EVENTS, entry.getBuffer(), 0, lengthBytes);
        BufferTrimmer.reset(entry);
        speculative = after;
        Answer answer = origin.isLocal() && reply.isPresent()
                ? new RepliedHere(origin.number(), Answer.ANY_ATTEMPT, reply.get())
                : Answer.ofCommitted(origin.number(), replyBytes.orElse(new byte[0]));
        waiting.add(new Proposed<>(origin, effect, after, answer, written, lengthBytes));
    }

    /** Empty if only this process can have it, and the first release would not have kept it either. */
    private Optional<byte[]> written(Object reply, CommandOrigin origin, Command command) throws CodecException {
        try {
            return Optional.of(setup.codec().writeReply(reply, setup.limits().events()));
        } catch (CodecException e) {
            if (origin.isLocal() && ReplyTargets.returnedBy(command).isEmpty()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private CommandEntry writeEntry(CommandOrigin origin, List<Event> events, Optional<byte[]> reply)
            throws CodecException {
        BufferTrimmer.reset(entry);
        boolean isReplyLarge = setup.limits().arePiecesTaken()
                && reply.filter(ReplyWindow::isLarge).isPresent();
        CommandEntry command = CommandEntry.of(origin, timeMillis, reply, isReplyLarge);
        command.write(entry);
        SizeLimit limit = setup.limits().events();
        for (Event event : events) {
            if (entry.position() <= limit.maxBytes()) { // Else it is rejected, however much would follow.
                setup.codec().append(event, entry, limit);
            }
        }
        return command;
    }

    /** The entries that the commands handled since the last call have yielded, for Raft to replicate. */
    public Optional<Payloads> takeProposals() {
        if (proposals.count() == 0) {
            return Optional.empty();
        }
        Payloads payloads = proposals.build();
        proposals = new Payloads.Builder();
        return Optional.of(payloads);
    }

    /** The ticket of the confirmation that the commands handled since the last call wait for, if any does. */
    public Optional<Long> takeConfirmation() {
        if (!asksForConfirmation) {
            return Optional.empty();
        }
        asksForConfirmation = false;
        return Optional.of(nextTicket++);
    }

    /** The next of the commands that were proposed in this term is committed. */
    Proposed<Event, State> committed() {
        Proposed<Event, State> proposed = waiting.committed();
        proposed.origin.handling().committed(setup.appliedIndex().getAsLong());
        return proposed;
    }

    /** Leadership is confirmed for this ticket, and with it for all before. */
    public void confirmed(long ticket) {
        waiting.confirmed(ticket);
        while (!indexAskers.isEmpty() && indexAskers.element().ticket() <= ticket) {
            IndexAsker asker = indexAskers.remove();
            asker.proxy()
                    .tell(new ReadIndexIs(
                            asker.theirTicket(), setup.appliedIndex().getAsLong()));
        }
    }

    /** Lets the effects run that wait for nothing any more, in the order of the commands. */
    public void release() {
        for (HandledCommand<Event, State> ready = waiting.nextReady(); ready != null; ready = waiting.nextReady()) {
            answer(ready.origin, steps.run(ready));
        }
    }

    /** Whether an effect asked for this replica to stop. */
    public boolean stopRequested() {
        return steps.stopRequested();
    }

    /** Tells whoever waits that this leadership is over: the next leader knows what has become of their commands. */
    public void abandon() {
        waiting.forEach(handled -> answer(
                handled.origin,
                failed(
                        handled.origin,
                        handled instanceof Proposed ? Failure.LEADERSHIP_LOST : Failure.NOT_LEADER,
                        "Leadership of term " + term + " was lost before the commit was known")));
    }
}
