package org.uitto.laboratory.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;

/**
 * A soak test that increments a counter continuously while one follower is killed, restarted and catches up. Used by
 * one thread.
 */
final class Soak implements AutoCloseable {
    /** The parameters of a run. */
    record Plan(long additions, int inFlight, String settings, List<String> javaOptions) {}

    /** The command latencies of one phase. */
    record Phase(String name, Duration lasted, Histogram latencyNanos) {}

    /**
     * The result of a run.
     *
     * @param acknowledged the number of acknowledged additions
     * @param failed the number of additions that the client saw fail
     * @param value the final value of the counter
     * @param agreed whether all replicas reached the same state
     */
    record Outcome(
            List<Phase> phases,
            List<ResourceSample> samples,
            long acknowledged,
            long failed,
            long value,
            boolean agreed) {
        boolean isOk() {
            return agreed && value >= acknowledged && value <= acknowledged + failed;
        }
    }

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Plan plan;
    private final Consumer<ResourceSample> watcher;
    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final ActorRef<Counter.Command> counter;
    private final Recorder latencies = new Recorder(3);
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final List<ResourceSample> samples = new ArrayList<>();
    private final List<Phase> phases = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    Soak(Plan plan, Consumer<ResourceSample> watcher) {
        this.plan = plan;
        this.watcher = watcher;
        this.cluster =
                LocalCluster.create(SampleActor.COUNTER, new LocalCluster.Options(plan.settings(), plan.javaOptions()));
        cluster.startAll();
        this.client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        this.counter = Raft.get(client).ref(Counter.Command.class, Counter.NAME);
    }

    /** Runs the plan: a third of the additions with all nodes, a third while one is down, the rest while it catches up. */
    Outcome run() throws InterruptedException, ExecutionException, TimeoutException {
        await("the nodes elect a leader", "start", () -> replicas().areComplete());
        ClosedLoopLoadGenerator<Counter.Command, Counter.Value> load = new ClosedLoopLoadGenerator<>(
                client, counter, replyTo -> new Counter.Add(1, replyTo), REPLY_TIMEOUT, new Listener());
        long third = plan.additions() / 3;
        load.start(plan.inFlight());
        phase("warm-up", () -> acknowledged.sum() >= plan.additions() / 8);
        phase("all nodes", () -> acknowledged.sum() >= third);
        String follower = follower();
        cluster.kill(follower);
        phase("one follower asleep", () -> acknowledged.sum() >= 2 * third);
        cluster.start(follower);
        long target = acknowledged.sum();
        phase("the follower catches up", () -> applied(follower) >= target);
        phase("all nodes again", () -> acknowledged.sum() >= plan.additions());
        load.stop().get(STALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await("the replicas agree", "end", () -> replicas().haveAppliedTheSame());
        return new Outcome(
                phases,
                samples,
                acknowledged.sum(),
                failed.sum(),
                value(),
                replicas().haveSameState());
    }

    private void phase(String name, BooleanSupplier isOver) throws InterruptedException, TimeoutException {
        latencies.getIntervalHistogram(); // Discard the previous phase's latencies.
        long phaseStartNanos = System.nanoTime();
        await(name, name, isOver);
        phases.add(new Phase(
                name, Duration.ofNanos(System.nanoTime() - phaseStartNanos), latencies.getIntervalHistogram()));
    }

    private void await(String what, String phase, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        long lastCount = -1;
        long deadlineNanos = System.nanoTime() + STALL_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            ResourceSample sample =
                    ResourceSample.of(cluster, (System.nanoTime() - startNanos) / 1e9, phase, acknowledged.sum());
            samples.add(sample);
            watcher.accept(sample);
            if (sample.acknowledged() > lastCount) {
                lastCount = sample.acknowledged();
                deadlineNanos = System.nanoTime() + STALL_TIMEOUT.toNanos();
            } else if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException("nothing was acknowledged for " + STALL_TIMEOUT.toMinutes()
                        + " minutes, waiting until " + what);
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    private String follower() {
        Optional<String> leader = replicas().leader();
        return LocalCluster.NODES.stream()
                .filter(node -> !leader.equals(Optional.of(node)))
                .findFirst()
                .orElseThrow();
    }

    private long applied(String node) {
        return replicas().of(node).map(ReplicaStatus::appliedIndex).orElse(0L);
    }

    private ReplicaStatuses replicas() {
        return ReplicaStatuses.ask(client, cluster, SampleActor.COUNTER, Duration.ofSeconds(2))
                .join();
    }

    private long value() throws InterruptedException, ExecutionException, TimeoutException {
        return AskPattern.<Counter.Command, Counter.Value>ask(
                        counter, Counter.Get::new, REPLY_TIMEOUT, client.scheduler())
                .toCompletableFuture()
                .get(REPLY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .value();
    }

    /** Returns the last output of the nodes. */
    String lastOutput() {
        return cluster.lastOutput();
    }

    @Override
    public void close() {
        ActorSystems.stop(client);
        cluster.close();
    }

    private final class Listener implements ClosedLoopLoadGenerator.Listener<Counter.Value> {
        @Override
        public void onReply(long sentNanos, Counter.Value reply) {
            latencies.recordValue(System.nanoTime() - sentNanos);
            acknowledged.increment();
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            failed.increment();
        }
    }
}
