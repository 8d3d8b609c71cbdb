package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.uitto.internal.census.GroupCopy;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.census.Uncertainty;
import org.uitto.internal.hosting.RunningClusterCheck.Finding;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;

/** Tests which findings permit a restore. */
class RunningClusterCheckTest {
    private static List<Finding> asConfiguredAndAsCaller(NodeCensus node) {
        return List.of(RunningClusterCheck.ofConfigured(node), RunningClusterCheck.ofCaller(node));
    }

    private static NodeCensus nodeWith(GroupCopy copy) {
        return new NodeCensus(
                "b:1",
                ProtocolVersion.PRESENT,
                new TreeSet<>(Set.of(new GroupId("started"))),
                new TreeMap<>(Map.of(new GroupId("other"), copy)),
                GroupCopy.ABSENT);
    }

    @Test
    void aGroupThatIsOnlyStoredCountsAsData() {
        assertEquals(List.of(Finding.DATA, Finding.DATA), asConfiguredAndAsCaller(nodeWith(GroupCopy.STORED)));
        assertEquals(List.of(Finding.NO_DATA, Finding.NO_DATA), asConfiguredAndAsCaller(nodeWith(GroupCopy.ABSENT)));
    }

    @Test
    void anUnknownGroupIsWaitedFor() {
        assertEquals(
                List.of(Finding.UNCONFIRMED, Finding.UNCONFIRMED),
                asConfiguredAndAsCaller(nodeWith(GroupCopy.unknown(Uncertainty.REPLICA_UNRESPONSIVE))));
    }

    @Test
    void aSilentAddressIsWaitedForUnlessItMayBeAClient() {
        assertEquals(
                List.of(Finding.UNCONFIRMED, Finding.NO_DATA),
                asConfiguredAndAsCaller(NodeCensus.unknown("b:1", Uncertainty.NODE_UNRESPONSIVE)));
    }
}
