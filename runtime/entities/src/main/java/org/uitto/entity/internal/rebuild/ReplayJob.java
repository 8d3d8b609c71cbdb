package org.uitto.entity.internal.rebuild;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * The replay of one life of an entity on its leader. The committed events are applied in the background. Those that the entity persists
 * meanwhile are collected and applied last, so that its commands never wait. Called on the replica's thread.
 *
 * <p>A sequence number identifies an event only within a life. A job is therefore the identity of the entity's latest life, and must be
 * discarded as soon as an event {@linkplain #isOutdatedBy outdates} it.
 */
final class ReplayJob<Command> {
    /** The last sequence number of an entity that does not exist. */
    static final long ABSENT = -1;

    private static final int MAX_RECENT_EVENTS = 10_000;

    final EntityReplay<Command> replay;

    /** The differences between the events of the history and the classes of this node. */
    final VersionDifferences differences = VersionDifferences.ofUnconverted();

    private final String entityId;
    private final EntityHistory history;
    private final KryoCodec codec;

    /** The latest events that were proposed since this job was created, serialized. */
    private final Queue<NumberedEvent> recent = new ArrayDeque<>();

    /** The number of the last event that {@link #recent} had no space for. */
    private long droppedUpTo;

    /** The number of the life's last event, or {@link #ABSENT}; 0 if its events are from before protocol version 3. */
    private long lastSequenceNr;

    private HistoryPosition position = HistoryPosition.START;

    /** The background thread owns {@link #replay} and {@link #position} until this completes. */
    private @Nullable CompletableFuture<Void> reading;

    long requestedAtMillis;

    ReplayJob(
            String entityId,
            long lastSequenceNr,
            EntityReplay<Command> replay,
            EntityHistory history,
            KryoCodec codec) {
        this.entityId = entityId;
        this.lastSequenceNr = lastSequenceNr;
        this.replay = replay;
        this.history = history;
        this.codec = codec;
    }

    /** Returns whether {@code event} starts another life, or is a deletion, which no rebuild undoes. */
    boolean isOutdatedBy(EntityEvent event) {
        return event instanceof EntityEvent.Deleted
                || (event instanceof EntityEvent.Happened happened
                        && happened.sequenceNr() == 1
                        && lastSequenceNr != 0);
    }

    /**
     * Returns the job for the life after this one. It collects all events of that life and reads no history, so a rebuild also finishes
     * for an entity whose lives are shorter than a replay.
     */
    ReplayJob<Command> next(EntityReplay<Command> empty) {
        ReplayJob<Command> next = new ReplayJob<>(entityId, ABSENT, empty, history, codec);
        next.reading = CompletableFuture.completedFuture(null);
        next.requestedAtMillis = requestedAtMillis;
        return next;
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
        history.read(entityId, position, lastIndex, differences)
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
                .whenComplete((_, failure) -> {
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

    /** Collects an event of this life that the leader has accepted. */
    void onProposed(NumberedEvent event) throws KryoSerializationException {
        recent.add(event.withEvent(codec.rest(event.event())));
        lastSequenceNr = event.sequenceNr();
        if (recent.size() > MAX_RECENT_EVENTS) {
            droppedUpTo = recent.remove().sequenceNr();
        }
    }

    /**
     * Applies the collected events. Returns false if the job has yet to {@link #read} earlier ones.
     *
     * @throws java.util.concurrent.CompletionException if the history could not be read
     */
    boolean catchUp() throws KryoSerializationException {
        if (reading == null || !reading.isDone()) {
            return false;
        }
        reading.join();
        if (replay.sequenceNr() < droppedUpTo) {
            reading = null;
            droppedUpTo = 0;
            return false;
        }
        for (NumberedEvent event : recent) {
            if (event.sequenceNr() == replay.sequenceNr() + 1) {
                replay.apply(event.withEvent(codec.wake((RestingValue) event.event())));
            }
        }
        return true;
    }

    /** Returns why the replay is not the result of all events of this life, if there is a reason. */
    Optional<String> refusal() {
        return replay.refusal(lastSequenceNr == ABSENT ? replay.sequenceNr() : lastSequenceNr);
    }
}
