package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefFactoryAdapter;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.Raft;
import org.uitto.backup.EntityLayoutReader;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.internal.host.BackupLayoutReader;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.entity.internal.split.SliceReconciler;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.hosting.ActorWatcher;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ClusterClock;
import org.uitto.node.internal.Remoting;
import org.uitto.platform.Platform;
import org.uitto.reach.Lookout;
import org.uitto.role.internal.RoleObserver;
import org.uitto.store.internal.Stores;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.store.SimulatedStoreProvider;
import org.uitto.testkit.internal.support.LogSilencer;
import org.uitto.testkit.internal.world.SimulatedNode;

/** One incarnation of a simulated node or client: a production {@link Raft} and its environment. Its actors have one root, so they pause and crash together. */
public final class SimulatedProcess implements NodeEnvironment, ActorWatcher {
    private record Watch(ActorRef<?> actor, Runnable onTerminated) {}

    private final Map<GroupId, SnapshotFolders> folders = new HashMap<>();
    private final SimulatedCluster cluster;
    private final ActorSystem<?> system;
    private final SimulatedNode node;
    private final int incarnation;
    private final UittoSettings settings;
    private final NodeRegistry registry;
    private final ActorRef<Object> root;
    private final ClusterClock clock;
    private final SeededRandom random;
    private final SimulatedRemoting remoting;
    private final SimulatedStoreProvider storeProvider;
    private final Stores stores;
    private @Nullable Raft raft;

    /** Starts {@code node}, without any production code yet. */
    SimulatedProcess(SimulatedCluster cluster, SimulatedNode node, UittoSettings settings) {
        this.cluster = cluster;
        this.system = cluster.systemOf(node.id()).system();
        this.node = node;
        this.settings = settings;
        this.registry = new NodeRegistry(settings);
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        this.root = spawnBelow(classic.guardian(), rootBehavior(), node.begin(), Props.empty());
        this.incarnation = node.incarnationNumber();
        this.clock = new ClusterClock(() -> cluster.millisOf(node.id()), node.clock());
        this.random = cluster.world().orderingRandom("process " + root.path().name());
        this.storeProvider = new SimulatedStoreProvider(cluster.world(), node);
        boolean isOnDisk = SeededRandom.named(cluster.world().seed(), "choice of store " + node)
                .chance(cluster.settings().diskStoreChance());
        this.stores = new Stores(system(), isOnDisk, storeProvider);
        this.remoting = new SimulatedRemoting(cluster, this);
        ScheduleClock.of(system())
                .setReplicaEpoch(Platform.of(system()).currentTimeMillis()
                        - Duration.ofNanos(cluster.world().nowNanos()).toMillis());
    }

    private static Behavior<Object> rootBehavior() {
        return Behaviors.receive((context, message) -> {
            if (message instanceof Watch watch) {
                context.watchWith(watch.actor(), watch.onTerminated());
            } else {
                ((Runnable) message).run();
            }
            return Behaviors.same();
        });
    }

    /** Spawns at once, so that the actor can be found by its path. Its failures reach the parent, where the world detects them. */
    private static <T> ActorRef<T> spawnBelow(
            org.apache.pekko.actor.ActorRef parent, Behavior<T> behavior, String name, Props props) {
        return ActorRefFactoryAdapter.spawn(cellOf(parent), LogSilencer.behavior(behavior), name, props, true);
    }

    private static ActorCell cellOf(org.apache.pekko.actor.ActorRef actor) {
        return ((LocalActorRef) actor).underlying();
    }

    public NodeId id() {
        return node.id();
    }

    /** Returns the production node. The first call assembles it. */
    public Raft raft() {
        if (raft == null) {
            raft = new Raft(this);
        }
        return raft;
    }

    /** Returns false once the process has crashed. Callbacks of futures may still run then, and have no effect. */
    public boolean isAlive() {
        return node.isUp() && node.incarnationNumber() == incarnation;
    }

    /** Runs {@code task} in a later step of this process, which then owns the timers that it sets. */
    public void execute(Runnable task) {
        root.tell(task);
    }

