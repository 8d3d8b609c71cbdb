package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.Objects;
import org.apache.pekko.util.ByteString;
import scala.collection.immutable.Vector;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Serializes Pekko's {@link ByteString} inside another object as its content, whichever subclass holds it. By itself, a
 * {@code ByteString} has Pekko's serializer.
 */
final class ByteStringSerializer extends ImmutableSerializer<ByteString> {
    static final int ID = 199;

    /** The stored form. Its schema marks the data that needs protocol version 9. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Content(byte[] bytes) {}

    private final RecordSerializer content;

    ByteStringSerializer(UittoKryo kryo) {
        this.content = new RecordSerializer(Content.class, kryo);
    }

    @Override
    public void write(Kryo kryo, Output output, ByteString value) {
        content.write(kryo, output, new Content(value.toArrayUnsafe()));
    }

    @Override
    public ByteString read(Kryo kryo, Input input, Class<? extends ByteString> type) {
        return ByteString.fromArrayUnsafe(((Content) content.read(kryo, input, Content.class)).bytes());
    }

    /**
     * Serializes a subclass to which the application has given an id, as the private fields of Pekko 1. It reads them without
     * relying on Pekko's fields, and writes the same bytes as Uitto 0.8, whose replicas compare them.
     */
    static final class Registered extends ImmutableSerializer<ByteString> {
        private final Serializer<ByteString> byFields;

        Registered(Serializer<ByteString> byFields) {
            this.byFields = byFields;
        }

        @Override
        public void write(Kryo kryo, Output output, ByteString value) {
            byFields.write(kryo, output, value);
        }

        @Override
        public ByteString read(Kryo kryo, Input input, Class<? extends ByteString> type) {
            return switch (kryo.readClassAndObject(input)) {
                case byte[] bytes when type == ByteString.ByteString1C.class -> ByteString.fromArrayUnsafe(bytes);
                case byte[] bytes
                when type == ByteString.ByteString1.class -> {
                    int length = input.readVarInt(false);
                    int start = Objects.checkFromIndexSize(input.readVarInt(false), length, bytes.length);
                    yield ByteString.fromArrayUnsafe(bytes, start, length);
                }
                case Vector<?> parts
                when type == ByteString.ByteStrings.class -> {
                    input.readVarInt(false); // The sum of their lengths.
                    yield CollectionConverters.asJava(parts).stream()
                            .map(ByteString.class::cast)
                            .reduce(ByteString.emptyByteString(), ByteString::concat);
                }
                case null, default ->
                    throw new KryoException("The data under the id of " + type.getName() + " is of another class.");
            };
        }
    }
}
