package org.uitto.laboratory.workload;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;

/** A replicated actor that stores byte arrays by index, to build a state of any size. */
public final class LargeStore extends ReplicatedBehavior<LargeStore.Command, LargeStore.Kept, BlobList> {
    /** The name of the actor on every node. */
    public static final String NAME = "hoard";

    /** The commands of the actor. */
    public sealed interface Command extends KryoSerializable {}

    /** Stores {@code bytes} at index {@code shelf}, replacing the blob there. The index after the last one appends. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Keep(int shelf, byte[] bytes, ActorRef<Held> replyTo) implements Command {}

    /** The replicated event. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    @Immutable
    public record Kept(int shelf, byte[] bytes) implements KryoSerializable {}

    /** The number and total size of the stored blobs. */
    public record Held(int shelves, long bytes) implements KryoSerializable {}

    @Override
    protected BlobList emptyState() {
        return BlobList.NONE;
    }

    @Override
    protected CommandHandler<Command, Kept, BlobList> commandHandler() {
        return (state, command) -> switch (command) {
            case Keep keep -> {
                if (keep.shelf() < 0 || keep.shelf() > state.count()) {
                    throw new IllegalArgumentException(
                            "Blob index " + keep.shelf() + " is out of range: the next free index is " + state.count());
                }
                yield Effect()
                        .persist(new Kept(keep.shelf(), keep.bytes()))
                        .thenReply(keep.replyTo(), after -> new Held(after.count(), after.byteCount()));
            }
        };
    }

    @Override
    protected EventHandler<BlobList, Kept> eventHandler() {
        return (state, kept) -> state.with(kept.shelf(), kept.bytes());
    }
}
