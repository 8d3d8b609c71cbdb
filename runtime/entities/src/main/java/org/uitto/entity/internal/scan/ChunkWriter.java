package org.uitto.entity.internal.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.rebuild.ExportWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.entity.internal.scan.ScanMessage.Open;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.storage.BatchIterator;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;

/** Writes the chunks of one scan from its held states. Blocks, and is used by one thread at a time. */
final class ChunkWriter {
    /** The room in a reply for an entity id and the other small components of a chunk. */
    private static final int HEADER_BYTES = 4_096;

    private final ActorSystem<?> system;
    private final KryoCodec codec;
    private final List<Selection> selections;
    private final Format format;
    private final List<HeldEntities> held;
    private final List<Iterator<Map.Entry<String, EntityRecord>>> entities = new ArrayList<>();
    private final int chunkBytes;

    private int selection;
    private @Nullable RowWriter rows;
    private @Nullable Chunk failure;

    /** The page whose bytes from {@link #offset} on have not been sent; null if there is none. */
    private @Nullable Chunk page;

    private int offset;

    /** Throws a {@link RejectionException} if this replica cannot serve a view. Does not block. */
    ChunkWriter(ActorSystem<?> system, Open<?> request, List<HeldEntities> held) {
        this.system = system;
        this.codec = KryoCodec.get(system);
        this.selections = request.selections();
        this.format = request.format();
        this.held = held;
        long replyBytes = system.settings().config().getBytes("uitto.replica.max-answer-bytes");
        this.chunkBytes = (int) Math.max(100, replyBytes - HEADER_BYTES);
        for (int i = 0; i < held.size(); i++) {
            entities.add(
                    format == Format.COLUMNS ? Collections.emptyIterator() : select(held.get(i), selections.get(i)));
        }
    }

    /** An entity with several rows of a view has the place of the first. */
    private static Iterator<Map.Entry<String, EntityRecord>> select(HeldEntities held, Selection wanted) {
        if (wanted.view().isEmpty()) {
            return held.entities(wanted.firstSlice(), wanted.afterId(), wanted.endSlice());
        }
        Iterator<ViewReply.Row> rows = held.rows(wanted.view(), ViewRequest.LATEST, wanted.range());
        Set<String> seen = new HashSet<>();
        return new BatchIterator<>() {
            @Override
            protected @Nullable List<Map.Entry<String, EntityRecord>> nextBatch() {
                if (!rows.hasNext()) {
                    return null;
                }
                String id = rows.next().entityId();
                return held.key().sliceOf(id) < wanted.endSlice() && seen.add(id)
                        ? List.of(Map.entry(id, Objects.requireNonNull(held.find(id), id)))
                        : List.of();
            }
        };
    }

    /** Returns the next chunk, and after a failure always its refusal. */
    Chunk next() {
        try {
            return failure != null ? failure : nextOfPage();
        } catch (Throwable thrown) {
            close();
            String reason = thrown instanceof RejectionException rejected
                    ? rejected.rejection().message()
                    : ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(thrown));
            failure = Chunk.of(Status.REFUSED, reason, selection);
            return failure;
        }
    }

    private Chunk nextOfPage() {
        if (page == null && selection == selections.size()) {
            return Chunk.of(Status.FOUND, "", selection);
        }
        held.subList(selection, held.size()).forEach(HeldEntities::requireHeld);
        Chunk whole = page == null ? writePage() : page;
        int from = offset;
        int until = Math.min(whole.bytes().length, from + chunkBytes);
        // The shapes may be large too, and so get a chunk of their own.
        boolean isLast = whole.shapes().isEmpty() ? until == whole.bytes().length : from == until;
        page = isLast ? null : whole;
        offset = isLast ? 0 : until;
        if (isLast && whole.end() == End.SELECTION) {
            held.get(selection++).close();
            rows = null;
        }
        return new Chunk(
                Status.FOUND,
                whole.text(),
                whole.selection(),
                Arrays.copyOfRange(whole.bytes(), from, until),
                isLast ? whole.end() : End.NOTHING,
                whole.omissionCount(),
                isLast ? whole.shapes() : List.of());
    }

    private Chunk writePage() {
        HeldEntities own = held.get(selection);
        if (rows == null && (format == Format.ROWS || format == Format.COLUMNS)) {
            rows = new RowWriter(own.stateClass());
        }
        ExportWriter lines = new ExportWriter(
                system, format == Format.EXPORT_WITH_TYPE ? own.key().name() : "");
        Iterator<Map.Entry<String, EntityRecord>> rest = entities.get(selection);
        String lastId = "";
        // Most pages then fit into one chunk.
        while (lines.text().length() < chunkBytes - chunkBytes / 8 && rest.hasNext()) {
            Map.Entry<String, EntityRecord> entity = rest.next();
            lastId = entity.getKey();
            add(lastId, entity.getValue().orFailed(lastId), lines);
        }
        End end = rest.hasNext() ? End.PAGE : End.SELECTION;
        return new Chunk(
                Status.FOUND,
                lastId,
                selection,
                lines.text().toString().getBytes(UTF_8),
                end,
                lines.omissionCount(),
                end == End.SELECTION && rows != null ? rows.shapes() : List.of());
    }

    private void add(String id, EntityRecord record, ExportWriter lines) {
        int lengthBefore = lines.text().length();
        try {
            if (record instanceof FailedEntityRecord failed) {
                lines.addError(id, failed.failure().text());
            } else if (rows == null) {
                lines.addState(id, record.sequenceNr(), record.times(), record.serialized(codec));
            } else {
                rows.add(id, codec.wake(record.serialized(codec)), lines.text());
            }
        } catch (KryoSerializationException | IllegalArgumentException e) {
            lines.text().setLength(lengthBefore);
            lines.addError(id, String.valueOf(e.getMessage()));
        }
    }

    /** Releases the states. Thread-safe. */
    void close() {
        held.forEach(HeldEntities::close);
    }
}
