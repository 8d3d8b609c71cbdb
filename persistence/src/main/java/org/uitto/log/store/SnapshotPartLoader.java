package org.uitto.log.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.jspecify.annotations.Nullable;

/**
 * Loads snapshot parts from a snapshot store one at a time, because its replies do not identify the request. Caches the
 * last part, which is read chunk by chunk. Used by one actor.
 */
final class SnapshotPartLoader {
    /**
     * Identifies a part of a snapshot.
     *
     * @param number 1-based
     */
    record Part(int slot, int number) {}

    /**
     * Receives a part: its bytes, or null if it is missing or failed to load. The failure is null unless loading
     * failed.
     */
    @FunctionalInterface
    interface Callback {
        void accept(byte @Nullable [] bytes, @Nullable Throwable failure);
    }

    private record PendingRead(Part part, Callback callback) {}

    private final Consumer<Part> load;
    private final Deque<PendingRead> waiting = new ArrayDeque<>();
    private @Nullable Part cachedPart;
    private byte @Nullable [] cached;
    /** The number of queued reads that may still return the old contents of a slot. */
    private int staleReads;

    private boolean loading;

    /** @param load requests a part from the store */
    SnapshotPartLoader(Consumer<Part> load) {
        this.load = load;
    }

    /** Passes the part to {@code callback}, immediately or later. */
    void read(Part part, Callback callback) {
        waiting.add(new PendingRead(part, callback));
        loadNext();
    }

    private void loadNext() {
        // Also serves repeated requests that arrived while the part was loading.
        while (!loading && !waiting.isEmpty() && waiting.getFirst().part().equals(cachedPart)) {
            waiting.remove().callback().accept(cached, null);
        }
        if (!loading && !waiting.isEmpty()) {
            loading = true;
            load.accept(waiting.getFirst().part());
        }
    }

    /** Invalidates the cache, because a slot is about to be overwritten. */
    void invalidate() {
        cachedPart = null;
        cached = null;
        staleReads = waiting.size();
    }

    void onLoaded(LoadSnapshotResult result) {
        byte[] bytes = result.snapshot().isEmpty()
                ? null
                : result.snapshot().get().snapshot() instanceof byte[] found ? found : null;
        complete(bytes, null);
    }

    void onFailed(Throwable cause) {
        complete(null, cause);
    }

    private void complete(byte @Nullable [] bytes, @Nullable Throwable failure) {
        if (!loading) {
            return; // The reply to the actor's recovery, which loads nothing.
        }
        loading = false;
        PendingRead complete = waiting.remove();
        boolean isCacheable = bytes != null && staleReads == 0;
        cachedPart = isCacheable ? complete.part() : null;
        cached = isCacheable ? bytes : null;
        staleReads = Math.max(0, staleReads - 1);
        complete.callback().accept(bytes, failure);
        loadNext();
    }
}
