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

/** Hears from the groups of a node what is over before anybody looks. Thread-safe. */
final class MetricsObserver implements Consumer<ProtocolEvent> {
    private final Map<GroupId, GroupCounters> groups = new ConcurrentHashMap<>();
    private final LongConsumer commits;
    private final LongSupplier clock;
    private final LongAdder entries = new LongAdder();

    /**
     * @param commits is told how many nanoseconds each commit takes, of whichever group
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

    /** How many entries were committed while the node led, in all groups. */
    double entries() {
        return entries.sum();
    }

    GroupCounters of(GroupId group) {
        return groups.computeIfAbsent(group, added -> new GroupCounters(commits, entries, clock));
    }

    void forget(GroupId group) {
        groups.remove(group);
    }
}
