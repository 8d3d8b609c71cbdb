package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.RecoveryPlan.Survivor;

/** Renders a recovery plan as text: what the survivors have, and what would be lost. */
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
            out.println(plan.actor() + ": was already recovered with the data of " + best.node() + ", but "
                    + nodes(plan) + " are not yet one group. Completing this loses nothing more.");
            return;
        }
        out.println(plan.actor() + ": everything acknowledged up to entry " + best.commitIndex()
                + writtenAt(plan.committedWritten()) + " is kept.");
        if (best.last().index() > best.commitIndex()) {
            out.println(plan.actor() + ": entries up to " + best.last().index() + writtenAt(plan.lastWritten())
                    + " also take effect, although the lost nodes may have committed other entries in their place.");
        }
        out.println(plan.actor() + ": anything else that was acknowledged is LOST.");
        out.println(plan.actor() + ": it would continue with the data of " + best.node() + " and the nodes "
                + nodes(plan) + ", and permanently without " + new TreeSet<>(plan.lost()) + ".");
    }

    private static String writtenAt(Optional<Instant> time) {
        return time.map(at -> " (written at " + at + ")").orElse("");
    }

    private static List<String> nodes(RecoveryPlan plan) {
        return plan.survivors().stream().map(Survivor::node).sorted().toList();
    }

    static String done(RecoveryPlan plan) {
        return plan.actor() + " is recovered with " + nodes(plan)
                + ". Add nodes until it has three again: \"members add " + plan.actor() + " NODE=HOST:PORT\".";
    }
}
