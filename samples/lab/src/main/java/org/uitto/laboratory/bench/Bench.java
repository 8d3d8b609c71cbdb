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
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.CpuClock;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.Consistency;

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
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final LocalCluster cluster;
    private final Run run;
    private final byte[] payload;

    /**
     * Starts the nodes and waits until they agree on a leader.
     *
     * @param leases whether to enable lease reads; all other settings are the defaults
     */
    Bench(int payloadBytes, boolean leases) throws InterruptedException, TimeoutException {
        this.cluster = LocalCluster.create(
                SampleActor.LEDGER,
                new LocalCluster.Options(leases ? "uitto.raft.lease-reads = on" : "", nodeOptions()));
        this.run = new Run(cluster, System.err::println);
        this.payload = new byte[payloadBytes];
        ThreadLocalRandom.current().nextBytes(payload);
        run.startOrClose(SampleActor.LEDGER);
    }

    /** Returns the nodes' JVM options: this process's {@code -XX} options, so that all four processes are alike. */
    private static List<String> nodeOptions() {
        Stream<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:"));
        return Stream.concat(own, Stream.of(GcPauses.OPTION)).toList();
    }

    private ReplicaStatuses askReplicas() throws InterruptedException, ExecutionException {
        return ReplicaStatuses.ask(run.client(), cluster, SampleActor.LEDGER, STATUS_TIMEOUT)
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
        run(kind, inFlight, duration, new Latencies<>() {
            @Override
            public void onReply(long sentNanos, AppendLog.Total reply) {
                super.onReply(sentNanos, reply);
                coldStart.onReply();
            }
        });
        return coldStart.ratesWithin(duration);
    }

    private Measurement run(Kind kind, int inFlight, Duration duration, Latencies<AppendLog.Total> latencies)
            throws InterruptedException, ExecutionException, TimeoutException {
        LoadGenerator load = load(kind, latencies);
        Duration serverCpuBefore = cluster.cpuTime();
        Duration clientCpuBefore = CpuClock.now();
        Duration gcBefore = GcPauses.of(cluster);
        long diskWritesBefore = askReplicas().diskWrites();
        Latencies.Phase phase = latencies.during(() -> {
            load.start(inFlight);
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            // On a busy machine the first reply may come late, and a measurement needs at least one.
            while (latencies.acknowledged() + latencies.failed() == 0) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        });
        Duration serverCpu = cluster.cpuTime().minus(serverCpuBefore);
        Duration clientCpu = CpuClock.now().minus(clientCpuBefore);
        Duration gcPauses = GcPauses.of(cluster).minus(gcBefore);
        long diskWrites = askReplicas().diskWrites() - diskWritesBefore;
        Run.join(load.stop());
        return new Measurement(
                kind,
                inFlight,
                kind == Kind.WRITE || kind == Kind.STREAM ? payload.length : 0,
                phase.lasted(),
                phase.latencyNanos(),
                serverCpu,
                clientCpu,
                gcPauses,
                diskWrites,
                latencies.failed());
    }

    /** Returns a directory on the disk that holds the nodes' logs. */
    Path folder() {
        return cluster.dataOf(cluster.nodes().getFirst());
    }

    private LoadGenerator load(Kind kind, ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener)
            throws InterruptedException, ExecutionException, TimeoutException {
        ActorRef<AppendLog.Command> ledger = Raft.get(run.client()).ref(AppendLog.Command.class, AppendLog.NAME);
        return switch (kind) {
            case WRITE -> closedLoop(listener, () -> ask(ledger, replyTo -> new AppendLog.Append(payload, replyTo)));
            case STREAM -> new StreamLoad(run.client(), ledger, payload, listener);
            case READ -> closedLoop(listener, () -> ask(ledger, AppendLog.Count::new));
            case READ_BY_ANY -> closedLoop(listener, () -> read(Consistency.linearizable()));
            case READ_BY_LEASE -> closedLoop(listener, () -> read(Consistency.lease()));
            case READ_LOCAL -> closedLoop(listener, () -> read(Consistency.local()));
            case PING -> pingLoad(listener);
        };
    }

    private LoadGenerator pingLoad(ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener)
            throws InterruptedException, ExecutionException, TimeoutException {
        String address = cluster.contact(run.awaitLeader(SampleActor.LEDGER));
        org.apache.pekko.actor.ActorSystem classic = Adapter.toClassic(run.client());
        ActorSelection selection =
                classic.actorSelection("pekko://" + run.client().name() + "@" + address + "/user");
        org.apache.pekko.actor.ActorRef guardian =
                selection.resolveOne(REPLY_TIMEOUT).toCompletableFuture().get();
        AppendLog.Total nothing = new AppendLog.Total(0, 0);
        return closedLoop(
                listener,
                () -> Patterns.ask(guardian, new Identify(""), REPLY_TIMEOUT).thenApply(_ -> nothing));
    }

    private LoadGenerator closedLoop(
            ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener,
            Supplier<CompletionStage<AppendLog.Total>> request) {
        return new ClosedLoopLoadGenerator<AppendLog.Command, AppendLog.Total>(run.client(), request, listener);
    }

    private CompletionStage<AppendLog.Total> ask(
            ActorRef<AppendLog.Command> ledger, Function<ActorRef<AppendLog.Total>, AppendLog.Command> command) {
        return AskPattern.ask(
                ledger, command::apply, REPLY_TIMEOUT, run.client().scheduler());
    }

    private CompletionStage<AppendLog.Total> read(Consistency consistency) {
        return Raft.get(run.client()).read(AppendLog.NAME, consistency, AppendLog.Count::new, REPLY_TIMEOUT);
    }

    @Override
    public void close() {
        run.close();
    }
}
