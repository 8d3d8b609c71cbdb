package org.uitto.laboratory.chaos;

import com.ibm.etcd.api.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.uitto.laboratory.chaos.StoreOperation.Verb;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.testkit.internal.history.LinearizabilityChecker;
import org.uitto.testkit.internal.history.LinearizabilityVerdict;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;

/** The properties that a run's histories must satisfy, as pure functions. */
final class HistoryPropertyChecks {
    private static final int SHOWN = 5;

    /** The search limit per key: far more than a few hundred operations need, and small enough to fit in memory. */
    private static final long STEP_LIMIT = 3_000_000;

    private HistoryPropertyChecks() {}

    /** Checks each key separately for a linearization of its operations. */
    static PropertyCheckResult linearizable(List<Operation<StoreOperation, StoreReply>> history) {
        long keyCount = history.stream()
                .map(operation -> operation.input().key())
                .distinct()
                .count();
        LinearizabilityVerdict verdict = new LinearizabilityChecker<>(new StoreModel(), STEP_LIMIT).check(history);
        if (verdict instanceof LinearizabilityVerdict.Violation violation) {
            return new PropertyCheckResult(
                    "linearizable",
                    false,
                    violation.part() + ": after " + last(violation.explained()) + " none of these can be next: "
                            + violation.stuck());
        } else if (verdict instanceof LinearizabilityVerdict.Undecided undecided) {
            return new PropertyCheckResult(
                    "linearizable",
                    false,
                    "undecided: the search on key " + undecided.part() + " was aborted after " + undecided.stepCount()
                            + " steps");
        }
        return new PropertyCheckResult("linearizable", true, history.size() + " operations on " + keyCount + " keys");
    }

    private static List<String> last(List<String> operations) {
        return operations.subList(Math.max(0, operations.size() - SHOWN), operations.size());
    }

    /**
     * Checks that each append-only key finally holds every acknowledged suffix exactly once, and none that was never
     * sent. This check is simple, and independent of the search in {@link #linearizable}.
     */
    static PropertyCheckResult noAcknowledgedWriteIsLost(List<Operation<StoreOperation, StoreReply>> history) {
        Map<String, String> lastRead = new HashMap<>();
        Map<String, Set<String>> acknowledged = new HashMap<>();
        Map<String, Set<String>> tried = new HashMap<>();
        for (Operation<StoreOperation, StoreReply> operation : history) {
            StoreOperation input = operation.input();
            StoreReply reply = operation.result();
            if (StoreKeys.isAppendOnly(input.key()) && input.verb() == Verb.APPEND) {
                tried.computeIfAbsent(input.key(), _ -> new HashSet<>()).add(input.value());
                if (reply != null) {
                    acknowledged
                            .computeIfAbsent(input.key(), _ -> new HashSet<>())
                            .add(input.value());
                }
            } else if (StoreKeys.isAppendOnly(input.key()) && reply != null) {
                lastRead.put(
                        input.key(), reply.value().orElse("")); // The history is in call order, so the last read wins.
            }
        }
        List<String> violations = new ArrayList<>();
        acknowledged.forEach((key, suffixes) -> {
            String value = lastRead.get(key);
            if (value == null) {
                violations.add(key + " could not be read");
                return;
            }
            List<String> found = Arrays.stream(value.split(";"))
                    .filter(Predicate.not(String::isEmpty))
                    .map(suffix -> suffix + ";")
                    .toList();
            suffixes.stream()
                    .filter(Predicate.not(new HashSet<>(found)::contains))
                    .forEach(lost -> violations.add(key + " has lost " + lost));
            Set<String> once = new HashSet<>();
            found.stream()
                    .filter(suffix -> !once.add(suffix))
                    .forEach(twice -> violations.add(key + " has a duplicate of " + twice));
            found.stream()
                    .filter(Predicate.not(tried.getOrDefault(key, Set.of())::contains))
                    .forEach(foreign -> violations.add(key + " has " + foreign + ", which no client appended"));
        });
        int count = acknowledged.values().stream().mapToInt(Set::size).sum();
        return PropertyCheckResult.of(
                "acknowledged writes are there",
                violations,
                count + " appends to " + acknowledged.size() + " keys, each once");
    }

