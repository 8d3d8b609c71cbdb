package org.uitto;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.internal.BackupSource;
import org.uitto.concurrent.internal.Stages;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.internal.ProtocolVersion;
import org.uitto.node.ArteryTransport;
import org.uitto.node.ClusterClock;
import org.uitto.node.Contact;
import org.uitto.node.GroupContacts;
import org.uitto.node.GroupDirectory;
import org.uitto.node.Members;
import org.uitto.node.NodeHub;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.PatientAsk;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.recovery.internal.RecoveryAgent.BeginningsSetup;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.BehaviorClasses;
import org.uitto.replicated.internal.ComparisonBudget;
import org.uitto.replicated.internal.ConsistencyCheckSetup;
import org.uitto.replicated.internal.EventPages;
import org.uitto.replicated.internal.EventRetention;
import org.uitto.replicated.internal.KnownContacts;
import org.uitto.replicated.internal.LocalFirstEventPages;
import org.uitto.replicated.internal.LocalFirstEventPages.PagesSetup;
import org.uitto.replicated.internal.Replica;
import org.uitto.replicated.internal.Replica.ReplicaSetup;
import org.uitto.replicated.internal.ReplicaInput;
import org.uitto.role.internal.AgreedVersion;
import org.uitto.role.internal.HistoryCheck;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftNotice;
import org.uitto.role.internal.RaftSetup;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StartPermitter;

/**
 * Runs this node's replicas: what all of them share, how one is put together, and when one is started again. On a system that is no
 * member nothing runs.
 */
final class Hosting {
    /** How long a node that has missed events looks for one that has them, before it does without. */
    private static final Duration PATIENCE_WITH_OTHERS = Duration.ofMinutes(1);

    private static final Duration PATIENCE_WITH_REPLICA = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final CriticalActorWatcher lasting;
    private final Function<GroupId, KnownContacts> contactsOf;
    private final ProtocolTap tap;
    private final Map<GroupId, NodeId> preferredNodes = new ConcurrentHashMap<>();
    private final Map<GroupId, Integer> leadersTurns = new ConcurrentHashMap<>();
    private final Map<GroupId, GroupContacts> contactsHere = new ConcurrentHashMap<>();
    private final Set<GroupId> awaitingTurn = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> behaviorsWithClasses = ConcurrentHashMap.newKeySet();
    private final HostedGroups hosted;
    private final ReplicaSupervisor startingOver;
    private final Optional<ActorRef<NodeHub.Message>> hub;
    private final Optional<ActorRef<StartPermitter.Message>> turns;
    private final PluginWatcher dataWatch;
    private final ComparisonBudget comparisons;
    private final OperatorsLog operatorsLog;
    private final long startedAtNanos = System.nanoTime();
    private boolean isDataPrepared;

    /**
     * Nothing runs yet.
     *
     * @param contactsOf where replicas of a group may be, as far as this system knows
     * @param tap hears what happens to the replicas
     */
    Hosting(
            ActorSystem<?> system,
            UittoSettings settings,
            CriticalActorWatcher lasting,
            Function<GroupId, KnownContacts> contactsOf,
            ProtocolTap tap) {
        this.system = system;
        this.settings = settings;
        this.lasting = lasting;
        this.contactsOf = contactsOf;
        this.tap = tap;
        this.comparisons = new ComparisonBudget(
                settings.comparisonInterval(), settings.raft().quiesceAfter(), System::nanoTime);
        this.dataWatch = new PluginWatcher(system, lasting);
        this.operatorsLog = new OperatorsLog(system, settings.raft().electionTimeoutMax());
        this.hub = settings.self().map(this::newHub).map(lasting::add);
        this.turns = settings.self()
                .map(self -> system.systemActorOf(
                        StartPermitter.create(
                                settings.raft().electionTimeoutMax().multipliedBy(4), System::nanoTime),
                        "uitto-turns",
                        raftProps()))
                .map(lasting::add);
        this.hosted = new HostedGroups(
                system,
                DispatcherSelector.fromConfig(settings.replicaDispatcher()),
                settings.raft().electionTimeoutMax(),
                lasting,
                this::replicaEnded,
                raft -> turns.ifPresent(order -> order.tell(new StartPermitter.Asked(raft))));
        this.startingOver = new ReplicaSupervisor(system, hosted, lasting, this::start);
        settings.node().ifPresent(self -> {
            lasting.add(system.systemActorOf(
                    GroupDirectory.create(() -> hosted.running().keySet()), Members.GROUPS, raftProps()));
            lasting.add(system.systemActorOf(
                    BackupSource.create(
                            group -> Optional.ofNullable(hosted.running().get(group))
                                    .map(ActorRef::path),
                            this::stateTrouble,
                            this::keptEvents),
                    BackupSource.NAME,
                    raftProps()));
            lasting.add(system.systemActorOf(
                    RecoveryAgent.create(new BeginningsSetup(self, this::whileStopped, this::commitIndex)),
                    RecoveryAgent.NAME,
                    raftProps()));
            startMover();
        });
    }

