package org.uitto.testkit.internal.scale;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.node.ReplicaAddress;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.SimulationConfig;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.split.SimulatedProcess;

/** The nodes of a large simulated cluster, and their addresses. */
final class ScaleCluster {
    private static final int FIRST_PORT = 10_000;

    private final World world;
    private final SimulatedSystem system;
    private final UittoSettings settings;
    private final Map<NodeId, ScaleNode> nodes = new LinkedHashMap<>();
    private final Map<Contact, ScaleNode> byContact = new HashMap<>();

    ScaleCluster(World world) {
        this.world = world;
        this.system = world.boot(SimulationConfig.defaults());
        this.settings = UittoSettings.of(system.system());
    }

    World world() {
        return world;
    }

    ActorSystem<?> system() {
        return system.system();
    }

    /** Returns the default settings. */
    UittoSettings settings() {
        return settings;
    }

    /** Starts a process named {@code name}, and runs the world until it is up. */
    SimulatedProcess startProcess(String name) {
        CompletableFuture<SimulatedProcess> started = new CompletableFuture<>();
        SimulatedProcess.start(world, system, new NodeId(name), started::complete);
        return await(started);
    }

    /** Starts one more node, without replicas. Its address is never connected to, and needs no name look-up. */
    ScaleNode addNode() {
        Contact contact = new Contact("127.0.0.1", FIRST_PORT + nodes.size());
        ScaleNode node = new ScaleNode(this, startProcess("n" + (nodes.size() + 1)), contact);
        nodes.put(node.id(), node);
        byContact.put(contact, node);
        return node;
    }

    /** Returns all nodes, including lost ones. */
    List<ScaleNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns the addresses of all nodes. */
    List<String> addresses() {
        return nodes.values().stream().map(node -> node.contact().toString()).toList();
    }

    ScaleNode node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    ScaleNode nodeAt(Contact contact) {
        return Objects.requireNonNull(byContact.get(contact));
    }

    /** Returns the node at {@code address}, which may name an incarnation. */
    ScaleNode nodeAt(String address) {
        return nodeAt(ReplicaAddress.parse(address).orElseThrow().contact());
    }

    /** Runs the world until {@code stage} has completed, and returns its result. */
    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        require(world.runUntil(result::isDone, Duration.ofMinutes(1)), "An operation did not complete in a minute");
        return result.join();
    }

    /** Fails the run with {@code problem} unless {@code condition} holds. */
    void require(boolean condition, String problem) {
        if (!condition) {
            world.fail(new AssertionError(problem));
            world.runFor(Duration.ZERO);
        }
    }
}
