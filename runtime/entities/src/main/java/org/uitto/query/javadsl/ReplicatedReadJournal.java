package org.uitto.query.javadsl;

import static org.uitto.query.internal.QueryMode.CURRENT;
import static org.uitto.query.internal.QueryMode.LIVE;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.query.internal.EventQueries;

/**
 * The read journal of replicated actors and entities. Without a {@code PersistenceId} of its own, an entity has
 * {@code "TypeName|entityId"} and an actor has its name. Offsets are {@link org.uitto.query.ReplicatedOffset}s, and the streams fail like those of
 * {@link org.uitto.events.Events}. Thread-safe.
 *
 * <ul>
 *   <li>{@code eventsByTag} reads all groups of the types that have tags, and {@code persistenceIds} the state of each group. Both cover
 *       the types that this actor system has initialized or lists in {@code uitto.query.entity-types}, fail if there are none, and omit
 *       single actors.
 *   <li>{@code eventsBySlices} reads the groups that own or have owned the slices, or all groups for persistence ids of another form. It
 *       fails if the ids of two types start with the same name.
 *   <li>If persistence ids do not end with the entity id, {@code eventsByPersistenceId} and {@code persistenceIds} read all events of the
 *       type, and the latter includes deleted entities.
 *   <li>Deletions are not reported. If an entity is created again, its sequence numbers repeat, and {@code loadEnvelope} and
 *       {@code timestampOf} use the older event.
 * </ul>
 *
 * <p>No query polls. One for an actor or a type that does not exist times out. Each state of a {@code DurableStateBehavior} is an event.
 */
public final class ReplicatedReadJournal
        implements CurrentEventsByPersistenceIdQuery,
                CurrentEventsByTagQuery,
                CurrentPersistenceIdsQuery,
                EventsByPersistenceIdQuery,
                EventsByTagQuery,
                PagedPersistenceIdsQuery,
                PersistenceIdsQuery,
                CurrentEventsBySliceQuery,
                EventTimestampQuery,
                EventsBySliceQuery,
                LoadEventQuery {
    private final EventQueries queries;

    /**
     * Called by the plugin's provider.
     *
     * @hidden
     */
    @InternalApi
    public ReplicatedReadJournal(EventQueries queries) {
        this.queries = queries;
    }

    /** Returns the plugin id, {@code "uitto.query"}. Named as in Pekko's read journals. */
    public static String Identifier() {
        return "uitto.query";
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, LIVE);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, LIVE);
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> eventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, LIVE);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, CURRENT);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, CURRENT);
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> currentEventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, CURRENT);
    }

    @Override
    public Source<String, NotUsed> persistenceIds() {
        return queries.ids().live();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return queries.ids().current();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
        return queries.ids().after(afterId).take(limit);
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return queries.slices().sliceForPersistenceId(persistenceId);
    }

    @Override
    public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
        return queries.slices().getSliceRanges(numberOfRanges);
    }

    @Override
    public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return queries.timestampOf(persistenceId, sequenceNr);
    }

    @Override
    public <Event> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return queries.load(persistenceId, sequenceNr);
    }
}
