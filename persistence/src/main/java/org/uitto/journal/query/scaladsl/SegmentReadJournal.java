package org.uitto.journal.query.scaladsl;

import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.LoadEventQuery;
import org.apache.pekko.stream.scaladsl.Source;
import org.uitto.journal.query.internal.EventQueries;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * The Scala API of the read journal of the embedded journal. Get it from {@code PersistenceQuery} with {@link #IDENTIFIER}.
 *
 * @see org.uitto.journal.query.javadsl.SegmentReadJournal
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

    @Override
    public Source<String, NotUsed> persistenceIds() {
        return queries.liveIds().asScala();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return queries.currentIds(Optional.empty(), Long.MAX_VALUE).asScala();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
        return queries.currentIds(OptionConverters.toJava(afterId), limit).asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, /* isLive= */ true)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, /* isLive= */ true).asScala();
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> eventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ true)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, /* isLive= */ false)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, /* isLive= */ false).asScala();
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> currentEventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ false)
                .asScala();
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return queries.persistence().sliceForPersistenceId(persistenceId);
    }

    @Override
    public Seq<Range> sliceRanges(int numberOfRanges) {
        return queries.persistence().sliceRanges(numberOfRanges);
    }

    @Override
    public Future<Option<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return FutureConverters.asScala(
                queries.timestampOf(persistenceId, sequenceNr).thenApply(OptionConverters::toScala));
    }

    /** Loads an event, with {@code NoOffset}. Fails with a {@code NoSuchElementException} if it does not exist. */
    @Override
    public <Event> Future<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return FutureConverters.asScala(queries.loadEnvelope(persistenceId, sequenceNr));
    }
}
