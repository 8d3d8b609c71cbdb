package org.uitto.entity.internal.storage;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.store.internal.KeyValueStore;

/**
 * Measures the size of a group's copy by reading all that a move would copy, and the rows of its views. Blocks.
 *
 * <p>A sample would miss a few large entities.
 */
public final class MoveSizer {
    private static final int VIEW_ROWS_PER_READ = 10_000;

    /** The overhead of a key of a view in the disk store, which has two for most rows. */
    private static final int BYTES_PER_VIEW_KEY = 100;

    private long sizeBytes;

    /** Where the scan of the disk store's views continues; null at their end. */
    private byte @Nullable [] nextViewKey = {KeyValueStore.SHARED};

    private MoveSizer() {}

    /** Measures on {@code blocking}. Later changes may or may not count. For the replica's thread. */
    public static CompletionStage<Long> measure(EntityTable committed, ViewFunctions views, Executor blocking) {
        CompletionStage<?> written = committed.isOnDisk()
                ? committed.disk().store().write(committed, write -> write)
                : CompletableFuture.completedFuture(true);
        return written.thenApplyAsync(_ -> new MoveSizer().sizeOf(committed, views), blocking);
    }

    private long sizeOf(EntityTable table, ViewFunctions views) {
        MovePage page = null;
        while (page == null || !page.isLast()) {
            page = MovePageReader.readNow(table, page == null ? new byte[0] : page.next(), views.codec());
            sizeBytes += page.sizeBytes();
        }
        if (table.isOnDisk()) {
            while (nextViewKey != null) {
                addStoredViewRows(table.disk().store(), nextViewKey);
            }
        } else if (!views.views().isEmpty()) {
            for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
                table.entitiesIn(slice).forEach(entity -> addViewRows(entity, views));
            }
        }
        return sizeBytes;
    }

    private void addViewRows(Map.Entry<String, EntityRecord> entity, ViewFunctions views) {
        int known = entity.getValue().viewRowBytes();
        sizeBytes += known > 0
                ? known
                : entity.getValue().computeViewRows(entity.getKey(), views).heapBytes();
    }

    private void addStoredViewRows(DiskStore store, byte[] from) {
        nextViewKey = null;
        int[] count = {0};
        store.copy.read(view -> {
            view.scan(from, new byte[] {KeyValueStore.SHARED, ViewKeys.PROGRESS + 2}, (key, value) -> {
                sizeBytes += BYTES_PER_VIEW_KEY + key.length + value.length;
                nextViewKey = ++count[0] == VIEW_ROWS_PER_READ ? Arrays.copyOf(key, key.length + 1) : null;
                return nextViewKey == null;
            });
            return true;
        });
    }
}
