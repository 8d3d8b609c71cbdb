package org.uitto.testkit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.log.NodeId;

/** Deaths that are certain, but wait for their nodes to be in the midst of something. */
final class PendingCrashes {
    private final World world;
    private final Map<NodeId, List<PlannedFault>> waiting = new HashMap<>();

    PendingCrashes(World world) {
        this.world = world;
    }

    void add(NodeId node, PlannedFault fault) {
        waiting.computeIfAbsent(node, first -> new ArrayList<>()).add(fault);
    }

    /** What {@code node}, which could die of {@code moment} now, does die of; {@code chance} counts all such moments of the run. */
    Optional<PlannedFault> due(NodeId node, Fault moment, long chance) {
        List<PlannedFault> its = waiting.getOrDefault(node, List.of());
        Optional<PlannedFault> due = its.stream()
                .filter(fault -> isAt(moment, fault.kind()) && hasCome(fault, chance))
                .findFirst()
                .filter(fault -> world.node(node).isUp());
        due.ifPresent(its::remove);
        return due;
    }

    private boolean hasCome(PlannedFault fault, long chance) {
        long now = world.nowNanos();
        return now > fault.atNanos() || (now == fault.atNanos() && chance >= fault.extent());
    }

    private static boolean isAt(Fault moment, Fault death) {
        boolean isAnyStep = moment == Fault.CRASH_AT_DECISION || moment == Fault.CRASH_ONCE_DURABLE;
        return death == moment || (death == Fault.CRASH && isAnyStep);
    }
}
