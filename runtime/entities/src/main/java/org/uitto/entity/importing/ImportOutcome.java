package org.uitto.entity.importing;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run of an import, so far or at its end. Check {@link #isComplete} before you retire the old journal.
 *
 * @param entities the number of entities that have everything that the old application stored for them
 * @param events the number of old events that this run has imported, not counting those that a snapshot replaced
 * @param skipped the number of skipped entities: those that lack events, including expected ones that were not found
 * @param reasons the reason for each of the first 1,000 skipped entities, by persistence id
 * @param warnings what the run could not verify, each with a remedy; ignored by {@link #equals}
 */
public record ImportOutcome(
        long entities, long events, long skipped, Map<String, String> reasons, List<String> warnings) {
    /** Copies the collections. */
    public ImportOutcome {
        reasons = Collections.unmodifiableMap(new TreeMap<>(reasons));
        warnings = List.copyOf(warnings);
    }

    /** Returns whether no entity was skipped and there is no warning. */
    public boolean isComplete() {
        return skipped == 0 && warnings.isEmpty();
    }

    /** Compares the counts and the reasons, but not the warnings. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportOutcome outcome
                && entities == outcome.entities
                && events == outcome.events
                && skipped == outcome.skipped
                && reasons.equals(outcome.reasons);
    }

    @Override
    public int hashCode() {
        return Objects.hash(entities, events, skipped, reasons);
    }

    /** Returns the counts and the warnings as text. */
    @Override
    public String toString() {
        return entities + " entities are complete, " + events + " events were imported, " + skipped
                + " entities were skipped" + (warnings.isEmpty() ? "" : ". Warnings: " + String.join(" ", warnings));
    }
}
