package org.uitto.laboratory.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntitySplitting;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;

/**
 * Benchmarks many entities against one replicated actor on the same nodes: writes to random and to active entities,
 * memory use, restart time and failover time. Given a {@link Store}, it measures that store instead of the single actor, and a split.
 */
final class EntitiesBench implements Benchmark {
    /** The values of {@code uitto.entities.store}. */
    enum Store {
        HEAP,
        DISK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Duration REPLY_TIMEOUT = EntityWorkload.REPLY_TIMEOUT;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration COPY_TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int IN_FLIGHT = 256;
    private static final int FEW_IN_FLIGHT = 16;
    private static final int WARM = 1_000;
    private static final int HOT = 10_000;
    private static final int ROUNDS = 5;
    private static final int KILLS = 3;

    /** Balances the leaders quickly, before the measurement starts. */
    private static final String SETTINGS = """
            uitto.entities { groups = %s, store = %s }
            uitto.events.keep = log
            uitto.leaders { check-interval = 1 s, settle-after = 1 s }
            """;

    private final int count;
    private final Optional<Store> store;
    private final LocalCluster cluster;
    private final Run run;
    private final EntityWorkload entities;

    /** The groups that must be ready before the measurement starts. */
    private final List<String> groups = new ArrayList<>(List.of(AppendLog.NAME, TextEntity.KEY.group()));

    /**
     * Starts only the client.
     *
     * @param groupCount the number of groups over which the entities are spread
     * @param progress receives a line before each phase, because the phases take minutes
     */
    EntitiesBench(int count, int groupCount, Optional<Store> store, Consumer<String> progress) {
        this.count = count;
        this.store = store;
        List<String> javaOptions = new ArrayList<>(javaOptions(count));
        if (store.equals(Optional.of(Store.DISK))) {
            javaOptions.add("-Xmx1g");
        }
        this.cluster = LocalCluster.create(
                List.of(SampleActor.LEDGER, SampleActor.LEAVES),
                new LocalCluster.Options(SETTINGS.formatted(groupCount, store.orElse(Store.HEAP)), javaOptions));
        this.run = new Run(cluster, progress);
        this.entities = new EntityWorkload(run.client(), cluster);
    }

    /**
     * Returns the JVM options of a node with {@code count} entities. Of {@code config/small-machine.options} only huge pages are
     * used; the rest targets fast startup and short pauses.
     */
    static List<String> javaOptions(int count) {
        return List.of(
                EntityWorkload.heapOption(count),
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                GcPauses.OPTION);
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        cluster.startAll();
        awaitReady(cluster.nodes().getFirst());
        ClusterSharding.get(run.client()).groups(TextEntity.KEY, REPLY_TIMEOUT).toCompletableFuture().get().stream()
                .skip(1)
                .forEach(group -> groups.add(group.name()));
        for (String node : cluster.nodes()) {
            awaitReady(node);
        }

        return store.isPresent() ? measureStore(warmup, measuring) : measureBesideOneActor(warmup, measuring);
    }

