package org.uitto.pieces;

import static org.uitto.format.internal.WireFormat.BOOLEAN;
import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.VAR_INT;
import static org.uitto.format.internal.WireFormat.VAR_LONG;
import static org.uitto.format.internal.WireFormat.fields;

import com.esotericsoftware.kryo.KryoException;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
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
        WireFormat<?> ref = WireFormat.ref(registrations.actorRefs());
        WireFormat<byte[]> bytes = WireFormat.bytes(registrations.limits());
        WireFormat<Chunk> chunk = fields(Chunk.class, ref, VAR_LONG, TEXT, BOOLEAN, VAR_INT, VAR_INT, VAR_INT, bytes);
        WireFormat<Integer> signedInt =
                WireFormat.of((output, value) -> output.writeVarInt(value, false), input -> input.readVarInt(false));
        registrations.register(Chunk.class, CHUNK, chunk.as(PieceRegistrar::validated, sent -> sent));
        registrations.register(Ack.class, ACK, fields(Ack.class, VAR_LONG, signedInt));
    }

    private static Chunk validated(Chunk chunk) {
        int total = chunk.totalBytes();
        if (total < 1 || chunk.offset() < 0 || chunk.offset() > total - chunk.bytes().length) {
            throw new KryoException("Invalid chunk: " + chunk.bytes().length + " bytes at offset " + chunk.offset()
                    + " of a message of " + total + " bytes");
        }
        return chunk;
    }
}
