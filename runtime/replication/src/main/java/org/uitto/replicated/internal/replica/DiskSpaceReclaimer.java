package org.uitto.replicated.internal.replica;

import org.uitto.store.internal.StoreProvider;

/**
 * Takes snapshots while the disk of the disk store is nearly full. Only a snapshot writes the latest deletions, compacts the store, and releases
 * the files of the previous checkpoint. Counts time in the checks of the memory limit, which repeat while a member has reached it.
 * Not thread-safe.
 */
final class DiskSpaceReclaimer {
    /** The pause after a snapshot is this many times as long as the snapshot took. */
    private static final int PAUSE_FACTOR = 2;

    private static final int MAX_CHECKS_BETWEEN_ENTRIES = 120;

    private final ReplicaContext<?, ?, ?> replica;
    private int pauseChecks;

    /** The applied index that the group has if the only new entries are those of {@link #needsEntry}. */
    private long idleIndex;

    private long idleChecks;
    private long nextEntryAtCheck;

    DiskSpaceReclaimer(ReplicaContext<?, ?, ?> replica) {
        this.replica = replica;
    }

    private boolean usesCheckpoints() {
        return replica.applied.diskStore().isPresent();
    }

    void onCheck() {
        if (!usesCheckpoints()
                || replica.setup
                        .stores()
                        .started()
                        .filter(StoreProvider::isReclaiming)
                        .isEmpty()) {
            pauseChecks = 0;
        } else if (replica.snapshots.isInProgress()) {
            pauseChecks += PAUSE_FACTOR;
        } else if (pauseChecks > 0) {
            pauseChecks--;
        } else if (replica.applied.index() > replica.snapshots.latestIndex()) {
            replica.snapshots.makeDue();
            replica.snapshots.applied(0);
        }
    }

    /**
     * Returns whether the leader should append a no-op entry at this check. A member may need several snapshots, and each needs a new index.
     * The entries become rarer while the group stays idle.
     */
    boolean needsEntry() {
        if (!usesCheckpoints() || !replica.memory.isAnyDiskNearlyFull() || replica.applied.index() > idleIndex) {
            idleIndex = replica.applied.index();
            idleChecks = 0;
            nextEntryAtCheck = 0;
            return false;
        } else if (++idleChecks < nextEntryAtCheck) {
            return false;
        }
        nextEntryAtCheck = idleChecks + Math.min(idleChecks / 2, MAX_CHECKS_BETWEEN_ENTRIES);
        idleIndex++;
        return true;
    }
}
