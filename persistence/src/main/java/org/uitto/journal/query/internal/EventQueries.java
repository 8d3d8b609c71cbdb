package org.uitto.journal.query.internal;

import com.typesafe.config.Config;
import java.io.NotSerializableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.ReservedIds;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** The queries of the read journal, which its Java and Scala APIs share. {@code isLive} selects the live variant. */
public final class EventQueries {
    private final QueryContext context;
    private final EventAdapters adapters;
    private final Serialization serialization;

    /** Starts the journal of the read journal {@code plugin}, whose settings are {@code config}. */
    public EventQueries(ActorSystem system, Config config, String plugin) {
        this.context = QueryContext.of(system, config, plugin);
        this.adapters = context.persistence().adaptersFor(context.writePlugin());
        this.serialization = SerializationExtension.get(system);
    }

    /** Returns the id of the journal plugin. */
    public String writePlugin() {
        return context.writePlugin();
    }

    /** Returns the extension that defines the slices. */
    public Persistence persistence() {
        return context.persistence();
    }

    /** Returns the first {@code limit} persistence ids after {@code afterId}, sorted. */
    public Source<String, NotUsed> currentIds(Optional<String> afterId, long limit) {
        return context.ids(id -> Optional.of(id).filter(ReservedIds::isApplicationEvents), afterId, limit);
    }

    /** Returns the current and future persistence ids. */
    public Source<String, NotUsed> liveIds() {
        return FeedSource.of(
                context,
                new FeedSource.Bounds(0, Long.MAX_VALUE, true),
                journal -> new PersistenceIdFeed(context, journal));
    }

    /** Returns the events of a persistence id with sequence numbers {@code from} to {@code to}, both inclusive. */
    public Source<EventEnvelope, NotUsed> byPersistenceId(String persistenceId, long from, long to, boolean isLive) {
        Objects.requireNonNull(persistenceId, "persistenceId");
        return FeedSource.of(
                        context,
                        new FeedSource.Bounds(Math.max(1, from) - 1, to, isLive),
                        journal -> new PersistenceIdEventFeed(journal, persistenceId))
                .mapConcat(this::envelopes);
    }

    /** Returns the events with a tag after {@code offset}. */
    public Source<EventEnvelope, NotUsed> byTag(String tag, Offset offset, boolean isLive) {
        Objects.requireNonNull(tag, "tag");
        return indexed(entry -> entry.tags().contains(tag), offset, isLive);
    }

    /** Returns the events of an entity type in a range of slices, both inclusive, after {@code offset}. */
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> bySlices(
            String entityType, int minSlice, int maxSlice, Offset offset, boolean isLive) {
        Predicate<String> inSlices = context.inSlices(entityType, minSlice, maxSlice);
        return indexed(entry -> inSlices.test(entry.persistenceId()), offset, isLive)
                .map(envelope -> typed(envelope, envelope.offset()));
    }

    /** Returns the time at which an event was persisted; empty if it does not exist. */
    public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return QueryContext.unwrapFailure(load(persistenceId, sequenceNr)
                .thenApply(found -> found.stream()
                        .findFirst()
                        .map(event -> Instant.ofEpochMilli(event.encoded().timestamp()))));
    }

    /** Returns an event, without an offset. Fails with a {@link NoSuchElementException} if it does not exist. */
    public <Event> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return QueryContext.unwrapFailure(load(persistenceId, sequenceNr)
                .thenApply(found -> found.stream()
                        .flatMap(event -> envelopes(event).stream())
                        .findFirst()
                        .map(envelope -> this.<Event>typed(envelope, Offset.noOffset()))
                        .orElseThrow(() -> new NoSuchElementException("Event " + sequenceNr + " of persistence id \""
                                + persistenceId + "\" was never persisted, or has been deleted."))));
    }

    private CompletionStage<List<LoadedEvent>> load(String persistenceId, long sequenceNr) {
        return context.journal()
                .thenCompose(journal -> context.blocking(() -> new PersistenceIdEventFeed(journal, persistenceId)
                        .read(sequenceNr - 1, sequenceNr)
                        .items()));
    }

    private Source<EventEnvelope, NotUsed> indexed(Predicate<IndexEntry> filter, Offset offset, boolean isLive) {
        return OffsetIndex.source(context, this::index, filter, offset, isLive).mapConcat(this::envelopes);
    }

    private EventIndex index(JournalAccess journal) {
        return journal.singleton(EventIndex.class, () -> new EventIndex(context, journal, wrapperSerializer()));
    }

    private OptionalInt wrapperSerializer() {
        try {
            return OptionalInt.of(serialization.serializerFor(Tagged.class).identifier());
        } catch (NotSerializableException _) {
            return OptionalInt.empty();
        }
    }

    /** Deserializes an event and applies its event adapter, which may return any number of events. */
    private List<EventEnvelope> envelopes(LoadedEvent loaded) {
        PersistentRepr stored = context.journal().join().deserialize(loaded.persistenceId(), loaded.encoded());
        List<EventEnvelope> envelopes = new ArrayList<>(1);
        for (Object event : adapt(stored)) {
            envelopes.add(new EventEnvelope(
                    Offset.sequence(loaded.offset()),
                    stored.persistenceId(),
                    stored.sequenceNr(),
                    event,
                    stored.timestamp(),
                    stored.metadata()));
        }
        return envelopes;
    }

    private List<Object> adapt(PersistentRepr stored) {
        try {
            return CollectionConverters.asJava(adapters.get(stored.payload().getClass())
                    .fromJournal(stored.payload(), stored.manifest())
                    .events());
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new IllegalStateException(
                    "The event adapter failed for event " + stored.sequenceNr() + " of persistence id \""
                            + stored.persistenceId() + "\": " + e,
                    e);
        }
    }

    @SuppressWarnings("unchecked") // As in Pekko's own plugins, the caller names the type.
    private <Event> org.apache.pekko.persistence.query.typed.EventEnvelope<Event> typed(
            EventEnvelope envelope, Offset offset) {
        return new org.apache.pekko.persistence.query.typed.EventEnvelope<>(
                offset,
                envelope.persistenceId(),
                envelope.sequenceNr(),
                Option.apply((Event) envelope.event()),
                envelope.timestamp(),
                envelope.eventMetadata(),
                QueryContext.entityTypeOf(envelope.persistenceId()),
                persistence().sliceForPersistenceId(envelope.persistenceId()));
    }
}
