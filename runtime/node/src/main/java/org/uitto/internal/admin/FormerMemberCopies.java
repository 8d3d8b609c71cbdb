package org.uitto.internal.admin;

import java.util.List;
import java.util.Optional;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.GroupCopy;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.replicated.ErasureStatus.Outstanding;

/**
 * Decides which nodes outside a group an erasure must wait for.
 *
 * @param members the leader's configuration
 * @param nodes the addresses of the cluster's nodes. Any other address is only a hint, and counts only if it shows data
 */
record FormerMemberCopies(GroupId group, Configuration members, List<String> nodes) {
    List<Outstanding> in(Census census) {
        return census.nodes().values().stream()
                .flatMap(node -> on(node).stream())
                .toList();
    }

    private Optional<Outstanding> on(NodeCensus node) {
        GroupCopy copy = node.copyOf(group);
        Optional<String> reason = switch (copy.presence()) {
            case RUNNING, LOADING ->
                copy.mayHaveData() && !members.isMember(copy.replica().node())
                        ? Optional.of(reasonIfStarted())
                        : Optional.empty();
            case STORED ->
                Optional.of(
                        "it has left the group, and deletes its copy only while it runs it; start it with a release that has "
                                + group + ", or stop it and delete its data");
            case ABSENT -> Optional.empty();
            case UNKNOWN -> nodes.contains(node.address()) ? reasonIfUnknown(node, copy.reason()) : Optional.empty();
        };
        String name = copy.status().map(status -> status.group().node().value()).orElse(node.address());
        return reason.map(text -> new Outstanding(group.value(), name, text));
    }

    private String reasonIfStarted() {
        return "it has left the group, and has not deleted its copy yet";
    }

    private static Optional<String> reasonIfUnknown(NodeCensus node, Uncertainty reason) {
        return switch (reason) {
            case NODE_STARTING ->
                Optional.of("it runs no group yet, and may be a former member; start its application");
            case NODE_UNRESPONSIVE, REPLICA_UNRESPONSIVE, JOURNAL_UNRESPONSIVE, JOURNAL_CANNOT_LIST, NOT_ASKED ->
                Optional.of("no reply from " + node.address()
                        + ", which may be a former member; start it, or run \"nodes forget\"");
        };
    }
}
