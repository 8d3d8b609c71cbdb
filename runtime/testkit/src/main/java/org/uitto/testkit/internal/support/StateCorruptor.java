package org.uitto.testkit.internal.support;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.log.NodeId;

/**
 * Injects state divergence: a chosen replica skips one event, as after a memory error. The log shows no trace of it.
 */
public final class StateCorruptor {
    private final Set<NodeId> pending = new TreeSet<>();
    private final Set<NodeId> corrupted = new TreeSet<>();

    /** Makes the replica of {@code node} skip the next event that would change its state. */
    public void corrupt(NodeId node) {
        pending.add(node);
    }

    /** Returns the nodes whose state has ever been corrupted. */
    public Set<NodeId> corrupted() {
        return Set.copyOf(corrupted);
    }

    /** Returns {@code after}, or {@code before} if {@code node} is to skip this event. */
    public <State> State applyOrSkip(NodeId node, State before, State after) {
        if (!Objects.equals(before, after) && pending.remove(node)) {
            corrupted.add(node);
            return before;
        }
        return after;
    }
}
