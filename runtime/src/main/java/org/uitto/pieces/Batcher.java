package org.uitto.pieces;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages of many groups into one batch per destination, without copying them. It uses no timer: the
 * first message that waits submits a flush task, and the messages of the tasks that run before it join the batch. While
 * only one group sends, nothing waits. The messages for a destination keep their order. Thread-safe.
 *
 * @param <D> the type of destinations
 * @param <M> the type of messages
 */
@InternalApi
public final class Batcher<D, M> {
    private static final class Batch<M> {
        final List<M> messages = new ArrayList<>();
        long lengthBytes;
    }

    private final int maxBytes;
    private final Executor executor;
    private final BiConsumer<D, List<M>> link;
    private final Runnable flushTask = this::onFlushTask;
    private final Map<D, Batch<M>> waiting = new LinkedHashMap<>();
    private @Nullable Object latestGroup;
    private boolean isFlushSubmitted;

    /**
     * Creates an empty batcher.
     *
     * @param maxBytes the maximum size of a batch, unless a single message is larger
     * @param executor runs a flush after the tasks that it already has
     * @param link sends a batch; called with this object's lock held, so it must not block
     */
    public Batcher(int maxBytes, Executor executor, BiConsumer<D, List<M>> link) {
        this.maxBytes = maxBytes;
        this.executor = executor;
        this.link = link;
    }

    /** Sends a message of {@code group}. One that fills a batch by itself is sent immediately. */
    public void send(Object group, D to, M message, long lengthBytes) {
        if (add(group, to, message, lengthBytes)) {
            executor.execute(flushTask);
        }
    }

    /** Returns whether the caller must submit a flush task. */
    private synchronized boolean add(Object group, D to, M message, long lengthBytes) {
        boolean isOnlyGroup = waiting.isEmpty() && group.equals(latestGroup);
        latestGroup = group;
        Batch<M> batch = isOnlyGroup ? null : waiting.get(to);
        if (batch != null && batch.lengthBytes + lengthBytes > maxBytes) {
            waiting.remove(to);
            link.accept(to, batch.messages);
            batch = null;
        }
        if (isOnlyGroup || lengthBytes > maxBytes) {
            link.accept(to, List.of(message));
            return false;
        }
        if (batch == null) {
            batch = new Batch<>();
            waiting.put(to, batch);
        }
        batch.messages.add(message);
        batch.lengthBytes += lengthBytes;
        boolean needsTask = !isFlushSubmitted;
        isFlushSubmitted = true;
        return needsTask;
    }

    private synchronized void onFlushTask() {
        isFlushSubmitted = false;
        flush();
    }

    /** Sends all waiting messages. */
    public synchronized void flush() {
        try {
            waiting.forEach((to, batch) -> link.accept(to, batch.messages));
        } finally {
            waiting.clear();
        }
    }
}
