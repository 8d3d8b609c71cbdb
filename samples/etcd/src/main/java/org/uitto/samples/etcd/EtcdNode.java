package org.uitto.samples.etcd;

import com.ibm.etcd.api.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus;
import org.uitto.samples.etcd.RevisionedStore.Answer;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.auth.AuthError;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.auth.Caller;
import org.uitto.samples.etcd.auth.Credentials;
import org.uitto.samples.etcd.auth.Tokens;
import org.uitto.samples.etcd.metrics.NodeCounters;

/**
 * This node's replica of the store, and the operations to read and write it. Thread-safe.
 *
 * <p>The returned stages fail with {@link EtcdError.Refusal} if etcd has a matching error.
 */
final class EtcdNode {
    /** etcd's request timeout: 5 s plus two election timeouts. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** The executors that hand work from a connection's thread to the actors, and back. */
    private record Handoff(Executor toStore, Executor back) {}

    private final ActorSystem<?> system;
    private final Executor executor;
    private final Raft raft;
    private final CommittedStorePublisher local;
    private final ActorRef<Command> store;
    private final EtcdMembers members;
    private final Limits limits;
    private final NodeCounters counters = new NodeCounters();
    private final AtomicLong floor = new AtomicLong();
    private final CompletionStage<Store> caughtUp;
    private final AtomicLong returnedRevision = new AtomicLong();
    private final Map<Executor, Handoff> handoffs = new ConcurrentHashMap<>();
    private volatile Optional<GroupStatus> group = Optional.empty();

