package org.uitto.entity.internal.scan;

import java.util.Arrays;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** Divides the pages that are computed from held states into chunks. Used by one thread at a time. */
final class ChunkWriter {
    /** The room in a reply for an entity id and the other small components of a chunk. */
    private static final int HEADER_BYTES = 4_096;

    /** The source of the pages. It may block, and throw a {@link RejectionException}. */
    interface Pages {
        /** Returns the next page of a selection, as one chunk of any size. It should have about {@code lengthBytes}. */
        Chunk next(int selection, int lengthBytes) throws KryoSerializationException;
    }

    private final Pages pages;
    private final int selectionCount;
    private final List<HeldEntities> held;
    private final int chunkBytes;

    private int selection;
    private @Nullable Chunk failure;

    /** The page whose bytes from {@link #offset} on have not been sent; null if there is none. */
    private @Nullable Chunk page;

    private int offset;

    ChunkWriter(ActorSystem<?> system, List<HeldEntities> held, int selectionCount, Pages pages) {
        this.pages = pages;
        this.selectionCount = selectionCount;
        this.held = held;
        long replyBytes = system.settings().config().getBytes("uitto.replica.max-answer-bytes");
        this.chunkBytes = (int) Math.max(100, replyBytes - HEADER_BYTES);
    }

    /** Returns the next chunk, and after a failure always its refusal. Blocks. */
    Chunk next() {
        try {
            return failure != null ? failure : nextOfPage();
        } catch (RejectionException e) {
            boolean isTemporary = e.rejection().code() == ErrorCode.READ_DELAYED;
            return fail(
                    isTemporary ? Status.UNAVAILABLE : Status.REFUSED,
                    e.rejection().message());
        } catch (Throwable thrown) {
            return fail(
                    Status.REFUSED, ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(thrown)));
        }
    }

    private Chunk fail(Status status, String reason) {
        close();
        failure = Chunk.of(status, reason, selection);
        return failure;
    }

    private Chunk nextOfPage() throws KryoSerializationException {
        if (selection == selectionCount) {
            return Chunk.of(Status.FOUND, "", selection);
        }
        Chunk whole = page == null ? pages.next(selection, chunkBytes - chunkBytes / 8) : page; // Most then fit.
        int from = offset;
        int until = Math.min(whole.bytes().length, from + chunkBytes);
        // The shapes may be large too, and so get a chunk of their own.
        boolean isLast = whole.shapes().isEmpty() ? until == whole.bytes().length : from == until;
        page = isLast ? null : whole;
        offset = isLast ? 0 : until;
        selection += isLast && whole.end() == End.SELECTION ? 1 : 0;
        return new Chunk(
                Status.FOUND,
                whole.text(),
                whole.selection(),
                Arrays.copyOfRange(whole.bytes(), from, until),
                isLast ? whole.end() : End.NOTHING,
                whole.omissionCount(),
                isLast ? whole.shapes() : List.of());
    }

    /** Keeps the states from being released as idle. Thread-safe. */
    void onRequest() {
        held.forEach(entities -> entities.isInUse = true);
    }

    /** See {@link HeldEntities#isCrowded}. Thread-safe. */
    boolean isCrowded() {
        return held.stream().anyMatch(HeldEntities::isCrowded);
    }

    /** Releases the states. Thread-safe. */
    void close() {
        held.forEach(HeldEntities::close);
    }
}
