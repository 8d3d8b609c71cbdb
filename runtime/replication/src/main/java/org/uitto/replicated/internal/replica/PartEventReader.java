package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;

/** Reads the applied events of some parts of a shared log from the log again, without deserializing them. Used once. */
final class PartEventReader {
    private static final int PAGE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ReplicaContext<?, ?, ?> replica;
    private final Set<String> parts;
    private final BiConsumer<String, UnreadEvent> receiver;
    private final Map<Long, ClassShapes> schemasByTerm;
    private final long lastIndex;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** That of the entry that was read last. */
    private long index;

    PartEventReader(ReplicaContext<?, ?, ?> replica, Set<String> parts, BiConsumer<String, UnreadEvent> receiver) {
        this.replica = replica;
        this.parts = parts;
        this.receiver = receiver;
        this.schemasByTerm = replica.applied.schemasByTerm();
        this.lastIndex = replica.applied.index();
    }

    /** Fails with an {@link UncheckedIOException} if the log does not return all entries. */
    CompletionStage<Void> readAfter(long snapshotIndex) {
        index = snapshotIndex;
        requestNext();
        return done;
    }

    private void requestNext() {
        if (index >= lastIndex) {
            done.complete(null);
            return;
        }
        CompletionStageConverter.direct(AskPattern.<RaftInput, Entries>ask(
                        replica.raft,
                        replyTo -> new GetEntries(index + 1, lastIndex, PAGE_BYTES, replyTo),
                        TIMEOUT,
                        replica.actor.getSystem().scheduler()))
                .whenCompleteAsync((entries, _) -> onEntries(entries), replica::execute);
    }

    private void onEntries(@Nullable Entries entries) {
        if (entries == null
                || entries.firstIndex() != index + 1
                || entries.batches().isEmpty()) {
            done.completeExceptionally(
                    new UncheckedIOException(new IOException("The log has not returned entry " + (index + 1))));
            return;
        }
        try {
            for (EntryBatch batch : entries.batches()) {
                ClassShapes schemas = schemasByTerm.getOrDefault(batch.term(), ClassShapes.NONE);
                batch.payloads().forEach((kind, array, offset, length) -> {
                    index++;
                    if (kind == EntryKind.EVENTS && index <= lastIndex) {
                        read(new Input(array, offset, length), schemas);
                    }
                });
            }
            requestNext();
        } catch (CodecException e) {
            done.completeExceptionally(e);
        }
    }

    private void read(Input entry, ClassShapes schemas) throws CodecException {
        CommandEntry.read(entry);
        while (!entry.end()) {
            PartFrame frame = PartFrame.isNext(entry) ? PartFrame.enter(entry) : null;
            if (frame != null && parts.contains(frame.part())) {
                receiver.accept(
                        frame.part(),
                        new UnreadEvent(entry.readBytes(frame.end() - frame.start()), schemas, index, null));
            } else {
                entry.setPosition(frame == null ? replica.codec.positionAfter(entry, 1) : frame.end());
            }
        }
    }
}
