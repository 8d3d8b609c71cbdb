package org.uitto.entity.transactions;

import com.typesafe.config.Config;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.live.WatchMessage.AnnounceCommits;
import org.uitto.entity.internal.live.WatchMessage.Caller;
import org.uitto.entity.internal.live.WatchMessage.Check;
import org.uitto.entity.internal.live.WatchMessage.Checked;
import org.uitto.entity.internal.live.WatchMessage.Notice;
import org.uitto.entity.internal.live.WatchMessage.Receipt;
import org.uitto.entity.internal.live.WatchShutdown;
import org.uitto.entity.internal.query.HeldReader;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.transactions.LiveQuery.Subscriber;
import org.uitto.platform.Platform;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.LiveQueryCounters;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * The live queries of one process; see {@code docs/internals/mechanisms/queries.md#live-queries}. Each is a series of
 * reads, one at a time. Thread-safe, and runs no code of the application under its lock.
 */
final class Watcher {
    private static final String MAX_QUERIES = "uitto.watch.max-queries";
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final int MAX_IN_FLIGHT = 64;

    /** While the checks of its log succeed, a query's reads may fail for this many timeouts. */
    private static final int MAX_TIMEOUTS = 4;

    /** The queries that wait for a read, each once and in order, so that overload delays results and loses none. */
    private static final class Lane {
        final Queue<LiveQuery> due = new ArrayDeque<>();

        /** The number of further reads that may be in flight. */
        int freeCount;

        Lane(int maxInFlight) {
            this.freeCount = maxInFlight;
        }
    }

    /** The queries that share a lane. Those of a slow procedure, or of a type that is unavailable, thus delay no others. */
    private record Kind(Class<?> procedure, @Nullable EntityTypeKey<?> firstType, boolean isSlow) {}

    private final TransactionClient client;
    private final EntityNode node;
    private final LiveQueryCounters counters;
    private final Caller self;
    private final CompletableFuture<?> shutdown;
    private final int maxQueries;
    private final Duration giveUpAfter;
    private final Map<LiveQuery.Key, LiveQuery> byKey = new HashMap<>();
    private final Map<Long, LiveQuery> byId = new LinkedHashMap<>();
    private final Map<String, WatchedLog> logs = new LinkedHashMap<>();
    private final NoticeCounts notices = new NoticeCounts();
    private final Map<Kind, Lane> lanes = new HashMap<>();

    /** The types whose protocol version was asked for since the last tick. */
    private final Set<EntityTypeKey<?>> askedTypes = new HashSet<>();

    private long queryCount;
    private boolean isTicking;

    Watcher(TransactionClient client) {
        Config config = client.node.system().settings().config();
        this.client = client;
        this.node = client.node;
        this.counters = client.counters.liveQueries;
        this.maxQueries = config.getInt(MAX_QUERIES);
        this.giveUpAfter = config.getDuration("uitto.proxy.give-up-after");
        this.self = new Caller(node.export(node.spawn(
                Behaviors.receive(Notice.class)
                        .onMessage(Notice.class, notice -> {
                            onNotice(notice);
                            return Behaviors.same();
                        })
                        .build(),
                "uitto-watcher-" + Long.toHexString(Platform.of(node.system()).randomLong()))));
        this.shutdown = WatchShutdown.of(node.system()).requested;
        var _ = shutdown.thenRun(() -> endAll(_ -> true, null));
    }

    synchronized void subscribe(Subscriber subscriber, LiveQuery.Definition definition) {
        LiveQuery query = byKey.get(definition.key());
        String name = definition.procedure().getName();
        if (shutdown.isDone()) {
            subscriber.onEnd(null);
            return;
        } else if (query == null && byKey.size() >= maxQueries) {
            subscriber.onEnd(new ReplicationException.Overloaded("The live query " + name
                    + " was not started, because this process already has " + maxQueries + " different ones ("
                    + MAX_QUERIES + "). Cancel the streams that are no longer needed, or raise the limit."));
            return;
        } else if (query == null) {
            query = new LiveQuery(++queryCount, definition, counters.ofProcedure(name));
            byKey.put(definition.key(), query);
            byId.put(query.id, query);
            query.counts.queries().increment();
        }
        query.add(subscriber);
        if (!isTicking) {
            isTicking = true;
            node.schedule(CHECK_INTERVAL, this::tick);
        }
    }

    synchronized void onDemand(Subscriber subscriber) {
        LiveQuery query = subscriber.query;
        if (query != null) {
            query.onDemand(subscriber);
            proceed(query);
        }
    }

    synchronized void unsubscribe(Subscriber subscriber) {
        LiveQuery query = subscriber.query;
        if (query != null) {
            query.remove(subscriber);
            if (query.isEnded()) {
                remove(query);
            }
        }
    }

    private void remove(LiveQuery query) {
        byKey.remove(query.definition.key());
        byId.remove(query.id);
        query.counts.queries().decrement();
        if (query.log != null) {
            query.log.onLeft(query);
        }
    }

    private void end(LiveQuery query, @Nullable Throwable failure) {
        query.end(failure);
        remove(query);
    }

    private synchronized void endAll(Predicate<LiveQuery> chosen, @Nullable Throwable failure) {
        byId.values().stream().filter(chosen).toList().forEach(query -> end(query, failure));
    }

    private void outdate(LiveQuery query) {
        query.outdate();
        proceed(query);
    }

    /** Returns whether there were any. */
    private boolean outdateAll(Predicate<LiveQuery> chosen) {
        List<LiveQuery> queries = byId.values().stream().filter(chosen).toList();
        queries.forEach(this::outdate);
        return !queries.isEmpty();
    }

    private void proceed(LiveQuery query) {
        if (query.needsRead() && !query.isBusy) {
            Lane lane = lanes.computeIfAbsent(
                    new Kind(query.definition.procedure(), query.definition.firstType(), query.isSlow),
                    kind -> new Lane(kind.isSlow ? HeldCall.MAX_RUNNING : MAX_IN_FLIGHT));
            query.isBusy = true;
            query.queuedAtNanos = node.nanoTime();
            lane.due.add(query);
            startReads(lane);
        }
    }

    private void startReads(Lane lane) {
        while (lane.freeCount > 0 && !lane.due.isEmpty()) {
            LiveQuery query = lane.due.remove();
            if (!query.isEnded()) {
                lane.freeCount--;
                startRead(query, lane);
            }
        }
    }

    private void startRead(LiveQuery query, Lane lane) {
        long startNanos = node.nanoTime();
        LiveRead read = new LiveRead(query, hasNinthVersion(query) ? self : null);
        query.onReadStarted();
        CompletionStage<?> reply;
        try {
            reply = new ProcedureCaller<>(read).start();
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        reply.whenCompleteAsync(
                (_, failure) -> onRead(query, lane, read, startNanos, hashOf(read.result), failure), client.callbacks);
    }

    /** Two results with equal hashes count as equal, so the hash must have no known collisions. */
    private static UUID hashOf(byte[] result) {
        try {
            ByteBuffer digest =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(result));
            return new UUID(digest.getLong(), digest.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether the log is known to understand a {@link WatchRequest}. If not, asks it, at most once in each tick. */
    private boolean hasNinthVersion(LiveQuery query) {
        EntityTypeKey<?> type = query.definition.firstType();
        if (type == null) {
            return false;
        }
        try {
            EntityTypeRouter router = client.sharding.groupsOf(type);
            if (!router.hasNinthVersion() && askedTypes.add(type)) {
                new HeldReader(router, type)
                        .hasNinthVersion(client.defaultTimeout)
                        .thenAcceptAsync(isUpgraded -> onVersion(type, isUpgraded), client.callbacks);
            }
            return router.hasNinthVersion();
        } catch (RuntimeException _) {
            return false; // The read fails for the same reason.
        }
    }

    private synchronized void onVersion(EntityTypeKey<?> type, boolean isUpgraded) {
        if (isUpgraded) {
            outdateAll(query -> !query.isBusy && query.log == null && type.equals(query.definition.firstType()));
        }
    }

    private synchronized void onRead(
            LiveQuery query, Lane lane, LiveRead read, long startNanos, UUID hash, @Nullable Throwable failure) {
        lane.freeCount++;
        startReads(lane);
        if (query.isEnded()) {
            WatchedLog log = read.receipt == null ? null : logs.get(read.receipt.log());
            if (log != null) {
                log.cancel(query);
            }
        } else if (read.isLocal && (failure != null || !query.precedes(read.receipt))) {
            query.outdate();
            resume(query);
        } else if (failure != null) {
            onFailed(query, startNanos, StageFailures.causeOf(failure));
        } else if ((query.definition.firstType() == null && !read.usesTime) || TransactionKey.isNull(read.result)) {
            end(
                    query,
                    new IllegalStateException("The live query "
                            + query.definition.procedure().getName()
                            + (TransactionKey.isNull(read.result)
                                    ? " has returned null, which a stream cannot contain. Return an Optional."
                                    : " reads no entity, so its result could never change. Use read.")));
        } else {
            onResult(query, read, hash);
        }
    }

    private void onResult(LiveQuery query, LiveRead read, UUID hash) {
        Receipt receipt = read.receipt;
        if (query.log != null) {
            query.log.queryCount--;
        }
        query.log = receipt == null ? null : logs.computeIfAbsent(receipt.log(), this::startToWatch);
        if (query.log != null) {
            query.log.queryCount++;
        }
        long runNanos = receipt == null ? 0 : receipt.runNanos();
        query.session = receipt == null ? 0 : receipt.session();
        query.index = receipt == null ? 0 : receipt.index();
        query.isPolled = receipt == null || receipt.usesTime();
        query.needsReplica = read.needsReplica;
        long pauseNanos = Math.min(runNanos, query.runNanos); // One slow run may be due to a pause of its node.
        query.runNanos = runNanos;
        query.isSlow = pauseNanos > WatchHandler.MAX_FAST_TIME.toNanos();
        query.counts.nanos().add(runNanos);
        query.onResult(read.result, hash);
        if (read.caller == null && hasNinthVersion(query)) {
            query.outdate();
        }
        if (query.isSlow) { // It gets about half of a thread.
            node.schedule(Duration.ofNanos(pauseNanos), () -> resume(query));
        } else {
            resume(query);
        }
    }

    private WatchedLog startToWatch(String log) {
        requestAnnouncements(log);
        return new WatchedLog(log);
    }

    /** The lease level takes the request to the leader. Its loss only delays notices. */
    private void requestAnnouncements(String log) {
        var _ = node.<Done>readLog(log, Consistency.lease(), AnnounceCommits::new, CHECK_INTERVAL);
    }

    private synchronized void resume(LiveQuery query) {
        query.isBusy = false;
        proceed(query);
    }

    private void onFailed(LiveQuery query, long startNanos, Throwable cause) {
        long sinceNanos = query.failingSinceNanos == null ? startNanos : query.failingSinceNanos;
        long timeoutNanos = query.definition.key().timeout().toNanos();
        long limitNanos =
                query.log == null ? Math.min(timeoutNanos, giveUpAfter.toNanos()) : MAX_TIMEOUTS * timeoutNanos;
        boolean isTemporary = cause instanceof ReplicationException.NotLeader
                || (cause instanceof ReplicationException.Overloaded && ErrorCode.of(cause) != ErrorCode.MEMORY_LIMIT);
        if (isTemporary && node.nanoTime() - sinceNanos < limitNanos) {
            query.failingSinceNanos = sinceNanos;
            query.outdate();
            node.schedule(RETRY_DELAY, () -> resume(query));
        } else {
            end(query, cause);
        }
    }

    private synchronized void onNotice(Notice notice) {
        if (notices.revealsLoss(notice)) {
            onLostNotice(notice.session());
        }
        for (long id : notice.queries()) {
            LiveQuery query = byId.get(id);
            if (query != null) {
                query.onNotice();
                proceed(query);
            }
        }
    }

    /** It may have been for a read in flight, whose session is not known yet. */
    private void onLostNotice(long session) {
        counters.lostSessions.increment();
        outdateAll(query -> query.isBusy || query.session == session);
    }

    private synchronized void tick() {
        long nowNanos = node.nanoTime();
        counters.queueAgeNanos.set(lanes.values().stream()
                .mapToLong(lane -> ageOf(lane, nowNanos))
                .max()
                .orElse(0));
        askedTypes.clear();
        notices.tick();
        outdateAll(query -> query.isPolled && !query.isBusy);
        logs.values().removeIf(WatchedLog::isUnused);
        logs.values().stream().filter(log -> !log.isChecking).forEach(this::check);
        isTicking = !byId.isEmpty() || !logs.isEmpty();
        if (isTicking) {
            node.schedule(CHECK_INTERVAL, this::tick);
        }
    }

    private static long ageOf(Lane lane, long nowNanos) {
        return lane.due.isEmpty() ? 0 : nowNanos - lane.due.element().queuedAtNanos;
    }

    private void check(WatchedLog log) {
        long startNanos = node.nanoTime();
        long[] ended = log.takeEnded();
        int count = byId.size();
        log.isChecking = true;
        node.<Checked>readLog(
                        log.name,
                        Consistency.linearizable(),
                        replyTo -> new Check(self, ended, count, replyTo),
                        client.defaultTimeout)
                .whenCompleteAsync(
                        (reply, failure) -> {
                            if (failure == null) {
                                onChecked(log, reply);
                            } else {
                                onCheckFailed(log, startNanos, TransactionClient.ofRead(failure));
                            }
                        },
                        client.callbacks);
    }

    /** Reads again whatever the reply does not confirm. A busy query is left to the next check. */
    private synchronized void onChecked(WatchedLog log, Checked reply) {
        log.isChecking = false;
        log.failingSinceNanos = null;
        log.currentSession = reply.session();
        requestAnnouncements(log.name);
        if (notices.revealsLoss(reply)) {
            onLostNotice(reply.session());
        }
        if (outdateAll(query -> log.equals(query.log) && query.session != reply.session() && query.isSettled())) {
            counters.lostSessions.increment();
        }
    }

    private synchronized void onCheckFailed(WatchedLog log, long startNanos, Throwable cause) {
        log.isChecking = false;
        log.currentSession = 0;
        long sinceNanos = log.failingSinceNanos == null ? startNanos : log.failingSinceNanos;
        log.failingSinceNanos = sinceNanos;
        if (node.nanoTime() - sinceNanos >= giveUpAfter.toNanos()) {
            Throwable failure = cause instanceof TimeoutException
                    ? new ReplicationException.NotLeader("The live query has ended, because no leader of " + log.name
                            + " has confirmed its result. Subscribe again.")
                    : cause;
            endAll(query -> log.equals(query.log), failure);
        }
    }
}
