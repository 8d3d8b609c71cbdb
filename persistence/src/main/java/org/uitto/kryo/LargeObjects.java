package org.uitto.kryo;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.io.ChunkedInput;
import org.uitto.kryo.internal.io.ChunkedOutput;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Streams objects of any size in chunks, without holding all their bytes in memory. Thread-safe. */
@InternalApi
public final class LargeObjects {
    private final KryoCodec codec;

    LargeObjects(KryoCodec codec) {
        this.codec = codec;
    }

    /** Returns an instance for the classes that {@code system} has registered. */
    public static LargeObjects of(ClassicActorSystemProvider system) {
        return new LargeObjects(KryoCodec.get(system));
    }

    /**
     * Writes {@code object} without schemas. Its serializer cannot move the position of the output back.
     *
     * @param chunks receives the bytes in order, and may block
     * @return the schemas of its classes
     */
    public ClassShapes write(Object object, Consumer<ByteString> chunks) throws KryoSerializationException {
        return write(object, Long.MAX_VALUE, chunks);
    }

    /** Like {@link #write(Object, Consumer)}, but fails if {@code object} exceeds the maximum message size. */
    public ClassShapes writeAsMessage(Object object, Consumer<ByteString> chunks) throws KryoSerializationException {
        return write(object, codec.limits().maxMessageBytes(), chunks);
    }

    private ClassShapes write(Object object, long maxBytes, Consumer<ByteString> chunks)
            throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            ChunkedOutput output = new ChunkedOutput(maxBytes, chunks);
            context.write(type, object, output);
            output.finish();
            return context.schemas();
        } catch (Throwable e) {
            throw codec.failures().unwritable(type, ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
    }

    /**
     * Reads an object from the next {@code lengthBytes} of {@code source}.
     *
     * @param writtenAs the writer's schemas; empty if unknown
     *  @throws UnreadableBytesException if the bytes are not such an object
     * @throws IOException of another class if {@code source} fails
     */
    public Object read(String manifest, InputStream source, long lengthBytes, ClassShapes writtenAs, ReadMode mode)
            throws IOException {
        RegisteredType type = codec.ofManifest(manifest, writtenAs);
        ChunkedInput input = new ChunkedInput(source, lengthBytes);
        KryoContext context = codec.borrow();
        Object object;
        try {
            object = context.read(type, input, writtenAs, mode);
        } catch (Throwable e) {
            Optional<IOException> sourceFailure = input.failure();
            throw sourceFailure.isPresent()
                    ? sourceFailure.get()
                    : codec.failures()
                            .unreadable(
                                    type,
                                    lengthBytes,
                                    lengthBytes - input.remaining(),
                                    ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
        if (object == null || input.remaining() > 0) {
            throw codec.failures().trailing(type, lengthBytes, input.remaining());
        }
        return object;
    }
}
