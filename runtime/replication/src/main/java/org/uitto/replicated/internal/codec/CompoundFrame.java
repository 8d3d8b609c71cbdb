package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.Compound;

/** The form of a {@link Compound} among the values of a {@link ValueCodec}: a reserved serializer id, no manifest, and the header and the values as its bytes. */
final class CompoundFrame {
    /** No Pekko serializer may have this id. */
    private static final int SERIALIZER_ID = 0x55697463;

    /** Reads one value, or returns a {@link CodecException} in its place. */
    interface Reader {
        Object next() throws CodecException;
    }

    private CompoundFrame() {}

    static boolean isNext(Input input) {
        int start = input.position();
        int serializerId = input.readInt();
        input.setPosition(start);
        return serializerId == SERIALIZER_ID;
    }

    /** Writes the start of a frame, and returns the position for {@link PartFrame#finish}. */
    static int begin(Output output) {
        output.writeInt(SERIALIZER_ID);
        output.writeString("");
        output.writeInt(0);
        return output.position();
    }

    /** Reads the next frame, and advances past it even if that fails. */
    static Compound read(Input input, Reader reader) throws CodecException {
        int end = PartFrame.enter(input).end();
        try {
            Object header = readable(reader.next());
            List<Object> values = new ArrayList<>();
            while (input.position() < end) {
                values.add(readable(reader.next()));
            }
            return ((Compound.Header) header).with(values);
        } catch (ClassCastException | NoSuchElementException e) {
            throw new CodecException("A transaction is malformed: " + e.getMessage(), e);
        } finally {
            input.setPosition(end);
        }
    }

    private static Object readable(Object value) throws CodecException {
        if (value instanceof CodecException failure) {
            throw failure;
        }
        return value;
    }
}
