package org.uitto.metrics;

import com.typesafe.config.Config;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.Operations;
import org.uitto.access.InboundConnections;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.balance.NodesStatus;
import org.uitto.health.Live;
import org.uitto.journal.JournalRoom;
import org.uitto.journal.JournalWatch;
import org.uitto.journal.SegmentJournal;
import org.uitto.log.GroupId;
import org.uitto.node.ClusterClock;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.StoreUsage;
import org.uitto.store.internal.Stores;

/** The node-level meters. */
final class NodeMeters {
    /** Only a leader knows a follower's lag, so a readiness check costs one request per group and runs rarely. */
    private static final Duration READINESS_CHECK_INTERVAL = Duration.ofSeconds(30);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    /** Longer than the pauses of a busy machine. */
    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(30);

    private final Meters meters;
    private final Operations operations;
    private final Config settings;
    private final ActorSystem system;
    private final Timer commits;
    private final Optional<DiskUsageProbe> journal;
    private final Runnable unsubscribeJournal;
    private volatile Collection<MessageStatus> backlogs = List.of();
    private volatile Optional<BackupStatus> backups = Optional.empty();
    private volatile boolean isReady;
    private boolean isCertificateKnown;
    private long lastCheckNanos;
    private final long maxAgeNanos;
    private volatile long lastPollNanos = System.nanoTime();

    /**
     * Registers the meters, with the tags of {@code meters}.
     *
     * @param interval the interval at which {@link #poll} is called
     */
    NodeMeters(
            Meters meters, org.apache.pekko.actor.typed.ActorSystem<?> node, Operations operations, Duration interval) {
        this.meters = meters;
        this.operations = operations;
        this.system = Adapter.toClassic(node);
        this.settings = system.settings().config();
        this.maxAgeNanos = Math.max(interval.multipliedBy(3).toNanos(), HANG_TIMEOUT.toNanos());
        this.commits = meters.timer(
                "uitto.node.commit",
                "Commit latency, from the append to the leader's log until the commit, of all groups that this node leads",
                Meters.FINE);
        meters.gauge(
                "uitto.node.connections",
                null,
                "Number of inbound remoting connections; each node or client opens up to three",
                InboundConnections.of(system)::count);
        meters.gauge(
                "uitto.node.ready",
                null,
                "1 if the node is ready, as reported by /ready",
                () -> isReady && isFresh() ? 1 : 0);
        meters.gauge(
                "uitto.node.live",
                null,
                "0 if the process needs a restart, as reported by /live",
                () -> Live.obstacle(system).isEmpty() && isFresh() ? 1 : 0);
        ClusterClock clock = ClusterClock.get(node);
        meters.gauge(
                "uitto.node.clock.skew",
                "seconds",
                "How far the node's clock is ahead of the median of its peers' clocks; negative if it is behind",
                () -> clock.skewMillis() / 1000.0);
        meters.gauge(
                "uitto.node.repair.stopped",
                null,
                "1 while automatic repair and balancing needs an operator",
                () -> operations
                                .nodes()
                                .localStatus()
                                .filter(status -> status.state() == NodesStatus.State.STOPPED)
                                .isPresent()
                        ? 1
                        : 0);
        meters.gauge(
                "uitto.backup.age",
                "seconds",
                "Age of the newest restore point that the node knows; NaN without continuous backups",
                () -> backups.map(status -> status.age().toMillis() / 1000.0).orElse(Double.NaN));
        meters.gauge(
                "uitto.backup.interval",
                "seconds",
                "The configured time between restore points; NaN without continuous backups",
                () -> backups.map(status -> status.interval().toMillis() / 1000.0)
                        .orElse(Double.NaN));
        meters.gauge(
                "uitto.backup.location",
                "problems",
                "Above 0 if the node's backup location lacks the cluster's restore points, or belongs to another cluster",
                () -> backups.map(status -> status.problems().size()).orElse(0));
        meters.gauge(
                "uitto.backup.omitted",
                "groups",
                "Groups that the newest restore point could not copy",
                () -> backups.map(status -> status.omitted().size()).orElse(0));
        registerMemoryMeters(HeapMonitor.get(node));
        registerMessageMeters();
        registerStoreMeters(Stores.get(node));
        this.journal = Optional.of(settings.getString("uitto.log.journal"))
                .filter(plugin -> settings.hasPath(plugin + ".class")
                        && settings.getString(plugin + ".class").equals(SegmentJournal.class.getName()))
                .map(plugin -> new DiskUsageProbe(
                        node.dispatchers().lookup(DispatcherSelector.blocking()),
                        () -> JournalRoom.of(settings, plugin)));
        this.unsubscribeJournal = journal.map(this::registerJournalMeters).orElse(() -> {});
    }

    private void registerMessageMeters() {
        sumOfBacklogs(
                "outbox",
                "durable messages that their receivers' groups have not stored yet",
                MessageStatus::outboxCount);
        sumOfBacklogs("inbox", "received durable messages that are not handled yet", MessageStatus::inboxCount);
        sumOfBacklogs("parked", "parked durable messages", MessageStatus::parkedCount);
        sumOfBacklogs("gaps", "gaps in durable messages after a recovery or a restore", MessageStatus::gapCount);
        meters.gauge(
                "uitto.messages.oldest",
                "seconds",
                "Age of the oldest pending durable message in the groups that this node leads",
                () -> backlogs.stream()
                                .mapToLong(backlog -> backlog.oldestAge().toMillis())
                                .max()
                                .orElse(0)
                        / 1000.0);
    }

