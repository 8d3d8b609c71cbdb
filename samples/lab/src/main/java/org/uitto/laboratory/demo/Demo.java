package org.uitto.laboratory.demo;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.OrderCheckingClient;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.WebAddress;

/** One run of the demo. */
final class Demo {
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

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MAX_DOWNTIME = Duration.ofSeconds(5);
    private static final long SHOW_LIVE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long SHOW_PLAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final Plan plan;
    private final DemoConsoleOutput screen;
    private final OutcomeRecorder tally = new OutcomeRecorder();
    private long startNanos = System.nanoTime();

    // The state that each poll updates.
    private ReplicaStatuses replicas = ReplicaStatuses.unknown();
    private Optional<String> victim = Optional.empty();
    private long killedAtNanos;
    private int failoversShown;
    private long shownAtNanos = startNanos;
    private long shownAcknowledged;

    Demo(Plan plan, DemoConsoleOutput screen) {
        this.plan = plan;
        this.screen = screen;
    }

    /** Runs the demo and returns whether the verdict is ok. */
    boolean run() throws InterruptedException {
        WebAddress page = new WebAddress("127.0.0.1", LoopbackPorts.one());
        try (LocalCluster cluster = DemoPages.newCluster(page)) {
            ManualFaults faults = new ManualFaults(cluster);
            screen.print("Three nodes, each in a process of its own with a log on disk, and a client with "
                    + plan.inFlight() + " additions in flight, each sent right after a read.");
            cluster.startAll();
            ActorSystem<Void> client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
            try {
                DemoResult verdict = run(cluster, client, faults, page);
                if (!verdict.isOk()) {
                    screen.print(cluster.lastOutput());
                }
                screen.print(verdict.toString());
                return verdict.isOk();
            } catch (TimeoutException e) {
                if (cluster.isClosed()) {
                    screen.print("verdict: none, the demo was interrupted");
                    return false;
                }
                screen.print(cluster.lastOutput());
                screen.print("verdict: failed because=\"" + e.getMessage() + "\"");
                return false;
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    private DemoResult run(LocalCluster cluster, ActorSystem<Void> client, ManualFaults faults, WebAddress page)
            throws InterruptedException, TimeoutException {
        await(cluster, client, "the nodes did not elect a leader", () -> replicas.areComplete());
        startNanos = System.nanoTime();
        screen.event(0, "ready: " + replicas.leader().orElse("nobody") + " leads");
        DemoPages.serve(client, page, cluster, faults);
        screen.print("The cluster page, with fault buttons:  " + page.url() + "/cluster/");
        screen.print("A chat on the same nodes:              " + cluster.pages("a") + "/chat/");
        if (plan.stay()) {
            screen.print("Press Enter to stop.");
        }
        ActorRef<Counter.Command> counter = Raft.get(client).ref(Counter.Command.class, Counter.NAME);
        OrderCheckingClient order = new OrderCheckingClient(client, COMMAND_TIMEOUT);
        ClosedLoopLoadGenerator<Counter.Command, Counter.Value> writer =
                new ClosedLoopLoadGenerator<>(client, () -> order.readAndAdd(1), tally);
        writer.start(plan.inFlight(), plan.exactly() > 0 ? plan.exactly() : Long.MAX_VALUE);
        write(cluster, client, faults);
        screen.event(seconds(), "stopping the client; waiting for commands in flight");
        join(writer.stop(), "the client's last commands did not complete");
        tally.onOrderChecked(order.awaitResult());
        long value = join(
                        AskPattern.ask(counter, Counter.Get::new, COMMAND_TIMEOUT, client.scheduler())
                                .toCompletableFuture(),
                        "the counter could not be read")
                .value();
        await(cluster, client, "the replicas did not apply the same entries", () -> replicas.haveAppliedTheSame());
        screen.event(
                seconds(),
                "all replicas have applied "
                        + replicas.of("a").map(ReplicaStatus::appliedIndex).orElse(0L)
                        + " entries, and their states are " + (replicas.haveSameState() ? "the same" : "different"));
        return plan.exactly() > 0
                ? DemoResult.exactly(plan.exactly(), tally, value, replicas.haveSameState())
                : DemoResult.of(tally, value, replicas.haveSameState());
    }

    /** Kills leaders while the client writes, until the run is over and no failover is in progress. */
    private void write(LocalCluster cluster, ActorSystem<Void> client, ManualFaults faults)
            throws InterruptedException, TimeoutException {
        long killNanos = startNanos + TimeUnit.SECONDS.toNanos(plan.killEverySeconds());
        BooleanSupplier shouldStop = stopCondition(cluster);
        while (!shouldStop.getAsBoolean()) {
            poll(cluster, client);
            faults.drainMessages().forEach(news -> screen.event(seconds(), news));
            if (plan.killEverySeconds() > 0
                    && System.nanoTime() - killNanos >= 0
                    && victim.isEmpty()
                    && faults.isHealed()
                    && replicas.areComplete()) {
                kill(cluster, replicas.leader().orElseThrow());
                killNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(plan.killEverySeconds());
            }
        }
        faults.close();
        boolean writesOn = plan.exactly() == 0;
        if (writesOn && plan.killEverySeconds() > 0 && killedAtNanos == 0 && System.nanoTime() - killNanos >= 0) {
            // The first kill is overdue: on a busy machine, slow status replies can postpone it for the whole run.
            await(
                    cluster,
                    client,
                    "the cluster never became healthy enough to kill a node",
                    () -> replicas.areComplete());
            kill(cluster, replicas.leader().orElseThrow());
        }
        await(
                cluster,
                client,
                "the last failover did not complete",
                () -> !(writesOn && tally.isFailingOver()) && victim.isEmpty());
    }

    /** Returns the stop condition: Enter, the number of additions, or the time. */
    private BooleanSupplier stopCondition(LocalCluster cluster) {
        if (plan.exactly() > 0) {
            return () -> tally.counts().total() >= plan.exactly();
        } else if (plan.stay()) {
            CompletableFuture<Void> entered = DemoConsoleOutput.enter();
            return () -> entered.isDone() || cluster.isClosed();
        }
        long endNanos = startNanos + TimeUnit.SECONDS.toNanos(plan.seconds());
        return () -> System.nanoTime() - endNanos >= 0;
    }

    private void kill(LocalCluster cluster, String leader) {
        long term = replicas.of(leader).map(status -> status.group().term()).orElse(0L);
        long pid = cluster.pid(leader);
        killedAtNanos = System.nanoTime();
        cluster.kill(leader);
        tally.killed(killedAtNanos);
        victim = Optional.of(leader);
        screen.event(seconds(), "kill -9 " + pid + ": " + leader + ", the leader of term " + term);
    }

    /** Polls and displays the cluster, and restarts the killed node once the failover is complete. */
    private void poll(LocalCluster cluster, ActorSystem<Void> client) throws InterruptedException, TimeoutException {
        CompletableFuture<ReplicaStatuses> pending =
                ReplicaStatuses.ask(client, cluster, SampleActor.COUNTER, STATUS_TIMEOUT);
        TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        replicas = join(pending, "the status of the nodes could not be queried");
        if (tally.failovers().size() > failoversShown) {
            Duration took = tally.failovers().get(failoversShown++);
            screen.event(
                    seconds(),
                    "failover took " + took.toMillis() + " ms"
                            + replicas.leader().map(id -> ": " + id + " leads").orElse(""));
        }
        restartVictim(cluster);
        show();
    }

    private void restartVictim(LocalCluster cluster) {
        boolean isDownTooLong = System.nanoTime() - killedAtNanos > MAX_DOWNTIME.toNanos();
        if (victim.isPresent() && (!tally.isFailingOver() || isDownTooLong)) {
            String node = victim.get();
            cluster.start(node);
            victim = Optional.empty();
            screen.event(seconds(), node + " is started again, pid " + cluster.pid(node));
        }
    }

    private void show() {
        long now = System.nanoTime();
        long sinceNanos = now - shownAtNanos;
        if (sinceNanos >= (screen.isLive() ? SHOW_LIVE_NANOS : SHOW_PLAIN_NANOS)) {
            OutcomeRecorder.Counts counts = tally.counts();
            long perSecond = (counts.acknowledged() - shownAcknowledged) * TimeUnit.SECONDS.toNanos(1) / sinceNanos;
            screen.show(seconds(), replicas, counts, perSecond);
            shownAtNanos = now;
            shownAcknowledged = counts.acknowledged();
        }
    }

    private void await(LocalCluster cluster, ActorSystem<Void> client, String failureMessage, BooleanSupplier condition)
            throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        do {
            poll(cluster, client);
            Optional<String> lost = LocalCluster.NODES.stream()
                    .filter(node -> !cluster.isRunning(node) && !victim.equals(Optional.of(node)))
                    .findFirst();
            if (lost.isPresent()) {
                throw new TimeoutException("the process of node " + lost.get() + " exited unexpectedly");
            } else if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException(failureMessage + " within " + SETTLE_TIMEOUT.toSeconds() + " s");
            }
        } while (!condition.getAsBoolean());
    }

    private static <T> T join(CompletableFuture<T> future, String failureMessage)
            throws InterruptedException, TimeoutException {
        try {
            return future.get(SETTLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw (TimeoutException) new TimeoutException(failureMessage + ": " + e.getCause()).initCause(e);
        } catch (TimeoutException e) {
            throw (TimeoutException)
                    new TimeoutException(failureMessage + " within " + SETTLE_TIMEOUT.toSeconds() + " s").initCause(e);
        }
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