    private Map<String, Object> measureStore(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("store", store.orElseThrow().toString());
        MembershipChange shrink = MembershipChange.NONE;
        MembershipChange grow = MembershipChange.NONE;
        for (String other : cluster.nodes().subList(1, cluster.nodes().size())) {
            shrink = shrink.removing(new NodeId(other));
            grow = grow.adding(new NodeId(other), Member.at(cluster.contact(other)));
        }
        changeMembers(shrink);
        run.resetClock();
        entities.load(count, run::log);
        figures.put("load_on_one_node_s", run.seconds());
        run.log("Copying the entities to the other nodes");
        run.resetClock();
        changeMembers(grow);
        for (String member : cluster.nodes()) {
            awaitReady(member);
        }
        figures.put("copy_to_two_nodes_s", run.seconds());
        figures.put("entities", requireAllEntities());
        run.log("Warming up and measuring, after " + figures);
        interleave(writesAmong(HOT), writesAmong(count), IN_FLIGHT, warmup);
        LatencyPair busy = interleave(writesAmong(HOT), writesAmong(count), IN_FLIGHT, measuring);
        figures.put("writes_per_second", perSecond(busy.other(), measuring));
        figures.put("p99_us", busy.other().getValueAtPercentile(99) / 1000);
        figures.put("hot_writes_per_second", perSecond(busy.one(), measuring));
        figures.put("hot_p99_us", busy.one().getValueAtPercentile(99) / 1000);
        NodeFootprint.peakResidentMebibytes(cluster).ifPresent(peak -> figures.put("process_peak_mib", peak));
        figures.put("heap_mib", heapMebibytes());
        String node = cluster.nodes().getFirst();
        figures.put("disk_mib", NodeFootprint.diskMebibytes(cluster.dataOf(node)));
        run.log("Restarting and killing leaders, after " + figures);
        figures.put("restart_s", restartSeconds(node));
        figures.put("failover_ms", failoverMillis(writesAmong(count)));
        run.log("Splitting, after " + figures);
        Histogram duringSplit = run(writesAmong(count), IN_FLIGHT, () -> {
            TimeUnit.SECONDS.sleep(1);
            run.resetClock();
            EntitySplitting.of(run.client())
                    .split(TextEntity.KEY, TextEntity.KEY.group(), READY_TIMEOUT)
                    .toCompletableFuture()
                    .get();
            figures.put("split_s", run.seconds());
            TimeUnit.SECONDS.sleep(4);
        });
        figures.put("split_pause_ms", TimeUnit.NANOSECONDS.toMillis(duringSplit.getMaxValue()));
        requireAllEntities();
        return figures;
    }

    /** Applies {@code change} to each group of the entities. */
    private void changeMembers(MembershipChange change) throws InterruptedException, ExecutionException {
        for (String group : groups.subList(1, groups.size())) {
            MembershipOutcome outcome = Raft.get(run.client())
                    .operations()
                    .changeMembers(group, change, COPY_TIMEOUT)
                    .toCompletableFuture()
                    .get();
            if (outcome.result() != MembershipOutcome.Result.DONE) {
                throw new IllegalStateException(
                        "Cannot change the members of " + group + ": " + outcome + "\n" + cluster.lastOutput());
            }
        }
    }

    private Supplier<CompletionStage<Long>> writesAmong(int entityCount) {
        return () -> entities.write(ThreadLocalRandom.current().nextInt(Math.min(count, entityCount)));
    }

    private int requireAllEntities() throws InterruptedException, ExecutionException, TimeoutException {
        int found = Run.join(ClusterSharding.get(run.client()).count(TextEntity.KEY, REPLY_TIMEOUT));
        if (found != count) {
            throw new IllegalStateException("Found " + found + " of " + count + " entities\n" + cluster.lastOutput());
        }
        return found;
    }

    private Map<String, Object> measureBesideOneActor(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        LedgerWrites oneActor = new LedgerWrites(run.client(), REPLY_TIMEOUT);
        Supplier<CompletionStage<Long>> anyEntity = writesAmong(count);
        run.print("Creating " + count + " entities");
        entities.fillTo(count);
        run.print("Warming up and measuring for about "
                + warmup.plus(measuring)
                        .plus(measuring.dividedBy(3))
                        .multipliedBy(2)
                        .toSeconds() + " s");
        interleave(oneActor, anyEntity, IN_FLIGHT, warmup);
        LatencyPair busy = interleave(oneActor, anyEntity, IN_FLIGHT, measuring);
        run.print("Writes/s: " + perSecond(busy.other(), measuring) + " to entities, "
                + perSecond(busy.one(), measuring) + " to one actor");
        LatencyPair calm = interleave(writesAmong(WARM), anyEntity, FEW_IN_FLIGHT, measuring.dividedBy(3));

        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("entities", requireAllEntities());
        figures.put("entity_groups", groups.size() - 1);
        figures.put("writes_per_second", perSecond(busy.other(), measuring));
        figures.put("one_group_writes_per_second", perSecond(busy.one(), measuring));
        figures.put("p50_us", busy.other().getValueAtPercentile(50) / 1000);
        figures.put("p99_us", busy.other().getValueAtPercentile(99) / 1000);
        figures.put("heap_mib", heapMebibytes());
        figures.put("warm_p99_us", calm.one().getValueAtPercentile(99) / 1000);
        figures.put("at_rest_p99_us", calm.other().getValueAtPercentile(99) / 1000);
        run.print("Killing and restarting a node " + (KILLS + 1) + " times");
        figures.put("restart_s", restartSeconds(cluster.nodes().getFirst()));
        figures.put("failover_ms", failoverMillis(anyEntity));
        return figures;
    }

