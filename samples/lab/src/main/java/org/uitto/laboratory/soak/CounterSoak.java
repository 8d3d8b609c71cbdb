package org.uitto.laboratory.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.counter.Counter;

/** The soak preset that increments a counter while one follower is killed, restarted and catches up. */
final class CounterSoak extends Soak<Counter.Value> {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

    private final ActorRef<Counter.Command> counter;
    private final LoadGenerator load;

    CounterSoak(Run run, Plan plan) {
        super(run, plan);
        this.counter = Raft.get(run.client()).ref(Counter.Command.class, Counter.NAME);
        this.load = new ClosedLoopLoadGenerator<>(
                run.client(), counter, replyTo -> new Counter.Add(1, replyTo), REPLY_TIMEOUT, latencies);
    }

    @Override
    public void startWorkload() throws InterruptedException, TimeoutException {
        sampleUntil("start", () -> replicas().areComplete());
        load.start(plan.inFlight());
    }

    /** Makes a third of the additions with all nodes, a third while one is down, and the rest while it catches up. */
    @Override
    public void injectFaults() throws InterruptedException, ExecutionException, TimeoutException {
        long third = plan.writes() / 3;
        phase("warm-up", () -> latencies.acknowledged() >= plan.writes() / 8);
        phase("all nodes", () -> latencies.acknowledged() >= third);
        String follower = run.awaitLeader(SampleActor.COUNTER).equals("a") ? "b" : "a";
        run.cluster().kill(follower);
        phase("one follower asleep", () -> latencies.acknowledged() >= 2 * third);
        run.cluster().start(follower);
        long target = latencies.acknowledged();
        phase(
                "the follower catches up",
                () -> replicas().of(follower).map(ReplicaStatus::appliedIndex).orElse(0L) >= target);
        phase("all nodes again", () -> latencies.acknowledged() >= plan.writes());
    }

    private void phase(String name, BooleanSupplier isOver)
            throws InterruptedException, ExecutionException, TimeoutException {
        measure(name, () -> sampleUntil(name, isOver));
    }

    private ReplicaStatuses replicas() {
        return run.replicas(SampleActor.COUNTER);
    }

    @Override
    public Verdict check() throws InterruptedException, ExecutionException, TimeoutException {
        Run.join(load.stop());
        sampleUntil("end", () -> replicas().haveAppliedTheSame());
        Counter.Value last = Run.join(AskPattern.ask(
                counter, Counter.Get::new, REPLY_TIMEOUT, run.client().scheduler()));
        long acknowledged = latencies.acknowledged();
        List<String> violations = new ArrayList<>();
        if (last.value() < acknowledged || last.value() > acknowledged + latencies.failed()) {
            violations.add("the counter does not match the additions");
        }
        if (!replicas().haveSameState()) {
            violations.add("the replicas differ");
        }
        return verdict(
                "acknowledged=" + acknowledged + " failed=" + latencies.failed() + " counter=" + last.value(),
                violations);
    }
}
