package org.uitto.daemon;

import com.typesafe.config.Config;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.lease.LeaseSet;
import org.uitto.lease.Leases;
import scala.Option;

/**
 * Keeps a fixed number of actors running in the cluster, each on one node at a time, spread evenly over the nodes that
 * call {@code init} with the same name. Named after Pekko's class, so that programs migrate by changing imports.
 * Thread-safe.
 *
 * <p>An instance runs only while its node holds a lease, and is stopped before the lease can expire. The leases are
 * stored by the members, so a majority of them must call {@code init} or enable {@link Leases}.
 *
 * <p>To change the number of instances, stop the process on all nodes first; some may not run while nodes disagree about it.
 * {@code ProjectionManagement} reaches a projection from every actor system that has called {@link #get}, or with
 * {@code pekko.actor.provider = cluster} from those in Pekko's cluster.
 */
public final class ShardedDaemonProcess implements Extension {
    static final String LEASE_PREFIX = "uitto-daemon/";

    private static final Id ID = new Id();
    private static final int MAX_INSTANCES = 10_000;
    private static final String ROLES = "pekko.cluster.roles";

    private final ActorSystem<?> system;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    private ShardedDaemonProcess(ActorSystem<?> system) {
        this.system = system;
        ProjectionManagementRelay.startIfNeeded(system);
    }

    /** Returns the extension of {@code system}. */
    public static ShardedDaemonProcess get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** The Scala form of {@link #get}. */
    public static ShardedDaemonProcess apply(ActorSystem<?> system) {
        return get(system);
    }

    /** Starts a process with the default settings and without a stop message. */
    public <T> void init(
            Class<T> messageClass, String name, int numberOfInstances, IntFunction<Behavior<T>> behaviorFactory) {
        init(name, numberOfInstances, behaviorFactory);
    }

    /** Starts a process with the default settings. */
    public <T> void init(
            Class<T> messageClass,
            String name,
            int numberOfInstances,
            IntFunction<Behavior<T>> behaviorFactory,
            T stopMessage) {
        init(name, numberOfInstances, behaviorFactory, stopMessage);
    }

    /**
     * Starts running this node's share of a process. Call it with the same arguments on every node.
     *
     * @param name identifies the process in the cluster
     * @param numberOfInstances from 0 to 10,000
     * @param behaviorFactory creates the instance with a number from 0 to {@code numberOfInstances - 1}
     * @param stopMessage asks an instance to stop before it moves to another node; without one, its actor is stopped
     * @throws IllegalArgumentException if the number is invalid, or this system already has a process with this name
     */
    public <T> void init(
            Class<T> messageClass,
            String name,
            int numberOfInstances,
            IntFunction<Behavior<T>> behaviorFactory,
            ShardedDaemonProcessSettings settings,
            Optional<T> stopMessage) {
        start(new DaemonSupervisor.ProcessSetup<>(name, behaviorFactory, settings, stopMessage), numberOfInstances);
    }

    /** The Scala form of {@link #init(Class, String, int, IntFunction)}. */
    public <T> void init(String name, int numberOfInstances, IntFunction<Behavior<T>> behaviorFactory) {
        init(name, numberOfInstances, behaviorFactory, ShardedDaemonProcessSettings.create(system), Option.empty());
    }

    /** The Scala form of {@link #init(Class, String, int, IntFunction, Object)}. */
    public <T> void init(String name, int numberOfInstances, IntFunction<Behavior<T>> behaviorFactory, T stopMessage) {
        ShardedDaemonProcessSettings settings = ShardedDaemonProcessSettings.create(system);
        init(name, numberOfInstances, behaviorFactory, settings, Option.apply(stopMessage));
    }

    /** The Scala form of {@link #init(Class, String, int, IntFunction, ShardedDaemonProcessSettings, Optional)}. */
    public <T> void init(
            String name,
            int numberOfInstances,
            IntFunction<Behavior<T>> behaviorFactory,
            ShardedDaemonProcessSettings settings,
            Option<T> stopMessage) {
        Optional<T> message = stopMessage.isDefined() ? Optional.of(stopMessage.get()) : Optional.empty();
        start(new DaemonSupervisor.ProcessSetup<>(name, behaviorFactory, settings, message), numberOfInstances);
    }

    private void start(DaemonSupervisor.ProcessSetup<?> process, int numberOfInstances) {
        String name = process.name();
        if (numberOfInstances < 0 || numberOfInstances > MAX_INSTANCES) {
            throw new IllegalArgumentException("Process " + name + " must have from 0 to " + MAX_INSTANCES
                    + " instances, but has " + numberOfInstances + ".");
        }
        // A member hosts the lease registry even if it lacks the role.
        LeaseSet leases = new LeaseSet(
                system,
                LEASE_PREFIX + name,
                numberOfInstances,
                process.settings().leaseTimeout());
        if (!names.add(name)) {
            throw new IllegalArgumentException(
                    "Process " + name + " is already initialized in this actor system: give one of them another name.");
        }
        Optional<String> missingRole = process.settings().role().filter(role -> !hasRole(role));
        if (missingRole.isPresent()) {
            system.log()
                    .info(
                            "Sharded daemon process {} does not run on this node: {} lacks the role {}",
                            name,
                            ROLES,
                            missingRole.get());
            return;
        }
        ActorRef<DaemonSupervisor.Input> supervisor = system.systemActorOf(
                DaemonSupervisor.create(process, leases),
                "uitto-daemon-" + URLEncoder.encode(name, StandardCharsets.UTF_8),
                DispatcherSelector.fromConfig(
                        "pekko.actor.internal-dispatcher")); // Application code cannot block this dispatcher.
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion(), "uitto-daemon-" + name, () -> {
                    CompletableFuture<Done> done = new CompletableFuture<>();
                    supervisor.tell(new DaemonSupervisor.Leave(done));
                    return done;
                });
    }

    private boolean hasRole(String role) {
        Config config = system.settings().config();
        return config.hasPath(ROLES) && config.getStringList(ROLES).contains(role);
    }

    private static final class Id extends ExtensionId<ShardedDaemonProcess> {
        @Override
        public ShardedDaemonProcess createExtension(ActorSystem<?> system) {
            return new ShardedDaemonProcess(system);
        }
    }
}
