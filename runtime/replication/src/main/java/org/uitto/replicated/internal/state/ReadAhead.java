package org.uitto.replicated.internal.state;

import java.util.List;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.SpeculativeState;

/** Reads entries that are not applied yet, without calling a handler. Used once. */
final class ReadAhead<Event, State> {
    private final LogEventReader<Event, State> reader;
    private final boolean keepsEvents;
    private final State state;
    private Lineage lineage;
    private PerTermEventSchemas schemas;
    private long timeMillis;
    private long index;

    /** @param keepsEvents whether {@code reader} keeps the events until they are applied */
    ReadAhead(
            LogEventReader<Event, State> reader,
            SpeculativeState<State> committed,
            PerTermEventSchemas schemas,
            boolean keepsEvents) {
        this.reader = reader;
        this.state = committed.state();
        this.lineage = committed.lineage();
        this.timeMillis = committed.timeMillis();
        this.schemas = schemas;
        this.keepsEvents = keepsEvents;
    }

    SpeculativeState<State> run(List<EntryBatch> batches) throws CodecException {
        for (EntryBatch batch : batches) {
            index = batch.firstIndex() - 1;
            schemas = schemas.at(batch.term());
            batch.payloads().forEach(this::read);
        }
        return new SpeculativeState<>(state, timeMillis, lineage);
    }

    private void read(EntryKind kind, byte[] array, int offset, int length) throws CodecException {
        index++;
        switch (kind) {
            case EVENTS -> {
                CommandEntry command = reader.open(array, offset, length);
                schemas = schemas.and(command.schemasAfterReply(reader.codec));
                timeMillis = Math.max(timeMillis, command.timeMillis());
                while (reader.hasNext()) {
                    if (keepsEvents) {
                        reader.decodeAhead(schemas, index);
                    } else {
                        reader.next(schemas, index);
                    }
                }
            }
            case SESSION_OPENED ->
                timeMillis = Math.max(
                        timeMillis, SessionEntry.read(array, offset, length).timeMillis());
            case NO_OP -> {
                reader.codec.restoreVersions(LogEventReader.metadata(array, offset, length), false);
                schemas = schemas.and(reader.schemasIn(array, offset, length));
                lineage = LogEventReader.lineageAfter(lineage, schemas.term(), index, array, offset, length);
            }
            case CONFIGURATION -> {}
        }
    }
}
