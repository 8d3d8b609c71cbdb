package org.uitto.entity.internal.split;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.storage.CopyState;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.MovePage;
import org.uitto.entity.internal.storage.MovePageReader;
import org.uitto.entity.internal.storage.MoveSizer;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.kryo.KryoCodec;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.release.ReleaseId;

/** Handles the commands and the event of a move's copy in one group; see {@code docs/internals/mechanisms/splitting.md#moving-a-type}. */
public final class MoveHandler {

    private final EntityTypeKey<?> key;
    private final StateMachineContext context;
    private final KryoCodec codec;
    private final @Nullable EntityNode node;
    private final BiFunction<EntityTable, EntityEvent, EntityTable> eventHandler;

    /** The latest measurement of the size, which may be in progress. */
    private @Nullable CompletionStage<MoveCommand.Size> size;

    /** Until when requests get {@link #size}: after its end for as long as it took, because they may time out before. */
    private volatile long sizeExpiryNanos;

    private volatile boolean isSizeKnown;

    /** The position after the last page that this replica has added. */
    private byte[] copiedUntil = {};

    /** @param node null in a test kit */
    public MoveHandler(
            EntityTypeKey<?> key,
            StateMachineContext context,
            @Nullable EntityNode node,
            BiFunction<EntityTable, EntityEvent, EntityTable> eventHandler) {
        this.key = key;
        this.context = context;
        this.node = node;
        this.codec = KryoCodec.get(context.system());
        this.eventHandler = eventHandler;
    }

    /** Refuses a request that a group would answer wrongly, because it lacks the entities. A request for slices is also refused by their range. */
    public void requireInService(EntityTable entities, Object command) {
        if (entities.isFilling()
                && !(command instanceof MoveCommand.GetProgress || command instanceof MoveCommand.WriteChunk)) {
            throw new RejectionException(new Rejection(
                    ErrorCode.PART_STARTING,
                    "The request had no effect. " + entities.rangeOrAll().groupOf(key)
                            + " does not have all entities of its move on this node. If that lasts, see \"uitto move "
                            + key.name() + "\"."));
        } else if (entities.rangeOrAll().isEmpty()
                && (command instanceof MoveCommand.Measure
                        || (command instanceof UniqueCommand && !(command instanceof UniqueCommand.Task)))) {
            throw entities.rangeOrAll().moved(key);
        }
    }

    public Decision<EntityEvent, EntityTable> onGetProgress(EntityTable entities, MoveCommand.GetProgress<?> query) {
        return reply(entities, query.replyTo(), progressOf(entities));
    }

    private MoveCommand.Progress progressOf(EntityTable entities) {
        CopyState copy = entities.splitState().copy();
        if (copy == null) {
            throw new RejectionException(Rejection.of("No move has created "
                    + entities.rangeOrAll().groupOf(key) + ". Restore all groups of the entity type from one backup."));
        }
        return new MoveCommand.Progress(
                copy.moveId(),
                copy.position().toArray(),
                copy.checksum(),
                copy.partial().length(),
                copy.isComplete(),
                entities.count());
    }

    public Decision<EntityEvent, EntityTable> onMeasure(
            EntityTable entities, MoveCommand.Measure<?> query, ViewFunctions views) {
        Platform platform = Platform.of(context.system());
        long startNanos = platform.nanoTime();
        if (size == null || (isSizeKnown && startNanos - sizeExpiryNanos >= 0)) {
            isSizeKnown = false;
            // The first use of the release reads the class path, so it needs the blocking dispatcher too.
            Executor blocking = context.system().dispatchers().lookup(DispatcherSelector.blocking());
            size = MoveSizer.measure(entities, views, blocking)
                    .thenApplyAsync(
                            bytes -> new MoveCommand.Size(entities.count(), bytes, ReleaseId.of(context.system())),
                            blocking)
                    .whenComplete((_, _) -> {
                        sizeExpiryNanos = 2 * platform.nanoTime() - startNanos;
                        isSizeKnown = true;
                    });
        }
        return reply(entities, query.replyTo(), new DeferredReply(size));
    }

