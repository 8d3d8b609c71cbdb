package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;

/** A cluster under load whose nodes run different programs. Each step waits until all nodes take part again. */
final class MixedCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final long startNanos = System.nanoTime();
    final LocalCluster nodes;
    final Load load;
    final ClusterObserver observer;

    /** The first look at {@code nodes}, which have been started. */
    MixedCluster(LocalCluster nodes) {
        this.nodes = nodes;
        this.load = new Load(nodes.clientConfig(), startNanos);
        this.observer = new ClusterObserver(nodes, load.system(), startNanos);
    }

    /** Stops {@code node} in good order and starts it again with the program in {@code classPath}. */
    void change(String node, String classPath) throws InterruptedException {
        nodes.stopAndWait(node);
        nodes.runFrom(node, classPath);
        nodes.start(node);
        awaitHealth(node + " runs the other version");
    }

    /** Kills {@code leader}, which leads, waits for the next and brings it back. */
    void killLeader(String leader) throws InterruptedException {
        nodes.kill(leader);
        await(
                () -> observer.leader().filter(next -> !next.equals(leader)).isPresent(),
                "another leads than " + leader + ", which was killed");
        nodes.start(leader);
        awaitHealth(leader + " is back");
    }

    void handOverTo(String leader) throws InterruptedException {
        for (SampleActor actor : ClusterObserver.ACTORS) {
            await(() -> leads(actor, leader) || isAskedToTakeOver(actor, leader), leader + " leads " + actor.id());
        }
    }

    private boolean leads(SampleActor actor, String node) {
        return status(actor, node)
                .filter(status -> status.group().leader().equals(Optional.of(new NodeId(node))))
                .isPresent();
    }

    /** Always false: the next look tells whether it leads. */
    private boolean isAskedToTakeOver(SampleActor actor, String leader) {
        Raft.get(load.system())
                .operations()
                .transferLeadership(actor.id(), Optional.of(new NodeId(leader)), Duration.ofSeconds(5))
                .handle((outcome, failure) -> false)
                .toCompletableFuture()
                .join();
        return false;
    }

    Optional<ReplicaStatus> status(SampleActor actor, String node) {
        return Raft.get(load.system())
                .operations()
                .status(actor.id(), nodes.contact(node), Duration.ofSeconds(2))
                .handle((status, failure) -> Optional.ofNullable(status))
                .toCompletableFuture()
                .join();
    }

    void awaitHealth(String when) throws InterruptedException {
        long seenFor = observer.pollCount() + 2;
        await(() -> observer.pollCount() >= seenFor && observer.isHealthy(), when);
    }

    void await(BooleanSupplier condition, String what) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            Optional<String> halted =
                    nodes.nodes().stream().filter(observer::hasHalted).findFirst();
            if (halted.isPresent() || System.nanoTime() - deadlineNanos > 0) {
                fail("Not so within " + PATIENCE.toSeconds() + " s: " + what
                        + halted.map(node -> "; " + node + " takes no part any more")
                                .orElse("")
                        + "\n" + observer.describe() + "\n" + nodes.lastOutput());
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        System.out.printf("[%5.1f s] %s%n", (System.nanoTime() - startNanos) / 1e9, what);
    }

    /** Judges what the clients saw, and returns what the counter is. */
    long check() throws InterruptedException {
        await(() -> observer.isHealthy() && observer.haveAppliedTheSame(), "all have applied the same");
        load.readAllKeys();
        OptionalLong counter = load.readCounter();
        for (Check check : List.of(
                Checks.linearizable(load.storeOperations()),
                Checks.noAcknowledgedWriteIsLost(load.storeOperations()),
                Checks.counterIsExact(load.counterOperations(), counter))) {
            assertTrue(check.isOk(), () -> check + "\n" + nodes.lastOutput());
            System.out.println("Two versions: " + check);
        }
        await(observer::haveAppliedTheSame, "all have applied the last reads");
        assertTrue(observer.haveTheSameState(), observer::describe);
        return counter.orElseThrow();
    }

    @Override
    public void close() {
        observer.close();
        load.close();
    }
}
