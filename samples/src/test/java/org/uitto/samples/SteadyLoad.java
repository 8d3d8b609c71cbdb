package org.uitto.samples;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;

/**
 * A client that continuously increments a cluster's counter and records the outcomes and the longest pause between
 * replies.
 */
final class SteadyLoad implements AutoCloseable, ClosedLoopLoadGenerator.Listener<Counter.Value> {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final LocalCluster cluster;
    private final ActorSystem<Void> system;
    private final ActorRef<Counter.Command> counter;
    private final ClosedLoopLoadGenerator<Counter.Command, Counter.Value> loop;

    // Guarded by this object's lock.
    private long acknowledged;
    private long unknown;
    private long lastReplyNanos;
    private long longestPauseNanos;
    private String lastFailure = "none yet";

    /** Starts the load after the cluster's first reply. */
    SteadyLoad(LocalCluster cluster, int inFlight) {
        this.cluster = cluster;
        this.system = LongTimeoutClient.of(cluster);
        this.counter = Raft.get(system).ref(Counter.Command.class, Counter.NAME);
        this.loop =
                new ClosedLoopLoadGenerator<>(system, counter, replyTo -> new Counter.Add(1, replyTo), TIMEOUT, this);
        sum();
        lastReplyNanos = System.nanoTime();
        loop.start(inFlight);
    }

    @Override
    public synchronized void onReply(long sentNanos, Counter.Value reply) {
        long now = System.nanoTime();
        acknowledged++;
        longestPauseNanos = Math.max(longestPauseNanos, now - lastReplyNanos);
        lastReplyNanos = now;
    }

    @Override
    public synchronized void onFailure(long sentNanos, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof ReplicationException replication) || !replication.isWithoutEffect()) {
            unknown++;
        }
        lastFailure = String.valueOf(cause);
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized long unknown() {
        return unknown;
    }

    synchronized String lastFailure() {
        return lastFailure;
    }

    synchronized Duration longestPause() {
        return Duration.ofNanos(longestPauseNanos);
    }

    /** Waits for 200 more acknowledgements. */
    void awaitProgress() {
        long target = acknowledged() + 200;
        waitAtMost(TIMEOUT)
                .timeoutMessage(() ->
                        "the client makes no progress; last failure: " + lastFailure() + "\n" + cluster.lastOutput())
                .until(() -> acknowledged() >= target);
    }

    /** Stops sending and waits for the outstanding replies. */
    void stop() {
        loop.stop().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Reads the counter, retrying until there is a leader. */
    long sum() {
        return waitAtMost(TIMEOUT)
                .timeoutMessage(cluster::lastOutput)
                .ignoreExceptionsMatching(e -> e.getCause() instanceof ReplicationException)
                .until(
                        () -> AskPattern.<Counter.Command, Counter.Value>ask(
                                        counter, Counter.Get::new, TIMEOUT, system.scheduler())
                                .toCompletableFuture()
                                .join()
                                .value(),
                        _ -> true);
    }

    /** Returns a one-line summary. */
    synchronized String summary() {
        return acknowledged + " acknowledged, " + unknown + " unknown, longest pause "
                + Duration.ofNanos(longestPauseNanos).toMillis() + " ms";
    }

    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
