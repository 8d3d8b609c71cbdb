package org.uitto.entity.internal.table;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.uitto.entity.EntityTypeKey;

/** The deletions of records with children. They need transactions, which are in a layer above the records. */
public interface Deletions {
    /** Deletes a record and applies its cascades, in one transaction. Returns whether it existed. */
    CompletionStage<Boolean> atomically(
            EntityTypeKey<?> type, String id, Optional<String> key, Optional<String> fingerprint, Duration timeout);

    /**
     * Like {@link #atomically}, in many transactions. Cancelling the result stops it.
     *
     * @param timeout for each request
     * @param executor runs a task after each reply
     */
    CompletableFuture<Boolean> inBatches(EntityTypeKey<?> type, String id, Duration timeout, Executor executor);
}
