package org.uitto.journal.query.javadsl;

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
import org.uitto.journal.query.internal.EventQueries;

/**
 * The read journal of the embedded journal. Get it from {@code PersistenceQuery} with {@link #IDENTIFIER}.
 *
 * <p>Queries return durable events that are not deleted, after the journal's event adapters, and the events of one
 * persistence id in order. A current query includes every write that was acknowledged before it started. Queries by tag and
 * by slices share one series of {@code Sequence} offsets, which never change; the offset that a query starts from is
 * exclusive. In a query by persistence id, the offset is the sequence number.
 *
 * <p>The first query by tag or by slices builds an index of all events, which is stored in the journal. Offsets are valid only for this journal: a live
 * query fails if its offset is higher than any that was assigned, as after a restore from an older copy. Queries ignore the ids of Raft logs, which
 * start with {@code uitto/}. The journal rejects an actor's writes to ids that start with {@code uitto:index/} or {@code uitto:state/}.
 */
public final class SegmentReadJournal
        implements PersistenceIdsQuery,
                CurrentPersistenceIdsQuery,
                PagedPersistenceIdsQuery,
                EventsByPersistenceIdQuery,
                CurrentEventsByPersistenceIdQuery,
                EventsByTagQuery,
                CurrentEventsByTagQuery,
                EventsBySliceQuery,
                CurrentEventsBySliceQuery,
                EventTimestampQuery,
                LoadEventQuery {
    /** The plugin id for {@code uitto.journal}. */
    public static final String IDENTIFIER = "uitto.journal.query";

    private final EventQueries queries;

    /**
     * Creates the API; called by the plugin's provider.
     *
     * @hidden
     */
    @InternalApi
    public SegmentReadJournal(EventQueries queries) {
        this.queries = queries;
    }

    /** Returns the id of the journal plugin that this read journal reads. */
    public String writePlugin() {
        return queries.writePlugin();
    }

    @Override
    public Source<String, NotUsed> persistenceIds() {
        return queries.liveIds();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return queries.currentIds(Optional.empty(), Long.MAX_VALUE);
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
        return queries.currentIds(afterId, limit);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, /* isLive= */ true);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, /* isLive= */ true);
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> eventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ true);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, /* isLive= */ false);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, /* isLive= */ false);
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> currentEventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ false);
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return queries.persistence().sliceForPersistenceId(persistenceId);
    }

    @Override
    public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
        return queries.persistence().getSliceRanges(numberOfRanges);
    }

    @Override
    public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return queries.timestampOf(persistenceId, sequenceNr);
    }

    /** Loads an event, with {@code NoOffset}. Fails with a {@code NoSuchElementException} if it does not exist. */
    @Override
    public <Event> CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return queries.loadEnvelope(persistenceId, sequenceNr);
    }
}
