package org.uitto.entity.internal.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.RowWriter;
import org.uitto.entity.internal.rebuild.ExportWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.entity.internal.scan.ScanMessage.GetRecords;
import org.uitto.entity.internal.scan.ScanMessage.ListRecords;
import org.uitto.entity.internal.scan.ScanMessage.Open;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.scan.ScanMessage.StatePage;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;

/** Writes the pages of a scan of entities. Blocks, and is used by one thread at a time. */
final class PageWriter implements ChunkWriter.Pages {
    private static final int MAX_RECORDS_PER_PAGE = 1_000;
    private static final byte[] NO_POSITION = {};

    private final ActorSystem<?> system;
    private final KryoCodec codec;
    private final Format format;
    private final List<HeldEntities> held;
    private final List<Iterator<Selected>> entities = new ArrayList<>();

    private List<String> skipped = List.of();

    /** Null except within a selection whose format has rows. */
    private @Nullable RowWriter rows;

    /** @param position that of its row in a view; empty without one */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Selected(String id, EntityRecord record, byte[] position) {}

    private PageWriter(ActorSystem<?> system, Format format, List<HeldEntities> held) {
        this.system = system;
        this.codec = KryoCodec.get(system);
        this.format = format;
        this.held = held;
    }

    /** Throws a {@link RejectionException} if this replica cannot serve a view. Does not block. */
    PageWriter(ActorSystem<?> system, Open<?> request, List<HeldEntities> held) {
        this(system, request.format(), held);
        for (int i = 0; i < held.size(); i++) {
            entities.add(
                    format == Format.COLUMNS
                            ? Collections.emptyIterator()
                            : select(held.get(i), request.selections().get(i), false));
        }
    }

    /** Creates a writer of one selection of records. */
    PageWriter(ActorSystem<?> system, ListRecords<?> request, HeldEntities held) {
        this(system, Format.RECORDS, List.of(held));
        entities.add(select(held, request.selection(), request.skipsFailed()));
    }

    /** Creates a writer of one selection of records. */
    PageWriter(ActorSystem<?> system, GetRecords<?> request, HeldEntities held) {
        this(system, Format.RECORDS, List.of(held));
        entities.add(request.ids().stream()
                .flatMap(id -> Stream.ofNullable(held.find(id)).map(record -> new Selected(id, record, NO_POSITION)))
                .iterator());
    }

    /** An entity with several rows of a view has the place of the first. */
    private Iterator<Selected> select(HeldEntities own, Selection wanted, boolean skipsFailed) {
        if (wanted.view().isEmpty()) {
            return own.entities(wanted.firstSlice(), wanted.afterId(), wanted.endSlice())
                    .map(entity -> new Selected(entity.getKey(), entity.getValue(), NO_POSITION))
                    .iterator();
        }
        return own.firstRows(new HeldViews.Query(
                        wanted.view(), wanted.version(), wanted.range(), skipsFailed ? ids -> skipped = ids : null))
                .map(row -> Map.entry(HeldEntities.idOf(row, wanted.range()), row.position()))
                .filter(row -> own.key().sliceOf(row.getKey()) < wanted.endSlice())
                .map(row -> new Selected(row.getKey(), Objects.requireNonNull(own.find(row.getKey())), row.getValue()))
                .iterator();
    }

    @Override
    public Chunk next(int selection, int lengthBytes) throws KryoSerializationException {
        Chunk page = format == Format.RECORDS ? records(selection, lengthBytes) : lines(selection, lengthBytes);
        if (page.end() == End.SELECTION) {
            held.get(selection).close();
            rows = null;
        }
        return page;
    }

    End endOf(int selection) {
        return entities.get(selection).hasNext() ? End.PAGE : End.SELECTION;
    }

    /** Returns the next records of a selection, with about {@code lengthBytes}. */
    StatePage nextRecords(int selection, int lengthBytes) throws KryoSerializationException {
        Iterator<Selected> rest = entities.get(selection);
        List<String> ids = new ArrayList<>();
        List<ViewReply.Row> values = new ArrayList<>();
        for (long size = 0; size < lengthBytes && ids.size() < MAX_RECORDS_PER_PAGE && rest.hasNext(); ) {
            Selected entity = rest.next();
            RestingValue value = held.get(selection).serializedRecord(entity.id(), entity.record());
            ids.add(entity.id());
            values.add(new ViewReply.Row(entity.position(), StoredValue.of(value)));
            size += entity.id().length() + entity.position().length + value.lengthBytes();
        }
        return new StatePage(ids, new ViewReply(1, ids.size(), values, NO_POSITION, List.of()));
    }

    /** Returns the entities whose rows are unknown, once the first page is written. */
    List<String> skipped() {
        return skipped;
    }

    private Chunk records(int selection, int lengthBytes) throws KryoSerializationException {
        StatePage page = nextRecords(selection, lengthBytes);
        return new Chunk(
                Status.FOUND,
                "",
                selection,
                StoredValue.of(codec.rest(page)).toBytes(),
                endOf(selection),
                0,
                List.of());
    }

    private Chunk lines(int selection, int lengthBytes) {
        HeldEntities own = held.get(selection);
        if (rows == null && (format == Format.ROWS || format == Format.EXACT_ROWS || format == Format.COLUMNS)) {
            rows = new RowWriter(own.type().stateClass().get(), format == Format.EXACT_ROWS);
        }
        ExportWriter lines = new ExportWriter(
                system, format == Format.EXPORT_WITH_TYPE ? own.key().name() : "");
        Iterator<Selected> rest = entities.get(selection);
        String lastId = "";
        while (lines.text().length() < lengthBytes && rest.hasNext()) {
            Selected entity = rest.next();
            lastId = entity.id();
            add(own, lastId, entity.record().orFailed(lastId), lines);
        }
        End end = endOf(selection);
        return new Chunk(
                Status.FOUND,
                lastId,
                selection,
                lines.text().toString().getBytes(UTF_8),
                end,
                lines.omissionCount(),
                end == End.SELECTION && rows != null ? rows.shapes() : List.of());
    }

    private void add(HeldEntities own, String id, EntityRecord record, ExportWriter lines) {
        int lengthBefore = lines.text().length();
        try {
            if (record instanceof FailedEntityRecord failed) {
                lines.addError(id, failed.describe(codec));
            } else if (rows == null) {
                lines.addState(id, record.sequenceNr(), record.times(), record.serialized(codec));
            } else {
                rows.add(id, own.value(id, record), lines.text());
            }
        } catch (KryoSerializationException | IllegalArgumentException e) {
            lines.text().setLength(lengthBefore);
            lines.addError(id, String.valueOf(e.getMessage()));
        }
    }
}
