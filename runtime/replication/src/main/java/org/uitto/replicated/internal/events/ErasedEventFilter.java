package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;

/**
 * Removes the events of erased entities from pages. It removes whole commands, or puts blanks in a transaction that has other entities too, so the
 * offsets of other events stay the same. Immutable.
 */
public record ErasedEventFilter(Erasures erasures, EntityReader entities) {
    /** Removes nothing. */
    static final ErasedEventFilter NONE = new ErasedEventFilter(Erasures.NONE, (_, _, _) -> Optional.empty());

    /** Finds the entity of a serialized event, even if the application's classes cannot read it. Thread-safe. */
    public interface EntityReader {
        /** Returns the entity of the event at the position of {@code events}, if it has one, and advances past the event. */
        Optional<String> entityOf(Input events, ClassShapes schemas, ValueCodec codec);
    }

    /** Returns {@code page} without erased events. */
    EventPage apply(EventPage page, ValueCodec codec) {
        try {
            return EventPageCodec.rewrite(
                    page,
                    codec,
                    (index, events, end, schemas) -> index >= erasures.lastIndex()
                            ? null
                            : new CommandEvents(events, end, schemas, entities, codec)
                                    .without(entity -> index < erasures.indexOf(entity)));
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "Cannot filter out the events of erased entities: cannot deserialize the events from log index "
                            + page.firstIndex(),
                    e);
        }
    }
}
