package org.uitto.testkit.internal.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.ReplicatedActor;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.World;

/** A simulated cluster whose nodes run one replicated actor. */
public final class SingleGroupCluster extends SimulatedCluster {
    public static final GroupId GROUP = new GroupId("simulated");

    private final List<NodeId> members;
    private final Function<NodeId, RoleObserver> observers;
    private final Map<NodeId, RaftInvariants> foreign = new HashMap<>();

    /** Creates a group with fixed members. */
    public SingleGroupCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            RaftSettings settings,
            long snapshotAfterBytes,
            Function<NodeId, RoleObserver> observers) {
        this(world, system, members, List.of(), new ClusterSettings(settings, snapshotAfterBytes), observers);
    }

    /**
     * Creates a group whose members may change.
     *
     * @param members the initial members
     * @param others the nodes that may be added later
     * @param observers gives each node's observer, in addition to the invariant checker
     */
    public SingleGroupCluster(
            World world,
            SimulatedSystem system,
            List<NodeId> members,
            List<NodeId> others,
            ClusterSettings settings,
            Function<NodeId, RoleObserver> observers) {
        super(world, system, Stream.concat(members.stream(), others.stream()).toList(), settings);
        this.members = members;
        this.observers = observers;
        nodes().forEach(node -> settings.configure(node, members));
        check(GROUP, members);
    }

    public RaftInvariants invariants() {
        return Objects.requireNonNull(checkedGroups().get(GROUP));
    }

    /** Starts the node, which must be down, with a replica of {@code behavior}. */
    public void start(NodeId id, Supplier<? extends ReplicatedBehavior<?, ?, ?>> behavior) {
        foreign.remove(id);
        host(id, behavior);
    }

    /** Starts a node, which must be down, on a disk left over from an abandoned group. That group's commits are no longer known, so the only thing observed is whether the node halts. */
    public void startWithForeignData(
            NodeId id, Supplier<? extends ReplicatedBehavior<?, ?, ?>> behavior, Consumer<String> onHalt) {
        foreign.put(
                id,
                new RaftInvariants(
                        Configuration.of(members),
                        violation -> Optional.ofNullable(violation.getMessage())
                                .filter(message -> message.contains(" halted: "))
                                .ifPresent(onHalt)));
        host(id, behavior);
    }

    @SuppressWarnings("unchecked") // The reference with the command type is not used.
    private void host(NodeId id, Supplier<? extends ReplicatedBehavior<?, ?, ?>> behavior) {
        startProcess(
                id,
                process -> process.raft().start(ReplicatedActor.of(GROUP.value(), () ->
                        (ReplicatedBehavior<Object, ?, ?>) behavior.get())));
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
        return observe(
                process,
                group,
                Optional.of(foreign.getOrDefault(process.id(), invariants())),
                List.of(observers.apply(process.id())));
    }

    /** Starts a client machine that knows all nodes, and passes its proxy to {@code started} in a later step. */
    public void startClient(NodeId client, Consumer<ActorRef<Object>> started) {
        settings().configure(client, nodes());
        startProcess(
                client,
                process -> process.execute(() -> started.accept(process.raft().ref(Object.class, GROUP.value()))));
    }

    /** Passes the proxy of a node that has just started to {@code started}, in a later step, with a test of whether that process still runs. */
    public void useProxyOf(NodeId node, BiConsumer<ActorRef<Object>, BooleanSupplier> started) {
        processOf(node)
                .ifPresent(process -> process.execute(
                        () -> started.accept(process.raft().ref(Object.class, GROUP.value()), process::isAlive)));
    }

    /** Sends a message to the replica of {@code node}, if that is up. */
    public void tellReplica(NodeId node, ReplicaInput message) {
        tell(node, GROUP, message);
    }

    /** Requests the status of the replica on {@code node}, if that is up. */
    public void askStatus(NodeId node, ActorRef<ReplicaStatus> replyTo) {
        tellReplica(node, new GetReplicaStatus(replyTo));
    }

    /** Asks {@code node}, if it is up, to transfer leadership. Only a leader does so. */
    public void transferLeadership(NodeId node, Optional<NodeId> target, ActorRef<TransferOutcome> replyTo) {
        tellReplica(node, new RequestTransfer(target, replyTo));
    }

    /** Asks {@code node}, if it is running, to change the members. Only a leader does so. */
    public void changeMembers(NodeId node, MembershipChange change, ActorRef<ChangeReply> replyTo) {
        if (!world().node(node).isPaused()) {
            tellRaft(node, new RaftInput.ChangeMembers(change, replyTo::tell));
        }
    }

    /** Sends a message to the Raft actor of {@code node}, if that is up. */
    public void tellRaft(NodeId node, RaftInput message) {
        replicaOf(node, GROUP).flatMap(ObservedReplica::raft).ifPresent(raft -> raft.tell(message));
    }
}
