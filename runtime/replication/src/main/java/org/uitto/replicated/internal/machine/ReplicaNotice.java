package org.uitto.replicated.internal.machine;

import java.util.List;
import org.uitto.log.Lineage;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.protocol.Rejection;

/** A notice from a replica to its {@link StateMachine}. It changes no state, except through the commands that it causes. */
public sealed interface ReplicaNotice {
    /** A signal for the application, with the committed state. */
    record Signaled(ReplicaSignal signal) implements ReplicaNotice {}

    /** This node has been elected. Precedes the signal {@code LeadershipGained}. */
    record Elected(Mailboxes<?> mailboxes) implements ReplicaNotice {}

    /** The leader has accepted a decision with events, and proposes it. Comes with the speculative state after it. */
    record Proposed(Decision<?, ?> decision) implements ReplicaNotice {}

    /** A command from {@link Mailboxes#add} was rejected, for a reason that may pass if it {@code isTemporary}. */
    record Rejected(Object command, Rejection reason, boolean isTemporary) implements ReplicaNotice {}

    /** The replica has terminated. No call follows. */
    record Stopped() implements ReplicaNotice {}

    /** See {@link LineageAware}. */
    record LineageChanged(Lineage lineage) implements ReplicaNotice {
        public int historyId() {
            return lineage.currentId();
        }

        /** Returns the ids of the histories that a restore or a recovery has started. */
        public List<Integer> restoreIds() {
            return lineage.histories().stream()
                    .filter(history -> history.startedAtMillis() != 0)
                    .map(Lineage.History::id)
                    .toList();
        }
    }
}
