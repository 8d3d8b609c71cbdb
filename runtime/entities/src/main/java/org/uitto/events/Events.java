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
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.replicated.internal.events.EventPageSource;

/**
 * Streams of committed events, in log order, without duplicates or gaps. A node reads from its own replica and a client
 * from any replica; a stream switches to another replica if its current one fails or falls behind. Thread-safe.
 *
 * <p>Streams run until they are cancelled; the {@code current} variants complete after the events that were committed
 * when they started. A stream fails with an {@link EventsGoneException} if its next events are no longer retained, with
 * a {@link HistoryDivergedException} if a restore or a recovery has removed events that it has emitted or that its
 * offset covers, and with a {@link java.util.concurrent.TimeoutException} if no replica replies within
 * {@code uitto.proxy.give-up-after}. A consumer that restarts from its last processed offset misses no event.
 *
 * <p>After a split, a stream reads the old group first, and may need a leader in the type's first group. A {@code current} stream may then
 * also deliver newer events of a group that its node did not know at the start.
 */
public final class Events {
    private final ActorSystem<?> system;
    private final Function<String, EventPageSource> groups;

    /**
     * Reads the events of each group from the pages that {@code groups} returns for its name. For the simulation only.
     *
     * @hidden
     */
    @InternalApi
    public Events(ActorSystem<?> system, Function<String, EventPageSource> groups) {
        this.groups = groups;
        this.system = system;
    }

    /** Returns the event streams of the groups that {@code system} can reach. */
    public static Events of(ActorSystem<?> system) {
        return new Events(system, name -> Raft.get(system).eventPages(name));
    }

    /**
     * Streams the events of a replicated actor.
     *
     * @param name the actor's name
     * @param after the offset of the last processed event; {@link EventOffset#NONE} for all events
     */
    public <Event> Source<EventEnvelope<Event>, NotUsed> events(Class<Event> events, String name, EventOffset after) {
        return typed(events, name, () -> stream(name, after).live());
    }

    /** Streams the events of a replicated actor that are committed when the stream starts. */
    public <Event> Source<EventEnvelope<Event>, NotUsed> currentEvents(
            Class<Event> events, String name, EventOffset after) {
        return typed(events, name, () -> stream(name, after).current());
    }

    private GroupEventStream stream(String name, EventOffset after) {
        return new GroupEventStream(system, groups.apply(name), name, after);
    }

    private static <Event> Source<EventEnvelope<Event>, NotUsed> typed(
            Class<Event> events, String name, Creator<Source<EventEnvelope<Object>, NotUsed>> stream) {
        return typed(
                events,
                Source.lazySource(stream)
                        .mapMaterializedValue(_ -> NotUsed.getInstance())
                        .map(envelope -> {
                            if (envelope.event() instanceof EntityEvent.SlicesMoved cut
                                    && cut.firstSlice() == 0) { // A split keeps the first slices.
                                throw new IllegalStateException(
                                        "The entity type of " + name
                                                + " has moved, so its later events are in another group. Continue from the last offset with Events.eventsBySlices, which follows moves.");
                            }
                            return envelope;
                        }));
    }

    static <Event> Source<EventEnvelope<Event>, NotUsed> typed(
            Class<Event> events, Source<EventEnvelope<Object>, NotUsed> stream) {
        return unwrapped(stream)
                .filter(envelope -> !RebuiltState.isIn(envelope.event()))
                .map(envelope ->
                        new EventEnvelope<>(envelope.offset(), envelope.timestamp(), events.cast(envelope.event())));
    }

    static <T> Source<T, NotUsed> unwrapped(Source<T, NotUsed> source) {
        return source.mapError(
                CompletionException.class, wrapped -> wrapped.getCause() == null ? wrapped : wrapped.getCause());
    }

    /**
     * Streams the events of the entities whose {@linkplain EntityTypeKey#sliceOf slice} is in a range. The events of
     * each entity are in order, even if the range spans several {@linkplain org.uitto.entity.ClusterSharding#groups
     * groups}, and across splits.
     *
     * @param minSlice the first slice, at least 0
     * @param maxSlice the last slice, inclusive, at most 1,023
     * @param after the offset of the last processed event; {@link EventOffset#NONE} for all events. An offset stays valid
     *     when groups are split, for the slice range that it was read from
     */
    public Source<EventEnvelope<EntityEvent>, NotUsed> eventsBySlices(
            EntityTypeKey<?> typeKey, int minSlice, int maxSlice, EventOffset after) {
        return slices(typeKey, minSlice, maxSlice).after(after, true);
    }

    /** Like {@link #eventsBySlices}, but only for the events that are committed when the stream starts. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> currentEventsBySlices(
            EntityTypeKey<?> typeKey, int minSlice, int maxSlice, EventOffset after) {
        return slices(typeKey, minSlice, maxSlice).after(after, false);
    }

    EntityEventStream slices(EntityTypeKey<?> typeKey, int minSlice, int maxSlice) {
        return new EntityEventStream(new EntityGroupSources(system, typeKey, groups), typeKey, minSlice, maxSlice);
    }

    /**
     * Emits the offset that follows the events of a replicated actor that are committed when the source starts. A stream after it has
     * each event of a command that is sent once the offset has been emitted. It needs a leader, and no retained events.
     */
    public Source<EventOffset, NotUsed> endOffset(String name) {
        return unwrapped(
                Source.lazyCompletionStage(() -> stream(name, EventOffset.NONE).end()));
    }

    /** Like {@link #endOffset(String)}, for {@link #eventsBySlices} with all slices. */
    public Source<EventOffset, NotUsed> endOffset(EntityTypeKey<?> typeKey) {
        return endOffset(typeKey, 0, EntityTypeKey.SLICES - 1);
    }

    /** Like {@link #endOffset(String)}, for {@link #eventsBySlices} with the same slices. */
    public Source<EventOffset, NotUsed> endOffset(EntityTypeKey<?> typeKey, int minSlice, int maxSlice) {
        return slices(typeKey, minSlice, maxSlice).endOffset();
    }

    /** Like {@link #endOffset(String)}, for {@link #eventsByEntityId}. */
    public Source<EventOffset, NotUsed> endOffset(EntityTypeKey<?> typeKey, String entityId) {
        return endOffset(typeKey, typeKey.sliceOf(entityId), typeKey.sliceOf(entityId));
    }

    /**
     * Streams the events of one entity. The first such query on a replica indexes its group; later ones read only the entity's events. That
     * is repeated after a restart or an erasure, and at least hourly if events expire.
     */
    public Source<EventEnvelope<EntityEvent>, NotUsed> eventsByEntityId(
            EntityTypeKey<?> typeKey, String entityId, EventOffset after) {
        return ofEntity(typeKey, entityId, after, true);
    }

    /** Streams the events of one entity that are committed when the stream starts. */
    public Source<EventEnvelope<EntityEvent>, NotUsed> currentEventsByEntityId(
            EntityTypeKey<?> typeKey, String entityId, EventOffset after) {
        return ofEntity(typeKey, entityId, after, false);
    }

    private Source<EventEnvelope<EntityEvent>, NotUsed> ofEntity(
            EntityTypeKey<?> typeKey, String entityId, EventOffset after, boolean isLive) {
        int slice = typeKey.sliceOf(entityId);
        Events selected = new Events(system, name -> {
            EventPageSource pages = groups.apply(name);
            pages.selectEntity(entityId);
            return pages;
        });
        return selected.slices(typeKey, slice, slice)
                .after(after, isLive)
                .filter(envelope -> envelope.event().entityId().equals(entityId));
    }
}
