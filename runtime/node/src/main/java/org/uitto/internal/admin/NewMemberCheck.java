package org.uitto.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.uitto.internal.census.CensusTaker;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.ReplicaStatus;

/**
 * Checks, before a membership change, that the addresses of the new members do not belong to other nodes or clusters. An address
 * that does not reply passes, because its node may not have started yet.
 *
 * @param leader the address of the group's leader
 * @param resolver runs DNS look-ups, which block
 */
record NewMemberCheck(AdminClient adminClient, GroupId group, String leader, Duration timeout, Executor resolver) {

    /** Returns why {@code change} must be a mistake, as text for an operator; empty if no problem was found. */
    CompletionStage<Optional<String>> findProblem(MembershipChange change, Configuration current) {
        Map<NodeId, Member> named = new TreeMap<>(change.voters());
        named.putAll(change.learners());
        Map<NodeId, Member> others = change.membersAfter(current);
        Map<NodeId, CompletableFuture<Optional<String>>> problems = new LinkedHashMap<>();
        named.forEach((node, member) -> member.contact()
                .ifPresent(contact -> problems.put(
                        node,
                        findProblem(node, contact, others)
                                .thenCombine(otherCluster(node, contact, current), (one, other) -> one.or(() -> other))
                                .toCompletableFuture())));
        return CompletableFuture.allOf(problems.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> problems.values().stream()
                        .flatMap(problem -> problem.join().stream())
                        .findFirst());
    }

    private CompletionStage<Optional<String>> findProblem(NodeId node, String contact, Map<NodeId, Member> others) {
        return nodeAt(contact)
                .thenCombine(
                        memberAtSameAddress(node, contact, others),
                        (there, memberAtSameAddress) -> there.filter(found -> !found.equals(node))
                                .map(found -> "The node at " + contact + " is " + found + ", not " + node
                                        + ". Specify the address of " + node + ", or use the name " + found
                                        + " if you meant that node.")
                                .or(() -> memberAtSameAddress.map(other -> contact + " is the address of " + other
                                        + ", so " + node + " cannot use it. Specify the address of " + node + ".")));
    }

    /** Compares with the leader, because a client need not have the setting. */
    private CompletionStage<Optional<String>> otherCluster(NodeId node, String contact, Configuration current) {
        if (current.isMember(node)) {
            return completedFuture(Optional.empty());
        }
        CensusTaker census = adminClient.census();
        return census.clusterName(contact, timeout)
                .thenCombine(
                        census.clusterName(ReplicaAddress.withoutStart(leader), timeout),
                        (theirs, ours) -> theirs.filter(name -> !name.equals(ours.orElse(name)))
                                .map(name -> "The node at " + contact + " has uitto.cluster = \"" + name
                                        + "\", but this cluster is \"" + ours.orElseThrow()
                                        + "\". Check the address, or correct the setting on node " + node + "."))
                .exceptionally(_ -> Optional.empty());
    }

    /** Returns the id of the node at {@code contact}, as reported by this group or any other. */
    private CompletionStage<Optional<NodeId>> nodeAt(String contact) {
        CompletableFuture<Optional<NodeId>> here = node(adminClient.status(group, contact, false, timeout));
        CompletableFuture<Optional<NodeId>> elsewhere = node(adminClient
                .groups(contact, timeout)
                .thenCompose(groups -> groups.isEmpty()
                        ? CompletableFuture.<ReplicaStatus>failedFuture(new IllegalStateException("no groups"))
                        : adminClient.status(groups.getFirst(), contact, false, timeout)));
        return here.thenCompose(found -> found.isPresent() ? here : elsewhere);
    }

    private static CompletableFuture<Optional<NodeId>> node(CompletionStage<ReplicaStatus> status) {
        return status.handle((reply, _) ->
                        Optional.ofNullable(reply).map(known -> known.group().node()))
                .toCompletableFuture();
    }

    /** Returns another member whose address resolves to the same IP address and port. */
    private CompletionStage<Optional<NodeId>> memberAtSameAddress(
            NodeId node, String contact, Map<NodeId, Member> others) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Set<String> socketAddresses = socketAddresses(contact);
                    return others.entrySet().stream()
                            .filter(other -> !other.getKey().equals(node))
                            .filter(other -> other.getValue().contact().stream()
                                    .flatMap(known -> socketAddresses(known).stream())
                                    .anyMatch(socketAddresses::contains))
                            .map(Map.Entry::getKey)
                            .findFirst();
                },
                resolver);
    }

    private Set<String> socketAddresses(String contact) {
        return Contact.parse(contact).stream()
                .flatMap(parsed ->
                        adminClient.remoting().addressesOf(parsed.host()).map(address -> address + ":" + parsed.port()))
                .collect(Collectors.toSet());
    }
}
