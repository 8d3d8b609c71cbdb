package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Teller;
import org.uitto.tools.commandline.ActorSystems;

/** Rebalances accounts in four groups during transfers: two nodes join and one leaves. Uses real nodes and disks. */
@Tag("long")
@Timeout(600)
class BalanceProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ACCOUNTS = 200;
    private static final long EACH = 1_000;

    /** Records latencies and failures. */
    private static final class LatencyRecorder<T> implements ClosedLoopLoadGenerator.Listener<T> {
        private final ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

        @Override
        public void onReply(long sentNanos, T reply) {
            nanos.add(System.nanoTime() - sentNanos);
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (!(cause instanceof StatusReply.ErrorMessage)) { // An error reply means insufficient funds.
                failures.add(cause);
            }
        }

        /** Returns a latency quantile, given in thousandths, in milliseconds. */
        long millis(int ofThousand) {
            List<Long> sorted = new ArrayList<>(nanos);
            Collections.sort(sorted);
            return TimeUnit.NANOSECONDS.toMillis(sorted.get((int) ((sorted.size() - 1) * (long) ofThousand / 1_000)));
        }

        void awaitMore(int count) {
            int target = nanos.size() + count;
            await().until(() -> nanos.size() >= target);
        }
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static String randomAccount() {
        return "account-" + ThreadLocalRandom.current().nextInt(ACCOUNTS);
    }

    private static CommandRun run(LocalCluster cluster, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--config", cluster.clientConfig().toString()));
        return CommandRun.of(command.toArray(String[]::new));
    }

    private static void balance(LocalCluster cluster, String... arguments) {
        List<String> command = new ArrayList<>(List.of("balance", "--yes"));
        command.addAll(List.of(arguments));
        CommandRun run = run(cluster, command.toArray(String[]::new));
        while (run.exitCode() != 0) { // On a busy machine the leader may have changed.
            System.out.println(run);
            run = run(cluster, command.toArray(String[]::new));
        }
        System.out.println(run.out() + run(cluster, "groups", "--nodes").out());
    }

    /** Waits until the node is up and knows all groups. It cannot receive replicas before that. */
    private static void awaitUp(LocalCluster cluster, String node) {
        CommandRun preview = await().pollInterval(Duration.ofMillis(200))
                .until(
                        () -> run(cluster, "balance", node + "=" + cluster.contact(node)),
                        run -> run.exitCode() == 0 && run.err().isEmpty());
        System.out.println(preview.out());
    }

    @Test
    void accountsStayAvailableWhileNodesJoinAndLeave() throws Exception {
        LocalCluster.Options options = new LocalCluster.Options("uitto.entities.groups = 4", List.of());
        try (LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS, options.withJoining(List.of("d", "e")))) {
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster);
            try {
                ClusterSharding sharding = ClusterSharding.get(client);
                for (int i = 0; i < ACCOUNTS; i++) {
                    joined(sharding.entityRefFor(Account.KEY, "account-" + i)
                            .<Long>askWithStatus(replyTo -> new Deposit(EACH, replyTo), TIMEOUT));
                }
                Teller teller = new Teller(client);
                LatencyRecorder<Done> transfers = new LatencyRecorder<>();
                ClosedLoopLoadGenerator<Object, Done> moving = new ClosedLoopLoadGenerator<>(
                        client,
                        () -> teller.send(
                                randomAccount(),
                                randomAccount(),
                                ThreadLocalRandom.current().nextInt(1, 400)),
                        transfers);
                LatencyRecorder<State> reads = new LatencyRecorder<>();
                ClosedLoopLoadGenerator<Object, State> reading = new ClosedLoopLoadGenerator<>(
                        client,
                        () -> sharding.entityRefFor(Account.KEY, randomAccount())
                                .ask(Look::new, TIMEOUT),
                        reads);
                moving.start(8);
                reading.start(4);
                reads.awaitMore(1_000);
                long usualMillis = reads.millis(990);
                reads.nanos.clear();

                for (String node : List.of("d", "e")) {
                    cluster.start(node);
                    awaitUp(cluster, node);
                    balance(cluster, node + "=" + cluster.contact(node));
                }
                balance(cluster, "--without", "a");
                cluster.stopAndWait("a");
                transfers.awaitMore(200);

                joined(moving.stop());
                joined(reading.stop());
                System.out.println(transfers.nanos.size() + " transfers; " + reads.nanos.size() + " reads: p99 "
                        + reads.millis(990) + " ms, p99.9 " + reads.millis(999) + " ms, max " + reads.millis(1_000)
                        + " ms; p99 before rebalancing " + usualMillis + " ms");
                assertEquals(List.of(), List.copyOf(transfers.failures));
                assertEquals(List.of(), List.copyOf(reads.failures));
                joined(teller.finishAll());
                long sum = 0;
                for (int i = 0; i < ACCOUNTS; i++) {
                    State account = joined(
                            sharding.entityRefFor(Account.KEY, "account-" + i).<State>ask(Look::new, TIMEOUT));
                    assertEquals(List.of(), account.onTheWay());
                    sum += account.balance();
                }
                assertEquals(ACCOUNTS * EACH, sum);
                assertEquals(ACCOUNTS, joined(sharding.count(Account.KEY, TIMEOUT)));
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    private static void awaitNodes(LocalCluster cluster, Predicate<String> condition) {
        System.out.println(await().atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> run(cluster, "nodes").out(), condition));
    }

    /** No command moves a replica. The first three nodes share two zones. */
    @Test
    void aClusterGrowsRepairsItselfAndSurvivesTheLossOfAZone() throws Exception {
        LocalCluster.Options options = new LocalCluster.Options(
                "uitto { entities.groups = 4, auto-balance { enabled = on, repair-after = 30 s } }", List.of());
        try (LocalCluster cluster =
                LocalCluster.create(SampleActor.ACCOUNTS, options.withJoining(List.of("d", "e", "f")))) {
            List<String> nodes = List.of("a", "b", "c", "d", "e", "f");
            for (String node : nodes) {
                Files.writeString(
                        cluster.configOf(node),
                        "\nuitto.zone = z" + nodes.indexOf(node) / 2,
                        StandardOpenOption.APPEND);
            }
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster);
            try {
                ClusterSharding sharding = ClusterSharding.get(client);
                LatencyRecorder<Long> deposits = new LatencyRecorder<>();
                ClosedLoopLoadGenerator<Object, Long> load = new ClosedLoopLoadGenerator<>(
                        client,
                        () -> sharding.entityRefFor(Account.KEY, randomAccount())
                                .<Long>askWithStatus(replyTo -> new Deposit(1, replyTo), TIMEOUT),
                        deposits);
                load.start(2);
                deposits.awaitMore(100);
                assertTrue(run(cluster, "status").out().contains("if zone z0 fails"));

                nodes.forEach(cluster::start);
                awaitNodes(
                        cluster,
                        out -> out.contains("is idle")
                                && nodes.stream().skip(3).allMatch(node -> out.contains("add " + node)));
                cluster.kill("c");
                awaitNodes(cluster, out -> out.contains("is idle") && out.contains("Node c is forgotten"));
                CommandRun repaired = run(cluster, "status");
                assertEquals(0, repaired.exitCode(), repaired::toString);
                assertFalse(repaired.out().contains("if zone"), repaired::toString);
                cluster.kill("e");
                cluster.kill("f");
                awaitNodes(
                        cluster,
                        out -> out.contains("is idle")
                                && out.contains("Node e is forgotten")
                                && out.contains("Node f is forgotten"));
                deposits.awaitMore(200);
                joined(load.stop());

                long sum = 0;
                for (int i = 0; i < ACCOUNTS; i++) {
                    sum += joined(sharding.entityRefFor(Account.KEY, "account-" + i)
                                    .<State>ask(Look::new, TIMEOUT))
                            .balance();
                }
                System.out.println(sum + " deposits, the slowest in " + deposits.millis(1_000) + " ms");
                assertEquals(List.of(), List.copyOf(deposits.failures));
                assertEquals(deposits.nanos.size(), sum);
                await().until(() -> Files.readString(cluster.outputOf("a")).contains("has deleted its data of group"));
                StringBuilder logs = new StringBuilder();
                for (String node : nodes) {
                    logs.append(Files.readString(cluster.outputOf(node)));
                }
                assertTrue(logs.toString().contains("remove c, because node c has been silent"), logs::toString);
                assertEquals(0, run(cluster, "nodes", "pause").exitCode());
                awaitNodes(cluster, out -> out.contains("is paused"));
            } finally {
                ActorSystems.stop(client);
            }
        }
    }
}
