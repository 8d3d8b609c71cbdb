package org.uitto.replicated.internal.divergence;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.part.PartChecksums;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;

/**
 * The proposer's view of one comparison of the replicas' states at an index. A replica that does not report, because it
 * is down or its version does not compare states, counts for no state. Not thread-safe.
 */
final class ComparisonRound {
    private final long index;
    private final Configuration members;
    private final Map<NodeId, ChecksumReport> reports = new TreeMap<>();
    private final Map<NodeId, Verdict> sentVerdicts = new TreeMap<>();

    /** Creates a round without reports. */
    ComparisonRound(long index, Configuration members) {
        this.index = index;
        this.members = members;
    }

    long index() {
        return index;
    }

    /** Adds a replica's checksum. A replica that repeats it gets its verdict again. */
    void add(ChecksumReport report) {
        sentVerdicts.remove(report.from().node());
        reports.put(report.from().node(), report);
    }

    /** Returns whether the states differ and none has a majority. */
    boolean isDisputed() {
        return majority().isEmpty() && reports.values().stream().anyMatch(this::differsFromAny);
    }

    /** Returns whether the state of {@code node} differs from another, and it has no verdict yet. */
    boolean isInDoubt(NodeId node) {
        ChecksumReport report = reports.get(node);
        return report != null && !sentVerdicts.containsKey(node) && differsFromAny(report);
    }

    private boolean differsFromAny(ChecksumReport report) {
        return reports.values().stream().anyMatch(other -> diverge(report, other));
    }

    /** Returns whether two states of the same schema differ, which their releases may explain. */
    boolean differsBetweenReleases() {
        return reports.values().stream()
                .anyMatch(one -> reports.values().stream()
                        .anyMatch(other -> differ(one.state(), other.state()) && !diverge(one, other)));
    }

    /** Returns whether no two reported states differ. */
    boolean isUnanimous() {
        return reports.values().stream().noneMatch(this::differsFromAny);
    }

    /** Returns whether all members have reported. */
    boolean isComplete() {
        return reports.keySet().containsAll(members.members().keySet());
    }

    /** A schema misses some code, such as the classes behind an interface. So only states of the same release must be equal. */
    private static boolean diverge(ChecksumReport one, ChecksumReport other) {
        return one.release().equals(other.release()) && differ(one.state(), other.state());
    }

    private static boolean differ(StateChecksum one, StateChecksum other) {
        return one.schema().equals(other.schema()) && !one.checksum().equals(other.checksum());
    }

    /** Returns the state that a quorum of the voters has. */
    private Optional<StateChecksum> majority() {
        return reports.values().stream()
                .map(ChecksumReport::state)
                .distinct()
                .filter(state -> members.isQuorum(nodesWith(state)))
                .findFirst();
    }

    private Set<NodeId> nodesWith(StateChecksum state) {
        return reports.values().stream()
                .filter(report -> report.state().equals(state))
                .map(report -> report.from().node())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the verdicts that can be decided now and have not been sent yet.
     *
     * @param isClosed whether no more reports are awaited
     */
    Map<Participant, ComparisonResult> verdicts(boolean isClosed) {
        Map<Participant, ComparisonResult> verdicts = new LinkedHashMap<>();
        Optional<StateChecksum> majority = majority();
        boolean isDisputed = majority.isEmpty() && isClosed && isDisputed();
        for (ChecksumReport report : reports.values()) {
            Optional<ComparisonResult> result = isDisputed && differsFromAny(report)
                    ? Optional.of(new ComparisonResult(
                            index, Verdict.DISPUTED, List.of(), partsUnlike(report, reports.values())))
                    : majority.flatMap(majorityState -> result(report, majorityState));
            result.filter(verdict -> sentVerdicts.put(report.from().node(), verdict.verdict()) != verdict.verdict())
                    .ifPresent(verdict -> verdicts.put(report.from(), verdict));
        }
        return verdicts;
    }

    private Optional<ComparisonResult> result(ChecksumReport report, StateChecksum majorityState) {
        if (report.state().equals(majorityState)) {
            return Optional.of(new ComparisonResult(index, Verdict.ALIKE, List.of()));
        }
        List<Participant> sources = reports.values().stream()
                .filter(each -> each.state().equals(majorityState) && diverge(report, each))
                .map(ChecksumReport::from)
                .toList();
        return sources.isEmpty()
                ? Optional.empty()
                : Optional.of(new ComparisonResult(
                        index,
                        Verdict.DIFFERS,
                        sources,
                        PartChecksums.differing(report.state().checksum(), majorityState.checksum())
                                .toList()));
    }

    private static List<String> partsUnlike(ChecksumReport report, Collection<ChecksumReport> others) {
        return others.stream()
                .filter(other -> diverge(report, other))
                .flatMap(other -> PartChecksums.differing(
                        report.state().checksum(), other.state().checksum()))
                .distinct()
                .sorted()
                .toList();
    }
}
