package org.uitto.samples.deployment;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.balance.NodesStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.samples.accounts.Account;

/**
 * A plain application that is a client of a cluster. It deposits until it receives input, and then prints the totals. In the meantime it
 * prints the nodes, each with its zone and whether it has replicas. A failed command ends it with an exception.
 */
final class DepositLoad {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final int ACCOUNTS = 16;

    private DepositLoad() {}

    public static void main(String[] arguments) {
        try {
            run(ActorSystem.create(Behaviors.empty(), "client"));
            Runtime.getRuntime().halt(0);
        } catch (IOException | InterruptedException | RuntimeException e) {
            e.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(ActorSystem<Void> system) throws IOException, InterruptedException {
        ClusterSharding sharding = ClusterSharding.get(system);
        Operations operations = Raft.get(system).operations();
        system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO, Duration.ofSeconds(2), () -> printNodes(operations), system.executionContext());
        long rounds = 0;
        long slowestNanos = 0;
        for (; System.in.available() == 0; rounds++) {
            long startNanos = System.nanoTime();
            CompletableFuture.allOf(IntStream.range(0, ACCOUNTS)
                            .mapToObj(i -> sharding.entityRefFor(Account.KEY, "account-" + i)
                                    .<Long>askWithStatus(replyTo -> new Account.Deposit(1, replyTo), TIMEOUT)
                                    .toCompletableFuture())
                            .toArray(CompletableFuture[]::new))
                    .join();
            slowestNanos = rounds == 0 ? 0 : Math.max(slowestNanos, System.nanoTime() - startNanos);
            if (rounds == 0) {
                System.out.println("Depositing.");
            }
            Thread.sleep(100);
        }
        long sum = IntStream.range(0, ACCOUNTS)
                .mapToLong(i -> join(sharding.entityRefFor(Account.KEY, "account-" + i)
                                .<Account.State>ask(Account.Look::new, TIMEOUT))
                        .balance())
                .sum();
        System.out.println(
                "Deposited " + rounds * ACCOUNTS + ", found " + sum + ", slowest " + slowestNanos / 1_000_000 + " ms");
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static void printNodes(Operations operations) {
        var _ = operations
                .nodes()
                .status(STATUS_TIMEOUT)
                .thenAccept(status -> status.ifPresent(known -> known.nodes().stream()
                        .map(node -> describe(operations, node))
                        .reduce((one, other) -> one.thenCombine(other, (first, second) -> first + ", " + second))
                        .ifPresent(all -> all.thenAccept(text -> System.out.println("Nodes: " + text)))));
    }

    private static CompletionStage<String> describe(Operations operations, NodesStatus.Node node) {
        return operations.statuses(node.address(), STATUS_TIMEOUT).handle((status, failure) -> {
            boolean votes = failure == null
                    && status.groups().stream()
                            .anyMatch(replica -> replica.group().configuration().isVoter(node.id()));
            return node.id() + " " + node.zone().orElse("-") + (votes ? " votes" : "")
                    + (node.isRetiring() ? " retiring" : "");
        });
    }
}
