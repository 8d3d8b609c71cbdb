package org.uitto.laboratory.demo;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.OrderCheckingClient;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Polling;
import org.uitto.laboratory.internal.run.Preset;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.web.WebAddress;

/** The preset of the demo: increments a counter, kills leaders, and shows the nodes. */
final class Demo implements Preset {
    /**
     * The parameters of a run.
     *
     * @param seconds how long to write
     * @param killEverySeconds the interval between leader kills; 0 for none
     * @param inFlight the number of additions in flight
     * @param exactly the number of additions to make instead of writing for a fixed time, each of which must count
     *     once; 0 for none
     * @param stay whether to write until Enter is pressed instead
     */
    record Plan(int seconds, int killEverySeconds, int inFlight, long exactly, boolean stay) {}

    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_DOWNTIME = Duration.ofSeconds(5);

    private final Run run;
    private final Plan plan;
    private final DemoConsoleOutput screen;
    private final WebAddress page;
    private final ManualFaults faults;
    private final OutcomeRecorder tally = new OutcomeRecorder();
    private final OrderCheckingClient order;
    private final ClosedLoopLoadGenerator<Counter.Command, Counter.Value> writer;
    private ReplicaStatuses replicas = ReplicaStatuses.unknown();
    private int failoversShown;

    Demo(Run run, Plan plan, DemoConsoleOutput screen, WebAddress page) {
        run.print("Three nodes, each in a process of its own with a log on disk, and a client with " + plan.inFlight()
                + " additions in flight, each sent right after a read.");
        this.run = run;
        this.plan = plan;
        this.screen = screen;
        this.page = page;
        this.faults = new ManualFaults(run.cluster());
        this.order = new OrderCheckingClient(run.client(), COMMAND_TIMEOUT);
        this.writer = new ClosedLoopLoadGenerator<>(run.client(), () -> order.readAndAdd(1), tally);
    }

    @Override
    public void startWorkload() throws InterruptedException, TimeoutException {
        run.await("the nodes did not elect a leader", () -> poll().areComplete());
        run.resetClock();
        run.log("ready: " + replicas.leader().orElseThrow() + " leads");
        DemoPages.serve(run.client(), page, run.cluster(), faults);
        run.print("The cluster page, with fault buttons:  " + page.url() + "/cluster/");
        run.print("A chat on the same nodes:              " + run.cluster().pages("a") + "/chat/");
        if (plan.stay()) {
            run.print("Press Enter to stop.");
        }
        writer.start(plan.inFlight(), plan.exactly() > 0 ? plan.exactly() : Long.MAX_VALUE);
    }

    @Override
    public void injectFaults() throws InterruptedException, TimeoutException {
        double firstKill = plan.killEverySeconds() > 0 ? plan.killEverySeconds() : Double.POSITIVE_INFINITY;
        double nextKill = firstKill;
        BooleanSupplier shouldStop = stopCondition();
        while (!shouldStop.getAsBoolean() && !run.cluster().isClosed()) {
            if (poll().areComplete() && run.seconds() >= nextKill && faults.isHealed()) {
                nextKill = run.seconds() + plan.killEverySeconds();
                killLeader();
            }
        }
        faults.close();
        boolean writesOn = plan.exactly() == 0;
        if (writesOn && nextKill == firstKill && run.seconds() >= firstKill) {
            // The first kill is overdue: on a busy machine, slow status replies can postpone it for the whole run.
            run.await("the cluster never became healthy enough to kill a node", () -> poll().areComplete());
            killLeader();
        }
        run.await("the last failover did not complete", () -> hasFailedOver() || !writesOn);
    }

    /** Returns the stop condition: Enter, the number of additions, or the time. */
    private BooleanSupplier stopCondition() {
        if (plan.exactly() > 0) {
            return () -> tally.counts().total() >= plan.exactly();
        }
        return plan.stay() ? DemoConsoleOutput.enter()::isDone : () -> run.seconds() >= plan.seconds();
    }

    /** Kills the leader, and restarts it once the failover is complete. */
    private void killLeader() throws InterruptedException {
        LocalCluster cluster = run.cluster();
        String leader = replicas.leader().orElseThrow();
        long term = replicas.of(leader).orElseThrow().group().term();
        run.log("kill -9 " + cluster.pid(leader) + ": " + leader + ", the leader of term " + term);
        long killedAtNanos = System.nanoTime();
        cluster.kill(leader);
        tally.killed(killedAtNanos);
        Polling.holdsWithin(MAX_DOWNTIME, Duration.ZERO, this::hasFailedOver);
        cluster.start(leader);
        run.log(leader + " is started again, pid " + cluster.pid(leader));
    }

    private boolean hasFailedOver() throws InterruptedException {
        poll();
        return !tally.isFailingOver();
    }

    /** Queries and displays the cluster. */
    private ReplicaStatuses poll() throws InterruptedException {
        CompletableFuture<ReplicaStatuses> pending =
                ReplicaStatuses.ask(run.client(), run.cluster(), SampleActor.COUNTER, STATUS_TIMEOUT);
        TimeUnit.NANOSECONDS.sleep(Polling.INTERVAL.toNanos());
        replicas = pending.join();
        faults.drainMessages(run::log);
        if (tally.failovers().size() > failoversShown) {
            Duration took = tally.failovers().get(failoversShown++);
            run.log("failover took " + took.toMillis() + " ms"
                    + replicas.leader().map(id -> ": " + id + " leads").orElse(""));
        }
        screen.show(run, replicas, tally.counts());
        return replicas;
    }

    @Override
    public Verdict check() throws InterruptedException, ExecutionException, TimeoutException {
        run.log("stopping the client; waiting for commands in flight");
        Run.join(writer.stop());
        tally.onOrderChecked(order.awaitResult());
        long value = Run.join(order.read()).value();
        run.await("the replicas did not apply the same entries", () -> poll().haveAppliedTheSame());
        run.log("all replicas have applied " + replicas.of("a").orElseThrow().appliedIndex()
                + " entries, and their states are " + (replicas.haveSameState() ? "the same" : "different"));
        return tally.verdict(value, replicas.haveSameState(), plan.exactly());
    }
}
