package org.uitto.node;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * The time of day that a node's replicas use: the node's own clock, kept within {@link #MAX_SKEW} of the median of all nodes' clocks. The
 * peers' readings advance by the monotonic clock, so a step of the own clock is bounded at once. With fewer than two peers there is no majority,
 * and the own clock counts. Thread-safe.
 */
@InternalApi
public final class ClusterClock implements Extension {
    /** The most by which one node can move the time of its groups. */
    static final Duration MAX_SKEW = Duration.ofSeconds(1);

    private static final ExtensionId<ClusterClock> ID = new ExtensionId<>() {
        @Override
        public ClusterClock createExtension(ActorSystem<?> system) {
            return new ClusterClock(System::currentTimeMillis, System::nanoTime);
        }
    };

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;

    /**
     * Each peer's time of day minus {@link #monotonicMillis()}, in ascending order. The array is replaced, never
     * changed.
     */
    private volatile long[] peerOffsets = {};

    /** Creates a clock that knows no peers yet. */
    public ClusterClock(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
    }

    /** Returns the clock of {@code system}. */
    public static ClusterClock get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns the bounded time of day, in milliseconds since the epoch. */
    public long millis() {
        long[] peers = peerOffsets;
        if (peers.length < 2) {
            return ownMillis();
        }
        // These two enclose the median of the peers' clocks and the own one, wherever the own one is.
        long base = monotonicMillis();
        long earliest = base + peers[peers.length / 2 - 1] - MAX_SKEW.toMillis();
        long latest = base + peers[(peers.length + 1) / 2] + MAX_SKEW.toMillis();
        return Math.max(earliest, Math.min(latest, ownMillis()));
    }

    /** Returns how far the own clock is ahead of the median of the peers' clocks; negative if it is behind, 0 without peers. */
    public long skewMillis() {
        long[] peers = peerOffsets;
        if (peers.length == 0) {
            return 0;
        }
        long own = ownMillis() - monotonicMillis();
        return own - Math.max(peers[(peers.length - 1) / 2], Math.min(peers[peers.length / 2], own));
    }

    /** Returns whether enough peers are known to bound {@link #millis()}. */
    public boolean isBounded() {
        return peerOffsets.length >= 2;
    }

    /** Returns the number of peers whose clocks are known. */
    int measuredPeers() {
        return peerOffsets.length;
    }

    long ownMillis() {
        return wallMillis.getAsLong();
    }

    long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /** Replaces the peers' readings, each given as its time of day minus {@link #monotonicMillis()}. */
    void setPeerOffsets(long[] offsets) {
        peerOffsets = Arrays.stream(offsets).sorted().toArray();
    }
}
