package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.history.EventPage;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.part.InPart;

/**
 * Removes erased events from the pages of a group that does not run, without the application's classes. Pass all pages to {@link #findErasures}, and
 * then to {@link #apply}. Not thread-safe.
 *
 * <p>It needs the event of the erasure. A section is therefore full if its source no longer keeps that event.
 */
public final class OfflinePurge {
    private final ValueCodec codec;
    private final EntityAddressing entities;
    private Erasures erasures = Erasures.NONE;

    public OfflinePurge(ActorSystem<?> system, EntityAddressing entities) {
        this.codec = new ValueCodec(system);
        this.entities = entities;
    }

    /** Notes the erasures in the next page. */
    public void findErasures(EventPage page) throws IOException {
        try {
            EventPageCodec.read(page, codec, (index, _, events, end, schemas) -> {
                while (events.position() < end) {
                    subjectOf(events, schemas).ifPresent(subject -> erasures = erasures.after(subject, index));
                }
            });
        } catch (CodecException e) {
            throw new IOException(
                    "Cannot read the events from log index " + page.firstIndex() + ": " + e.getMessage(), e);
        }
    }

    /** Returns {@code page} without the events that are erased. */
    public EventPage apply(EventPage page) {
        ErasedEventFilter.EntityReader reader = (events, schemas, _) -> subjectOf(events, schemas)
                .map(EntityAddressing.Subject::entityId)
                .filter(id -> !id.isEmpty());
        return page.firstIndex() < erasures.lastIndex()
                ? new ErasedEventFilter(erasures, reader).apply(page, codec)
                : page;
    }

    /** Advances past one event. */
    private Optional<EntityAddressing.Subject> subjectOf(Input events, ClassShapes schemas) {
        try {
            return outlineOf(events, schemas).map(entities::subjectOf);
        } catch (CodecException ofNoEntity) {
            return Optional.empty();
        }
    }

    /** Only Uitto's own events are deserialized. */
    private Optional<Object> outlineOf(Input events, ClassShapes schemas) throws CodecException {
        if (PartFrame.isNext(events)) {
            PartFrame frame = PartFrame.enter(events);
            return frame.isEmpty()
                    ? Optional.empty()
                    : outlineOf(events, schemas).map(own -> new InPart(frame.part(), own));
        }
        int start = events.position();
        events.readInt(); // The serializer.
        events.readString(); // The manifest.
        events.skip(events.readInt());
        Optional<Object> placeholder =
                codec.readKryoValue(events, start, (manifest, value) -> entities.placeholder(manifest, value, schemas));
        if (placeholder.isPresent()) {
            return placeholder;
        }
        events.setPosition(start);
        return Optional.of(codec.read(events, schemas, ReadMode.PLAIN));
    }
}
