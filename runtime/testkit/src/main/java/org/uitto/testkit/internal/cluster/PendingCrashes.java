package org.uitto.testkit.internal.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.world.World;

/** The scheduled crashes that wait for their node to reach a crash point. */
final class PendingCrashes {
    private final World world;
    private final Map<NodeId, List<PlannedFault>> waiting = new HashMap<>();

    PendingCrashes(World world) {
        this.world = world;
    }

    void add(NodeId node, PlannedFault fault) {
        waiting.computeIfAbsent(node, _ -> new ArrayList<>()).add(fault);
    }

    /**
     * Removes and returns the crash that is due for {@code node} at {@code point}; {@code crashPointNumber} counts all
     * crash points of the run.
     */
    Optional<PlannedFault> due(NodeId node, Fault point, long crashPointNumber) {
        List<PlannedFault> crashes = waiting.getOrDefault(node, List.of());
        Optional<PlannedFault> due = crashes.stream()
                .filter(fault -> matches(point, fault.kind()) && isDue(fault, crashPointNumber))
                .findFirst()
                .filter(_ -> world.node(node).isUp());
        due.ifPresent(crashes::remove);
        return due;
    }

    private boolean isDue(PlannedFault fault, long crashPointNumber) {
        long now = world.nowNanos();
        return now > fault.atNanos() || (now == fault.atNanos() && crashPointNumber >= fault.extent());
    }

    private static boolean matches(Fault point, Fault crash) {
        boolean isAnyStep = point == Fault.CRASH_AT_DECISION || point == Fault.CRASH_ONCE_DURABLE;
        return crash == point || (crash == Fault.CRASH && isAnyStep);
    }
}
