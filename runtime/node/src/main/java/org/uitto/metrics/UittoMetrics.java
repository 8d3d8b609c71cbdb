package org.uitto.metrics;

import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.BusyTimes;
import org.uitto.replicated.internal.part.TransactionCounters;

/**
 * Publishes Uitto's metrics of an actor system as Micrometer meters: {@code UittoMetrics.bind(system, registry)}.
 * Requires {@code io.micrometer:micrometer-core}. The meters are listed in {@code docs/reference/metrics.md}.
 * Thread-safe.
 */
public final class UittoMetrics implements AutoCloseable {
    private static final AtomicLong COUNT = new AtomicLong();

    /** Removal is quick unless the dispatcher's threads are blocked. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);

    private final Runnable unsubscribe;
    private final ActorRef<Object> watch;
    private final CompletableFuture<Boolean> removed;

    private UittoMetrics(Runnable unsubscribe, ActorRef<Object> watch, CompletableFuture<Boolean> removed) {
        this.unsubscribe = unsubscribe;
        this.watch = watch;
        this.removed = removed;
    }

    /**
     * Registers the meters of this node, and those of each group while the node hosts it. They are removed when the
     * actor system terminates.
     *
     * @param system a node, or a client, which has only the counters of overloads and undelivered commands
     * @return a handle that removes the meters earlier when closed
     */
    public static UittoMetrics bind(ActorSystem<?> system, MeterRegistry registry) {
        Raft raft = Raft.get(system);
        Operations operations = raft.operations();
        Config settings = system.settings().config().getConfig("uitto");
        Duration interval = settings.getDuration("metrics.interval");
        int maxGroups = settings.getInt("metrics.max-groups");
        boolean isClient = raft.node().isEmpty();
        Meters meters = new Meters(
                registry,
                Tags.of(
                        "cluster",
                        settings.getString("cluster"),
                        "node",
                        raft.node().map(NodeId::value).orElse("")));
        Optional<NodeMeters> node =
                isClient ? Optional.empty() : Optional.of(new NodeMeters(meters, system, operations, interval));
        MetricsObserver observer = new MetricsObserver(
                latencyNanos -> node.ifPresent(known -> known.recordCommit(latencyNanos)), System::nanoTime);
        node.ifPresent(known -> known.registerEntryCounter(observer));
        Meters common = meters.withSameTags();
        common.counter(
                "uitto.node.undelivered.commands",
                "Commands sent with tell that failed, and were published as dead letters",
                operations::undeliveredCommands);
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        // On the Raft dispatcher, the meters keep working even if the application's handlers block all of their
        // threads.
        ActorRef<Object> watch = system.systemActorOf(
                MeterUpdater.create(
                        operations,
                        node,
                        new GroupMeterRegistry(
                                common,
                                isClient,
                                observer,
                                BusyTimes.of(system),
                                new RoleGauges(operations.expectedVoters()),
                                maxGroups),
                        new TransactionMeters(common, TransactionCounters.of(system)),
                        interval,
                        () -> removed.complete(true)),
                "uitto-metrics-" + COUNT.incrementAndGet(),
                DispatcherSelector.fromConfig(settings.getString("raft.dispatcher")));
        Runnable unsubscribe = isClient ? () -> {} : operations.tapProgress(observer);
        operations.watch(interval, watch);
        return new UittoMetrics(unsubscribe, watch, removed);
    }

    /** Removes the meters from their registry, which can then be bound again. */
    @Override
    public void close() {
        unsubscribe.run();
        watch.tell(MeterUpdater.Stop.INSTANCE);
        removed.completeOnTimeout(false, REMOVAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
