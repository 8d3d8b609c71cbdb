package org.uitto.tracing;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.uitto.ProtocolEvent;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.log.GroupId;

/** Records when the logs of a node's groups advance. Thread-safe. */
final class LogProgressObserver implements Consumer<ProtocolEvent> {
    private final Map<GroupId, LogTimestamps> groups = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    /**
     * Creates an observer.
     *
     * @param clock monotonic nanoseconds
     */
    LogProgressObserver(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public void accept(ProtocolEvent event) {
        if (event instanceof LogMoved moved) {
            of(moved.group()).add(new LogTimestamps.Sample(now(), moved.last(), moved.durable(), moved.commitIndex()));
        }
    }

    LogTimestamps of(GroupId group) {
        return groups.computeIfAbsent(group, _ -> new LogTimestamps());
    }

    /** Returns the timestamps of a group; empty if it has no replica here, or an idle one. */
    Optional<LogTimestamps> find(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    /** Removes all groups except {@code hosted}. */
    void keepOnly(Collection<GroupId> hosted) {
        groups.keySet().retainAll(hosted);
    }

    /** Returns the current time on the clock of the timestamps. */
    long now() {
        return clock.getAsLong();
    }

    /** Returns the offset from that clock to epoch nanoseconds. */
    long offsetNanos() {
        Instant now = Instant.now();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano() - now();
    }
}
