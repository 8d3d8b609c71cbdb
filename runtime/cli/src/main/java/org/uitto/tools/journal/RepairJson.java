package org.uitto.tools.journal;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalRepair;
import org.uitto.tools.commandline.JsonLine;

/** Renders the plan or result of a repair as JSON. */
final class RepairJson {
    private RepairJson() {}

    static JsonLine of(JournalRepair.Plan plan, boolean isDone, Optional<Path> oldFiles) {
        List<JsonLine> lost = plan.lost().stream()
                .map(range -> putRange(new JsonLine(), range))
                .toList();
        return new JsonLine()
                .put("kind", plan.kind().name().toLowerCase(Locale.ROOT))
                .put("done", isDone)
                .put("oldFiles", oldFiles)
                .put("lost", lost)
                .put("refusesEveryone", plan.refusesEveryone())
                .put("discarded", new TreeMap<>(plan.discarded()))
                .put("kept", plan.kept())
                .put(
                        "findings",
                        plan.findings().stream().map(RepairJson::finding).toList());
    }

    private static JsonLine finding(JournalFinding finding) {
        return location(finding).put("what", finding.what());
    }

    static JsonLine location(JournalFinding finding) {
        return new JsonLine()
                .put("severity", finding.severity().name().toLowerCase(Locale.ROOT))
                .put("file", finding.file())
                .put("offset", finding.offset());
    }

    static JsonLine putRange(JsonLine json, JournalFinding.Range range) {
        return json.put("persistenceId", range.persistenceId())
                .put("firstSequenceNr", range.firstSequenceNr())
                .put("lastSequenceNr", range.lastSequenceNr());
    }
}
