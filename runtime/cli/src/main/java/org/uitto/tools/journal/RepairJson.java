package org.uitto.tools.journal;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalRepair;

/** Renders the plan or result of a repair as JSON. */
final class RepairJson {
    private RepairJson() {}

    static ObjectNode of(JournalRepair.Plan plan, boolean isDone, Optional<Path> oldFiles) {
        List<ObjectNode> lost =
                plan.lost().stream().map(range -> putRange(jsonObject(), range)).toList();
        return jsonObject()
                .put("kind", plan.kind().name().toLowerCase(Locale.ROOT))
                .put("done", isDone)
                .put("oldFiles", oldFiles.map(Object::toString).orElse(null))
                .putPOJO("lost", lost)
                .put("refusesEveryone", plan.refusesEveryone())
                .putPOJO("discarded", new TreeMap<>(plan.discarded()))
                .putPOJO("kept", plan.kept())
                .putPOJO(
                        "findings",
                        plan.findings().stream().map(RepairJson::finding).toList());
    }

    private static ObjectNode finding(JournalFinding finding) {
        return location(finding).put("what", finding.what());
    }

    static ObjectNode location(JournalFinding finding) {
        return jsonObject()
                .put("severity", finding.severity().name().toLowerCase(Locale.ROOT))
                .put("file", finding.file())
                .put("offset", finding.offset());
    }

    static ObjectNode putRange(ObjectNode json, JournalFinding.Range range) {
        return json.put("persistenceId", range.persistenceId())
                .put("firstSequenceNr", range.firstSequenceNr())
                .put("lastSequenceNr", range.lastSequenceNr());
    }
}
