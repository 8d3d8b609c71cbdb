package org.uitto.entity.internal.scan;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.CountRows;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.GetRecords;
import org.uitto.entity.internal.scan.ScanMessage.HeldRead;
import org.uitto.entity.internal.scan.ScanMessage.ListRecords;
import org.uitto.entity.internal.scan.ScanMessage.Listed;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.scan.ScanMessage.StatePage;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Serves a {@link HeldRead}. A short list is complete with the reply, and only a longer one keeps its state.
 *
 * <p>The request needs no operator's login, so it serves only records.
 */
public final class HeldReadHandler {
    /** The heap store writes the first page on the replica's thread. */
    private static final int FIRST_PAGE_BYTES = 128 << 10;

    private static final int COUNTED_ROWS_PER_PAGE = 100_000;

    private final StateMachineContext context;
    private final HeldEntities held;

    private HeldReadHandler(StateMachineContext context, HeldEntities held) {
        this.context = context;
        this.held = held;
    }

    /** Called on the replica's thread. */
    public static DeferredReply serve(
            StateMachineContext context, HoldRegistry holds, EntityTable committed, HeldRead<?> request) {
        Executor executor = committed.isOnDisk()
                ? Objects.requireNonNull(context.storage()).stores().provider().readExecutor()
                : Runnable::run;
        HeldReadHandler handler = new HeldReadHandler(context, holds.borrow(committed));
        return new DeferredReply(CompletableFuture.supplyAsync(() -> handler.replyTo(request), executor), true);
    }

    private Object replyTo(HeldRead<?> request) {
        try {
            return switch (request) {
                case GetRecords<?> get -> list(new PageWriter(context.system(), get, held));
                case ListRecords<?> list -> list(new PageWriter(context.system(), list, held));
                case CountRows<?> count -> count(count.selection(), count.skipsFailed());
            };
        } catch (RejectionException e) {
            held.close();
            return e.rejection();
        } catch (Throwable thrown) {
            held.close();
            return Rejection.of("The read of " + held.key().name() + " has failed: "
                    + ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(thrown)));
        }
    }

    private Listed list(PageWriter pages) throws KryoSerializationException {
        StatePage page = pages.nextRecords(0, FIRST_PAGE_BYTES);
        StatePage first = new StatePage(page.ids(), page.values().withSkipped(pages.skipped()));
        if (pages.endOf(0) == End.PAGE) {
            return new Listed(first, Optional.of(scan(pages)));
        }
        held.close();
        return new Listed(first, Optional.empty());
    }

    /** The caller knows the skipped entities from its earlier requests. */
    private Opened count(Selection wanted, boolean skipsFailed) {
        Iterator<ViewReply.Row> rows = held.rows(new HeldViews.Query(
                        wanted.view(), wanted.version(), wanted.range(), skipsFailed ? _ -> {} : null))
                .filter(row -> held.key().sliceOf(HeldEntities.idOf(row, wanted.range())) < wanted.endSlice())
                .iterator();
        var _ = rows.hasNext(); // A failed entity must refuse the request, so that another replica gets it.
        return scan((_, _) -> {
            int count = 0;
            for (; count < COUNTED_ROWS_PER_PAGE && rows.hasNext(); count++) {
                rows.next();
            }
            byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
            return new Chunk(Status.FOUND, "", 0, bytes, rows.hasNext() ? End.PAGE : End.SELECTION, 0, List.of());
        });
    }

    private Opened scan(ChunkWriter.Pages pages) {
        held.keep();
        return Scanner.start(held.type().node(), new ChunkWriter(context.system(), List.of(held), 1, pages), 0);
    }
}
