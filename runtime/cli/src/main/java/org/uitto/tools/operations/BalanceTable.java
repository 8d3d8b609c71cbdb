package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import org.uitto.balance.BalancePlan;
import org.uitto.tools.terminal.TextTable;

/** Renders a plan as text: the moves, and each node's load before and after. */
final class BalanceTable {
    private BalanceTable() {}

    static List<String> of(BalancePlan plan) {
        List<String> lines = new ArrayList<>();
        plan.moves().forEach(move -> lines.add(move.describe()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "REPLICAS", "THEN", "LEADS", "THEN"));
        plan.shares()
                .forEach((node, share) -> rows.add(List.of(
                        node.value(),
                        String.valueOf(share.replicas()),
                        String.valueOf(share.replicasAfter()),
                        String.valueOf(share.leads()),
                        String.valueOf(share.leadsAfter()))));
        lines.addAll(TextTable.aligned(rows));
        return lines;
    }
}
