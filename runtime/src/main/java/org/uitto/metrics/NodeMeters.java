package org.uitto.metrics;

import com.typesafe.config.Config;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.Operations;
import org.uitto.access.InboundConnections;
import org.uitto.health.Live;
import org.uitto.journal.JournalRoom;
import org.uitto.journal.JournalWatch;
import org.uitto.journal.SegmentJournal;
import org.uitto.log.GroupId;
import org.uitto.node.ClusterClock;

/** The meters of a node as a whole. */
final class NodeMeters {
    /** How far a follower is behind only its leader knows: with many groups these are many questions. */
    private static final Duration ASK_LEADERS_EVERY = Duration.ofSeconds(30);

    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(3);

    /** Pauses of a busy machine are shorter. */
    private static final Duration HANGS_AFTER = Duration.ofSeconds(30);

    private final Meters meters;
    private final Operations operations;
    private final Config settings;
    private final ActorSystem system;
    private final Timer commits;
    private final Optional<DiskUsageProbe> journal;
    private final Runnable endsJournal;
    private volatile boolean isReady;
    private boolean isCertificateKnown;
    private long askedAtNanos;
    private final long freshNanos;
    private volatile long lookedAtNanos = System.nanoTime();

    /**
     * Registers them, with the tags that {@code meters} has.
     *
     * @param interval how often it will have a look
     */
    NodeMeters(
            Meters meters, org.apache.pekko.actor.typed.ActorSystem<?> node, Operations operations, Duration interval) {
        this.meters = meters;
        this.operations = operations;
        this.system = Adapter.toClassic(node);
        this.settings = system.settings().config();
        this.freshNanos = Math.max(interval.multipliedBy(3).toNanos(), HANGS_AFTER.toNanos());
        this.commits = meters.timer(
                "uitto.node.commit",
                "How long entries take from the leader's log to their commit by a majority, of all groups that this"
                        + " node leads",
                Meters.FINE);
        meters.gauge(
                "uitto.node.connections",
                null,
                "How many connections nodes and clients keep to the port for remoting, up to three each",
                InboundConnections.of(system)::count);
        meters.gauge(
                "uitto.node.ready",
                null,
                "1 if the node can be relied on, as /ready says",
                () -> isReady && isFresh() ? 1 : 0);
        meters.gauge(
                "uitto.node.live",
                null,
                "0 if only a restart of the process can help it, as /live says",
                () -> Live.obstacle(system).isEmpty() && isFresh() ? 1 : 0);
        ClusterClock clock = ClusterClock.get(node);
        meters.gauge(
                "uitto.node.clock.skew",
                "seconds",
                "How far the node's clock is ahead of the median of its peers' clocks; negative if it is behind",
                () -> clock.skewMillis() / 1000.0);
        this.journal = Optional.of(settings.getString("uitto.log.journal"))
                .filter(plugin -> settings.hasPath(plugin + ".class")
                        && settings.getString(plugin + ".class").equals(SegmentJournal.class.getName()))
                .map(plugin -> new DiskUsageProbe(
                        node.dispatchers().lookup(DispatcherSelector.blocking()),
                        () -> JournalRoom.of(settings, plugin)));
        this.endsJournal = journal.map(this::ofJournal).orElse(() -> {});
    }

    private Runnable ofJournal(DiskUsageProbe room) {
        meters.gauge(
                "uitto.journal.used",
                "bytes",
                "The size of the embedded journal's files",
                () -> room.last()
                        .map(JournalRoom::usedBytes)
                        .map(Long::doubleValue)
                        .orElse(Double.NaN));
        meters.gauge(
                "uitto.journal.free",
                "bytes",
                "How much more the disk has for the journal's files; at 0 writes are refused once the last of them is"
                        + " full",
                () -> room.last()
                        .map(JournalRoom::freeBytes)
                        .filter(free -> free != JournalRoom.UNKNOWN)
                        .map(Long::doubleValue)
                        .orElse(Double.NaN));
        Timer writes = meters.timer(
                "uitto.journal.fsync",
                "How long the embedded journal takes to write a group of events and fsync it",
                Meters.FINE);
        return JournalWatch.of(system).onWritten(tookNanos -> writes.record(tookNanos, TimeUnit.NANOSECONDS));
    }

    /** Whether somebody looks at all: on threads that are blocked nobody does. */
    private boolean isFresh() {
        return System.nanoTime() - lookedAtNanos < freshNanos;
    }

    /** Has a meter tell what {@code pulses} count in all groups. */
    void count(MetricsObserver pulses) {
        meters.counter(
                "uitto.node.entries",
                "How many entries were committed while the node led, in all groups",
                pulses::entries);
    }

    /** An entry of a group that this node leads was committed. */
    void committed(long tookNanos) {
        commits.record(tookNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Has a look at what does not say by itself that it has changed.
     *
     * @param isSettled whether the node takes part in all of its groups, as far as it can tell by itself
     * @param silent is told later which groups don't answer
     */
    void look(boolean isSettled, Consumer<List<GroupId>> silent) {
        long now = System.nanoTime();
        lookedAtNanos = now;
        if (!isSettled) {
            isReady = false;
        }
        if (!isReady || now - askedAtNanos >= ASK_LEADERS_EVERY.toNanos()) {
            askedAtNanos = now;
            operations.statuses(ANSWERS_WITHIN).thenAccept(found -> silent.accept(found.silent()));
            if (isSettled) {
                operations
                        .readiness(ANSWERS_WITHIN)
                        .whenComplete((readiness, failure) -> isReady = failure == null && readiness.isReady());
            }
        }
        journal.ifPresent(DiskUsageProbe::start);
        if (!isCertificateKnown && operations.certificates().end().isPresent()) {
            isCertificateKnown = true;
            meters.gauge(
                    "uitto.node.certificate.end",
                    "seconds",
                    "When the certificate of this process ends, in seconds since 1970",
                    () -> operations
                            .certificates()
                            .end()
                            .map(Instant::getEpochSecond)
                            .orElse(0L));
        }
    }

    void remove() {
        endsJournal.run();
        meters.remove();
    }
}
