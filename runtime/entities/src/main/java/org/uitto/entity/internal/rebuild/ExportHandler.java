package org.uitto.entity.internal.rebuild;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.RebuildCommand.Chunk;
import org.uitto.entity.internal.rebuild.RebuildCommand.EventRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Export;
import org.uitto.entity.internal.rebuild.RebuildCommand.Reply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rows;
import org.uitto.entity.internal.rebuild.RebuildCommand.States;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Serves the pages of exports on a leader. The replica's thread only takes the serialized states, and another thread writes the JSON. A page is kept
 * until its last chunk is requested, so that a state of any size needs no large message. Called by the replica's thread.
 */
final class ExportHandler {
    /** A page ends with the state that reaches this serialized size. */
    private static final int PAGE_BYTES = 128 * 1024;

    /** The room in a reply for the fields of a chunk other than its text. */
    private static final int CHUNK_HEADER_BYTES = 1_024;

    /** The interval without a request after which the reader of a page counts as gone. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

    private static final class Page {
        final CompletableFuture<Chunk> whole;
        volatile boolean isInUse;

        Page(CompletionStage<Chunk> whole) {
            this.whole =
                    whole.exceptionally(failure -> Chunk.of(Reply.of(failure))).toCompletableFuture();
        }
    }

    private final EntityTypeKey<?> key;
    private final StateMachineContext context;
    private final EntityHistory history;
    private final EntityAddressing addressing;
    private final EntityNode node;
    private final int chunkChars;
    private final Map<Long, Page> pagesByReader = new ConcurrentHashMap<>();

    ExportHandler(
            EntityTypeKey<?> key, StateMachineContext context, EntityHistory history, EntityAddressing addressing) {
        this.key = key;
        this.context = context;
        this.history = history;
        this.addressing = addressing;
        this.node = history.router.node();
        long replyBytes = context.system().settings().config().getBytes("uitto.replica.max-answer-bytes");
        this.chunkChars =
                (int) Math.max(100, (replyBytes - CHUNK_HEADER_BYTES) / 3); // A character takes up to 3 bytes.
    }

    Chunk handle(Export<?> request, EntityTable entities) {
        if (!OperatorAccess.get(context.system()).accepts(request.token())) {
            return Chunk.of(
                    Reply.of(Status.LOGIN_REQUIRED, context.system().address().toString()));
        }
        Page page = pagesByReader.get(request.readerId());
        if (page == null) {
            ExportWriter writer = new ExportWriter(
                    context.system(), Platform.of(context.system()).randomLong());
            page = new Page(
                    request.selection() instanceof States states
                            ? states(states, entities, writer)
                            : request.selection() instanceof Rows rows
                                    ? CompletableFuture.supplyAsync(() -> writer.toPage(rows), history.executor())
                                    : events((EventRange) request.selection(), entities, writer));
            pagesByReader.put(request.readerId(), page);
            expireLater(request.readerId());
        }
        page.isInUse = true;
        if (!page.whole.isDone()) {
            return Chunk.of(Reply.of(Status.PENDING, ""));
        }
        Chunk whole = page.whole.join();
        if (whole.length() - request.offset() <= chunkChars) {
            pagesByReader.remove(request.readerId());
        }
        int from = Math.min(request.offset(), whole.length()); // The offset may be that of another leader's page.
        return whole.status() != Status.FOUND
                ? whole
                : whole.withText(whole.text().substring(from, Math.min(whole.length(), from + chunkChars)));
    }

    private void expireLater(long readerId) {
        node.schedule(ABANDONED_AFTER, () -> {
            Page page = pagesByReader.get(readerId);
            if (page != null && page.isInUse) {
                page.isInUse = false;
                expireLater(readerId);
            } else {
                pagesByReader.remove(readerId);
            }
        });
    }

    /** Refuses the request if a split has moved its first entity, and otherwise stops before those of another group. */
    private CompletionStage<Chunk> states(States states, EntityTable entities, ExportWriter writer) {
        List<Consumer<ExportWriter>> lines = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (String id : states.entityIds()) {
            if (count > 0 && (bytes >= PAGE_BYTES || !entities.rangeOrAll().contains(key.sliceOf(id)))) {
                break;
            }
            count++;
            EntityRecord record = entities.findOwned(key, id);
            if (record != null) {
                bytes += take(id, record.orFailed(id), lines);
            }
        }
        int next = count;
        return CompletableFuture.supplyAsync(
                () -> {
                    lines.forEach(line -> line.accept(writer));
                    return writer.toPage(next);
                },
                history.executor());
    }

    /** Adds the line of an entity, and returns the size of its state. A state may be mutable, so the other thread gets only its bytes. */
    private int take(String id, EntityRecord record, List<Consumer<ExportWriter>> lines) {
        if (record instanceof FailedEntityRecord failed) {
            lines.add(writer -> writer.addError(id, failed.describe(KryoCodec.get(context.system()))));
            return 0;
        }
        try {
            Object form = record.form();
            RestingValue state = form instanceof RestingValue serialized
                    ? serialized
                    : KryoCodec.get(context.system()).rest(form);
            lines.add(writer -> writer.addState(id, record.sequenceNr(), record.times(), state));
            return state.lengthBytes();
        } catch (KryoSerializationException e) {
            lines.add(writer -> writer.addError(id, String.valueOf(e.getMessage())));
            return 0;
        }
    }

    private CompletionStage<Chunk> events(EventRange range, EntityTable entities, ExportWriter writer) {
        String group = entities.rangeOrAll().groupOf(key);
        return CompletableFuture.completedFuture(group)
                .thenApplyAsync(node::eventPages, history.executor())
                .thenCompose(pages -> {
                    pages.expectCommitted();
                    return pages.from(range.firstIndex());
                })
                .thenApplyAsync(
                        page -> {
                            writer.addEvents(group, range, page, addressing);
                            return writer.toPage(Math.min(page.lastIndex(), range.lastIndex()) + 1);
                        },
                        history.executor());
    }
}
