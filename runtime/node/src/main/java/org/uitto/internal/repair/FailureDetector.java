package org.uitto.internal.repair;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.internal.registry.NodeRecord;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.repair.NodeHealth.Level;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.log.NodeId;

/** Tracks the replies to this node's pings. It counts rounds instead of time, so that a pause of this process is not another node's silence. Not thread-safe. */
final class FailureDetector {
    private static final int SILENT_ROUNDS = 3;

    private static final class History {
        Optional<NodeReport> report = Optional.empty();
        long missedRounds = SILENT_ROUNDS;
        long upRounds;

        /** The rounds since any node had a sign of life from it. */
        long absentRounds;
    }

    private final Map<NodeId, History> nodes = new TreeMap<>();
    private final long settleRounds;
    private final long lostRounds;

    FailureDetector(RepairSettings settings) {
        this.settleRounds = settings.settleTime().dividedBy(settings.interval());
        this.lostRounds = settings.repairAfter().dividedBy(settings.interval());
    }

    private History of(NodeId node) {
        return nodes.computeIfAbsent(node, _ -> new History());
    }

    void onRound() {
        for (History node : nodes.values()) {
            node.missedRounds++;
            node.absentRounds++;
            node.upRounds = node.missedRounds < SILENT_ROUNDS ? node.upRounds + 1 : 0;
        }
    }

    void onReport(NodeReport report) {
        History node = of(report.node());
        if (node.report
                .filter(last -> last.state().startedAtMillis() == report.state().startedAtMillis())
                .isEmpty()) {
            node.upRounds = 0;
        }
        node.report = Optional.of(report);
        node.missedRounds = 0;
        report.responsive().forEach(this::onSignOfLife);
    }

    void onSignOfLife(NodeId node) {
        of(node).absentRounds = 0;
    }

    /** Returns the latest report of each responsive node. */
    Stream<NodeReport> reports() {
        return nodes.values().stream()
                .filter(node -> node.missedRounds < SILENT_ROUNDS)
                .flatMap(node -> node.report.stream());
    }

    NodeHealth healthOf(NodeRecord record) {
        History node = of(record.id());
        return new NodeHealth(record, levelOf(node), node.report.map(NodeReport::state));
    }

    private Level levelOf(History node) {
        if (node.missedRounds < SILENT_ROUNDS) {
            return node.upRounds >= settleRounds ? Level.SETTLED : Level.UP;
        } else if (node.absentRounds > lostRounds) {
            return Level.LOST;
        }
        return node.absentRounds > settleRounds ? Level.ABSENT : Level.SILENT;
    }
}
