package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.uitto.laboratory.simulate.cluster.Workload;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.log.NodeId;

/**
 * Predicts, from the edits of the releases alone, when a request may fail because of a release. At any other time, each request must give the
 * answer of the reference model.
 *
 * <p>That is only while a node runs a release which refuses values that a release of this run may have stored. Even then no request may fail in
 * a rollout or behind a canary, unless the run has faults or predates protocol version 9.
 */
final class ReleaseSpecification implements Workload.Releases {
    private static final Set<Edit> REMOVALS = Set.of(Edit.REMOVE_JDK_FIELD, Edit.REMOVE_MIGRATION);

    private record Interval(long startNanos, long endNanos) {}

    private final Program program;
    private final boolean asksVoters;
    private final Set<Set<Edit>> deployed = new HashSet<>();
    private final Map<NodeId, Set<Edit>> running = new TreeMap<>();
    private final List<Interval> refusals = new ArrayList<>();
    private boolean isRollingBack;

    /** The end of the last time in which a node has needed a removed field. */
    private long lackedStateNanos = -1;

    private long sinceNanos;

    /** @param asksVoters whether each leader can ask all voters before it stores something new */
    ReleaseSpecification(Program program, boolean asksVoters, List<NodeId> nodes, Set<Edit> first) {
        this.program = program;
        this.asksVoters = asksVoters;
        nodes.forEach(node -> onDeployed(node, first, 0));
    }

    /** Returns whether the classes of one release read all values that those of another write. */
    boolean reads(Set<Edit> reader, Set<Edit> writer) {
        boolean lacksField = writer.contains(Edit.FILL_FIELD) && !reader.contains(Edit.ADD_FIELD);
        boolean hasRemovedField = (writer.contains(Edit.REMOVE_JDK_FIELD)
                        && !reader.contains(Edit.REMOVE_JDK_FIELD)
                        && !Release.announcesRemovals(program, reader))
                || (writer.contains(Edit.REMOVE_MIGRATION)
                        && !reader.contains(Edit.REMOVE_MIGRATION)
                        && !(program.logsStates() && reader.contains(Edit.FILL_FIELD)));
        return !lacksField && !hasRemovedField && versionOf(reader) >= versionOf(writer);
    }

    /** The release before a Jackson migration supports its version. */
    private int versionOf(Set<Edit> release) {
        return program.has(Feature.JACKSON) ? 1 : Release.schemaVersion(release);
    }

    /**
     * Returns whether a release must refuse the state of an entity that has been idle since the first one, because it has skipped the migration,
     * or has not declared it. An undeclared one is refused only by Kryo, and only in data that has the field.
     */
    boolean refusesMigration(Set<Edit> release) {
        boolean isUndeclared = release.contains(Edit.OMIT_VERSION)
                && !program.has(Feature.JACKSON)
                && deployed.stream().allMatch(writer -> writer.contains(Edit.ADD_FIELD));
        return (isUndeclared || release.contains(Edit.REMOVE_MIGRATION))
                && deployed.stream().noneMatch(writer -> writer.contains(Edit.FILL_FIELD));
    }

    void onDeployed(NodeId node, Set<Edit> release, long nowNanos) {
        advance(nowNanos);
        deployed.add(Set.copyOf(release));
        running.put(node, Set.copyOf(release));
    }

    /** Records the start or the end of a rollback to a release that all nodes had left, so that newer values may be stored. */
    void setRollingBack(boolean rollsBack, long nowNanos) {
        advance(nowNanos);
        isRollingBack = rollsBack;
    }

    private void advance(long nowNanos) {
        boolean mayRefuse = (isRollingBack || !asksVoters)
                && running.values().stream()
                        .anyMatch(reader -> deployed.stream().anyMatch(writer -> !reads(reader, writer)));
        if (mayRefuse) {
            refusals.add(new Interval(sinceNanos, nowNanos));
        }
        if (lacksState()) {
            lackedStateNanos = nowNanos;
        }
        sinceNanos = nowNanos;
    }

    private boolean lacksState() {
        return REMOVALS.stream()
                .anyMatch(removal -> deployed.stream().anyMatch(writer -> writer.contains(removal))
                        && running.values().stream().anyMatch(reader -> !reader.contains(removal)));
    }

    @Override
    public boolean lacksStateSince(long startNanos) {
        return lacksState() || lackedStateNanos >= startNanos;
    }

    @Override
    public boolean computeEqualStates() {
        return deployed.stream()
                        .map(release -> release.stream()
                                .filter(edit -> edit == Edit.FILL_FIELD || REMOVALS.contains(edit))
                                .collect(Collectors.toSet()))
                        .distinct()
                        .count()
                == 1;
    }

    /** Returns whether a request that was in progress during these times may have been refused as unreadable. */
    boolean mayRefuse(long startNanos, long endNanos, long nowNanos) {
        advance(nowNanos);
        return refusals.stream().anyMatch(each -> each.startNanos <= endNanos && startNanos <= each.endNanos);
    }
}
