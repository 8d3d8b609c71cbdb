package org.uitto.events;

import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.function.Creator;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.internal.events.EventPages;

/**
 * Committed events as streams, in the order of the log: each once, none left out. On a node they come from its own replica, elsewhere from any
 * other; a replica that is lost or has fallen behind is changed for another. Thread-safe.
 *
 * <p>Streams run until they are cancelled, those named {@code current} up to what was committed when they began. They fail with an {@link
 * EventsGoneException} if what they are to go on with is gone, with a {@link HistoryDivergedException} if a restore or a recovery has
 * removed events that they have emitted or that their offset covers, and with a {@link java.util.concurrent.TimeoutException} if no replica answers
 * for {@code uitto.proxy.give-up-after}. Whoever begins again after the last offset that he has dealt with misses nothing.
 */
public final class Events {
    private final ActorSystem<?> system;
    private final Function<String, EventPages> groups;

    /** Reads the events of each group from the pages that {@code groups} returns for its name. For the simulation only. */
    @InternalApi
    public Events(ActorSystem<?> system, Function<String, EventPages> groups) {
        this.groups = groups;
        this.system = system;
    }

    /** The events that {@code system} can reach. */
    public static Events of(ActorSystem<?> system) {
        return new Events(system, name -> Raft.get(system).eventPages(name));
    }

    /**
     * The events of a replicated actor.
     *
     * @param name the actor's name
     * @param after the last that has been read; {@link EventOffset#NONE} for all
     */
    public <Event> Source<EventEnvelope<Event>, NotUsed> events(Class<Event> events, String name, EventOffset after) {
        return typed(events, () -> stream(name, after, false).live());
    }

    /** The events of a replicated actor that are committed when the stream begins. */
    public <Event> Source<EventEnvelope<Event>, NotUsed> currentEvents(
            Class<Event> events, String name, EventOffset after) {
        return typed(events, () -> stream(name, after, false).current());
    }

    private EventStream stream(String name, EventOffset after, boolean isMerged) {
        return new EventStream(system, groups.apply(name), name, after, isMerged);
    }

    private static <Event> Source<EventEnvelope<Event>, NotUsed> typed(
            Class<Event> events, Creator<Source<EventEnvelope<Object>, NotUsed>> stream) {
        return Source.lazySource(stream)
                .mapMaterializedValue(started -> NotUsed.getInstance())
                .mapError(
                        CompletionException.class, wrapped -> wrapped.getCause() == null ? wrapped : wrapped.getCause())
                .map(envelope ->
                        new EventEnvelope<>(envelope.offset(), envelope.timestamp(), events.cast(envelope.event())));
    }

    /**
     * The events of entities whose {@link EntityTypeKey#slotOf slot} is in a range, which is Pekko's slice. Those of one entity come in their
     * order, also if the slices are in several {@linkplain org.uitto.entity.ClusterSharding#groups groups}.
     *
     * @param minSlice from 0
     * @param maxSlice to 1,023, inclusive
     * @param after the last that has been read; {@link EventOffset#NONE} for all. An offset goes for all slices of the same groups
     */
    public Source<EventEnvelope<EntityEvent>, NotUsed> eventsBySlices(
            EntityTypeKey<?> typeKey, int minSlice, int maxSlice, EventOffset after) {
        return new EntityStream(system, typeKey, minSlice, maxSlice)
                .after(
                        after,
                        isMerged -> (group, last) -> typed(
                                EntityEvent.class,
                                () -> stream(group, last, isMerged).live()));
    }

    /** The same, of those events that are committed when the stream begins. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> currentEventsBySlices(
            EntityTypeKey<?> typeKey, int minSlice, int maxSlice, EventOffset after) {
        return new EntityStream(system, typeKey, minSlice, maxSlice)
                .after(
                        after,
                        isMerged -> (group, last) -> typed(
                                EntityEvent.class,
                                () -> stream(group, last, isMerged).current()));
    }

    /** The events of one entity. All those of its group are read for that. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> eventsByEntityId(
            EntityTypeKey<?> typeKey, String entityId, EventOffset after) {
        int slice = typeKey.slotOf(entityId);
        return eventsBySlices(typeKey, slice, slice, after)
                .filter(envelope -> envelope.event().entityId().equals(entityId));
    }

    /** The events of one entity that are committed when the stream begins. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> currentEventsByEntityId(
            EntityTypeKey<?> typeKey, String entityId, EventOffset after) {
        int slice = typeKey.slotOf(entityId);
        return currentEventsBySlices(typeKey, slice, slice, after)
                .filter(envelope -> envelope.event().entityId().equals(entityId));
    }
}
