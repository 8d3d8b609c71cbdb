package org.uitto.journal.query.internal;

import com.typesafe.config.Config;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.SegmentStore;

/** The durable state store, which its Java and Scala APIs share. {@code isLive} selects the live variant of a query. */
public final class DurableStates<A> {
    private final ExtendedActorSystem system;
    private final QueryContext context;

    /** Guarded by this. Completes when the journal has started and has received all earlier requests. */
    private CompletableFuture<?> submitted;

    /** Starts the journal of the store {@code plugin}, whose settings are {@code config}. */
    public DurableStates(ExtendedActorSystem system, Config config, String plugin) {
        this.system = system;
        this.context = QueryContext.of(system, config, plugin);
        this.submitted = context.journal();
    }

    /** Returns the extension that defines the slices. */
    public Persistence persistence() {
        return context.persistence();
    }

    /** Returns the latest revision, including the updates that are in flight. */
    public CompletionStage<GetObjectResult<A>> get(String persistenceId) {
        String storedId = StateRecord.storedId(persistenceId);
        return QueryContext.unwrapFailure(inOrder(journal -> journal.run(_ -> Optional.empty()))
                .thenCompose(store -> context.blocking(() -> StateRecord.latest(store, storedId)
                        .map(state -> new GetObjectResult<>(valueOf(persistenceId, state), state.sequenceNr()))
                        .orElseGet(() -> new GetObjectResult<>(Optional.empty(), store.deletedTo(storedId))))));
    }

    /** Stores the next revision. An empty or null {@code tag} means none. */
    public CompletionStage<Done> upsert(String persistenceId, long revision, A value, @Nullable String tag) {
        Set<String> tags = tag == null || tag.isEmpty() ? Set.of() : Set.of(tag);
        EncodedEvent.Content content;
        try {
            content = EncodedEvent.Content.serialize(system, Objects.requireNonNull(value, "The state is null."));
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "The state of persistence id \"" + persistenceId + "\" cannot be serialized: " + e, e));
        }
        return write(persistenceId, (writer, store) -> writer.upsert(store, persistenceId, revision, content, tags));
    }

    /** Replaces the state with a tombstone at {@code revision}, or at the next revision if that is empty. */
    public CompletionStage<Done> delete(String persistenceId, OptionalLong revision) {
        return write(persistenceId, (writer, store) -> writer.delete(store, persistenceId, revision));
    }

    private CompletionStage<Done> write(
            String persistenceId, BiFunction<StateWriter, SegmentStore, Optional<? extends Exception>> update) {
        String storedId = StateRecord.storedId(Objects.requireNonNull(persistenceId, "persistenceId"));
        return QueryContext.unwrapFailure(inOrder(journal -> {
                    StateWriter writer = journal.singleton(StateWriter.class, StateWriter::new);
                    return journal.write(storedId, store -> update.apply(writer, store));
                })
                .thenApply(_ -> Done.getInstance()));
    }

    /** Submits requests in the order of the calls, even before the journal has started. */
    private synchronized CompletableFuture<SegmentStore> inOrder(
            Function<JournalAccess, CompletableFuture<SegmentStore>> request) {
        CompletableFuture<?> previous = submitted;
        CompletableFuture<Done> sent = new CompletableFuture<>();
        submitted = sent;
        return previous.thenCompose(_ -> {
            try {
                return request.apply(context.journal().join());
            } finally {
                sent.complete(Done.getInstance());
            }
        });
    }

    /** Returns the first {@code limit} persistence ids after {@code afterId}, sorted, including those of deleted states. */
    public Source<String, NotUsed> currentIds(Optional<String> afterId, long limit) {
        return context.ids(
                id -> Optional.of(id).filter(StateRecord::isStoredId).map(StateRecord::persistenceId), afterId, limit);
    }

    /** Returns the latest changes of the states with a tag, after {@code offset}. */
    public Source<DurableStateChange<A>, NotUsed> byTag(String tag, Offset offset, boolean isLive) {
        Objects.requireNonNull(tag, "tag");
        return changes(entry -> entry.tags().contains(tag), offset, isLive);
    }

    /** Returns the latest changes of an entity type in a range of slices, both inclusive, after {@code offset}. */
    public Source<DurableStateChange<A>, NotUsed> bySlices(
            String entityType, int minSlice, int maxSlice, Offset offset, boolean isLive) {
        Predicate<String> inSlices = context.inSlices(entityType, minSlice, maxSlice);
        return changes(entry -> inSlices.test(StateRecord.persistenceId(entry.persistenceId())), offset, isLive);
    }

    private Source<DurableStateChange<A>, NotUsed> changes(
            Predicate<IndexEntry> filter, Offset offset, boolean isLive) {
        return OffsetIndex.source(context, this::index, filter, offset, isLive).map(this::change);
    }

    private StateIndex index(JournalAccess journal) {
        return journal.singleton(StateIndex.class, () -> new StateIndex(context, journal));
    }

    private DurableStateChange<A> change(LoadedEvent loaded) {
        String persistenceId = StateRecord.persistenceId(loaded.persistenceId());
        EncodedEvent state = loaded.encoded();
        Offset offset = Offset.sequence(loaded.offset());
        Optional<A> value = valueOf(persistenceId, state);
        return value.isPresent()
                ? new UpdatedDurableState<>(persistenceId, state.sequenceNr(), value.get(), offset, state.timestamp())
                : new DeletedDurableState<>(persistenceId, state.sequenceNr(), offset, state.timestamp());
    }

    @SuppressWarnings("unchecked") // As in Pekko's own plugins, the caller names the type.
    private Optional<A> valueOf(String persistenceId, EncodedEvent state) {
        return StateRecord.isTombstone(state)
                ? Optional.empty()
                : Optional.of((A) context.journal()
                        .join()
                        .deserialize(persistenceId, state)
                        .payload());
    }
}
