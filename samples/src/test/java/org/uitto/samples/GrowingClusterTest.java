package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Teller;
import org.uitto.tools.commandline.ActorSystems;

/**
 * Grows a cluster of processes from 3 nodes and 1 group to 9 nodes and 9 groups during transfers between accounts, and
 * prints how long the moved slices paused. {@code -Duitto.accounts} sets the number of accounts.
 */
@Tag("long")
@Timeout(900)
class GrowingClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ACCOUNTS = Integer.getInteger("uitto.accounts", 9_000);
    private static final long EACH = 1_000_000;
    private static final List<String> JOINING = List.of("d", "e", "f", "g", "h", "i");
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(10);

    /** Keeps a machine of two cores below saturation, where every round trip would take as long as the pause to be measured. */
    private static final Duration TRANSFER_PAUSE = Duration.ofMillis(40);

    /** The slices before this one stay in the first group. */
    private static final int FIRST_MOVED_SLICE = 114;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    private static EntityRef<Account.Command> account(ActorSystem<?> client, int number) {
        return ClusterSharding.get(client).entityRefFor(Account.KEY, idOf(number));
    }

    /** Scrambles the number, because a few thousand consecutive ones are spread unevenly over the slices. */
    private static String idOf(int number) {
        return "account-" + Long.toHexString(number * 0x9E3779B97F4A7C15L);
    }

    private static int anyAccount() {
        return ThreadLocalRandom.current().nextInt(ACCOUNTS);
    }

    private static CommandRun run(LocalCluster cluster, String command) {
        return CommandRun.ofOperator(Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of("--config", cluster.clientConfig().toString()))
                .toArray(String[]::new));
    }

    /** Retries while nodes are starting, or a leader changes on a busy machine. Bounded by the test's timeout. */
    private static CommandRun runUntilDone(LocalCluster cluster, String command) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + command);
        CommandRun run = run(cluster, command);
        while (run.exitCode() != 0) {
            System.out.println(run);
            run = run(cluster, command);
        }
        return run;
    }

    private <T> ClosedLoopLoadGenerator<Object, T> load(
            ActorSystem<?> client, Supplier<CompletionStage<T>> request, Consumer<T> onReply) {
        return new ClosedLoopLoadGenerator<>(client, request, new ClosedLoopLoadGenerator.Listener<>() {
            @Override
            public void onReply(long sentNanos, T reply) {
                onReply.accept(reply);
            }

            @Override
            public void onFailure(long sentNanos, Throwable failure) {
                failures.add(failure);
            }
        });
    }

    private <T> void askAll(ActorSystem<?> client, IntFunction<CompletionStage<T>> request, Consumer<T> onReply) {
        AtomicInteger next = new AtomicInteger();
        var load = load(client, () -> request.apply(next.getAndIncrement()), onReply);
        load.start(Math.min(4_000, ACCOUNTS), ACCOUNTS);
        load.drained().join();
    }

    /** Returns the latencies, in milliseconds, of writes to the slices that move, sent at a fixed rate during {@code action}. */
    private Histogram probe(ActorSystem<?> client, Runnable action) throws InterruptedException {
        Recorder millis = new Recorder(3);
        AtomicInteger inFlight = new AtomicInteger();
        Thread sender = new Thread(() -> {
            for (long dueNanos = System.nanoTime(); !Thread.currentThread().isInterrupted(); ) {
                int number = anyAccount();
                if (Account.KEY.sliceOf(idOf(number)) >= FIRST_MOVED_SLICE) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                    long sentNanos = Math.min(dueNanos, System.nanoTime());
                    dueNanos += PROBE_INTERVAL.toNanos();
                    inFlight.incrementAndGet();
                    deposit(client, number, 0).whenComplete((_, failure) -> {
                        millis.recordValue(
                                Duration.ofNanos(System.nanoTime() - sentNanos).toMillis());
                        if (failure != null) {
                            failures.add(failure);
                        }
                        inFlight.decrementAndGet();
                    });
                }
            }
        });
        sender.start();
        try {
            action.run();
        } finally {
            sender.interrupt();
            sender.join();
        }
        await().until(() -> inFlight.get() <= 0);
        return millis.getIntervalHistogram();
    }

    private static CompletionStage<Long> deposit(ActorSystem<?> client, int number, long amount) {
        return account(client, number).askWithStatus(replyTo -> new Account.Deposit(amount, replyTo), TIMEOUT);
    }

    private static void print(String period, Histogram millis) {
        System.out.println(period + ": " + millis.getTotalCount() + " writes, p50 " + millis.getValueAtPercentile(50)
                + " ms, p99 " + millis.getValueAtPercentile(99) + " ms, maximum " + millis.getMaxValue() + " ms");
    }

    @Test
    void threeNodesWithOneGroupBecomeNineNodesWithNineGroups() throws Exception {
        var options = new LocalCluster.Options("", List.of("-Xms1g", "-Xmx2g", "-Xmn64m")).withJoining(JOINING);
        try (LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS, options)) {
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster);
            try {
                grow(cluster, client);
            } catch (AssertionError e) {
                throw new AssertionError(cluster.lastOutput(), e);
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    private void grow(LocalCluster cluster, ActorSystem<?> client) throws Exception {
        askAll(client, number -> deposit(client, number, EACH), _ -> {});

        long heapBefore = liveMebibytes(cluster, "a");
        Teller teller = new Teller(client);
        LongAdder transferCount = new LongAdder();
        var transfers = load(
                client,
                () -> Patterns.after(
                        TRANSFER_PAUSE,
                        client,
                        () -> teller.transfer(idOf(anyAccount()), idOf(anyAccount()), 1 + anyAccount() % 10)),
                _ -> transferCount.increment());
        transfers.start(2);
        runUntilDone(cluster, "split Account --into 9");
        print(
                "Before",
                probe(client, () -> LockSupport.parkNanos(Duration.ofSeconds(3).toNanos())));

        print("Split", probe(client, () -> {
            CommandRun split = run(cluster, "split Account --into 9 --yes");
            assertEquals(0, split.exitCode(), split::toString);
        }));
        StringBuilder balance = new StringBuilder("balance --yes");
        JOINING.forEach(cluster::start);
        for (String node : JOINING) {
            await().pollInterval(Duration.ofMillis(200)).until(() -> groupCount(cluster, client, node) >= 9);
            balance.append(' ').append(node).append('=').append(cluster.contact(node));
        }
        runUntilDone(cluster, balance.toString());
        transfers.stop().join();

        LongAdder sum = new LongAdder();
        askAll(
                client,
                number -> account(client, number).ask(Account.Look::new, TIMEOUT),
                state -> sum.add(state.balance()));
        assertEquals(List.of(), List.copyOf(failures));
        assertEquals(ACCOUNTS * EACH, sum.sum());
        Map<String, Integer> held = entitiesByNode(cluster);
        assertEquals(9, held.size());
        held.values().forEach(count -> assertEquals(ACCOUNTS / 3.0, count, ACCOUNTS * 0.05, held::toString));
        for (String node : held.keySet()) {
            // A removed replica frees its state after a moment.
            waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .alias(node + " has a state only for its three groups")
                    .until(() -> groupsWithState(cluster, client, node) == 3);
        }
        assertTrue(transferCount.sum() > 0);
        System.out.println(transferCount + " transfers; entities by node " + held + "; live heap of node a "
                + heapBefore + " MiB before, " + liveMebibytes(cluster, "a") + " MiB after");
    }

    private static int groupCount(LocalCluster cluster, ActorSystem<?> client, String node) {
        return Raft.get(client)
                .operations()
                .groups(cluster.contact(node), Duration.ofMillis(500))
                .handle((groups, _) -> groups == null ? 0 : groups.size())
                .toCompletableFuture()
                .join();
    }

    /** Returns 0 if the node does not reply. A replica that is restarting is not counted. */
    private static long groupsWithState(LocalCluster cluster, ActorSystem<?> client, String node) {
        return Raft.get(client)
                .operations()
                .statuses(cluster.contact(node), Duration.ofSeconds(2))
                .thenApply(status -> status.groups().stream()
                        .filter(replica -> replica.appliedIndex() > 0)
                        .count())
                .exceptionally(_ -> 0L)
                .toCompletableFuture()
                .join();
    }

    private static Map<String, Integer> entitiesByNode(LocalCluster cluster) throws IOException {
        List<JsonNode> groups = new ArrayList<>();
        for (String line :
                runUntilDone(cluster, "split Account --json").out().lines().toList()) {
            groups.add(new ObjectMapper().readTree(line));
        }
        assertEquals(9, groups.size());
        Map<String, Integer> held = new TreeMap<>();
        groups.forEach(group -> group.get("voters")
                .forEach(node -> held.merge(node.asText(), group.get("entities").asInt(), Integer::sum)));
        return held;
    }

    /** Returns the size of a node's reachable objects, from the last line of a class histogram. */
    private static long liveMebibytes(LocalCluster cluster, String node) throws IOException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process histogram =
                new ProcessBuilder(jcmd.toString(), Long.toString(cluster.pid(node)), "GC.class_histogram").start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) >> 20;
    }
}
