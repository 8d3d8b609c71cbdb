package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.uitto.entity.EntityErasure;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ErasureStatus;
import org.uitto.testkit.SeededRandom;

/** Writes entities with recognizable data, erases them, and searches the disks once an erasure is reported as complete. */
final class Erasures {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EntityCluster cluster;
    private final OperatorCommands commands;
    private final Violations violations;
    private final Deque<String> written = new ArrayDeque<>();
    private final List<String> requested = new ArrayList<>();

    Erasures(EntityCluster cluster, OperatorCommands commands) {
        this.cluster = cluster;
        this.commands = commands;
        this.violations = new Violations(cluster.world());
    }

    /** Creates a few entities, which splits, moves and backups then copy. */
    void writeSecrets() {
        for (int i = 0; i < 3; i++) {
            String id = "secret" + SeededRandom.mix(cluster.world().seed() + cluster.nextId());
            // Kryo changes the last byte of a string.
            cluster.<HashChain.Receipt>retry(
                    "A command failed",
                    () -> commands.process()
                            .ask(
                                    id,
                                    replyTo ->
                                            new HashChain.Command.Note(cluster.nextId(), dataOf(id) + ".", replyTo)));
            violations.require(
                    cluster.nodes().stream().anyMatch(node -> isOn(node, id)), "Written data is on no disk", id);
            written.add(id);
        }
    }

    private static String dataOf(String id) {
        return "data of " + id;
    }

    private boolean isOn(NodeId node, String id) {
        return cluster.world()
                .disks()
                .of(node)
                .contents(cluster.system().system())
                .contains(dataOf(id));
    }

    /** Requests the erasure of the oldest entity, without waiting. Returns false if none is left. */
    boolean startErasure() {
        String id = written.poll();
        if (id != null) {
            requested.add(id);
            commands.process().entities().erasure().erase(HashChain.KEY, id, TIMEOUT);
        }
        return id != null;
    }

    /** Erases one entity completely. */
    void eraseOne() {
        commands.upgrade(ProtocolVersion.THIRD);
        while (!startErasure()) {
            writeSecrets();
        }
        complete();
    }

    /** Repeats the requested erasures, which a fault may have interrupted, and checks their results. */
    void complete() {
        if (!requested.isEmpty() && !commands.membersOfAllGroups().equals(commands.contacts())) {
            commands.upgrade(ProtocolVersion.FOURTH); // Only then do former members delete their copies.
        }

        EntityErasure erasure = commands.process().entities().erasure();
        for (String id : requested) {
            cluster.retry("An erasure failed", () -> erasure.erase(HashChain.KEY, id, TIMEOUT));
            if (!cluster.join(erasure.awaitCompletion(HashChain.KEY, id, TIMEOUT)
                    .handle((first, failure) -> failure == null && first.isComplete()))) {
                forgetLostNodes();
            }
            ErasureStatus status = cluster.join(erasure.awaitCompletion(HashChain.KEY, id, EntityCluster.LIMIT));
            violations.require(status.isComplete(), "An erasure did not complete", id, status);

            for (NodeId node : commands.contacts()) {
                violations.require(!isOn(node, id), "A node has erased data on its disk", node, id);
            }
        }
        requested.clear();
    }

    /** An erasure waits for every node that the cluster remembers. The request is refused for the others. */
    private void forgetLostNodes() {

        for (NodeId node : cluster.nodes()) {
            if (!cluster.world().node(node).isUp()) {
                cluster.join(commands.process()
                        .process()
                        .raft()
                        .operations()
                        .nodes()
                        .forget(node, Duration.ofSeconds(1))
                        .handle((done, refusal) -> true));
            }
        }
    }
}
