package org.uitto.laboratory.simulate.program;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.entity.EntityEvent;
import org.uitto.laboratory.simulate.program.Values.View;

/** Compares the exports of a settled run with its events and states, which the model has accepted. */
final class ExportChecker {
    private static final Pattern LINE = Pattern.compile(
            "\\{\"id\":\"([^\"]*)\"(?:,\"kind\":\"(\\w+)\",\"time\":\"[^\"]*\")?(?:,\"sequence_nr\":(\\d+))?");

    /** @param kind empty for a state */
    private record Line(String id, String kind, long sequenceNr) {
        static Line parse(String json) {
            Matcher line = LINE.matcher(json);
            HistoryChecker.require(line.lookingAt() && !json.contains("\"error\":"), "An export is incomplete", json);
            return new Line(
                    line.group(1),
                    line.group(2) == null ? "" : line.group(2),
                    line.group(3) == null ? 0 : Long.parseLong(line.group(3)));
        }

        static Line of(EntityEvent event) {
            return event instanceof EntityEvent.Happened happened
                    ? new Line(event.entityId(), "event", happened.sequenceNr())
                    : new Line(event.entityId(), "deleted", 0);
        }
    }

    private ExportChecker() {}

    static void checkEvents(List<String> exported, List<EntityEvent> events) {
        List<Line> actual = exported.stream()
                .map(Line::parse)
                .filter(line -> line.kind().equals("event") || line.kind().equals("deleted"))
                .sorted(Comparator.comparing(Line::id))
                .toList();
        List<Line> expected = events.stream()
                .map(Line::of)
                .sorted(Comparator.comparing(Line::id))
                .toList();
        HistoryChecker.require(
                actual.equals(expected), "The exported events differ", actual + " instead of " + expected);
    }

    /** A scan of held states has the lines of the export that reads each page from the leader. */
    static void checkScan(List<String> scanned, List<String> exported) {
        HistoryChecker.require(scanned.equals(exported), "A scan differs", scanned + " instead of " + exported);
    }

    /** An entity that does not exist replies with the empty state. */
    static void checkStates(List<String> exported, Map<String, View> states, int count) {
        List<String> ids = exported.stream().map(json -> Line.parse(json).id()).toList();
        boolean hasAll = states.entrySet().stream()
                .allMatch(state -> state.getValue().sum() == 0 || ids.contains(state.getKey()));
        HistoryChecker.require(
                hasAll && ids.size() == count && ids.stream().distinct().count() == count,
                "The exported states differ",
                ids + " instead of " + count + " of " + states);
    }
}
