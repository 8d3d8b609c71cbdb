package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;

/** A cluster under load whose nodes run different versions. Each step waits until all nodes are healthy again. */
final class MixedCluster implements AutoCloseable {
    /** The default actors: the store under test, and a counter. */
    static final List<SampleActor> ACTORS = List.of(SampleActor.KV, SampleActor.COUNTER);

    /** The time limit of one step. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final long startNanos = System.nanoTime();
    final LocalCluster nodes;
    final WorkloadClientThreads load;
    final ClusterObserver observer;

    /** Starts observing {@code nodes}, which must already be running. */
    MixedCluster(LocalCluster nodes) {
        this.nodes = nodes;
        this.load = new WorkloadClientThreads(
                nodes.clientConfig(), startNanos, ServiceClients.of(SampleActor.KV, nodes)::access);
        this.observer = new ClusterObserver(ACTORS, nodes, load.system(), startNanos);
    }

    /** Stops {@code node} gracefully and restarts it from {@code classPath}. */
    void change(String node, String classPath) throws InterruptedException {
        stop(node);
        nodes.runFrom(node, classPath);
        nodes.start(node);
        awaitHealth(node + " runs the other version");
    }

    /** Stops {@code node} gracefully and waits until it has exited. */
    void stop(String node) throws InterruptedException {
        nodes.stop(node);
        await(() -> !nodes.isRunning(node), node + " has stopped");
    }

    /** Kills {@code leader}, waits for a new leader and restarts the killed node. */
    void killLeader(String leader) throws InterruptedException {
        nodes.kill(leader);
        await(
                () -> observer.leader().filter(next -> !next.equals(leader)).isPresent(),
                "a new leader has replaced the killed " + leader);
        nodes.start(leader);
        awaitHealth(leader + " is back");
    }

    void transferLeadershipTo(String leader) throws InterruptedException {
        for (SampleActor actor : ACTORS) {
            await(() -> leads(actor, leader) || requestTransfer(actor, leader), leader + " leads " + actor.id());
        }
    }

    private boolean leads(SampleActor actor, String node) {
        return status(actor, node)
                .filter(status -> status.group().leader().equals(Optional.of(new NodeId(node))))
                .isPresent();
    }

    /** Always returns false: the next poll shows whether the transfer succeeded. */
    private boolean requestTransfer(SampleActor actor, String leader) {
        Raft.get(load.system())
                .operations()
                .transferLeadership(actor.id(), Optional.of(new NodeId(leader)), Duration.ofSeconds(5))
                .handle((_, _) -> false)
                .toCompletableFuture()
                .join();
        return false;
    }

    Optional<ReplicaStatus> status(SampleActor actor, String node) {
        return Raft.get(load.system())
                .operations()
                .status(actor.id(), nodes.contact(node), Duration.ofSeconds(2))
                .handle((status, _) -> Optional.ofNullable(status))
                .toCompletableFuture()
                .join();
    }

    void awaitHealth(String when) throws InterruptedException {
        long seenFor = observer.pollCount() + 2;
        await(
                () -> {
                    for (String node : nodes.nodes()) {
                        assertTrue(nodes.isRunning(node), () -> diagnosis("Node " + node + " has exited", when));
                    }
                    return observer.pollCount() >= seenFor && observer.isHealthy();
                },
                when);
    }

    void await(BooleanSupplier condition, String what) throws InterruptedException {
        try {
            waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(() -> {
                if (condition.getAsBoolean()) {
                    return true;
                }
                for (String node : nodes.nodes()) {
                    assertFalse(observer.hasHalted(node), () -> diagnosis("Node " + node + " has halted", what));
                }
                return false;
            });
        } catch (ConditionTimeoutException e) {
            fail(timeoutDiagnosis(what), e);
        }
        System.out.printf("[%5.1f s] %s%n", (System.nanoTime() - startNanos) / 1e9, what);
    }

    /** Describes a step that has exceeded {@link #TIMEOUT}. */
    String timeoutDiagnosis(String awaited) {
        return diagnosis("Timed out after " + TIMEOUT.toSeconds() + " s", awaited);
    }

    private String diagnosis(String problem, String awaited) {
        return problem + " while waiting until: " + awaited + "\n" + nodes.lastOutput() + "\n" + observer.describe();
    }

    /** Checks the clients' histories and returns the counter's value. */
    long check() throws InterruptedException {
        await(() -> observer.isHealthy() && observer.haveAppliedTheSame(), "all replicas have the same applied index");
        load.readAllKeys();
        OptionalLong counter = load.readCounter();
        for (PropertyCheckResult check : List.of(
                HistoryPropertyChecks.linearizable(load.storeOperations()),
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(load.storeOperations()),
                HistoryPropertyChecks.counterIsExact(load.counterOperations(), counter))) {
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
