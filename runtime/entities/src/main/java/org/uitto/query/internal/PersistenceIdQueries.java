package org.uitto.query.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityIdSource;
import org.uitto.entity.internal.routing.EntityTypeInfo;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;

/**
 * Lists the persistence ids of entities from their groups' states, so it does not depend on retained events. Ids that do not
 * end with the entity id are stored only in the events, and are read from these.
 */
public final class PersistenceIdQueries {
    private static final int LAST_SLICE = EntityTypeKey.SLICES - 1;

    private final ActorSystem<?> system;
    private final EntityTypes types;
    private final Duration timeout;

    PersistenceIdQueries(ActorSystem<?> system, EntityTypes types, Duration timeout) {
        this.system = system;
        this.types = types;
        this.timeout = timeout;
    }

    /** Streams the ids of the existing entities, ordered by type, slice and id. */
    public Source<String, NotUsed> current() {
        return after(Optional.empty());
    }

    /** Streams the part of {@link #current} that follows {@code afterId}. */
    public Source<String, NotUsed> after(Optional<String> afterId) {
        return Source.single(afterId).flatMapConcat(after -> {
            List<EntityTypeInfo> all = types.known(_ -> true).stream()
                    .sorted(Comparator.comparing(type -> type.key().name()))
                    .toList();
            if (all.isEmpty()) {
                throw noTypes();
            } else if (after.isEmpty()) {
                return Source.from(all).flatMapConcat(type -> list(type, Optional.empty()));
            }
            EntityTypeInfo first = typeOf(after.get(), all);
            return list(first, after)
                    .concat(Source.from(all.subList(all.indexOf(first) + 1, all.size()))
                            .flatMapConcat(type -> list(type, Optional.empty())));
        });
    }

    private static EntityTypeInfo typeOf(String persistenceId, List<EntityTypeInfo> all) {
        List<EntityTypeInfo> matching = all.stream()
                .filter(type ->
                        type.idPrefix().filter(persistenceId::startsWith).isPresent())
                .toList();
        if (matching.isEmpty()) {
            matching = all.stream().filter(type -> type.idPrefix().isEmpty()).toList();
        }
        if (matching.size() != 1) {
            throw new IllegalArgumentException(
                    "Cannot list the persistence ids after " + persistenceId + ": it matches " + matching.size()
                            + " entity types, not one. Use currentPersistenceIds() without paging.");
        }
        return matching.getFirst();
    }

    /** Streams the ids of the existing entities and then of new ones, each once. Keeps them in memory. */
    public Source<String, NotUsed> live() {
        return EventQueries.failIfNone(types.live(), timeout, PersistenceIdQueries::noTypes)
                .flatMapMerge(Integer.MAX_VALUE, this::live);
    }

    /** Takes the offset before the listing, so that an entity that is created in between is not missed. */
    private Source<String, NotUsed> live(EntityTypeInfo type) {
        Events events = Events.of(system);
        return events.endOffset(type.key()).flatMapConcat(end -> {
            Set<String> seen = new HashSet<>();
            return list(type, Optional.empty())
                    .concatLazy(idsIn(events.eventsBySlices(type.key(), 0, LAST_SLICE, end), type))
                    .filter(seen::add);
        });
    }

    private static Source<String, NotUsed> idsIn(
            Source<EventEnvelope<EntityEvent>, NotUsed> events, EntityTypeInfo type) {
        return events.map(EventEnvelope::event)
                .collectType(EntityEvent.Happened.class)
                .map(event -> event.persistenceId(type.key()));
    }

    private Source<String, NotUsed> list(EntityTypeInfo type, Optional<String> afterId) {
        return type.idPrefix()
                .map(prefix -> fromStates(type, prefix, afterId))
                .orElseGet(() -> fromEvents(type, afterId));
    }

    /** For one materialization. */
    private Source<String, NotUsed> fromEvents(EntityTypeInfo type, Optional<String> afterId) {
        return idsIn(Events.of(system).currentEventsBySlices(type.key(), 0, LAST_SLICE, EventOffset.NONE), type)
                .fold(new TreeSet<String>(), (ids, id) -> {
                    ids.add(id);
                    return ids;
                })
                .mapConcat(ids -> afterId.map(id -> ids.tailSet(id, false)).orElse(ids));
    }

    private Source<String, NotUsed> fromStates(EntityTypeInfo type, String prefix, Optional<String> afterId) {
        return EntityIdSource.of(
                        afterId.map(id -> id.substring(prefix.length())),
                        (cursor, limit) -> ClusterSharding.get(system).entityIds(type.key(), cursor, limit, timeout))
                .map(prefix::concat);
    }

    private static IllegalStateException noTypes() {
        return new IllegalStateException("Cannot list persistence ids: this actor system knows no entity type. Call"
                + " ClusterSharding.init first, or list the types in uitto.query.entity-types.");
    }
}
