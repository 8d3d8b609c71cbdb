package org.uitto.log.store;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;

/**
 * The two snapshot slots of one replica: their contents, and whether the spare slot may be overwritten. Used by one
 * actor.
 */
final class CurrentAndSpareSnapshots {
    private static final long PINNED_NANOS = Duration.ofSeconds(10).toNanos();

    private final LongSupplier clock;
    private final @Nullable Long[] servedAtNanos = new Long[2];

    /** The snapshot that the log refers to. */
    private @Nullable StoredSnapshot inUse;
    /** The previous snapshot, in the spare slot, until that is overwritten. */
    private @Nullable StoredSnapshot previous;
    /** A snapshot in the spare slot that the log does not refer to yet. */
    private @Nullable StoredSnapshot pending;

    /** @param clock monotonic nanoseconds */
    CurrentAndSpareSnapshots(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the stored snapshot for {@code info}, if it is the current, previous or pending one. */
    Optional<StoredSnapshot> find(SnapshotInfo info) {
        return Stream.of(inUse, previous, pending)
                .filter(snapshot -> snapshot != null && snapshot.info().equals(info))
                .findFirst();
    }

    /** Returns the snapshot that the log refers to, if any. */
    Optional<StoredSnapshot> inUse() {
        return Optional.ofNullable(inUse);
    }

    /** Records that another node is reading this slot. */
    void onServed(int slot) {
        servedAtNanos[slot] = clock.getAsLong();
    }

    /** Returns the spare slot. */
    int spareSlot() {
        return inUse == null ? 0 : 1 - inUse.slot();
    }

    /** Returns why the spare slot must not be overwritten; empty if it may be. */
    String busyReason() {
        if (pending != null) {
            return "another snapshot is being stored";
        }
        Long servedLast = servedAtNanos[spareSlot()];
        boolean pinned = servedLast != null && clock.getAsLong() - servedLast < PINNED_NANOS;
        return pinned ? "another node is reading the snapshot that it would replace" : "";
    }

    /** Releases the contents of the spare slot. */
    void overwrite() {
        previous = null;
        servedAtNanos[spareSlot()] = null;
    }

    /** Records that the spare slot holds {@code snapshot}. */
    void onStored(StoredSnapshot snapshot) {
        pending = snapshot;
    }

    /** Records the snapshot that the recovered log refers to. */
    void onRecovered(StoredSnapshot snapshot) {
        inUse = snapshot;
    }

    /** Records that the log durably refers to {@code snapshot}. */
    void use(StoredSnapshot snapshot) {
        previous = inUse;
        inUse = snapshot;
        pending = null;
    }

    /** Records that the log will not use {@code snapshot}. */
    void discard(StoredSnapshot snapshot) {
        if (snapshot.equals(pending)) {
            pending = null;
        }
    }
}
