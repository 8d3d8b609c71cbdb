package org.uitto.internal.hosting;

import java.time.Instant;
import java.util.Optional;
import java.util.ServiceLoader;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupLeaseProvider;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;

/** Gives continuous backups access to this node. */
public record NodeBackupHost(NodeEnvironment environment, LocalReplicaRunner hosting) implements BackupHost {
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
    public <T> void spawn(Behavior<T> behavior, String name) {
        environment.spawnService(behavior, name);
    }
}
