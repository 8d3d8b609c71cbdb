package org.uitto.tools.clusterpage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.Raft;
import org.uitto.log.NodeId;

/** The operator actions that a node's page offers if its settings enable them. None of them can lose data. */
public final class NodeActions implements PageActions {
    private static final String TRANSFER = "transfer";
    private static final String SNAPSHOT = "snapshot";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Raft raft;
    private final Map<String, String> addresses;

    /** @param addresses the address of each node, {@code host:port}, as in {@code uitto.members} */
    public NodeActions(Raft raft, Map<String, String> addresses) {
        this.raft = raft;
        this.addresses = new TreeMap<>(addresses);
    }

    @Override
    public String why() {
        return "For operators: these actions lose no data and have little effect on clients.";
    }

    @Override
    public List<PageAction> offered() {
        List<String> nodes = new ArrayList<>(addresses.keySet());
        return List.of(
                new PageAction(
                        TRANSFER,
                        "Make leader",
                        "Transfers leadership of this group to the node, in a few round trips.",
                        nodes),
                new PageAction(
                        SNAPSHOT,
                        "Take a snapshot",
                        "The node saves the state of this group, so that it can discard the log entries that the snapshot covers.",
                        nodes));
    }

    @Override
    public CompletionStage<String> perform(String action, String target, String group) {
        String address = addresses.get(target);
        if (address == null || !(action.equals(TRANSFER) || action.equals(SNAPSHOT))) {
            return CompletableFuture.failedFuture(new IllegalStateException("Unknown action or node."));
        } else if (action.equals(TRANSFER)) {
            return raft.operations()
                    .transferLeadership(group, Optional.of(new NodeId(target)), TIMEOUT)
                    .thenApply(outcome -> "Leadership transfer to " + target + ": " + describe(outcome.result()) + ".");
        }
        return raft.operations()
                .takeSnapshot(group, address, TIMEOUT)
                .thenApply(outcome -> "Snapshot on " + target + ": " + describe(outcome.result()) + ".");
    }

    private static String describe(Enum<?> result) {
        return result.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
