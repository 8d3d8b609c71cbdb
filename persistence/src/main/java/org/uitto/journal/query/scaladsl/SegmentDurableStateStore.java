package org.uitto.journal.query.scaladsl;

import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.apache.pekko.stream.scaladsl.Source;
import org.uitto.journal.query.internal.DurableStates;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * The Scala API of the durable state store of the embedded journal. Get it from {@code DurableStateStoreRegistry} with
 * {@link #IDENTIFIER}.
 *
 * @param <A> the type of the states
 * @see org.uitto.journal.query.javadsl.SegmentDurableStateStore
 */
public final class SegmentDurableStateStore<A>
        implements DurableStateUpdateStore<A>,
                DurableStateStoreQuery<A>,
                DurableStateStoreBySliceQuery<A>,
                DurableStateStorePagedPersistenceIdsQuery<A> {
    /** The plugin id for {@code uitto.journal}. */
    public static final String IDENTIFIER = "uitto.journal.state";

    private final DurableStates<A> states;

    /**
     * Creates the API; called by the plugin's provider.
     *
     * @hidden
     */
    @InternalApi
    public SegmentDurableStateStore(DurableStates<A> states) {
        this.states = states;
    }

    @Override
    public Future<GetObjectResult<A>> getObject(String persistenceId) {
        return FutureConverters.asScala(states.get(persistenceId).thenApply(result -> result.toScala()));
    }

    @Override
    public Future<Done> upsertObject(String persistenceId, long revision, A value, String tag) {
        return FutureConverters.asScala(states.upsert(persistenceId, revision, value, tag));
    }

    @Override
    public Future<Done> deleteObject(String persistenceId, long revision) {
        return FutureConverters.asScala(states.delete(persistenceId, OptionalLong.of(revision)));
    }

    /** Deletes the state at its next revision.
     *
     * @deprecated pass the revision, so that a concurrent update is detected
     */
    @Override
    @Deprecated
    public Future<Done> deleteObject(String persistenceId) {
        return FutureConverters.asScala(states.delete(persistenceId, OptionalLong.empty()));
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
        return states.currentIds(OptionConverters.toJava(afterId), limit).asScala();
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> changes(String tag, Offset offset) {
        return states.byTag(tag, offset, /* isLive= */ true).asScala();
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> changesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ true)
                .asScala();
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> currentChanges(String tag, Offset offset) {
        return states.byTag(tag, offset, /* isLive= */ false).asScala();
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> currentChangesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ false)
                .asScala();
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return states.persistence().sliceForPersistenceId(persistenceId);
    }

    @Override
    public Seq<Range> sliceRanges(int numberOfRanges) {
        return states.persistence().sliceRanges(numberOfRanges);
    }
}
