package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.io.ChannelRegistration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scala.Function0;
import scala.concurrent.Await;
import scala.concurrent.Promise;
import scala.runtime.BoxedUnit;

@Timeout(300)
class EventLoopTest {
    private static final long TIMEOUT_SECONDS = 120;
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private final BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
    private final BlockingQueue<Thread> started = new LinkedBlockingQueue<>();
    /** One permit for each socket that a poll has found ready. */
    private final Semaphore ready = new Semaphore(0);

    /** One permit for each poll that has returned. */
    private final Semaphore polled = new Semaphore(0);

    private EventLoop loop;
    private Selector selector;

    @BeforeEach
    void start() throws IOException {
        loop = new EventLoop(this::newThread, Duration.ZERO);
        selector = Selector.open();
        loop.join();
    }

    private Thread newThread(Runnable body) {
        Thread thread = new Thread(body, "tested");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((_, e) -> uncaught.add(e));
        started.add(thread);
        return thread;
    }

    @AfterEach
    void end() throws IOException {
        selector.close();
        loop.leave();
    }

    @Test
    void runsTasksOnOneThreadInSubmissionOrder() throws InterruptedException {
        startPolling();
        int threads = 4;
        int each = 20_000;
        List<List<Integer>> ran = IntStream.range(0, threads)
                .mapToObj(_ -> (List<Integer>) new ArrayList<Integer>())
                .toList();
        List<Thread> ranOn = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(threads * each);
        for (int t = 0; t < threads; t++) {
            List<Integer> mine = ran.get(t);
            new Thread(() -> {
                        for (int i = 0; i < each; i++) {
                            int number = i;
                            loop.execute(() -> {
                                mine.add(number);
                                if (number == 0) {
                                    ranOn.add(Thread.currentThread());
                                }
                                done.countDown();
                            });
                            if (number % 100 == 0) {
                                LockSupport.parkNanos(20_000); // Lets the loop become idle.
                            }
                        }
                    })
                    .start();
        }
        assertTrue(done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        List<Integer> inOrder = IntStream.range(0, each).boxed().toList();
        ran.forEach(mine -> assertEquals(inOrder, mine));
        assertEquals(1, ranOn.stream().distinct().count());
    }

    private void useBusyPoll(Duration duration) {
        loop.leave();
        loop = new EventLoop(this::newThread, duration);
        loop.join();
    }

    @Test
    void pollsDoNotWaitDuringBusyPolling() throws InterruptedException {
        useBusyPoll(FOR_EVER);
        runAndAwait(() -> {});
        startPolling();

        assertTrue(polled.tryAcquire(100, TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void theLoopSleepsAfterBusyPolling() throws Exception {
        useBusyPoll(Duration.ofMillis(5));
        startPolling();
        runAndAwait(() -> {});

        while (polled.tryAcquire(200, TimeUnit.MILLISECONDS)) { // Bounded by the test's timeout.
            polled.drainPermits();
        }

        assertSeesASocketThatIsReady();
    }

    @Test
    void aTaskWakesTheLoopWithOrWithoutASelector() throws InterruptedException {
        runAndAwait(() -> {});
        startPolling();
        for (int i = 0; i < 20_000; i++) {
            runAndAwait(() -> {});
        }
    }

    @Test
    void aReadySocketWakesTheLoop() throws Exception {
        startPolling();
        assertSeesASocketThatIsReady();
    }

    @Test
    void pollsEvenIfTheTaskQueueIsNeverEmpty() throws Exception {
        startPolling();
        Runnable forEver = new Runnable() {
            @Override
            public void run() {
                loop.execute(this);
            }
        };
        loop.execute(forEver);
        assertSeesASocketThatIsReady();
    }

    @ParameterizedTest
    @EnumSource(Stage.class)
    void aStageThatIsNeverEmptyStarvesNeitherTheOthersNorTheSockets(Stage busy) throws Exception {
        startPolling();
        loop.execute(busy, new Runnable() {
            @Override
            public void run() {
                if (selector.isOpen()) {
                    loop.execute(busy, this);
                }
            }
        });
        CountDownLatch done = new CountDownLatch(Stage.values().length);

        for (Stage stage : Stage.values()) {
            loop.execute(stage, done::countDown);
        }

        assertTrue(done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        assertSeesASocketThatIsReady();
    }

    @Test
    void theOutputOfSeveralGroupsFollowsAllTheirWork() {
        // Repeated, because a pause of the thread ends a stage early.
        await().until(() -> turnOf(3).equals("AAAHHHIII"));
    }

    @Test
    void theOutputOfASingleGroupPrecedesItsHandler() {
        await().until(() -> turnOf(1).equals("AIH"));
    }

    /** Returns the initials of the stages, for input to {@code groups} actors that each notify a handler and write. */
    private String turnOf(int groups) throws InterruptedException {
        BlockingQueue<String> ran = new LinkedBlockingQueue<>();
        loop.execute(Stage.IO, () -> {
            for (int i = 0; i < groups; i++) {
                loop.execute(() -> {
                    ran.add("A");
                    loop.execute(Stage.HANDLERS, () -> ran.add("H"));
                    loop.execute(Stage.IO, () -> ran.add("I"));
                });
            }
        });
        StringBuilder order = new StringBuilder();
        while (order.length() < 3 * groups) {
            order.append(ran.take());
        }
        return order.toString();
    }

    @Test
    void runsAHandlerWhoseTurnFollowsTheDepartureOfTheLastUser() throws InterruptedException {
        CountDownLatch hasLeft = new CountDownLatch(1);
        CountDownLatch hasRun = new CountDownLatch(1);
        loop.execute(() -> awaitOnLoop(hasLeft));
        loop.execute(Stage.HANDLERS, hasRun::countDown);
        loop.leave();
        hasLeft.countDown();

        assertTrue(hasRun.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        loop.join();
    }

    private static void awaitOnLoop(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void pollsOnAnotherThreadUntilTheSelectorIsKnown() throws InterruptedException {
        Thread own = loopThread();
        BlockingQueue<Thread> pollers = new LinkedBlockingQueue<>();
        loop.executePoll(() -> pollers.add(Thread.currentThread()));
        assertNotEquals(own, pollers.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        loop.setSelector(selector);
        loop.executePoll(() -> pollers.add(Thread.currentThread()));
        assertSame(own, pollers.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void aManagedBlockingTaskHandsTheLoopToAnotherThread() throws InterruptedException {
        Promise<Object> promise = Promise.apply();
        BlockingQueue<Object> results = new LinkedBlockingQueue<>();
        Thread first = loopThread();
        loop.execute(() -> {
            try {
                results.add(Await.result(
                        promise.future(), scala.concurrent.duration.Duration.fromNanos(FOR_EVER.toNanos())));
            } catch (Exception e) {
                results.add(e);
            }
        });
        runAndAwait(() -> promise.success("what came later"));
        assertEquals("what came later", results.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        assertNotEquals(first, loopThread());
        first.join(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
        assertFalse(first.isAlive());
    }

    @Test
    void reportsAnUncaughtFailureAndContinues() throws InterruptedException {
        Error failure = new AssertionError("meant");
        loop.execute(() -> {
            throw failure;
        });
        assertSame(failure, uncaught.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        runAndAwait(() -> {});
    }

    @Test
    void anInterruptDoesNotLeakToTheNextTask() throws InterruptedException {
        BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        loop.execute(() -> Thread.currentThread().interrupt());
        loop.execute(() -> interrupted.add(Thread.currentThread().isInterrupted()));
        assertEquals(false, interrupted.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void stopsWithItsLastUserAndRestartsWithTheNext() throws InterruptedException {
        loop.join();
        loop.leave();
        Thread thread = loopThread();
        CountDownLatch ran = new CountDownLatch(101);
        for (int i = 0; i < 100; i++) {
            loop.execute(Stage.IO, ran::countDown);
        }
        loop.execute(ran::countDown);
        loop.leave();
        thread.join(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
        assertFalse(thread.isAlive());
        assertEquals(0, ran.getCount(), "tasks submitted earlier still run");
        loop.join();
        assertNotEquals(thread, loopThread());
    }

    @Test
    void runsTheTasksOfTheLastUserThatFollowTheDepartureOfAnother() throws InterruptedException {
        CountDownLatch haveLeft = new CountDownLatch(1);
        CountDownLatch hasRun = new CountDownLatch(1);
        loop.join();
        loop.execute(() -> awaitOnLoop(haveLeft));
        loop.leave();
        loop.execute(hasRun::countDown);
        loop.leave();
        haveLeft.countDown();

        assertTrue(hasRun.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        loop.join();
    }

    @Test
    void aLoopTaskChangesInterestOpsWithoutAWakeup() throws Exception {
        BlockingQueue<String> indirect = new LinkedBlockingQueue<>();
        Pipe pipe = Pipe.open();
        SameThreadChannelRegistration registration =
                new SameThreadChannelRegistration(new Recorder(indirect), loop, () -> Optional.of(pipe.source()));
        pipe.source().configureBlocking(false);
        pipe.sink().write(ByteBuffer.wrap(new byte[] {1}));
        registration.enableInterest(SelectionKey.OP_READ);
        assertEquals("enable 1", indirect.poll(), "delegated when called from another thread");
        startPolling();
        // Until the loop has polled on its own thread.
        await().until(() -> !callOnLoop(loop::selectorIfOnLoop).isEmpty());
        runAndAwait(() -> register(pipe, 0, "the pipe"));

        runAndAwait(() -> registration.enableInterest(SelectionKey.OP_READ));
        assertTrue(ready.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        runAndAwait(() -> {
            registration.enableInterest(SelectionKey.OP_READ);
            registration.disableInterest(SelectionKey.OP_READ);
        });
        assertEquals(0, callOnLoop(() -> pipe.source().keyFor(selector).interestOps()));
        pipe.source().close();
        runAndAwait(() -> registration.enableInterest(SelectionKey.OP_READ)); // No effect on a closed channel.

        assertEquals(List.of(), List.copyOf(indirect));
        assertEquals(List.of(), List.copyOf(uncaught));

        registration.disableInterest(SelectionKey.OP_READ);
        runAndAwait(() -> registration.enableInterest(SelectionKey.OP_READ));
        assertEquals(List.of("disable 1", "enable 1"), List.copyOf(indirect), "no change overtakes one from a pool");
        pipe.sink().close();
    }

    /** Stands in for Pekko's registration, which wakes the selector. */
    private record Recorder(BlockingQueue<String> calls) implements ChannelRegistration {
        @Override
        public void enableInterest(int operations) {
            calls.add("enable " + operations);
        }

        @Override
        public void disableInterest(int operations) {
            calls.add("disable " + operations);
        }

        @Override
        public void cancelAndClose(Function0<BoxedUnit> andThen) {
            calls.add("close");
        }
    }

    private <T> T callOnLoop(Supplier<T> question) throws InterruptedException {
        BlockingQueue<T> answer = new LinkedBlockingQueue<>();
        loop.execute(() -> answer.add(question.get()));
        T found = answer.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertNotNull(found);
        return found;
    }

    /** Polls as Pekko does: each task calls select once and schedules the next poll. */
    private void startPolling() {
        loop.setSelector(selector);
        Runnable poll = new Runnable() {
            @Override
            public void run() {
                try {
                    if (selector.isOpen()) {
                        selector.select(key -> {
                            key.interestOps(0);
                            ready.release();
                        });
                        polled.release();
                        loop.executePoll(this);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        loop.executePoll(poll);
    }

    private void assertSeesASocketThatIsReady() throws Exception {
        Pipe pipe = Pipe.open();
        pipe.source().configureBlocking(false);
        runAndAwait(() -> register(pipe, SelectionKey.OP_READ, "a pipe"));
        pipe.sink().write(ByteBuffer.wrap(new byte[] {1}));
        assertTrue(ready.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        pipe.sink().close();
        pipe.source().close();
    }

    private void register(Pipe pipe, int interest, String attachment) {
        try {
            pipe.source().register(selector, interest, attachment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void runAndAwait(Runnable task) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        loop.execute(() -> {
            task.run();
            done.countDown();
        });
        assertTrue(done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private Thread loopThread() throws InterruptedException {
        Thread found = callOnLoop(Thread::currentThread);
        assertTrue(started.contains(found));
        return found;
    }
}
