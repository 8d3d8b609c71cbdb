package org.uitto.internal.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** Examines the Raft groups of a move. Each check fails with an {@link IllegalStateException} whose message is the reason. Thread-safe. */
public final class MoveChecks {
    private final RemoteSplitGroups groups;

    MoveChecks(RemoteSplitGroups groups) {
        this.groups = groups;
    }

    /** Returns the status of each member of a group; none while it has no leader, or its members are changing. */
    private CompletionStage<List<ReplicaStatus>> members(String group) {
        return groups.leaderAtItsAddress(group).thenCompose(found -> {
            Configuration members = found.map(GroupStatus::configuration)
                    .filter(own -> !own.isJoint() && own.target().isEmpty())
                    .orElse(Configuration.UNKNOWN);
            return StageResults.all(members.members().keySet().stream()
                    .map(node -> statusOf(group, node, members))
                    .toList());
        });
    }

    private CompletionStage<ReplicaStatus> statusOf(String group, NodeId node, Configuration members) {
        return groups.status(group, members.contactOf(node).orElse("")).handle((status, _) -> {
            if (status == null || !status.group().node().equals(node)) {
                throw new IllegalStateException(
                        "member " + node + " of " + group + " does not reply. Start or replace it");
            }
            return status;
        });
    }

    /**
     * Checks that all members of a Raft group are fit for a move, and returns the addresses of its voters by node id.
     *
     * @param part the part that they must run, if the group is a shared log; empty for none
     * @return empty while the group has no leader, or its members are changing
     */
    public CompletionStage<Map<String, String>> votersIfFit(String group, Optional<String> part) {
        return members(group).thenApply(statuses -> {
            Map<String, String> voters = new TreeMap<>();
            for (ReplicaStatus status : statuses) {
                NodeId node = status.group().node();
                if (status.release().skipsData()) {
                    throw new IllegalStateException(
                            "node " + node + " skips data of " + group
                                    + " that another release has written. Finish the rolling update, or declare the fields that are no longer needed with @Removed");
                } else if (status.memoryLimit().isPresent()) {
                    throw new IllegalStateException(group + " is short of memory or disk space: "
                            + status.memoryLimit().get());
                }
                part.ifPresent(name -> requireRunning(status, name));
                Configuration members = status.group().configuration();
                if (members.isVoter(node)) {
                    voters.put(node.value(), members.contactOf(node).orElse(""));
                }
            }
            return voters;
        });
    }

    /** Returns the addresses of a group's voters by node id; fails while it has no leader, or its members are changing. */
    public CompletionStage<Map<String, String>> votersOf(String group) {
        return groups.leader(group).thenApply(leader -> {
            Configuration members = leader.filter(status -> status.configurationIndex() <= status.commitIndex())
                    .map(GroupStatus::configuration)
                    .filter(own -> !own.isJoint() && own.target().isEmpty())
                    .orElseThrow(
                            () -> new IllegalStateException(group + " has no leader, or its members are changing"));
            Map<String, String> voters = new TreeMap<>();
            members.voters()
                    .forEach(node ->
                            voters.put(node.value(), members.contactOf(node).orElse("")));
            return voters;
        });
    }

    /** Requests that a group have these nodes, given as addresses by id, among its voters. */
    public CompletionStage<Void> addVoters(String group, Map<String, String> voters) {
        MembershipChange change = MembershipChange.NONE;
        for (Map.Entry<String, String> voter : voters.entrySet()) {
            change = change.adding(new NodeId(voter.getKey()), Member.at(voter.getValue()));
        }
        return groups.changeMembers(group, change).thenAccept(_ -> {});
    }

    /** Checks that all members of a shared log are ready to run a part. */
    public CompletionStage<Boolean> requireAttached(String log, String part) {
        return members(log).thenApply(statuses -> {
            if (statuses.isEmpty()) {
                throw new IllegalStateException("it has no leader, or its members are changing");
            }
            statuses.forEach(status -> requireRunning(status, part));
            return true;
        });
    }

    private static void requireRunning(ReplicaStatus status, String part) {
        if (status.parts().stream()
                .noneMatch(each -> each.group().equals(part) && each.problem().isEmpty())) {
            throw new IllegalStateException("node " + status.group().node() + " does not run " + part
                    + ". Deploy a release that has the entity type");
        }
    }
}
