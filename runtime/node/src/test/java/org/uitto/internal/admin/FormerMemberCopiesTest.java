package org.uitto.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.replicated.ErasureStatus.Outstanding;

class FormerMemberCopiesTest {
    @ParameterizedTest
    @EnumSource(Uncertainty.class)
    void anErasureWaitsForEachNodeOfTheClusterOfWhichNothingIsKnown(Uncertainty reason) {
        Census census = Census.of(List.of(NodeCensus.unknown("node:1", reason), NodeCensus.unknown("hint:1", reason)));
        FormerMemberCopies copies =
                new FormerMemberCopies(new GroupId("group"), Configuration.UNKNOWN, List.of("node:1"));

        assertEquals(
                List.of("node:1"),
                copies.in(census).stream().map(Outstanding::node).toList());
    }
}
