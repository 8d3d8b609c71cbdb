package org.uitto.balance;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.uitto.log.NodeId;

/**
 * Lists the nodes of a cluster, and controls automatic repair and balancing; obtained from {@link org.uitto.Operations#nodes()}. A change
 * is reserved for operators, and fails with an {@link IllegalStateException} that gives the reason. Each timeout applies to one request. Thread-safe.
 */
public interface ClusterNodes {
    /** Asks all known nodes. The result is empty if none replies. */
    CompletionStage<Optional<NodesStatus>> status(Duration timeout);

    /** Asks only the nodes at {@code contacts}. */
    CompletionStage<Optional<NodesStatus>> status(Collection<String> contacts, Duration timeout);

    /** Returns this node's own view, without a request; empty on a client. */
    Optional<NodesStatus> localStatus();

    /** Starts no further move until {@link #resume}, also after restarts. A move in progress completes. */
    CompletionStage<Done> pause(Duration timeout);

    /** Ends a {@link #pause}. */
    CompletionStage<Done> resume(Duration timeout);

    /** Declares that a silent node is gone with its data, so that new groups do not wait for it. It is remembered again if it returns, or if a group still lists it. */
    CompletionStage<Done> forget(NodeId node, Duration timeout);
}