    private CompletionStage<Long> commitIndex(GroupId group) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        return replica == null
                ? CompletableFuture.completedFuture(0L)
                : Stages.of(
                                system,
                                AskPattern.<ReplicaInput, ReplicaStatus>ask(
                                        replica,
                                        replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, false),
                                        PATIENCE_WITH_REPLICA,
                                        system.scheduler()))
                        .thenApply(status -> status.group().commitIndex());
    }

    private CompletionStage<String> stateTrouble(GroupId group) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        return replica == null
                ? CompletableFuture.completedFuture("It has ended.")
                : Stages.of(
                        system,
                        AskPattern.ask(
                                replica, ReplicaInput.GetStateTrouble::new, PATIENCE_WITH_REPLICA, system.scheduler()));
    }

    private CompletionStage<Optional<EventPage>> keptEvents(GroupId group, long index) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        if (!settings.events().isKept()) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (replica == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("This node runs no replica of " + group));
        }
        return Stages.direct(AskPattern.<ReplicaInput, EventPage>ask(
                        replica,
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                        PATIENCE_WITH_REPLICA,
                        system.scheduler()))
                .thenApply(Optional::of);
    }

    private ActorRef<NodeHub.Message> newHub(Contact self) {
        return system.systemActorOf(
                NodeHub.create(new HubSetup(
                        self,
                        NodeHub.link(system, settings.members()),
                        settings.raft().heartbeatInterval(),
                        settings.raft().electionTimeoutMax(),
                        System::nanoTime,
                        new SecureRandom(),
                        settings.noticesCrashes())),
                Members.HUB,
                remotingProps(system));
    }

    private void startMover() {
        LeaderPlacement.Policy policy =
                settings.leaders().policy(settings.raft().electionTimeoutMin().toMillis());
        lasting.add(system.systemActorOf(
                LeaderMover.create(
                        hosted::running,
                        new LeaderPlacement(policy, preferredNodes, leadersTurns),
                        settings.leaders().checkInterval(),
                        System::nanoTime),
                "uitto-leaders",
                raftProps()));
    }

    /**
     * Runs this node's replica of {@code actor}, unless it runs already.
     *
     * @throws InvalidSettings if this system is no member, or an event or the state of the actor can't be stored
     */
    void start(ReplicatedActor<?> actor) {
        NodeId self = settings.node()
                .orElseThrow(() -> InvalidSettings.at(
                        system.settings().config(),
                        "uitto.node",
                        "this system is no member, so it can't run a replica of " + actor.group()
                                + ". Name one of uitto.members, or use Raft.ref instead of Raft.start."));
        prepareData();
        actor.preferredNode().ifPresent(node -> preferredNodes.put(actor.group(), node));
        actor.leadersTurn().ifPresent(turn -> leadersTurns.put(actor.group(), turn));
        startingOver.remember(actor);
        Configuration first = firstMembers(actor);
        ReplicatedBehavior<?, ?, ?> behavior = actor.newBehavior();
        requireClasses(actor.group(), behavior);
        hosted.start(actor.group(), start -> replica(actor.group(), self, start, first, behavior));
    }

    private void replicaEnded(GroupId group) {
        startingOver.afterItsEnd(group);
    }

    /** Stops this node's replica of {@code group}, if there is one, after it has handed leadership over. */
    CompletionStage<Done> stop(GroupId group) {
        startingOver.forget(group);
        return hosted.stop(group);
    }

    /**
     * Stops this node's replica of {@code group}, has its data changed, and starts it again, whatever came of that.
     *
     * @param change is run by a thread that may block
     */
    private CompletionStage<Void> whileStopped(GroupId group, Runnable change) {
        ReplicatedActor<?> actor = startingOver
                .actorOf(group)
                .orElseThrow(() -> new IllegalStateException("This node runs no replica of " + group));
        return stop(group)
                .thenRunAsync(change, system.dispatchers().lookup(DispatcherSelector.blocking()))
                .whenComplete((done, failure) -> start(actor));
    }

    /** Has every replica that leads hand leadership over; done when all have, or could not. */
    CompletionStage<Done> handAllOver() {
        return hosted.handAllOver().thenApply(ignored -> Done.getInstance());
    }

    /** The replicas that run, in the order of their groups' names; at any moment, not only this one. */
    SortedMap<GroupId, ActorRef<ReplicaInput>> running() {
        return hosted.running();
    }

    /**
     * Whether this node has to ask others who the members of {@code group} are: it runs no replica, or one that is no member. One that awaits
     * its turn does not know yet, and a question would move it ahead of those that somebody waits for.
     */
    boolean hasToAskForMembers(GroupId group) {
        GroupContacts known = contactsHere.get(group);
        if (known == null || !hosted.running().containsKey(group)) {
            return true;
        }
        return !awaitingTurn.contains(group) && known.isLeftOut(settings.node().orElseThrow());
    }

    /** What can't be stored is found now, and not with the first snapshot. */
    private void requireClasses(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        if (behaviorsWithClasses.contains(behavior.getClass())) {
            return;
        }
        BehaviorClasses.missingForLog(system, behavior).ifPresent(missing -> {
            throw InvalidSettings.at(
                    system.settings().config(),
                    "uitto.kryo.registrations",
                    "the events and the state of " + group + " can't be stored. " + missing);
        });
        BehaviorClasses.missingForCommands(system, behavior)
                .ifPresent(missing -> system.log()
                        .warn(
                                "Not all commands of {} can be sent by nodes that don't lead it. {} Commands that never"
                                        + " leave their node need none.",
                                group,
                                missing));
        behaviorsWithClasses.add(behavior.getClass());
    }

    private synchronized void prepareData() {
        if (!isDataPrepared) {
            DataPlugins.prepare(system);
            isDataPrepared = true;
        }
    }

    private Behavior<ReplicaInput> replica(
            GroupId group, NodeId self, int start, Configuration first, ReplicatedBehavior<?, ?, ?> behavior) {
        ReplicaAddress own = new ReplicaAddress(settings.self().orElseThrow(), start);
        GroupContacts contacts = new GroupContacts(settings.members());
        contacts.heardFrom(self, own.toString());
        awaitingTurn.add(group);
        contactsHere.put(group, contacts);
        AgreedVersion version = new AgreedVersion();
        version.whenAtLeast(ProtocolVersion.SECOND, () -> KryoCodec.get(system).describeMessages());
        ReplicaSetup setup = new ReplicaSetup(
                self,
                settings.replica(),
                node -> contacts.addressOf(node).map(ReplicaAddress::toString),
                () -> whereMembersAre(group, contacts),
                notices -> participation(group, self, own, first, contacts, version, notices),
                raftProps(),
                ClusterClock.get(system)::millis,
                new ConsistencyCheckSetup(group, own.toString(), toReplicasOf(group), comparisons),
                new EventRetention(
                        settings.events().isKept(),
                        settings.events().keep(),
                        EventRetention.persistenceId(group, self),
                        Optional.of(pages(group, contacts::all, Optional::empty, PATIENCE_WITH_OTHERS))),
                version,
                () -> contacts.isLeftOut(self));
        return new GroupMdc(group, self)
                .on(ReplicaInput.class, Replica.create(setup, behavior, () -> hosted.leaves(group, start)));
    }

    /** A node that is no member yet sends clients to those whom it would ask itself. */
    private List<String> whereMembersAre(GroupId group, GroupContacts contacts) {
        List<String> members = contacts.all();
        return members.isEmpty() ? contactsOf.apply(group).all() : members;
    }

    /** The way from one replica of {@code group} to another, of which the start is known: no other start is told anything. */
    private BiConsumer<String, ReplicaInput> toReplicasOf(GroupId group) {
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return (contact, message) -> ReplicaAddress.parse(contact)
                .filter(ReplicaAddress::isExact)
                .ifPresent(address -> replicas.at(contact).tell(message));
    }

    /** The committed events of {@code group}, from this node's replica or any other. */
    EventPages eventPages(GroupId group) {
        return pages(
                group,
                () -> contactsOf.apply(group).all(),
                () -> Optional.ofNullable(hosted.running().get(group)),
                settings.proxy().giveUpAfter());
    }

    private EventPages pages(
            GroupId group,
            Supplier<List<String>> contacts,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Duration giveUpAfter) {
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return new LocalFirstEventPages(new PagesSetup(
                system,
                group,
                contacts,
                replicas::selection,
                replicas::learn,
                own,
                settings.self().map(Contact::toString),
                giveUpAfter));
    }

    private Optional<HistoryCheck> historyCheck(GroupId group) {
        if (!settings.events().isKept()) {
            return Optional.empty();
        }
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf.apply(group), Optional.empty());
        return Optional.of(new HistoryCheck(
                group,
                (contact, index) -> PatientAsk.ask(
                        system,
                        replicas.selection(ReplicaAddress.withoutStart(contact)),
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                        PATIENCE_WITH_REPLICA),
                () -> settings.events()
                        .keep()
                        .map(keep -> ClusterClock.get(system).millis() - keep.toMillis())
                        .orElse(Long.MIN_VALUE),
                System::nanoTime,
                system.executionContext()));
    }

    private Behavior<RaftInput> participation(
            GroupId group,
            NodeId self,
            ReplicaAddress own,
            Configuration first,
            GroupContacts contacts,
            AgreedVersion version,
            ActorRef<RaftNotice> stateMachine) {
        ActorRef<NodeHub.Message> hub = this.hub.orElseThrow();
        Optional<HistoryCheck> history = historyCheck(group);
        RaftSetup participation = new RaftSetup(
                group,
                self,
                own.toString(),
                first,
                settings.raft(),
                new ArteryTransport(system, settings.members(), group, contacts, hub, discovery(first)),
                stateMachine,
                System::nanoTime,
                new SplittableRandom(),
                new RoleChanges(group, self, this::publish)
                        .and(tap.observer(group, self))
                        .and(startingOver.observer(group, own.start()))
                        .and(dataWatch)
                        .and(version)
                        .and(history.isPresent() ? history.get() : RoleObserver.NONE)
                        .and(operatorsLog.observer(self)),
                index -> history.map(check -> check.isCopied(index)).orElse(true));
        Behavior<RaftInput> behavior = Behaviors.setup(context -> {
            hub.tell(new NodeHub.Hosted(group, context.getSelf()));
            return participation.behaviorInTurn(turns.orElseThrow(), () -> awaitingTurn.remove(group));
        });
        return new GroupMdc(group, self).on(RaftInput.class, behavior);
    }

    /** Connections are slow only just after this node has started. Later a few heartbeat intervals are enough for a reply. */
    private ArteryTransport.Discovery discovery(Configuration first) {
        Set<Contact> others = new LinkedHashSet<>(settings.members().contacts().values());
        others.addAll(settings.contactPoints());
        first.members()
                .keySet()
                .forEach(node -> settings.members().contactOf(node).ifPresent(others::remove));
        Duration shortest = settings.raft().electionTimeoutMin().dividedBy(others.isEmpty() ? 2 : 1);
        boolean isAlone = first.members().size() == 1 && others.isEmpty();
        return new ArteryTransport.Discovery(List.copyOf(others), () -> {
            Duration left = settings.bootstrapDelay().minusNanos(System.nanoTime() - startedAtNanos);
            return isAlone || left.compareTo(shortest) < 0 ? shortest : left;
        });
    }

    /** Who takes part in the group of {@code actor} when it begins; nobody known on a node that is to join. */
    private Configuration firstMembers(ReplicatedActor<?> actor) {
        Map<NodeId, Member> first = new TreeMap<>();
        settings.members().contacts().forEach((node, contact) -> {
            if (actor.members().isEmpty() || actor.members().contains(node)) {
                first.put(node, Member.at(contact.toString()));
            }
        });
        if (!first.isEmpty() && !first.keySet().containsAll(actor.members())) {
            throw InvalidSettings.at(
                    system.settings().config(),
                    "uitto.members",
                    "the first members of " + actor.group() + " are to be " + actor.members() + ", and of these only "
                            + first.keySet() + " are here. Add the others, on every node.");
        }
        return first.isEmpty() ? Configuration.UNKNOWN : Configuration.of(first);
    }

    private void publish(RoleChanged changed) {
        system.eventStream().tell(new EventStream.Publish<>(changed));
        tap.tell(changed);
        operatorsLog.tell(changed);
    }

    /** The dispatcher of what all groups' messages pass: it is a part of the way between nodes, and must not wait for the groups. */
    private static Props remotingProps(ActorSystem<?> system) {
        return DispatcherSelector.fromConfig(
                system.settings().config().getString("pekko.remote.artery.advanced.use-dispatcher"));
    }

    private Props raftProps() {
        return DispatcherSelector.fromConfig(settings.raftDispatcher());
    }
}
