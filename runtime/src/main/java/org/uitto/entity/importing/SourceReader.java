package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.OldEvent;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.UnregisteredClassException;

/**
 * Makes batches of the events of an entity as they come from the journal, from the last one on that it has had. What an event adapter has made of
 * one event stays together. Not thread-safe.
 */
final class SourceReader {
    /** What an event takes beside its own bytes and the id of its entity, about. */
    private static final int BYTES_AROUND = 16;

    /** Where the events in the journal must start. */
    enum Start {
        /** At the last event that the entity has, or directly after it. An empty journal may hide deleted events. */
        AT_KNOWN_EVENT,
        /** Directly after the latest snapshot, if there are any. */
        AFTER_SNAPSHOT,
        ANYWHERE
    }

    private final KryoCodec codec;
    private final Translator translator;
    private final Start start;

    /** The size of a batch, unless a single event is larger. */
    private final int maxBytes;

    private final int bytesEach;
    private final long known;
    private boolean isEmpty = true;

    /** The sequence number before the first gap that has not been checked; 0 if there is none. */
    private long beforeGap;

    /** The number of the last event that has left in a batch. */
    private long after;

    private List<OldEvent> gathered = new ArrayList<>();
    private long gatheredBytes;

    /** The event that came last, of which there may be more; its number is that of {@link #known} if there is none. */
    private long number;

    private List<Object> current = new ArrayList<>();
    private long currentBytes;

    /** @param known the number of the last event that the entity has had */
    SourceReader(ActorSystem<?> system, Translator translator, String entityId, long known, Start start) {
        Config config = system.settings().config();
        this.codec = KryoCodec.get(system);
        this.translator = translator;
        this.start = start;
        this.maxBytes = (int) Math.min(
                        config.getBytes("uitto.proxy.max-command-bytes"),
                        config.getBytes("uitto.replica.max-event-bytes"))
                / 2;
        this.bytesEach = entityId.getBytes(StandardCharsets.UTF_8).length + BYTES_AROUND;
        this.known = known;
        this.after = known;
        this.number = known;
    }

    /** With what number to begin: the last event that is known shows whether any behind it were deleted. */
    long from() {
        return Math.max(1, known);
    }

    /** Takes an event, and gives those before it if they are enough; else a batch without any. */
    Batch add(StoredEvent stored) throws KryoSerializationException {
        long next = stored.sequenceNr();
        if (isEmpty) {
            requireBeginning(next);
            isEmpty = false;
        } else if (next > number + 1 && beforeGap == 0) {
            beforeGap = number;
        }
        if (next <= known) {
            return new Batch(after, List.of(), false);
        }
        List<Object> events = translator.events(stored);
        long bytes = bytesEach;
        for (Object event : events) {
            bytes += bytesEach + bytesOf(event);
        }
        Batch full = new Batch(after, List.of(), false);
        if (next != number) {
            close();
            if (gatheredBytes + bytes > maxBytes) {
                full = take(false);
            }
            number = next;
        }
        current.addAll(events);
        currentBytes += bytes;
        return full;
    }

    private void requireBeginning(long first) {
        if (first > known + 1 && start != Start.ANYWHERE) {
            throw new MissingEventsException(
                    "Its events from " + (known + 1) + " to " + (first - 1) + " are not in the journal.");
        }
    }

    /** Returns the sequence number before the first gap since the last call, or 0 if there was no gap. */
    long takeEventBeforeGap() {
        long taken = beforeGap;
        beforeGap = 0;
        return taken;
    }

    private int bytesOf(Object event) throws KryoSerializationException {
        try {
            return codec.toBytes(event).length;
        } catch (UnregisteredClassException e) {
            throw new RunFailedException(new ConfigurationException(
                    "uitto.kryo.registrations: an old event can't be stored. " + e.getMessage(), e));
        }
    }

    /** No more belongs to the event that came last. */
    private void close() {
        if (number > after) {
            gathered.add(new OldEvent(number, current));
            gatheredBytes += currentBytes;
        }
        current = new ArrayList<>();
        currentBytes = 0;
    }

    private Batch take(boolean isEnd) {
        Batch batch = new Batch(after, gathered, isEnd);
        after = batch.upTo();
        gathered = new ArrayList<>();
        gatheredBytes = 0;
        return batch;
    }

    /** What is left at the end. */
    Batch rest() {
        if (isEmpty && start == Start.AT_KNOWN_EVENT) {
            throw new MissingEventsException(
                    known == 0
                            ? "It has no events in the journal."
                            : "Event " + known
                                    + ", the last that was imported, and any later ones are not in the journal.");
        }
        close();
        return take(true);
    }
}
