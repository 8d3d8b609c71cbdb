package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import java.util.function.BiFunction;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.InPart;

/** Finds the boundaries of the values that a {@link ValueCodec} has written, without deserializing them. */
final class ValueFraming {
    private ValueFraming() {}

    /** Returns the position after the next {@code count} values, without advancing {@code input}. */
    static int positionAfter(Input input, int count) throws CodecException {
        int start = input.position();
        try {
            for (int i = 0; i < count; i++) {
                input.readInt();
                skipString(input);
                int lengthBytes = checkedLength(input);
                input.setPosition(input.position() + lengthBytes);
            }
            return input.position();
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException(
                    "The data is truncated or corrupt, and does not contain the expected " + count
                            + " serialized values: " + e.getMessage(),
                    e);
        } finally {
            input.setPosition(start);
        }
    }

    /** Passes the manifest and the bytes of the only value in {@code value} to {@code reader}; empty if another serializer has written it. */
    static Optional<Object> readValueOf(
            int serializerId, Input value, BiFunction<String, Input, Optional<Object>> reader) {
        if (PartFrame.isNext(value)) {
            try {
                PartFrame frame = PartFrame.enter(value);
                return frame.isEmpty()
                        ? Optional.empty()
                        : readValueOf(serializerId, value, reader).map(inner -> new InPart(frame.part(), inner));
            } catch (CodecException corrupt) {
                return Optional.empty();
            }
        } else if (value.readInt() != serializerId) {
            return Optional.empty();
        }
        String manifest = String.valueOf(value.readString());
        return value.readInt() == value.limit() - value.position() ? reader.apply(manifest, value) : Optional.empty();
    }

    /** Kryo marks the last byte of an ASCII string, and the first of any other. */
    private static void skipString(Input input) {
        byte[] bytes = input.getBuffer();
        int at = input.position();
        if (bytes[at] < 0) {
            input.readString();
            return;
        }
        while (bytes[at] >= 0) {
            at++;
        }
        input.setPosition(at + 1);
    }

    /** Reads the length of a value. */
    static int checkedLength(Input input) throws CodecException {
        int length = input.readInt();
        if (length < 0 || length > input.limit() - input.position()) {
            throw new CodecException("Invalid value length " + length + ": only " + (input.limit() - input.position())
                    + " bytes remain");
        }
        return length;
    }
}
