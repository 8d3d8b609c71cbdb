package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.part.Blank;

/** Deserializes the application's events from event pages. Not thread-safe. */
public final class EventReader {
    /** Refuses events as a rebuild does. */
    public static final VersionListener CHECKING = new VersionListener() {
        @Override
        public void onOtherVersion(String className, boolean isNewer) {}

        @Override
        public boolean mayBeUnconverted() {
            return true;
        }

        @Override
        public boolean usesImportedVersions() {
            return true;
        }
    };

    private final ValueCodec codec;
    private final EntityAddressing entities;

    /** Creates a reader that uses the classes and serializers of {@code system}. */
    public EventReader(ActorSystem<?> system) {
        this(system, EntityAddressing.NONE);
    }

    /** Creates a reader that returns the placeholders of {@code entities} for events that it cannot deserialize. */
    public EventReader(ActorSystem<?> system, EntityAddressing entities) {
        this.codec = new ValueCodec(system);
        this.entities = entities;
    }

    /**
     * The events that one command has persisted.
     *
     * @param index the index of its log entry
     * @param timeMillis the group's time when it was handled, in milliseconds since the epoch
     * @param events the events in order; at least one
     */
    public record Persisted(long index, long timeMillis, List<Object> events) {
        /** Copies the list. */
        public Persisted {
            events = List.copyOf(events);
        }

        /** Returns the events without the {@link Blank}s, which only keep the positions of the others. */
        public List<Object> withoutBlanks() {
            return events.stream().filter(event -> event != Blank.INSTANCE).toList();
        }
    }

    /**
     * Returns the events on {@code page} from {@code firstIndex}.
     *
     * @throws IllegalStateException if an event cannot be deserialized with this system's classes
     */
    public List<Persisted> read(EventPage page, long firstIndex) {
        return read(page, firstIndex, CHECKING);
    }

    /** Like {@link #read(EventPage, long)}. If {@code mode} is a {@code VersionListener}, an event whose migration was removed is unreadable. */
    public List<Persisted> read(EventPage page, long firstIndex, ReadMode mode) {
        List<Persisted> found = new ArrayList<>();
        long[] nextIndex = {firstIndex};
        try {
            EventPageCodec.read(page, codec, (index, timeMillis, input, end, schemas) -> {
                if (index >= nextIndex[0]) { // Pages may overlap.
                    nextIndex[0] = index + 1;
                    found.add(new Persisted(index, timeMillis, events(input, end, schemas, mode)));
                }
            });
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "Cannot deserialize the event at index " + (nextIndex[0] - 1) + ": " + e.getMessage()
                            + ". Update this system to the classes and registrations of the nodes that write the events.",
                    e);
        }
        return found;
    }

    private List<Object> events(Input input, int end, ClassShapes schemas, ReadMode mode) throws CodecException {
        List<Object> events = new ArrayList<>(1);
        while (input.position() < end) {
            int start = input.position();
            try {
                events.add(codec.read(input, schemas, mode));
            } catch (CodecException e) {
                events.add(codec.readKryoValue(
                                input, start, (manifest, event) -> entities.placeholder(manifest, event, schemas))
                        .orElseThrow(() -> e));
            }
        }
        return events;
    }
}
