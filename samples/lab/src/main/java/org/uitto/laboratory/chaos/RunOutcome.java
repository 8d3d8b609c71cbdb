package org.uitto.laboratory.chaos;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.laboratory.chaos.ClusterObserver.Observation;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.testkit.internal.history.Operation;

/**
 * The result of a run.
 *
 * @param plan its parameters
 * @param nodes the ids of the nodes
 * @param endNanos when the clients stopped, from the start of the run
 * @param store the operations on the store
 * @param counter the operations on the counter
 * @param faults in order of injection
 * @param skipped the unsupported nemeses, with the reasons
 * @param seen the observed state changes of the nodes
 * @param checks the results of the checks
 */
record RunOutcome(
        ChaosRun.Plan plan,
        List<String> nodes,
        long endNanos,
        List<Operation<StoreOperation, StoreReply>> store,
        List<Operation<CounterClient.Input, Long>> counter,
        List<FaultRecord> faults,
        Map<Nemesis, String> skipped,
        List<Observation> seen,
        List<PropertyCheckResult> checks) {
    boolean isOk() {
        return checks.stream().allMatch(PropertyCheckResult::isOk);
    }

    /** Returns the number of operations of all clients with this outcome. */
    long count(Operation.Outcome outcome) {
        return Stream.concat(store.stream(), counter.stream())
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }

    /** Returns the number of faults of each kind. */
    Map<Nemesis, Integer> faultCounts() {
        Map<Nemesis, Integer> counts = new EnumMap<>(Nemesis.class);
        faults.forEach(fault -> counts.merge(fault.nemesis(), 1, Integer::sum));
        return counts;
    }

    /** Returns the longest time from the end of a fault until all nodes were healthy. */
    private long longestRecoveryMillis() {
        return faults.stream()
                .mapToLong(fault -> Math.round(fault.recoverySeconds() * 1000))
                .max()
                .orElse(0);
    }

    Verdict verdict() {
        String figures = "operations=" + (store.size() + counter.size())
                + " acknowledged=" + count(Operation.Outcome.OK) + " failed=" + count(Operation.Outcome.FAIL)
                + " unknown=" + count(Operation.Outcome.UNKNOWN) + " faults=" + faults.size()
                + " longest-pause-ms=" + Outages.of(this).longestNanos() / 1_000_000 + " longest-recovery-ms="
                + longestRecoveryMillis() + " seed=" + plan.seed();
        return new Verdict(
                "failed",
                figures,
                checks.stream()
                        .filter(check -> !check.isOk())
                        .map(check -> "violated: " + check.name())
                        .toList());
    }

    /** Returns the verdict as one line of JSON. */
    String json() {
        ObjectNode line = new ObjectMapper().createObjectNode();
        line.put("ok", isOk())
                .put("seed", plan.seed())
                .put("nodes", nodes.size())
                .put("seconds", endNanos / 1_000_000_000)
                .put("operations", store.size() + counter.size())
                .put("acknowledged", count(Operation.Outcome.OK))
                .put("failed", count(Operation.Outcome.FAIL))
                .put("unknown", count(Operation.Outcome.UNKNOWN))
                .put("longest_pause_ms", Outages.of(this).longestNanos() / 1_000_000)
                .put("longest_recovery_ms", longestRecoveryMillis());
        ObjectNode byKind = line.putObject("faults");
        faultCounts().forEach((nemesis, count) -> byKind.put(nemesis.toString(), count));
        ObjectNode reasons = line.putObject("skipped");
        new TreeMap<>(skipped).forEach((nemesis, reason) -> reasons.put(nemesis.toString(), reason));
        checks.forEach(check -> line.withArray("checks")
                .addObject()
                .put("name", check.name())
                .put("ok", check.isOk())
                .put("detail", check.detail()));
        return line.toString();
    }
}
