package org.uitto.replicated.internal;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Output;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.KryoSerializer;

/** Makes a checksum of what is written to it and keeps none of it: for a state of any size. Not thread-safe. */
final class ChecksumOutput extends Output {
    private static final int BUFFER_BYTES = 64 << 10;

    private final CRC32C checksum = new CRC32C();

    ChecksumOutput() {
        super(BUFFER_BYTES, -1);
    }

    /**
     * The checksum of {@code head} and of {@code state} in the bytes that {@code system} makes of it.
     *
     * @throws KryoSerializationException if it can't be made into any
     */
    static String of(ActorSystem<?> system, byte[] head, Object state) throws KryoSerializationException {
        Serializer serializer = ValueCodec.serializerFor(system, state);
        ChecksumOutput output = new ChecksumOutput();
        output.writeBytes(head);
        if (serializer instanceof KryoSerializer) {
            KryoCodec.get(system).write(state, output);
        } else {
            output.writeBytes(ValueCodec.toBinary(system, serializer, state));
        }
        return output.checksum();
    }

    /** The checksum of all that was written so far, in hexadecimal. */
    String checksum() {
        pass();
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }

    @Override
    protected boolean require(int required) {
        if (required <= capacity - position) {
            return false;
        }
        pass();
        if (required > capacity) {
            capacity = required;
            buffer = new byte[required];
        }
        return true;
    }

    private void pass() {
        checksum.update(buffer, 0, position);
        total += position;
        position = 0;
    }

    /** What was written before is gone: no layout can go back to it. */
    @Override
    public void setPosition(int position) {
        throw new KryoException("Nothing that is written for its checksum can be gone back to");
    }
}
