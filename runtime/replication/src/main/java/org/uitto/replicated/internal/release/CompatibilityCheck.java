package org.uitto.replicated.internal.release;

import java.util.List;
import java.util.stream.Stream;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.FieldRemovals;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.internal.machine.UnreadableValues;

/**
 * Lists what this node's release of the application cannot read of a replica's data. Only a value that has failed counts, because a schema
 * stays stored after its last value is gone. The schemas then show all incompatibilities at once. Not thread-safe.
 */
final class CompatibilityCheck {
    private final ReleaseChecks<?> checks;
    private boolean hasLogged;
    private boolean knowsProtocolVersion;
    private UnreadableValues causeOfHalt = UnreadableValues.NONE;

    CompatibilityCheck(ReleaseChecks<?> checks) {
        this.checks = checks;
    }

    /** Selects the rules for removed fields and migrations by the protocol version that the data had before any raise. Must precede its reading. */
    void beforeNotice() {
        if (!knowsProtocolVersion) {
            checks.setup.version().oldData().dataVersion().ifPresent(this::selectRules);
        }
    }

    private ClassVersions versions() {
        return KryoCodec.get(checks.setup.actor().getSystem()).versions();
    }

    private void selectRules(int version) {
        knowsProtocolVersion = true;
        versions().rules().onGroup(version < ProtocolVersion.NINTH);
        FieldRemovals removals = versions().removals();
        if (version >= ProtocolVersion.SIXTH) {
            removals.onUpgradedGroup();
        } else {
            removals.onOlderGroup();
        }
    }

    /** Records that the replica halts, because its code cannot apply an entry or restore a snapshot. */
    void onUnusableData() {
        causeOfHalt = new UnreadableValues(1, List.of());
    }

    UnreadableValues unreadable() {
        return checks.applied
                .storeVersions()
                .unreadable()
                .plus(checks.versions.unreadableCommands())
                .plus(causeOfHalt);
    }

    /** Also counts the other reasons for which this release would reject commands. */
    UnreadableValues unserved() {
        return unreadable().plus(restrictions());
    }

    private UnreadableValues restrictions() {
        List<String> migrations = checks.versions.skippedMigrations();
        return checks.constraints().unenforceable().plus(new UnreadableValues(migrations.size(), migrations));
    }

    /** Returns whether more entities may turn out to be unreadable. */
    private boolean isCheckingEntities() {
        return checks.applied.storeVersions().isChecking() || checks.countParts(PartStatus.State.STARTING) > 0;
    }

    boolean servesNothing() {
        return checks.host.isHalted() || checks.applied.skipped().isBehind();
    }

    /** Returns whether the replica serves all but the {@link #unreadable} values. */
    boolean isConclusive() {
        return !checks.applied.isReplaying()
                && !isCheckingEntities()
                && !checks.versions.isCheckingCommands()
                && !servesNothing()
                && !checks.host.hasStateError();
    }

    /** Returns whether it cannot read values, and another release has written some of its data. */
    boolean hasForeignValues() {
        return checks.applied.skipped().isStateless()
                || (checks.applied.storeVersions().unreadable().count() > 0
                        && (checks.applied.removedFields().hasRestoredWithoutField()
                                || !KryoCodec.get(checks.setup.actor().getSystem())
                                        .incompatibilities(checks.applied.storedSchemas())
                                        .isEmpty()));
    }

    /** Logs the incompatibilities once, when the replica has replayed its log or has halted. */
    void logIfIncompatible() {
        if (!hasLogged
                && (checks.host.isHalted() || !checks.applied.isReplaying())
                && (servesNothing() || unreadable().count() > 0)) {
            hasLogged = true;
            checks.handover.startRound();
            List<String> all = incompatibilities();
            if (!all.isEmpty()) {
                checks.setup
                        .actor()
                        .getLog()
                        .error(
                                "The release on node {} is incompatible with the data of {}, which is kept. Roll it back, or correct it; see docs/operate/releases.md:\n- {}",
                                checks.setup.self().node(),
                                checks.setup.group().value(),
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
                KryoCodec.get(checks.setup.actor().getSystem())
                        .incompatibilities(checks.applied.storedSchemas())
                        .stream()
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

    /** The check in each new term does not count. The restart of a leader causes it on all the peers that its readiness depends on. */
    ReleaseStatus status() {
        return new ReleaseStatus(
                isCheckingEntities()
                        || checks.versions.isCheckingCommandsFirst()
                        || checks.constraints().isChecking(),
                unserved().count(),
                checks.applied.skipped().isBehind(),
                Stream.concat(incompatibilities().stream(), restrictions().errors().stream())
                        .distinct()
                        .toList(),
                changedFields());
    }

    /** A recent leader's events show which classes the nodes of Uitto 0.8 have. Those of an idle group may be from any earlier release, and a
     * snapshot may be this node's own. */
    private List<String> changedFields() {
        return checks.setup.version().isAtLeast(ProtocolVersion.NINTH)
                ? List.of()
                : checks.applied.recentSchemas().all().stream()
                        .flatMap(versions()::changesSince)
                        .toList();
    }
}
