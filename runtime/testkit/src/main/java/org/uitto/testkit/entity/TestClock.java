package org.uitto.testkit.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.replicated.MessageStatus;

/**
 * Advances the time of scheduled procedures and of {@code tx.now()} on real nodes in this process. Timers of entities,
 * leases and the expiry of keys keep the real time. Not for production data. Thread-safe.
 */
public final class TestClock {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int MAX_FAILURES = 1_000;

    private final List<ActorSystem<?>> systems;

    private TestClock(List<ActorSystem<?>> systems) {
        this.systems = systems;
    }

    /** Returns the clock of the nodes and clients of one cluster. A node that restarts returns to the real time. */
    public static TestClock of(ActorSystem<?> system, ActorSystem<?>... others) {
        return new TestClock(Stream.concat(Stream.of(system), Stream.of(others)).toList());
    }

    /** Returns the time of {@code tx.now()}. */
    public Instant now() {
        return Instant.ofEpochMilli(ScheduleClock.of(systems.getFirst()).millis());
    }

    /**
     * Advances the clock in one step, and waits until each call that is due has taken effect or has failed. The clock keeps running.
     *
     * @return the calls that have failed, now or earlier, and are retried or parked
     * @throws IllegalStateException if calls are still due after 60 s
     */
    public List<MessageStatus.Problem> advance(Duration time) {
        systems.forEach(system -> ScheduleClock.of(system).advance(time));
        DurableMessages messages = Raft.get(systems.getFirst()).operations().messages();
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        List<MessageStatus.Problem> failures = new ArrayList<>();
        for (String log : logsOf(systems.getFirst(), TIMEOUT)) {
            MessageStatus status;
            do {
                if (System.nanoTime() - endNanos > 0) {
                    throw new IllegalStateException(
                            log + " still has due calls after " + TIMEOUT.toSeconds()
                                    + " s. Pass all nodes to TestClock.of, and check for a call that schedules itself without a delay.");
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                status = messages.scheduledCalls(log, MAX_FAILURES, TIMEOUT)
                        .toCompletableFuture()
                        .join();
            } while (status.inboxCount() > status.problems().size());
            failures.addAll(status.problems());
        }
        return failures;
    }

    static List<String> logsOf(ActorSystem<?> system, Duration timeout) {
        return new EntityNode(system)
                .bootstrappedLogs(timeout)
                .toCompletableFuture()
                .join();
    }
}
