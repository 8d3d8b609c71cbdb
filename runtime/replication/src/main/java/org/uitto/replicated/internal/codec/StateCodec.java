package org.uitto.replicated.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializer;
import org.uitto.kryo.LargeObjects;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Serializes a state of any size as a stream, without the framing of {@link ValueCodec}. Not thread-safe. */
public final class StateCodec {
    private final ValueCodec codec;
    private final SerializerBindings bindings;
    private final LargeObjects largeObjects;

    public StateCodec(ValueCodec codec) {
        this.codec = codec;
        this.bindings = KryoCodec.get(codec.system()).bindings();
        this.largeObjects = LargeObjects.of(codec.system());
    }

    /** The serializer id and manifest that Pekko needs to deserialize a value. */
    public record WrittenBy(int serializerId, String manifest) {}

    /** A state that consists of the states of several parts, each with its own schemas. */
    public interface Composite {
        /** Like {@link StateCodec#writeChunked}. */
        ClassShapes write(StateCodec codec, Consumer<ByteString> chunks) throws CodecException;
    }

    /** Returns the serializer id and manifest for {@code value}. */
    public WrittenBy writerOf(Object value) throws CodecException {
        if (value instanceof Composite) {
            return new WrittenBy(PartFrame.SERIALIZER_ID, "");
        }
        try {
            Serializer serializer = codec.serializerFor(value);
            return new WrittenBy(serializer.identifier(), Serializers.manifestFor(serializer, value));
        } catch (Throwable e) {
            throw ValueCodec.unwritable(value, ApplicationExceptionPolicy.contain(e));
        }
    }

    /**
     * Passes the raw bytes of a possibly large value to {@code chunks}. Serializers other than Uitto's produce a single
     * chunk.
     *
     * @return the schemas of its classes
     */
    public ClassShapes writeChunked(Object value, Consumer<ByteString> chunks) throws CodecException {
        if (value instanceof Composite composite) {
            return composite.write(this, chunks);
        }
        try {
            Serializer serializer = codec.serializerFor(value);
            if (serializer instanceof KryoSerializer) {
                return largeObjects.write(value, chunks);
            }
            chunks.accept(ByteString.fromArrayUnsafe(
                    CanonicalForm.isActive()
                            ? SerializerChoice.canonicalBytes(bindings, serializer, value)
                            : bindings.toBinary(serializer, value)));
            return bindings.schemasOf(value);
        } catch (Throwable e) {
            throw ValueCodec.unwritable(value, ApplicationExceptionPolicy.contain(e));
        }
    }

    /**
     * Reads a value that {@link #writeChunked} has written from the next {@code lengthBytes} of {@code source}.
     *
     * @throws UncheckedIOException if {@code source} fails
     */
    public Object readChunked(
            WrittenBy writer, InputStream source, long lengthBytes, ClassShapes writtenAs, ReadMode mode)
            throws CodecException {
        byte[] whole;
        try {
            if (writer.serializerId() == codec.kryoIdentifier()) {
                return largeObjects.read(writer.manifest(), source, lengthBytes, writtenAs, mode);
            }
            whole = source.readNBytes(Math.toIntExact(lengthBytes));
        } catch (NotSerializableException e) {
            throw ValueCodec.unreadable(writer.serializerId(), writer.manifest(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return codec.deserialized(writer.serializerId(), writer.manifest(), whole, writtenAs, mode);
        } catch (Throwable e) {
            throw ValueCodec.unreadable(
                    writer.serializerId(), writer.manifest(), ApplicationExceptionPolicy.contain(e));
        }
    }
}