    /**
     * Starts the replica on {@code system}.
     *
     * @param executor handles requests; may block
     */
    EtcdNode(ActorSystem<?> system, Executor executor, EtcdMembers members, Limits limits) {
        this.system = system;
        this.executor = executor;
        this.members = members;
        this.raft = Raft.get(system);
        this.local = new CommittedStorePublisher(executor);
        this.limits = limits;
        ReplicaEnvironment environment =
                new ReplicaEnvironment(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), floor::set);
        this.store = raft.start(
                ReplicatedActor.of(RevisionedStore.NAME, () -> new RevisionedStore(limits, local, environment)));
        this.caughtUp = retry(
                () -> readLinearizable().thenCompose(state -> queryStatus().thenApply(_ -> state)), () -> false);
    }

    /** Retries {@code read} until it succeeds, {@code isCancelled} returns true, or the node stops. */
    CompletionStage<Store> retry(Supplier<CompletionStage<Store>> read, BooleanSupplier isCancelled) {
        return read.get()
                .exceptionallyCompose(failure -> isCancelled.getAsBoolean()
                                || system.getWhenTerminated()
                                        .toCompletableFuture()
                                        .isDone()
                        ? CompletableFuture.failedStage(failure)
                        : CompletionStageConverter.after(system, RETRY_PAUSE)
                                .thenCompose(_ -> retry(read, isCancelled)));
    }

    /** Completes once this node has everything that was committed when it started. It serves no reads before that. */
    CompletionStage<Store> caughtUp() {
        return caughtUp;
    }

    CommittedStorePublisher local() {
        return local;
    }

    Limits limits() {
        return limits;
    }

    NodeCounters counters() {
        return counters;
    }

    /** Returns the first revision after the latest restore or recovery. A client may have seen other changes before it. */
    long floor() {
        return floor.get();
    }

    EtcdMembers members() {
        return members;
    }

    /** Queries the status of this node's replica. */
    CompletionStage<ReplicaStatus> queryStatus() {
        return raft.operations().statuses(REQUEST_TIMEOUT).thenApply(all -> {
            ReplicaStatus own = storeIn(all);
            group = Optional.of(own.group());
            own.group().leader().ifPresent(_ -> counters.leaderSeen(own.group().term()));
            return own;
        });
    }

    static ReplicaStatus storeIn(NodeStatus all) {
        return all.groups().stream()
                .filter(replica -> replica.group().group().value().equals(RevisionedStore.NAME))
                .findFirst()
                .orElseThrow();
    }

    /** Regularly replicates which of {@code tokens} this node's clients use. */
    void reportUses(Tokens tokens, Duration ttl) {
        every(tokens.reportInterval(), () -> {
            List<Long> ids = tokens.takeUnreported();
            if (!ids.isEmpty()) {
                var use = new RevisionedStore.TokensUsed(ids, System.currentTimeMillis(), ttl.toMillis());
                // If this fails, the next use of each token is reported.
                send(RevisionedStore.Done.class, replyTo -> new RevisionedStore.RenewTokens(use, replyTo));
            }
        });
    }

    /** Returns the replica's status as of the last query. */
    Optional<GroupStatus> group() {
        return group;
    }

    Raft raft() {
        return raft;
    }

    Executor executor() {
        return executor;
    }

    Cancellable every(Duration interval, Runnable action) {
        return system.scheduler().scheduleWithFixedDelay(interval, interval, action, system.executionContext());
    }

    ResponseHeader header(Store state) {
        return header(state.revision());
    }

    /** Builds a response header, and records that a client has seen {@code revision}. */
    ResponseHeader header(long revision) {
        recordReturned(revision);
        return ResponseHeader.newBuilder()
                .setClusterId(members.clusterId())
                .setMemberId(members.own().getID())
                .setRevision(revision)
                .setRaftTerm(group.map(GroupStatus::term).orElse(0L))
                .build();
    }

    /** Reads the local replica linearizably: the state includes every write acknowledged before this call. */
    CompletionStage<Store> readLinearizable() {
        return readLinearizable(false);
    }

    /** Reads like {@link #readLinearizable}, but does not wait for the end of an import. */
    CompletionStage<Store> readDuringImport() {
        return readLinearizable(true);
    }

    private CompletionStage<Store> readLinearizable(boolean duringImport) {
        return checkReply(
                        CompletionStageConverter.direct(raft.<Command, Answer>read(
                                RevisionedStore.NAME,
                                Consistency.linearizable(),
                                RevisionedStore.Locate::new,
                                REQUEST_TIMEOUT)),
                        executor)
                .thenCompose(reply -> {
                    long position = ((RevisionedStore.Located) reply).position();
                    return withTimeout(local.when(state -> state.position() >= position
                            && (duringImport || !state.imported().isInProgress())));
                });
    }

    /**
     * Reads the local replica, possibly stale. The state includes every revision that this node has returned to a
     * client.
     */
    CompletionStage<Store> readSerializable() {
        return withTimeout(caughtUp.toCompletableFuture().copy()).thenCompose(_ -> {
            long revision = returnedRevision.get();
            return withTimeout(local.when(
                    state -> state.revision() >= revision && !state.imported().isInProgress()));
        });
    }

    /** Applies the request timeout, because the local replica may be lagging or partitioned. */
    private CompletionStage<Store> withTimeout(CompletableFuture<Store> pending) {
        return pending.orTimeout(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (state, failure) -> {
                            if (failure != null) {
                                throw toEtcdError(failure);
                            }
                            return state;
                        },
                        executor);
    }

    /** Sends a write command to the store, for the client of the current call. */
    <A extends Answer> CompletionStage<A> execute(Class<A> expected, Function<ActorRef<Answer>, Command> command) {
        return execute(Credentials.current(), expected, command);
    }

    /** Sends a write command to the store, which checks the permissions of {@code caller}. */
    <A extends Answer> CompletionStage<A> execute(
            Credentials caller, Class<A> expected, Function<ActorRef<Answer>, Command> command) {
        if (caller.areMissing()) {
            return send(expected, command);
        }
        return sendAs(caller, local.latest().auth(), expected, command).exceptionallyCompose(failure -> {
            // This replica may not have known yet that authentication is enabled, or with which token key.
            boolean mayBeStale = StageFailures.causeOf(failure) instanceof AuthError.Denial denial
                    && (denial.error() == AuthError.USER_EMPTY || denial.error() == AuthError.INVALID_TOKEN);
            return mayBeStale
                    ? readLinearizable().thenCompose(state -> sendAs(caller, state.auth(), expected, command))
                    : CompletableFuture.failedStage(failure);
        });
    }

    private <A extends Answer> CompletionStage<A> sendAs(
            Credentials credentials, AuthState auth, Class<A> expected, Function<ActorRef<Answer>, Command> command) {
        try {
            Caller caller = credentials.caller(auth);
            return send(
                    expected,
                    caller.equals(Caller.ANONYMOUS)
                            ? command
                            : command.andThen(own ->
                                    new RevisionedStore.Authenticated(caller.user(), caller.passwordRevision(), own)));
        } catch (AuthError.Denial denial) {
            return CompletableFuture.failedStage(denial);
        }
    }

    /**
     * Sends a command without credentials. The result completes on the caller's connection thread, which has to write
     * the response anyway and can then flush several together.
     */
    <A extends Answer> CompletionStage<A> send(Class<A> expected, Function<ActorRef<Answer>, Command> command) {
        Handoff handoff = handoffs.computeIfAbsent(ClientCallContext.current().thread(), this::handoffFor);
        long startNanos = counters.proposalStarted();
        // Requests that were read together are sent together, so that they share one message.
        CompletionStage<Answer> sent = CompletableFuture.supplyAsync(
                        () -> CompletionStageConverter.direct(AskPattern.<Command, Answer>ask(
                                store, command::apply, REQUEST_TIMEOUT, system.scheduler())),
                        handoff.toStore())
                .thenCompose(Function.identity())
                .whenComplete((_, failure) -> counters.proposalFinished(startNanos, failure != null));
        return checkReply(sent, handoff.back()).thenApply(expected::cast);
    }

    private Handoff handoffFor(Executor client) {
        Executor actors = system.executionContext();
        return new Handoff(new BatchingExecutor(client, actors), new BatchingExecutor(actors, client));
    }

    /** Records the highest revision that this node has returned to a client. */
    void recordReturned(long revision) {
        returnedRevision.accumulateAndGet(revision, Math::max);
    }

    private static CompletionStage<Answer> checkReply(CompletionStage<Answer> sent, Executor handler) {
        return sent.handleAsync(
                (reply, failure) -> {
                    if (failure != null) {
                        throw toEtcdError(failure);
                    } else if (reply instanceof RevisionedStore.Refused refused) {
                        throw refused.error().refusal();
                    } else if (reply instanceof RevisionedStore.Denied denied) {
                        throw AuthError.valueOf(denied.error()).denial();
                    }
                    return reply;
                },
                handler);
    }

    private static RuntimeException toEtcdError(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return switch (cause) {
            case TimeoutException _, ReplicationException.UnknownOutcome _ -> EtcdError.TIMEOUT.refusal();
            case ReplicationException.NotLeader _ -> EtcdError.NO_LEADER.refusal();
            case ReplicationException.Overloaded _ -> EtcdError.TOO_MANY_REQUESTS.refusal();
            case ReplicationException.Rejected _ ->
                // The store's handlers reject with etcd errors, so only the size limit gets here.
                EtcdError.REQUEST_TOO_LARGE.refusal();
            default -> new CompletionException(cause);
        };
    }
}
