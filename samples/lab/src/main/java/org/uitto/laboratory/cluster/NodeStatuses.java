package org.uitto.laboratory.cluster;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.node.Contact;
import org.uitto.replicated.ReplicaStatus;

/** What the nodes of a cluster say of their groups when a client asks them. */
public final class NodeStatuses {
    /** Of a node that is up. It may have just begun, and not hear the question. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

    private final ActorSystem<?> client;
    private final LocalCluster cluster;

    public NodeStatuses(ActorSystem<?> client, LocalCluster cluster) {
        this.client = client;
        this.cluster = cluster;
    }

    /** What {@code node} says of all its groups; empty while it is not up. */
    public Optional<NodeStatus> of(String node) throws InterruptedException {
        return answer(node, () -> askForAll(node));
    }

    private CompletionStage<NodeStatus> askForAll(String node) {
        return Raft.get(client).operations().statuses(cluster.contact(node), ANSWER_WITHIN);
    }

    private <T> Optional<T> answer(String node, Supplier<CompletionStage<T>> question) throws InterruptedException {
        if (!isListening(node)) {
            return Optional.empty();
        }
        try {
            return Optional.of(question.get().toCompletableFuture().get());
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    private boolean isListening(String node) {
        Contact contact = Contact.parse(cluster.contact(node)).orElseThrow();
        try (Socket connected = new Socket(contact.host(), contact.port())) {
            return connected.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Asks {@code node} again and again until it is as it should be.
     *
     * @throws TimeoutException if that takes longer than {@code within}; it has the last words of all nodes
     */
    public void await(String node, Duration lookEvery, Duration within, Predicate<NodeStatus> isWell)
            throws InterruptedException, TimeoutException {
        await(node, () -> askForAll(node), lookEvery, within, isWell);
    }

    /**
     * Asks {@code node} again and again until its replica of {@code group} is as it should be.
     *
     * @throws TimeoutException if that takes longer than {@code within}; it has the last words of all nodes
     */
    public void await(String node, String group, Duration lookEvery, Duration within, Predicate<ReplicaStatus> isWell)
            throws InterruptedException, TimeoutException {
        Raft raft = Raft.get(client);
        await(
                node,
                () -> raft.operations().status(group, cluster.contact(node), ANSWER_WITHIN),
                lookEvery,
                within,
                isWell);
    }

    private <T> void await(
            String node,
            Supplier<CompletionStage<T>> question,
            Duration lookEvery,
            Duration within,
            Predicate<T> isWell)
            throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + within.toNanos();
        while (answer(node, question).filter(isWell).isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException("node " + node + " did not get ready within " + within.toSeconds() + " s\n"
                        + cluster.lastWords());
            }
            TimeUnit.NANOSECONDS.sleep(lookEvery.toNanos());
        }
    }
}
