package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.uitto.entity.EntityErasure;
import org.uitto.log.NodeId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.internal.protocol.ErasureProgress;

/** Erases the entities that the workload chooses, and waits until that is reported as complete. */
public final class Erasures {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A replica whose purge has waited for a stalled disk pauses this many times as long before the next one. */
    private static final int PAUSE_FACTOR = 20;

    private final EntityCluster cluster;
    private final OperatorCommands commands;

    private final List<String> requested = new ArrayList<>();

    Erasures(EntityCluster cluster) {
        this.cluster = cluster;
        this.commands = cluster.commands();
    }

    /** Requests an erasure, without waiting. Returns false if no entity is left. */
    boolean startErasure() {
        Optional<String> next = cluster.workload().nextToErase();
        next.ifPresent(id -> {
            requested.add(id);
            cluster.addOperation(cluster.retryAsync(
                            "An erasure failed",
                            () -> commands.process().entities().erasure().erase(cluster.key(), id, TIMEOUT))
                    .thenRun(() -> cluster.workload().onErased(id, false)));
        });
        return next.isPresent();
    }

    /** Erases one entity completely. */
    void eraseOne() {
        while (!startErasure()) {
            cluster.workload().populate();
        }
        complete();
    }

    /** Waits until the requested erasures are complete. */
    void complete() {
        cluster.awaitOperations();

        EntityErasure erasure = commands.process().entities().erasure();
        for (String id : requested) {

            if (!cluster.join(
                    erasure.awaitCompletion(cluster.key(), id, TIMEOUT).handle((_, failure) -> failure == null))) {
                forgetLostNodes();
            }
            ErasureStatus status = statusAfterWaiting(erasure, id);
            for (int left = PAUSE_FACTOR; left > 0 && isPausing(status); left--) {
                status = statusAfterWaiting(erasure, id);
            }
            cluster.require(status.isComplete(), "An erasure did not complete", id, status);

            cluster.workload().onErased(id, true);
        }
        requested.clear();
    }

    private ErasureStatus statusAfterWaiting(EntityErasure erasure, String id) {
        return cluster.join(erasure.awaitCompletion(cluster.key(), id, EntityCluster.LIMIT)
                .exceptionallyCompose(_ -> erasure.status(cluster.key(), id, TIMEOUT)));
    }

    private static boolean isPausing(ErasureStatus status) {
        return status.outstanding().stream().anyMatch(node -> ErasureProgress.isPause(node.reason()));
    }

    /** An erasure waits for every node that the cluster remembers. The request is refused for the others. */
    private void forgetLostNodes() {
        for (NodeId node : cluster.nodes()) {
            if (!cluster.world().node(node).isUp()
                    && cluster.join(forget(node)
                            .handle((_, refusal) -> String.valueOf(refusal).contains("is responsive")))) {
                // It has stopped so recently that the other nodes have not noticed. It may also return.
                cluster.retry(
                        "A lost node cannot be forgotten",
                        () -> cluster.world().node(node).isUp()
                                ? CompletableFuture.completedFuture(Done.getInstance())
                                : forget(node));
            }
        }
    }

    private CompletionStage<Done> forget(NodeId node) {
        return commands.operations().nodes().forget(node, Duration.ofSeconds(1));
    }
}
