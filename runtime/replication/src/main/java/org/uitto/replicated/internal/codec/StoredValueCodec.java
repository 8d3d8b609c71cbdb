package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Serializes application values as the log does: their bytes, followed by the schemas of their classes. */
public final class StoredValueCodec {
    private final ValueCodec codec;

    /** Creates a codec with the serializers of {@code system}. */
    public StoredValueCodec(ActorSystem<?> system) {
        this.codec = new ValueCodec(system);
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
     * Serializes {@code value}.
     *
     * @throws IllegalArgumentException if it cannot be serialized
     */
    public byte[] write(Object value) {
        try {
            return codec.write(List.of(value));
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Deserializes a result of {@link #write}, which may come from other versions of the classes.
     *
     * @throws IllegalArgumentException if the current classes cannot read it
     */
    public Object read(byte[] bytes) {

        Input input = new Input(bytes);
        try {
            return codec.read(input, codec.schemasAfter(input, 1), ReadMode.PLAIN);
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
