package org.uitto.entity.internal.rebuild;

import com.typesafe.config.Config;
import java.util.stream.Stream;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.ReplicatedBehavior;

/** When the entities of a type are recovered from their events instead of their stored states. */
enum RecoveryPolicy {
    NEVER,
    /** The snapshot store has {@code snapshot-is-optional}. */
    IF_UNREADABLE,
    /** The behavior restricts the snapshots to recover from. Only the latest state is stored, so none qualifies. */
    ALWAYS;

    static RecoveryPolicy of(ReplicatedBehavior<?, ?, ?> behavior, Config settings) {
        if (!(behavior instanceof EventSourcedBehavior<?, ?, ?> own)) {
            return NEVER;
        }
        Recovery recovery = own.recovery().toClassic();
        if (recovery.toSequenceNr() > 0 && !recovery.fromSnapshot().equals(SnapshotSelectionCriteria.latest())) {
            return ALWAYS;
        }
        Config config = own.snapshotPluginConfig()
                .map(overrides -> overrides.withFallback(settings))
                .orElse(settings);
        String plugin = own.snapshotPluginId().isEmpty()
                ? config.getString("pekko.persistence.snapshot-store.plugin")
                : own.snapshotPluginId();
        boolean isOptional = Stream.of(
                        plugin, "uitto.snapshot-store", "pekko.persistence.snapshot-store-plugin-fallback")
                .filter(id -> !id.isEmpty())
                .map(id -> id + ".snapshot-is-optional")
                .anyMatch(path -> config.hasPath(path) && config.getBoolean(path));
        return isOptional ? IF_UNREADABLE : NEVER;
    }
}
