package org.uitto;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.access.Connections;
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.EventPages;
import org.uitto.replicated.internal.ProxyInput.GetToken;
import org.uitto.replicated.internal.Read;
import org.uitto.tls.Certificates;
import org.uitto.tls.internal.OperatorAccess;
import org.uitto.tls.internal.OperatorGateway;

/**
 * Replicated actors on this actor system: the one door. Thread-safe.
 *
 * <p>On a member (setting {@code uitto.node}) {@link #start} runs a replica; on any other system, with members or contact
 * points in its settings, {@link #ref} reaches the actors of others. {@link #operations()} is for whoever looks after them.
 */
public final class Raft implements Extension {
    private static final Id ID = new Id();

    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final CriticalActorWatcher lasting;
    private final Proxies proxies;
    private final Hosting hosting;
    private final Operations operations;

    private Raft(ActorSystem<?> system) {
        this.system = system;
        this.settings = UittoSettings.of(system);
        StartCheck.run(system, settings);
        this.lasting = new CriticalActorWatcher(system, settings.node().isPresent());
        lasting.add(LargeMessages.get(system).hub());
        if (settings.node().isPresent() && OperatorAccess.get(system).isRequired()) {
            lasting.add(system.systemActorOf(
                    OperatorGateway.create(), OperatorGateway.NAME, DispatcherSelector.blocking()));
        }
        AdminClient inquiry = new AdminClient(system, settings);
        ProtocolTap tap = new ProtocolTap();
        this.proxies = new Proxies(system, settings, lasting, inquiry);
        this.hosting = new Hosting(system, settings, lasting, proxies::contactsOf, tap);
        proxies.watchContacts(hosting::needsMemberRefresh);
        this.operations = new Operations(
                system,
                settings,
                hosting,
                tap,
                inquiry,
                new LeaderSearch(inquiry, proxies::contactsOf),
                new BackupAdapter(system, settings, hosting, inquiry, proxies::contactsOf));
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                        "uitto-hand-leadership-over",
                        hosting::transferAllLeaderships);
    }

    /**
     * The replicated actors of {@code system}.
     *
     * @throws InvalidSettings at the first call, if a setting can't be
     */
    public static Raft get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** This node's id; empty on a system that hosts no replica. */
    public Optional<NodeId> node() {
        return settings.node();
    }

    /**
     * Runs this node's replica of {@code actor}, unless it runs already, and refers to the actor as a whole. Commands may be
     * sent at once: they wait until the group has a leader.
     *
     * @return refers to the actor wherever its leader is; to be used on this actor system, or sent to others
     * @throws InvalidSettings if this system is no member, or an event or the state of the actor can't be stored, as far as its
     *     types tell
     */
    public <Command> ActorRef<Command> start(ReplicatedActor<Command> actor) {
        hosting.start(actor);
        return proxies.of(actor.group());
    }

    /**
     * Stops this node's replica of {@code name}, if there is one, after it has handed leadership over. Its data stays, and the
     * node remains a member: {@link #start} brings it back. The other nodes go on, as long as enough of them are left.
     *
     * @return done when it has stopped
     */
    public CompletionStage<Done> stop(String name) {
        return hosting.stop(new GroupId(name));
    }

    /** The groups of which this node runs a replica, in the order of their names. */
    public List<GroupId> groups() {
        return List.copyOf(hosting.running().keySet());
    }

    /**
     * Refers to a replicated actor that runs on the members or behind the contact points, whether or not on this system.
     *
     * @param commands what the actor is told
     * @param name the actor's name
     * @throws InvalidSettings if neither members nor contact points are set
     */
    public <Command> ActorRef<Command> ref(Class<Command> commands, String name) {
        return proxies.of(new GroupId(name));
    }

    /**
     * Asks a replicated actor for something that changes nothing, with the freshness that {@code consistency} says. An ordinary
     * {@code ask} is answered by the leader; this is answered by this node's replica, or else by any other.
     *
     * @param command makes the command, given whom it is to have answered; its handler must only reply
     * @param timeout after which the answer fails with a {@link java.util.concurrent.TimeoutException}; {@code
     *     uitto.proxy.give-up-after} bounds it too
     * @return fails with a {@link org.uitto.replicated.ReplicationException}: rejected, if the command would change something
     *     or has no reply; what else its effect asks for does not happen
     */
    public <Command, Reply> CompletionStage<Reply> read(
            String name, Consistency consistency, Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return AskPattern.ask(
                proxies.<Object>of(new GroupId(name)),
                (ActorRef<Reply> replyTo) -> new Read(consistency, command.apply(replyTo)),
                timeout,
                system.scheduler());
    }

    /**
     * A token of everything that {@code name} has acknowledged to this actor system until now, or shown to it: a read {@link
     * Consistency#after after} it, on any node, sees all of that.
     */
    public CompletionStage<ReadToken> token(String name, Duration timeout) {
        return Stages.of(
                system,
                AskPattern.ask(proxies.<Object>of(new GroupId(name)), GetToken::new, timeout, system.scheduler()));
    }

    /**
     * Says that this node is of no use without {@code actor}, which is to live as long as its system: should it end before, by a
     * failure or by a message from outside, the node says so and ends, for whoever runs it to start it again. On a system that hosts no
     * replica it is only said.
     */
    public void dependOn(ActorRef<?> actor) {
        lasting.add(actor);
    }

    Proxies proxies() {
        return proxies;
    }

    /**
     * The committed events of {@code name} as bytes, page by page: what {@link org.uitto.events.Events} reads. For one reader at a time.
     *
     * @throws InvalidSettings if neither members nor contact points are set
     */
    @InternalApi
    public EventPages eventPages(String name) {
        GroupId group = new GroupId(name);
        proxies.of(group); // Hears where members are, also when all that were named at first have been replaced.
        return hosting.eventPages(group);
    }

    /** What whoever looks after the cluster asks of it and has it do. */
    public Operations operations() {
        return operations;
    }

    /**
     * The same as {@link Operations#groups(String, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<List<GroupId>> groups(String contact, Duration timeout) {
        return operations.groups(contact, timeout);
    }

    /**
     * The same as {@link Operations#contacts()}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public List<String> contacts() {
        return operations.contacts();
    }

    /**
     * The same as {@link Operations#connections()}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public Connections connections() {
        return operations.connections();
    }

    /**
     * The same as {@link Operations#certificates()}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public Certificates certificates() {
        return operations.certificates();
    }

    /**
     * The same as {@link Operations#status(String, String, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<ReplicaStatus> status(String name, String contact, Duration timeout) {
        return operations.status(name, contact, timeout);
    }

    /**
     * The same as {@link Operations#statuses(Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<NodeStatus> statuses(Duration timeout) {
        return operations.statuses(timeout);
    }

    /**
     * The same as {@link Operations#readiness(Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<Readiness> readiness(Duration timeout) {
        return operations.readiness(timeout);
    }

    /**
     * The same as {@link Operations#statuses(String, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<NodeStatus> statuses(String contact, Duration timeout) {
        return operations.statuses(contact, timeout);
    }

    /**
     * The same as {@link Operations#watch(Duration, ActorRef)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public void watch(Duration interval, ActorRef<? super StatusChange> listener) {
        operations.watch(interval, listener);
    }

    /**
     * The same as {@link Operations#tap(Consumer)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public Runnable tap(Consumer<? super ProtocolEvent> listener) {
        return operations.tap(listener);
    }

    /**
     * The same as {@link Operations#transferLeadership(String, Optional, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<TransferOutcome> transferLeadership(String name, Optional<NodeId> target, Duration timeout) {
        return operations.transferLeadership(name, target, timeout);
    }

    /**
     * The same as {@link Operations#changeMembers(String, MembershipChange, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<MembershipOutcome> changeMembers(String name, MembershipChange change, Duration timeout) {
        return operations.changeMembers(name, change, timeout);
    }

    /**
     * The same as {@link Operations#takeSnapshot(String, String, Duration)}.
     *
     * @deprecated it is said there
     */
    @Deprecated
    public CompletionStage<SnapshotOutcome> takeSnapshot(String name, String contact, Duration timeout) {
        return operations.takeSnapshot(name, contact, timeout);
    }

    private static final class Id extends ExtensionId<Raft> {
        @Override
        public Raft createExtension(ActorSystem<?> system) {
            return new Raft(system);
        }
    }
}
