package org.uitto.kryo;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.internal.io.PiecewiseInput;
import org.uitto.kryo.internal.io.PiecewiseOutput;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Writes and reads objects of any size piece by piece: their bytes are never all in memory. Thread-safe. */
@InternalApi
public final class LargeObjects {
    private final KryoCodec codec;

    LargeObjects(KryoCodec codec) {
        this.codec = codec;
    }

    /** By the classes that {@code system} has registered. */
    public static LargeObjects of(ClassicActorSystemProvider system) {
        return new LargeObjects(KryoCodec.get(system));
    }

    /**
     * Writes {@code object}, without any shapes. Its layout can't set the position of the output back.
     *
     * @param pieces is given the bytes in their order, and may take its time
     * @return the shapes of its classes
     */
    public ClassShapes write(Object object, Consumer<ByteString> pieces) throws KryoSerializationException {
        return write(object, Long.MAX_VALUE, pieces);
    }

    /** Does what {@link #write(Object, Consumer)} does, unless {@code object} is larger than any message may be. */
    public ClassShapes writeAsMessage(Object object, Consumer<ByteString> pieces) throws KryoSerializationException {
        return write(object, codec.limits().maxMessageBytes(), pieces);
    }

    private ClassShapes write(Object object, long maxBytes, Consumer<ByteString> pieces)
            throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            PiecewiseOutput output = new PiecewiseOutput(maxBytes, pieces);
            context.write(type, object, output);
            output.finish();
            return context.shapes();
        } catch (Throwable e) {
            throw codec.failures().unwritable(type, UserFailures.contain(e));
        } finally {
            codec.giveBack(context);
        }
    }

    /**
     * Reads the object of the next {@code lengthBytes} of {@code source}.
     *
     * @param writtenAs the shapes of its classes where it was written; none if they are not known
     * @param omissions is told of each part that this node's classes have no place for
     * @throws UnreadableBytesException if the bytes are no such object
     * @throws IOException of another class if {@code source} fails
     */
    public Object read(
            String manifest, InputStream source, long lengthBytes, ClassShapes writtenAs, Consumer<Omission> omissions)
            throws IOException {
        RegisteredType type = codec.registered(manifest);
        PiecewiseInput input = new PiecewiseInput(source, lengthBytes);
        KryoContext context = codec.borrow();
        Object object;
        try {
            object = context.read(type, input, writtenAs, omissions);
        } catch (Throwable e) {
            Optional<IOException> ofSource = input.failure();
            throw ofSource.isPresent()
                    ? ofSource.get()
                    : codec.failures()
                            .unreadable(type, lengthBytes, lengthBytes - input.remaining(), UserFailures.contain(e));
        } finally {
            codec.giveBack(context);
        }
        if (object == null || input.remaining() > 0) {
            throw codec.failures().trailing(type, lengthBytes, input.remaining());
        }
        return object;
    }
}
