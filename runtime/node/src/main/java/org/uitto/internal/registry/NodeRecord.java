package org.uitto.internal.registry;

import java.util.Optional;
import org.uitto.internal.admin.AdminClient;
import org.uitto.log.NodeId;

/**
 * The registry's entry for one node.
 *
 * @param isListed whether it is in {@code uitto.members}
 * @param isForgotten whether it has left the cluster; the entry then stays, to supersede the older ones
 * @param isDisposed whether an operator has forgotten it, and so takes care of its disk. Without {@code isForgotten}, it means
 *     {@link #isRetiring}
 * @param version orders the entries of this node; 0 if it is only named in a setting or in the configuration of a group
 */
public record NodeRecord(
        NodeId id,
        String address,
        Optional<String> zone,
        boolean isListed,
        boolean isForgotten,
        boolean isDisposed,
        long version) {
    public NodeRecord {
        AdminClient.parseAddress(address);
    }

    /** Returns an entry that supersedes this one. */
    public NodeRecord next(boolean forgotten) {
        return new NodeRecord(id, address, zone, isListed, forgotten, false, version + 1);
    }

    /** Returns whether an operator has started to retire the node. It then receives no replicas. */
    public boolean isRetiring() {
        return isDisposed && !isForgotten;
    }

    public NodeRecord retiring() {
        return new NodeRecord(id, address, zone, isListed, false, true, version + 1);
    }

    public NodeRecord disposed() {
        return new NodeRecord(id, address, zone, isListed, true, true, version + 1);
    }

    NodeRecord withVersion(long other) {
        return new NodeRecord(id, address, zone, isListed, isForgotten, isDisposed, other);
    }
}
