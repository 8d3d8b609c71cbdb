package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.replica.BlockedRequestQueue;
import org.uitto.samples.redis.replica.RequestResult;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The blocked requests that this node holds for one group because another node is the leader. When a key changes in the local replica,
 * they are tried on a copy of its state in arrival order, and those that would get a reply are sent to the leader again. The leader
 * knows nothing of them in between, so they survive a failover, and nothing is popped for them once this node has failed.
 *
 * <p>Confined to the {@link RedisServer}'s thread, except for {@link #onCommitted}.
 */
@SuppressWarnings({"ReferenceEquality", "FutureReturnValueIgnored"}) // A changed entry is a different instance.
final class LocalWaiters {
    /** Limits the rate of scans if clients wait for many different keys. */
    private static final int KEYS_PER_MILLISECOND = 256;

    /** The requests that wait for one key, in arrival order. */
    private static final class KeyWaiters {
        private final Set<PendingRequest> requests = new LinkedHashSet<>();

        /** The key's entry at the last scan. */
        private Keyspace.@Nullable Entry scanned;

        /** Whether the requests must be tried even if the entry is unchanged. */
        private boolean isDirty;
    }

    private final RedisServer server;
    private final int group;
    private final CommandTable commands = CommandTable.ofKeyspace();
    private final Map<DatabaseKey, KeyWaiters> byKey = new HashMap<>();
    private final Set<PendingRequest> all = new LinkedHashSet<>();

    /** The requests that were sent again and have no result yet. They keep their place. */
    private final Set<PendingRequest> inFlight = new HashSet<>();

    private volatile boolean hasWaiters;
    private boolean isScanScheduled;

    LocalWaiters(RedisServer server, int group) {
        this.server = server;
        this.group = group;
    }

    /** Adds a request that has blocked, for the first time or again. */
    void add(PendingRequest pending) {
        inFlight.remove(pending);
        all.add(pending);
        hasWaiters = true;
        for (DatabaseKey key : keysOf(pending)) {
            KeyWaiters waiters = byKey.computeIfAbsent(key, _ -> new KeyWaiters());
            waiters.requests.add(pending);
            waiters.isDirty = true;
        }
        scheduleScan();
    }

    void remove(PendingRequest pending) {
        if (!all.remove(pending)) {
            return;
        }
        inFlight.remove(pending);
        hasWaiters = !all.isEmpty();
        for (DatabaseKey key : keysOf(pending)) {
            byKey.computeIfPresent(key, (_, waiters) -> {
                waiters.requests.remove(pending);
                waiters.isDirty = true; // It may have left an element for the next request.
                return waiters.requests.isEmpty() ? null : waiters;
            });
        }
        scheduleScan();
    }

    private static RequestResult.Blocked waitOf(PendingRequest pending) {
        return Objects.requireNonNull(pending.blocked);
    }

    private static List<DatabaseKey> keysOf(PendingRequest pending) {
        int database = Objects.requireNonNull(pending.request).database();
        return waitOf(pending).keys().stream()
                .map(key -> new DatabaseKey(database, key))
                .toList();
    }

    boolean contains(PendingRequest pending) {
        return all.contains(pending);
    }

    boolean isInFlight(PendingRequest pending) {
        return inFlight.contains(pending);
    }

    /** Reports that the local replica has a new state. Thread-safe. */
    void onCommitted() {
        if (hasWaiters) {
            server.execute(this::scheduleScan);
        }
    }

    /** Sends all requests again, to a new leader. */
    void retryAll() {
        all.forEach(this::retry);
    }

    private void retry(PendingRequest pending) {
        if (inFlight.add(pending)) {
            server.requests().resend(pending);
        }
    }

    private void scheduleScan() {
        if (!isScanScheduled && !all.isEmpty()) {
            isScanScheduled = true;
            if (byKey.size() < KEYS_PER_MILLISECOND) {
                server.execute(this::scan);
            } else {
                server.schedule(Duration.ofMillis(byKey.size() / KEYS_PER_MILLISECOND), this::scan);
            }
        }
    }

    private void scan() {
        isScanScheduled = false;
        Keyspace state = server.store().latest(group);
        ExecutionContext trial = new ExecutionContext(commands, state, state.timeMillis(), 0);
        Set<PendingRequest> ready = new LinkedHashSet<>();
        byKey.forEach((key, waiters) -> {
            Keyspace.Entry entry = state.database(key.database()).entries().get(key.key());
            if (waiters.isDirty || entry != waiters.scanned) {
                waiters.scanned = entry;
                waiters.isDirty = !tryAll(key, waiters, state, trial, ready);
            }
        });
        ready.forEach(this::retry);
    }

    /**
     * Adds the requests that would get a reply to {@code ready}. Returns false if one was skipped because {@code state} is older
     * than the one in which it blocked.
     */
    private static boolean tryAll(
            DatabaseKey key, KeyWaiters waiters, Keyspace state, ExecutionContext trial, Set<PendingRequest> ready) {
        boolean isComplete = true;
        for (PendingRequest pending : waiters.requests) {
            RequestResult.Blocked wait = waitOf(pending);
            if (ready.contains(pending)
                    || (trial.entry(key) == null && !BlockedRequestQueue.readsStream(wait.again()))) {
                continue;
            }
            if (state.changes() < wait.changes()) {
                isComplete = false;
            } else if (state.changes() > wait.changes()
                    && !(trial.retry(key.database(), wait.again()) instanceof Reply.Waiting)) {
                ready.add(pending);
            }
        }
        return isComplete;
    }
}
