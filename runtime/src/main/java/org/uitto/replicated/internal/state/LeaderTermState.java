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
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.SizeLimit;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Payloads;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.DefensiveCopyBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.NestedBehaviorHost;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.codec.BufferTrimmer;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.codec.RejectedCommandLogger;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandKey;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.Deduplicator;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.replicated.internal.state.HandledCommand.Unconfirmed;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * The replica's state for one term as leader: the speculative state, which includes all handled commands, and the
 * commands that wait for a commit or a leadership confirmation. Discarded when the leadership ends.
 */
public final class LeaderTermState<Command, Event, State> {
    /** Larger than the difference between the bounded clocks of two nodes. */
    static final long CLOCK_TOLERANCE_MILLIS = 3_000;

    /** A ReadIndex request that waits for the confirmation of {@code ticket}. */
    private record ReadIndexRequest(ActorRef<ProxyInput> proxy, long proxyTicket, long ticket) {}

    /**
     * The parameters of a leadership.
     *
     * @param sessions the committed sessions
     * @param appliedIndex supplies the last applied index
     * @param clock milliseconds since the epoch
     * @param memory null if no memory limit applies
     */
    public record LeadershipSetup(
            ValueCodec codec,
            ReplicaSettings settings,
            Sessions sessions,
            LongSupplier appliedIndex,
            ReplyBatcher replies,
            LongSupplier clock,
            Logger log,
            EventAndReplySizeLimits limits,
            @Nullable GroupMemoryLimit memory) {
        /** Creates a setup without chunking or a memory limit. */
        public LeadershipSetup(
                ValueCodec codec,
                ReplicaSettings settings,
                Sessions sessions,
                LongSupplier appliedIndex,
                ReplyBatcher replies,
                LongSupplier clock,
                Logger log) {
            this(
                    codec,
                    settings,
                    sessions,
                    appliedIndex,
                    replies,
                    clock,
                    log,
                    new EventAndReplySizeLimits(settings),
                    null);
        }
    }

    /** A session's id is the index of its opening entry, and there is no index 0. */
    private static final long NO_SESSION = 0;

    private final long term;
    private final CommandHandler<Command, Event, State> commandHandler;
    private final EventHandler<State, Event> eventHandler;
    private final @Nullable NestedBehaviorHost host;
    private final @Nullable MutableStateCopier guard;
    private final LeadershipSetup setup;
    private final ReplyBatcher replies;
    private final Deduplicator deduplicator;
    private final EffectRunner<Event, State> effects;
    private final RejectedCommandLogger rejections;
    private final EventAndStateRoundTripCheck roundTrips;
    private final Output entry = new Output(1024, -1);

    private final PendingEffects<Event, State> waiting = new PendingEffects<>();
    private State speculative;
    private long timeMillis;
    private long setbackMillis;
    private long nextTicket = 1;
    private long nextInternalNumber = 1;
    private long nextLeaseTicket = -1;

    private final Queue<ActorRef<ProxyInput>> sessionRequesters = new ArrayDeque<>();
    private final Queue<ReadIndexRequest> readIndexRequests = new ArrayDeque<>();
    private final Map<Long, ReadBatch> leaseReads = new HashMap<>();

    // The entries that the commands of the current batch propose.
    private Payloads.Builder proposals = new Payloads.Builder();
    /** The schemas that are already logged in this term; see {@link PerTermEventSchemas}. */
    private ClassShapes loggedSchemas = ClassShapes.NONE;

    private boolean needsConfirmation;

