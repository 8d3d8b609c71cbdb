package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.serialization.Serializer;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.io.CollectionSizeCodec;
import org.uitto.kryo.internal.jackson.JacksonMapper;
import org.uitto.kryo.internal.jackson.JacksonProperties;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Embeds a value that another Pekko serializer writes; see {@link SerializerBindings}. Layout: the id of that serializer (varint), the
 * manifest (string), the length (varint) and the bytes. In the {@linkplain CanonicalForm canonical form}, a checksum of the value (8
 * bytes) replaces all of these. Thread-safe.
 */
final class DelegatingSerializer extends ImmutableSerializer<Object> {
    /** The class id of all such values. */
    static final int ID = ClassSchema.DELEGATED_ID;

    /** Shorter values hardly gain from compression, so their headers are not read. */
    private static final int MIN_COMPRESSED_BYTES = 256;

    @Override
    public void write(Kryo kryo, Output output, Object value) {
        SerializerBindings bindings = KryoCodec.of(kryo).bindings();
        Serializer serializer = bindings.delegateFor(value);
        if (serializer == null) {
            throw new UnregisteredClassInGraph(value.getClass());
        }
        String manifest;
        byte[] bytes;
        try {
            manifest = bindings.manifestOf(serializer, value);
            bytes = bindings.toBinary(serializer, value);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new KryoException(
                    serializer.getClass().getName() + " cannot serialize a "
                            + value.getClass().getName() + ": " + e,
                    e);
        }
        if (CanonicalForm.isActive()) {
            output.writeLong(bindings.checksum(deserialize(bindings, serializer.identifier(), manifest, bytes)));
        } else {
            ((UittoKryo) kryo).collector().collect(bindings.schemasOf(value));
            output.writeVarInt(serializer.identifier(), true);
            output.writeString(manifest);
            output.writeVarInt(bytes.length, true);
            output.writeBytes(bytes);
        }
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        int serializerId = input.readVarInt(true);
        String manifest = Objects.requireNonNullElse(input.readString(), "");
        byte[] bytes = input.readBytes(CollectionSizeCodec.readWithin(input, 1));
        SerializerBindings bindings = KryoCodec.of(kryo).bindings();
        Object value = deserialize(bindings, serializerId, manifest, bytes);
        ReadContext context = ((UittoKryo) kryo).readContext();
        ReadMode mode = context.mode();
        try {
            if (mode != null) {
                ClassShapes writtenAs = Objects.requireNonNullElse(context.schemas(), ClassShapes.NONE);
                bindings.checkRead(value, serializerId, manifest, bytes, writtenAs, mode);
            }
        } catch (UnreadableBytesException e) {
            throw new KryoException(e.getMessage());
        }
        return value;
    }

    /** Writes the canonical form of a serialized value. {@code input} is positioned after its class id. */
    static void writeCanonical(Kryo kryo, Input input, Output output) {
        Object value = new DelegatingSerializer().read(kryo, input, Object.class);
        output.writeVarInt(ID + 1, true);
        output.writeLong(KryoCodec.of(kryo).bindings().checksum(value));
    }

    /** Returns the properties of a serialized value with its class id; empty unless Jackson has written it. */
    static Optional<JacksonProperties> propertiesOf(byte[] value, SerializerBindings bindings) {
        Input input = new Input(value.clone()); // Kryo changes a string's last byte while it reads.
        if (input.readVarInt(true) != ID + 1) {
            return Optional.empty();
        }
        int serializerId = input.readVarInt(true);
        input.readString();
        return bindings.propertiesOf(serializerId, input.readBytes(input.readVarInt(true)));
    }

    /** Returns the length of a serialized value with its class id, or that before its compression by a Jackson serializer. */
    static int uncompressedLength(byte[] value) {
        if (value.length < MIN_COMPRESSED_BYTES) {
            return value.length;
        }
        Input input = new Input(new ByteArrayInputStream(value, 1, value.length - 1), MIN_COMPRESSED_BYTES);
        input.readVarInt(true);
        input.readString();
        int length = input.readVarInt(true);
        ByteBuffer content = ByteBuffer.wrap(value).slice(value.length - length, length);
        return Math.max(value.length, JacksonMapper.lengthBeforeCompression(content));
    }

    /** Skips a value without its serializer, and returns its manifest. {@code input} is positioned after its class id. */
    static String skip(Input input) {
        input.readVarInt(true);
        String manifest = String.valueOf(input.readString());
        input.skip(CollectionSizeCodec.readWithin(input, 1));
        return manifest;
    }

    private static Object deserialize(SerializerBindings bindings, int serializerId, String manifest, byte[] bytes) {
        try {
            return bindings.fromBinary(serializerId, manifest, bytes);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new KryoException(
                    "Serializer " + serializerId + " cannot read a value with the manifest \"" + manifest + "\": " + e,
                    e);
        }
    }
}
