package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.StateStore.Saved;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.store.internal.StoreFile;

/**
 * Knows where the replica's latest snapshot has each part, and prepares the next one. That <em>carries</em> the parts
 * that are suspended: it has their bytes from the latest snapshot, and their later
 * events. Used on the replica's thread.
 */
final class PartSnapshots {
    /** The value of a snapshot. Its sections are complete once it is written. */
    private record Value(SharedState state, Map<Row, StoredPart.Section> sections, Map<String, Long> unpurgedIndexes)
            implements StateCodec.Composite, StateStore.Checkpoint {
        @Override
        public List<ClassShapes> schemas() {
            return state.schemas();
        }

        @Override
        public ClassShapes write(StateCodec codec, Consumer<ByteString> chunks) throws CodecException {
            return SharedStateCodec.write(state, codec, chunks, sections);
        }
    }

    final PartFiles files;
    private final PartHost host;
    private Map<String, byte[]> rewriteProgress = Map.of();

    /** See {@link StateStore.Checkpoint#unpurgedIndexes}. */
    private Map<String, Long> unpurgedIndexes = Map.of();

    /** The index from which the next snapshot may have the erased entities of running parts; 0 if it has none. */
    private long nextUnpurgedIndex;

    /** The snapshot that is being taken. A restore makes it obsolete. */
    private @Nullable CompletableFuture<Saved> next;

    PartSnapshots(PartHost host, String log) {
        this.host = host;
        this.files = new PartFiles(host.folders(), log);
    }

    /** Starts with a snapshot whose value is {@code state}. */
    void restore(SharedState state, Saved snapshot) {
        next = null;

        unpurgedIndexes = state.catalog.rows().isEmpty() ? Map.of() : host.restoredUnpurgedIndexes();

        use(snapshot);
    }

    private void use(Saved snapshot) {
        files.use(snapshot);
        rewriteProgress = BytesByPart.split(snapshot.rewriteProgress());
    }

    byte[] rewriteProgressOf(Row row) {
        return rewriteProgress.getOrDefault(row.name(), BytesByPart.NONE);
    }

    /** Records that the stores leave the entities that are erased from {@code index} on in their files. */
    void keepErasedFrom(long index) {
        nextUnpurgedIndex = index;
    }

    /** Returns whether the files of a part in the latest snapshot may have erased entities. */
    boolean hasErasedData(Row row) {
        return unpurgedIndexes.containsKey(row.name());
    }

    /** Lowers the index of a part's first unread event, or 0, to that of the first erasure which its files lack. */
    long orUnpurgedIndex(Row row, long firstIndex) {
        long unpurged = unpurgedIndexes.getOrDefault(row.name(), firstIndex);
        return firstIndex > 0 ? Math.min(firstIndex, unpurged) : unpurged;
    }

    /** Returns an index before which the next snapshot carries no event or erased entity of a part; 0 if it carries none. */
    long firstCarriedIndex(SharedState state, Row row) {

        return state.contentOf(row) instanceof SuspendedPart part
                        && part.resumedState == null
                        && !state.catalog.isRetired(row.name())
                ? orUnpurgedIndex(row, part.firstIndex)
                : 0;
    }

    /**
     * Prepares a snapshot of the committed state.
     *
     * @param saveStores saves the disk stores of the parts that run in a state
     */
    CompletionStage<Saved> save(
            SharedState state, String folder, Function<SharedState, CompletionStage<Map<Row, Saved>>> saveStores) {

        List<StoreFile> carriedFiles = new ArrayList<>();
        Map<String, byte[]> progress = new HashMap<>();
        Map<String, Long> unpurged = new HashMap<>();
        long unpurgedIndex = nextUnpurgedIndex;
        for (Row row : state.catalog.rows()) {
            if (state.stateOf(row) == null && !state.catalog.isRetired(row.name())) {
                carriedFiles.addAll(files.of(row));
                progress.compute(row.name(), (name, _) -> rewriteProgress.get(name));
                unpurged.compute(row.name(), (name, _) -> unpurgedIndexes.get(name));
            }
        }
        CompletionStage<Map<Row, Saved>> stores = saveStores.apply(state);
        CompletionStage<SharedState> parts = stores.thenApply(saved -> {
            saved.forEach((row, own) -> progress.put(row.name(), own.rewriteProgress()));
            if (unpurgedIndex > 0) {
                saved.keySet().forEach(row -> unpurged.put(row.name(), unpurgedIndex));
            }
            return state.withAll(saved, Saved::value);
        });
        next = files.save(folder, carriedFiles, stores)
                .thenCombine(parts, (all, written) -> {
                    Value value = new Value(written, new ConcurrentHashMap<>(), unpurged);
                    return all.isEmpty() ? Saved.of(value) : new Saved(value, folder, all, BytesByPart.join(progress));
                })
                .toCompletableFuture();
        return next;
    }

    /** See {@link org.uitto.replicated.internal.machine.Parts#onSnapshotStored}. */
    void onStored(SnapshotBytes bytes, long stateOffset) {
        if (next == null) {
            return;
        }
        Saved snapshot = next.join();
        next = null;
        Value value = (Value) snapshot.value();
        unpurgedIndexes = value.unpurgedIndexes();
        value.sections().forEach((row, section) -> {
            if (value.state().contentOf(row) instanceof SuspendedPart part && part.stored != null) {
                part.stored.moveTo(new StoredPart(section, bytes, stateOffset));
            }
        });
        use(snapshot);
    }
}
