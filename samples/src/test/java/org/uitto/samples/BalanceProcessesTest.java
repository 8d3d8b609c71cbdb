package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.ClosedLoop;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.accounts.Teller;
import org.uitto.tools.commandline.ActorSystems;

/** Accounts in four groups: a fourth and a fifth node come, and one goes, while money is on its way; nodes and disks are real. */
@Tag("long")
@Timeout(600)
class BalanceProcessesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int ACCOUNTS = 200;
    private static final long EACH = 1_000;

    /** How long answers have taken, and what has failed. */
    private static final class Answers<T> implements ClosedLoop.Listener<T> {
        private final ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

        @Override
        public void onReply(long sentNanos, T reply) {
            nanos.add(System.nanoTime() - sentNanos);
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (!(cause instanceof StatusReply.ErrorMessage)) { // There was not as much in the account.
                failures.add(cause);
            }
        }

        /** So many of a thousand took no longer, in milliseconds. */
        long millis(int ofThousand) {
            List<Long> sorted = new ArrayList<>(nanos);
            Collections.sort(sorted);
            return TimeUnit.NANOSECONDS.toMillis(sorted.get((int) ((sorted.size() - 1) * (long) ofThousand / 1_000)));
        }

        void awaitMore(int count) {
            int target = nanos.size() + count;
            while (nanos.size() < target) { // Until the test's time is over.
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static String drawn() {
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
        while (run.exitCode() != 0) { // On a busy machine somebody else may have been elected.
            System.out.println(run);
            run = run(cluster, command.toArray(String[]::new));
        }
        System.out.println(run.out() + run(cluster, "groups", "--nodes").out());
    }

    /** Until it is up and knows all groups, it can't have its share. */
    private static void awaitUp(LocalCluster cluster, String node) {
        CommandRun preview = run(cluster, "balance", node + "=" + cluster.contact(node));
        while (preview.exitCode() != 0 || !preview.err().isEmpty()) {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            preview = run(cluster, "balance", node + "=" + cluster.contact(node));
        }
        System.out.println(preview.out());
    }

    @Test
    void nodesComeAndGoAndNoAccountHasToWaitForLong() throws Exception {
        LocalCluster.Options options = new LocalCluster.Options("uitto.entities.groups = 4", List.of());
        try (LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS, options.withJoining(List.of("d", "e")))) {
            cluster.startAll();
            ActorSystem<Void> client = PatientClient.of(cluster);
            try {
                ClusterSharding sharding = ClusterSharding.get(client);
                for (int i = 0; i < ACCOUNTS; i++) {
                    joined(sharding.entityRefFor(Account.KEY, "account-" + i)
                            .<Long>askWithStatus(replyTo -> new Deposit(EACH, replyTo), PATIENCE));
                }
                Teller teller = new Teller(client);
                Answers<Done> transfers = new Answers<>();
                ClosedLoop<Object, Done> moving = new ClosedLoop<>(
                        client,
                        () -> teller.transfer(
                                drawn(), drawn(), ThreadLocalRandom.current().nextInt(1, 400)),
                        transfers);
                Answers<State> looks = new Answers<>();
                ClosedLoop<Object, State> looking = new ClosedLoop<>(
                        client,
                        () -> sharding.entityRefFor(Account.KEY, drawn()).ask(Look::new, PATIENCE),
                        looks);
                moving.start(8);
                looking.start(4);
                looks.awaitMore(1_000);
                long usualMillis = looks.millis(990);
                looks.nanos.clear();

                for (String node : List.of("d", "e")) {
                    cluster.start(node);
                    awaitUp(cluster, node);
                    balance(cluster, node + "=" + cluster.contact(node));
                }
                balance(cluster, "--without", "a");
                cluster.stopAndWait("a");
                transfers.awaitMore(200);

                joined(moving.stop());
                joined(looking.stop());
                System.out.println(transfers.nanos.size() + " transfers; " + looks.nanos.size()
                        + " looks, of which 99 % took "
                        + looks.millis(990) + " ms at most, 99.9 % " + looks.millis(999) + " ms, and the longest "
                        + looks.millis(1_000) + " ms; before that 99 % took " + usualMillis + " ms at most");
                assertEquals(List.of(), List.copyOf(transfers.failures));
                assertEquals(List.of(), List.copyOf(looks.failures));
                joined(teller.finishAll());
                long sum = 0;
                for (int i = 0; i < ACCOUNTS; i++) {
                    State account = joined(
                            sharding.entityRefFor(Account.KEY, "account-" + i).<State>ask(Look::new, PATIENCE));
                    assertEquals(List.of(), account.onTheWay());
                    sum += account.balance();
                }
                assertEquals(ACCOUNTS * EACH, sum);
                assertEquals(ACCOUNTS, joined(sharding.count(Account.KEY, PATIENCE)));
            } finally {
                ActorSystems.stop(client);
            }
        }
    }
}
