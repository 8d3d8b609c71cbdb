package org.uitto.internal.hosting;

import com.typesafe.config.Config;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.uitto.access.InboundConnections;
import org.uitto.backup.EntityLayoutReader;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.logging.ClusterEventLog;
import org.uitto.internal.logging.GroupMdc;
import org.uitto.internal.logging.RoleChangePublisher;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.settings.PekkoVersionCheck;
import org.uitto.internal.settings.StartupCheck;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.journal.JournalRoom;
import org.uitto.journal.SegmentJournal;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ClusterClock;
import org.uitto.node.internal.ArteryRemoting;
import org.uitto.node.internal.Remoting;
import org.uitto.pieces.LargeMessages;
import org.uitto.platform.Platform;
import org.uitto.reach.Lookout;
import org.uitto.reach.Misaddressed;
import org.uitto.reach.internal.ConnectionMonitor;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftInput;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.tls.Certificates;
import org.uitto.tls.internal.operator.OperatorAccess;
import org.uitto.tls.internal.operator.OperatorGateway;

/** The environment of a node or client that has an actor system of its own. */
public final class ActorSystemEnvironment implements NodeEnvironment {
    /** The first number is random, so that another process is unlikely to use the same. It leaves room for 100 million in nine digits. */
    private static final AtomicInteger NEXT_INCARNATION =
            new AtomicInteger(1 + new SecureRandom().nextInt(900_000_000));

    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final NodeRegistry registry;
    private final Remoting remoting;
    private final CriticalActorWatcher criticalActors;
    private final PluginWatcher pluginWatcher;
    private final ClusterEventLog clusterLog;
    private final SnapshotDisk disk;
    private final Map<GroupId, SnapshotFolders> folders = new ConcurrentHashMap<>();
    private final SecureRandom seeds = new SecureRandom();

    /**
     * Checks the configuration, and starts the actors that support remoting.
     *
     * @throws org.uitto.internal.settings.SettingException if the configuration is invalid
     */
    public ActorSystemEnvironment(ActorSystem<?> system) {
        this.system = system;
        PekkoVersionCheck.run(system.dynamicAccess().classLoader());
        this.settings = UittoSettings.of(system);
        StartupCheck.run(system, settings);
        this.registry = new NodeRegistry(settings);
        InboundConnections.of(Adapter.toClassic(system));
        this.criticalActors = new CriticalActorWatcher(system, settings.node().isPresent());
        criticalActors.add(LargeMessages.get(system).hub());
        ConnectionMonitor.start((ExtendedActorSystem) Adapter.toClassic(system));
        QuarantineRemover.start((ExtendedActorSystem) Adapter.toClassic(system))
                .ifPresent(remover -> criticalActors.add(Adapter.toTyped(remover)));
        if (settings.node().isPresent() && OperatorAccess.get(system).isRequired()) {
            criticalActors.add(system.systemActorOf(
                    OperatorGateway.create(), OperatorGateway.NAME, DispatcherSelector.blocking()));
        }
        this.disk = SnapshotDisk.of(system);
        this.remoting = NamedClusterRemoting.of(system, settings, new ArteryRemoting(system));
        this.pluginWatcher = new PluginWatcher(system, criticalActors);
        this.clusterLog = new ClusterEventLog(system, settings.raft().electionTimeoutMax());
    }

    @Override
    public ActorSystem<?> system() {
        return system;
    }

    @Override
    public UittoSettings settings() {
        return settings;
    }

    @Override
    public NodeRegistry registry() {
        return registry;
    }

    @Override
    public boolean hasCapacity() {
        Config config = system.settings().config();
        String plugin = config.getString("uitto.log.journal");
        boolean isEmbedded = !plugin.isEmpty()
                && config.hasPath(plugin + ".class")
                && config.getString(plugin + ".class").equals(SegmentJournal.class.getName());
        return !HeapMonitor.get(system).isFull()
                && stores().started().flatMap(StoreProvider::diskShortage).isEmpty()
                && !(isEmbedded && JournalRoom.of(config, plugin).freeBytes() == 0);
    }

    @Override
    public Optional<String> backupLocation() {
        return BackupSettings.of(system.settings().config()).map(BackupSettings::location);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public ClusterClock clock() {
        return ClusterClock.get(system);
    }

    @Override
    public RandomGenerator newRandom() {
        return new SplittableRandom(seeds.nextLong());
    }

    @Override
    public int nextIncarnation() {
        return NEXT_INCARNATION.getAndIncrement();
    }

    @Override
    public Remoting remoting() {
        return remoting;
    }

    @Override
    public int processorCount() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props) {
        return system.systemActorOf(behavior, name, props);
    }

    @Override
    public org.apache.pekko.actor.ActorRef spawn(org.apache.pekko.actor.Props props, String name) {
        return ((ExtendedActorSystem) Adapter.toClassic(system))
                .systemActorOf(props.withDispatcher(settings().raftDispatcher()), name);
    }

    @Override
    public ActorWatcher watcher() {
        return criticalActors;
    }

    @Override
    public Logger log() {
        return system.log();
    }

    @Override
    public Optional<Lookout> newReachabilityProbe(AdminClient admin) {
        Lookout probe = new Lookout(
                settings.members().systemName(),
                system.dispatchers().lookup(DispatcherSelector.blocking()),
                contact -> admin.groups(contact.toString(), Duration.ofSeconds(1))
                        .thenApply(groups -> groups.stream().map(GroupId::value).toList()),
                Certificates.of(Adapter.toClassic(system)));
        criticalActors.add(Adapter.toTyped(spawn(Misaddressed.props(probe::found), Misaddressed.NAME)));
        return Optional.of(probe);
    }

    @Override
    public ReplicaInstrumentation instrument(GroupId group) {
        NodeId self = settings.node().orElseThrow();
        GroupMdc mdc = new GroupMdc(group, self);
        return new ReplicaInstrumentation(
                new RoleChangePublisher(group, self, clusterLog::onRoleChanged)
                        .and(pluginWatcher)
                        .and(clusterLog.observer(self)),
                raft -> mdc.on(RaftInput.class, raft),
                replica -> mdc.on(ReplicaInput.class, replica),
                UnaryOperator.identity());
    }

    @Override
    public CompletionStage<EntityLayoutReader.Layout> layoutOf(String entityType) {
        return layoutReader().read(system, entityType);
    }

    @Override
    public Optional<SliceOwners> ownersOf(String entityType, List<String> contacts) {
        return layoutReader().owners(system, entityType, contacts);
    }

    private static EntityLayoutReader layoutReader() {
        return ServiceLoader.load(EntityLayoutReader.class, EntityLayoutReader.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The class path lacks META-INF/services/"
                        + EntityLayoutReader.class.getName() + ". Keep that file when you repackage Uitto."));
    }

    @Override
    public SnapshotFolders snapshotFolders(GroupId group) {
        return folders.computeIfAbsent(
                group,
                _ -> new SnapshotFolders(
                        disk, settings.node().orElseThrow(), group, Platform.of(system())::randomLong));
    }
}
