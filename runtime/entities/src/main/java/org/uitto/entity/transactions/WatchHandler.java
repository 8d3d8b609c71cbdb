package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.live.ReadSet;
import org.uitto.entity.internal.live.ReadSets;
import org.uitto.entity.internal.live.RunQueue;
import org.uitto.entity.internal.live.WatchMessage;
import org.uitto.entity.internal.live.WatchMessage.Refusal;
import org.uitto.entity.internal.live.WatchSessions;
import org.uitto.entity.internal.live.WatchSessions.Dependency;
import org.uitto.entity.internal.scan.HeldEntities;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.scan.Scanner;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.transaction.OpenPart;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ReplicaLocals;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.part.TransactionOutcome.Done;

/** Serves the {@link WatchRequest}s of one replica. Belongs to its thread. */
final class WatchHandler {
    /** A later reply names a {@link Scanner}, because the proxy would soon repeat the read at another replica. */
    static final Duration MAX_FAST_TIME = Duration.ofMillis(30);

    private static final Duration TICK = Duration.ofMillis(10);
    private static final int MAX_WORKERS_PER_CLASS = 4;

    /** A held state, which the runs of one commit share. */
    private static final class Moment {
        final EntityTable table;
        final HeldEntities entities;
        int userCount;

        Moment(EntityTable table, HeldEntities entities) {
            this.table = table;
            this.entities = entities;
        }
    }

    /** A run on held states, until its read sets are registered. */
    private final class Job {
        final WatchRun run;
        final Map<String, Moment> moments;
        final long startNanos = platform.nanoTime();
        final long index = replica.appliedIndex.getAsLong();
        final CompletableFuture<TransactionOutcome> reply = new CompletableFuture<>();

        Job(WatchRun run, Map<String, Moment> moments) {
            this.run = run;
            this.moments = moments;
        }

        /** Replies with an actor from which the caller fetches the outcome. */
        void replyWithScanner() {
            var node = moments.values().iterator().next().entities.type().node();
            CompletableFuture<TransactionOutcome> outcome = run.outcome;
            reply.complete(new TransactionOutcome.Running(
                    Scanner.ofLaterResult(node, outcome, new ResultCodec(replica.system)::write)));
        }
    }

    private final ReplicaLocals replica;
    private final TransactionClient client;
    private final Platform platform;
    private final HeapMonitor heap;
    private final RunQueue slowRuns;

    /** By the name of the procedure's class, because one that becomes slow must not take all threads. */
    private final Map<String, RunQueue> fastRuns = new LinkedHashMap<>();

    /** The latest one of each part, while it has users. */
    private final Map<String, Moment> moments = new HashMap<>();

    private final Set<Job> jobs = new LinkedHashSet<>();

    /** The jobs whose procedures have ended, for one step of the replica. Guarded by its own lock. */
    private final List<Job> ended = new ArrayList<>();

    private boolean isTicking;

    private WatchHandler(ReplicaLocals replica) {
        this.replica = replica;
        this.client = TransactionClient.ID.apply(replica.system);
        this.platform = Platform.of(replica.system);
        this.heap = HeapMonitor.get(replica.system);
        this.slowRuns = new RunQueue(replica.system, HeldCall.MAX_RUNNING);
    }

    static WatchHandler of(ProcedureCall.Source source) {
        return source.replica().get(WatchHandler.class, WatchHandler::new);
    }

    static TransactionOutcome refusal(Refusal reason) {
        return new Done(List.of(reason));
    }

    TransactionOutcome handle(WatchRequest request, ProcedureCall.Source source) {
        if (request.isFirst() && heap.isFull()) {
            return refusal(Refusal.HEAP_FULL);
        }
        return request.isOnReplica() ? runHere(request, source) : startOnHeldState(request, source);
    }

    /** Fails the read unless the part runs, and has its type. */
    private EntityTable open(ProcedureCall.Source source, String part) {
        var _ = source.read(new InPart(part, new OpenPart<>(client.noReplyTo())));
        return (EntityTable) source.stateOf(part);
    }

