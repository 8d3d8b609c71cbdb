package org.uitto.tools.journal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HashSet;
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
    private final JsonFactory json = new JsonFactory();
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

    void print(JournalRecord found) throws IOException {
        if (!selection.matchesId(found)) {
            found.persistenceId().ifPresent(otherIds::add);
            return;
        }
        hasMatchingId = true;
        if (!selection.matchesRange(found)) {
            return;
        }
        hasPrinted = true;
        StringWriter line = new StringWriter();
        try (JsonGenerator generator = json.createGenerator(line)) {
            generator.writeStartObject();
            generator.writeNumberField("segment", found.segment());
            generator.writeNumberField("offset", found.offset());
            generator.writeStringField("type", found.type().name().toLowerCase(Locale.ROOT));
            if (found.persistenceId().isPresent()) {
                generator.writeStringField(
                        "persistenceId", found.persistenceId().get());
            }
            if (found.type() == RecordType.EVENTS) {
                putEvents(generator, found);
            } else if (found.type() == RecordType.STATE) {
                generator.writeNumberField("highestSequenceNr", found.lastSequenceNr());
                generator.writeNumberField("deletedTo", found.deletedTo());
            }
            generator.writeEndObject();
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

    private void putEvents(JsonGenerator generator, JournalRecord found) throws IOException {
        generator.writeNumberField("firstSequenceNr", found.firstSequenceNr());
        generator.writeNumberField("lastSequenceNr", found.lastSequenceNr());
        String owner = found.persistenceId().orElse("?");
        generator.writeArrayFieldStart("events");
        EncodedEvent.readAll(owner, found.firstSequenceNr(), found.payload().duplicate(), event -> {
            try {
                if (event.sequenceNr() >= selection.from && event.sequenceNr() <= selection.to) {
                    putEvent(generator, event);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        generator.writeEndArray();
    }

    private void putEvent(JsonGenerator generator, EncodedEvent event) throws IOException {
        generator.writeStartObject();
        generator.writeNumberField("sequenceNr", event.sequenceNr());
        generator.writeNumberField("timestamp", event.timestamp());
        generator.writeNumberField("serializerId", event.payload().serializerId());
        generator.writeStringField("manifest", event.payload().manifest());
        if (!event.tags().isEmpty()) {
            generator.writeArrayFieldStart("tags");
            for (String tag : new TreeSet<>(event.tags())) {
                generator.writeString(tag);
            }
            generator.writeEndArray();
        }
        byte[] payload = event.payload().toArray();
        generator.writeNumberField("payloadBytes", payload.length);
        Optional<String> text = raftLog.of(event.payload());
        if (text.isPresent()) {
            generator.writeStringField("raftLog", text.get());
        }
        generator.writeBinaryField("payload", payload);
        generator.writeEndObject();
    }

    @Override
    public void close() {
        raftLog.close();
    }
}