    private static long perSecond(Histogram latencies, Duration elapsed) {
        return Math.round(latencies.getTotalCount() / (elapsed.toNanos() / 1e9));
    }

    /** The latencies of two workloads. */
    private record LatencyPair(Histogram one, Histogram other) {}

    /**
     * Runs each workload for a total of {@code duration}, interleaved, so that background load and JIT compilation
     * affect both equally.
     */
    private <One, Other> LatencyPair interleave(
            Supplier<CompletionStage<One>> one, Supplier<CompletionStage<Other>> other, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        LatencyPair both = new LatencyPair(new Histogram(3), new Histogram(3));
        for (int round = 0; round < ROUNDS; round++) {
            both.one().add(run(one, inFlight, Latencies.lasting(duration.dividedBy(ROUNDS))));
            both.other().add(run(other, inFlight, Latencies.lasting(duration.dividedBy(ROUNDS))));
        }
        return both;
    }

    /** Runs a workload during {@code action}, and returns its latencies in nanoseconds. */
    private <Reply> Histogram run(Supplier<CompletionStage<Reply>> request, int inFlight, Latencies.Action action)
            throws InterruptedException, ExecutionException, TimeoutException {
        Latencies<Reply> latencies = new Latencies<>();
        Latencies.Phase phase = latencies.measure(run.client(), request, inFlight, action);
        latencies.requireNoFailure();
        return phase.latencyNanos();
    }

    /** Returns the largest heap use of any node after a full GC. */
    private int heapMebibytes() throws IOException, InterruptedException {
        int max = 0;
        for (String node : cluster.nodes()) {
            max = Math.max(max, NodeFootprint.heapMebibytes(cluster, node));
        }
        return max;
    }

    /** Kills a node and measures the time until it has recovered all entities. */
    private double restartSeconds(String node) throws InterruptedException, TimeoutException {
        cluster.kill(node);
        run.resetClock();
        cluster.start(node);
        awaitReady(node);
        return run.seconds();
    }

    /** Returns the maximum command latency while the leader of the first entity group is killed under load. */
    private long failoverMillis(Supplier<CompletionStage<Long>> request)
            throws InterruptedException, ExecutionException, TimeoutException {
        long longestNanos = 0;
        for (int i = 0; i < KILLS; i++) {
            String leader = leader();
            Histogram latencies = run(request, IN_FLIGHT, () -> {
                TimeUnit.SECONDS.sleep(1);
                cluster.kill(leader);
                TimeUnit.SECONDS.sleep(4);
            });
            longestNanos = Math.max(longestNanos, latencies.getMaxValue());
            cluster.start(leader);
            awaitReady(leader);
        }
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    private String leader() throws InterruptedException, TimeoutException {
        List<String> leaders = new ArrayList<>();
        run.statuses().await(cluster.nodes().getFirst(), POLL_INTERVAL, READY_TIMEOUT, node -> {
            replicaOf(TextEntity.KEY.group(), node)
                    .flatMap(replica -> replica.group().leader())
                    .ifPresent(leader -> leaders.add(leader.value()));
            return !leaders.isEmpty();
        });
        return leaders.getFirst();
    }

    private void awaitReady(String node) throws InterruptedException, TimeoutException {
        run.statuses()
                .await(
                        node,
                        POLL_INTERVAL,
                        READY_TIMEOUT,
                        status -> groups.stream()
                                .allMatch(group -> replicaOf(group, status)
                                        .filter(EntitiesBench::isReady)
                                        .isPresent()));
    }

    /** Uses the node's status, because a single-group query would compute a checksum of all entities each time. */
    private static Optional<ReplicaStatus> replicaOf(String group, NodeStatus node) {
        return node.groups().stream()
                .filter(replica -> replica.group().group().value().equals(group))
                .findAny();
    }

    private static boolean isReady(ReplicaStatus replica) {
        return replica.group().leader().isPresent()
                && replica.appliedIndex() > 0
                && replica.appliedIndex() == replica.group().log().last().index();
    }

    @Override
    public void close() {
        run.close();
    }
}
