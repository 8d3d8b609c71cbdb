package org.uitto.replicated.internal.state;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.replicated.internal.erasure.Erasures;

/**
 * The log index up to which a replica must purge erased entities, and its snapshots must lack them. That is usually the
 * latest erasure. A shared log defers its erasures until the leader logs a purge, so that
 * the snapshots in between rewrite no files.
 */
public final class PurgeIndex {
    private final CommittedState<?, ?> applied;

    public PurgeIndex(CommittedState<?, ?> applied) {
        this.applied = applied;
    }

    /** Returns whether erasures wait for a log entry that starts their purge. */
    public boolean defers() {
        return applied.parts() != null;
    }

    /** Returns the index for the applied entries. */
    public long get() {
        Erasures erasures = applied.erasures();
        return defers() ? erasures.indexOf(Erasures.PURGE_ID) : erasures.lastIndex();
    }

    /** Purges the disk stores up to the index, unless each of their snapshots does that. */
    CompletionStage<?> purgeStores() {
        return defers() ? purge(applied) : CompletableFuture.completedFuture(null);
    }

    private <State> CompletionStage<?> purge(CommittedState<?, State> committed) {
        return committed.store().orElseThrow().purge(committed.state(), get());
    }
}