    /**
     * Checks that the counter counts each addition once: no two additions return the same value, and every reply and
     * the final value lie between the number of additions acknowledged before the call and the number invoked before
     * the reply.
     */
    static PropertyCheckResult counterIsExact(List<Operation<CounterClient.Input, Long>> history, OptionalLong end) {
        long[] acknowledgedAt = additionTimes(history, Set.of(Outcome.OK), Operation::returnNanos);
        long[] calledAt = additionTimes(history, Set.of(Outcome.OK, Outcome.UNKNOWN), Operation::callNanos);
        List<String> violations = new ArrayList<>();
        Set<Long> sums = new HashSet<>();
        for (Operation<CounterClient.Input, Long> operation : history) {
            Long value = operation.result();
            if (value == null) {
                continue;
            }
            boolean isAdd = operation.input() == CounterClient.Input.ADD;
            long min = countBefore(acknowledgedAt, operation.callNanos()) + (isAdd ? 1 : 0);
            long max = countBefore(calledAt, operation.returnNanos());
            if (value < min || value > max) {
                violations.add(
                        operation + " returned a counter value outside the possible range " + min + " to " + max);
            } else if (isAdd && !sums.add(value)) {
                violations.add(operation + " returned the same counter value as another addition");
            }
        }
        long acknowledged = acknowledgedAt.length;
        long unknown = calledAt.length - acknowledged;
        if (end.isEmpty()) {
            violations.add("the final value could not be read");
        } else if (end.getAsLong() < acknowledged || end.getAsLong() > calledAt.length) {
            violations.add("the final value is " + end.getAsLong());
        }
        String figures = acknowledged + " acknowledged, " + unknown + " unknown, counter at "
                + (end.isPresent() ? end.getAsLong() : "?");
        return new PropertyCheckResult(
                "counter is exact",
                violations.isEmpty(),
                violations.isEmpty() ? figures : figures + "; " + Verdict.shortened(violations));
    }

    private static long[] additionTimes(
            List<Operation<CounterClient.Input, Long>> history,
            Set<Outcome> outcomes,
            ToLongFunction<Operation<CounterClient.Input, Long>> time) {
        return history.stream()
                .filter(operation ->
                        operation.input() == CounterClient.Input.ADD && outcomes.contains(operation.outcome()))
                .mapToLong(time)
                .sorted()
                .toArray();
    }

    /** Returns the number of values in {@code sorted} below {@code limit}. */
    private static long countBefore(long[] sorted, long limit) {
        int at = Arrays.binarySearch(sorted, limit);
        int first = at < 0 ? -at - 1 : at;
        while (first > 0 && sorted[first - 1] == limit) {
            first--;
        }
        return first;
    }

    /**
     * Checks that every watch of all keys saw the same events, with each revision once and in order. Valid only if
     * clients change one key at a time.
     *
     * @param last the final revision
     */
    static PropertyCheckResult watchesAreComplete(List<List<Event>> watches, long last) {
        List<String> violations = new ArrayList<>();
        for (int i = 0; i < watches.size(); i++) {
            List<Event> seen = watches.get(i);
            long expected = 2;
            for (Event event : seen) {
                if (EtcdWatch.revision(event) != expected) {
                    violations.add(
                            "watch " + i + " has revision " + EtcdWatch.revision(event) + " after " + (expected - 1));
                }
                expected = EtcdWatch.revision(event) + 1;
            }
            if (expected != last + 1) {
                violations.add(
                        "watch " + i + " stopped at revision " + (expected - 1) + ", but the last revision is " + last);
            } else if (!seen.equals(watches.getFirst())) {
                violations.add("watch " + i + " received different changes than watch 0");
            }
        }
        return PropertyCheckResult.of(
                "watches are complete",
                violations,
                watches.size() + " watches of " + (last - 1) + " changes, each once and in order");
    }

    /** Checks that every node was up and voting soon after each fault, and that none exited unexpectedly. */
    static PropertyCheckResult recovers(List<FaultRecord> faults, int restarts, Optional<String> stall) {
        double[] seconds = faults.stream()
                .mapToDouble(FaultRecord::recoverySeconds)
                .sorted()
                .toArray();
        String times = seconds.length == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        " within %.1f s (median %.1f s)",
                        seconds[seconds.length - 1],
                        seconds[seconds.length / 2]);
        return new PropertyCheckResult(
                "recovers from every fault",
                stall.isEmpty(),
                stall.orElse(faults.size() + " faults, healthy after each" + times + ", " + restarts
                        + " restarts of exited or halted nodes"));
    }
}
