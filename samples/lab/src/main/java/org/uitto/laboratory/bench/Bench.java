package org.uitto.laboratory.bench;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.Consistency;
import org.uitto.tools.commandline.ActorSystems;

/** A local cluster and one client that puts it under load. Used by one thread. */
final class Bench implements AutoCloseable {
    /** The type of operation to measure. */
    enum Kind {
        WRITE,
        /** Writes through an order-preserving stream. */
        STREAM,
        /** Linearizable reads from the leader. */
        READ,
        /** Linearizable reads from the first replica, which gets a read index from the leader. */
        READ_BY_ANY,
        /** Linearizable reads using the leader's lease if leases are enabled; otherwise the same as READ. */
        READ_BY_LEASE,
        /** Local reads from the first replica. */
        READ_LOCAL,
        /** A baseline without commands: a Pekko remoting round trip to the leader's node. */
        PING;

        static final List<Kind> READS = List.of(READ, READ_BY_ANY, READ_BY_LEASE, READ_LOCAL);
    }

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final byte[] payload;

    private Bench(LocalCluster cluster, ActorSystem<Void> client, byte[] payload) {
        this.cluster = cluster;
        this.client = client;
        this.payload = payload;
    }

    /**
     * Starts the nodes and waits until they agree on a leader.
     *
     * @param leases whether to enable lease reads; all other settings are the defaults
     */
    static Bench start(int payloadBytes, boolean leases)
            throws InterruptedException, ExecutionException, TimeoutException {
        LocalCluster cluster = LocalCluster.create(
                SampleActor.LEDGER,
                new LocalCluster.Options(leases ? "uitto.raft.lease-reads = on" : "", nodeOptions()));
        byte[] payload = new byte[payloadBytes];
        ThreadLocalRandom.current().nextBytes(payload);
        try {
            cluster.startAll();
            ActorSystem<Void> client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
            Bench bench = new Bench(cluster, client, payload);
            try {
                bench.awaitLeader();
                return bench;
            } catch (ExecutionException | TimeoutException | RuntimeException | InterruptedException e) {
                ActorSystems.stop(client);
                throw e;
            }
        } catch (ExecutionException | TimeoutException | RuntimeException | InterruptedException e) {
            System.err.println(cluster.lastOutput());
            cluster.close();
            throw e;
        }
    }

    /** Returns the nodes' JVM options: this process's {@code -XX} options, so that all four processes are alike. */
    private static List<String> nodeOptions() {
        Stream<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:"));
        return Stream.concat(own, Stream.of(GcPauses.OPTION)).toList();
    }

    private void awaitLeader() throws InterruptedException, ExecutionException, TimeoutException {
        long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (!askReplicas().areComplete()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException(
                        "the nodes did not elect a leader within " + READY_TIMEOUT.toSeconds() + " s");
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    private ReplicaStatuses askReplicas() throws InterruptedException, ExecutionException {
        return ReplicaStatuses.ask(client, cluster, SampleActor.LEDGER, STATUS_TIMEOUT)
                .get();
    }

    /** Keeps {@code inFlight} commands in flight for {@code duration}. */
    Measurement run(Kind kind, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        return run(kind, inFlight, duration, new Latencies<>());
    }

    /** Runs the first load on the new cluster, and returns the result of {@link ColdStart#ratesWithin}. */
    Map<Long, Long> runCold(Kind kind, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        ColdStart coldStart = new ColdStart(System::nanoTime);
        run(kind, inFlight, duration, new Latencies<>(coldStart::onReply));
        return coldStart.ratesWithin(duration);
    }

    private Measurement run(Kind kind, int inFlight, Duration duration, Latencies<AppendLog.Total> latencies)
            throws InterruptedException, ExecutionException, TimeoutException {
        LoadGenerator load = load(kind, latencies);
        Duration serverCpuBefore = cluster.cpuTime();
        Duration clientCpuBefore = ownCpuTime();
        Duration gcBefore = GcPauses.of(cluster);
        long diskWritesBefore = askReplicas().diskWrites();
        long startNanos = System.nanoTime();
        load.start(inFlight);
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        // On a busy machine the first reply may come late, and a measurement needs at least one.
        while (!latencies.hasResult()) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        latencies.closed = true;
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        Duration serverCpu = cluster.cpuTime().minus(serverCpuBefore);
        Duration clientCpu = ownCpuTime().minus(clientCpuBefore);
        Duration gcPauses = GcPauses.of(cluster).minus(gcBefore);
        long diskWrites = askReplicas().diskWrites() - diskWritesBefore;
        load.stop().get(REPLY_TIMEOUT.toSeconds() * 3, TimeUnit.SECONDS);
        return new Measurement(
                kind,
                inFlight,
                kind == Kind.WRITE || kind == Kind.STREAM ? payload.length : 0,
                elapsed,
                latencies.nanos.getIntervalHistogram(),
                serverCpu,
                clientCpu,
                gcPauses,
                diskWrites,
                latencies.errors.sum());
    }

    /** Returns a directory on the disk that holds the nodes' logs. */
    Path folder() {
        return cluster.dataOf(cluster.nodes().get(0));
    }

    private LoadGenerator load(Kind kind, ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener)
            throws InterruptedException, ExecutionException, TimeoutException {
        ActorRef<AppendLog.Command> ledger = Raft.get(client).ref(AppendLog.Command.class, AppendLog.NAME);
        return switch (kind) {
            case WRITE -> closedLoop(listener, () -> ask(ledger, replyTo -> new AppendLog.Append(payload, replyTo)));
            case STREAM -> new StreamLoad(client, ledger, payload, listener);
            case READ -> closedLoop(listener, () -> ask(ledger, AppendLog.Count::new));
            case READ_BY_ANY -> closedLoop(listener, () -> read(Consistency.linearizable()));
            case READ_BY_LEASE -> closedLoop(listener, () -> read(Consistency.lease()));
            case READ_LOCAL -> closedLoop(listener, () -> read(Consistency.local()));
            case PING -> pingLoad(listener);
        };
    }

    private LoadGenerator pingLoad(ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener)
            throws InterruptedException, ExecutionException, TimeoutException {
        awaitLeader();
        String address = cluster.contact(askReplicas().leader().orElseThrow());
        org.apache.pekko.actor.ActorSystem classic = Adapter.toClassic(client);
        ActorSelection selection = classic.actorSelection("pekko://" + client.name() + "@" + address + "/user");
        org.apache.pekko.actor.ActorRef guardian =
                selection.resolveOne(REPLY_TIMEOUT).toCompletableFuture().get();
        AppendLog.Total nothing = new AppendLog.Total(0, 0);
        return closedLoop(
                listener,
                () -> Patterns.ask(guardian, new Identify(""), REPLY_TIMEOUT).thenApply(identity -> nothing));
    }

    private LoadGenerator closedLoop(
            ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener,
            Supplier<CompletionStage<AppendLog.Total>> request) {
        return new ClosedLoopLoadGenerator<AppendLog.Command, AppendLog.Total>(client, request, listener);
    }

    private CompletionStage<AppendLog.Total> ask(
            ActorRef<AppendLog.Command> ledger, Function<ActorRef<AppendLog.Total>, AppendLog.Command> command) {
        return AskPattern.ask(ledger, command::apply, REPLY_TIMEOUT, client.scheduler());
    }

    private CompletionStage<AppendLog.Total> read(Consistency consistency) {
        return Raft.get(client).read(AppendLog.NAME, consistency, AppendLog.Count::new, REPLY_TIMEOUT);
    }

    private static Duration ownCpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    @Override
    public void close() {
        ActorSystems.stop(client);
        cluster.close();
    }
}
