package org.uitto.samples.redis.replica;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Environment;
import org.uitto.samples.redis.commands.SubscriptionRegistry;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/** The state that only the leader has and that is not replicated: its node's blocked requests, watched keys and subscriptions. */
@SuppressWarnings("ReferenceEquality") // A changed keyspace is a different instance.
final class LeaderState implements Environment {
    /** The number of recently unblocked requests that are remembered for deduplication. */
    private static final int MAX_REMEMBERED = 10_000;

    final BlockedRequestQueue<Long> waiters = new BlockedRequestQueue<>();
    final WatchedKeys watched = new WatchedKeys();

    /** The requests whose replies wait for an event to be committed. */
    final Set<Long> uncommitted = new HashSet<>();

    /** Mixed into the key versions that WATCH compares, which repeat after a restore or a recovery. 0 before the first of these. */
    long versionSalt;

    /** Whether a node of the group is at its memory limit. */
    BooleanSupplier isMemoryFull = () -> false;

    /** The recently unblocked requests, oldest first. */
    private final Set<Long> unblocked = new LinkedHashSet<>();

    private final SubscriptionRegistry subscriptions = new SubscriptionRegistry();
    private final ReplicaSetup setup;

    /** The state that the latest event was based on, and the requests that it would serve. */
    private @Nullable Keyspace lastEventBase;

    private Set<Long> servedByLastEvent = Set.of();

    LeaderState(ReplicaSetup setup) {
        this.setup = setup;
    }

    /** Prepares for a batch on {@code state}. If the latest event was rejected as too large, it served no request. */
    void onBatch(Keyspace state) {
        boolean wasRejected = state == lastEventBase;
        waiters.settle(!wasRejected);
        watched.settle(!wasRejected);
        if (wasRejected) {
            uncommitted.removeAll(servedByLastEvent);
            unblocked.removeAll(servedByLastEvent);
        }
        lastEventBase = null;
    }

    /** Records an event on {@code before} that serves these requests. */
    void onEvent(Keyspace before, Set<Long> served) {
        lastEventBase = before;
        servedByLastEvent = served;
        uncommitted.addAll(served);
    }

    void onUnblocked(long number) {
        unblocked.add(number);
        if (unblocked.size() > MAX_REMEMBERED) {
            unblocked.remove(unblocked.iterator().next());
        }
    }

    /** Returns whether a request of this node already has a reply, which is delivered separately. */
    boolean isServed(long number) {
        return uncommitted.contains(number) || unblocked.contains(number);
    }

    /** Drops the blocked requests, and reports them and those with an uncommitted reply. */
    void onLeadershipLost(long term, ReplicatedRedis.Listener listener) {
        List<Long> waiting = waiters.all();
        waiting.forEach(waiters::remove);
        waiters.settle(true);
        watched.clear();
        lastEventBase = null;
        listener.leadershipLost(term, waiting, List.copyOf(uncommitted));
        uncommitted.clear();
    }

    @Override
    public boolean isSharded() {
        return setup.isSharded();
    }

    @Override
    public boolean isFull(Keyspace state) {
        return setup.isFull().test(state) || isMemoryFull.getAsBoolean();
    }

    @Override
    public void onWritten(DatabaseKey key, long change) {
        watched.onWritten(key, change);
    }

    @Override
    public void onSwapped(int one, int other, Keyspace state) {
        watched.onSwapped(one, other, state);
    }

    @Override
    public void onLookup(boolean isHit) {
        (isHit ? setup.statistics().hits() : setup.statistics().misses()).increment();
    }

    @Override
    public void onExpired() {
        setup.statistics().expiredKeys().increment();
    }

    @Override
    public SubscriptionRegistry subscriptions() {
        return subscriptions;
    }
}
