package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.internal.admin.GetClusterName;
import org.uitto.internal.census.CensusTaker;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Keeps a node without data from joining nodes that have another {@code uitto.cluster}. Once it has data, the identities of its groups tell its
 * peers from others. Thread-safe.
 */
public final class ClusterNameCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeEnvironment environment;
    private final CensusTaker census;
    private final String own;

    // The fields below are guarded by this object's lock.
    private final Set<String> matching = new HashSet<>();
    private final Map<String, CompletableFuture<Optional<String>>> requests = new HashMap<>();
    private final Map<String, String> refusals = new TreeMap<>();
    private boolean isOver;

    public ClusterNameCheck(NodeEnvironment environment, CensusTaker census) {
        this.environment = environment;
        this.census = census;
        this.own = environment.system().settings().config().getString("uitto.cluster");
        this.isOver = !environment.settings().repair().monitorsNodes();
    }

    Behavior<GetClusterName> behavior() {
        return Behaviors.receiveMessage(request -> {
            request.replyTo().tell(own);
            return Behaviors.same();
        });
    }

    /** See {@link org.uitto.role.internal.PeerTransport#admits}. */
    boolean admits(PeerEnvelope envelope, Runnable redeliver) {
        Optional<String> sender = senderOf(envelope);
        // A greeting declares no version. The messages of an unsupported release are dropped later.
        if (envelope.senderInfo().version() < ProtocolVersion.OLDEST || sender.isEmpty() || isAdmitted(sender.get())) {
            return true;
        }
        check(sender.get(), () -> census.runningClusterName(sender.get(), TIMEOUT), redeliver);
        return false;
    }

    static Optional<String> senderOf(PeerEnvelope envelope) {
        return ReplicaAddress.parse(envelope.contact())
                .map(address -> address.contact().toString());
    }

    /** Returns whether the node at {@code address} has reported another name. */
    synchronized boolean isRefused(String address) {
        return refusals.containsKey(address);
    }

    /** Runs {@code action} on any thread, unless the node at {@code address} has another name or does not reply. */
    public void ifAdmitted(String address, Runnable action) {
        if (isAdmitted(address)) {
            action.run();
        } else {
            check(address, () -> census.clusterName(address, TIMEOUT), action);
        }
    }

    /** Returns why this node does not join, as text for the operator. */
    public synchronized List<String> refusals() {
        return isOver() ? List.of() : List.copyOf(refusals.values());
    }

    private synchronized boolean isAdmitted(String address) {
        return matching.contains(address) || isOver();
    }

    private boolean isOver() {
        isOver =
                isOver || environment.registry().replicas().histories().stream().anyMatch(id -> id != Lineage.NO_ID);
        return isOver;
    }

    /** A node with another name is asked again each time, because it may have been corrected. */
    private synchronized void check(
            String address, Supplier<CompletionStage<Optional<String>>> request, Runnable action) {
        var _ = requests.compute(
                        address,
                        (_, last) ->
                                last == null || last.isDone() ? request.get().toCompletableFuture() : last)
                .thenAccept(name -> {
                    if (onName(address, name.orElse(own))) {
                        action.run();
                    }
                });
    }

    private synchronized boolean onName(String address, String name) {
        if (name.equals(own)) {
            refusals.remove(address);
            matching.add(address);
            return true;
        }
        String refusal = "Node " + environment.settings().node().orElseThrow() + " does not join the node at " + address
                + ": its own uitto.cluster is \"" + own + "\", but that node's is \"" + name
                + "\". Correct the addresses in uitto.members"
                + " and uitto.contact-points, or the name. See \"Nodes that cannot join\" in docs/reference/membership.md.";
        if (!refusal.equals(refusals.put(address, refusal))) {
            environment.log().error(refusal);
        }
        return false;
    }
}
