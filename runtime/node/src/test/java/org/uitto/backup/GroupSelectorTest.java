package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;

class GroupSelectorTest {
    private static final String ADDRESS = "127.0.0.1:7351";

    @ParameterizedTest
    @CsvSource({"JOURNAL_CANNOT_LIST, true", "NODE_UNRESPONSIVE, false", "NOT_ASKED, false"})
    void warnsIfANodeCannotReportItsStoredGroups(Uncertainty reason, boolean warns) {
        Census census = new Census(new TreeMap<>(Map.of(ADDRESS, NodeCensus.unknown(ADDRESS, reason))));

        assertEquals(warns, GroupSelector.unlistedWarning(census).orElse("").startsWith(reason.describe(ADDRESS)));
    }
}
