package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Output;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.internal.CanonicalForm;

/**
 * An output that checksums and discards the written bytes, so that it works for a state of any size. Not thread-safe.
 */
public final class ChecksumOutput extends Output {
    private static final int BUFFER_BYTES = 64 << 10;

    private final CRC32C checksum = new CRC32C();

    ChecksumOutput() {
        super(BUFFER_BYTES, -1);
    }

    /**
     * Returns the checksum of {@code head} followed by {@code state}, serialized by {@code system}.
     *
     * @throws KryoSerializationException if the state cannot be serialized
     */
    public static String of(ActorSystem<?> system, byte[] head, Object state) throws KryoSerializationException {
        Serializer serializer = SerializerChoice.serializerFor(system, state);
        ChecksumOutput output = new ChecksumOutput();
        output.writeBytes(head);
        if (serializer instanceof KryoSerializer) {
            return CanonicalForm.of(() -> {
                KryoCodec.get(system).write(state, output);
                return output.checksum();
            });
        }
        output.writeBytes(SerializerChoice.canonicalBytes(KryoCodec.get(system).bindings(), serializer, state));
        return output.checksum();
    }

    /**
     * Returns a mark of the method by which {@link #of} treats {@code state}; only checksums with the same mark are comparable. Version 0.2
     * used the raw bytes of every serializer.
     */
    public static String method(ActorSystem<?> system, Object state) {
        if (SerializerChoice.serializerFor(system, state) instanceof KryoSerializer) {
            return KryoCodec.get(system).bindings().prefersBindings() ? "-bindings" : "";
        }
        return "-structure";
    }

    /** Returns the checksum of the bytes written so far, in hexadecimal. */
    String checksum() {
        drainBuffer();
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }

    @Override
    protected boolean require(int required) {
        if (required <= capacity - position) {
            return false;
        }
        drainBuffer();
        if (required > capacity) {
            capacity = required;
            buffer = new byte[required];
        }
        return true;
    }

    private void drainBuffer() {
        checksum.update(buffer, 0, position);
        total += position;
        position = 0;
        PausePoint.reach();
    }

    /** Unsupported: earlier bytes are discarded, so a serializer cannot seek back to them. */
    @Override
    public void setPosition(int position) {
        throw new KryoException(
                "A Kryo serializer called setPosition, which is not supported while a checksum is computed");
    }
}
