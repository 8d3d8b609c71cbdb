package org.uitto.replicated.internal.state;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.log.EntryMetadata;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/** A snapshot whose state a {@link StateStore} has opened. */
public final class OpenedSnapshot {
    final SnapshotCodec.Opened header;
    final Object state;
    final List<ClassShapes> schemasOnDisk;
    final VersionDifferences differences;
    private final boolean isConverted;

    private OpenedSnapshot(
            SnapshotCodec.Opened header,
            Object state,
            List<ClassShapes> schemasOnDisk,
            VersionDifferences differences,
            boolean isConverted) {
        this.header = header;
        this.state = state;
        this.schemasOnDisk = schemasOnDisk;
        this.differences = differences;
        this.isConverted = isConverted;
    }

    /**
     * Starts to open a snapshot. Returns null if it is restored without the store: from heap to heap, or because its
     * classes are unknown.
     */
    public static <State> @Nullable CompletableFuture<OpenedSnapshot> open(
            SnapshotBytes bytes,
            CommittedState<?, State> applied,
            StateStore<State> store,
            SnapshotFolders folders,
            Runnable roomCheck) {
        try {
            SnapshotCodec layout = new SnapshotCodec(applied.codec());
            SnapshotCodec.Opened header = SnapshotCodec.open(bytes);
            Optional<SnapshotManifest> manifest = header.manifest();
            if (manifest.isEmpty() && !store.usesDisk()) {
                return null;
            }
            VersionDifferences differences = new VersionDifferences();
            Object value = layout.readState(header, roomCheck, differences);
            List<ClassShapes> onDisk = SnapshotCodec.schemasOnDisk(value);
            // Each part of a shared log requests a snapshot for itself.
            boolean isConverted = applied.parts() == null && manifest.isPresent() != store.usesDisk();
            return store.open(manifest.map(files -> new StateStore.Saved(
                                    value,
                                    folders.path(files.folder()),
                                    files.files(),
                                    header.metadata()
                                            .get(EntryMetadata.REWRITE_PROGRESS)
                                            .orElse(new byte[0])))
                            .orElse(StateStore.Saved.of(value)))
                    .thenApply(state -> new OpenedSnapshot(header, state, onDisk, differences, isConverted))
                    .toCompletableFuture();
        } catch (CodecException e) {
            return e.unknown().isPresent() || e.isRefusal() ? null : CompletableFuture.failedFuture(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns whether it was written for the other store. */
    public boolean isConverted() {
        return isConverted;
    }
}
