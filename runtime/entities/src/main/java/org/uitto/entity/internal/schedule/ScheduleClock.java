package org.uitto.entity.internal.schedule;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.platform.Platform;

/**
 * The time of the transactions and scheduled calls of an actor system, which a test can advance. Sessions, leases and
 * expiry keep the real time, so that a step fails no request. Thread-safe.
 */
public final class ScheduleClock implements Extension {
    private static final ExtensionId<ScheduleClock> ID = new ExtensionId<>() {
        @Override
        public ScheduleClock createExtension(ActorSystem<?> system) {
            return new ScheduleClock(Platform.of(system));
        }
    };

    private final Platform platform;
    private final AtomicLong offsetMillis = new AtomicLong();

    private volatile long replicaEpochMillis;

    /** Each runs after every step. */
    final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** The logs with scheduled calls that have had their leader in this system. */
    final Set<String> logs = new ConcurrentSkipListSet<>();

    private ScheduleClock(Platform platform) {
        this.platform = platform;
    }

    public static ScheduleClock of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns the milliseconds since the epoch. */
    public long millis() {
        return platform.currentTimeMillis() + offsetMillis.get();
    }

    /** Returns the logs whose calls follow this clock, or have done so. */
    public List<String> logs() {
        return List.copyOf(logs);
    }

    /** Converts a reading of a replica's clock. */
    long ofReplica(long millis) {
        return replicaEpochMillis + millis + offsetMillis.get();
    }

    /** Sets the time at which the clocks of the replicas have read 0. In a simulation, that is its start. */
    public void setReplicaEpoch(long millis) {
        replicaEpochMillis = millis;
    }

    /** Throws an {@link IllegalArgumentException} for a negative time. */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("The clock cannot go back, but was advanced by " + time);
        }
        offsetMillis.addAndGet(time.toMillis());
        listeners.forEach(Runnable::run);
    }

    /** Returns to the real time. */
    public void reset() {
        offsetMillis.set(0);
    }
}
