package org.uitto.query.internal;

import com.typesafe.config.Config;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.NoOffset;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityTypeInfo;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.OffsetLengthCheck;
import org.uitto.events.OffsetLengthCheck.Required;
import org.uitto.query.ReplicatedOffset;

/** The event queries behind the Java and the Scala read journal. Every source can be materialized repeatedly. */
public final class EventQueries {
    private static final int LAST_SLICE = EntityTypeKey.SLICES - 1;

    /**
     * An event of any source.
     *
     * @param setter puts {@code offset} into a {@link ReplicatedOffset}
     * @param sequenceNr 0 if none is stored
     */
    private record Stored(
            BiFunction<ReplicatedOffset, EventOffset, ReplicatedOffset> setter,
            EventOffset offset,
            String persistenceId,
            long sequenceNr,
            Object event,
            long timestamp) {
        Stored withSequenceNr(long number) {
            return new Stored(setter, offset, persistenceId, number, event, timestamp);
        }

        ReplicatedOffset addTo(ReplicatedOffset whole) {
            return setter.apply(whole, offset);
        }

        EventEnvelope envelope(ReplicatedOffset whole) {
            return new EventEnvelope(whole, persistenceId, sequenceNr, event, timestamp);
        }
    }

    /** A variant of {@link Events#eventsBySlices}. */
    private interface SliceReader {
        Source<org.uitto.events.EventEnvelope<EntityEvent>, NotUsed> read(
                EntityTypeKey<?> key, int minSlice, int maxSlice, EventOffset after);
    }

    private final ActorSystem<?> system;
    private final Events events;
    private final EntityTypes types;
    private final Duration timeout;

    /** @param config the plugin's settings */
    public EventQueries(ActorSystem<?> system, Config config) {
        this.system = system;
        this.events = Events.of(system);
        this.types = new EntityTypes(system, config.getStringList("entity-types"));
        this.timeout = system.settings().config().getDuration("uitto.proxy.give-up-after");
    }

    /** Returns the queries for persistence ids. */
    public PersistenceIdQueries ids() {
        return new PersistenceIdQueries(system, types, timeout);
    }

    /** Returns Pekko's division of persistence ids into slices. */
    public Persistence slices() {
        return Persistence.get(system);
    }

    /** Streams the events with {@code tag} of all types that have tags. A live query includes types that are initialized later. */
    public Source<EventEnvelope, NotUsed> byTag(String tag, Offset offset, QueryMode mode) {
        ReplicatedOffset start = startOf(offset);
        Supplier<IllegalStateException> noTypes =
                () -> new IllegalStateException("Cannot read the events with tag " + tag
                        + ": this actor system knows no entity type whose behavior overrides tagsFor. Call ClusterSharding.init"
                        + " first, or list the types in uitto.query.entity-types.");
        return deferred(() -> {
            List<EntityTypeInfo> known = types.known(EntityTypeInfo::hasTags);
            if (mode == QueryMode.CURRENT && known.isEmpty()) {
                throw noTypes.get();
            }
            OffsetLengthCheck check = lengthCheck("tag " + tag, start);
            Source<EntityTypeInfo, NotUsed> tagged = mode == QueryMode.CURRENT
                    ? Source.from(known)
                    : failIfNone(types.live().filter(EntityTypeInfo::hasTags), timeout, noTypes)
                            .flatMapConcat(type ->
                                    check.admit(type.key(), 0, LAST_SLICE).map(_ -> type));
            Predicate<Happened> hasTag = event -> event.tags().contains(tag);
            SliceReader reader = reader(mode, check::eventsBySlices);
            return withOffsets(
                    tagged.flatMapMerge(
                            Integer.MAX_VALUE, type -> read(reader, type.key(), 0, LAST_SLICE, start, hasTag)),
                    start);
        });
    }

    private SliceReader reader(QueryMode mode, SliceReader live) {
        return mode == QueryMode.LIVE ? live : events::currentEventsBySlices;
    }

    /** Returns the check for a live query, which is expected to feed a projection. */
    private OffsetLengthCheck lengthCheck(String query, ReplicatedOffset start) {
        return new OffsetLengthCheck(
                system, query, start.equals(ReplicatedOffset.NONE) ? Required.ALL_GROUPS : Required.INITIAL_GROUPS);
    }

