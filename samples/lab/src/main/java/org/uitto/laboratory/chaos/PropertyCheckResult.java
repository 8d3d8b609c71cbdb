package org.uitto.laboratory.chaos;

import java.util.List;
import org.uitto.laboratory.internal.run.Verdict;

/**
 * The result of checking one property.
 *
 * @param name the property, in a few words
 * @param isOk whether it holds
 * @param detail the supporting figures, or the violation
 */
record PropertyCheckResult(String name, boolean isOk, String detail) {
    /** Returns a result whose detail is {@code figures} if there are no {@code violations}. */
    static PropertyCheckResult of(String name, List<String> violations, String figures) {
        return new PropertyCheckResult(
                name, violations.isEmpty(), violations.isEmpty() ? figures : Verdict.shortened(violations));
    }
}
