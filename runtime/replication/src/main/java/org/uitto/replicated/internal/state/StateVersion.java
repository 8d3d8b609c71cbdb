package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Output;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.release.StateOrigin;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * The committed state and sessions at one index, for a snapshot or a comparison of replicas. Used before the next entry
 * is applied.
 */
public final class StateVersion<State> {
    private final StateMachine<?, ?, State> machine;
    private final Optional<StateStore<State>> diskStore;
    private final State state;
    private final Sessions sessions;
    private final long index;
    private final long origin;

    /** @param diskStore empty if the state is on the heap */
    StateVersion(
            StateMachine<?, ?, State> machine,
            Optional<StateStore<State>> diskStore,
            State state,
            Sessions sessions,
            long index,
            long origin) {
        this.origin = origin;
        this.machine = machine;
        this.diskStore = diskStore;
        this.state = state;
        this.sessions = sessions;
        this.index = index;
    }

    /** Returns the whole state; or, if that is on disk, the sample with this number. */
    public CompletionStage<StateStore.Sample<State>> sample(int number) {
        return diskStore
                .map(store -> store.sample(state, number))
                .orElseGet(() -> CompletableFuture.completedFuture(new StateStore.Sample<>(state, true)));
    }

    /**
     * Prepares a task for another thread that computes the checksum of the sessions and the state, which must be
     * comparable and non-null.
     *
     * @param ofViews receives the result and the checksums of the views on that thread, if there are any
     */
    public CompletionStage<Supplier<StateChecksum>> checksum(
            int sampleNumber, BiConsumer<StateChecksum, byte[]> ofViews) {
        byte[] sessionBytes = sessionBytes();
        return sample(sampleNumber).thenApply(sample -> {
            Optional<StateMachine.Checksum> checksum = machine.checksum(sample.state());
            return () -> {
                try {
                    StateChecksum sum = checksum.isEmpty()
                            ? new StateChecksum("", "unreadable")
                            : checksum.get().compute(sessionBytes);
                    StateChecksum result = new StateChecksum(
                            sum.checksum(),
                            sum.schema()
                                    + (sample.isComplete() ? "" : "-sample")
                                    + (origin == StateOrigin.INITIAL ? "" : "-" + origin));
                    byte[] views = checksumsOfViews(sample.state());
                    if (views.length > 0) {
                        ofViews.accept(result, views);
                    }
                    return result;
                } catch (KryoSerializationException e) {
                    throw new CompletionException(e);
                }
            };
        });
    }

    /** See {@link StateStore#builtViews}. */
    byte[] builtViews() {
        StateStore<State> store = machine.store();
        return store == null ? new byte[0] : store.builtViews();
    }

    private byte[] checksumsOfViews(State of) {
        StateStore<State> store = machine.store();
        return store == null ? new byte[0] : store.checksumsOfViews(of);
    }

    /** Returns what the digest in a status covers. */
    CompletionStage<SnapshotCodec.Content> sampledContent() {
        byte[] sessionBytes = sessionBytes();
        return sample(0).thenApply(sample -> new SnapshotCodec.Content(sessionBytes, sample.state()));
    }

    /** Returns the content of a snapshot of the state, which must be non-null. */
    CompletionStage<SnapshotCodec.Content> content(SnapshotFolders folders) {
        byte[] sessionBytes = sessionBytes();
        StateStore<State> store = machine.store();
        if (store == null || (diskStore.isEmpty() && machine.parts() == null)) {
            return CompletableFuture.completedFuture(new SnapshotCodec.Content(sessionBytes, state));
        }
        String folder = diskStore.isEmpty() ? "" : folders.reserve(index);
        return store.save(state, folders.path(folder)).thenApply(saved -> {
            SnapshotCodec.Content content = new SnapshotCodec.Content(sessionBytes, saved.value());
            return saved.folder().isEmpty()
                    ? content
                    : content.withManifest(new SnapshotManifest(folder, saved.files()), saved.rewriteProgress());
        });
    }

    private byte[] sessionBytes() {
        Output output = new Output(256, -1);
        sessions.write(output);
        return output.toBytes();
    }
}
