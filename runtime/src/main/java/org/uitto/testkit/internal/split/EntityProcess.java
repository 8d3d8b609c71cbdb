package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.Entity;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.internal.hosting.ReplicaDefinition;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.NodeHub;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;

/** The runtime of one process: its proxies, its replicas and their hub, and the entity type that uses them. */
final class EntityProcess implements SimulatedEntityType.Node {

    private final SplitCluster cluster;
    private final SimulatedProcess process;
    private final SimulatedProxies proxies;
    private final SplitChecks checks;
    private final ActorRef<NodeHub.Message> hub;
    private final Map<GroupId, SimulatedReplica> replicas = new HashMap<>();
    private final SimulatedEntityType<HashChain.Command> entities;

    EntityProcess(SplitCluster cluster, SimulatedProcess process) {
        this.cluster = cluster;
        this.process = process;
        this.proxies = new SimulatedProxies(cluster, process);
        this.checks = new SplitChecks(new SimulatedAdminClient(cluster, process));
        this.hub = process.spawn(newHub(cluster, process), "hub");
        this.entities = new SimulatedEntityType<>(
                cluster.system(),
                this,
                Entity.of(HashChain.KEY, context -> new HashChain())
                        .withGroups(cluster.setup().groups()));
    }

    private static Behavior<NodeHub.Message> newHub(SplitCluster cluster, SimulatedProcess process) {
        return NodeHub.create(new NodeHub.HubSetup(
                SplitCluster.contactOf(process.id()),
                (to, message) -> {
                    NodeId node = new NodeId(to.host());
                    process.sendToPeer(
                            node,
                            message,
                            arrived -> cluster.processOf(node).ifPresent(peer -> peer.hub.tell(arrived)));
                },
                cluster.setup().raft().heartbeatInterval(),
                cluster.setup().raft().electionTimeoutMax(),
                process.clock(),
                process.random("hub"),
                false));
    }

    SimulatedProcess process() {
        return process;
    }

    SimulatedEntityType<HashChain.Command> entities() {
        return entities;
    }

    Optional<SimulatedReplica> replicaOf(GroupId group) {
        return Optional.ofNullable(replicas.get(group));
    }

    @Override
    public String name() {
        return process.id().value();
    }

    @Override
    public long nanoTime() {
        return process.clock().nanoTime();
    }

    @Override
    public ActorRef<Object> ref(String group) {
        return proxies.of(new GroupId(group));
    }

    @Override
    public Object readRequest(Consistency consistency, Object command) {
        return new ReadOnlyRequest(consistency, command);
    }

    @Override
    public CompletionStage<ReadToken> token(String group, Duration timeout) {
        return CompletionStageConverter.direct(AskPattern.<Object, ReadToken>ask(
                ref(group), ProxyInput.GetToken::new, timeout, cluster.system().scheduler()));
    }

    @Override
    public void start(ReplicatedActor<?> actor) {
        ReplicaDefinition definition = actor.definition();
        if (process.isAlive()) {
            replicas.computeIfAbsent(definition.group(), group -> newReplica(definition));
        }
    }

    private SimulatedReplica newReplica(ReplicaDefinition definition) {
        Runnable restart =
                () -> replicas.computeIfPresent(definition.group(), (group, stopped) -> newReplica(definition));
        return new SimulatedReplica(cluster, process, hub, definition, restart);
    }

    @Override
    public void stop(String group) {
        Optional.ofNullable(replicas.remove(new GroupId(group)))
                .ifPresent(replica -> replica.ref().tell(new ReplicaInput.StopReplica()));
    }

    @Override
    public ActorRef<Object> spawn(org.apache.pekko.actor.Props props, String name) {
        return process.spawn(props, name);
    }

    @Override
    public SplitChecks checks() {
        return checks;
    }
}
