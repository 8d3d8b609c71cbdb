package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Turns pages of committed events into what the application has persisted. Not thread-safe. */
public final class EventReader {
    private final ValueCodec codec;

    /** One that reads by the classes and serializers of {@code system}. */
    public EventReader(ActorSystem<?> system) {
        this.codec = new ValueCodec(system);
    }

    /**
     * What a command has persisted.
     *
     * @param index of its entry in the log
     * @param timeMillis when it was handled, by the group's time, in milliseconds since 1970
     * @param events in order, at least one
     */
    public record Persisted(long index, long timeMillis, List<Object> events) {
        /** Makes one. */
        public Persisted {
            events = List.copyOf(events);
        }
    }

    /**
     * The events on {@code page} from {@code firstIndex} on.
     *
     * @throws IllegalStateException if this system's classes can't read one
     */
    public List<Persisted> read(EventPage page, long firstIndex) {
        List<Persisted> found = new ArrayList<>();
        long[] at = {firstIndex};
        try {
            EventLayout.read(page, codec, (index, timeMillis, input, end, shapes) -> {
                if (index >= at[0]) { // Pages may overlap.
                    at[0] = index + 1;
                    found.add(new Persisted(index, timeMillis, events(input, end, shapes)));
                }
            });
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "The event at index " + (at[0] - 1) + " can't be read here: " + e.getMessage()
                            + ". Does this system have the classes and registrations of the nodes that write events? Update it.",
                    e);
        }
        return found;
    }

    private List<Object> events(Input input, int end, ClassShapes shapes) throws CodecException {
        List<Object> events = new ArrayList<>(1);
        while (input.position() < end) {
            events.add(codec.read(input, shapes, codec::tell));
        }
        return events;
    }
}
