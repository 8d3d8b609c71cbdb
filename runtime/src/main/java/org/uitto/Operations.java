package org.uitto;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.access.Connections;
import org.uitto.backup.Backups;
import org.uitto.balance.Balancing;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.recovery.Recovery;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.CommandTracer;
import org.uitto.replicated.internal.CommandTracing;
import org.uitto.replicated.internal.Overloads;
import org.uitto.replicated.internal.ReplicaInput.TakeSnapshot;
import org.uitto.tls.Certificates;

/**
 * What whoever operates a cluster asks of it and has it do, from any actor system that reaches it: {@link Raft#operations()}. The
 * commands for operators are made of this. Nodes with {@code uitto.remoting.require-operator-certificate} refuse backups, membership changes
 * and recovery unless this system's TLS certificate is an operator's. Thread-safe.
 */
public final class Operations {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final Hosting hosting;
    private final ProtocolTap tap;
    private final AdminClient inquiry;
    private final LeaderSearch search;
    private final AtomicLong watches = new AtomicLong();
    private final BackupAdapter reach;

    Operations(
            ActorSystem<?> system,
            UittoSettings settings,
            Hosting hosting,
            ProtocolTap tap,
            AdminClient inquiry,
            LeaderSearch search,
            BackupAdapter reach) {
        this.system = system;
        this.settings = settings;
        this.hosting = hosting;
        this.tap = tap;
        this.inquiry = inquiry;
        this.search = search;
        this.reach = reach;
    }

    /** Backups of replicated actors, made while they go on. */
    public Backups backups() {
        return new Backups(system, reach);
    }

    /** What to do when more than half of a group's nodes were lost for good. */
    public Recovery recovery() {
        return new Recovery(system, reach);
    }

    /** Has replicas and leaders move until each node carries its share, such as when nodes have come or are to go. */
    public Balancing balancing() {
        return new Balancing(system, new BalancingAdapter(this));
    }

    /**
     * The groups of which the node at {@code contact} runs a replica, in the order of their names.
     *
     * @param contact as in the settings, {@code host:port}
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the node does not answer in time
     * @throws IllegalArgumentException if {@code contact} is of another form
     */
    public CompletionStage<List<GroupId>> groups(String contact, Duration timeout) {
        return inquiry.groups(contact, timeout);
    }

    /** The addresses of all members and contact points in the settings, and that of this node if it has one, {@code host:port}. */
    public List<String> contacts() {
        return settings.contacts();
    }

    /** Returns the number of voters below which a group is reported: the setting {@code uitto.expected-voters}, with {@code auto} resolved. */
    public int expectedVoters() {
        return settings.expectedVoters().orElse(Math.min(3, contacts().size()));
    }

    /** How this actor system talks to nodes and clients, and whom it believes. Who talks to it does so in the same way. */
    public Connections connections() {
        return Connections.of(system.settings().config());
    }

    /** The certificates with which this actor system and the nodes talk over TLS: when they end, and why one was refused. */
    public Certificates certificates() {
        return Certificates.of(Adapter.toClassic(system));
    }

    /**
     * How the replica of {@code name} at {@code contact} stands, with a checksum of its state: that takes as long as turning
     * all of the state to bytes, though the replica goes on meanwhile.
     *
     * @param contact as in the settings, {@code host:port}
     * @return fails with a {@link java.util.concurrent.TimeoutException} if it does not answer in time
     * @throws IllegalArgumentException if {@code contact} is of another form
     */
    public CompletionStage<ReplicaStatus> status(String name, String contact, Duration timeout) {
        return inquiry.status(new GroupId(name), contact, true, timeout);
    }

    /**
     * How this node stands in each of its groups.
     *
     * @param timeout how long to wait for each of them
     */
    public CompletionStage<NodeStatus> statuses(Duration timeout) {
        return inquiry.local(hosting.running(), timeout);
    }

    /**
     * How the node at {@code contact} stands in each of its groups.
     *
     * @param contact as in the settings, {@code host:port}
     * @param timeout how long to wait for the names of the groups, and then for each group
     * @return fails with a {@link java.util.concurrent.TimeoutException} if the node does not answer in time
     * @throws IllegalArgumentException if {@code contact} is of another form
     */
    public CompletionStage<NodeStatus> statuses(String contact, Duration timeout) {
        return inquiry.node(contact, timeout);
    }

    /**
     * How many commands this actor system has refused for overload since it began, by the names of the replicated actors: its leaders,
     * and who sends from here.
     */
    public Map<String, Long> overloads() {
        return Overloads.in(system);
    }

    /**
     * Whether this node can be relied on: for a check that an orchestrator makes before it restarts the next one. Asks the leaders of
     * this node's groups how far it is behind.
     *
     * @param timeout how long to wait for each of two answers; who does not answer in time is an obstacle
     */
    public CompletionStage<Readiness> readiness(Duration timeout) {
        ReadyCheck check = new ReadyCheck(
                inquiry,
                reach::contactsOf,
                node -> Optional.ofNullable(settings.members().contacts().get(node))
                        .map(Contact::toString),
                () -> hosting.running().keySet(),
                timeout);
        return statuses(timeout).thenCompose(check::of);
    }