    public Decision<EntityEvent, EntityTable> onSendChunk(
            EntityTable entities, MoveCommand.SendChunk<?> query, List<Integer> restoreIds) {
        EntityTable handover = entities.splitState().handover();
        String group = entities.rangeOrAll().groupOf(key);
        if (handover == null || handover.rangeOrAll().number() != query.group()) {
            throw new RejectionException(
                    Rejection.of(group + " has no entities for " + GroupLayout.nameOf(key, query.group())));
        } else if (!context.isStateTrusted().getAsBoolean()) {
            throw new RejectionException(new Rejection(
                    ErrorCode.PART_UNAVAILABLE,
                    "The state of " + group
                            + " has diverged on this node, or its release skips stored data. See \"uitto status\"."));
        }
        int maxBytes = (int) Math.min(Integer.MAX_VALUE, KeyTask.maxChangeBytes(context));
        return reply(
                entities,
                query.replyTo(),
                new DeferredReply(MovePageReader.read(
                                entities, handover, query.after().position(), codec)
                        .thenApply(page -> chunkOf(page.toBytes(), query.after(), maxBytes, restoreIds))
                        .thenCompose(chunk -> Objects.requireNonNull(node)
                                .<MoveCommand.Progress>ask(
                                        GroupLayout.nameOf(key, query.group()),
                                        replyTo -> new MoveCommand.WriteChunk<>(query.moveId(), chunk, replyTo),
                                        MoveSteps.TIMEOUT))
                        .<Object>thenApply(progress -> progress)
                        .exceptionally(failure -> Rejection.of(
                                String.valueOf(StageFailures.causeOf(failure).getMessage())))));
    }

    private static MoveCommand.Chunk chunkOf(
            byte[] page, MoveCommand.Progress after, int maxBytes, List<Integer> restoreIds) {
        long checksum = UUID.nameUUIDFromBytes(page).getLeastSignificantBits();
        int offset = checksum == after.checksum() ? after.partialBytes() : 0;
        int end = offset + Math.min(maxBytes, page.length - offset);
        return new MoveCommand.Chunk(
                after.position(),
                checksum,
                offset,
                Arrays.copyOfRange(page, offset, end),
                end == page.length,
                restoreIds);
    }

    /** Event pages end at the first change of rows, so an empty one keeps the chunk out of streams and histories, where no erasure would find its entities. */
    @SuppressWarnings("unchecked") // The layer above takes the change of rows.
    public Decision<EntityEvent, EntityTable> onWriteChunk(EntityTable entities, MoveCommand.WriteChunk<?> write) {
        MoveCommand.Progress before = progressOf(entities);
        MoveCommand.Chunk chunk = write.chunk();
        boolean isNext = !before.isComplete()
                && (before.moveId() == 0 || before.moveId() == write.moveId())
                && Arrays.equals(before.position(), chunk.position())
                && (chunk.offset() == 0
                        || (chunk.checksum() == before.checksum() && chunk.offset() == before.partialBytes()));
        if (!isNext) {
            return reply(entities, write.replyTo(), before);
        }
        EntityEvent copied = new EntityEvent.ChunkCopied(write.moveId(), chunk);
        EntityTable after = eventHandler.apply(entities, copied);
        List<?> events = List.of(new RowsChanged(List.of()), copied);
        return reply(after, write.replyTo(), progressOf(after))
                .withEvents((List<EntityEvent>) events, after)
                .withGrowth(() -> context.hasMemoryReserve().getAsBoolean() ? -1 : 1);
    }

    /** Counts a page against the memory that this node has reserved for the move. */
    public void onCopied(long moveId, MovePage page) {
        if (!Arrays.equals(copiedUntil, page.next())) {
            copiedUntil = page.next();
            HeapMonitor.get(context.system()).useReserved(moveId, page.sizeBytes());
        }
    }

    private static Decision<EntityEvent, EntityTable> reply(EntityTable entities, ActorRef<?> replyTo, Object message) {
        return Decision.of(entities, List.of(new Step.Reply(replyTo.unsafeUpcast(), message)));
    }

    /** Applies a chunk. {@code addPage} returns the table with a page that is complete. */
    public static EntityTable apply(
            EntityTable entities, EntityEvent.ChunkCopied event, Function<MovePage, EntityTable> addPage) {
        SplitState state = entities.splitState();
        CopyState before = Objects.requireNonNull(state.copy());
        MoveCommand.Chunk chunk = (MoveCommand.Chunk) event.chunk();
        ByteString bytes = before.partial().take(chunk.offset()).concat(ByteString.fromArrayUnsafe(chunk.bytes()));
        if (!chunk.endsPage()) {
            return entities.withSplitState(state.withCopy(
                    new CopyState(event.moveId(), before.position(), chunk.checksum(), bytes, false, List.of())));
        }
        MovePage page = MovePage.ofBytes(bytes.toArray());
        return addPage.apply(page)
                .withSplitState(state.withCopy(new CopyState(
                        event.moveId(),
                        ByteString.fromArrayUnsafe(page.next()),
                        0,
                        ByteString.emptyByteString(),
                        page.isLast(),
                        chunk.restoreIds())));
    }
}
