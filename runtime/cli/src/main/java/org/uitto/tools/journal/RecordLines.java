package org.uitto.tools.journal;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.RecordType;
import org.uitto.text.internal.NameSuggester;
import org.uitto.tools.terminal.LinePrinter;

/** Prints journal records, each as one line of JSON. */
final class RecordLines implements AutoCloseable {

    private final RaftLogText raftLog = new RaftLogText();
    private final PrintWriter out;
    private final Selection selection;
    private final Set<String> otherIds = new HashSet<>();
    private boolean hasMatchingId;
    private boolean hasPrinted;

    /** The filter for records: a persistence id and an inclusive range of sequence numbers. */
    record Selection(Optional<String> persistenceId, long from, long to) {
        private boolean matchesId(JournalRecord found) {
            return persistenceId.isEmpty() || persistenceId.equals(found.persistenceId());
        }

        private boolean isBounded() {
            return from > 1 || to < Long.MAX_VALUE;
        }

        private boolean matchesRange(JournalRecord found) {
            return !isBounded()
                    || (found.type() == RecordType.EVENTS
                            && found.firstSequenceNr() <= to
                            && found.lastSequenceNr() >= from);
        }
    }

    RecordLines(PrintWriter out, Selection selection) {
        this.out = out;
        this.selection = selection;
    }

    void print(JournalRecord found) {
        if (!selection.matchesId(found)) {
            found.persistenceId().ifPresent(otherIds::add);
            return;
        }
        hasMatchingId = true;
        if (!selection.matchesRange(found)) {
            return;
        }
        hasPrinted = true;
        ObjectNode line = jsonObject()
                .put("segment", found.segment())
                .put("offset", found.offset())
                .put("type", found.type().name().toLowerCase(Locale.ROOT));
        found.persistenceId().ifPresent(id -> line.put("persistenceId", id));
        if (found.type() == RecordType.EVENTS) {
            line.put("firstSequenceNr", found.firstSequenceNr())
                    .put("lastSequenceNr", found.lastSequenceNr())
                    .putPOJO("events", events(found));
        } else if (found.type() == RecordType.STATE) {
            line.put("highestSequenceNr", found.lastSequenceNr()).put("deletedTo", found.deletedTo());
        }
        out.println(line);
        LinePrinter.checkOpen(out);
    }

    /** Returns why the filter matched nothing; empty if something was printed or there is no filter. */
    Optional<String> noMatchMessage() {
        if (hasPrinted || (selection.persistenceId.isEmpty() && !selection.isBounded())) {
            return Optional.empty();
        }
        String ofId = selection
                .persistenceId
                .map(id -> " of persistence id \"" + id + "\"")
                .orElse("");
        return Optional.of(
                hasMatchingId
                        ? "The journal has records" + ofId + ", but no event from " + selection.from + " to "
                                + selection.to + "."
                        : "The journal has no record" + ofId + "."
                                + selection
                                        .persistenceId
                                        .map(id -> NameSuggester.didYouMean(id, otherIds))
                                        .orElse(""));
    }

    private List<ObjectNode> events(JournalRecord found) {
        List<ObjectNode> events = new ArrayList<>();
        String owner = found.persistenceId().orElse("?");
        EncodedEvent.readAll(owner, found.firstSequenceNr(), found.payload().duplicate(), event -> {
            if (event.sequenceNr() >= selection.from && event.sequenceNr() <= selection.to) {
                events.add(event(event));
            }
        });
        return events;
    }

    private ObjectNode event(EncodedEvent event) {
        ObjectNode json = jsonObject()
                .put("sequenceNr", event.sequenceNr())
                .put("timestamp", event.timestamp())
                .put("serializerId", event.payload().serializerId())
                .put("manifest", event.payload().manifest());
        if (!event.tags().isEmpty()) {
            json.putPOJO("tags", new TreeSet<>(event.tags()));
        }
        byte[] payload = event.payload().toArray();
        json.put("payloadBytes", payload.length);
        raftLog.of(event.payload()).ifPresent(text -> json.put("raftLog", text));
        return json.put("payload", Base64.getEncoder().encodeToString(payload));
    }

    @Override
    public void close() {
        raftLog.close();
    }
}
