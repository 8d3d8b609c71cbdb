package org.uitto.laboratory.workload;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity that stores the last opaque payload, to measure the bare cost of an entity of a given size. */
public final class TextEntity extends ReplicatedBehavior<TextEntity.Write, TextEntity.Written, TextEntity.Text> {
    /** The entity type. */
    public static final EntityTypeKey<Write> KEY = EntityTypeKey.create(Write.class, "TextEntity");

    /** Replaces the stored payload; the reply is the number of writes so far. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Write(byte[] payload, ActorRef<Long> replyTo) implements KryoSerializable {}

    /** The replicated event. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    @Immutable
    public record Written(byte[] payload) implements KryoSerializable {}

    /** The stored payload and the number of writes. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    @Immutable
    public record Text(long writes, byte[] payload) implements KryoSerializable {}

    @Override
    protected Text emptyState() {
        return new Text(0, new byte[0]);
    }

    @Override
    protected CommandHandler<Write, Written, Text> commandHandler() {
        return (_, write) -> Effect().persist(new Written(write.payload())).thenReply(write.replyTo(), Text::writes);
    }

    @Override
    protected EventHandler<Text, Written> eventHandler() {
        return (state, written) -> new Text(state.writes() + 1, written.payload());
    }
}
