package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.GuardedInput;

/**
 * A value as bytes, for an object that holds very many values of which few are in use at a time. In the bytes of that object it
 * stands as the value itself would, with its class. Made by {@link KryoCodec#rest}; immutable.
 *
 * <p>Its bytes are of the classes that this process runs: what other versions of them have written becomes such when it is read.
 */
@InternalApi
public final class RestingValue {
    private final byte[] bytes;
    private final ClassShapes shapes;

    private RestingValue(byte[] bytes, ClassShapes shapes) {
        this.bytes = bytes;
        this.shapes = shapes;
    }

    /** @param buffer is empty, and has something in it afterwards */
    static RestingValue of(UittoKryo kryo, Object value, Output buffer) {
        kryo.notes().begin();
        kryo.writeClassAndObject(buffer, value);
        return new RestingValue(buffer.toBytes(), kryo.notes().exactShapes());
    }

    Object value(UittoKryo kryo, GuardedInput input) {
        input.setBuffer(bytes);
        kryo.reading().begin(null, null);
        return kryo.readClassAndObject(input);
    }

    /**
     * One that was {@linkplain #copyTo copied} to {@code array}, in this process.
     *
     * @param shapes those that it had
     */
    public static RestingValue copyOf(byte[] array, int from, int to, ClassShapes shapes) {
        return new RestingValue(Arrays.copyOfRange(array, from, to), shapes);
    }

    /** Puts its bytes into {@code array}, from {@code offset} on: for whoever keeps very many without an object for each. */
    public void copyTo(byte[] array, int offset) {
        System.arraycopy(bytes, 0, array, offset, bytes.length);
    }

    /** How many bytes it has. */
    public int lengthBytes() {
        return bytes.length;
    }

    /** The shapes of its classes. */
    public ClassShapes shapes() {
        return shapes;
    }

    /** Writes it as a part of what {@code kryo} is writing, in a hand-written layout. */
    public void write(Kryo kryo, Output output) {
        ((UittoKryo) kryo).notes().note(shapes);
        output.writeBytes(bytes);
    }

    /** Writes {@code value}, which is not at rest, as {@link #write(Kryo, Output)} would if it were. */
    public static void write(Kryo kryo, Output output, Object value) {
        UittoKryo own = (UittoKryo) kryo;
        own.beginAlone();
        try {
            own.writeClassAndObject(output, value);
        } finally {
            own.endAlone();
        }
    }

    /** Reads a value, with its class, as a part of what {@code kryo} is reading, in a hand-written layout. */
    public static RestingValue read(Kryo kryo, Input input) {
        return read(kryo, input, kryo.readClass(input));
    }

    /** Does what {@link #read(Kryo, Input)} does, for a layout that has read the class already: {@code written}. */
    public static RestingValue read(Kryo kryo, Input input, @Nullable Registration written) {
        if (written == null) {
            throw new KryoException("There is no value where one has to be.");
        }
        UittoKryo own = (UittoKryo) kryo;
        own.beginAlone();
        try {
            Class<?> type = written.getType();
            Object value = own.readObject(input, type, written.getSerializer());
            Output scratch = own.takeScratch();
            RestingValue resting = of(own, value, scratch);
            own.giveBack(scratch);
            return resting;
        } finally {
            own.endAlone();
        }
    }

    /** Whether {@code other} is of the same bytes. Of equal values some are of others. */
    public boolean hasBytesOf(RestingValue other) {
        return Arrays.equals(bytes, other.bytes);
    }
}
