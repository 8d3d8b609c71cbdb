package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.stream.Stream;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.schema.FieldRemovals;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.internal.machine.UnreadableValues;

/**
 * Lists what this node's release of the application cannot read of a replica's data. Only a value that has failed counts, because a schema
 * stays stored after its last value is gone. The schemas then show all incompatibilities at once. Not thread-safe.
 */
final class ReleaseCheck {
    private final ReplicaContext<?, ?, ?> replica;
    private boolean hasLogged;
    private boolean knowsProtocolVersion;
    private UnreadableValues causeOfHalt = UnreadableValues.NONE;

    ReleaseCheck(ReplicaContext<?, ?, ?> replica) {
        this.replica = replica;
    }

    /** Selects the rules for removed fields by the group's protocol version. Must precede the reading of its data. */
    void beforeNotice() {
        if (!knowsProtocolVersion) {
            FieldRemovals removals =
                    KryoCodec.get(replica.actor.getSystem()).versions().removals();
            knowsProtocolVersion = replica.setup.version().isKnown();
            if (replica.setup.version().isAtLeast(ProtocolVersion.SIXTH)) {
                removals.onUpgradedGroup();
            } else if (knowsProtocolVersion) {
                removals.onOlderGroup();
            }
        }
    }

    /** Records that the replica halts, because its code cannot apply an entry or restore a snapshot. */
    void onUnusableData() {
        causeOfHalt = new UnreadableValues(1, List.of());
    }

    UnreadableValues unreadable() {
        return replica.applied
                .storeVersions()
                .unreadable()
                .plus(replica.versions.unreadableCommands())
                .plus(causeOfHalt);
    }

    /** Also counts the other reasons for which this release would reject commands. */
    UnreadableValues unserved() {
        return unreadable().plus(restrictions());
    }

    private UnreadableValues restrictions() {
        List<String> migrations = replica.versions.skippedMigrations();
        UnreadableValues all =
                replica.applied.constraints().unenforceable().plus(new UnreadableValues(migrations.size(), migrations));
        return replica.definition.logsStates() && skipsData() && !servesNothing()
                ? all.plus("The release lacks "
                        + (replica.applied.skipped().isEmpty() ? "a stored field" : replica.applied.skipped())
                        + ", so it rejects updates. Restore the field, or give up its values with @Removed.")
                : all;
    }

    private boolean skipsData() {
        return replica.applied.storeVersions().hasUnknownData()
                || !replica.applied.skipped().isEmpty();
    }

    private boolean isChecking() {
        return replica.applied.storeVersions().isChecking() || replica.versions.isCheckingCommands();
    }

    private boolean servesNothing() {
        return replica.failure != null || replica.applied.skipped().isBehind();
    }

    /** Returns whether the replica serves all but the {@link #unreadable} values. */
    boolean isConclusive() {
        return !replica.applied.isReplaying()
                && !isChecking()
                && !servesNothing()
                && replica.repair.error().isEmpty();
    }

    /** Logs the incompatibilities once, when the replica has replayed its log or has halted. */
    void logIfIncompatible() {
        if (!hasLogged
                && (replica.failure != null || !replica.applied.isReplaying())
                && (servesNothing() || unreadable().count() > 0)) {
            hasLogged = true;
            replica.handover.startRound();
            List<String> all = incompatibilities();
            if (!all.isEmpty()) {
                replica.actor
                        .getLog()
                        .error(
                                "The release on node {} is incompatible with the data of {}, which is kept. Roll it back, or correct it; see docs/operate/releases.md:\n- {}",
                                replica.setup.self(),
                                replica.setup.consistencyCheck().group().value(),
                                String.join("\n- ", all));
            }
        }
    }

    private List<String> incompatibilities() {
        UnreadableValues unreadable = unreadable();
        if (unreadable.count() == 0 && !servesNothing()) {
            return List.of();
        }
        List<String> ofSchemas =
                KryoCodec.get(replica.actor.getSystem()).incompatibilities(replica.applied.storedSchemas()).stream()
                        .filter(each -> each.kind().refusesAll())
                        .map(each -> each.text())
                        .toList();
        return Stream.concat(
                        ofSchemas.stream(),
                        unreadable.errors().stream()
                                .filter(error -> ofSchemas.stream().noneMatch(error::contains)))
                .distinct()
                .toList();
    }

    ReleaseStatus status() {
        return new ReleaseStatus(
                isChecking() || replica.applied.constraints().isChecking(),
                unserved().count(),
                skipsData(),
                Stream.concat(incompatibilities().stream(), restrictions().errors().stream())
                        .distinct()
                        .toList());
    }
}
