package org.uitto.laboratory.internal.run;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Polling;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.ExitCode;

/** The runner of presets and benchmarks: a cluster, a client of it, a clock and a progress log. Used by one thread. */
public final class Run implements AutoCloseable {
    /** The time limit of a wait. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    private final LocalCluster cluster;
    private final Consumer<String> out;
    private long startNanos = System.nanoTime();
    private @Nullable ActorSystem<Void> client;

    /** Takes ownership of {@code cluster}, without starting it. Progress lines go to {@code out}. */
    public Run(LocalCluster cluster, Consumer<String> out) {
        this.cluster = cluster;
        this.out = out;
    }

    /** Starts {@code cluster}, runs a preset on it, prints the verdict, closes both, and returns the exit code. */
    public static int execute(LocalCluster cluster, Consumer<String> out, Function<Run, Preset> presetOf)
            throws InterruptedException, IOException {
        try (Run run = new Run(cluster, out)) {
            cluster.startAll();
            return run.execute(presetOf.apply(run)) ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private boolean execute(Preset preset) throws InterruptedException, IOException {
        try (preset) {
            preset.startWorkload();
            preset.injectFaults();
            Verdict verdict = preset.check();
            if (conclude(verdict.isOk(), verdict.toString())) {
                preset.report();
                return verdict.isOk();
            }
        } catch (ExecutionException | TimeoutException e) {
            conclude(
                    false,
                    "verdict: failed because=\""
                            + String.valueOf(e.getMessage()).split("\n", 2)[0] + "\"");
        }
        return false;
    }

    /** Prints the last line. Returns false if the verdict is void, because Ctrl-C has killed the nodes. */
    private boolean conclude(boolean isOk, String verdict) {
        if (cluster.isClosed()) {
            print("verdict: none, the run was interrupted");
            return false;
        }
        if (!isOk) {
            print(cluster.lastOutput());
        }
        print(verdict);
        return true;
    }

    /** Returns a progress log that flushes each line to {@code writer}. */
    public static Consumer<String> linesTo(PrintWriter writer) {
        return new PrintWriter(writer, true)::println;
    }

    /** Returns the node processes. */
    public LocalCluster cluster() {
        return cluster;
    }

    /** Returns the client, which the first call starts. */
    public ActorSystem<Void> client() {
        return client == null ? startClient("") : client;
    }

    /** Starts the client with additional {@code settings} in HOCON, before its first use. */
    public ActorSystem<Void> startClient(String settings) {
        if (client != null) {
            throw new IllegalStateException("The client of this run is already started");
        }
        client = ActorSystems.startClient(
                ConfigFactory.parseString(settings).withFallback(ActorSystems.load(cluster.clientConfig())));
        return client;
    }

    /** Returns the queries for the status of single nodes. */
    public NodeStatuses statuses() {
        return new NodeStatuses(client(), cluster);
    }

    /** Queries all replicas of {@code actor}. */
    public ReplicaStatuses replicas(SampleActor actor) {
        return ReplicaStatuses.ask(client(), cluster, actor, STATUS_TIMEOUT).join();
    }

    /** Starts the nodes and waits for a leader of {@code actor}. Without one, prints their output and closes this run. */
    public void startOrClose(SampleActor actor) throws InterruptedException, TimeoutException {
        try {
            cluster.startAll();
            awaitLeader(actor);
        } catch (InterruptedException | TimeoutException | RuntimeException e) {
            print(cluster.lastOutput());
            close();
            throw e;
        }
    }

    /** Waits until all nodes agree on the leader of {@code actor}, and returns it. */
    public String awaitLeader(SampleActor actor) throws InterruptedException, TimeoutException {
        List<String> leaders = new ArrayList<>();
        await("the nodes did not elect a leader", () -> {
            ReplicaStatuses replicas = replicas(actor);
            replicas.leader().filter(_ -> replicas.areComplete()).ifPresent(leaders::add);
            return !leaders.isEmpty();
        });
        return leaders.getFirst();
    }

    /**
     * Waits for {@code condition}.
     *
     * @throws TimeoutException after {@link #TIMEOUT}, or as soon as a node exits that was not killed
     */
    public void await(String failureMessage, Polling.Condition<RuntimeException> condition)
            throws InterruptedException, TimeoutException {
        boolean holds = Polling.holdsWithin(TIMEOUT, POLL_INTERVAL, () -> {
            Optional<String> exit = cluster.unexpectedExit();
            if (exit.isPresent() || cluster.isClosed()) {
                throw new TimeoutException(exit.orElse("the run was interrupted"));
            }
            return condition.holds();
        });
        if (!holds) {
            throw new TimeoutException(failureMessage + " within " + TIMEOUT.toSeconds() + " s");
        }
    }

    /**
     * Repeats a request until it succeeds, and logs why it fails every 30 s.
     *
     * @throws TimeoutException after {@code timeout}, or when a node has exited that was not killed
     */
    public void awaitSuccess(Duration timeout, Supplier<Future<?>> request)
            throws InterruptedException, TimeoutException {
        long firstNanos = System.nanoTime();
        for (long reportCount = 0; ; ) {
            try {
                request.get().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - firstNanos);
                if (seconds >= timeout.toSeconds()
                        || cluster.isClosed()
                        || cluster.unexpectedExit().isPresent()) {
                    throw new TimeoutException(
                            cluster.unexpectedExit().orElse(e.toString()) + "\n" + cluster.lastOutput());
                } else if (seconds / 30 > reportCount) {
                    reportCount = seconds / 30;
                    log("Still waiting: " + e.getCause());
                }
                TimeUnit.NANOSECONDS.sleep(Polling.INTERVAL.toNanos());
            }
        }
    }

    /** Returns the result of {@code stage}. Waits twice {@link #TIMEOUT}, so that a request's own timeout comes first. */
    public static <T> T join(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException, TimeoutException {
        long seconds = 2 * TIMEOUT.toSeconds();
        try {
            return stage.toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException _) {
            throw new TimeoutException("the client's commands did not complete within " + seconds + " s");
        }
    }

    /** Takes a snapshot and returns its index; empty, after a short delay, if the node cannot start one now. */
    public OptionalLong trySnapshot(String group, String node) throws InterruptedException, ExecutionException {
        SnapshotOutcome outcome = Raft.get(client())
                .operations()
                .takeSnapshot(group, cluster.contact(node), SNAPSHOT_TIMEOUT)
                .toCompletableFuture()
                .get();
        if (outcome.result() == SnapshotOutcome.Result.TAKEN) {
            return OptionalLong.of(outcome.index());
        } else if (outcome.result() == SnapshotOutcome.Result.FAILED) {
            throw new IllegalStateException("node " + node + " failed to take a snapshot: " + outcome);
        }
        TimeUnit.NANOSECONDS.sleep(Polling.INTERVAL.toNanos());
        return OptionalLong.empty();
    }

    /** Sets the clock to zero. */
    public void resetClock() {
        startNanos = System.nanoTime();
    }

    /** Returns the time on the clock, rounded to a tenth of a second. */
    public double seconds() {
        return Math.round((System.nanoTime() - startNanos) / 1e8) / 10.0;
    }

    /** Prints {@code event} with the time on the clock. */
    public void log(String event) {
        print(String.format(Locale.ROOT, "%6.1fs  %s", seconds(), event));
    }

    /** Prints {@code line} as it is. */
    public void print(String line) {
        out.accept(line);
    }

    @Override
    public void close() {
        try (cluster) {
            if (client != null) {
                ActorSystems.stop(client);
            }
        }
    }
}
