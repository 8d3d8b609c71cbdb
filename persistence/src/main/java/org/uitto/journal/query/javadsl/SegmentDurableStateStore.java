package org.uitto.journal.query.javadsl;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.journal.query.internal.DurableStates;

/**
 * The durable state store of the embedded journal. Get it from {@code DurableStateStoreRegistry} with {@link #IDENTIFIER}.
 *
 * <p>An update or a deletion must name the stored revision plus one, and completes after its fsync. Only the latest revision
 * is kept. A deletion keeps the revision, the persistence id and the tag, and appears in queries as a
 * {@code DeletedDurableState}. Queries return the latest change of each state, at a {@code Sequence} offset that never
 * changes; the offset that a query starts from is exclusive.
 * The first query after a start reads all states, to build an index on the heap.
 *
 * @param <A> the type of the states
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
    public CompletionStage<GetObjectResult<A>> getObject(String persistenceId) {
        return states.get(persistenceId);
    }

    @Override
    public CompletionStage<Done> upsertObject(String persistenceId, long revision, A value, String tag) {
        return states.upsert(persistenceId, revision, value, tag);
    }

    @Override
    public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
        return states.delete(persistenceId, OptionalLong.of(revision));
    }

    /**
     * Deletes the state at its next revision.
     *
     * @deprecated pass the revision, so that a concurrent update is detected
     */
    @Override
    @Deprecated
    public CompletionStage<Done> deleteObject(String persistenceId) {
        return states.delete(persistenceId, OptionalLong.empty());
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
        return states.currentIds(afterId, limit);
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> changes(String tag, Offset offset) {
        return states.byTag(tag, offset, /* isLive= */ true);
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> changesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ true);
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> currentChanges(String tag, Offset offset) {
        return states.byTag(tag, offset, /* isLive= */ false);
    }

    @Override
    public Source<DurableStateChange<A>, NotUsed> currentChangesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.bySlices(entityType, minSlice, maxSlice, offset, /* isLive= */ false);
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return states.persistence().sliceForPersistenceId(persistenceId);
    }

    @Override
    public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
        return states.persistence().getSliceRanges(numberOfRanges);
    }
}
