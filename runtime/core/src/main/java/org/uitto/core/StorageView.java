package org.uitto.core;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.NodeIncarnation;

/** A node's knowledge of its own storage and of the storages and incarnations of its peers. */
@InternalApi
public interface StorageView {
    /** Returns the persistent record, which has been written or is being written. */
    StorageRecord record();

    /** Returns this node's current incarnation. */
    NodeIncarnation ownStart();

    /** Returns the latest known incarnation of {@code peer}; empty if none has been seen since this node started. */
    Optional<NodeIncarnation> latestStart(NodeId peer);

    /**
     * Returns whether a peer's incarnation {@code start} runs on rolled-back data: since this node started, it has seen
     * a later incarnation on that data, or another with the same number.
     */
    boolean hasForgotten(NodeIncarnation start);

    /** Returns the group identity in the latest message from {@code peer}; empty if it had none. */
    Optional<GroupIdentity> groupOf(NodeId peer);

    /** Returns whether the latest message from {@code peer} reported its group identity, or that it knows of none. */
    boolean tellsItsGroup(NodeId peer);

    /**
     * Returns the {@link org.uitto.log.ProtocolVersion} in the latest message from {@code peer}; 0 if it has
     * not reported one.
     */
    int versionOf(NodeId peer);

    /** Returns the highest protocol version that this node accepts for the group's first configuration; 0 if it does not know yet. */
    int initialVersion();

    /** Returns the oldest protocol version that this node works with. */
    int oldestVersion();

    /** Returns an unused storage id, for a storage that needs a new one. */
    StorageId unusedName();
}
