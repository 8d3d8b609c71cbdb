package org.uitto.pieces;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.store.LogLayout;
import org.uitto.pieces.PieceMessage.Ack;
import org.uitto.pieces.PieceMessage.Chunk;

/**
 * Registers the serializers of the chunking protocol, {@link PieceMessage}, and of message batches. Listed in {@code uitto.kryo.registrars}.
 */
@InternalApi
public final class PieceRegistrar implements KryoRegistrar {
    private static final int CHUNK = 117;
    private static final int ACK = 118;

    /** Called when the actor system starts. */
    public PieceRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(
                Chunk.class, CHUNK, new ChunkSerializer(registrations.actorRefs(), registrations.limits()));
        registrations.register(Ack.class, ACK, new AckSerializer());
        registrations.register(
                MessageBatch.class, MessageBatchSerializer.ID, new MessageBatchSerializer(registrations.limits()));
    }

    private static final class ChunkSerializer extends ImmutableSerializer<Chunk> {
        private final ActorRefSerializer refs;
        private final KryoLimits limits;

        ChunkSerializer(ActorRefSerializer refs, KryoLimits limits) {
            this.refs = refs;
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, Chunk chunk) {
            refs.writeRef(output, chunk.from());
            output.writeVarLong(chunk.number(), true);
            output.writeString(chunk.to());
            output.writeBoolean(chunk.isUrgent());
            output.writeVarInt(chunk.type(), true);
            output.writeVarInt(chunk.totalBytes(), true);
            output.writeVarInt(chunk.offset(), true);
            output.writeVarInt(chunk.bytes().length, true);
            output.writeBytes(chunk.bytes());
        }

        @Override
        public Chunk read(Kryo kryo, Input input, Class<? extends Chunk> type) {
            Chunk chunk = new Chunk(
                    refs.readRef(input),
                    input.readVarLong(true),
                    LogLayout.text(input),
                    input.readBoolean(),
                    input.readVarInt(true),
                    input.readVarInt(true),
                    input.readVarInt(true),
                    input.readBytes(limits.readLength(input)));
            int total = chunk.totalBytes();
            if (total < 1 || chunk.offset() < 0 || chunk.offset() > total - chunk.bytes().length) {
                throw new KryoException("Invalid chunk: " + chunk.bytes().length + " bytes at offset " + chunk.offset()
                        + " of a message of " + total + " bytes");
            }
            return chunk;
        }
    }

    private static final class AckSerializer extends ImmutableSerializer<Ack> {
        @Override
        public void write(Kryo kryo, Output output, Ack ack) {
            output.writeVarLong(ack.number(), true);
            output.writeVarInt(ack.upTo(), false);
        }

        @Override
        public Ack read(Kryo kryo, Input input, Class<? extends Ack> type) {
            return new Ack(input.readVarLong(true), input.readVarInt(false));
        }
    }
}
