package org.uitto.backup.internal;

import org.apache.pekko.actor.typed.ActorSystem;

/** The service that gives continuous backups their lease. Leases are an application of the node, so the node cannot depend on them. */
public interface BackupLeaseProvider {
    /** Starts this node's replica of the lease group, and returns the lease with {@code node} as its owner. */
    BackupHost.Lease open(ActorSystem<?> system, String node);
}