    /** Runs the procedure as an ordinary read. */
    private TransactionOutcome runHere(WatchRequest request, ProcedureCall.Source source) {
        long startNanos = platform.nanoTime();
        Map<String, ReadSet> byType = new LinkedHashMap<>();
        CallExpansion expansion = new CallExpansion(client, request.call(), TransactionKey.NONE, source);
        TransactionOutcome outcome =
                expansion.run(reads -> new RecordedReads(reads, byType)).reply().apply(new Done(List.of()));
        if (!(outcome instanceof Done done)) {
            return outcome;
        }
        Map<ReadSet, EntityTable> tables = new LinkedHashMap<>();
        byType.forEach((type, reads) -> {
            String part = request.call().partOf(type);
            if (part != null) { // Otherwise the read was refused as invalid.
                reads.compact();
                tables.put(reads, open(source, part));
            }
        });
        List<Dependency> dependencies = new ArrayList<>();
        tables.forEach((reads, table) ->
                dependencies.add(new Dependency(reads, ReadSets.of(table).newCursor())));
        TransactionOutcome reply = register(
                request,
                done,
                dependencies,
                replica.appliedIndex.getAsLong(),
                platform.nanoTime() - startNanos,
                expansion.usesTime());
        dependencies.forEach(each -> each.cursor().close());
        return reply;
    }

    private TransactionOutcome register(
            WatchRequest request, Done done, List<Dependency> dependencies, long index, long nanos, boolean usesTime) {
        long session =
                WatchSessions.of(replica).register(request.caller(), request.query(), request.read(), dependencies);
        return new Done(List.of(new WatchMessage.Receipt(replica.log, session, index, nanos, usesTime)), done.bytes());
    }

    /** Starts the procedure on another thread, and returns the promise of its reply. */
    TransactionOutcome startOnHeldState(WatchRequest request, ProcedureCall.Source source) {
        Map<String, Moment> held = new LinkedHashMap<>(4);
        try {
            for (String part : request.call().parts()) {
                held.computeIfAbsent(part, _ -> hold(source, part));
            }
        } catch (RuntimeException | ProcedureCall.Interruption e) {
            held.forEach(this::release);
            throw e;
        }
        Map<String, WatchRun.Input> inputs = new LinkedHashMap<>(4);
        held.values()
                .forEach(moment -> inputs.computeIfAbsent(
                        moment.entities.key().name(),
                        _ -> new WatchRun.Input(
                                moment.entities, ReadSets.of(moment.table).newCursor())));
        Job job = new Job(new WatchRun(client, request, inputs), held);
        jobs.add(job);
        RunQueue queue = request.isSlow()
                ? slowRuns
                : fastRuns.computeIfAbsent(request.name(), _ -> new RunQueue(replica.system, MAX_WORKERS_PER_CLASS));
        queue.add(results -> {
            job.run.execute(results);
            onEnded(job);
        });
        if (!isTicking) {
            isTicking = true;
            replica.schedule(TICK, this::tick);
        }
        return new TransactionOutcome.Running(new DeferredReply(job.reply));
    }

    @SuppressWarnings("ReferenceEquality") // A state is identical until the next commit.
    private Moment hold(ProcedureCall.Source source, String part) {
        EntityTable table = open(source, part);
        Moment moment = moments.get(part);
        if (moment == null || moment.table != table || moment.entities.isReleased()) {
            Object entities = source.read(new InPart(part, new ScanMessage.Hold<>(EntityTypeKey.SLICES, true)));
            moment = new Moment(table, (HeldEntities) entities);
            moments.put(part, moment);
        }
        moment.userCount++;
        return moment;
    }

    private void release(String part, Moment moment) {
        if (--moment.userCount == 0) {
            moment.entities.close();
            moments.remove(part, moment);
        }
    }

    private void tick() {
        long nowNanos = platform.nanoTime();
        for (Job job : jobs) {
            if (!job.reply.isDone() && nowNanos - job.startNanos >= MAX_FAST_TIME.toNanos()) {
                job.replyWithScanner();
            }
        }
        fastRuns.values().forEach(RunQueue::addWorkerIfNeeded);
        slowRuns.addWorkerIfNeeded();
        isTicking = !jobs.isEmpty();
        if (isTicking) {
            replica.schedule(TICK, this::tick);
        }
    }

    /** Called on the thread of the run. */
    private void onEnded(Job job) {
        synchronized (ended) {
            ended.add(job);
            if (ended.size() > 1) {
                return;
            }
        }
        replica.executor.execute(() -> {
            List<Job> due;
            synchronized (ended) {
                due = List.copyOf(ended);
                ended.clear();
            }
            due.forEach(this::finish);
        });
    }

    private void finish(Job job) {
        WatchRun run = job.run;
        TransactionOutcome outcome = run.result();
        if (outcome instanceof Done done && done.values().isEmpty()) {
            outcome = register(run.request, done, run.dependencies(), job.index, run.nanos, run.usesTime);
            if (!job.reply.isDone() && !client.fitsIntoHalfOfReply(done.bytes())) {
                job.replyWithScanner();
            }
        }
        run.outcome.complete(outcome);
        job.reply.complete(outcome);
        run.closeCursors();
        job.moments.forEach(this::release);
        jobs.remove(job);
    }
}
