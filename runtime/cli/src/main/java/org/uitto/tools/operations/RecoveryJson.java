package org.uitto.tools.operations;

import java.util.TreeSet;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.RecoveryPlan.Survivor;
import org.uitto.tools.commandline.JsonLine;

/** Renders a recovery plan and its result as JSON. */
final class RecoveryJson {
    private RecoveryJson() {}

    static JsonLine of(RecoveryPlan plan, String result, String reason) {
        return new JsonLine()
                .put("group", plan.actor())
                .put("result", result)
                .put("reason", reason)
                .put("best", plan.best().map(Survivor::node))
                .put("kept_index", plan.best().map(Survivor::commitIndex))
                .put("kept_written", plan.committedWritten())
                .put("last_written", plan.lastWritten())
                .put("lost", new TreeSet<>(plan.lost()))
                .put(
                        "survivors",
                        plan.survivors().stream().map(RecoveryJson::survivor).toList());
    }

    private static JsonLine survivor(Survivor survivor) {
        return new JsonLine()
                .put("node", survivor.node())
                .put("contact", survivor.contact())
                .put("last_index", survivor.last().index())
                .put("last_term", survivor.last().term())
                .put("commit_index", survivor.commitIndex());
    }
}
