package org.uitto.laboratory.internal.run;

import java.time.Duration;
import java.util.List;

/**
 * The result of a run's checks.
 *
 * @param failureWord what the command prints instead of {@code ok}; scripts depend on it
 * @param figures pairs of the form {@code name=value}, separated by spaces
 * @param violations the violated properties; empty on success
 */
public record Verdict(String failureWord, String figures, List<String> violations) {
    private static final int SHOWN = 5;

    public Verdict {
        violations = List.copyOf(violations);
    }

    /** Returns whether all checks have passed. */
    public boolean isOk() {
        return violations.isEmpty();
    }

    /** Returns the median and the maximum of {@code failovers} as figures. */
    public static String failoverFigures(List<Duration> failovers) {
        List<Duration> sorted = failovers.isEmpty()
                ? List.of(Duration.ZERO)
                : failovers.stream().sorted().toList();
        int last = sorted.size() - 1;
        return "failover-p50-ms=" + sorted.get(last / 2).toMillis() + " failover-max-ms="
                + sorted.get(last).toMillis();
    }

    /** Lists the first few of {@code violations}, and counts the others. */
    public static String shortened(List<String> violations) {
        String rest = violations.size() > SHOWN ? ", and " + (violations.size() - SHOWN) + " more" : "";
        return String.join("; ", violations.subList(0, Math.min(SHOWN, violations.size()))) + rest;
    }

    /** Returns the verdict line, for people and scripts. */
    @Override
    public String toString() {
        return isOk()
                ? "verdict: ok " + figures
                : "verdict: " + failureWord + " " + figures + " because=\"" + shortened(violations) + "\"";
    }
}
