package org.uitto.backup;

import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.platform.Platform;

/** The parameters of one node's continuous backups. */
record BackupSetup(
        ActorSystem<?> system,
        Platform platform,
        BackupCluster cluster,
        BackupHost host,
        BackupSettings settings,
        ObjectStore store) {
    PointReader reader(ProgressWatch progress) {
        return new PointReader(settings.location(), store, progress::advance);
    }
}
