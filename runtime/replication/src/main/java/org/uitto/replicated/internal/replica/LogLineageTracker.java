package org.uitto.replicated.internal.replica;

import java.util.function.Consumer;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.state.CommittedState;

/**
 * Tracks the lineage that a replica reports to clients and to its behavior. The applied lineage describes only the applied entries: after a
 * start, a later history may still follow in the log. It is confirmed once the replica has applied an entry of a leader's term.
 */
final class LogLineageTracker {
    private final CommittedState<?, ?> applied;
    private final Consumer<Lineage> behavior;
    private Lineage givenToBehavior = Lineage.UNKNOWN;
    private boolean isConfirmed;
    private volatile Lineage lineage = Lineage.UNKNOWN;
    private volatile boolean isCurrent;

    LogLineageTracker(CommittedState<?, ?> applied, Consumer<Lineage> behavior) {
        this.applied = applied;
        this.behavior = behavior;
    }

    /** Updates the view after entries were applied or the leader changed. */
    void update(long term, boolean hasLeader) {
        isConfirmed |= hasLeader && applied.schemas().term() >= term;
        lineage = applied.lineage();
        isCurrent = isConfirmed && hasLeader;
        giveToBehavior(lineage);
    }

    /** Passes {@code latest} to the behavior, unless it has that or a later one: a leader knows it before it is applied. */
    void giveToBehavior(Lineage latest) {
        if (latest.currentId() != givenToBehavior.currentId()
                && latest.isKnown()
                && !givenToBehavior.supersedes(latest)) {
            givenToBehavior = latest;
            behavior.accept(latest);
        }
    }

    /** Returns the lineage of the whole log, or {@link Lineage#UNKNOWN} until that is confirmed. */
    Lineage confirmed() {
        return isConfirmed ? lineage : Lineage.UNKNOWN;
    }

    /** Describes this replica to an event reader. Thread-safe. */
    EventPageSenderInfo origin() {
        boolean wasCurrent = isCurrent; // Read first, so that it never vouches for an earlier lineage.
        return new EventPageSenderInfo(lineage, wasCurrent);
    }
}
