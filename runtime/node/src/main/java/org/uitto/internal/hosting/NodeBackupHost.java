package org.uitto.internal.hosting;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupLeaseProvider;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;

/** Gives continuous backups access to this node. */
public final class NodeBackupHost implements BackupHost {
    private final NodeEnvironment environment;
    private final LocalReplicaRunner hosting;
    private final AtomicReference<Optional<String>> remembered = new AtomicReference<>(Optional.empty());
    private @Nullable ActorRef memory;

    public NodeBackupHost(NodeEnvironment environment, LocalReplicaRunner hosting) {
        this.environment = environment;
        this.hosting = hosting;
    }

    @Override
    public String node() {
        return environment.settings().node().orElseThrow().value();
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(environment.clock().millis());
    }

    /** A node with only the lease group would be ready before the application is. */
    @Override
    public Optional<Lease> openLease() {
        if (hosting.running().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ServiceLoader.load(BackupLeaseProvider.class, BackupLeaseProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The class path lacks META-INF/services/"
                        + BackupLeaseProvider.class.getName() + ". Keep that file when you repackage Uitto."))
                .open(environment.system(), node()));
    }

    @Override
    public Optional<GroupIdentity> identity() {
        return hosting.identityOf(
                new GroupId(environment.system().settings().config().getString("uitto.lease.group")));
    }

    @Override
    public boolean isClockConfirmed() {
        return environment.clock().isBounded();
    }

    @Override
    public Optional<String> remembered() {
        memory();
        return Objects.requireNonNull(remembered.get());
    }

    @Override
    public void remember(String text) {
        memory().tell(text, ActorRef.noSender());
    }

    private synchronized ActorRef memory() {
        if (memory == null) {
            memory = environment.spawn(BackupMemoryStore.props(node(), remembered), "uitto-backup-memory");
        }
        return memory;
    }

    @Override
    public <T> void spawn(Behavior<T> behavior, String name) {
        environment.spawnService(behavior, name);
    }
}
