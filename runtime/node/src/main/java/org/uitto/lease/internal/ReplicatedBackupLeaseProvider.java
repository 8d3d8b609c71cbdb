package org.uitto.lease.internal;

import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupLeaseProvider;
import org.uitto.lease.Leases;

/** Provides the backups' lease from the lease group; named in {@code META-INF/services}. */
public final class ReplicatedBackupLeaseProvider implements BackupLeaseProvider {
    @Override
    public BackupHost.Lease open(ActorSystem<?> system, String node) {
        return Leases.get(system).backupLease(node);
    }
}
