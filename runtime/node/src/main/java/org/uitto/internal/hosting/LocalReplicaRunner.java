package org.uitto.internal.hosting;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.GetClusterName;
import org.uitto.internal.admin.ListStoredGroups;
import org.uitto.internal.admin.TypePlaces;
import org.uitto.internal.logging.RoleChange;
import org.uitto.internal.retirement.RetirementMessage;
import org.uitto.internal.settings.SettingException;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.internal.RoleObserver;

/**
 * Starts and stops this node's replicas. Runs nothing on a system that is not a member.
 */
public final class LocalReplicaRunner {
    /** Receives the protocol events of this node's replicas, on their threads. */
    public interface Listener {
        void onRoleChange(RoleChange change);

        /** Returns the observer for one start of a replica. */
        RoleObserver observer(GroupId group, NodeId self);
    }

    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final Map<String, GroupId> byPersistenceId = new ConcurrentHashMap<>();
    private final Set<Class<?>> checkedBehaviors = ConcurrentHashMap.newKeySet();
    private final HostedGroups hosted;
    private final ReplicaSupervisor supervisor;
    private final EventSources events;
    private final ClusterNameCheck names;
    private final Optional<ReplicaFactory> factory;
    private final Optional<NodeServices> services;
    private final Optional<RetirementAgent> retirement;
    private final Optional<StoredGroupDirectory> storedGroups;
    private final Proxies proxies;
    private final TypeLocations placement;
    private final Set<GroupId> reservedForLogs = ConcurrentHashMap.newKeySet();

    /**
     * Creates an instance without replicas.
     *
     * @param proxies this node's access to all groups
     * @param listener receives the protocol events of the replicas
     */
    public LocalReplicaRunner(
            NodeEnvironment environment,
            AdminClient admin,
            Proxies proxies,
            ClusterNameCheck names,
            TypeLocations placement,
            Listener listener) {
        this.environment = environment;
        this.system = environment.system();
        this.hosted = new HostedGroups(environment, this::onReplicaTerminated, this::onClientWaiting);
        this.supervisor = new ReplicaSupervisor(environment, hosted, this::start);
        this.events = new EventSources(environment, hosted, proxies::contactsOf);
        Optional<NodeId> node = environment.settings().node();
        this.proxies = proxies;
        this.names = names;
        this.placement = placement;
        node.ifPresent(_ -> proxies.aliases().subscribe((part, log) -> {
            hosted.alias(part, log);
            placement.onChange(part);
        }));
        node.ifPresent(_ -> environment.spawnService(proxies.lookup().behavior(), TypePlaces.ACTOR));
        node.ifPresent(_ -> proxies.aliases().subscribeToRemovals(part -> {
            hosted.removeAlias(part);
            placement.onChange(part);
        }));

        node.ifPresent(_ -> environment.spawnService(names.behavior(), GetClusterName.ACTOR));
        this.factory = node.map(_ -> new ReplicaFactory(
                environment, admin, names, hosted, supervisor, events, proxies, placement, listener));
        this.services = node.map(_ -> new NodeServices(environment, hosted, events, this::whileStopped));
        this.retirement = factory.map(
                replicas -> new RetirementAgent(environment, proxies.aliases(), placement, replicas::prepareData));
        retirement.ifPresent(agent -> environment.spawnService(agent.behavior(), RetirementMessage.ACTOR));
        this.storedGroups = factory.map(
                replicas -> new StoredGroupDirectory(environment, node.orElseThrow(), hosted, replicas::prepareData));
        storedGroups.ifPresent(directory -> environment.spawnService(directory.behavior(), ListStoredGroups.ACTOR));
    }

    /**
     * Starts this node's replica of {@code actor}, unless it is already running.
     *
     * @throws SettingException if this system is not a member, or the actor's events or state cannot be serialized
     */
    public void start(ReplicaDefinition actor) {
        ReplicaFactory replicas = factory.orElseThrow(() -> SettingException.at(
                system.settings().config(),
                "uitto.node",
                "this system is not a member, so it cannot run a replica of " + actor.group()
                        + ". Set it to one of uitto.members, or use Raft.ref instead of Raft.start."));
        retirement.orElseThrow().onStart(actor.group());
        prepare();
        ReplicatedBehavior<?, ?, ?> behavior = actor.factory().get();
        if (SharedLog.of(behavior) != null) {
            requireNoActorNamed(actor.group());
        } else if (reservedForLogs.contains(actor.group())) {
            throw nameOfLog(actor.group());
        }
        services.orElseThrow().placeLeader(actor);
        supervisor.register(actor);

        requireSerializable(actor.group(), behavior);
        events.register(actor.group(), behavior);
        if (behavior instanceof PersistentBehavior<?, ?, ?> persistent) {
            byPersistenceId.put(persistent.persistenceId().id(), actor.group());
        }
        hosted.start(actor.group(), replicas.replicaOf(actor, behavior));
    }

    /** Opens the persistence plugins and the registry, unless that has been done. */
    public void prepare() {
        factory.orElseThrow().prepareData();
        environment.registry().open(props -> environment.spawn(props, "uitto-registry"));
    }

    /** Records that the application runs an entity type, wherever that lives; see {@link RetirementAgent#onStart}. */
    public void onHosted(GroupId type) {
        retirement.ifPresent(agent -> agent.onStart(type));
    }

    /** Reserves the group name of a shared log. */
    public void requireNoActorNamed(GroupId log) {
        if (!reservedForLogs.contains(log) && supervisor.actorOf(log).isPresent()) {
            throw nameOfLog(log);
        }
        reservedForLogs.add(log);
    }

