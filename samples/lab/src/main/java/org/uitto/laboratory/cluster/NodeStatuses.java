package org.uitto.laboratory.cluster;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.laboratory.internal.Polling;
import org.uitto.node.Contact;
import org.uitto.replicated.ReplicaStatus;

/** Queries the nodes of a cluster for the status of their groups. */
public final class NodeStatuses {
    /** Short, because a node that has just started may miss the request. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    private final ActorSystem<?> client;
    private final LocalCluster cluster;

    public NodeStatuses(ActorSystem<?> client, LocalCluster cluster) {
        this.client = client;
        this.cluster = cluster;
    }

    /** Returns the status of all groups of {@code node}; empty if it is not up. */
    public Optional<NodeStatus> of(String node) throws InterruptedException {
        return query(node, () -> askForAll(node));
    }

    private CompletionStage<NodeStatus> askForAll(String node) {
        return Raft.get(client).operations().statuses(cluster.contact(node), REPLY_TIMEOUT);
    }

    private <T> Optional<T> query(String node, Supplier<CompletionStage<T>> request) throws InterruptedException {
        if (!isListening(node)) {
            return Optional.empty();
        }
        try {
            return Optional.of(request.get().toCompletableFuture().get());
        } catch (ExecutionException _) {
            return Optional.empty();
        }
    }

    private boolean isListening(String node) {
        Contact address = Contact.parse(cluster.contact(node)).orElseThrow();
        try (Socket connected = new Socket(address.host(), address.port())) {
            return connected.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Polls {@code node} until its status satisfies {@code condition}.
     *
     * @throws TimeoutException after {@code timeout}, with the last output of all nodes
     */
    public void await(String node, Duration pollInterval, Duration timeout, Predicate<NodeStatus> condition)
            throws InterruptedException, TimeoutException {
        await(node, () -> askForAll(node), pollInterval, timeout, condition);
    }

    /**
     * Polls {@code node} until its replica of {@code group} satisfies {@code condition}.
     *
     * @throws TimeoutException after {@code timeout}, with the last output of all nodes
     */
    public void await(
            String node, String group, Duration pollInterval, Duration timeout, Predicate<ReplicaStatus> condition)
            throws InterruptedException, TimeoutException {
        Raft raft = Raft.get(client);
        await(
                node,
                () -> raft.operations().status(group, cluster.contact(node), REPLY_TIMEOUT),
                pollInterval,
                timeout,
                condition);
    }

    private <T> void await(
            String node,
            Supplier<CompletionStage<T>> request,
            Duration pollInterval,
            Duration timeout,
            Predicate<T> condition)
            throws InterruptedException, TimeoutException {
        if (!Polling.holdsWithin(
                timeout,
                pollInterval,
                () -> query(node, request).filter(condition).isPresent())) {
            throw new TimeoutException("node " + node + " did not get ready within " + timeout.toSeconds() + " s\n"
                    + cluster.lastOutput());
        }
    }
}
