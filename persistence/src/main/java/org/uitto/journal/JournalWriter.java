package org.uitto.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.journal.segment.JournalException;
import org.uitto.journal.segment.SegmentStore;
import scala.concurrent.Batchable;

/**
 * The single writer thread of a journal, which implements group commit. It takes all queued requests, writes them with
 * one write and one fsync, and completes them; the requests that arrive meanwhile form the next group. So groups grow
 * with the load, and a single write is not delayed. The queue is unbounded, because each actor awaits the result of its
 * write before it sends another.
 *
 * <p>A journal that cannot be opened, or has failed for a reason other than the disk, is reopened on a later request,
 * as a restart of the process would do: see {@link ReopenBackoff}.
 */
final class JournalWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentJournal.class);
    private static final int MAX_GROUP_REQUESTS = 4096;
    private static final long CLOSE_TIMEOUT_SECONDS = 60;

    private final String location;
    private final StoreOpener opener;
    private final Executor completionExecutor;
    private final JournalWatch watch;
    private final Queue<JournalRequest> queue = new ConcurrentLinkedQueue<>();
    private final ReopenBackoff backoff = new ReopenBackoff(System::nanoTime);
    private final CommitListeners listeners = new CommitListeners();
    private final Thread thread;
    private volatile CompletableFuture<SegmentStore> opened = new CompletableFuture<>();
    private volatile boolean isIdle;
    private volatile boolean isClosing;

    /** Opens the journal. */
    @FunctionalInterface
    interface StoreOpener {
        /** Opens the store. {@code background} runs the tasks that no write waits for. */
        SegmentStore open(Executor background) throws IOException;
    }

    /**
     * Creates a writer that does nothing before {@link #start}.
     *
     * @param location the folder of the journal, for messages
     * @param completionExecutor completes the requests
     * @param watch receives statistics and failures
     */
    JournalWriter(String location, StoreOpener opener, Executor completionExecutor, JournalWatch watch) {
        this.location = location;
        this.opener = opener;
        this.completionExecutor = completionExecutor;
        this.watch = watch;
        this.thread = Thread.ofPlatform().daemon().name("uitto-journal-writer").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Returns the open store, for reading; fails if it cannot be opened. Reopening yields a new store. */
    CompletableFuture<SegmentStore> opened() {
        return opened;
    }

    CommitListeners listeners() {
        return listeners;
    }

    /** Returns whether {@link #close} was called. A request that was queued before this returned false is completed. */
    boolean isClosing() {
        return isClosing;
    }

    /** Queues a request, which is completed after all earlier ones. */
    void send(JournalRequest request) {
        enqueue(request);
        wake();
    }

    /** Queues a request like {@link #send}, but an idle writer takes it only after {@link #wake}. */
    void enqueue(JournalRequest request) {
        queue.add(request);
    }

    void wake() {
        if (isIdle) {
            LockSupport.unpark(thread);
        }
    }

    /** Completes the queued requests, closes the journal and waits for that. */
    void close() throws InterruptedException {
        isClosing = true;
        LockSupport.unpark(thread);
        thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_SECONDS));
    }

    private void run() {
        ExecutorService background = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("uitto-journal-chores").factory());
        try {
            boolean shouldOpen = true;
            while (shouldOpen) {
                Optional<Throwable> error = runOpen(background);
                shouldOpen = error.isPresent() && rejectUntilReopen(error.get());
            }
        } finally {
            background.shutdown();
        }
    }

    /** Opens the journal and serves requests until it is closed or fails. Returns the failure, if any. */
    private Optional<Throwable> runOpen(Executor background) {
        try (SegmentStore store = opener.open(background)) {
            opened.complete(store);
            listeners.onOpened();
            return serve(store);
        } catch (Throwable e) {
            // Catch everything, so that no caller waits for this thread forever.
            if (backoff.isNewFailure(e)) {
                String what = opened.isDone() ? "stopped" : "cannot be opened";
                LOG.error("The journal in {} {}.", location, what, e);
            }
            opened.completeExceptionally(e);
            return Optional.of(e);
        }
    }

    private Optional<Throwable> serve(SegmentStore store) {
        while (true) {
            boolean isLastRound = isClosing;
            List<Runnable> done = new ArrayList<>();
            List<JournalRequest> group = take();
            Throwable failure = null;
            try {
                boolean hasWrite = false;
                for (JournalRequest request : group) {
                    done.add(request.stage(store));
                    hasWrite |= request.isWrite();
                }
                long startNanos = System.nanoTime();
                store.commit();
                if (hasWrite) {
                    watch.recordWrite(System.nanoTime() - startNanos);
                    listeners.onCommitted(store, group);
                    if (backoff.onSuccess()) {
                        LOG.warn("The journal in {} is open again and accepts writes.", location);
                    }
                }
            } catch (RuntimeException | Error e) { // For example, out of memory.
                if (!(e instanceof JournalException)) {
                    store.abandon(e);
                }
                if (backoff.isNewFailure(e)) {
                    LOG.error("The journal in {} failed: {}", location, e.getMessage(), e);
                }
                if (store.isShut()) {
                    watch.recordFailStop(e);
                }
                failure = e;
                done = group.stream().map(request -> failing(request, e)).toList();
            }
            complete(done);
            if (failure != null && store.isReopenable()) {
                return Optional.of(failure);
            }
            if (group.isEmpty()) {
                if (isLastRound) {
                    return Optional.empty();
                }
                idle(store);
            }
        }
    }

    private List<JournalRequest> take() {
        List<JournalRequest> group = new ArrayList<>();
        JournalRequest request = queue.poll();
        while (request != null) {
            group.add(request);
            request = group.size() < MAX_GROUP_REQUESTS ? queue.poll() : null;
        }
        return group;
    }

    /** Waits for requests, unless there is cleaning to do. */
    private void idle(SegmentStore store) {
        if (store.isCleaningDue()) {
            return;
        }
        awaitRequests();
    }

    private void awaitRequests() {
        isIdle = true;
        if (queue.isEmpty() && !isClosing) {
            LockSupport.park(this);
        }
        isIdle = false;
    }

    private static Runnable failing(JournalRequest request, Throwable cause) {
        return () -> request.fail(cause);
    }

    /**
     * Fails requests until the backoff has expired and another request arrives. Returns false if the writer was closed.
     */
    private boolean rejectUntilReopen(Throwable cause) {
        Throwable reason = cause instanceof JournalException
                ? cause
                : new IllegalStateException("The journal in " + location + " is not open: " + cause, cause);
        backoff.onFailure(cause);
        while (true) {
            boolean isLastRound = isClosing;
            if (!isLastRound && !queue.isEmpty() && backoff.isDue()) {
                opened = new CompletableFuture<>();
                return true;
            }
            List<JournalRequest> group = take();
            complete(group.stream().map(request -> failing(request, reason)).toList());
            if (group.isEmpty()) {
                if (isLastRound) {
                    return false;
                }
                awaitRequests();
            }
        }
    }

    private void complete(List<Runnable> done) {
        if (done.isEmpty()) {
            return;
        }
        try {
            completionExecutor.execute(new Completions(done));
        } catch (RejectedExecutionException e) {
            LOG.debug("The actor system terminated before the journal could reply to {} requests.", done.size(), e);
        }
    }

    /**
     * Completes the requests of a group. Each completes a chain of Pekko futures; because this task is batchable, they
     * run on its thread one after the other. Otherwise each step of each chain would be a separate task with a thread
     * wake-up.
     */
    private record Completions(List<Runnable> done) implements Runnable, Batchable {
        @Override
        public void run() {
            done.forEach(Runnable::run);
        }
    }
}
