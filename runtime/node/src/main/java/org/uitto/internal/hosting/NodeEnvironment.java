package org.uitto.internal.hosting;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.backup.EntityLayoutReader;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.registry.NodeRegistry;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ClusterClock;
import org.uitto.node.internal.Remoting;
import org.uitto.reach.Lookout;
import org.uitto.store.internal.Stores;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/**
 * Everything that a node or client takes from its process: settings, clocks, randomness, network and top-level actors. Its disk is
 * the persistence plugins of {@link #system()}. Simulated nodes share one actor system, so hosting code must not keep the state of a node in an
 * extension, or spawn and select actors through the system. Thread-safe.
 */
public interface NodeEnvironment {
    ActorSystem<?> system();

    UittoSettings settings();

    /** Returns the nodes of the cluster, as far as this process knows them. */
    NodeRegistry registry();

    /** Returns whether memory and disk permit another replica. May block. */
    boolean hasCapacity();

    /** Returns the monotonic time. */
    long nanoTime();

    /** Returns the source of the time of day. */
    ClusterClock clock();

    /** Returns a new generator, for use by one actor. */
    RandomGenerator newRandom();

    /** Returns a number for the name of a replica or proxy that no other process at this address has used. */
    int nextIncarnation();

    int processorCount();

    /** Returns the stores of entities. */
    default Stores stores() {
        return Stores.get(system());
    }

    /** See {@link StoredGroups#list}. */
    default CompletionStage<Optional<Set<GroupId>>> storedGroups(NodeId self) {
        return StoredGroups.list(system(), self);
    }

    /** Returns the location of continuous backups; empty if this node makes none. */
    default Optional<String> backupLocation() {
        return Optional.empty();
    }

    Remoting remoting();

    /** See {@link Remoting#export}. */
    default <T> ActorRef<T> export(ActorRef<T> actor) {
        return remoting().export(actor);
    }

    /** Returns the log of what is moved between nodes, and why. It has its own name, so that operators can enable only that. */
    default Logger placementLog() {
        return LoggerFactory.getLogger("org.uitto.Placement");
    }

    /** Returns the folders of the files that the snapshots of a group own; the same instance in every call. */
    SnapshotFolders snapshotFolders(GroupId group);

    /** Returns the diagnosis of addresses that do not reply; empty if they cannot be probed. Called once. */
    Optional<Lookout> newReachabilityProbe(AdminClient admin);

    /** Spawns an actor that other nodes reach at {@code /system/NAME}. */
    <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props);

    /** Spawns a classic actor in the same way. */
    org.apache.pekko.actor.ActorRef spawn(org.apache.pekko.actor.Props props, String name);

    /** Returns the death watch of this process. */
    ActorWatcher watcher();

    Logger log();

    /** Returns the instrumentation for one start of this node's replica of {@code group}. */
    ReplicaInstrumentation instrument(GroupId group);

    /** Reads which groups an entity type consists of. The entity layer builds on hosting, which therefore cannot call it. */
    CompletionStage<EntityLayoutReader.Layout> layoutOf(String entityType);

    /** See {@link EntityLayoutReader#owners}. */
    Optional<SliceOwners> ownersOf(String entityType, List<String> contacts);

    /** Spawns an actor that this node cannot work without, on the dispatcher of the Raft actors. */
    default <T> ActorRef<T> spawnService(Behavior<T> behavior, String name) {
        return watcher()
                .add(spawn(
                        behavior, name, DispatcherSelector.fromConfig(settings().raftDispatcher())));
    }
}
