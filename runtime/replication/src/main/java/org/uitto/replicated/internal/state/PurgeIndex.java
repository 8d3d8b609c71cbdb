package org.uitto.replicated.internal.state;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.erasure.Erasures;

/**
 * The log index up to which a replica must purge erased entities, and its snapshots must lack them. That is usually the
 * latest erasure. From protocol version 8 on, a shared log defers its erasures until the leader logs a purge, so that
 * the snapshots in between rewrite no files. Not thread-safe.
 */
public final class PurgeIndex {
    private final CommittedState<?, ?> applied;
    private final IntSupplier version;

    /** The latest erasure that was due at once. */
    private long undeferredIndex;

    /** Creates the index of a replica whose group has the protocol {@code version}. */
    public PurgeIndex(CommittedState<?, ?> applied, IntSupplier version) {
        this.applied = applied;
        this.version = version;
    }

    /** Returns whether erasures wait for a log entry that starts their purge. */
    public boolean defers() {
        return applied.parts() != null && version.getAsInt() >= ProtocolVersion.EIGHTH;
    }

    /** Returns the index for the applied entries. */
    public long get() {
        Erasures erasures = applied.erasures();
        if (!defers()) {
            undeferredIndex = erasures.lastIndex();
        }
        return Math.max(undeferredIndex, erasures.indexOf(Erasures.PURGE_ID));
    }

    /** Purges the disk stores up to the index, unless each of their snapshots does that. */
    CompletionStage<?> purgeStores() {
        return defers() ? purge(applied) : CompletableFuture.completedFuture(null);
    }

    private <State> CompletionStage<?> purge(CommittedState<?, State> committed) {
        return committed.store().orElseThrow().purge(committed.state(), get());
    }
}
