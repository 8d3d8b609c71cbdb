package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test runs the detector itself, so it does not depend on time. */
@Timeout(60)
class StallDetectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final EventLoop loop = new EventLoop(Thread::new, Duration.ZERO);
    private final AtomicBoolean hasStalled = new AtomicBoolean();
    private final StallDetector detector = new StallDetector(loop, () -> hasStalled.set(true));
    private final Semaphore started = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);

    @BeforeEach
    void start() {
        loop.join();
    }

    @AfterEach
    void stop() {
        mayEnd.release(1_000);
        loop.leave();
    }

    private void block() {
        started.release();
        mayEnd.acquireUninterruptibly();
    }

    private void elapse(int intervals) {
        for (int i = 0; i < intervals; i++) {
            detector.run();
        }
    }

    private Thread loopThread() throws Exception {
        return CompletableFuture.supplyAsync(Thread::currentThread, loop::execute)
                .get();
    }

    @Test
    void blockedTaskLosesTheLoopAndItsThreadExitsAfterwards() throws Exception {
        Thread first = loopThread();
        loop.execute(this::block);
        started.acquire();

        elapse(1 + StallDetector.BLOCKED_INTERVALS);

        assertNotEquals(first, loopThread());
        assertTrue(hasStalled.getAndSet(false));
        mayEnd.release();
        first.join();
        Thread second = loopThread();
        waitAtMost(TIMEOUT).until(() -> second.getState() == Thread.State.WAITING);
        elapse(2 * StallDetector.DELAYED_INTERVALS);
        assertFalse(hasStalled.getAndSet(false));
        assertEquals(second, loopThread());
    }

    @Test
    void manyShorterTasksCongestTheLoopWithoutReplacingItsThread() throws Exception {
        Thread first = loopThread();
        for (int i = 0; i <= StallDetector.DELAYED_INTERVALS; i++) {
            loop.execute(this::block);
        }

        for (int i = 0; i <= StallDetector.DELAYED_INTERVALS; i++) {
            started.acquire();
            assertFalse(hasStalled.getAndSet(false));
            elapse(1);
            mayEnd.release();
        }

        assertTrue(hasStalled.getAndSet(false));
        assertEquals(first, loopThread());
    }

    @Test
    void everyTaskRunsOnceWhileTheLoopChangesThreads() throws Exception {
        AtomicIntegerArray runs = new AtomicIntegerArray(20_000);
        for (int i = 0; i < runs.length(); i++) {
            int task = i;
            loop.execute(() -> {
                runs.incrementAndGet(task);
                started.release();
            });
            if (i % 50 == 0) {
                loop.abandon(loop.step());
            }
        }

        started.acquire(runs.length());
        assertTrue(IntStream.range(0, runs.length()).allMatch(task -> runs.get(task) == 1));
        waitAtMost(TIMEOUT).until(() -> loop.step() % 2 == 0);
    }
}
