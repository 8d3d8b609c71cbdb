package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.RetryOutdatedTransfer;

/**
 * Transfers leadership away from a node that has skipped events of a newer application version, because its replies
 * would ignore them. Alternates between the node known to understand the events and any other node, because the former
 * may be down. Not thread-safe.
 */
final class OldVersionLeaderStepDown {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final NodeId self;
    private final AppliedState<?> applied;
    private final ReleaseHost host;
    private final ActorContext<ReplicaInput> context;
    private boolean targetsWriter = true;

    OldVersionLeaderStepDown(
            NodeId self, AppliedState<?> applied, ReleaseHost host, ActorContext<ReplicaInput> context) {
        this.self = self;
        this.applied = applied;
        this.host = host;
        this.context = context;
    }

    /**
     * Called when this node is elected in {@code term}, and periodically while it leads. Does nothing unless events
     * were skipped.
     */
    void onLeading(long term) {
        if (!applied.skipped().isBehind()) {
            return;
        }
        Optional<NodeId> writer = applied.skipped().upToDateNode().filter(node -> targetsWriter && !node.equals(self));
        targetsWriter = !targetsWriter;
        host.transferLeadership(writer);
        context.scheduleOnce(RETRY_INTERVAL, context.getSelf(), new RetryOutdatedTransfer(term));
    }

    /** Transfers leadership to the node whose values a write would have lost. Tries that once, because that node may have been rolled back too. */
    void onRejectedWrite() {
        applied.skipped()
                .takeUpToDateNode()
                .filter(node -> !node.equals(self))
                .ifPresent(node -> host.transferLeadership(Optional.of(node)));
    }

    /** Returns the error to report to the operator, if any. */
    Optional<String> error() {
        return applied.skipped().isBehind()
                ? Optional.of("Its classes cannot represent " + applied.skipped()
                        + ", which a newer version of the application has written. It will not lead or serve requests until it runs"
                        + " that version. Update it.")
                : Optional.empty();
    }
}
