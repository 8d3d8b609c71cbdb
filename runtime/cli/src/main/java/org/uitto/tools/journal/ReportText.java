package org.uitto.tools.journal;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.Locale;
import org.uitto.journal.segment.JournalFinding;
import org.uitto.journal.segment.JournalRepair;
import org.uitto.journal.segment.JournalReport;

/** Prints the findings of a journal inspection, as text or JSON. */
final class ReportText {
    private ReportText() {}

    static void lines(PrintWriter out, JournalReport report) {
        report.findings().forEach(finding -> out.println(line(finding)));
        out.println((report.isSound() ? "Intact: " : "CORRUPT: ") + report.segmentCount() + " segments, "
                + report.readBytes() + " bytes, " + report.eventCount() + " events of " + report.persistenceIds()
                + " persistence ids.");
    }

    static void plan(PrintWriter out, JournalRepair.Plan plan) {
        plan.findings().forEach(finding -> out.println(line(finding)));
        switch (plan.kind()) {
            case NONE -> out.println("There is nothing to repair.");
            case MEND ->
                out.println("No event is lost. The corrupt parts are rebuilt, and their old files are moved aside.");
            case REWRITE ->
                out.println("The old files are moved aside, and all readable journal records are rewritten.");
        }
        plan.lost()
                .forEach(range -> out.println("Lost: " + range
                        + "; after the repair, the journal refuses to replay or write this persistence id until it"
                        + " is discarded with --discard."));
        if (plan.refusesEveryone()) {
            out.println("It is unknown which persistence ids lost events in the corrupt part of the journal. After"
                    + " the repair, the journal refuses to replay or write any persistence id until it is"
                    + " discarded with --discard.");
        }
        plan.discarded()
                .forEach((id, highest) -> out.println("Discarded: all events of persistence id \"" + id
                        + "\"; its highest sequence number, " + highest + ", is kept."));
        if (plan.kind() == JournalRepair.Kind.REWRITE) {
            out.println((plan.refusesEveryone() ? "Kept, as far as they can be read: " : "Kept with all their events: ")
                    + plan.kept().size() + " persistence ids.");
        }
    }

    private static String line(JournalFinding finding) {
        return severity(finding) + ": " + finding.file() + " at offset " + finding.offset()
                + finding.events().map(events -> ", " + events).orElse("") + ": " + finding.what() + ".";
    }

    private static String severity(JournalFinding finding) {
        return finding.severity() == JournalFinding.Severity.DAMAGE
                ? "DAMAGE"
                : finding.severity().name().toLowerCase(Locale.ROOT);
    }

    static void json(PrintWriter out, JournalReport report) {
        out.println(jsonObject()
                .put("sound", report.isSound())
                .put("segments", report.segmentCount())
                .put("bytes", report.readBytes())
                .put("events", report.eventCount())
                .put("persistenceIds", report.persistenceIds())
                .putPOJO(
                        "findings",
                        report.findings().stream().map(ReportText::json).toList()));
    }

    private static ObjectNode json(JournalFinding finding) {
        ObjectNode json = RepairJson.location(finding);
        finding.events().ifPresent(events -> RepairJson.putRange(json, events));
        return json.put("what", finding.what());
    }
}
