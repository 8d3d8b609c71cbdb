package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.Sharing;
import org.uitto.laboratory.simulate.program.CartView.Row;
import org.uitto.laboratory.simulate.program.RecordType.Method;
import org.uitto.laboratory.simulate.program.RecordType.Step;
import org.uitto.laboratory.simulate.program.TransactionCall.Observation;
import org.uitto.laboratory.simulate.program.TransactionCall.Query;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.replicated.internal.part.TransactionScope;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.SimulatedNetwork;
import org.uitto.testkit.internal.world.World;

/**
 * Sends generated transactions among the other commands, repeats those with keys, and records every outcome.
 *
 * <p>Half of them are sent as procedures, whose code is the same function. A procedure carries only the id of its
 * transaction, and notes what each run has read. Its result or its exception names the run that counts.
 *
 * <p>{@code run} and a fallback block, and the world runs meanwhile on the same thread. So a second call starts and ends between two requests of the first, which is what a write skew needs.
 */
final class TransactionRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(12);
    private static final int MAX_CALLS = 3;
    private static final int MAX_NESTED_RUNS = 2;

    /** They all use the same keys and fingerprints. */
    private static final int OWNER_COUNT = 8;

    private static final Duration TIMEOUT_OF_DELAYED = Duration.ofMillis(200);
    private static final Duration DELAY = Duration.ofMillis(700);

    /** A blocked call delays the operator, so their number is bounded. */
    private static final int MAX_RUNS_PER_CHECK = 30;

    /** The exception of a function that gives up after its reads. */
    static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** The number of the observation of that run; -1 for a function without reads. */
        final int observation;

        Aborted(int observation) {
            this.observation = observation;
        }
    }

    final List<TransactionCall> calls = new ArrayList<>();

    private final Program program;
    private final EntityCluster cluster;
    private final World world;
    private final ProgramRequests client;
    private final HostedTypes types;
    private final SeededRandom random;
    private final SeededRandom recordRandom;
    private final SeededRandom delayRandom;
    private final SeededRandom formRandom;
    private final double chance;
    private final Map<SimulatedProcess, Transactions> byProcess = new HashMap<>();
    private final List<SimulatedProcess> blocked = new ArrayList<>();
    private int scheduledCount;
    private int runCount;

    /** It has its own bound, so that the calls before a rollout leave some for it. */
    private int fallbackCount;

    TransactionRequests(Program program, EntityCluster cluster, ProgramRequests client, HostedTypes types) {
        this.program = program;
        this.cluster = cluster;
        this.world = cluster.world();
        this.client = client;
        this.types = types;
        this.random = world.random("transactions");
        this.recordRandom = world.random("records");
        this.delayRandom = world.random("delayed calls");
        this.formRandom = world.random("forms of transactions");
        this.chance = cluster.setup().isShared() ? Program.anyOf(random, 0.0, 0.15, 0.3, 0.6) : 0;
    }

    boolean isIdle() {
        return scheduledCount == 0 && calls.stream().noneMatch(TransactionCall::isInProgress);
    }

    void onCheck() {
        runCount = 0;
        fallbackCount = 0;
    }

    /** Gives the procedures of a release their code. */
    void install(ActorSystem<?> system) {
        Release.of(system).procedureBody =
                (tx, id, number) -> perform(system, calls.get((int) id), number, tx, new ArrayList<>());
    }

    /** May send a transaction, in a step of {@code sender}. */
    void send(EntityProcess sender) {
        if (!random.chance(chance)) {
            return;
        }
        boolean isProcedure = formRandom.chance(0.5);
        boolean isRun = random.chance(isProcedure ? 0.7 : 0.45);
        boolean blocks = blocks(sender, isRun, isProcedure);
        boolean mayFallBack = isProcedure && causeOfFallback(sender).isPresent();
        if (!blocks || (mayFallBack ? fallbackCount++ : runCount++) >= MAX_RUNS_PER_CHECK) {
            TransactionCall call = blocks ? generate(sender, false, false) : generate(sender, isRun, isProcedure);
            call.isDelayed = call.hasKey
                    && hasNinthVersion()
                    && cluster.setup().clients().contains(sender.process().id())
                    && delayRandom.chance(0.4);
            start(sender, call);
            return;
        }
        // An actor must not block, and a fault could end a node in the middle of the call.
        EntityProcess caller = cluster.nodes().contains(sender.process().id())
                ? cluster.commands().process()
                : sender;
        later(
                random.below(3),
                () -> world.node(caller.process().id()).execute(() -> {
                    if (mayBlock(caller)) {
                        run(caller, generate(caller, isRun, isProcedure));
                    }
                }));
    }

    /** Draws whether a call blocks. A procedure does if it may fall back, and sometimes to force that. */
    private boolean blocks(EntityProcess caller, boolean isRun, boolean isProcedure) {
        return isProcedure ? formRandom.chance(0.2) || causeOfFallback(caller).isPresent() : isRun;
    }

    /** Returns why some node cannot run the procedure of {@code caller}; empty if all can. */
    private Optional<String> causeOfFallback(EntityProcess caller) {
        if (program.has(Operation.UPGRADE)) {
            return Optional.of(Operation.UPGRADE.name());
        }
        Release own = Release.of(caller.process().system());
        return Stream.of(Edit.REPLACE_PROCEDURE, Edit.CHANGE_PROCEDURE)
                .filter(edit -> cluster.nodes().stream()
                        .anyMatch(node ->
                                Release.of(cluster.systemOf(node).system()).has(edit) != own.has(edit)))
                .findFirst()
                .map(Edit::name);
    }

    /** Sends transactions of the operator, whose view or procedure the leader may lack at this step of a rollout. */
    void onRolloutStep(boolean hasMixedViews) {
        later(0, () -> {
            EntityProcess caller = cluster.commands().process();
            world.node(caller.process().id()).execute(() -> {
                if (hasMixedViews && mayBlock(caller)) {
                    TransactionCall call = new TransactionCall(calls.size(), world.nowNanos());
                    call.isRun = true;
                    call.recordReads.add(anyStep(Method.LIST));
                    calls.add(call);
                    run(caller, call);
                }
                if (chance > 0 && mayBlock(caller)) {
                    run(caller, generate(caller, true, true));
                }
            });
        });
    }

    /** Two calls of one process would take turns after a conflict, for which the inner one cannot wait. */
    private boolean mayBlock(EntityProcess caller) {
        return caller.process().isAlive() && blocked.size() < MAX_NESTED_RUNS && !blocked.contains(caller.process());
    }

    private void later(long millis, Runnable task) {
        scheduledCount++;
        world.after(Duration.ofMillis(millis), () -> {
            scheduledCount--;
            task.run();
        });
    }

    private TransactionCall generate(EntityProcess sender, boolean isRun, boolean isProcedure) {
        TransactionCall call = new TransactionCall(calls.size(), world.nowNanos());
        call.isRun = isRun;
        call.isProcedure = isProcedure;
        call.hasKey = client.usesKeys && random.chance(0.3);
        if (isRun) {
            client.entityIds.stream().filter(_ -> random.chance(0.6)).forEach(call.reads::add);
            List<CartView> views = CartView.of(
                            program, Release.of(sender.process().system()))
                    .stream()
                    .filter(view -> view != CartView.FAILING)
                    .toList();
            if (!views.isEmpty() && random.chance(0.6)) {
                call.reads.removeIf(_ -> random.chance(0.7)); // They would find most conflicts of the query.
                call.query = new Query(
                        Draws.any(random, views), random.below(3), random.chance(0.3) ? 1 : ViewQuery.MAX_PAGE_ROWS);
            }
            call.isAborting = random.chance(0.1);
        }
        List<String> ids = new ArrayList<>(client.entityIds);
        for (long left = isRun ? random.below(3) : random.between(1, 3); left > 0 && !call.isAborting; left--) {
            String id = Draws.any(random, ids);
            if (random.chance(0.8)) {
                ids.remove(id);
            }
            Request write = new Request(
                    id, nextWrite(), call.sentNanos, sender.process().toString());
            write.transaction = call;
            call.writes.add(write);
            client.requests.add(write);
        }
        types.added().stream()
                .filter(type -> !call.writes.isEmpty() && type.isIn(sender.process()) && random.chance(0.3))
                .forEach(call.counters::add);
        if (recordRandom.chance(isRun ? 0.7 : 0.2)) {
            addRecordSteps(call);
        }
        boolean hasWrites = !call.writes.isEmpty() || !call.recordWrites.isEmpty();
        if (isProcedure && !hasWrites && call.reads.isEmpty() && call.query == null) {
            call.recordReads.add(anyStep(Method.GET)); // Without any type, it would block in its caller.
        }
        call.isRead = isProcedure && !hasWrites && !call.hasKey && formRandom.chance(0.6);
        calls.add(call);
        return call;
    }

    /** Returns whether keys have had fences and owners from the start. */
    private boolean hasNinthVersion() {
        return !program.has(Operation.UPGRADE);
    }

    private void addRecordSteps(TransactionCall call) {
        if (!call.isRun) { // A new id, so that it is not refused.
            call.recordWrites.add(new Step(Method.CREATE, "n" + call.id, recordRandom.below(RecordType.BUCKET_COUNT)));
            return;
        }
        for (int left = recordRandom.below(3); left > 0; left--) {
            call.recordReads.add(anyStep(Method.GET, Method.GET, Method.LIST, Method.PAGES, Method.COUNT, Method.ALL));
        }
        if (!call.isAborting && recordRandom.chance(0.7)) {
            call.recordWrites.add(anyStep(Method.PUT));
            for (int left = recordRandom.below(4); left > 0; left--) {
                call.recordWrites.add(
                        anyStep(Method.GET, Method.PUT, Method.UPDATE, Method.DELETE, Method.CREATE, Method.COUNT));
            }
        }
    }

    private Step anyStep(Method... methods) {
        return new Step(
                Program.anyOf(recordRandom, methods),
                Draws.any(recordRandom, RecordType.IDS),
                recordRandom.below(RecordType.BUCKET_COUNT));
    }

    /** An aborted {@code DEFER} would leave its timer, and a {@code PAUSE} needs a client that resumes the entity. */
    private Action nextWrite() {
        Action action = client.generator.next(cluster.nowMillis());
        return switch (action.kind()) {
            case GET, DEFER -> nextWrite();
            case PAUSE -> client.generator.next(Kind.RESUME, 0);
            case REFUSE, FAIL -> random.chance(0.5) ? action : nextWrite();
            default -> action;
        };
    }

    private Transactions transactionsFor(EntityProcess sender, TransactionCall call) {
        byProcess.keySet().removeIf(process -> !process.isAlive());
        Transactions all = byProcess.computeIfAbsent(
                sender.process(),
                process -> Transactions.simulated(process.raft(), this::block).withTimeout(TIMEOUT));
        install(sender.process().system());
        call.callCount++;
        call.isRefusedLast = false;
        Transactions used = call.id % 3 == 0 ? all.in(Sharing.LOG) : all; // The only log, so the model is the same.
        if (call.isProcedure) {
            call.procedureNames.add(Release.of(sender.process().system()).procedureName());
        }
        long key = hasNinthVersion() ? call.id / OWNER_COUNT : call.id;
        return call.hasKey
                ? used.withIdempotencyKey("owner-" + call.id % OWNER_COUNT, "key-" + key, "transaction")
                : used;
    }

    private void block(CompletableFuture<?> future, Duration limit) {
        CompletableFuture<Boolean> ended = future.handle((_, _) -> true);
        world.after(limit, () -> ended.complete(false));
        TransactionScope outer = TransactionScope.OUTSIDE.enter(); // Other senders use this thread meanwhile.
        try {
            cluster.join(ended);
        } finally {
            outer.enter();
        }
    }

    private static EntityRef<Command> cart(ActorSystem<?> system, Writes tx, String id) {
        return tx instanceof Transaction full
                ? full.entityRefFor(Cart.KEY, id)
                : ClusterSharding.get(system).entityRefFor(Cart.KEY, id);
    }

    /** The replies to the writes of one run of a function. */
    private record Replies(List<Pending<StatusReply<View>>> ofCarts, List<Runnable> checksOfCounters) {}

    /**
     * Performs a transaction in any form, with the release of {@code system}.
     *
     * @param number the number of its earlier calls
     * @param own receives the replies to the writes
     * @return the number of the observation or, from a function for {@code submit}, the last reply
     */
    private Object perform(ActorSystem<?> system, TransactionCall call, int number, Writes tx, List<Replies> own) {
        Release release = Release.of(system);
        Observation seen = call.isRun ? observe(system, call, (Transaction) tx) : null;
        Replies replies = new Replies(new ArrayList<>(), new ArrayList<>());
        own.add(0, replies);
        for (Request write : call.writes) {
            if (replies.ofCarts.size() == call.writes.size() - 1) {
                call.counters.forEach(type -> replies.checksOfCounters.add(type.increment(system, tx)));
            }
            replies.ofCarts.add(
                    tx.write(cart(system, tx, write.entityId), replyTo -> release.fullCommand(write.action, replyTo)));
        }
        if (seen == null) {
            call.recordWrites.forEach(step -> RecordType.create(tx, call.id, step));
        } else {
            call.recordWrites.forEach(
                    step -> seen.ofRecords().add(RecordType.perform(release, (Transaction) tx, call.id, step)));
            call.observations.add(seen);
        }
        int observation = call.observations.size() - 1;
        if (call.isAborting || (call.isDelayed && number == 1)) {
            throw new Aborted(observation);
        }
        return seen == null ? replies.ofCarts.get(call.writes.size() - 1) : observation;
    }

    /** Calls a transaction without blocking. */
    private void start(EntityProcess sender, TransactionCall call) {
        ActorSystem<?> system = sender.process().system();
        List<Replies> own = new ArrayList<>();
        int number = call.callCount;
        BiConsumer<@Nullable Object, @Nullable Throwable> onOutcome = outcomeHandler(sender, call, own);
        boolean isDelayed = call.isDelayed && number == 0;
        Transactions transactions = transactionsFor(sender, call).withTimeout(isDelayed ? TIMEOUT_OF_DELAYED : TIMEOUT);
        Runnable beforeCommit = () -> {
            if (isDelayed) {
                delayMessagesOf(sender, DELAY);
                later(DELAY.toMillis(), () -> delayMessagesOf(sender, Duration.ZERO));
            }
        };
        CompletionStage<?> sent;
        if (call.isProcedure) {
            beforeCommit.run();
            Procedure<Object> procedure = Release.of(system).procedure(call.id, number);
            sent = call.isRead ? transactions.read(procedure) : transactions.call(procedure);
        } else {
            sent = transactions.submit(tx -> {
                beforeCommit.run();
                return (Pending<?>) perform(system, call, number, tx, own);
            });
        }
        CompletableFuture<?> result = sent.toCompletableFuture().copy();
        var _ = result.whenComplete((reply, failure) -> world.after(0, () -> onOutcome.accept(reply, failure)));
        world.node(sender.process().id())
                .onDeath(() -> result.completeExceptionally(new TimeoutException("The sender has stopped")));
        if (call.hasKey && call.callCount == 1 && !call.isDelayed && random.chance(0.3)) {
            repeat(call, random.below(3)); // Both calls may miss the key.
        }
    }

    private void delayMessagesOf(EntityProcess sender, Duration delay) {
        cluster.nodes()
                .forEach(node -> world.network()
                        .slow(new SimulatedNetwork.Link(sender.process().id(), node), delay));
    }

    /** Returns whether a failure shows that the leader has found the key unused. */
    private static boolean isRefusal(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : StageFailures.causeOf(failure);
        return cause instanceof Aborted
                || cause instanceof ReplicationException.Refused
                || cause instanceof ReplicationException.DuplicateKey;
    }

    /** Calls a transaction, and blocks. */
    private void run(EntityProcess caller, TransactionCall call) {
        List<Replies> own = new ArrayList<>();
        int number = call.callCount;
        BiConsumer<@Nullable Object, @Nullable Throwable> onOutcome = outcomeHandler(caller, call, own);
        Transactions transactions = transactionsFor(caller, call);
        blocked.add(caller.process());
        try {
            Object result = call.isProcedure
                    ? runProcedure(caller, call, number, transactions)
                    : transactions.run(tx -> perform(caller.process().system(), call, number, tx, own));
            onOutcome.accept(result, null);
        } catch (RuntimeException e) {
            onOutcome.accept(null, e);
        } finally {
            blocked.remove(caller.process());
        }
    }

    private Object runProcedure(EntityProcess caller, TransactionCall call, int number, Transactions transactions) {
        Release release = Release.of(caller.process().system());
        Procedure<Object> procedure = release.procedure(call.id, number);
        Optional<String> cause = causeOfFallback(caller);
        if (cause.isEmpty()) {
            call.isFallbackForced = true;
            call.isRead = false;
            return transactions.callAsFallback(procedure);
        }
        LongAdder fallbacks = TransactionCounters.of(caller.process().system())
                .ofProcedure(release.procedureName())
                .fallbacks();
        long before = fallbacks.sum();
        Object result = call.isRead
                ? transactions.blocking().read(procedure)
                : transactions.blocking().call(procedure);
        if (fallbacks.sum() > before) {
            cluster.count("PROCEDURE: FALLBACK FOR " + cause.get());
        }
        return result;
    }

    private Observation observe(ActorSystem<?> system, TransactionCall call, Transaction tx) {
        Release release = Release.of(system);
        Query query = call.query;
        List<Row> rows = query == null
                ? List.of()
                : tx.rows(tx.query(query.view().view).prefix(query.bucket()), query.limit()).stream()
                        .map(ViewChecker::rowOf)
                        .toList();
        List<Object> ofRecords = new ArrayList<>();
        call.recordReads.forEach(step -> ofRecords.add(RecordType.perform(release, tx, call.id, step)));
        Map<String, View> states = new TreeMap<>();
        for (String id : call.reads) {
            if (!call.isProcedure && random.chance(0.5)) {
                cluster.clients().burstSoon(1);
            }
            states.put(
                    id,
                    tx.<Command, StatusReply<View>>read(
                                    cart(system, tx, id),
                                    replyTo -> release.fullCommand(Action.of(Kind.GET, 0), replyTo))
                            .getValue());
        }
        if (!call.isProcedure && random.chance(0.3) && call.observations.size() < 3) { // Gives other writers time.
            cluster.clients().burstSoon(2);
            block(new CompletableFuture<>(), Duration.ofMillis(random.between(1, 30)));
        }
        return new Observation(states, rows, ofRecords);
    }

    /** Returns the receiver of the outcome of the call that is about to start. */
    private BiConsumer<@Nullable Object, @Nullable Throwable> outcomeHandler(
            EntityProcess caller, TransactionCall call, List<Replies> own) {
        int number = call.callCount;
        boolean isAlone = !call.isInProgress();
        long startNanos = world.nowNanos();
        return (result, failure) -> {
            if (failure == null) {
                call.firstResultNanos = Math.min(call.firstResultNanos, world.nowNanos());
                call.lastAnsweredNanos = Math.max(call.lastAnsweredNanos, startNanos);
            }
            call.isRefusedLast = isAlone && call.callCount == number + 1 && isRefusal(failure) && hasNinthVersion();
            onOutcome(caller, call, own, result instanceof Pending<?> reply ? reply.get() : result, failure);
        };
    }

    @SuppressWarnings("unchecked") // The last write is for a cart.
    private void onOutcome(
            EntityProcess caller,
            TransactionCall call,
            List<Replies> own,
            @Nullable Object result,
            @Nullable Throwable failure) {
        call.endedNanos = world.nowNanos();
        call.mayBeOutsideLog = cluster.commands().mayBeOutsideLogSince(call.sentNanos);
        if (failure != null) {
            call.failures.add(StageFailures.causeOf(failure));
        } else {
            call.results.add(Objects.requireNonNull(result));
            call.writes.forEach(write -> write.onReply(caller, world.nowNanos()));
            if (!call.isRun) {
                call.writes.getLast().replies.add((StatusReply<View>) result);
            }
            if (!call.hasKey && !call.isProcedure) { // A repeat and a procedure have only the result.
                for (int i = 0; i < call.writes.size(); i++) {
                    call.writes.get(i).replies.add(own.getFirst().ofCarts.get(i).get());
                }
                own.getFirst().checksOfCounters.forEach(Runnable::run);
            }
        }
        if (call.isDelayed && call.callCount == 1) {
            repeat(call, 0);
        } else if (call.hasKey
                && call.callCount < MAX_CALLS
                && random.chance(failure == null || call.isDelayed ? 0.4 : 0.7)) {
            repeat(call, random.below(random.chance(0.5) ? 10 : 3_000));
        }
    }

    /** Repeats a call in the operator's process, which may have another release by then. */
    private void repeat(TransactionCall call, long delayMillis) {
        later(delayMillis, () -> {
            EntityProcess caller = cluster.commands().process();
            world.node(caller.process().id()).execute(() -> {
                if (!blocks(caller, call.isRun, call.isProcedure)) {
                    start(caller, call);
                } else if (mayBlock(caller)) {
                    run(caller, call);
                }
            });
        });
    }
}
