package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.transactions.Pending;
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
import org.uitto.replicated.internal.part.TransactionScope;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedNetwork;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/**
 * Sends generated transactions among the other commands, repeats those with keys, and records every outcome.
 *
 * <p>{@code run} blocks, and the world runs meanwhile on the same thread. So a second call starts and ends between two requests of the first, which is what a write skew needs.
 */
final class TransactionRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(12);
    private static final int MAX_CALLS = 3;
    private static final int MAX_NESTED_RUNS = 2;

    private static final Duration TIMEOUT_OF_DELAYED = Duration.ofMillis(200);
    private static final Duration DELAY = Duration.ofMillis(700);

    /** A blocked call delays the operator, so their number is bounded. */
    private static final int MAX_RUNS_PER_CHECK = 30;

    /** The exception of a function that gives up after its reads. */
    static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1;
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
    private final double chance;
    private final Map<SimulatedProcess, Transactions> byProcess = new HashMap<>();
    private final List<SimulatedProcess> blocked = new ArrayList<>();
    private int scheduledCount;
    private int runCount;

    TransactionRequests(Program program, EntityCluster cluster, ProgramRequests client, HostedTypes types) {
        this.program = program;
        this.cluster = cluster;
        this.world = cluster.world();
        this.client = client;
        this.types = types;
        this.random = world.random("transactions");
        this.recordRandom = world.random("records");
        this.delayRandom = world.random("delayed calls");
        this.chance = cluster.setup().isShared() ? Program.anyOf(random, 0.0, 0.15, 0.3, 0.6) : 0;
    }

    boolean isIdle() {
        return scheduledCount == 0 && calls.stream().noneMatch(TransactionCall::isInProgress);
    }

    void onCheck() {
        runCount = 0;
    }

    /** May send a transaction, in a step of {@code sender}. */
    void send(EntityProcess sender) {
        if (!random.chance(chance)) {

            return;
        } else if (random.chance(0.55) || runCount++ >= MAX_RUNS_PER_CHECK) {
            submit(sender, generate(sender, false));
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
                        run(caller, generate(caller, true));
                    }
                }));
    }

    /** Lists records in a transaction of the operator, whose view the leader may lack at this step of a rollout. */
    void listRecords() {
        later(0, () -> {
            EntityProcess caller = cluster.commands().process();
            world.node(caller.process().id()).execute(() -> {
                if (mayBlock(caller)) {
                    TransactionCall call = new TransactionCall(calls.size(), world.nowNanos());
                    call.isRun = true;
                    call.recordReads.add(anyStep(Method.LIST));
                    calls.add(call);
                    run(caller, call);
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

    private TransactionCall generate(EntityProcess sender, boolean isRun) {
        TransactionCall call = new TransactionCall(calls.size(), world.nowNanos());
        call.isRun = isRun;
        call.hasKey = client.usesKeys && random.chance(0.3);
        call.isDelayed = call.hasKey
                && !isRun
                && hasFences()
                && cluster.setup().clients().contains(sender.process().id())
                && delayRandom.chance(0.4);
        if (isRun) {
            client.entityIds.stream().filter(id -> random.chance(0.6)).forEach(call.reads::add);
            List<CartView> views = CartView.of(
                            program, Release.of(sender.process().system()))
                    .stream()
                    .filter(view -> view != CartView.FAILING)
                    .toList();
            if (!views.isEmpty() && random.chance(0.6)) {
                call.reads.removeIf(id -> random.chance(0.7)); // They would find most conflicts of the query.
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
        calls.add(call);
        return call;
    }

    /** They need protocol version 8. */
    private boolean hasFences() {
        return !program.has(Operation.UPGRADE);
    }

    private void addRecordSteps(TransactionCall call) {
        if (!call.isRun) { // A new id, so that it is not refused.
            call.recordWrites.add(new Step(Method.CREATE, "n" + call.id, recordRandom.below(RecordType.BUCKET_COUNT)));
            return;
        }
        for (int left = recordRandom.below(3); left > 0; left--) {
            call.recordReads.add(anyStep(Method.GET, Method.GET, Method.LIST, Method.LIST, Method.ALL));
        }
        if (!call.isAborting && recordRandom.chance(0.7)) {
            call.recordWrites.add(anyStep(Method.PUT));
            for (int left = recordRandom.below(4); left > 0; left--) {
                call.recordWrites.add(anyStep(Method.GET, Method.PUT, Method.UPDATE, Method.DELETE, Method.CREATE));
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
        call.callCount++;
        call.isRefusedLast = false;
        Transactions used = call.id % 3 == 0 ? all.in(Sharing.LOG) : all; // The only log, so the model is the same.
        return call.hasKey ? used.withIdempotencyKey("key-" + call.id, "transaction " + call.id) : used;
    }

    private void block(CompletableFuture<?> future, Duration limit) {
        CompletableFuture<Boolean> ended = future.handle((result, failure) -> true);
        world.after(limit, () -> ended.complete(false));
        TransactionScope outer = TransactionScope.OUTSIDE.enter(); // Other senders use this thread meanwhile.
        try {
            cluster.join(ended);
        } finally {
            outer.enter();
        }
    }

    private static EntityRef<Command> cart(EntityProcess sender, String id) {
        return ClusterSharding.get(sender.process().system()).entityRefFor(Cart.KEY, id);
    }

    /** The replies to the writes of one run of a function. */
    private record Replies(List<Pending<StatusReply<View>>> ofCarts, List<Runnable> checksOfCounters) {}

    private Replies write(EntityProcess sender, TransactionCall call, Writes tx) {
        Release release = Release.of(sender.process().system());
        Replies replies = new Replies(new ArrayList<>(), new ArrayList<>());
        for (Request write : call.writes) {
            if (replies.ofCarts.size() == call.writes.size() - 1) {
                call.counters.forEach(type -> replies.checksOfCounters.add(type.increment(sender.process(), tx)));
            }
            replies.ofCarts.add(
                    tx.write(cart(sender, write.entityId), replyTo -> release.fullCommand(write.action, replyTo)));
        }
        return replies;
    }

    private void submit(EntityProcess sender, TransactionCall call) {
        List<Replies> own = new ArrayList<>();
        int number = call.callCount;
        boolean isAlone = !call.isInProgress();
        CompletableFuture<StatusReply<View>> result = transactionsFor(sender, call)
                .withTimeout(call.isDelayed && number == 0 ? TIMEOUT_OF_DELAYED : TIMEOUT)
                .submit(tx -> {
                    if (call.isDelayed && number == 0) {
                        delayMessagesOf(sender, DELAY);
                        later(DELAY.toMillis(), () -> delayMessagesOf(sender, Duration.ZERO));
                    } else if (call.isDelayed && number == 1) {
                        throw new Aborted();
                    }
                    own.add(write(sender, call, tx));
                    call.recordWrites.forEach(step -> RecordType.create(tx, call.id, step));
                    return own.get(0).ofCarts.get(call.writes.size() - 1);
                })
                .toCompletableFuture()
                .copy();
        var unused = result.whenComplete((reply, failure) -> world.after(0, () -> {
            if (failure == null) {
                call.writes.get(call.writes.size() - 1).replies.add(reply);
            }
            call.isRefusedLast = isAlone && call.callCount == number + 1 && isRefusal(failure) && hasFences();
            onOutcome(call, own, reply, failure);
        }));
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

    private void run(EntityProcess caller, TransactionCall call) {
        List<Replies> own = new ArrayList<>();
        blocked.add(caller.process());
        try {
            Integer result = transactionsFor(caller, call).run(tx -> {
                Observation seen = observe(caller, call, tx);
                own.clear();
                own.add(write(caller, call, tx));
                call.recordWrites.forEach(
                        step -> seen.ofRecords().add(RecordType.perform(caller.process(), tx, call.id, step)));
                call.observations.add(seen);
                if (call.isAborting) {
                    throw new Aborted();
                }
                return call.observations.size() - 1;
            });
            onOutcome(call, own, result, null);
        } catch (RuntimeException e) {
            onOutcome(call, own, null, e);
        } finally {
            blocked.remove(caller.process());
        }
    }

    private Observation observe(EntityProcess caller, TransactionCall call, Transaction tx) {
        Release release = Release.of(caller.process().system());
        Query query = call.query;
        List<Row> rows = query == null
                ? List.of()
                : tx.rows(caller.entities().query(query.view().view).prefix(query.bucket()), query.limit()).stream()
                        .map(ViewChecker::rowOf)
                        .toList();
        List<Object> ofRecords = new ArrayList<>();
        call.recordReads.forEach(step -> ofRecords.add(RecordType.perform(caller.process(), tx, call.id, step)));
        Map<String, View> states = new TreeMap<>();
        for (String id : call.reads) {
            if (random.chance(0.5)) {
                cluster.clients().burstSoon(1);
            }
            states.put(
                    id,
                    tx.<Command, StatusReply<View>>read(
                                    cart(caller, id), replyTo -> release.fullCommand(Action.of(Kind.GET, 0), replyTo))
                            .getValue());
        }
        if (random.chance(0.3) && call.observations.size() < 3) { // Gives other writers time.
            cluster.clients().burstSoon(2);
            block(new CompletableFuture<>(), Duration.ofMillis(random.between(1, 30)));
        }
        return new Observation(states, rows, ofRecords);
    }

    private void onOutcome(
            TransactionCall call, List<Replies> own, @Nullable Object result, @Nullable Throwable failure) {
        call.endedNanos = world.nowNanos();
        call.mayBeOutsideLog = cluster.commands().mayBeOutsideLogSince(call.sentNanos);
        if (failure != null) {
            call.failures.add(StageFailures.causeOf(failure));
        } else {
            call.results.add(Objects.requireNonNull(result));
            call.writes.forEach(write -> write.repliedNanos = Math.min(write.repliedNanos, world.nowNanos()));
            if (!call.hasKey) { // A repeat has only the result.
                for (int i = 0; i < call.writes.size(); i++) {
                    call.writes.get(i).replies.add(own.get(0).ofCarts.get(i).get());
                }
                own.get(0).checksOfCounters.forEach(Runnable::run);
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
                if (!call.isRun) {
                    submit(caller, call);
                } else if (mayBlock(caller)) {
                    run(caller, call);
                }
            });
        });
    }
}
