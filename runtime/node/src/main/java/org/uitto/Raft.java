package org.uitto;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.hosting.ActorSystemEnvironment;
import org.uitto.internal.hosting.BackupClusterClient;
import org.uitto.internal.hosting.ClusterNameCheck;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeBackupHost;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.Proxies;
import org.uitto.internal.hosting.StartupRestore;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.repair.NodeMonitor;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.types.TypePlacement;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.protocol.ProxyInput.GetToken;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.replicated.internal.proxy.ShutdownDrain;

/**
 * The entry point to replicated actors, as an extension of the actor system. Thread-safe.
 *
 * <p>On a member (a system with the setting {@code uitto.node}), {@link #start} runs a replica. Any other system that
 * has members or contact points in its configuration is a client, and reaches replicated actors through {@link #ref}.
 * {@link #operations()} is the admin API.
 */
public final class Raft implements Extension {
    private static final Id ID = new Id();

    private final ActorSystem<?> system;
    private final NodeEnvironment environment;
    private final Proxies proxies;
    private final LocalReplicaRunner hosting;
    private final TypePlacement placement;
    private final Operations operations;

    /**
     * Assembles a node or client in {@code environment}. Not for users, who call {@link #get}.
     *
     * @hidden
     */
    @InternalApi
    public Raft(NodeEnvironment environment) {
        this.environment = environment;
        this.system = environment.system();
        AdminClient adminClient = new AdminClient(system, environment.settings(), environment.remoting());
        ProtocolEventPublisher tap =
                new ProtocolEventPublisher(changed -> system.eventStream().tell(new EventStream.Publish<>(changed)));
        this.proxies = new Proxies(environment, adminClient);
        ClusterNameCheck names = new ClusterNameCheck(environment, adminClient.census());
        this.placement = new TypePlacement(environment, this::hosting, proxies, adminClient.census(), names);
        this.hosting = new LocalReplicaRunner(environment, adminClient, proxies, names, placement, tap);
        proxies.startMemberRefresh(hosting::needsMemberRefresh);
        RegistryClient nodes = new RegistryClient(
                adminClient, environment.settings(), environment.registry(), environment.clock()::millis);
        LeaderSearch search = new LeaderSearch(adminClient, proxies::contactsOf);
        this.operations = new Operations(
                environment,
                nodes,
                hosting,
                tap,
                adminClient,
                search,
                new DurableMessages(system, this::proxy, search, proxies.lookup(), true),
                new BackupClusterClient(environment, hosting, adminClient, nodes, proxies::contactsOf, proxies::of));
        NodeMonitor.start(environment, hosting, nodes, operations.balancing());
    }

    private void startBackups() {
        if (node().isPresent()) {
            operations.backups().startContinuous(new NodeBackupHost(environment, hosting));
        }
    }

