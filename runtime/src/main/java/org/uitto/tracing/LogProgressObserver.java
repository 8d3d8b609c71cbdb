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

/** Hears from the groups of a node when their logs move. Thread-safe. */
final class LogProgressObserver implements Consumer<ProtocolEvent> {
    private final Map<GroupId, LogTimestamps> groups = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    /** @param clock monotonic nanoseconds */
    LogProgressObserver(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public void accept(ProtocolEvent event) {
        if (event instanceof LogMoved moved) {
            of(moved.group()).moved(new LogTimestamps.Move(now(), moved.last(), moved.durable(), moved.commitIndex()));
        }
    }

    LogTimestamps of(GroupId group) {
        return groups.computeIfAbsent(group, added -> new LogTimestamps());
    }

    /** Empty if nothing was heard of the group: it has no replica here, or one that does nothing. */
    Optional<LogTimestamps> find(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    /** Forgets all groups but {@code hosted}. */
    void keepOnly(Collection<GroupId> hosted) {
        groups.keySet().retainAll(hosted);
    }

    /** By the clock of all these times. */
    long now() {
        return clock.getAsLong();
    }

    /** What to add to such a time for nanoseconds since 1970. */
    long offsetNanos() {
        Instant now = Instant.now();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano() - now();
    }
}
