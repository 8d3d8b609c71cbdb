package org.uitto.query.scaladsl;

import static org.uitto.query.internal.QueryMode.CURRENT;
import static org.uitto.query.internal.QueryMode.LIVE;

import java.time.Instant;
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
import org.uitto.query.internal.EventQueries;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/** The Scala form of {@link org.uitto.query.javadsl.ReplicatedReadJournal}. */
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
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, LIVE)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, LIVE).asScala();
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> eventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, LIVE)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, CURRENT)
                .asScala();
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        return queries.byTag(tag, offset, CURRENT).asScala();
    }

    @Override
    public <Event> Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>, NotUsed> currentEventsBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return queries.<Event>bySlices(entityType, minSlice, maxSlice, offset, CURRENT)
                .asScala();
    }

    @Override
    public Source<String, NotUsed> persistenceIds() {
        return queries.ids().live().asScala();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return queries.ids().current().asScala();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
        return queries.ids().after(OptionConverters.toJava(afterId)).take(limit).asScala();
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return queries.slices().sliceForPersistenceId(persistenceId);
    }

    @Override
    public Seq<Range> sliceRanges(int numberOfRanges) {
        return queries.slices().sliceRanges(numberOfRanges);
    }

    @Override
    public Future<Option<Instant>> timestampOf(String persistenceId, long sequenceNr) {
        return FutureConverters.asScala(
                queries.timestampOf(persistenceId, sequenceNr).thenApply(OptionConverters::toScala));
    }

    @Override
    public <Event> Future<org.apache.pekko.persistence.query.typed.EventEnvelope<Event>> loadEnvelope(
            String persistenceId, long sequenceNr) {
        return FutureConverters.asScala(queries.<Event>load(persistenceId, sequenceNr));
    }
}
