package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.TreeSet;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.RecoveryPlan.Survivor;

/** Renders a recovery plan and its result as JSON. */
final class RecoveryJson {
    private RecoveryJson() {}

    static ObjectNode of(RecoveryPlan plan, String result, String reason) {
        return jsonObject()
                .put("group", plan.actor())
                .put("result", result)
                .put("reason", reason)
                .put("best", plan.best().map(Survivor::node).orElse(null))
                .put("kept_index", plan.best().map(Survivor::commitIndex).orElse(null))
                .put(
                        "kept_written",
                        plan.committedWritten().map(Object::toString).orElse(null))
                .put("last_written", plan.lastWritten().map(Object::toString).orElse(null))
                .putPOJO("lost", new TreeSet<>(plan.lost()))
                .putPOJO(
                        "survivors",
                        plan.survivors().stream().map(RecoveryJson::survivor).toList());
    }

    private static ObjectNode survivor(Survivor survivor) {
        return jsonObject()
                .put("node", survivor.node())
                .put("contact", survivor.contact())
                .put("last_index", survivor.last().index())
                .put("last_term", survivor.last().term())
                .put("commit_index", survivor.commitIndex());
    }
}
