package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.ReplicaStatus;

/** Measures the cost of many groups on three nodes: when idle, when a node restarts, and under load. */
final class GroupsBench implements Benchmark {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** The settling time per group after startup, mainly for JIT compilation; it is capped at 100 groups. */
    private static final Duration SETTLING = Duration.ofMillis(750);

    private static final int MAX_SETTLING_GROUPS = 100;

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
    /** Disables the cluster page, which would poll the status of every group. */
    private static final String SETTINGS = """
            uitto-web.addresses = null
            uitto-web.addresses {}
            uitto-ledgers.count =\s""";

    private static final int ACTIVE = 100;
    private static final int IN_FLIGHT = 256;
    private static final int IN_FLIGHT_EACH = 64;

    private final int count;
    private final LocalCluster cluster;
    private final Run run;

    /** Starts only the client. */
    GroupsBench(int count) {
        this.count = count;
        this.cluster = LocalCluster.create(SampleActor.LEDGERS, new LocalCluster.Options(SETTINGS + count, List.of()));
        this.run = new Run(cluster, System.err::println);
        // Before the start of the nodes is timed. Until their code is compiled, a reply can take longer than the
        // default limit.
        run.startClient("uitto.proxy.give-up-after = " + REPLY_TIMEOUT.toSeconds() + " s");
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("groups", count);
        run.resetClock();
        start();
        figures.put("all_have_leaders_after_s", run.seconds());
        for (String node : cluster.nodes()) {
            awaitAll(node, replica -> replica.group().quiescent());
        }
        figures.put("all_are_quiescent_after_s", run.seconds());
        TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos() * Math.min(count, MAX_SETTLING_GROUPS));
        figures.put("idle_cpu_percent_of_a_core_per_node", idlePercent(duration));
        String node = cluster.nodes().getLast();
        cluster.stopAndWait(node);
        run.resetClock();
        cluster.start(node);
        awaitAll(node, GroupsBench::hasLeader);
        figures.put("restart_of_a_node_s", run.seconds());
        int active = Math.min(ACTIVE, count);

        perSecond(1, IN_FLIGHT, duration); // To warm up.
        perSecond(active, IN_FLIGHT, duration);
        figures.put("in_flight", IN_FLIGHT);
        figures.put("writes_per_second_over_1", perSecond(1, IN_FLIGHT, duration));
        figures.put("writes_per_second_over_" + active, perSecond(active, IN_FLIGHT, duration));
        figures.put("in_flight_each", IN_FLIGHT_EACH);
        figures.put("writes_per_second_over_1_each", perSecond(1, IN_FLIGHT_EACH, duration));
        figures.put("writes_per_second_over_" + active + "_each", perSecond(active, active * IN_FLIGHT_EACH, duration));
        return figures;
    }

    /** Starts the nodes, and waits until all groups have a leader. */
    void start() throws InterruptedException, TimeoutException {
        cluster.startAll();
        for (String node : cluster.nodes()) {
            awaitAll(node, GroupsBench::hasLeader);
        }
    }

    /**
     * Waits until all groups of {@code node} satisfy {@code condition}. Polls only the last group at first, because
     * reporting on 1,000 groups slows down a starting node.
     */
    private void awaitAll(String node, Predicate<ReplicaStatus> condition)
            throws InterruptedException, TimeoutException {
        run.statuses().await(node, AppendLog.NAME + "-" + (count - 1), POLL_INTERVAL, READY_TIMEOUT, condition);
        run.statuses().await(node, POLL_INTERVAL, READY_TIMEOUT, status -> areAll(status, condition));
    }

    private boolean areAll(NodeStatus status, Predicate<ReplicaStatus> condition) {
        return status.groups().size() == count && status.groups().stream().allMatch(condition);
    }

    /** Returns whether the replica knows a leader and has applied all committed entries. */
    private static boolean hasLeader(ReplicaStatus replica) {
        return replica.group().leader().isPresent()
                && replica.appliedIndex() == replica.group().log().commitIndex();
    }

    private double idlePercent(Duration duration) throws InterruptedException {
        Duration before = cluster.cpuTime();
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        double perNode = (double) cluster.cpuTime().minus(before).toNanos()
                / cluster.nodes().size();
        return Math.round(perNode / duration.toNanos() * 1000) / 10.0;
    }

    /**
     * Returns the total write throughput of {@code active} groups, used round-robin, with {@code inFlight} writes in
     * flight overall.
     */
    long perSecond(int active, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<ActorRef<AppendLog.Command>> ledgers = IntStream.range(0, active)
                .mapToObj(i -> Raft.get(run.client()).ref(AppendLog.Command.class, AppendLog.NAME + "-" + i))
                .toList();
        Latencies<AppendLog.Total> latencies = new Latencies<>();
        LedgerWrites writes = new LedgerWrites(run.client(), ledgers, REPLY_TIMEOUT);
        Latencies.Phase phase = latencies.measure(run.client(), writes, inFlight, Latencies.lasting(duration));
        latencies.requireNoFailure();
        return phase.perSecond();
    }

    @Override
    public void close() {
        run.close();
    }
}
