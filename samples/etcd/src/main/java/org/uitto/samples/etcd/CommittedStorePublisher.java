package org.uitto.samples.etcd;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Publishes the committed state of the local replica to readers and listeners. Listeners run on a separate executor, so
 * they never block the replica. Thread-safe.
 */
final class CommittedStorePublisher implements Consumer<Store> {
    private record Wait(Predicate<Store> condition, CompletableFuture<Store> met) {}

    private final Executor executor;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isNotificationScheduled = new AtomicBoolean();
    private volatile Store latest = Store.EMPTY;

    /** @param executor runs the listeners */
    CommittedStorePublisher(Executor executor) {
        this.executor = executor;
    }

    /** Publishes a new state. Older states, which a restarted replica passes through, are ignored. */
    @Override
    public void accept(Store state) {
        if (state.position() >= latest.position()) {
            latest = state;
            if (!(waits.isEmpty() && listeners.isEmpty()) && !isNotificationScheduled.getAndSet(true)) {
                executor.execute(this::notifyListeners);
            }
        }
    }

    private void notifyListeners() {
        isNotificationScheduled.set(false);
        Store state = latest;
        waits.removeIf(wait -> tryComplete(wait, state));
        listeners.forEach(Runnable::run);
    }

    Store latest() {
        return latest;
    }

    /**
     * Returns the first state, from now on, that satisfies {@code condition}. Cancelling the future or letting it time
     * out ends the wait.
     */
    CompletableFuture<Store> when(Predicate<Store> condition) {
        CompletableFuture<Store> met = new CompletableFuture<>();
        Store now = latest;
        if (condition.test(now)) {
            met.complete(now);
            return met;
        }
        Wait wait = new Wait(condition, met);
        waits.add(wait);
        if (tryComplete(wait, latest)) { // The state may have changed in the meantime.
            waits.remove(wait);
        }
        return met;
    }

    private boolean tryComplete(Wait wait, Store state) {
        if (wait.met().isDone()) {
            return true;
        }
        boolean holds = wait.condition().test(state);
        if (holds) {
            executor.execute(() -> wait.met().complete(state));
        }
        return holds;
    }

    /** Registers a listener for state changes, and returns an action that removes it. The listener must not block. */
    Runnable listen(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
