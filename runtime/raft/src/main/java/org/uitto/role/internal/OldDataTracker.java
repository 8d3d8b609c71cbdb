package org.uitto.role.internal;

import java.util.Optional;
import java.util.OptionalInt;
import org.uitto.log.Configuration;
import org.uitto.log.internal.LogView;

/**
 * Tracks whether the data that a replica starts from has a protocol version that this node no longer writes, and when a later version
 * is committed. Until then the replica must apply nothing, so that an earlier release can still open its files. Only the Raft actor
 * updates it; any thread may read it.
 */
public final class OldDataTracker {
    private final int oldest;
    private volatile Runnable onRaised = () -> {};
    private volatile int dataVersion;
    private volatile boolean awaitsRaise;
    private volatile long raisedIndex;

    /** @param oldest the oldest version that the node works with */
    OldDataTracker(int oldest) {
        this.oldest = oldest;
    }

    /** Sets the action, which must not block, that runs when {@link #awaitsRaise} becomes false. */
    public void onRaised(Runnable action) {
        onRaised = action;
    }

    /** Returns whether the data is old, and no later version is known to be committed. */
    public boolean awaitsRaise() {
        return awaitsRaise;
    }

    /** Returns an index from which on a snapshot has no old version; 0 if the data was not old, or until the raise. */
    public long raisedIndex() {
        return raisedIndex;
    }

    /**
     * Returns the version of the snapshot or else of the first entry; for old data, the last one before the raise. Empty while the
     * log is empty, or the raise is awaited.
     */
    public OptionalInt dataVersion() {
        return dataVersion == 0 || awaitsRaise ? OptionalInt.empty() : OptionalInt.of(dataVersion);
    }

    void update(LogView log, long commitIndex) {
        if (dataVersion == 0 && log.configurationIndex() > 0) {
            int first = log.configurations().findFirst().orElseThrow().version();
            awaitsRaise = first < oldest;
            dataVersion = first;
        }
        if (awaitsRaise && isRaised(log.configurationAt(commitIndex))) {
            dataVersion = log.configurations()
                    .mapToInt(Configuration::version)
                    .filter(version -> version < oldest)
                    .reduce(dataVersion, Math::max);
            raisedIndex = commitIndex;
            awaitsRaise = false;
            onRaised.run();
        }
    }

    private boolean isRaised(Optional<Configuration> committed) {
        return committed.isPresent() && committed.get().version() >= oldest;
    }
}