    /**
     * Tells {@code listener} how this node stands in each of its groups: now, and whenever it has changed. Lasts as long as
     * the listener does.
     *
     * @param interval how often to look whether an index has moved; roles, terms and leaders are looked at when they change
     */
    public void watch(Duration interval, ActorRef<? super StatusChange> listener) {
        system.systemActorOf(
                StatusWatch.create(hosting::running, interval, listener),
                "uitto-watch-" + watches.incrementAndGet(),
                DispatcherSelector.fromConfig(settings.raftDispatcher()));
    }

    /**
     * Tells {@code listener} what happens to this node in its groups: roles, votes, indexes, and each message of Raft. For
     * pages and tools that show the protocol at work; it costs nothing while nobody listens.
     *
     * @param listener is called by the threads of the groups, several at a time, in the midst of their work: it must be quick
     *     and must not block; if it throws, it is told nothing more
     * @return ends it
     */
    public Runnable tap(Consumer<? super ProtocolEvent> listener) {
        return tap.add(listener);
    }

    /**
     * As {@link #tap}, but tells only of roles and indexes, {@link RoleChanged} and {@link ProtocolEvent.LogMoved}: so it costs nothing for
     * each message.
     *
     * @return ends it
     */
    public Runnable tapProgress(Consumer<? super ProtocolEvent> listener) {
        return tap.addToProgress(listener);
    }

    /**
     * Has {@code tracer} follow the commands that callers send from this actor system, and those that its leaders handle: what {@code
     * org.uitto.tracing.UittoTracing} begins.
     *
     * @return ends it
     * @throws IllegalStateException if another does
     */
    @InternalApi
    public Runnable follow(CommandTracer tracer) {
        return CommandTracing.begin(system, tracer);
    }

    /**
     * Has whoever leads {@code name} hand leadership over, such as before its machine is worked on (thesis §3.10). Commands
     * wait meanwhile, for a few round trips; none is lost. A node that stops by Pekko's coordinated shutdown does so by
     * itself. Whoever asks while leadership is handed over already hears what comes of that; if it goes to another node than {@code
     * target}, that is refused. So however often this is asked for, commands wait no longer than for one attempt.
     *
     * @param target who is to lead; empty for the one that can take over soonest
     * @param timeout for each of the two questions that this takes
     * @return what came of it, within at most the longest election timeout once it was begun; {@link
     *     TransferOutcome.Result#NOT_LEADER} if no replica says that it leads; fails with a {@link
     *     java.util.concurrent.TimeoutException} if the leader does not answer in time
     */
    public CompletionStage<TransferOutcome> transferLeadership(String name, Optional<NodeId> target, Duration timeout) {
        return new TransferOperation(inquiry, search, new GroupId(name), target, timeout).run();
    }

    /**
     * Has whoever leads {@code name} change who takes part: any number of nodes at once (paper §6). A node that is to come must
     * be up and have started the actor; it needs nothing but contact points, and gets the log before it has a say. The actor goes
     * on meanwhile. What was begun the group brings to its end by itself.
     *
     * @param change such as {@code MembershipChange.NONE.adding(new NodeId("d"), Member.at("10.0.0.4:7351")).removing(a)}
     * @param timeout how long to wait until it is done; while another change is under way it is not begun, and asked again
     * @return never fails for a reason that there is a word for in {@link MembershipOutcome.Result}. Once it is {@link
     *     MembershipOutcome.Result#DONE}, nodes that were removed may be stopped for good
     * @throws IllegalArgumentException if an address in {@code change} is not of the form {@code host:port}
     */
    public CompletionStage<MembershipOutcome> changeMembers(String name, MembershipChange change, Duration timeout) {
        return MembershipOperation.run(system, inquiry, search, new GroupId(name), Optional.empty(), change, timeout);
    }

    /** The same for a change that was planned when {@code voters} decided: refused if somebody else has changed them since. */
    CompletionStage<MembershipOutcome> changeMembers(
            String name, Set<NodeId> voters, MembershipChange change, Duration timeout) {
        return MembershipOperation.run(
                system, inquiry, search, new GroupId(name), Optional.of(voters), change, timeout);
    }

    /**
     * Has the replica of {@code name} at {@code contact} take a snapshot of its state now, after which its log is cut as far
     * as it need not be kept. Replicas do so by themselves as their logs grow.
     *
     * @param contact as in the settings, {@code host:port}
     * @param timeout until the snapshot is durable; it is taken even if that takes longer
     * @return fails with a {@link java.util.concurrent.TimeoutException} if there is no answer in time
     * @throws IllegalArgumentException if {@code contact} is of another form
     */
    public CompletionStage<SnapshotOutcome> takeSnapshot(String name, String contact, Duration timeout) {
        return inquiry.ask(new GroupId(name), contact, SnapshotOutcome.class, TakeSnapshot::new, timeout);
    }
}
