package org.uitto.metrics;

import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.role.GroupStatus.Role;

/** What this node does in one group, as the group's own thread tells. Told by one thread at a time, looked at by any. */
final class GroupCounters {
    /** A busy group commits thousands of times a second: to measure them all would cost more than it tells. */
    private static final long MEASURE_EVERY_NANOS = Duration.ofMillis(20).toNanos();

    private static final long NONE = 0;

    private final LongSupplier clock;
    private final LongConsumer node;
    private final LongAdder nodeEntries;
    private final LongAdder elections = new LongAdder();
    private final LongAdder entries = new LongAdder();
    private Optional<Supplier<Timer>> newTimer = Optional.empty();
    private Optional<Timer> commits = Optional.empty();
    private boolean isRoleHeard;
    private volatile boolean leads;
    /** With its first entry a leader tells that it is there; nobody waits for that. */
    private boolean isFirst;

    private boolean isLogKnown;
    private long lastIndex;
    private long commitIndex;

    /** What the log held as the node became leader was in it before, and may have been committed long ago. */
    private long countedTo;

    /** The entry whose commit is measured, since when, and when the last one was. */
    private long measuredIndex = NONE;

    private long sinceNanos;
    private long lastNanos;

    /**
     * @param node is told as well how many nanoseconds the commits take that are measured
     * @param nodeEntries counts as well what is committed while the node leads
     * @param clock monotonic nanoseconds
     */
    GroupCounters(LongConsumer node, LongAdder nodeEntries, LongSupplier clock) {
        this.node = node;
        this.nodeEntries = nodeEntries;
        this.clock = clock;
        this.lastNanos = clock.getAsLong() - MEASURE_EVERY_NANOS;
    }

    /** How many times the node stood for election. */
    double elections() {
        return elections.sum();
    }

    /** How many entries were committed while the node led. */
    double entries() {
        return entries.sum();
    }

    /** @param timer is made when the first entry of a client is committed while the node leads */
    synchronized void measureBy(Supplier<Timer> timer) {
        newTimer = Optional.of(timer);
    }

    synchronized void measureNoMore() {
        newTimer = Optional.empty();
        commits = Optional.empty();
    }

    /** The node had this role when somebody looked, unless it has said since that it has another. */
    synchronized void began(Role role) {
        leads = isRoleHeard ? leads : role == Role.LEADER;
    }

    synchronized void roleChanged(Role role) {
        if (role == Role.CANDIDATE) {
            elections.increment();
        }
        isRoleHeard = true;
        leads = role == Role.LEADER;
        isFirst = leads;
        measuredIndex = NONE;
        countedTo = lastIndex;
    }

    void logMoved(LogMoved moved) {
        long last = moved.last().index();
        if (!isLogKnown) {
            countedTo = last;
        } else if (leads) {
            if (last > lastIndex && measuredIndex == NONE) {
                begin(last, clock.getAsLong());
            }
            if (moved.commitIndex() > commitIndex && measuredIndex != NONE && moved.commitIndex() >= measuredIndex) {
                end(clock.getAsLong());
            }
            if (moved.commitIndex() > countedTo) {
                entries.add(moved.commitIndex() - countedTo);
                nodeEntries.add(moved.commitIndex() - countedTo);
                countedTo = moved.commitIndex();
            }
        }
        isLogKnown = true;
        lastIndex = last;
        commitIndex = moved.commitIndex();
    }

    private void begin(long index, long now) {
        if (now - lastNanos >= MEASURE_EVERY_NANOS) {
            measuredIndex = index;
            sinceNanos = now;
        }
    }

    private void end(long now) {
        measuredIndex = NONE;
        if (!isFirst) {
            lastNanos = now;
            node.accept(now - sinceNanos);
            measured(now - sinceNanos);
        }
        isFirst = false;
    }

    private synchronized void measured(long tookNanos) {
        commits = commits.or(() -> newTimer.map(Supplier::get));
        commits.ifPresent(timer -> timer.record(tookNanos, TimeUnit.NANOSECONDS));
    }
}
