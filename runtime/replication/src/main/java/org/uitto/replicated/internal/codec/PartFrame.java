package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.charset.StandardCharsets;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * The form of an {@link InPart} among the values of a {@link ValueCodec}: a value with a reserved serializer id, the part as its manifest, and the inner value as its bytes.
 * A replica can thus select and carry the events of a part without their classes.
 *
 * <p>A frame without an inner value reads as a {@link Blank}. In a page of events, it shows that events of its part were not retained.
 *
 * @param start the position of the inner value
 * @param end the position after the frame
 */
public record PartFrame(String part, int start, int end) {
    /** No Pekko serializer may have this id. */
    public static final int SERIALIZER_ID = 0x55697470;

    /** Returns whether the next value of {@code input} is a frame. */
    public static boolean isNext(Input input) {
        int start = input.position();
        int serializerId = input.readInt();
        input.setPosition(start);
        return serializerId == SERIALIZER_ID;
    }

    /** Reads the header of the next frame, and leaves {@code input} at the inner value. */
    public static PartFrame enter(Input input) throws CodecException {
        input.skip(Integer.BYTES);
        String part = new String(input.readBytes(input.readVarIntFlag(true) - 1), StandardCharsets.ISO_8859_1);
        int lengthBytes = ValueFraming.checkedLength(input);
        return new PartFrame(part, input.position(), input.position() + lengthBytes);
    }

    /** Like {@link #enter}, but creates no object, and returns the position after the frame. */
    public static int skipHeader(Input input) throws CodecException {
        input.skip(Integer.BYTES);
        input.skip(input.readVarIntFlag(true) - 1);
        int lengthBytes = ValueFraming.checkedLength(input);
        return input.position() + lengthBytes;
    }

    public boolean isEmpty() {
        return start == end;
    }

    /** Writes the header of a frame, and returns the position of its inner value. The name has Kryo's form for UTF-8, which a reader need not change. */
    public static int begin(Output output, String part) {
        output.writeInt(SERIALIZER_ID);
        output.writeVarIntFlag(true, part.length() + 1, true);
        output.writeBytes(part.getBytes(StandardCharsets.US_ASCII));
        output.writeInt(0);
        return output.position();
    }

    /** Writes what stands for {@code count} events of a part: a frame around an empty one, which has that number as its name. */
    public static void writeBlanks(Output output, String part, int count) {
        int inner = begin(output, part);
        begin(output, Integer.toString(count));
        finish(output, inner);
    }

    /** Returns the number of events that this frame stands for if it is from {@link #writeBlanks}; otherwise 0. Moves {@code input}. */
    public int blankCount(Input input) throws CodecException {
        input.setPosition(start);
        return !isEmpty() && isNext(input) ? Integer.parseInt(enter(input).part()) : 0;
    }

    /** Completes a frame whose inner value has been written from {@code start}. */
    public static void finish(Output output, int start) {
        int end = output.position();
        output.setPosition(start - Integer.BYTES);
        output.writeInt(end - start);
        output.setPosition(end);
    }
}
