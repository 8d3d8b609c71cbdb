package org.uitto.internal.census;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.uitto.log.GroupId;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.replicated.ReplicaStatus;

/** The requests of a {@link CensusTaker}, which decides whether a node understands them. Each fails if it gets no reply in time. */
public interface NodeRequests {
    /** The most groups in a request or a reply of {@link #storedGroups}. */
    int MAX_GROUPS = 500;

    /** Lists all started groups of a node. Every release supports it. */
    CompletionStage<Groups> directory(String address, Duration timeout);

    /** Requests the status of a started replica. Every release supports it. */
    CompletionStage<ReplicaStatus> status(GroupId group, String address, boolean withDigest, Duration timeout);

    /** Requests a node's setting {@code uitto.cluster}. */
    CompletionStage<String> clusterName(String address, Duration timeout);

    /** Lists which of the named groups, and optionally of all unstarted ones, the journal has. */
    CompletionStage<Groups> storedGroups(
            String address, List<GroupId> named, boolean includesUnstarted, Duration timeout);
}