    private SettingException nameOfLog(GroupId log) {
        return SettingException.at(
                system.settings().config(),
                "uitto.entities.shared-log",
                "a replicated actor is named " + log
                        + ", which is also the group of a shared log. Give one of them another name.");
    }

    public Aliases aliases() {
        return proxies.aliases();
    }

    public TypeLookup lookup() {
        return proxies.lookup();
    }

    public TypeLocations placement() {
        return placement;
    }

    /** Returns those of {@code groups} of which this node's journal has entries. */
    public CompletionStage<List<GroupId>> withData(List<GroupId> groups) {
        return storedGroups.orElseThrow().withData(groups);
    }

    /** Returns whether a part of a shared log keeps its events, as a group of its own would. */
    public boolean retainsEvents(GroupId part, ReplicatedBehavior<?, ?, ?> behavior) {
        return events.retains(part, behavior);
    }

    /** Returns the actor that was started on this node with {@code persistenceId}. */
    public Optional<GroupId> groupOf(String persistenceId) {
        return Optional.ofNullable(byPersistenceId.get(persistenceId));
    }

    public ClusterNameCheck clusterNameCheck() {
        return names;
    }

    /** Returns why this node bootstraps no group, as text for the operator. */
    public Optional<String> bootstrapRefusal() {
        return factory.flatMap(ReplicaFactory::bootstrapRefusal);
    }

    private void onClientWaiting(ActorPath raft) {
        factory.orElseThrow().onClientWaiting(raft);
    }

    private void onReplicaTerminated(GroupId group) {
        supervisor.onUnexpectedTermination(group);
    }

    /** Stops this node's replica of {@code group}, if there is one, after transferring leadership. */
    public CompletionStage<Done> stop(GroupId group) {
        supervisor.unregister(group);
        return hosted.stop(group);
    }

    /**
     * Stops this node's replica of {@code group}, changes its data, and restarts it even if the change failed.
     *
     * @param change runs on a thread that may block
     */
    private CompletionStage<Void> whileStopped(GroupId group, Runnable change) {
        ReplicaDefinition actor = supervisor
                .actorOf(group)
                .orElseThrow(() -> new IllegalStateException("This node runs no replica of " + group));
        return stop(group)
                .thenRunAsync(change, system.dispatchers().lookup(DispatcherSelector.blocking()))
                .whenComplete((_, _) -> start(actor));
    }

    /**
     * Transfers leadership of all groups that this node leads. Completes when every transfer has succeeded or failed.
     */
    public CompletionStage<Done> transferAllLeaderships() {
        return hosted.transferAllLeaderships().thenApply(_ -> Done.getInstance());
    }

    /** Leaves {@code group} out of {@link #listed} until {@code isInUse} completes. */
    public void hideUntil(GroupId group, CompletionStage<?> isInUse) {
        hosted.hideUntil(group, isInUse);
    }

    /** Returns the running replicas that operators see and that count for the health of this node. */
    public SortedMap<GroupId, ActorRef<ReplicaInput>> listed() {
        return hosted.listed();
    }

    /** Returns a live view of the running replicas, sorted by group name. */
    public SortedMap<GroupId, ActorRef<ReplicaInput>> running() {
        return hosted.running();
    }

    /** Returns the highest protocol version that a group of this node uses; 0 while it reads its data. */
    public int protocolVersion() {
        return factory.orElseThrow().protocolVersion();
    }

    /** Returns the identity of {@code group}; empty unless this node runs a replica that is a member. */
    Optional<GroupIdentity> identityOf(GroupId group) {
        return factory.flatMap(replicas -> replicas.identityOf(group));
    }

    /** Returns whether this system must query other nodes for the members of {@code group}. */
    public boolean needsMemberRefresh(GroupId group) {
        return factory.map(replicas -> replicas.needsMemberRefresh(group)).orElse(true);
    }

    /** Detects unserializable classes at startup rather than at the first snapshot. */
    private void requireSerializable(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        if (checkedBehaviors.contains(behavior.getClass()) || SharedLog.of(behavior) != null) {
            return;
        }
        BehaviorSerializabilityCheck.missingForLog(system, behavior).ifPresent(missing -> {
            throw SettingException.at(
                    system.settings().config(),
                    "uitto.kryo.registrations",
                    "the events and the state of " + group + " cannot be serialized. " + missing);
        });
        BehaviorSerializabilityCheck.missingForCommands(system, behavior)
                .ifPresent(missing -> environment
                        .log()
                        .warn(
                                "Some commands of {} cannot be serialized, so only its leader's node can send them. {} Commands that never"
                                        + " leave their node need no registration.",
                                group,
                                missing));
        checkedBehaviors.add(behavior.getClass());
    }

    /** Returns a reader of the committed events of {@code group}, from the local replica or any other. */
    public EventPageSource eventPages(GroupId group) {
        Function<GroupId, EventPageSource> reader =
                holder -> holder.equals(group) ? events.eventPages(group) : events.eventPages(holder, group);
        GroupId known = aliases().resolve(group);
        return TypeLookup.mayBePart(known) ? new ResolvingEventPages(group, lookup(), reader) : reader.apply(known);
    }

    /** Returns the commit index of {@code group}, for which it asks the {@code contacts} one after the other. */
    CompletionStage<Long> committedIndex(GroupId group, Supplier<List<String>> contacts) {
        return events.eventPages(group, contacts).committedIndex();
    }

    /** Returns a live view of the slices that a recovery has forbidden each replica to serve. */
    public Map<GroupId, BitSet> fences() {
        return hosted.fences();
    }
}