    /** @param uncommitted the result of the uncommitted part of the log when this leadership began */
    public LeaderTermState(
            long term,
            SpeculativeState<State> uncommitted,
            ReplicatedBehavior<Command, Event, State> behavior,
            LeadershipSetup setup) {
        this.term = term;
        this.speculative = uncommitted.state();
        this.timeMillis = uncommitted.timeMillis();
        this.commandHandler = Inside.commandHandler(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.host = behavior instanceof NestedBehaviorHost hosting ? hosting : null;
        this.guard = behavior instanceof DefensiveCopyBehavior<?, ?, ?> guarded ? guarded.guard() : null;
        this.setup = setup;
        this.replies = setup.replies();
        this.deduplicator =
                new Deduplicator(uncommitted, setup.sessions(), replies, this::uncommittedKeys, this::ownerOf);
        this.effects = new EffectRunner<>(setup.codec(), setup.limits(), setup.log());
        this.roundTrips = new EventAndStateRoundTripCheck(setup.codec().system(), false, () -> timeMillis);
        this.rejections = new RejectedCommandLogger(setup::log);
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
        deduplicator.removeExpired(settings.maxSessions(), timeMillis);
    }

    private long ownerOf(ActorRef<?> proxy) {
        return ProxyAddress.ownerOf(proxy, setup.codec().address());
    }

    /** Notifies the proxy of the oldest proposed session that it is committed. */
    void onSessionOpened(long session) {
        replies.tell(sessionRequesters.remove(), new SessionOpened(session));
    }

    /** Sends {@code proxy} a read index once this node's leadership is confirmed. */
    public void requestReadIndex(ActorRef<ProxyInput> proxy, long proxyTicket) {
        needsConfirmation = true;
        readIndexRequests.add(new ReadIndexRequest(proxy, proxyTicket, nextTicket));
    }

    /**
     * Registers {@code reads} to wait for a confirmation, by lease if possible. Returns its ticket, which is negative.
     */
    public long awaitLease(ReadBatch reads) {
        leaseReads.put(nextLeaseTicket, reads);
        return nextLeaseTicket--;
    }

    /** Removes and returns the reads that waited for the confirmed {@code ticket}. */
    public Optional<ReadBatch> leaseConfirmed(long ticket) {
        return Optional.ofNullable(leaseReads.remove(ticket));
    }

    /** Removes and returns all reads that wait for a lease, or for a confirmation instead of it. */
    public List<ReadBatch> takeLeaseReads() {
        List<ReadBatch> taken = List.copyOf(leaseReads.values());
        leaseReads.clear();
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

    /**
     * Returns whether the commands of {@code batch} should be handled, except for {@linkplain #deduplicator()
     * duplicates}.
     */
    public boolean admits(CommandBatch batch) {
        advanceTime();
        return deduplicator.admit(batch, timeMillis);
    }

    public Deduplicator deduplicator() {
        return deduplicator;
    }

    private Set<CommandKey> uncommittedKeys() {
        Set<CommandKey> keys = new HashSet<>();
        waiting.forEachUncommitted(proposed -> keys.add(proposed.entry.key()));
        return keys;
    }

    /** Returns the state after all handled commands, including the uncommitted ones. */
    public State speculativeState() {
        return speculative;
    }

    /** Returns whether so much is uncommitted that a new command would be rejected as overload. */
    public boolean isFull() {
        return waiting.count() >= setup.settings().maxUncommittedCommands()
                || waiting.uncommittedBytes() >= setup.settings().maxUncommittedBytes()
                || holdsTooManyCopies();
    }

    private boolean holdsTooManyCopies() {
        return guard != null && guard.isMemoryExhaustedBy(waiting.count());
    }

    /**
     * Handles an internal command, such as a timer's. It belongs to no session, so it is never retried at another
     * leader.
     *
     * @param ignoreRef receives the reply
     */
    public void handleInternal(Command command, ActorRef<ProxyInput> ignoreRef) {
        advanceTime();
        long number = nextInternalNumber++;
        handle(
                new CommandOrigin(
                        ignoreRef,
                        new BatchHeader(NO_SESSION, term, number, number, number, false),
                        number,
                        Optional.empty(),
                        true),
                command);
    }

    /** Announces the next commands to the host, for prefetching. */
    public void prefetch(List<?> commands) {
        if (host != null && commands.size() > 1) {
            host.prefetch(speculative, commands);
        }
    }

    /** Handles one command on the speculative state. */
    public void handle(CommandOrigin origin, Command command) {
        if (isFull()) {
            respond(
                    origin,
                    failed(
                            origin,
                            Failure.OVERLOADED,
                            "The leader is overloaded: " + waiting.count() + " commands and "
                                    + waiting.uncommittedBytes()
                                    + " bytes of events are waiting to be committed (uitto.replica.max-uncommitted-commands,"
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
        } catch (SlicesMovedException e) {
            reject(origin, String.valueOf(e.getMessage()));
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            rejections.logRejection(command, "cannot be replicated", e);
            reject(origin, String.valueOf(e.getMessage()));
        } catch (Throwable thrown) { // Crashing would not help, because the next leader would get the same command.
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            rejections.logRejection(command, "was not handled: its handler failed", e);
            reject(origin, "Its handler failed: " + ApplicationExceptionPolicy.describe(e));
        }
    }

    /**
     * Rejects a command. The rejection is sent only after leadership is confirmed, because an earlier attempt may be in
     * another node's log, and would take effect if that node became leader.
     */
    public void reject(CommandOrigin origin, String message) {
        awaitConfirmation(
                origin, Inside.effect(List.of(), List.of()), Optional.of(failed(origin, Failure.REJECTED, message)));
    }

    private void respond(CommandOrigin origin, CommandResult result) {
        replies.add(origin.proxy(), result);
        if (origin.handling() != Handling.NONE) {
            origin.handling()
                    .ended(
                            result instanceof Failed failed
                                    ? failed.failure()
                                            .name()
                                            .toLowerCase(Locale.ROOT)
                                            .replace('_', '-')
                                    : "answered");
        }
    }

    private static Failed failed(CommandOrigin origin, Failure failure, String message) {
        return new Failed(origin.number(), origin.header().attempt(), failure, message);
    }

    private void awaitConfirmation(CommandOrigin origin, Effect<Event, State> effect, Optional<CommandResult> result) {
        if (EffectRunner.hasNothingToRun(origin, effect) && result.isEmpty()) {
            respond(origin, new Done(origin.number(), origin.header().attempt()));
            return;
        }
        needsConfirmation = true;
        waiting.add(new Unconfirmed<>(origin, effect, speculative, nextTicket, result));
    }

    private void awaitCommit(CommandOrigin origin, Effect<Event, State> effect, Command command) throws CodecException {
        State after = speculative;
        for (Event event : Inside.events(effect)) {
            after = eventHandler.apply(after, event);
            if (after == null) { // A null state could be written to a snapshot, but not read back.
                throw new IllegalStateException("The event handler returned null for "
                        + event.getClass().getName() + "; the state after an event must not be null");
            }
        }
        Optional<String> lackOfMemory = setup.memory() == null
                ? Optional.empty()
                : setup.memory().rejection(speculative, Inside.events(effect), after);
        if (lackOfMemory.isPresent()) {
            reject(origin, lackOfMemory.get());
            return;
        }
        Optional<Object> reply = effects.replyFor(origin, effect, after);
        Optional<byte[]> replyBytes = reply.isEmpty() ? Optional.empty() : serializeReply(reply.get(), origin, command);
        CommandEntry written = writeEntry(origin, Inside.events(effect), replyBytes);
        ClassShapes schemas = setup.codec().takeSchemas();
        boolean hasNewSchemas = !loggedSchemas.holds(schemas);
        if (hasNewSchemas && replyBytes.isPresent()) {
            replyBytes = Optional.of(setup.codec().withSchemas(replyBytes.get(), schemas));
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
        if (hasNewSchemas) {
            loggedSchemas = loggedSchemas.and(schemas);
            if (replyBytes.isEmpty()) {
                proposals.add(
                        EntryKind.NO_OP,
                        EntryMetadata.NONE
                                .with(EntryMetadata.CLASS_SCHEMAS, schemas.toBytes())
                                .toBytes());
            }
        }
        proposals.add(EntryKind.EVENTS, entry.getBuffer(), 0, lengthBytes);
        BufferTrimmer.reset(entry);
        speculative = after;
        CommandResult result = origin.isLocal() && reply.isPresent()
                ? new RepliedLocally(origin.number(), CommandResult.ANY_ATTEMPT, reply.get())
                : CommandResult.ofCommitted(origin.number(), replyBytes.orElse(new byte[0]));
        waiting.add(new Proposed<>(origin, effect, after, result, written, lengthBytes));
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

    private CommandEntry writeEntry(CommandOrigin origin, List<Event> events, Optional<byte[]> reply)
            throws CodecException {
        BufferTrimmer.reset(entry);
        boolean isReplyLarge = setup.limits().isChunkingEnabled()
                && reply.filter(SessionReplyCache::isLarge).isPresent();
        CommandEntry command = CommandEntry.of(origin, timeMillis, reply, isReplyLarge);
        command.write(entry);
        SizeLimit limit = setup.limits().events();
        for (Event event : events) {
            if (entry.position() <= limit.maxBytes()) { // Once over the limit, the entry is rejected anyway.
                setup.codec().append(event, entry, limit);
            }
        }
        return command;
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

    /**
     * Returns the ticket of the leadership confirmation that the commands handled since the last call need, if any
     * does.
     */
    public Optional<Long> takeConfirmation() {
        if (!needsConfirmation) {
            return Optional.empty();
        }
        needsConfirmation = false;
        return Optional.of(nextTicket++);
    }

    /** Marks the oldest uncommitted command of this term as committed, and returns it. */
    Proposed<Event, State> committed() {
        Proposed<Event, State> proposed = waiting.committed();
        proposed.origin.handling().committed(setup.appliedIndex().getAsLong());
        return proposed;
    }

    /** Records that leadership is confirmed for this ticket and all earlier ones. */
    public void confirmed(long ticket) {
        waiting.confirmed(ticket);
        while (!readIndexRequests.isEmpty() && readIndexRequests.element().ticket() <= ticket) {
            ReadIndexRequest request = readIndexRequests.remove();
            replies.tell(
                    request.proxy(),
                    new ReadIndexReply(
                            request.proxyTicket(), setup.appliedIndex().getAsLong()));
        }
    }

    /** Runs the side effects that are ready, in command order. */
    public void runReadyEffects() {
        for (HandledCommand<Event, State> ready = waiting.nextReady(); ready != null; ready = waiting.nextReady()) {
            respond(ready.origin, effects.run(ready));
        }
    }

    /** Returns whether an effect has requested that this replica stop. */
    public boolean stopRequested() {
        return effects.stopRequested();
    }

    /** Fails all waiting commands, because this leadership has ended. The next leader can determine their outcome. */
    public void abandon() {
        waiting.forEach(handled -> respond(
                handled.origin,
                failed(
                        handled.origin,
                        handled instanceof Proposed ? Failure.LEADERSHIP_LOST : Failure.NOT_LEADER,
                        "Leadership of term " + term + " was lost before the commit was confirmed")));
    }
}