    /** Streams the events of the entities whose persistence ids have {@code entityType} and a slice in the inclusive range. */
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> bySlices(
            String entityType, int minSlice, int maxSlice, Offset offset, QueryMode mode) {
        ReplicatedOffset start = startOf(offset);
        if (minSlice < 0 || maxSlice < minSlice || maxSlice > LAST_SLICE) {
            throw new IllegalArgumentException(
                    "Invalid slice range " + minSlice + " to " + maxSlice + ": slices go from 0 to " + LAST_SLICE);
        }
        return deferred(() -> {
            OffsetLengthCheck check =
                    lengthCheck("slices " + minSlice + " to " + maxSlice + " of " + entityType, start);
            SliceReader reader = reader(mode, check::eventsBySlices);
            Source<Stored, NotUsed> stored = types.read(typesNamed(entityType), entityType, mode, type -> {
                // Entities are placed by the slice of their default persistence id; other ids are in all
                // groups.
                int first = hasDefaultIds(type) ? minSlice : 0;
                int last = hasDefaultIds(type) ? maxSlice : LAST_SLICE;
                boolean isNamed = type.entityType().equals(entityType)
                        || type.key().name().equals(entityType);
                return read(reader, type.key(), first, last, start, event -> {
                    String id = event.persistenceId(type.key());
                    int slice = slices().sliceForPersistenceId(id);
                    return slice >= minSlice && slice <= maxSlice && (isNamed || id.startsWith(entityType + "|"));
                });
            });
            return withOffsets(stored, start).map(envelope -> typed(envelope, entityType));
        });
    }

    /** Finds a type by the entity type of its persistence ids, or else by the name of its key. Failing that, any type with unknown ids may be meant. */
    private List<EntityTypeInfo> typesNamed(String entityType) {
        List<EntityTypeInfo> matching = types.known(type -> type.entityType().equals(entityType));
        if (matching.size() > 1) {
            throw new IllegalStateException(
                    "Cannot query the slices of " + entityType + ": the entity types "
                            + matching.stream().map(type -> type.key().name()).toList()
                            + " all use this name in their persistence ids. Give each its own name in PersistenceId.of, or query by tag.");
        }
        return Stream.of(
                        matching,
                        types.known(type -> type.key().name().equals(entityType)),
                        types.known(type -> type.entityType().equals(EntityTypeInfo.UNKNOWN)))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElseGet(() -> List.of(EntityTypes.withDefaults(entityType)));
    }

    private static boolean hasDefaultIds(EntityTypeInfo type) {
        return !type.entityType().equals(EntityTypeInfo.UNKNOWN)
                && type.idPrefix().equals(Optional.of(type.key().name() + "|"));
    }

    /** Streams the events of one entity or actor, within inclusive sequence numbers. Events without a stored number are counted. */
    public Source<EventEnvelope, NotUsed> byPersistenceId(String persistenceId, long from, long to, QueryMode mode) {
        if (to < Math.max(1, from)) {
            return Source.empty();
        }
        return deferred(() -> {
            AtomicLong last = new AtomicLong();
            return upTo(
                            eventsOf(persistenceId, mode)
                                    .map(event -> event.withSequenceNr(last.updateAndGet(
                                            before -> event.sequenceNr() > 0 ? event.sequenceNr() : before + 1))),
                            to,
                            mode)
                    .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
                    .flatMapConcat(event -> mode == QueryMode.LIVE
                                    && event.sequenceNr() == to
                                    && event.offset().part() > 0
                            ? byPersistenceId(persistenceId, to, to, QueryMode.CURRENT)
                            : Source.single(event.envelope(event.addTo(ReplicatedOffset.NONE))));
        });
    }

    /**
     * Completes after the events with the number {@code to}, or with the first later one. An import may have split one event into several
     * with the same number, which are in one log entry. A live query cannot wait to see whether another follows, so its caller reads them with a
     * current query. For one materialization.
     */
    private static Source<Stored, NotUsed> upTo(Source<Stored, NotUsed> stored, long to, QueryMode mode) {
        long[] lastIndex = {Long.MAX_VALUE};
        return stored.takeWhile(event -> event.offset().index() <= lastIndex[0])
                .takeWhile(
                        event -> {
                            if (event.sequenceNr() != to) {
                                return event.sequenceNr() < to;
                            }
                            lastIndex[0] = event.offset().index();
                            return mode == QueryMode.CURRENT && event.offset().part() > 0;
                        },
                        true);
    }

