package org.uitto.samples.etcd;

import com.ibm.etcd.api.ResponseHeader;
import java.time.Duration;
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
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus;
import org.uitto.samples.etcd.RevisionedStore.Answer;
import org.uitto.samples.etcd.RevisionedStore.Command;

/**
 * This node's part in the store: its replica, and the ways to read from it and to change it. Thread-safe.
 *
 * <p>What it returns fails with {@link EtcdError.Refusal} if etcd has a word for the reason.
 */
final class EtcdNode {
    /** How long etcd lets a request wait: five seconds, and two elections. */
    private static final Duration PATIENCE = Duration.ofSeconds(7);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** Between the thread of a connection and the actors'. */
    private record Ways(Executor toStore, Executor back) {}

    private final ActorSystem<?> system;
    private final Executor executor;
    private final Raft raft;
    private final LocalStore local;
    private final ActorRef<Command> store;
    private final EtcdMembers members;
    private final CompletionStage<Store> caughtUp;
    private final AtomicLong answeredRevision = new AtomicLong();
    private final Map<Executor, Ways> ways = new ConcurrentHashMap<>();
    private volatile Optional<GroupStatus> group = Optional.empty();

    /**
     * Starts the replica of the node that {@code system} is.
     *
     * @param executor answers requests; may block
     */
    EtcdNode(ActorSystem<?> system, Executor executor, EtcdMembers members, Limits limits) {
        this.system = system;
        this.executor = executor;
        this.members = members;
        this.raft = Raft.get(system);
        this.local = new LocalStore(executor);
        this.store = raft.start(ReplicatedActor.of(RevisionedStore.NAME, () -> new RevisionedStore(limits, local)));
        this.caughtUp = atLast(() -> fresh().thenCompose(state -> look().thenApply(seen -> state)), () -> false);
    }

    /** What {@code look} finds: it is tried again until it succeeds, or {@code isOver}, or the node ends. */
    CompletionStage<Store> atLast(Supplier<CompletionStage<Store>> look, BooleanSupplier isOver) {
        return look.get()
                .exceptionallyCompose(failure -> isOver.getAsBoolean()
                                || system.getWhenTerminated()
                                        .toCompletableFuture()
                                        .isDone()
                        ? CompletableFuture.failedStage(failure)
                        : Stages.after(system, RETRY_PAUSE).thenCompose(waited -> atLast(look, isOver)));
    }

    /** Done once this node has all that the cluster had when it started: before, it has nothing to say. */
    CompletionStage<Store> caughtUp() {
        return caughtUp;
    }

    LocalStore local() {
        return local;
    }

    EtcdMembers members() {
        return members;
    }

    /** Asks how this node's replica stands. */
    CompletionStage<ReplicaStatus> look() {
        return raft.operations().statuses(PATIENCE).thenApply(all -> {
            ReplicaStatus own = all.groups().stream()
                    .filter(replica -> replica.group().group().value().equals(RevisionedStore.NAME))
                    .findFirst()
                    .orElseThrow();
            group = Optional.of(own.group());
            return own;
        });
    }

    /** How the replica stood when somebody has looked last. */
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

    /** What each response begins with. Its client knows of {@code revision} from then on. */
    ResponseHeader header(long revision) {
        noteAnswered(revision);
        return ResponseHeader.newBuilder()
                .setClusterId(members.clusterId())
                .setMemberId(members.own().getID())
                .setRevision(revision)
                .setRaftTerm(group.map(GroupStatus::term).orElse(0L))
                .build();
    }

    /** The state with all that was acknowledged to anybody before this call, from this node's replica. */
    CompletionStage<Store> fresh() {
        return answered(
                        Stages.direct(raft.<Command, Answer>read(
                                RevisionedStore.NAME,
                                Consistency.linearizable(),
                                RevisionedStore.Locate::new,
                                PATIENCE)),
                        executor)
                .thenCompose(answer -> {
                    long position = ((RevisionedStore.Located) answer).position();
                    return inTime(local.when(state -> state.position() >= position));
                });
    }

    /** The state as this node has it, with all that it has answered itself. */
    CompletionStage<Store> recent() {
        return inTime(caughtUp.toCompletableFuture().copy()).thenCompose(ignored -> {
            long revision = answeredRevision.get();
            return inTime(local.when(state -> state.revision() >= revision));
        });
    }

    /** This node's replica may lag, or be cut off: no request waits for it longer than for a leader. */
    private CompletionStage<Store> inTime(CompletableFuture<Store> coming) {
        return coming.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (state, failure) -> {
                            if (failure != null) {
                                throw inEtcdsWords(failure);
                            }
                            return state;
                        },
                        executor);
    }

    /**
     * Tells the store to change something. Whoever calls is answered on the thread of its connection: it has to write the answer
     * anyway, and so writes those that come together at once.
     */
    <A extends Answer> CompletionStage<A> tell(Class<A> expected, Function<ActorRef<Answer>, Command> command) {
        Ways ways = this.ways.computeIfAbsent(Caller.current().thread(), this::waysOf);
        // What was read together is asked together, once all of it was looked at: so it travels in one message.
        CompletionStage<Answer> asked = CompletableFuture.supplyAsync(
                        () -> Stages.direct(
                                AskPattern.<Command, Answer>ask(store, command::apply, PATIENCE, system.scheduler())),
                        ways.toStore())
                .thenCompose(Function.identity());
        return answered(asked, ways.back()).thenApply(expected::cast);
    }

    private Ways waysOf(Executor client) {
        Executor actors = system.executionContext();
        return new Ways(new BatchingExecutor(client, actors), new BatchingExecutor(actors, client));
    }

    /** Notes up to which revision clients of this node know of. */
    void noteAnswered(long revision) {
        answeredRevision.accumulateAndGet(revision, Math::max);
    }

    private static CompletionStage<Answer> answered(CompletionStage<Answer> asked, Executor handler) {
        return asked.handleAsync(
                (answer, failure) -> {
                    if (failure != null) {
                        throw inEtcdsWords(failure);
                    } else if (answer instanceof RevisionedStore.Refused refused) {
                        throw refused.error().refusal();
                    }
                    return answer;
                },
                handler);
    }

    private static RuntimeException inEtcdsWords(Throwable failure) {
        Throwable cause = Optional.ofNullable(failure instanceof CompletionException ? failure.getCause() : failure)
                .orElse(failure);
        if (cause instanceof TimeoutException || cause instanceof ReplicationException.UnknownOutcome) {
            return EtcdError.TIMEOUT.refusal();
        } else if (cause instanceof ReplicationException.NotLeader) {
            return EtcdError.NO_LEADER.refusal();
        } else if (cause instanceof ReplicationException.Overloaded) {
            return EtcdError.TOO_MANY_REQUESTS.refusal();
        } else if (cause instanceof ReplicationException.Rejected) { // The store's handlers refuse in etcd's words.
            return EtcdError.REQUEST_TOO_LARGE.refusal();
        }
        return new CompletionException(cause);
    }
}
