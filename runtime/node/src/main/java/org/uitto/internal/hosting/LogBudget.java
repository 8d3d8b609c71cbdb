package org.uitto.internal.hosting;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.internal.settings.SettingException;
import org.uitto.log.GroupId;
import org.uitto.log.internal.LogView;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RoleObserver;

/**
 * Bounds the total size of a node's logs, which are on its heap. Above the budget, the largest logs first drop the entries that their snapshots
 * cover, and then take new snapshots. Thread-safe.
 */
final class LogBudget {
    private static final String SETTING = "uitto.snapshot.log-budget";
    private static final Duration ROUND_INTERVAL = Duration.ofMillis(100);

    /** The longest pause between requests for a snapshot that does not shorten the log. */
    private static final int MAX_PAUSE_ROUNDS = 256;

    /** Sizes are rounded down to this unit, so that few appends change the shared total. */
    private static final long UNIT_BYTES = 4096;

    private final ActorSystem<?> system;
    private final HostedGroups hosted;
    private final HeapMonitor heap;
    private final long budgetBytes;
    private final Map<GroupId, Log> logs = new TreeMap<>();
    private volatile long totalBytes;
    private volatile boolean isScheduled;

    LogBudget(ActorSystem<?> system, HostedGroups hosted) {
        this.system = system;
        this.hosted = hosted;
        this.heap = HeapMonitor.get(system);
        this.budgetBytes = budgetIn(system.settings().config());
    }

    private static long budgetIn(Config config) {
        String text = config.getString(SETTING);
        try {
            long bytes = text.equals("auto") ? Runtime.getRuntime().maxMemory() / 4 : config.getBytes(SETTING);
            if (bytes >= 16 * UNIT_BYTES) {
                return bytes;
            }
        } catch (ConfigException | IllegalArgumentException _) {
            // Reported below.
        }
        throw SettingException.at(config, SETTING, "\"" + text + "\" is neither auto nor a size of at least 64 KiB.");
    }

    /** Returns the observer for one start of a replica. */
    synchronized RoleObserver observer(GroupId group, int incarnation) {
        Log log = new Log(group, incarnation);
        Optional.ofNullable(logs.put(group, log)).ifPresent(previous -> resize(previous, 0));
        return log;
    }

    private synchronized void resize(Log log, long bytes) {
        if (bytes < log.bytes) {
            log.requestCount.set(0);
        }
        totalBytes += bytes - log.bytes;
        log.bytes = bytes;
    }

    private long limitBytes() {
        return heap.isFull() ? budgetBytes / 4 : budgetBytes;
    }

    private synchronized void scheduleIfExceeded() {
        if (!isScheduled && totalBytes > limitBytes()) {
            isScheduled = true;
            system.scheduler().scheduleOnce(ROUND_INTERVAL, this::shorten, system.executionContext());
        }
    }

    /** Shortens enough logs to reach 75 % of the limit. One that does not shrink is not counted on, and those below half of an equal share are left alone. */
    private void shorten() {
        List<Map.Entry<Log, Long>> largestFirst = sizes();
        long excessBytes = totalBytes - limitBytes() / 4 * 3;
        for (Map.Entry<Log, Long> each : largestFirst) {
            long shareBytes = limitBytes() / 2 / largestFirst.size();
            if (excessBytes > 0 && each.getValue() > shareBytes) {
                long keptBytes = Math.max(shareBytes / 2, each.getValue() / 4);
                each.getKey().trim(keptBytes);
                excessBytes -= each.getKey().requestCount.get() > MAX_PAUSE_ROUNDS ? 0 : each.getValue() - keptBytes;
            }
        }
        isScheduled = false;
        scheduleIfExceeded();
    }

    private synchronized List<Map.Entry<Log, Long>> sizes() {
        return logs.values().stream()
                .filter(log -> log.bytes > 0)
                .map(log -> Map.entry(log, log.bytes))
                .sorted(Map.Entry.<Log, Long>comparingByValue().reversed())
                .toList();
    }

    private final class Log implements RoleObserver {
        final GroupId group;
        final int incarnation;

        /** The rounds in which the log has needed a snapshot since it last shrank. */
        final AtomicInteger requestCount = new AtomicInteger();

        volatile long bytes;

        Log(GroupId group, int incarnation) {
            this.group = group;
            this.incarnation = incarnation;
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView log) {
            long rounded = log.lengthBytes() / UNIT_BYTES * UNIT_BYTES;
            if (rounded != bytes) {
                resize(this, rounded);
            }
            if (!isScheduled && totalBytes > limitBytes()) {
                scheduleIfExceeded();
            }
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            resize(this, 0);
        }

        void trim(long keptBytes) {
            hosted.find(group, incarnation)
                    .ifPresentOrElse(
                            replica -> Adapter.toClassic(system)
                                    .actorSelection(replica.path().child(PeerTransport.RAFT))
                                    .tell(
                                            new RaftInput.TrimLog(keptBytes, () -> requestSnapshot(replica)),
                                            org.apache.pekko.actor.ActorRef.noSender()),
                            () -> resize(this, 0));
        }

        /** Backs off exponentially, because snapshots may be slow or failing. */
        private void requestSnapshot(ActorRef<ReplicaInput> replica) {
            int count = requestCount.incrementAndGet();
            if (Integer.bitCount(count) == 1 || count % MAX_PAUSE_ROUNDS == 0) {
                replica.tell(new ReplicaInput.TakeSnapshot(system.ignoreRef()));
            }
        }
    }
}
