package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.entity.Entities;
import org.uitto.internal.hosting.RemovalObserver;
import org.uitto.internal.hosting.ReplicaDefinition;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.node.Contact;
import org.uitto.node.GroupContacts;
import org.uitto.node.Members;
import org.uitto.node.NodeHub;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.replica.Replica;
import org.uitto.replicated.internal.replica.ReplicaSetup;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.testkit.internal.cluster.NodeInputInterceptor;
import org.uitto.testkit.internal.invariants.NodeInvariants;
import org.uitto.testkit.internal.support.LogSilencer;

/** One incarnation of a replica, assembled as by {@code LocalReplicaRunner}, and checked after each of its steps. */
final class SimulatedReplica {

    private final SplitCluster cluster;
    private final SimulatedProcess process;
    private final ActorRef<NodeHub.Message> hub;
    private final CommittedGroup group;
    private final String address;
    private final GroupContacts contacts;
    private final AgreedProtocolVersion version;
    private final RemovalObserver removal;
    private final Runnable restart;
    private final ActorRef<ReplicaInput> ref;
    private Optional<ActorRef<RaftInput>> raft = Optional.empty();
    private boolean isLeader;
    private boolean isRestarting;
    private long appliedIndex;

    /**
     * Starts the replica.
     *
     * @param restart starts the next incarnation, after this one has stopped in order to load or to free its state
     */
    SimulatedReplica(
            SplitCluster cluster,
            SimulatedProcess process,
            ActorRef<NodeHub.Message> hub,
            ReplicaDefinition definition,
            Runnable restart) {
        this.cluster = cluster;
        this.restart = restart;
        this.process = process;
        this.hub = hub;
        this.group = cluster.invariants().group(definition.group());
        NodeId self = process.id();
        int incarnation = cluster.nextIncarnation();
        this.address = new ReplicaAddress(SplitCluster.contactOf(self), incarnation).toString();
        Map<NodeId, Contact> configured = new TreeMap<>();
        cluster.setup().members().forEach(node -> configured.put(node, SplitCluster.contactOf(node)));
        this.contacts = new GroupContacts(new Members(cluster.system().name(), configured));
        contacts.heardFrom(self, address);
        ReplicatedBehavior<?, ?, ?> behavior = definition.factory().get();
        this.version = new AgreedProtocolVersion();
        boolean inheritsState = StateMachineDefinition.of(behavior).inheritsState();
        this.removal = new RemovalObserver(cluster.system(), self, this::stopForRestart);
        NodeInvariants checker = group.raft().watch(self);
        ReplicaSetup setup = new ReplicaSetup(
                self,
                new ReplicaSettings(
                        1_000,
                        1 << 20,
                        1 << 16,
                        1 << 16,
                        cluster.setup().snapshotAfterBytes(),
                        cluster.setup().sessionExpiry(),
                        1_000),
                node -> contacts.addressOf(node).map(ReplicaAddress::toString),
                contacts::all,
                notices -> raftBehavior(bootstrap(definition), inheritsState, checker, notices),
                Props.empty(),
                process::millis,
                consistencyCheck(),
                EventRetention.OFF,
                version,
                () -> contacts.isLeftOut(self),
                removal::isStateless);
        this.ref = process.spawn(
                Behaviors.intercept(StateChecker::new, Replica.create(setup, observed(behavior))),
                "replica-" + incarnation);
    }

    private <C, E, S> ReplicatedBehavior<C, E, S> observed(ReplicatedBehavior<C, E, S> behavior) {
        return new InterceptedBehavior<>(
                behavior,
                (state, command, handler) -> cluster.invariants()
                        .commands()
                        .handle(
                                group.number(),
                                group.raft(),
                                process.id(),
                                command,
                                () -> handler.apply(state, command)));
    }

    String address() {
        return address;
    }

    ActorRef<ReplicaInput> ref() {
        return ref;
    }

    /** Returns the Raft actor, once it has started. */
    Optional<ActorRef<RaftInput>> raft() {
        return raft;
    }

    boolean isLeader() {
        return isLeader;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    private void stopForRestart() {
        isRestarting = true;
        ref.tell(new ReplicaInput.StopReplica());
    }

    private Configuration bootstrap(ReplicaDefinition definition) {
        Map<NodeId, Member> members = new TreeMap<>();
        definition
                .addresses()
                .ifPresentOrElse(
                        byNode -> byNode.forEach((node, at) -> members.put(new NodeId(node), Member.at(at))),
                        () -> cluster.setup()
                                .members()
                                .forEach(node -> members.put(node, SplitCluster.memberAt(node))));
        return members.containsKey(process.id()) ? Configuration.of(members) : Configuration.UNKNOWN;
    }

    /** Replicas that do not compare their states still use this to fetch an initial state. */
    private ConsistencyCheckSetup consistencyCheck() {
        return new ConsistencyCheckSetup(
                group.id(),
                address,
                (to, message) -> {
                    if (to.indexOf('~') >= 0) {
                        process.send(
                                SplitCluster.nodeAt(to), message, arrived -> cluster.deliver(to, group.id(), arrived));
                    }
                },
                new ComparisonBudget(
                        Duration.ofSeconds(cluster.setup().comparesStates() ? 2 : 0),
                        cluster.setup().raft().quiesceAfter(),
                        process.clock()));
    }

    private Behavior<RaftInput> raftBehavior(
            Configuration bootstrap,
            boolean inheritsState,
            NodeInvariants checker,
            ActorRef<StateMachineNotification> notices) {
        RoleObserver leadership = new RoleObserver() {
            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                isLeader = transition.next() instanceof RoleState.Leader;
            }
        };
        RaftSetup setup = new RaftSetup(
                group.id(),
                process.id(),
                address,
                bootstrap,
                cluster.setup().raft(),
                new SimulatedTransport(cluster, process, group.id(), contacts, hub, checker),
                notices,
                process.clock(),
                process.random("elections at " + address),
                checker.and(group.observer(process.id()))
                        .and(leadership)
                        .and(version)
                        .and(removal)
                        .and(LogSilencer.ROLE),
                index -> true,
                inheritsState,
                bootstrap::version);
        return Behaviors.setup(context -> {
            LogSilencer.mute(context);
            hub.tell(new NodeHub.Hosted(group.id(), context.getSelf()));
            raft = Optional.of(context.getSelf());
            return NodeInputInterceptor.watched(setup.behavior(), checker);
        });
    }

    private final class StateChecker extends BehaviorInterceptor<ReplicaInput, ReplicaInput> {

        private @Nullable Object checkedState;

        StateChecker() {
            super(ReplicaInput.class);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Any new state is checked.
        public Behavior<ReplicaInput> aroundReceive(
                TypedActorContext<ReplicaInput> context, ReplicaInput message, ReceiveTarget<ReplicaInput> target) {
            Behavior<ReplicaInput> next = target.apply(context, message);
            if (next instanceof Replica<?, ?, ?> replica) {
                CommittedState<?, ?> applied = replica.committedState();
                if (applied.index() > 0 && (applied.index() != appliedIndex || applied.state() != checkedState)) {
                    appliedIndex = applied.index();
                    checkedState = applied.state();
                    group.checkReplica(process.id(), appliedIndex, (Entities) applied.state());
                }
            }
            return next;
        }

        @Override
        public Behavior<ReplicaInput> aroundSignal(
                TypedActorContext<ReplicaInput> context, Signal signal, SignalTarget<ReplicaInput> target) {
            if (signal instanceof PostStop && isRestarting) {
                process.execute(restart);
            }
            return target.apply(context, signal);
        }
    }
}