    private void addShutdownTasks() {
        ShutdownDrain.get(system).register(proxies.all());
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                        "uitto-hand-leadership-over",
                        hosting::transferAllLeaderships);
    }

    /**
     * Returns the extension of {@code system}. On the first node of a new cluster with {@code uitto.backup.restore-from}, the first call
     * blocks until the backup is restored.
     *
     * @throws InvalidSettings on the first call, if the configuration is invalid or that restore fails
     */
    public static Raft get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns this node's id; empty on a system that hosts no replica. */
    public Optional<NodeId> node() {
        return environment.settings().node();
    }

    /**
     * Starts this node's replica of {@code actor}, unless it is already running. Commands may be sent immediately; they
     * are buffered until the group has a leader.
     *
     * @return a reference that routes commands to the current leader; it can be used in this actor system or sent to
     *     others
     * @throws InvalidSettings if this system is not a member, or the declared event or state types of the actor cannot
     *     be serialized
     */
    public <Command> ActorRef<Command> start(ReplicatedActor<Command> actor) {
        return InvalidSettings.rethrowing(() -> {
            hosting.start(actor.definition());
            return proxies.of(actor.definition().group());
        });
    }

    /**
     * Stops this node's replica of {@code name}, if there is one, after transferring leadership. Its data is kept and
     * the node remains a member; {@link #start} restarts the replica. The group stays available as long as the other
     * nodes form a majority.
     *
     * @return completes when the replica has stopped; fails with an {@link IllegalArgumentException} for an entity type in a shared log
     */
    public CompletionStage<Done> stop(String name) {
        Optional<String> log = hosting.aliases().logOf(name);
        if (log.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    name + " is in a shared log, and has no replica of its own. To stop all types of that log, stop "
                            + log.get() + "."));
        }
        return hosting.stop(new GroupId(name));
    }

    /** Returns the groups of which this node runs a replica, sorted by name. */
    public List<GroupId> groups() {
        return List.copyOf(hosting.running().keySet());
    }

    /**
     * Returns a reference to a replicated actor, whether or not this system hosts a replica of it. The leader is found
     * through the configured members or contact points.
     *
     * @param commands the actor's command type
     * @param name the actor's name
     * @throws InvalidSettings if neither members nor contact points are configured
     */
    public <Command> ActorRef<Command> ref(Class<Command> commands, String name) {
        return proxy(name);
    }

    /** Like {@link #ref}, for a command that takes effect once, however often it is sent with this key of 1 to 255 characters. */
    public <Command> IdempotentRef<Command> withIdempotencyKey(Class<Command> commands, String name, String key) {
        return new IdempotentRef<>(system, ref(commands, name), key);
    }

    /**
     * Runs a read-only command on a replicated actor at the given consistency level. Unlike an ordinary {@code ask},
     * which the leader serves, a read is served by this node's replica, or else by any other replica.
     *
     * <p>After a slow read, a node uses another replica for 1 s, and for up to 16 s if its own stays slow. A client reads from the first
     * member that replies, and a node outside the group from the leader.
     *
     * @param command creates the command from the reply-to reference; its handler must only reply
     * @param timeout the time after which the read fails with a {@link java.util.concurrent.TimeoutException}; also
     *     limited by {@code uitto.proxy.give-up-after}
     * @return the reply; fails with a {@link org.uitto.replicated.ReplicationException}, which is a rejection if the
     *     command persists events or does not reply. Other side effects of the command are not run
     */
    public <Command, Reply> CompletionStage<Reply> read(
            String name, Consistency consistency, Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return AskPattern.ask(
                this.<Object>proxy(name),
                (ActorRef<Reply> replyTo) -> new ReadOnlyRequest(consistency, command.apply(replyTo)),
                timeout,
                system.scheduler());
    }

    /**
     * Returns a token that covers every write that {@code name} has acknowledged or shown to this actor system so far.
     * A read {@link Consistency#after after} the token, on any node, sees all of these writes. After a reply that was
     * stashed, deferred or sent by a side effect, the token needs the leader, and fails like a linearizable read. If the actor passes a
     * command on to another, which replies, the token does not cover the other's writes.
     */
    public CompletionStage<ReadToken> token(String name, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.ask(this.<Object>proxy(name), GetToken::new, timeout, system.scheduler()));
    }

    /**
     * Declares that this node cannot work without {@code actor}, which must live as long as the actor system. If the
     * actor terminates earlier, through a failure or a remote message, the node logs an error and shuts down so that it
     * can be restarted. A system that hosts no replica only logs the error.
     */
    public void dependOn(ActorRef<?> actor) {
        environment.watcher().add(actor);
    }

    /**
     * Returns the environment of this node or client. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public NodeEnvironment environment() {
        return environment;
    }

    /**
     * Explains why the node at {@code contact} may not reply although its port is open. Blocks for up to a second. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public Optional<String> misaddressing(String contact) {
        return proxies.misaddressing(contact);
    }

    /**
     * Returns the placement of this node's entity types. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public TypePlacement placement() {
        return placement;
    }

    private LocalReplicaRunner hosting() {
        return hosting;
    }

    /**
     * Returns the proxies of this node or client. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public Proxies proxies() {
        return proxies;
    }

    private <Command> ActorRef<Command> proxy(String name) {
        return InvalidSettings.rethrowing(() -> proxies.of(new GroupId(name)));
    }

    /**
     * Returns a pager over the serialized committed events of {@code name}, for {@code org.uitto.events.Events}.
     * Supports one reader at a time.
     *
     * @throws InvalidSettings if neither members nor contact points are configured
     * @hidden
     */
    @InternalApi
    public EventPageSource eventPages(String name) {
        GroupId group = new GroupId(name);
        proxy(name); // The proxy keeps the member list current, even if all configured nodes are replaced.
        return hosting.eventPages(group);
    }

    /**
     * Returns the name of the actor that was started on this node with {@code persistenceId}, or that runs here under that name.
     *
     * @hidden
     */
    @InternalApi
    public Optional<String> localActorOf(String persistenceId) {
        return hosting.groupOf(persistenceId)
                .or(() -> groups().stream()
                        .filter(group -> group.value().equals(persistenceId))
                        .findFirst())
                .map(GroupId::value);
    }

    /** Returns the admin API. */
    public Operations operations() {
        return operations;
    }

    private static final class Id extends ExtensionId<Raft> {
        @Override
        public Raft createExtension(ActorSystem<?> system) {
            Raft raft = InvalidSettings.rethrowing(() -> {
                SettingException.checkFiles(
                        system.settings().config(), system.dynamicAccess().classLoader());
                NodeEnvironment environment = new ActorSystemEnvironment(system);
                StartupRestore.run(environment);
                return new Raft(environment);
            });
            raft.startBackups();
            raft.addShutdownTasks();
            return raft;
        }
    }
}
