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

/**
 * What Uitto measures of an actor system, as meters of Micrometer: {@code UittoMetrics.bind(system, registry)}. Needs {@code
 * io.micrometer:micrometer-core}. Which meters there are, and what they say: {@code docs/reference/metrics.md}. Thread-safe.
 */
public final class UittoMetrics implements AutoCloseable {
    private static final AtomicLong COUNT = new AtomicLong();

    /** Removing takes a moment, unless the threads that do it are blocked. */
    private static final Duration REMOVED_WITHIN = Duration.ofSeconds(10);

    private final Runnable endsTap;
    private final ActorRef<Object> watch;
    private final CompletableFuture<Boolean> removed;

    private UittoMetrics(Runnable endsTap, ActorRef<Object> watch, CompletableFuture<Boolean> removed) {
        this.endsTap = endsTap;
        this.watch = watch;
        this.removed = removed;
    }

    /**
     * Registers the meters, of this node and of each of its groups while it has it. They go with the actor system.
     *
     * @param system a node, or a client, which only has those of what was refused for overload
     * @return removes them before that
     */
    public static UittoMetrics bind(ActorSystem<?> system, MeterRegistry registry) {
        Raft raft = Raft.get(system);
        Operations operations = raft.operations();
        Config settings = system.settings().config().getConfig("uitto");
        Duration interval = settings.getDuration("metrics.interval");
        int mostGroups = settings.getInt("metrics.max-groups");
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
        MetricsObserver pulses =
                new MetricsObserver(tookNanos -> node.ifPresent(known -> known.committed(tookNanos)), System::nanoTime);
        node.ifPresent(known -> known.count(pulses));
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        // Where an application's handlers block all of its threads, the meters go on.
        ActorRef<Object> watch = system.systemActorOf(
                MetricsWatch.create(
                        operations,
                        node,
                        new GroupMeterRegistry(
                                meters.alike(),
                                isClient,
                                pulses,
                                new RoleGauges(operations.expectedVoters()),
                                mostGroups),
                        interval,
                        () -> removed.complete(true)),
                "uitto-metrics-" + COUNT.incrementAndGet(),
                DispatcherSelector.fromConfig(settings.getString("raft.dispatcher")));
        Runnable endsTap = isClient ? () -> {} : operations.tapProgress(pulses);
        operations.watch(interval, watch);
        return new UittoMetrics(endsTap, watch, removed);
    }

    /** Removes the meters from their registry: others may be bound to it afterwards. */
    @Override
    public void close() {
        endsTap.run();
        watch.tell(MetricsWatch.Stop.INSTANCE);
        removed.completeOnTimeout(false, REMOVED_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
