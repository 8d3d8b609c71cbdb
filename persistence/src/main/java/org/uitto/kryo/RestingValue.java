package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.io.GuardedInput;

/**
 * A value in serialized form, for an object that holds very many values of which few are in use at a time. Within that
 * object it is serialized exactly as the value itself would be, with its class. Created by {@link KryoCodec#rest};
 * immutable.
 *
 * <p>Its bytes always match the classes of this process: data from other versions is converted when it is read.
 */
@InternalApi
public final class RestingValue {
    private final byte[] bytes;
    private final int from;
    private final int to;
    private final ClassShapes shapes;

    private RestingValue(byte[] bytes, ClassShapes shapes) {
        this(bytes, 0, bytes.length, shapes);
    }

    private RestingValue(byte[] bytes, int from, int to, ClassShapes shapes) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
        this.shapes = shapes;
    }

    /** @param buffer an empty scratch buffer, which is not cleared afterwards */
    static RestingValue of(UittoKryo kryo, Object value, Output buffer) {
        kryo.collector().begin();
        kryo.writePayload(buffer, value);
        return new RestingValue(buffer.toBytes(), kryo.collector().exactSchemas());
    }

    Object value(UittoKryo kryo, GuardedInput input) {
        input.setBuffer(bytes, from, lengthBytes());
        kryo.readContext().begin(null, null);
        return kryo.readClassAndObject(input);
    }

    /**
     * Recreates a value that this process has {@linkplain #copyTo copied} to {@code array}.
     *
     * @param shapes the schemas of that value
     */
    public static RestingValue copyOf(byte[] array, int from, int to, ClassShapes shapes) {
        return new RestingValue(Arrays.copyOfRange(array, from, to), shapes);
    }

    /** Like {@link #copyOf}, but shares {@code array}, which must never change. */
    public static RestingValue sliceOf(byte[] array, int from, int to, ClassShapes shapes) {
        return new RestingValue(array, from, to, shapes);
    }

    /** Returns this value, or a copy if it is a {@linkplain #sliceOf slice}, which keeps a larger array in memory. */
    public RestingValue compact() {
        return lengthBytes() == bytes.length ? this : copyOf(bytes, from, to, shapes);
    }

    /**
     * Copies the bytes to {@code array} at {@code offset}, for callers that pack many values without an object for
     * each.
     */
    public void copyTo(byte[] array, int offset) {
        System.arraycopy(bytes, from, array, offset, lengthBytes());
    }

    /** Returns the serialized size. */
    public int lengthBytes() {
        return to - from;
    }

    /** Returns the serialized size without the compression of a Jackson serializer. */
    public int uncompressedLengthBytes() {
        return isDelegated() ? DelegatingSerializer.uncompressedLength(compact().bytes) : lengthBytes();
    }

    /** Returns whether a serializer other than Kryo has written the value. */
    public boolean isDelegated() {
        return bytes[from] == DelegatingSerializer.ID + 1;
    }

    /** Returns the schemas of the value's classes. */
    public ClassShapes shapes() {
        return shapes;
    }

    /** Writes this value as a part of the object that {@code kryo} is writing. For custom serializers. */
    public void write(Kryo kryo, Output output) {
        UittoKryo own = (UittoKryo) kryo;
        KryoCodec codec = own.codec();
        if (isDelegated() && CanonicalForm.isActive()) {
            DelegatingSerializer.writeCanonical(kryo, new Input(bytes, from + 1, lengthBytes() - 1), output);
        } else if (codec != null && codec.writesHashCodes() && CanonicalForm.isActive()) {
            try {
                write(kryo, output, codec.wake(this));
            } catch (KryoSerializationException e) {
                throw new KryoException(e);
            }
        } else {
            own.collector().collect(shapes);
            output.writeBytes(bytes, from, lengthBytes());
        }
    }

    /** Writes an ordinary {@code value} in the format of {@link #write(Kryo, Output)}. */
    public static void write(Kryo kryo, Output output, Object value) {
        UittoKryo own = (UittoKryo) kryo;
        own.beginStandalone();
        try {
            own.writePayload(output, value);
        } finally {
            own.endStandalone();
        }
    }

    /** Reads a value with its class as a part of the object that {@code kryo} is reading. For custom serializers. */
    public static RestingValue read(Kryo kryo, Input input) {
        return read(kryo, input, kryo.readClass(input));
    }

    /** Like {@link #read(Kryo, Input)}, for a serializer that has already read the class, {@code written}. */
    public static RestingValue read(Kryo kryo, Input input, @Nullable Registration written) {
        if (written == null) {
            throw new KryoException("Cannot deserialize a stored value: the data contains null in its place.");
        }
        UittoKryo own = (UittoKryo) kryo;
        own.beginStandalone();
        try {
            Class<?> type = written.getType();
            Object value = own.readObject(input, type, written.getSerializer());
            Output scratch = own.takeScratch();
            RestingValue resting = of(own, value, scratch);
            own.releaseScratch(scratch);
            return resting;
        } finally {
            own.endStandalone();
        }
    }

    /** Returns whether equal values have these bytes in every JVM; see {@link CanonicalForm}. */
    public boolean isCanonical(KryoCodec codec) {
        return !isDelegated() && !codec.writesHashCodes();
    }

    /** Returns a hash of the bytes. */
    public int hashOfBytes() {
        return Arrays.hashCode(compact().bytes);
    }

    /** Orders values by their bytes. */
    public int compareBytes(RestingValue other) {
        return Arrays.compare(bytes, from, to, other.bytes, other.from, other.to);
    }

    /** Returns whether {@code other} has the same bytes. Equal values can have different bytes. */
    public boolean hasBytesOf(RestingValue other) {
        return Arrays.equals(bytes, from, to, other.bytes, other.from, other.to);
    }
}
