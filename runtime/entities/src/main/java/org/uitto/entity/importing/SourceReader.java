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
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * Groups an entity's events from the old journal into batches, starting after its last imported event. The events that
 * an adapter produces from one stored event stay in one batch. Not thread-safe.
 */
final class SourceReader {
    /** The approximate overhead per event, in addition to its own bytes and the entity id. */
    private static final int OVERHEAD_BYTES = 16;

    /** The required start of the events in the journal. */
    enum Start {
        /** At the last event that the entity has, or directly after it. An empty journal may hide deleted events. */
        AT_KNOWN_EVENT,
        /** Directly after the latest snapshot, if there are any. */
        AFTER_SNAPSHOT,
        ANYWHERE
    }

    private final KryoCodec codec;
    private final ImportTranslator translator;
    private final Start start;

    /** The size of a batch, unless a single event is larger. */
    private final int maxBytes;

    private final int bytesEach;
    private final long lastImported;
    private boolean isEmpty = true;

    /** The sequence number before the first gap that has not been checked; 0 if there is none. */
    private long beforeGap;

    /** The sequence number of the last event that was returned in a batch. */
    private long after;

    private List<OldEvent> pending = new ArrayList<>();
    private long pendingBytes;

    /** The sequence number of the latest event, which more events may share; initially {@link #lastImported}. */
    private long number;

    private List<Object> current = new ArrayList<>();
    private long currentBytes;

    /** @param lastImported the sequence number of the entity's last imported event */
    SourceReader(ActorSystem<?> system, ImportTranslator translator, String entityId, long lastImported, Start start) {
        Config config = system.settings().config();
        this.codec = KryoCodec.get(system);
        this.translator = translator;
        this.start = start;
        this.maxBytes = (int) Math.min(
                        config.getBytes("uitto.proxy.max-command-bytes"),
                        config.getBytes("uitto.replica.max-event-bytes"))
                / 2;
        this.bytesEach = entityId.getBytes(StandardCharsets.UTF_8).length + OVERHEAD_BYTES;
        this.lastImported = lastImported;
        this.after = lastImported;
        this.number = lastImported;
    }

    /**
     * Returns the sequence number to read from. Reading the last imported event again shows whether later ones were
     * deleted.
     */
    long from() {
        return Math.max(1, lastImported);
    }

    /** Adds an event. Returns the events before it if they fill a batch, and otherwise an empty batch. */
    ImportBatch add(StoredEvent stored) throws KryoSerializationException {
        long next = stored.sequenceNr();
        if (isEmpty) {
            requireNoMissingPrefix(next);
            isEmpty = false;
        } else if (next > number + 1 && beforeGap == 0) {
            beforeGap = number;
        }
        if (next <= lastImported) {
            return new ImportBatch(after, List.of(), false);
        }
        List<Object> events = translator.events(stored);
        long bytes = bytesEach;
        for (Object event : events) {
            bytes += bytesEach + bytesOf(event);
        }
        ImportBatch full = new ImportBatch(after, List.of(), false);
        if (next != number) {
            completeCurrent();
            if (pendingBytes + bytes > maxBytes) {
                full = take(false);
            }
            number = next;
        }
        for (Object event : events) {
            // Kryo writes the list of an OldEvent, and delegates to another serializer only inside a wrapper.
            current.add(codec.bindings().delegateFor(event) == null ? event : NumberedEvent.of(next, event));
        }
        currentBytes += bytes;
        return full;
    }

    private void requireNoMissingPrefix(long first) {
        if (first > lastImported + 1 && start != Start.ANYWHERE) {
            throw new MissingEventsException(
                    "Its events from " + (lastImported + 1) + " to " + (first - 1) + " are not in the journal.");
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
            return codec.rest(event).lengthBytes();
        } catch (UnregisteredClassException e) {
            throw new RunFailedException(
                    new ConfigurationException("An imported event cannot be serialized. " + e.getMessage(), e));
        }
    }

    /** Completes the current sequence number. */
    private void completeCurrent() {
        if (number > after) {
            pending.add(new OldEvent(number, current));
            pendingBytes += currentBytes;
        }
        current = new ArrayList<>();
        currentBytes = 0;
    }

    private ImportBatch take(boolean isEnd) {
        ImportBatch batch = new ImportBatch(after, pending, isEnd);
        after = batch.upTo();
        pending = new ArrayList<>();
        pendingBytes = 0;
        return batch;
    }

    /** Returns the final batch. */
    ImportBatch finish() {
        if (isEmpty && start == Start.AT_KNOWN_EVENT) {
            throw new MissingEventsException(
                    lastImported == 0
                            ? "It has no events in the journal."
                            : "Event " + lastImported
                                    + ", the last that was imported, and any later ones are not in the journal.");
        }
        completeCurrent();
        return take(true);
    }
}