    /** Returns the actor at {@code path}, which is relative to {@code /system} of a real node. */
    Optional<org.apache.pekko.actor.ActorRef> find(List<String> path) {
        Optional<org.apache.pekko.actor.ActorRef> actor =
                cellOf(Adapter.toClassic(root)).findChild(qualified(path.getFirst()));
        for (String name : path.subList(1, path.size())) {
            actor = actor.flatMap(parent -> cellOf(parent).findChild(name));
        }
        return actor;
    }

    /** A session's owner is derived from the address and the name of its proxy, and all simulated actors have the same address. */
    private String qualified(String name) {
        return node.id() + "." + name;
    }

    @Override
    public ActorSystem<?> system() {
        return system;
    }

    @Override
    public CompletionStage<Optional<Set<GroupId>>> storedGroups(NodeId self) {
        Set<String> ids = cluster.world().disks().of(self).persistenceIds();
        return CompletableFuture.completedFuture(Optional.of(StoredGroups.groupsOf(self, ids)));
    }

    @Override
    public UittoSettings settings() {
        return settings;
    }

    @Override
    public Stores stores() {
        return stores;
    }

    public SimulatedStoreProvider storeProvider() {
        return storeProvider;
    }

    @Override
    public NodeRegistry registry() {
        return registry;
    }

    @Override
    public boolean hasCapacity() {
        return cluster.hasCapacity(id());
    }

    @Override
    public long nanoTime() {
        return node.clock().nanoTime();
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public RandomGenerator newRandom() {
        return SeededRandom.named(random.nextLong(), "actor");
    }

    @Override
    public int nextIncarnation() {
        return cluster.nextIncarnation();
    }

    @Override
    public Remoting remoting() {
        return remoting;
    }

    @Override
    public int processorCount() {
        return 4;
    }

    @Override
    public Optional<Lookout> newReachabilityProbe(AdminClient admin) {
        return Optional.empty();
    }

    @Override
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props) {
        return isAlive() ? spawnBelow(Adapter.toClassic(root), behavior, qualified(name), props) : system().ignoreRef();
    }

    @Override
    public org.apache.pekko.actor.ActorRef spawn(org.apache.pekko.actor.Props props, String name) {
        return isAlive()
                ? cellOf(Adapter.toClassic(root)).actorOf(props, qualified(name))
                : Adapter.toClassic(system().ignoreRef());
    }

    @Override
    public ActorWatcher watcher() {
        return this;
    }

    @Override
    public Logger log() {
        return LogSilencer.ROLE.log(system().log());
    }

    @Override
    public ReplicaInstrumentation instrument(GroupId group) {
        return isAlive()
                ? cluster.instrument(this, group)
                : new ReplicaInstrumentation(RoleObserver.NONE, same -> same, same -> same, same -> same);
    }

    @Override
    public CompletionStage<EntityLayoutReader.Layout> layoutOf(String entityType) {
        return BackupLayoutReader.read(raft(), entityType);
    }

    @Override
    public Optional<SliceOwners> ownersOf(String entityType, List<String> contacts) {
        return Optional.of(new SliceReconciler(new EntityNode(raft()), entityType, contacts));
    }

    @Override
    public boolean isSystemTerminating() {
        return !isAlive();
    }

    @Override
    public void whenTerminated(ActorRef<?> actor, Runnable onTerminated) {
        root.tell(new Watch(actor, onTerminated));
    }

    @Override
    public void onUnexpectedTermination(ActorRef<?> actor) {
        cluster.world().fail(new AssertionError("An actor that its node depends on has terminated: " + actor.path()));
    }

    @Override
    public String toString() {
        return root.path().name();
    }

    @Override
    public SnapshotFolders snapshotFolders(GroupId group) {
        return folders.computeIfAbsent(
                group,
                _ -> new SnapshotFolders(
                        new SnapshotDisk(storeProvider::files, storeProvider.writeExecutor()),
                        settings().node().orElseThrow(),
                        group,
                        Platform.of(system())::randomLong));
    }
}