    private Source<Stored, NotUsed> eventsOf(String persistenceId, QueryMode mode) {
        Optional<String> localActor = Raft.get(system).localActorOf(persistenceId);
        List<EntityTypeInfo> candidates = types.known(
                type -> type.idPrefix().map(persistenceId::startsWith).orElse(true));
        int separator = persistenceId.indexOf('|');
        if (candidates.isEmpty() && separator > 0) {
            candidates = List.of(EntityTypes.withDefaults(persistenceId.substring(0, separator)));
        }
        if (localActor.isPresent() || candidates.isEmpty()) {
            String name = localActor.orElse(persistenceId);
            var setter = ReplicatedOffset.setterOf(name);
            return (mode == QueryMode.LIVE
                            ? events.events(Object.class, name, EventOffset.NONE)
                            : events.currentEvents(Object.class, name, EventOffset.NONE))
                    .map(next -> new Stored(setter, next.offset(), persistenceId, 0, next.event(), next.timestamp()));
        }
        return types.read(candidates, PersistenceId.extractEntityType(persistenceId), mode, type -> {
            EntityTypeKey<?> key = type.key();
            SliceReader reader = type.idPrefix()
                    .map(prefix -> entityReader(persistenceId.substring(prefix.length()), mode))
                    .orElseGet(() -> reader(mode, events::eventsBySlices));
            return read(
                    reader,
                    key,
                    0,
                    LAST_SLICE,
                    ReplicatedOffset.NONE,
                    event -> event.persistenceId(key).equals(persistenceId));
        });
    }

    private SliceReader entityReader(String entityId, QueryMode mode) {
        return (key, _, _, after) -> mode == QueryMode.LIVE
                ? events.eventsByEntityId(key, entityId, after)
                : events.currentEventsByEntityId(key, entityId, after);
    }

    /** Returns the time of one event, if it exists. */
    public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return find(persistenceId, sequenceNr)
                .thenApply(found -> found.map(envelope -> Instant.ofEpochMilli(envelope.timestamp())));
    }

    /** Returns one event; fails with a {@link NoSuchElementException} if it does not exist. */
    public <Event> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> load(
            String persistenceId, long sequenceNr) {
        return find(persistenceId, sequenceNr)
                .thenApply(found -> typed(
                        found.orElseThrow(
                                () -> new NoSuchElementException(persistenceId + " has no event " + sequenceNr)),
                        PersistenceId.extractEntityType(persistenceId)));
    }

    private CompletionStage<Optional<EventEnvelope>> find(String persistenceId, long sequenceNr) {
        return CompletionStageConverter.of(
                system,
                byPersistenceId(persistenceId, sequenceNr, sequenceNr, QueryMode.CURRENT)
                        .runWith(Sink.headOption(), system));
    }

    private static Source<Stored, NotUsed> read(
            SliceReader reader,
            EntityTypeKey<?> key,
            int minSlice,
            int maxSlice,
            ReplicatedOffset start,
            Predicate<Happened> condition) {
        var setter = ReplicatedOffset.setterOf(key.group());
        return reader.read(key, minSlice, maxSlice, start.in(key.group()))
                .mapConcat(next -> next.event() instanceof Happened event && condition.test(event)
                        ? List.of(new Stored(
                                setter,
                                next.offset(),
                                event.persistenceId(key),
                                event.sequenceNr(),
                                event.event(),
                                next.timestamp()))
                        : List.of());
    }

    /** Gives each event the offset that covers it and all that were emitted before it. For one materialization. */
    private static Source<EventEnvelope, NotUsed> withOffsets(Source<Stored, NotUsed> stored, ReplicatedOffset start) {
        ReplicatedOffset[] latest = {start};
        return stored.map(event -> {
            latest[0] = event.addTo(latest[0]);
            return event.envelope(latest[0]);
        });
    }

    @SuppressWarnings("unchecked") // As in every read journal, the caller names the event type.
    private <Event> org.apache.pekko.persistence.query.typed.EventEnvelope<Event> typed(
            EventEnvelope envelope, String entityType) {
        return org.apache.pekko.persistence.query.typed.EventEnvelope.create(
                envelope.offset(),
                envelope.persistenceId(),
                envelope.sequenceNr(),
                (Event) envelope.event(),
                envelope.timestamp(),
                entityType,
                slices().sliceForPersistenceId(envelope.persistenceId()));
    }

    private static ReplicatedOffset startOf(Offset offset) {
        if (offset instanceof ReplicatedOffset own) {
            return own;
        } else if (offset.equals(NoOffset.getInstance()) || offset.equals(Offset.sequence(0))) {
            return ReplicatedOffset.NONE;
        }
        throw new IllegalArgumentException("Offset " + offset + " is not from uitto.query, and has no meaning in its"
                + " events. Start with NoOffset; for a projection, rebuild its view under a new projection id or after"
                + " ProjectionManagement.clearOffset.");
    }

    /** Creates the source for each materialization. */
    private static <T> Source<T, NotUsed> deferred(Supplier<Source<T, NotUsed>> source) {
        return Source.lazySource(source::get).mapMaterializedValue(_ -> NotUsed.getInstance());
    }

    /** Fails a live query that would otherwise wait forever without a type to read. */
    static Source<EntityTypeInfo, NotUsed> failIfNone(
            Source<EntityTypeInfo, NotUsed> types, Duration timeout, Supplier<IllegalStateException> failure) {
        return types.initialTimeout(timeout).mapError(TimeoutException.class, _ -> failure.get());
    }
}
