package org.uitto.sql.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.regex.Pattern;
import org.uitto.tools.sql.SqlFailure;

/**
 * Refuses a query that takes a literal with an offset from UTC as a timestamp. The columns of timestamps have no zone,
 * and DuckDB would ignore the offset.
 */
final class OffsetCheck {
    private static final Set<String> TIMESTAMPS = Set.of("TIMESTAMP", "TIMESTAMP_NS");
    private static final Pattern OFFSET = Pattern.compile(":\\d\\d(\\.\\d+)? ?[+-][0:]*[1-9]");

    private OffsetCheck() {}

    /** Throws a {@link SqlFailure} if a plan has such a literal. */
    static void requireNoIgnoredOffset(JsonNode plan) {
        String literal = plan.at("/children/0/value/value").asText();
        if (plan.path("type").asText().equals("OPERATOR_CAST")
                && TIMESTAMPS.contains(plan.at("/return_type/id").asText())
                && OFFSET.matcher(literal).find()) {
            throw new SqlFailure("Timestamps are in UTC, and DuckDB would ignore the offset of "
                    + DuckDb.literal(literal) + ". Convert it: " + DuckDb.literal(literal)
                    + "::TIMESTAMPTZ::TIMESTAMP.");
        }
        plan.forEach(OffsetCheck::requireNoIgnoredOffset);
    }
}
