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

/** Applies the uncommitted entries of a log to a version of the state, and leaves the committed state unchanged. Used once. */
final class Speculation<Event, State> {
    private final LogEventReader<Event, State> reader;
    private final boolean onlyDecodes;
    private State state;
    private Lineage lineage;
    private PerTermEventSchemas schemas;
    private long timeMillis;
    private long index;

    /** @param onlyDecodes whether the events are only deserialized, and kept by {@code reader} */
    Speculation(
            LogEventReader<Event, State> reader,
            SpeculativeState<State> committed,
            PerTermEventSchemas schemas,
            boolean onlyDecodes) {
        this.reader = reader;
        this.state = committed.state();
        this.lineage = committed.lineage();
        this.timeMillis = committed.timeMillis();
        this.schemas = schemas;
        this.onlyDecodes = onlyDecodes;
    }

    SpeculativeState<State> run(List<EntryBatch> batches) throws CodecException {
        for (EntryBatch batch : batches) {
            index = batch.firstIndex() - 1;
            schemas = schemas.at(batch.term());
            batch.payloads().forEach(this::apply);
        }
        return new SpeculativeState<>(state, timeMillis, lineage);
    }

    private void apply(EntryKind kind, byte[] array, int offset, int length) throws CodecException {
        index++;
        switch (kind) {
            case EVENTS -> {
                CommandEntry command = reader.open(array, offset, length);
                schemas = schemas.and(command.schemasAfterReply(reader.codec));
                timeMillis = Math.max(timeMillis, command.timeMillis());
                while (reader.hasNext()) {
                    if (onlyDecodes) {
                        reader.decodeAhead(schemas, index);
                    } else {
                        state = reader.after(state, reader.next(schemas, index));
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
