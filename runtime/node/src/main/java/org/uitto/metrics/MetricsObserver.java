package org.uitto.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.uitto.ProtocolEvent;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.RoleChanged;
import org.uitto.log.GroupId;

/** Counts the protocol events of a node's groups, which are too short-lived to be polled. Thread-safe. */
final class MetricsObserver implements Consumer<ProtocolEvent> {
    private final Map<GroupId, GroupCounters> groups = new ConcurrentHashMap<>();
    private final LongConsumer commits;
    private final LongSupplier clock;
    private final LongAdder entries = new LongAdder();

    /**
     * Creates an observer.
     *
     * @param commits receives each sampled commit latency of any group, in nanoseconds
     * @param clock monotonic nanoseconds
     */
    MetricsObserver(LongConsumer commits, LongSupplier clock) {
        this.commits = commits;
        this.clock = clock;
    }

    @Override
    public void accept(ProtocolEvent event) {
        if (event instanceof LogMoved moved) {
            of(moved.group()).logMoved(moved);
        } else if (event instanceof RoleChanged changed) {
            of(changed.group()).roleChanged(changed.role());
        }
    }

    /** Returns the number of entries committed while the node was leader, in all groups. */
    double entries() {
        return entries.sum();
    }

    GroupCounters of(GroupId group) {
        return groups.computeIfAbsent(group, _ -> new GroupCounters(commits, entries, clock));
    }

    void remove(GroupId group) {
        groups.remove(group);
    }
}
