package org.uitto.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.GroupStatus;

/**
 * Recognizes a group that not all of its voters run, as during a rolling update that adds or removes an entity type or an actor. Uses requests
 * that every release supports. Thread-safe.
 */
public final class DeploymentCheck {
    private enum Voter {
        /** It replies, and does not run the entity type or actor. */
        ABSENT,
        EMPTY,
        MAY_HAVE_LOG,
        UNRESPONSIVE
    }

    private final AdminClient admin;
    private final Function<GroupId, List<String>> contacts;

    /** The groups that were found partly deployed. They still count as that while they bootstrap, or all nodes would be unready at once. */
    private final Set<GroupId> partlyDeployed = ConcurrentHashMap.newKeySet();

    /** @param contacts the candidate addresses of a group's members */
    public DeploymentCheck(AdminClient admin, Function<GroupId, List<String>> contacts) {
        this.admin = admin;
        this.contacts = contacts;
    }

    /** Returns whether a replica has loaded its log, and that is empty. */
    public static boolean isEmpty(GroupStatus replica) {
        return replica.role() != GroupStatus.Role.RECOVERING
                && replica.role() != GroupStatus.Role.HALTED
                && replica.lastLog().index() == 0;
    }

    /** Returns whether the group of {@code replica} has no data yet, because its bootstrap waits for a voter. */
    public CompletionStage<Boolean> awaitsBootstrap(GroupStatus replica, Duration timeout) {
        return isEmpty(replica) && replica.leader().isEmpty()
                ? all(ask(replica, timeout)).thenApply(DeploymentCheck::awaitsBootstrap)
                : completedFuture(false);
    }

    private static boolean awaitsBootstrap(List<Voter> voters) {
        return !voters.contains(Voter.MAY_HAVE_LOG)
                && Collections.frequency(voters, Voter.EMPTY) < voters.size()
                && 2 * Collections.frequency(voters, Voter.UNRESPONSIVE) < voters.size();
    }

    /** Returns whether a voter does not run the group of {@code own}, which has no leader, or the group awaits its bootstrap. */
    CompletionStage<Boolean> isPartlyDeployed(GroupStatus own, Duration timeout) {
        if (own.role() == GroupStatus.Role.RECOVERING) {
            return completedFuture(false); // It may have a long log, and a backup cannot tell yet.
        } else if (isEmpty(own) && partlyDeployed.contains(own.group())) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        List<CompletionStage<Voter>> replies = ask(own, timeout);
        for (CompletionStage<Voter> reply : replies) {
            reply.thenAccept(voter -> {
                if (voter == Voter.ABSENT) {
                    result.complete(true);
                }
            });
        }
        all(replies)
                .thenAccept(voters ->
                        result.complete(voters.contains(Voter.ABSENT) || (isEmpty(own) && awaitsBootstrap(voters))));
        return result;
    }

    /** Records that {@code group} was partly deployed while this node was ready in its other groups. */
    void remember(GroupId group) {
        partlyDeployed.add(group);
    }

    /** A node that joins the cluster knows no voters, and asks its contacts. */
    private List<CompletionStage<Voter>> ask(GroupStatus replica, Duration timeout) {
        List<String> voters = replica.configuration().voters().stream()
                .flatMap(node -> replica.configuration().contactOf(node).stream())
                .toList();
        return (voters.isEmpty() ? contacts.apply(replica.group()) : voters)
                .stream()
                        .map(contact -> ask(replica.group(), ReplicaAddress.withoutStart(contact), timeout))
                        .toList();
    }

    private CompletionStage<Voter> ask(GroupId group, String contact, Duration timeout) {
        GroupId first = SliceOwners.firstGroupOf(group);
        return admin.groups(contact, timeout)
                .thenCompose(groups -> groups.contains(group)
                        ? admin.status(group, contact, false, timeout)
                                .handle((status, failure) ->
                                        status != null && isEmpty(status.group()) ? Voter.EMPTY : Voter.MAY_HAVE_LOG)
                        : completedFuture(groups.contains(first) ? Voter.MAY_HAVE_LOG : Voter.ABSENT))
                .exceptionally(failure -> Voter.UNRESPONSIVE);
    }

    private static CompletionStage<List<Voter>> all(List<CompletionStage<Voter>> replies) {
        List<CompletableFuture<Voter>> futures =
                replies.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
