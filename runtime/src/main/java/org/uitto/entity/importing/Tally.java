package org.uitto.entity.importing;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts what comes of a run. Thread-safe. */
final class Tally {
    private static final int MOST_REASONS = 1_000;

    private final Map<String, String> reasons = new HashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private long entities;
    private long events;
    private long leftOut;

    synchronized void brought(int count) {
        events += count;
    }

    synchronized void complete() {
        entities++;
    }

    synchronized void leftOut(String persistenceId, String reason) {
        leftOut++;
        if (reasons.size() < MOST_REASONS) {
            reasons.put(persistenceId, reason);
        }
    }

    /** Counts expected entities whose ids are unknown as left out. */
    synchronized void unlisted(long count) {
        leftOut += count;
    }

    /** Adds a warning, unless the run already has the same one. */
    synchronized void warn(String warning) {
        warnings.add(warning);
    }

    synchronized ImportOutcome outcome() {
        return new ImportOutcome(entities, events, leftOut, reasons, List.copyOf(warnings));
    }
}
