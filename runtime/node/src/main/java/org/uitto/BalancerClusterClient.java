package org.uitto;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.uitto.balance.Balancing;
import org.uitto.balance.NodesStatus;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;

/** Gives the balancer access to the cluster. */
record BalancerClusterClient(Operations operations) implements Balancing.Access {
    @Override
    public List<String> contacts() {
        return operations.contacts();
    }

    @Override
    public CompletionStage<NodeAnswer> replicas(String contact, Duration timeout) {
        return operations
                .statuses(contact, timeout)
                .thenApply(node -> new NodeAnswer(
                        node.groups().stream().map(ReplicaStatus::group).toList(), node.unresponsive()));
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
            String group, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        return operations.changeMembers(group, voters, change, timeout);
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
            String group, Optional<NodeId> target, Duration timeout) {
        return operations.transferLeadership(group, target, timeout);
    }

    @Override
    public CompletionStage<Optional<NodesStatus>> nodes(Collection<String> contacts, Duration timeout) {
        return operations.nodes().status(contacts, timeout);
    }
}
