package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.Omission;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Users' values as a log keeps them: their bytes, and behind them the shapes of their classes. */
public final class StoredValueCodec {
    private final ValueCodec codec;

    /** Values as they are in the logs of {@code system}. */
    public StoredValueCodec(ActorSystem<?> system) {
        this.codec = new ValueCodec(system);
    }

    /**
     * A value that was read.
     *
     * @param leftOut what its bytes have and its class has no place for
     */
    public record Read(Object value, List<Omission> leftOut) {
        /** Copies the list. */
        public Read {
            leftOut = List.copyOf(leftOut);
        }
    }

    /**
     * Returns the deserialized copy of an event, a state or a reply, as {@code role} says.
     *
     * @throws RoundTripCheck.RoundTripException if it cannot be made, or differs from {@code value}
     */
    public Object checkedCopy(String role, Object value) {
        return new RoundTripCheck(role, codec.system(), false, () -> 0).copyOf(value);
    }

    /**
     * The bytes of {@code value}.
     *
     * @throws IllegalArgumentException if it has none
     */
    public byte[] write(Object value) {
        try {
            return codec.write(List.of(value));
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * The value that {@link #write} has made {@code bytes} of, with these or with other versions of its classes.
     *
     * @throws IllegalArgumentException if the present ones can't take it
     */
    public Read read(byte[] bytes) {
        List<Omission> leftOut = new ArrayList<>();
        Input input = new Input(bytes);
        try {
            Object value = codec.read(input, codec.shapesBehind(input, 1), leftOut::add);
            return new Read(value, leftOut);
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
