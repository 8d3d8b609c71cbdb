package org.uitto.samples.etcd;

import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.MemoryLimitAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.samples.etcd.auth.Access;
import org.uitto.samples.etcd.auth.AuthChange;
import org.uitto.samples.etcd.auth.AuthError;
import org.uitto.samples.etcd.auth.Caller;
import org.uitto.samples.etcd.database.ImportBatch;

/**
 * A replicated actor with etcd's data model: each write creates a revision, older revisions remain readable, and keys
 * can be attached to leases.
 *
 * <p>The actor handles writes. Reads use the immutable state that each replica publishes, see {@link CommittedStorePublisher}. The
 * passage of time is replicated as events, see {@link Tick}.
 */
final class RevisionedStore extends ReplicatedBehavior<RevisionedStore.Command, RevisionedStore.Event, Store>
        implements MemoryLimitAware, LineageAware {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionedStore.class);

    /** The name of the actor on every node. */
    static final String NAME = "etcd";

    /** The minimum lease TTL, which leaves a client time to find a new leader for its keep-alive. */
    static final long MIN_TTL_SECONDS = 2;

    /** The maximum lease TTL, as in etcd. */
    static final long MAX_TTL_SECONDS = 9_000_000_000L;

    /** The maximum number of leases that expire in one tick; the rest expire in the next. */
    private static final int MAX_EXPIRED_PER_TICK = 1000;

    /** The commands of the store. */
    sealed interface Command extends KryoSerializable {
        /** Returns the recipient of the reply; null for the command of a timer. */
        default @Nullable ActorRef<Answer> replyTo() {
            return null;
        }
    }

    /** Executes one branch of {@code request} atomically. */
    record Write(TxnRequest request, ActorRef<Answer> replyTo) implements Command {}

    /** A compact form of a {@link Write} with a single put, the most common case. */
    record Put(PutRequest request, ActorRef<Answer> replyTo) implements Command {}

    /** Discards all revisions before {@code revision}. */
    record Compact(long revision, ActorRef<Answer> replyTo) implements Command {}

    /** Creates a lease. */
    record Grant(long lease, long ttlSeconds, ActorRef<Answer> replyTo) implements Command {}

    /** Renews a lease for its full TTL. */
    record KeepAlive(long lease, ActorRef<Answer> replyTo) implements Command {}

    /** Revokes a lease and deletes its keys. */
    record Revoke(long lease, ActorRef<Answer> replyTo) implements Command {}

    /** Changes users or roles. */
    record ChangeAuth(AuthChange change, ActorRef<Answer> replyTo) implements Command {}

    /** Executes {@code command} for a {@link Caller}; any other command is anonymous. */
    record Authenticated(String user, long passwordRevision, Command command) implements Command {
        @Override
        public @Nullable ActorRef<Answer> replyTo() {
            return command.replyTo();
        }
    }

    /** Adds a part of an etcd snapshot, unless the store has it already. */
    record Import(ImportBatch batch, ActorRef<Answer> replyTo) implements Command {}

    /** Records the tokens that a node's clients have used. */
    record RenewTokens(TokensUsed use, ActorRef<Answer> replyTo) implements Command {}

    /** Requests the store's position. */
    record Locate(ActorRef<Answer> replyTo) implements Command {}

    /**
     * Advances the replicated time by what the leader's {@link LeaseClock} has measured. A timer sends it while there are
     * leases. Time therefore stops while there is no leader, and a jump of the wall clock cannot expire a lease.
     */
    record Tick() implements Command {}

    /** The events of the store. */
    sealed interface Event extends KryoSerializable {}

    /** These puts and deletions, in order, created one revision. */
    @Immutable
    record Written(List<RequestOp> changes) implements Event {}

    /** Revisions before {@code revision} were discarded. */
    record Compacted(long revision) implements Event {}

    /** The store's {@link DiscardedDeletions} start again, and are replicated from now on. */
    record DeletionSummaryStarted() implements Event {}

    /** A lease was created. */
    record Granted(long lease, long ttlSeconds) implements Event {}

    /** A lease was renewed. */
    record KeptAlive(long lease) implements Event {}

    /** A lease was revoked or expired, and its keys were deleted. */
    record Revoked(long lease) implements Event {}

    /** The replicated time advanced. */
    record TimePassed(long millis) implements Event {}

    /** The store continues at {@code revision}, and all earlier revisions are compacted. See {@link PostRestoreRevisionCalculator}. */
    record Bumped(long revision) implements Event {}

    /** Users or roles changed. */
    @Immutable
    record AuthChanged(AuthChange change) implements Event {}

    /** A part of an etcd snapshot was added. */
    @Immutable
    record Imported(ImportBatch batch) implements Event {}

    /** Tokens were used at {@code atMillis} since the epoch, on a node whose tokens last {@code ttlMillis}. */
    @Immutable
    record TokensUsed(List<Long> ids, long atMillis, long ttlMillis) implements Event {}

    /** The replies of the store. */
    sealed interface Answer extends KryoSerializable {}

    /** The result of a {@link Write}. */
    record Executed(TxnResponse response) implements Answer {}

    /** The result of a {@link Put}. */
    record Stored(PutResponse response) implements Answer {}

    /** The command was rejected and had no effect. */
    record Refused(EtcdError error) implements Answer {}

    /** The command was rejected with the {@link AuthError} of this name, and had no effect. */
    record Denied(String error) implements Answer {}

    /** The TTL of a lease from now; 0 if the lease does not exist. */
    record Lives(long revision, long ttlSeconds) implements Answer {}

    /** The command succeeded, and the store is at {@code revision}. */
    record Done(long revision) implements Answer {}

    /** The store's position, see {@link Store#position}. */
    record Located(long position) implements Answer {}

    private final Limits limits;
    private final Consumer<Store> listener;
    private final ReplicaEnvironment environment;
    private final LeaseClock clock;
    private BooleanSupplier isMemoryFull = () -> false;

    /** The lowest revision that may be served. Used by the command handler and the timers only. */
    private long floor;

    /** @param listener called with the local replica's committed state after each change */
    RevisionedStore(Limits limits, Consumer<Store> listener) {
        this(limits, listener, ReplicaEnvironment.NONE);
    }

    RevisionedStore(Limits limits, Consumer<Store> listener, ReplicaEnvironment environment) {
        this.environment = environment;
        this.clock = new LeaseClock(environment.monotonicMillis());
        this.limits = limits;
        this.listener = listener;
        this.floor = limits.minRevision();
        environment.onFloor().accept(floor);
    }

    @Override
    public void onLineage(Lineage lineage) {
        floor = PostRestoreRevisionCalculator.of(limits.minRevision(), lineage);
        environment.onFloor().accept(floor);
    }

    @Override
    public void useMemoryLimit(BooleanSupplier isReached) {
        isMemoryFull = isReached;
    }

    @Override
    protected Store emptyState() {
        return Store.EMPTY;
    }

    @Override
    protected SignalHandler<Store> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.Applied.class, (state, _) -> listener.accept(state))
                .onSignal(ReplicaSignal.LeadershipGained.class, (_, _) -> clock.restart())
                .build();
    }

    @Override
    protected Timers<Command> timers(Store state) {
        if (state.imported().isInProgress()) {
            return Timers.none();
        } else if (state.revision() < floor) {
            return Timers.<Command>none().at("bump", Instant.EPOCH, new Tick());
        }
        return state.leases().isEmpty()
                ? Timers.none()
                : Timers.<Command>none().every("time", LeaseClock.TICK, new Tick());
    }

    @Override
    protected CommandHandler<Command, Event, Store> commandHandler() {
        CommandHandler<Command, Event, Store> usual = newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Write.class, this::write)
                .onCommand(Put.class, this::put)
                .onCommand(Compact.class, this::compact)
                .onCommand(Grant.class, this::grant)
                .onCommand(KeepAlive.class, this::keepAlive)
                .onCommand(Revoke.class, this::revoke)
                .onCommand(ChangeAuth.class, this::changeAuth)
                .onCommand(RenewTokens.class, (_, renew) -> done(renew.use(), renew.replyTo()))
                .onCommand(
                        Locate.class,
                        (state, locate) -> Effect().reply(locate.replyTo(), new Located(state.position())))
                .onCommand(Tick.class, (state, _) -> Effect().persist(advanceTime(state)))
                .build();
        return (state, command) -> {
            ActorRef<Answer> replyTo = command.replyTo();
            if (command instanceof Import part) {
                return importBatch(state, part);
            } else if (state.revision() < floor && !state.imported().isInProgress()) {
                return bump(state, command);
            } else if (replyTo == null || command instanceof Locate || command instanceof RenewTokens) {
                return usual.apply(state, command);
            } else if (state.imported().isInProgress()) {
                return refuse(replyTo, EtcdError.IMPORT_IN_PROGRESS);
            }
            try {
                return usual.apply(state, authorize(state, command));
            } catch (AuthError.Denial denial) {
                return Effect().reply(replyTo, new Denied(denial.error().name()));
            }
        };
    }

    /** Checks the permissions for a client's command, and returns it without its caller. */
    private static Command authorize(Store state, Command command) {
        if (command instanceof Authenticated sent) {
            Access access = Access.of(state.auth(), new Caller(sent.user(), sent.passwordRevision()));
            AccessRules.checkCommand(access, state, sent.command());
            return sent.command();
        } else if (state.auth().isEnabled()) {
            throw AuthError.USER_EMPTY.denial();
        }
        return command;
    }

    private Effect<Event, Store> changeAuth(Store state, ChangeAuth command) {
        return command.change().applyTo(state.auth()).equals(state.auth())
                ? Effect().reply(command.replyTo(), new Done(state.revision()))
                : done(new AuthChanged(command.change()), command.replyTo());
    }

    private Effect<Event, Store> importBatch(Store state, Import part) {
        int expected = state.imported().batchCount();
        if (!state.accepts(part.batch().snapshotId()) || part.batch().number() > expected) {
            return refuse(part.replyTo(), EtcdError.STORE_NOT_EMPTY);
        } else if (part.batch().number() < expected) {
            return Effect().reply(part.replyTo(), new Done(state.revision()));
        } else if (isMemoryFull.getAsBoolean()) {
            return refuse(part.replyTo(), EtcdError.NO_SPACE);
        }
        long compaction = limits.compactionOf(state);
        Event imported = new Imported(part.batch());
        return Effect()
                .persist(compaction > 0 ? List.of(new Compacted(compaction), imported) : List.of(imported))
                .thenReply(part.replyTo(), after -> new Done(after.revision()));
    }

    /** Handles a command that arrives before the store has reached its floor. Normally that is the timer's. */
    private Effect<Event, Store> bump(Store state, Command command) {
        if (command instanceof Locate locate) { // A read cannot persist: the caller waits for the bump.
            return Effect()
                    .reply(locate.replyTo(), new Located(state.bumped(floor).position()));
        }
        long before = state.revision();
        var bumped = Effect()
                .persist(new Bumped(floor))
                .thenRun(after -> LOG.warn(
                        "Revisions continue at {} after {}, because of a restore, a recovery or uitto-etcd.min-revision."
                                + " Earlier revisions are compacted, so watches from them are canceled.",
                        after.revision(),
                        before));
        ActorRef<Answer> replyTo = command.replyTo();
        return replyTo == null ? bumped : bumped.thenReply(replyTo, _ -> new Refused(EtcdError.NO_LEADER));
    }

    private Effect<Event, Store> write(Store state, Write write) {
        return change(state, write.replyTo(), transaction -> new Executed(transaction.run(write.request())));
    }

    private Effect<Event, Store> put(Store state, Put put) {
        return change(state, put.replyTo(), transaction -> new Stored(transaction.run(put.request())));
    }

    private Effect<Event, Store> change(Store state, ActorRef<Answer> replyTo, Function<TxnExecution, Answer> run) {
        TxnExecution transaction = new TxnExecution(state, RequestBudget.onLeader(state));
        Answer reply;
        try {
            reply = run.apply(transaction);
        } catch (EtcdError.Refusal refusal) {
            return refuse(replyTo, refusal.error());
        }
        List<RequestOp> changes = transaction.changes();
        if (changes.isEmpty()) {
            return Effect().reply(replyTo, reply);
        } else if ((limits.isFull(state) || isMemoryFull.getAsBoolean())
                && changes.stream().anyMatch(RequestOp::hasRequestPut)) {
            return refuse(replyTo, EtcdError.NO_SPACE);
        }
        List<Event> events = new ArrayList<>();
        events.add(new Written(List.copyOf(changes)));
        long compaction = limits.compactionOf(state);
        if (compaction > 0) {
            if (!state.discardedDeletions().isReplicated()) {
                events.add(new DeletionSummaryStarted());
            }
            events.add(new Compacted(compaction));
        }
        return Effect().persist(events).thenReply(replyTo, _ -> reply);
    }

    private Effect<Event, Store> compact(Store state, Compact compact) {
        if (compact.revision() > state.revision()) {
            return refuse(compact.replyTo(), EtcdError.FUTURE_REVISION);
        } else if (compact.revision() <= state.compactedRevision()) {
            return refuse(compact.replyTo(), EtcdError.COMPACTED);
        }
        return done(new Compacted(compact.revision()), compact.replyTo());
    }

    private Effect<Event, Store> grant(Store state, Grant grant) {
        if (grant.ttlSeconds() > MAX_TTL_SECONDS) {
            return refuse(grant.replyTo(), EtcdError.LEASE_TTL_TOO_LARGE);
        } else if (state.lease(grant.lease()) != null) {
            return refuse(grant.replyTo(), EtcdError.LEASE_EXISTS);
        } else if (isMemoryFull.getAsBoolean()) {
            return refuse(grant.replyTo(), EtcdError.NO_SPACE);
        }
        long ttl = Math.max(MIN_TTL_SECONDS, grant.ttlSeconds());
        return Effect()
                .persist(atCurrentTime(new Granted(grant.lease(), ttl)))
                .thenReply(grant.replyTo(), after -> new Lives(after.revision(), ttl));
    }

    private Effect<Event, Store> keepAlive(Store state, KeepAlive keepAlive) {
        Lease lease = state.lease(keepAlive.lease());
        if (lease == null) {
            return Effect().reply(keepAlive.replyTo(), new Lives(state.revision(), 0));
        }
        return Effect()
                .persist(atCurrentTime(new KeptAlive(lease.id())))
                .thenReply(keepAlive.replyTo(), after -> new Lives(after.revision(), lease.ttlSeconds()));
    }

    private Effect<Event, Store> revoke(Store state, Revoke revoke) {
        return state.lease(revoke.lease()) == null
                ? refuse(revoke.replyTo(), EtcdError.LEASE_NOT_FOUND)
                : done(new Revoked(revoke.lease()), revoke.replyTo());
    }

    private List<Event> atCurrentTime(Event startOfTtl) {
        long millis = clock.catchUp();
        return millis == 0 ? List.of(startOfTtl) : List.of(new TimePassed(millis), startOfTtl);
    }

    private List<Event> advanceTime(Store state) {
        long millis = clock.tick();
        long now = state.timeMillis() + millis;
        List<Event> events = new ArrayList<>();
        events.add(new TimePassed(millis));
        state.leases().stream()
                .filter(lease -> lease.endsAtMillis() <= now)
                .limit(MAX_EXPIRED_PER_TICK)
                .forEach(lease -> events.add(new Revoked(lease.id())));
        return events;
    }

    private Effect<Event, Store> done(Event event, ActorRef<Answer> replyTo) {
        return Effect().persist(event).thenReply(replyTo, after -> new Done(after.revision()));
    }

    private Effect<Event, Store> refuse(ActorRef<Answer> replyTo, EtcdError error) {
        return Effect().reply(replyTo, new Refused(error));
    }

    @Override
    protected EventHandler<Store, Event> eventHandler() {
        return (state, event) -> switch (event) {
            case Written written -> TxnExecution.replay(state, written.changes());
            case DeletionSummaryStarted _ -> state.withReplicatedDeletions();
            case Compacted compacted -> state.compacted(compacted.revision());
            case Granted granted ->
                state.with(Lease.granted(granted.lease(), granted.ttlSeconds(), state.timeMillis()));
            case KeptAlive kept -> keptAlive(state, kept.lease());
            case Revoked revoked -> {
                RevisionBuilder builder = new RevisionBuilder(state);
                builder.revoke(revoked.lease());
                yield builder.build();
            }
            case AuthChanged changed -> state.with(changed.change().applyTo(state.auth()));
            case TokensUsed used -> state.withTokenUses(used.ids(), used.atMillis(), used.ttlMillis());
            case Imported imported -> ImportApplier.apply(state, imported.batch());
            case Bumped bumped -> state.bumped(bumped.revision());
            case TimePassed passed -> state.advanceTime(passed.millis());
        };
    }

    private static Store keptAlive(Store state, long id) {
        Lease lease = state.lease(id);
        return lease == null ? state.advanceTime(0) : state.with(lease.keptAlive(state.timeMillis()));
    }
}
