package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;
import static org.uitto.laboratory.simulate.program.HistoryChecker.requireEqual;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.laboratory.simulate.program.Values.Entry;

/** Compares the stream of a shared log with what was read of it before its erasures. An entry there may have events of several entities. */
final class ErasureChecker {
    private record Event(String entityId, long sequenceNr, Entry entry) {
        static Event of(EntityEvent.Happened event) {
            return new Event(event.entityId(), event.sequenceNr(), HistoryChecker.entryOf(event.event()));
        }
    }

    private final Map<Event, EventOffset> earlier = new HashMap<>();

    /** The time of the latest request to erase each entity. */
    private final Map<String, Long> requestedNanos = new HashMap<>();

    void onRequested(String entityId, long nowNanos) {
        requestedNanos.put(entityId, nowNanos);
    }

    void onRead(EventEnvelope<EntityEvent> envelope) {
        if (envelope.event() instanceof EntityEvent.Happened happened) {
            earlier.put(Event.of(happened), envelope.offset());
        }
    }

    /** Requires that no repeat has got a result from before a committed erasure of one of its sources. That needs protocol version 9. */
    void checkResult(TransactionCall call, Map<String, Long> erasedNanos) {
        for (String entityId : call.sources()) {
            long requested = requestedNanos.getOrDefault(entityId, -1L);
            long erased = erasedNanos.getOrDefault(entityId, -1L);
            require(
                    call.firstResultNanos >= requested || erased < requested || call.lastAnsweredNanos <= erased,
                    "A repeat has got an erased result",
                    call);
        }
    }

    /** Requires that the erased events are gone, and that the others have kept their offsets. The log must not have been replaced. */
    void check(List<EventEnvelope<EntityEvent>> stream, HistoryChecker history) {
        for (EventEnvelope<EntityEvent> envelope : stream) {
            if (envelope.event() instanceof EntityEvent.Happened happened) {
                requireEqual(
                        "An erasure has changed an offset",
                        earlier.getOrDefault(Event.of(happened), envelope.offset()),
                        envelope.offset(),
                        happened);
            }
        }
        history.byFirstEvent.values().stream()
                .flatMap(handled -> handled.request().stream())
                .forEach(request -> require(
                        request.committedByNanos() >= requestedNanos.getOrDefault(request.entityId, -1L),
                        "An erased event is still there",
                        request));
    }
}
