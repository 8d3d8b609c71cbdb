package org.uitto.entity.internal.rebuild;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.NumberedEvent;

/**
 * The replay of one entity on its leader. The committed events are applied in the background. Those that the entity persists meanwhile are
 * collected and applied last, so that its commands never wait. Called on the replica's thread.
 */
final class ReplayJob<Command> {
    private static final int MAX_RECENT_EVENTS = 10_000;

    final EntityReplay<Command> replay;
    private final String entityId;
    private final EntityHistory history;
    private final KryoCodec codec;

    /** The latest proposed events by number, serialized. One that was rejected is overwritten, or lies beyond the entity's last event. */
    private final TreeMap<Long, NumberedEvent> recent = new TreeMap<>();

    private long droppedUpTo;
    private HistoryPosition position = HistoryPosition.START;

    /** The background thread owns {@link #replay} and {@link #position} until this completes. */
    private @Nullable CompletableFuture<Void> reading;

    long requestedAtMillis;

    ReplayJob(String entityId, EntityReplay<Command> replay, EntityHistory history, KryoCodec codec) {
        this.entityId = entityId;
        this.replay = replay;
        this.history = history;
        this.codec = codec;
    }

    /** Starts to read up to {@code lastIndex}, unless it has. All events from before this job must be committed by that index. */
    CompletionStage<Void> read(long lastIndex) {
        if (reading == null) {
            reading = new CompletableFuture<>();
            readPage(lastIndex, reading);
        }
        return reading;
    }

    private void readPage(long lastIndex, CompletableFuture<Void> done) {
        history.read(entityId, position, lastIndex)
                .thenAcceptAsync(
                        page -> {
                            replay.apply(page);
                            position = page.next();
                            if (page.isLast()) {
                                done.complete(null);
                            } else if (!done.isDone()) {
                                readPage(lastIndex, done);
                            }
                        },
                        history.executor())
                .whenComplete((next, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    }
                });
    }

    void cancel() {
        if (reading == null) {
            reading = new CompletableFuture<>();
        }
        reading.cancel(false);
    }

    void onProposed(NumberedEvent event) throws KryoSerializationException {
        recent.put(event.sequenceNr(), event.withEvent(codec.rest(event.event())));
        if (recent.size() > MAX_RECENT_EVENTS) {
            droppedUpTo = recent.pollFirstEntry().getKey();
        }
    }

    /**
     * Applies the collected events up to {@code lastSequenceNr}. Returns false if the job has yet to {@link #read} earlier ones.
     *
     * @throws java.util.concurrent.CompletionException if the history could not be read
     */
    boolean catchUp(long lastSequenceNr) throws KryoSerializationException {
        if (reading == null || !reading.isDone()) {
            return false;
        }
        reading.join();
        if (replay.sequenceNr() < Math.min(droppedUpTo, lastSequenceNr)) {
            reading = null;
            droppedUpTo = 0;
            return false;
        }
        for (NumberedEvent event : recent.headMap(lastSequenceNr, true).values()) {
            if (event.sequenceNr() == replay.sequenceNr() + 1) {
                replay.apply(event.withEvent(codec.wake((RestingValue) event.event())));
            }
        }
        return true;
    }
}
