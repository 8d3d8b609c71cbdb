package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.RecoveryPlan.Survivor;

/** What is left of a group, and what would be lost, in words for operators. */
final class RecoveryText {
    private RecoveryText() {}

    static void print(PrintWriter out, RecoveryPlan plan) {
        for (Survivor survivor : plan.survivors()) {
            out.println(plan.actor() + ": node " + survivor.node() + " at " + survivor.contact() + " has entries up to "
                    + survivor.last().index() + " (term " + survivor.last().term() + "), and knows those up to "
                    + survivor.commitIndex() + " to be committed.");
        }
        if (plan.obstacle().isPresent() || plan.best().isEmpty()) {
            return;
        }
        Survivor best = plan.best().get();
        if (plan.unfinished()) {
            out.println(plan.actor() + ": has begun again with the data of " + best.node() + ", and " + nodes(plan)
                    + " have yet to be one group. Nothing more is lost by that.");
            return;
        }
        out.println(plan.actor() + ": certainly kept is what was acknowledged up to entry " + best.commitIndex()
                + writtenAt(plan.committedWritten()) + ".");
        if (best.last().index() > best.commitIndex()) {
            out.println(plan.actor() + ": entries up to " + best.last().index() + writtenAt(plan.lastWritten())
                    + " are there too, and take effect; others may have been acknowledged in their place.");
        }
        out.println(plan.actor() + ": LOST is whatever else was acknowledged.");
        out.println(plan.actor() + ": it would go on with the data of " + best.node() + " and the nodes " + nodes(plan)
                + ", and without " + new TreeSet<>(plan.lost()) + " for ever.");
    }

    private static String writtenAt(Optional<Instant> time) {
        return time.map(at -> ", written at " + at).orElse("");
    }

    private static List<String> nodes(RecoveryPlan plan) {
        return plan.survivors().stream().map(Survivor::node).sorted().toList();
    }

    static String done(RecoveryPlan plan) {
        return plan.actor() + " goes on with " + nodes(plan) + ". Add nodes until it has three again: \"members add "
                + plan.actor() + " NODE=HOST:PORT\".";
    }
}