    private void sumOfBacklogs(String name, String subject, ToIntFunction<MessageStatus> count) {
        meters.gauge(
                "uitto.messages." + name,
                null,
                "Number of " + subject + ", in the groups that this node leads",
                () -> backlogs.stream().mapToInt(count).sum());
    }

    private void registerMemoryMeters(HeapMonitor heap) {
        meters.gauge(
                "uitto.node.memory.live", "bytes", "Estimated size of the live objects on the heap", heap::liveBytes);
        meters.gauge("uitto.node.memory.limit", "bytes", "The memory limit, from uitto.memory.limit", heap::limitBytes);
        meters.gauge(
                "uitto.node.memory.full",
                null,
                "1 while the node is at its memory limit, so that its groups reject writes that would grow their state",
                () -> heap.isFull() ? 1 : 0);
        meters.counter(
                "uitto.node.memory.rejections",
                "Number of commands that the node has rejected as leader, because a member was at its memory limit",
                heap::rejectionCount);
    }

    private void registerStoreMeters(Stores stores) {
        Function<ToDoubleFunction<StoreUsage>, DoubleSupplier> usage = value -> () -> stores.started()
                .flatMap(StoreProvider::usage)
                .map(value::applyAsDouble)
                .orElse(0.0);
        meters.gauge(
                "uitto.store.used",
                "bytes",
                "The size of the disk store's current files",
                usage.apply(StoreUsage::usedBytes));
        meters.gauge(
                "uitto.store.free",
                "bytes",
                "Free disk space above uitto.store.min-free-space",
                usage.apply(StoreUsage::freeBytes));
        meters.gauge(
                "uitto.store.memory", "bytes", "Native memory of the disk store", usage.apply(StoreUsage::memoryBytes));
        meters.counter(
                "uitto.store.reads", "Number of keys looked up in the disk store", usage.apply(StoreUsage::readCount));
        meters.gauge(
                "uitto.store.full",
                null,
                "1 while the disk is nearly full, so that the node's groups reject writes that would grow their state",
                () -> stores.started().flatMap(StoreProvider::diskShortage).isPresent() ? 1 : 0);
    }

    private Runnable registerJournalMeters(DiskUsageProbe usage) {
        meters.gauge(
                "uitto.journal.used",
                "bytes",
                "The size of the embedded journal's files",
                () -> usage.last()
                        .map(JournalRoom::usedBytes)
                        .map(Long::doubleValue)
                        .orElse(Double.NaN));
        meters.gauge(
                "uitto.journal.free",
                "bytes",
                "Free disk space for the journal's files; at 0, writes are rejected once the last file is full",
                () -> usage.last()
                        .map(JournalRoom::freeBytes)
                        .filter(free -> free != JournalRoom.UNKNOWN)
                        .map(Long::doubleValue)
                        .orElse(Double.NaN));
        Timer writes = meters.timer(
                "uitto.journal.fsync",
                "Time that the embedded journal takes to write and fsync a batch of events",
                Meters.FINE);
        return JournalWatch.of(system).onWritten(latencyNanos -> writes.record(latencyNanos, TimeUnit.NANOSECONDS));
    }

    /** Returns whether a poll has run recently. None runs while the dispatcher's threads are blocked. */
    private boolean isFresh() {
        return System.nanoTime() - lastPollNanos < maxAgeNanos;
    }

    /** Registers the counter of entries committed in all groups. */
    void registerEntryCounter(MetricsObserver observer) {
        meters.counter(
                "uitto.node.entries",
                "Number of entries committed while the node was leader, in all groups",
                observer::entries);
    }

    /** Records the commit latency of an entry in a group that this node leads. */
    void recordCommit(long latencyNanos) {
        commits.record(latencyNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Polls the values that have no change notification.
     *
     * @param isSettled whether the node participates in all of its groups, as far as it knows locally
     * @param onUnresponsive later receives the groups that do not reply
     */
    void poll(boolean isSettled, Consumer<List<GroupId>> onUnresponsive) {
        long now = System.nanoTime();
        lastPollNanos = now;
        backlogs = operations.messages().local().values();
        if (!isSettled) {
            isReady = false;
        }
        if (!isReady || now - lastCheckNanos >= READINESS_CHECK_INTERVAL.toNanos()) {
            lastCheckNanos = now;
            operations.statuses(REPLY_TIMEOUT).thenAccept(found -> onUnresponsive.accept(found.unresponsive()));
            if (isSettled) {
                operations
                        .readiness(REPLY_TIMEOUT)
                        .whenComplete((readiness, failure) -> isReady = failure == null && readiness.isReady());
            }
        }
        if (!settings.getString(BackupSettings.LOCATION).isBlank()) {
            Address own = Adapter.toTyped(system).address();
            operations
                    .backups()
                    .status(
                            List.of(own.getHost().orElseThrow() + ":"
                                    + own.getPort().orElseThrow()),
                            REPLY_TIMEOUT)
                    .thenAccept(status -> backups = status.or(() -> backups));
        }
        journal.ifPresent(DiskUsageProbe::start);
        if (!isCertificateKnown && operations.certificates().end().isPresent()) {
            isCertificateKnown = true;
            meters.gauge(
                    "uitto.node.certificate.end",
                    "seconds",
                    "Expiry time of this process's certificate, in seconds since 1970",
                    () -> operations
                            .certificates()
                            .end()
                            .map(Instant::getEpochSecond)
                            .orElse(0L));
        }
    }

    void remove() {
        unsubscribeJournal.run();
        meters.remove();
    }
}
