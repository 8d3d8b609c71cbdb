package org.uitto.loop;

import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * A single thread that runs tasks and polls sockets, in <em>turns</em>. A turn runs the queue of each {@link Stage} in FIFO
 * order: I/O, actors, handlers, actors and I/O again. So all groups handle their input before their output is written, and
 * they share the socket writes and the fsync. Each turn ends with a <em>poll</em>: a task that, if no other is queued, waits
 * until a socket is ready or a task arrives.
 *
 * <p>A poll is Pekko's own code, which calls {@link Selector#select} once. The loop needs the selector only to wake
 * itself; until it {@linkplain #setSelector knows the selector}, a separate thread polls, as it would without the loop.
 *
 * <p>If a task blocks, the loop continues on a new thread: at once if it blocks through {@code scala.concurrent.Await} or
 * {@code blocking}, and otherwise when the {@link StallDetector} notices it.
 *
 * <p>Stages of 1 ms would need nearly twice the socket writes, and stages of 16 ms gain nothing. Nor does an I/O stage
 * before the handlers gain anything with several busy groups.
 */
final class EventLoop {
    /** The time after which a stage starts no further task, so that it cannot starve the others or the sockets. */
    static final long STAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    static final String THREAD_SUFFIX = "-event-loop";

    private static final Thread NO_THREAD = new Thread(() -> {}, "none");
    private static final Runnable NO_OP = EventLoop::noOp;

    private final Queue<Runnable> ioTasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> actorTasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> handlerTasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> polls = new ConcurrentLinkedQueue<>();

    /**
     * Wakes the waiting thread; {@code NO_OP} while it is not waiting. The thread that takes the action must run it.
     */
    private final AtomicReference<Runnable> wakeup = new AtomicReference<>(NO_OP);

    private final ThreadLoad load = new ThreadLoad();
    private final BlockContext blockContext = new ThreadHandover();
    private final ThreadFactory threadFactory;
    private final Executor fallbackPoller;
    private final long busyPollNanos;

    /** Incremented when a task starts, and when it ends or loses the loop. Odd while the loop's thread is in a task. */
    private final AtomicLong step = new AtomicLong();

    private final AtomicLong round = new AtomicLong();

    /** An estimate of the polls that only change a registration; see {@link #expectPolls}. */
    private final AtomicLong extraPollCount = new AtomicLong();

    private int users;
    private long leaveCount;
    private volatile Thread loopThread = NO_THREAD;
    private volatile Optional<Selector> knownSelector = Optional.empty();
    private volatile boolean isPollingItself;

    /** The time at which busy polling ends. Only the loop's thread writes it. */
    private volatile long busyUntilNanos = System.nanoTime();

    /** @param busyPoll the time after the last task during which polls do not wait; zero if they always do */
    EventLoop(ThreadFactory threadFactory, Duration busyPoll) {
        this.busyPollNanos = busyPoll.toNanos();
        this.threadFactory = threadFactory;
        this.fallbackPoller = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threadFactory);
    }

    /** Registers a user of the loop, which must call {@link #leave} once. */
    synchronized void join() {
        users++;
        if (loopThread == NO_THREAD) {
            startThread();
        }
    }

    /** Unregisters a user. After the last one, the thread exits once it has run the tasks submitted so far. */
    synchronized void leave() {
        users--;
        long number = ++leaveCount;
        execute(() -> stopIfUnused(number));
    }

    /** Only the task of the last user stops the loop, because that user's other tasks follow those of earlier users. */
    private synchronized void stopIfUnused(long leaveNumber) {
        if (users > 0 || leaveNumber != leaveCount) {
            return;
        }
        if (!hasTasks() && Thread.currentThread() == loopThread) {
            loopThread = NO_THREAD;
            step.incrementAndGet(); // The next thread starts outside a task.
        } else {
            execute(() -> stopIfUnused(leaveNumber));
        }
    }

    /** Submits a task of {@link Stage#ACTORS}. Thread-safe. */
    void execute(Runnable task) {
        execute(Stage.ACTORS, task);
    }

    /** Submits a task. Thread-safe. */
    void execute(Stage stage, Runnable task) {
        queueOf(stage).add(task);
        wake();
    }

    private Queue<Runnable> queueOf(Stage stage) {
        return switch (stage) {
            case IO -> ioTasks;
            case ACTORS -> actorTasks;
            case HANDLERS -> handlerTasks;
        };
    }

    private boolean hasTasks() {
        return !ioTasks.isEmpty() || !actorTasks.isEmpty() || !handlerTasks.isEmpty();
    }

    /** Submits a poll, which runs at the end of a turn. Thread-safe. */
    void executePoll(Runnable poll) {
        if (knownSelector.filter(Selector::isOpen).isPresent()) {
            polls.add(poll);
            wake();
        } else {
            fallbackPoller.execute(poll);
        }
    }

    /**
     * Lets a busy loop run further polls without a turn in between. Pekko queues each change of a registration as a poll before its
     * next {@code select}, so a turn for each would keep all sockets waiting. Thread-safe.
     */
    void expectPolls(int count) {
        if (isPollingItself) {
            extraPollCount.addAndGet(count);
        }
    }

    /**
     * Makes the loop run polls itself until {@code selector} is closed. Polls must block on this selector or not at
     * all.
     */
    void setSelector(Selector selector) {
        knownSelector = Optional.of(selector);
    }

    /**
     * Returns the selector to a task of the loop. Changes to it take effect at the next poll, without a wakeup. Empty
     * on other threads, and while a separate thread polls.
     */
    Optional<Selector> selectorIfOnLoop() {
        return isPollingItself && Thread.currentThread() == loopThread
                ? knownSelector.filter(Selector::isOpen)
                : Optional.empty();
    }

    ThreadLoad load() {
        return load;
    }

    /** Returns a number that identifies the running task; even if there is none. */
    long step() {
        return step.get();
    }

    /** Returns the number of turns so far. */
    long round() {
        return round.get();
    }

    /** Continues on a new thread if the task of {@code blockedStep} is still running. The old thread exits after that task. */
    synchronized void abandon(long blockedStep) {
        if (loopThread != NO_THREAD && blockedStep % 2 != 0 && step.compareAndSet(blockedStep, blockedStep + 1)) {
            startThread();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void wake() {
        if (Thread.currentThread() != loopThread && wakeup.get() != NO_OP) {
            wakeup.getAndSet(NO_OP).run();
        }
    }

    private static void noOp() {}

    private void startThread() {
        Thread next = threadFactory.newThread(() -> BlockContext.withBlockContext(blockContext, () -> {
            run();
            return null;
        }));
        next.setName(next.getName() + THREAD_SUFFIX);
        loopThread = next;
        next.start();
    }

    private void run() {
        Thread current = Thread.currentThread();
        ThreadLoad.Meter meter = load.meter();
        while (loopThread == current) {
            if (runTurn(current, meter) > 0 && busyPollNanos > 0) {
                busyUntilNanos = System.nanoTime() + busyPollNanos;
            }
            if (loopThread == current) {
                round.incrementAndGet();
                pollOrPark(current, meter);
                runExtraPolls(current, meter);
            }
        }
        wake(); // The last task may have changed the selector after the next thread began to wait.
    }

    /** Returns the number of tasks that have run. */
    private int runTurn(Thread current, ThreadLoad.Meter meter) {
        int done = runStage(Stage.IO, current, meter) + runStage(Stage.ACTORS, current, meter);
        if (hasOneHandlerTask()) {
            // There is little to combine, so the disk and the peers should work while the handler runs.
            done += runStage(Stage.IO, current, meter);
        }
        return done
                + runStage(Stage.HANDLERS, current, meter)
                + runStage(Stage.ACTORS, current, meter)
                + runStage(Stage.IO, current, meter);
    }

    private boolean hasOneHandlerTask() {
        Iterator<Runnable> queued = handlerTasks.iterator();
        if (!queued.hasNext()) {
            return false;
        }
        queued.next();
        return !queued.hasNext();
    }

    /** Runs tasks of {@code stage} until none is left or its time is up, and returns their number. */
    private int runStage(Stage stage, Thread current, ThreadLoad.Meter meter) {
        if (queueOf(stage).isEmpty()) {
            return 0;
        }
        long endNanos = System.nanoTime() + STAGE_NANOS;
        int done = 0;
        while (loopThread == current && runNext(stage, meter)) {
            done++;
            if (System.nanoTime() - endNanos >= 0) {
                break;
            }
        }
        return done;
    }

    private boolean runNext(Stage stage, ThreadLoad.Meter meter) {
        Runnable task = queueOf(stage).poll();
        if (task != null) {
            long own = step.incrementAndGet();
            run(stage, task, meter);
            if (!step.compareAndSet(own, own + 1)) {
                awaitSuccessor();
            }
        }
        return task != null;
    }

    /** Returns once {@link #abandon} has replaced this thread. */
    private synchronized void awaitSuccessor() {
        // The lock is all that is needed.
    }

    /** These polls never wait, because tasks are queued. Without tasks, the next turn reaches its poll at once. */
    private void runExtraPolls(Thread current, ThreadLoad.Meter meter) {
        if (extraPollCount.get() == 0) {
            return;
        }
        long endNanos = System.nanoTime() + STAGE_NANOS;
        do {
            extraPollCount.decrementAndGet();
            if (!hasTasks()) {
                return;
            }
            pollOrPark(current, meter);
        } while (extraPollCount.get() > 0 && System.nanoTime() - endNanos < 0);
    }

    @SuppressWarnings("ThreadPriorityCheck") // Yielding affects only speed.
    private void pollOrPark(Thread current, ThreadLoad.Meter meter) {
        Runnable poll = polls.poll();
        Runnable wake = poll == null ? () -> LockSupport.unpark(current) : knownSelector.orElseThrow()::wakeup;
        wakeup.set(wake);
        long startNanos = System.nanoTime();
        boolean isSpinning = false;
        if (hasTasks() || (poll == null && !polls.isEmpty())) {
            wake.run(); // Work arrived before the wakeup action was set, so the wait must return at once.
        } else if (busyPollNanos > 0 && startNanos - busyUntilNanos < 0) {
            isSpinning = true;
            Thread.yield(); // Keeps the core awake without delaying a thread that has work.
            wake.run();
        }
        if (poll == null) {
            LockSupport.park(this);
        } else {
            isPollingItself = true;
            run(Stage.IO, poll, meter);
        }
        wakeup.set(NO_OP);
        if (isSpinning) {
            meter.addSpin(System.nanoTime() - startNanos);
        }
    }

    private static void run(Stage stage, Runnable task, ThreadLoad.Meter meter) {
        try {
            meter.run(stage, task);
        } catch (Throwable e) { // As in a thread pool, the actor system's handler decides whether the process exits.
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, e);
        } finally {
            Thread.interrupted(); // An interrupt was meant for the task, not for the loop.
        }
    }

    /** Moves the loop to a new thread before a task blocks. The old thread exits after the task. */
    private final class ThreadHandover implements BlockContext {
        @Override
        public <T> T blockOn(Function0<T> thunk, CanAwait permission) {
            synchronized (EventLoop.this) {
                if (Thread.currentThread() == loopThread) {
                    abandon(step.get());
                }
            }
            return thunk.apply();
        }
    }
}
