package org.uitto.laboratory.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.ClosedLoop;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.tools.commandline.ActorSystems;

/**
 * What many entities do, beside one replicated actor on the same nodes: writes to any of them and to few, memory, the start of a node and the
 * loss of a leader.
 */
final class EntitiesBench implements AutoCloseable {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);
    private static final Duration READY_WITHIN = Duration.ofMinutes(2);
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final int IN_FLIGHT = 256;
    private static final int FILLING = 2048;
    private static final int FEW_IN_FLIGHT = 16;
    private static final int WARM = 1_000;
    private static final int TURNS = 5;
    private static final int KILLS = 3;
    private static final int PAYLOAD_BYTES = 100;
    private static final Pattern AFTER_GC = Pattern.compile("Pause Full .*->([0-9]+)M\\(");

    /** Of each node. Of {@code config/small-machine.options} the large pages only: the rest is for a quick start and short pauses. */
    static final List<String> JAVA_OPTIONS =
            List.of("-Xmx2g", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages", GcPauses.OPTION);

    /** Leaders are to be where they belong before anything is measured. */
    private static final String SETTINGS = """
            uitto.entities.groups = %s
            uitto.leaders { check-interval = 1 s, settle-after = 1 s }
            """;

    private final int count;
    private final byte[] payload = new byte[PAYLOAD_BYTES];
    private final LocalCluster cluster;
    private final ActorSystem<Void> client;
    private final NodeStatuses statuses;

    /** What is to be ready before anything is measured. */
    private final List<String> groups = new ArrayList<>(List.of(AppendLog.NAME, TextEntity.KEY.group()));

    /**
     * Starts nothing but the client yet.
     *
     * @param groupCount over how many groups they are spread
     */
    EntitiesBench(int count, int groupCount) {
        this.count = count;
        this.cluster = LocalCluster.create(
                List.of(SampleActor.LEDGER, SampleActor.LEAVES),
                new LocalCluster.Options(SETTINGS.formatted(groupCount), JAVA_OPTIONS));
        this.client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        this.statuses = new NodeStatuses(client, cluster);
        ThreadLocalRandom.current().nextBytes(payload);
    }

    /** All figures, by name. */
    Map<String, Object> measure(Duration warming, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        cluster.startAll();
        awaitReady(cluster.nodes().get(0));
        ClusterSharding.get(client).groups(TextEntity.KEY, ANSWER_WITHIN).toCompletableFuture().get().stream()
                .skip(1)
                .forEach(group -> groups.add(group.name()));
        for (String node : cluster.nodes()) {
            awaitReady(node);
        }
        AtomicInteger next = new AtomicInteger();
        Supplier<CompletionStage<Long>> anyLeaf =
                () -> write(ThreadLocalRandom.current().nextInt(count));
        Supplier<CompletionStage<Long>> warmLeaf =
                () -> write(ThreadLocalRandom.current().nextInt(Math.min(count, WARM)));
        Latencies<Long> filling = new Latencies<>();
        ClosedLoop<TextEntity.Write, Long> fill =
                new ClosedLoop<>(client, () -> write(next.getAndIncrement() % count), filling);
        fill.start(Math.min(FILLING, count), count);
        fill.drained().get(10, TimeUnit.MINUTES);
        requireNoFailure(filling);

        inTurns(this::append, anyLeaf, IN_FLIGHT, warming);
        Beside busy = inTurns(this::append, anyLeaf, IN_FLIGHT, measuring);
        Beside calm = inTurns(warmLeaf, anyLeaf, FEW_IN_FLIGHT, measuring.dividedBy(3));

        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put(
                "entities",
                ClusterSharding.get(client)
                        .count(TextEntity.KEY, ANSWER_WITHIN)
                        .toCompletableFuture()
                        .get());
        figures.put("entity_groups", groups.size() - 1);
        figures.put("writes_per_second", perSecond(busy.other(), measuring));
        figures.put("one_group_writes_per_second", perSecond(busy.one(), measuring));
        figures.put("p50_us", busy.other().getValueAtPercentile(50) / 1000);
        figures.put("p99_us", busy.other().getValueAtPercentile(99) / 1000);
        figures.put("heap_mib", heapMebibytes());
        figures.put("warm_p99_us", calm.one().getValueAtPercentile(99) / 1000);
        figures.put("at_rest_p99_us", calm.other().getValueAtPercentile(99) / 1000);
        figures.put("restart_s", restartSeconds(cluster.nodes().get(0)));
        figures.put("failover_ms", failoverMillis(anyLeaf));
        return figures;
    }

    private CompletionStage<Long> write(int leaf) {
        return ClusterSharding.get(client)
                .entityRefFor(TextEntity.KEY, "leaf-" + leaf)
                .ask(replyTo -> new TextEntity.Write(payload, replyTo), ANSWER_WITHIN);
    }

    private CompletionStage<AppendLog.Total> append() {
        ActorRef<AppendLog.Command> ledger = Raft.get(client).ref(AppendLog.Command.class, AppendLog.NAME);
        return AskPattern.ask(
                ledger, replyTo -> new AppendLog.Append(payload, replyTo), ANSWER_WITHIN, client.scheduler());
    }

    private static long perSecond(Histogram answers, Duration lasted) {
        return Math.round(answers.getTotalCount() / (lasted.toNanos() / 1e9));
    }

    /** How long the answers to two kinds of questions took. */
    private record Beside(Histogram one, Histogram other) {}

    /** Asks each for {@code duration} in all, in turns: so what else the machine does, and what the compilers learn, comes to both alike. */
    private <One, Other> Beside inTurns(
            Supplier<CompletionStage<One>> one, Supplier<CompletionStage<Other>> other, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        Beside both = new Beside(new Histogram(3), new Histogram(3));
        for (int turn = 0; turn < TURNS; turn++) {
            both.one().add(run(one, inFlight, duration.dividedBy(TURNS)));
            both.other().add(run(other, inFlight, duration.dividedBy(TURNS)));
        }
        return both;
    }

    /** How long each answer took, in nanoseconds. */
    private <Reply> Histogram run(Supplier<CompletionStage<Reply>> question, int inFlight, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        return run(question, inFlight, () -> TimeUnit.NANOSECONDS.sleep(duration.toNanos()));
    }

    /** What happens while commands are under way. */
    private interface Meanwhile {
        void run() throws InterruptedException;
    }

    private <Reply> Histogram run(Supplier<CompletionStage<Reply>> question, int inFlight, Meanwhile meanwhile)
            throws InterruptedException, ExecutionException, TimeoutException {
        Latencies<Reply> answers = new Latencies<>();
        ClosedLoop<Object, Reply> loop = new ClosedLoop<>(client, question, answers);
        loop.start(inFlight);
        meanwhile.run();
        answers.closed = true;
        loop.stop().get(ANSWER_WITHIN.toSeconds() * 2, TimeUnit.SECONDS);
        requireNoFailure(answers);
        return answers.nanos.getIntervalHistogram();
    }

    private static void requireNoFailure(Latencies<?> answers) {
        if (answers.errors.sum() > 0) {
            throw new IllegalStateException(answers.errors.sum() + " writes failed");
        }
    }

    /** The most that any node has left on its heap when all is collected. */
    private int heapMebibytes() throws IOException, InterruptedException {
        int most = 0;
        for (String node : cluster.nodes()) {
            Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
            new ProcessBuilder(jcmd.toString(), Long.toString(cluster.pid(node)), "GC.run")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            for (String line : Files.readAllLines(cluster.outputOf(node))) {
                Matcher after = AFTER_GC.matcher(line);
                most = after.find() ? Math.max(most, Integer.parseInt(after.group(1))) : most;
            }
        }
        return most;
    }

    /** How long it takes until a node that was killed has all entities again. */
    private double restartSeconds(String node) throws InterruptedException, TimeoutException {
        cluster.kill(node);
        long startNanos = System.nanoTime();
        cluster.start(node);
        awaitReady(node);
        return Math.round((System.nanoTime() - startNanos) / 1e8) / 10.0;
    }

    /** The longest that a command took while the node that led, or led the first of the groups, was killed under load. */
    private long failoverMillis(Supplier<CompletionStage<Long>> question)
            throws InterruptedException, ExecutionException, TimeoutException {
        long longestNanos = 0;
        for (int i = 0; i < KILLS; i++) {
            String leader = leader();
            Histogram answers = run(question, IN_FLIGHT, () -> {
                TimeUnit.SECONDS.sleep(1);
                cluster.kill(leader);
                TimeUnit.SECONDS.sleep(4);
            });
            longestNanos = Math.max(longestNanos, answers.getMaxValue());
            cluster.start(leader);
            awaitReady(leader);
        }
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    private String leader() throws InterruptedException, TimeoutException {
        List<String> leaders = new ArrayList<>();
        statuses.await(cluster.nodes().get(0), LOOK_EVERY, READY_WITHIN, node -> {
            replicaOf(TextEntity.KEY.group(), node)
                    .flatMap(replica -> replica.group().leader())
                    .ifPresent(leader -> leaders.add(leader.value()));
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    private void awaitReady(String node) throws InterruptedException, TimeoutException {
        statuses.await(
                node,
                LOOK_EVERY,
                READY_WITHIN,
                status -> groups.stream()
                        .allMatch(group -> replicaOf(group, status)
                                .filter(EntitiesBench::isReady)
                                .isPresent()));
    }

    /** Asked for by itself, a replica would make a checksum of all entities each time. */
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
        ActorSystems.stop(client);
        cluster.close();
    }
}
