package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;

/** Increments a cluster's counter sequentially and tracks the range in which its value must be. */
public final class CountingClient implements AutoCloseable {
    private static final Duration ASK_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final LocalCluster cluster;
    private final ActorSystem<Void> system;
    private final ActorRef<Counter.Command> counter;
    private long acknowledged;
    private long unknown;
    private String lastFailure = "none yet";

    /** A client of {@code cluster}. */
    public CountingClient(LocalCluster cluster) {
        this.cluster = cluster;
        this.system = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        this.counter = Raft.get(system).ref(Counter.Command.class, Counter.NAME);
    }

    /** Adds 1 until {@code times} have been acknowledged. */
    public void add(int times) {
        long target = acknowledged + times;
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (acknowledged < target) {
            assertInTime(deadlineNanos);
            try {
                ask(replyTo -> new Counter.Add(1, replyTo));
                acknowledged++;
            } catch (ReplicationException e) {
                unknown += e.isWithoutEffect() ? 0 : 1;
                lastFailure = String.valueOf(e.getMessage());
            }
        }
    }

    /** Checks that no acknowledged addition is lost and none was counted twice. */
    public void check() {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            assertInTime(deadlineNanos);
            try {
                long sum = ask(Counter.Get::new);
                assertTrue(
                        sum >= acknowledged && sum <= acknowledged + unknown,
                        "the counter is " + sum + " after " + acknowledged + " acknowledged and " + unknown
                                + " unknown outcomes");
                return;
            } catch (ReplicationException e) {
                lastFailure = String.valueOf(e.getMessage()); // No leader yet.
            }
        }
    }

    /** Waits until each node has a snapshot, however far it was behind the others. */
    public void awaitSnapshots() throws InterruptedException, TimeoutException {
        for (String node : cluster.nodes()) {
            new NodeStatuses(system, cluster)
                    .await(
                            node,
                            Counter.NAME,
                            Duration.ofMillis(100),
                            TIMEOUT,
                            replica -> replica.group().log().snapshot().isPresent());
        }
    }

    private long ask(Function<ActorRef<Counter.Value>, Counter.Command> command) {
        try {
            return AskPattern.ask(counter, command::apply, ASK_TIMEOUT, system.scheduler())
                    .toCompletableFuture()
                    .join()
                    .value();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ReplicationException failure) {
                throw failure;
            }
            throw e;
        }
    }

    private void assertInTime(long deadlineNanos) {
        assertTrue(
                System.nanoTime() - deadlineNanos < 0,
                "no leader replies; last failure: " + lastFailure + "\n" + cluster.lastOutput());
    }

    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
