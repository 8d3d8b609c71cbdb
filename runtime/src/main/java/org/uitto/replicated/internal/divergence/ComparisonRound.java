package org.uitto.replicated.internal.divergence;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Judged;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateIs;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Whereabouts;

/**
 * One comparison of the replicas' states after an index, as the one sees it that proposed it. Who does not answer, be it down or of
 * a version that compares nothing, counts for no state. Not thread-safe.
 */
final class ComparisonRound {
    private final long index;
    private final Configuration members;
    private final Map<NodeId, StateIs> answers = new TreeMap<>();
    private final Map<NodeId, Verdict> told = new TreeMap<>();

    /** Nobody has answered yet. */
    ComparisonRound(long index, Configuration members) {
        this.index = index;
        this.members = members;
    }

    long index() {
        return index;
    }

    /** Adds a replica's checksum. A replica that repeats it gets its verdict again. */
    void add(StateIs answer) {
        told.remove(answer.from().node());
        answers.put(answer.from().node(), answer);
    }

    /** Whether there is more than one state, and none that a majority has. */
    boolean isDisputed() {
        return majority().isEmpty() && answers.values().stream().anyMatch(this::differsFromAny);
    }

    private boolean differsFromAny(StateIs answer) {
        return answers.values().stream().anyMatch(other -> differ(answer.state(), other.state()));
    }

    /** Whether nobody is left who could still decide a dispute. */
    boolean isComplete() {
        return answers.keySet().containsAll(members.members().keySet());
    }

    private static boolean differ(StateChecksum one, StateChecksum other) {
        return one.shape().equals(other.shape()) && !one.checksum().equals(other.checksum());
    }

    /** The state that enough of the voters have to decide what is committed. */
    private Optional<StateChecksum> majority() {
        return answers.values().stream()
                .map(StateIs::state)
                .distinct()
                .filter(state -> members.isQuorum(nodesWith(state)))
                .findFirst();
    }

    private Set<NodeId> nodesWith(StateChecksum state) {
        return answers.values().stream()
                .filter(answer -> answer.state().equals(state))
                .map(answer -> answer.from().node())
                .collect(Collectors.toSet());
    }

    /**
     * What can be told now to each of those that have answered, unless it was told before.
     *
     * @param isOver whether nobody else is waited for
     */
    Map<Whereabouts, Judged> verdicts(boolean isOver) {
        Map<Whereabouts, Judged> verdicts = new LinkedHashMap<>();
        Optional<StateChecksum> majority = majority();
        boolean isDisputed = majority.isEmpty() && isOver && isDisputed();
        for (StateIs answer : answers.values()) {
            Optional<Judged> judged = isDisputed && differsFromAny(answer)
                    ? Optional.of(new Judged(index, Verdict.DISPUTED, List.of()))
                    : majority.flatMap(right -> judged(answer, right));
            judged.filter(verdict -> told.put(answer.from().node(), verdict.verdict()) != verdict.verdict())
                    .ifPresent(verdict -> verdicts.put(answer.from(), verdict));
        }
        return verdicts;
    }

    private Optional<Judged> judged(StateIs answer, StateChecksum right) {
        if (answer.state().equals(right)) {
            return Optional.of(new Judged(index, Verdict.ALIKE, List.of()));
        } else if (!differ(answer.state(), right)) {
            return Optional.empty(); // Of other classes: nobody can tell.
        }
        List<Whereabouts> sources = answers.values().stream()
                .filter(each -> each.state().equals(right))
                .map(StateIs::from)
                .toList();
        return Optional.of(new Judged(index, Verdict.DIFFERS, sources));
    }
}
