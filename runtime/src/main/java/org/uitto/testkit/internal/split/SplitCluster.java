package org.uitto.testkit.internal.split;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftInput;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.SimulationConfig;
import org.uitto.testkit.World;

/** The nodes of a {@link SplitSimulation}: starts them, and delivers messages to the replicas that they run. */
final class SplitCluster {

    private static final SimulationConfig CONFIG =
            SimulationConfig.of(ConfigFactory.parseString(HashChain.REGISTRATIONS));

    private final World world;
    private final SplitSetup setup;
    private final SimulatedSystem system;
    private final SplitInvariants invariants;
    private final List<String> addresses;
    private final Map<NodeId, EntityProcess> processes = new TreeMap<>();
    private int incarnationCount;

    SplitCluster(World world, SplitSetup setup) {
        this.world = world;
        this.setup = setup;
        this.system = world.boot(CONFIG);
        this.invariants = new SplitInvariants(world, system.system(), setup);
        this.addresses = setup.machines().stream()
                .map(node -> contactOf(node).toString())
                .toList();
    }

    static Contact contactOf(NodeId node) {
        return new Contact(node.value(), 1);
    }

    static Member memberAt(NodeId node) {
        return Member.at(contactOf(node).toString());
    }

    static NodeId nodeAt(String address) {
        return new NodeId(address.substring(0, address.indexOf(':')));
    }

    World world() {
        return world;
    }

    SplitSetup setup() {
        return setup;
    }

    ActorSystem<?> system() {
        return system.system();
    }

    SplitInvariants invariants() {
        return invariants;
    }

    /** Returns the addresses of the nodes that host the type. */
    List<String> addresses() {
        return addresses;
    }

    /** Returns a number that identifies the start of a replica. */
    int nextIncarnation() {
        return ++incarnationCount;
    }

    /** Starts {@code node}, unless it is up. */
    void start(NodeId node) {
        if (!world.node(node).isUp()) {
            SimulatedProcess.start(world, system, node, process -> {
                EntityProcess started = new EntityProcess(this, process);
                processes.put(node, started);
                if (setup.machines().contains(node)) {
                    started.entities().host();
                }
            });
        }
    }

    /** Returns the process that {@code node} runs; empty if it is down. */
    Optional<EntityProcess> processOf(NodeId node) {
        return Optional.ofNullable(processes.get(node))
                .filter(running -> running.process().isAlive());
    }

    /** Returns the replica of {@code group} that {@code node} runs, if any. */
    Optional<SimulatedReplica> replicaOf(NodeId node, GroupId group) {
        return processOf(node).flatMap(running -> running.replicaOf(group));
    }

    Optional<ActorRef<RaftInput>> raftOf(NodeId node, GroupId group) {
        return replicaOf(node, group).flatMap(SimulatedReplica::raft);
    }

    /** Returns a running node that takes itself for the leader of {@code group}. */
    Optional<NodeId> leaderOf(CommittedGroup group) {
        return setup.machines().stream()
                .filter(node -> replicaOf(node, group.id())
                        .filter(SimulatedReplica::isLeader)
                        .isPresent())
                .findFirst();
    }

    /** Delivers a message that has arrived at {@code address}, unless that names another incarnation of the replica. */
    void deliver(String address, GroupId group, ReplicaInput message) {
        replicaOf(nodeAt(address), group)
                .filter(replica -> replica.address().equals(address) || address.indexOf('~') < 0)
                .ifPresent(replica -> replica.ref().tell(message));
    }

    /** Passes an operator's request directly to the replica on {@code node}, and ignores the reply. */
    <T> void tell(NodeId node, CommittedGroup group, Function<ActorRef<T>, ReplicaInput> request) {
        deliver(contactOf(node).toString(), group.id(), request.apply(system().ignoreRef()));
    }
}
