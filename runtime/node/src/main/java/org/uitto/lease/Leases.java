package org.uitto.lease;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.internal.BackupHost;

/**
 * The extension that hosts the lease registry. On a member it runs a replica of the registry, and it starts
 * automatically when a lease is used there. A majority of the members must run a replica, so enable it also on members
 * that use no lease:
 * <pre>{@code pekko.actor.typed.extensions = ["org.uitto.lease.Leases$Id"]}</pre>
 *
 * <p>Alternatively, call {@code Leases.get(system)} when the application starts. Thread-safe.
 */
public final class Leases implements Extension {
    private static final Id ID = new Id();

    private final ActorSystem<?> system;
    private final ActorRef<LeaseCommand> registry;
    private final AtomicLong keeperCount = new AtomicLong();

    private Leases(ActorSystem<?> system) {
        this.system = system;
        String group = system.settings().config().getString("uitto.lease.group");
        Raft raft = Raft.get(system);
        this.registry = raft.node().isPresent()
                ? raft.start(ReplicatedActor.of(group, () -> new LeaseRegistry(System::nanoTime)))
                : raft.ref(LeaseCommand.class, group);
    }

    /** Returns the extension of {@code system}. */
    public static Leases get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Creates the lease of continuous backups. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public BackupHost.Lease backupLease(String node) {
        return new BackupLease(system, node);
    }

    ActorRef<LeaseCommand> registry() {
        return registry;
    }

    ActorRef<LeaseHolderActor.Input> startKeeper(Behavior<LeaseHolderActor.Input> keeper) {
        return system.systemActorOf(
                keeper,
                "uitto-lease-keeper-" + keeperCount.incrementAndGet(),
                DispatcherSelector.fromConfig(
                        "pekko.actor.internal-dispatcher")); // Application code cannot block this dispatcher.
    }

    /** The extension id, which can be listed in {@code pekko.actor.typed.extensions}. */
    public static final class Id extends ExtensionId<Leases> {
        private Id() {}

        /** Called by Pekko. */
        public static Id getInstance() {
            return ID;
        }

        @Override
        public Leases createExtension(ActorSystem<?> system) {
            return new Leases(system);
        }
    }
}
