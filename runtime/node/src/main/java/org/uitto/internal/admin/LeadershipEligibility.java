package org.uitto.internal.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.log.GroupId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** Decides whether a follower could serve all commands soon after its election. */
public final class LeadershipEligibility {
    /** A new leader handles no command until it has applied its log. */
    private static final int MAX_UNAPPLIED_ENTRIES = 10_000;

    private LeadershipEligibility() {}

    /** Returns whether a replica can lead {@code group}, which may be a part of its shared log. It must run that part, and must not be loading another. */
    public static boolean canLead(ReplicaStatus replica, String group) {
        return canLead(replica)
                && replica.parts().stream().noneMatch(part -> part.state() == PartStatus.State.STARTING)
                && (replica.group().group().value().equals(group)
                        || replica.parts().stream()
                                .anyMatch(part ->
                                        part.group().equals(group) && part.state() == PartStatus.State.RUNNING));
    }

    /** Returns whether a follower would keep the leadership. It hands that back at once to a leader that runs more types of their shared log. */
    public static CompletionStage<Boolean> wouldKeep(ReplicaStatus own, LeaderSearch search, Duration timeout) {
        if (suspendedCount(own) == 0) {
            return CompletableFuture.completedFuture(true);
        }
        GroupId group = own.group().group();
        return search.find(group, timeout)
                .thenCompose(leader -> leader.map(found -> search.adminClient()
                                .status(group, found.contact(), false, timeout)
                                .thenApply(status -> suspendedCount(own)
                                        <= suspendedCount(status)
                                                + status.release().unreadableCount()))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private static long suspendedCount(ReplicaStatus replica) {
        return replica.parts().stream()
                .filter(part -> part.state() == PartStatus.State.SUSPENDED)
                .count();
    }

    public static boolean canLead(ReplicaStatus replica) {
        GroupStatus own = replica.group();
        return own.role() == GroupStatus.Role.FOLLOWER
                && own.configuration().voters().contains(own.node())
                && own.trouble().isEmpty()
                && own.lastLog().index() - replica.appliedIndex() <= MAX_UNAPPLIED_ENTRIES
                && !replica.release().isChecking()
                && replica.release().unreadableCount() == 0;
    }
}
