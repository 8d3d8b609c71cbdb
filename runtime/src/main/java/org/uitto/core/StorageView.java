package org.uitto.core;

import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;

/** What a node knows of storages: its own, and those on which its peers have started. */
public interface StorageView {
    /** What the node remembers; what is here has been written or is being written. */
    StorageRecord record();

    /** This start of this node. */
    NodeIncarnation ownStart();

    /** The start of {@code peer} that was heard of last; empty if this start of this node has heard of none. */
    Optional<NodeIncarnation> latestStart(NodeId peer);

    /** Whether {@code start}, of a peer, is on data that had a later start, of which this start of this node has heard, or another of that number. */
    boolean hasForgotten(NodeIncarnation start);

    /** The group that {@code peer} has said its log is of, in what was heard of it last; empty if it has not. */
    Optional<GroupIdentity> groupOf(NodeId peer);

    /** Whether {@code peer} has said all that it knows of its group, in what was heard of it last. */
    boolean tellsItsGroup(NodeId peer);

    /** The {@link org.uitto.log.internal.ProtocolVersion} that {@code peer} speaks, in what was heard of it last; 0 if it has not said it yet. */
    int versionOf(NodeId peer);

    /** A name that no storage has, for one that needs another. */
    StorageId unusedName();
}
