package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.uitto.kryo.internal.jackson.JacksonVersionCheck;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * The Pekko serializer for {@link KryoCodec}, named {@code uitto-kryo} in {@code pekko.actor.serialization-bindings}.
 * The manifest is the id of the class, so no class names are sent or stored. Instantiated by Pekko.
 *
 * <p>All methods throw {@link KryoSerializationException}, a {@link java.io.NotSerializableException}, if serialization
 * or deserialization fails.
 *
 * <p>It is not bound to {@code java.lang.Record}, because that would be ambiguous with other bindings. Artery's direct
 * buffers are copied, so that there is only one validating reader.
 *
 * <p>Only Pekko caches actor references, because another cache would have to track stopped actors.
 */
public final class KryoSerializer extends SerializerWithStringManifest implements ByteBufferSerializer {
    private static final String IDENTIFIER =
            "pekko.actor.serialization-identifiers.\"" + KryoSerializer.class.getName() + "\"";

    private final int identifier;
    private final KryoCodec codec;
    private final ThreadBoundKryoContext batch;

    /** Reads the identifier from {@code pekko.actor.serialization-identifiers}. */
    public KryoSerializer(ExtendedActorSystem system) {
        this.identifier = system.settings().config().getInt(IDENTIFIER);
        this.codec = KryoCodec.get(system);
        this.batch = new ThreadBoundKryoContext(codec);
    }

    @Override
    public int identifier() {
        return identifier;
    }

    /**
     * Starts a batch, which makes appending or reading many values cheaper until {@link #endRun}. Must not be called on
     * an instance that several threads use.
     */
    public void beginRun() {
        batch.begin();
    }

    /** Ends the batch that {@link #beginRun} started. */
    public void endRun() {
        batch.end();
    }

    /**
     * Returns whether this class has an id, so that this serializer can write its objects regardless of Pekko's
     * bindings.
     */
    public boolean isRegistered(Class<?> type) {
        return codec.isRegistered(type);
    }

    /** Returns a new reader of schemas. */
    public ShapeReader shapeReader() {
        return new ShapeReader(codec.schemas());
    }

    /** Returns whether this node's classes know a field or class that was skipped earlier, on this node or another. */
    public boolean hasPlaceFor(Omission omission) {
        return codec.bindings()
                .presenceOf(omission)
                .map(JacksonVersionCheck.Presence.PRESENT::equals)
                .orElseGet(() -> codec.schemas().knows(omission));
    }

    @Override
    public String manifest(Object object) {
        try {
            return codec.registered(object).manifest();
        } catch (KryoSerializationException e) {
            throw KryoSerializer.<RuntimeException>unchecked(e);
        }
    }

    /**
     * Serializes {@code object}, followed by the schemas of its classes, so that other versions of these classes can
     * read it. Whether remote messages include the schemas depends on {@code uitto.kryo.describe-messages}.
     */
    @Override
    public byte[] toBinary(Object object) {
        try {
            return codec.writer().toBytesWithSchemas(object);
        } catch (KryoSerializationException e) {
            throw KryoSerializer.<RuntimeException>unchecked(e);
        }
    }

    @Override
    public void toBinary(Object object, ByteBuffer buffer) {
        try {
            codec.write(object, buffer);
        } catch (KryoSerializationException e) {
            throw KryoSerializer.<RuntimeException>unchecked(e);
        }
    }

    /**
     * Writes the manifest of {@code object}, its length (4 bytes) and its bytes, without schemas. After a failure, the
     * caller must reset the position to discard the partial bytes.
     */
    public void appendWithManifest(Object object, Output output) throws KryoSerializationException {
        append(object, output);
    }

    /**
     * Like {@link #appendWithManifest}, but also returns the schemas.
     *
     * @return the schemas that a reader with other versions of the classes passes to {@link #fromBinary(byte[], int,
     *     int, String, ClassShapes, ReadMode)}
     */
    public ClassShapes append(Object object, Output output) throws KryoSerializationException {
        return append(object, output, codec.sizeLimit());
    }

    /** Like {@link #append(Object, Output)}, but fails if {@code object} exceeds {@code limit}. */
    public ClassShapes append(Object object, Output output, SizeLimit limit) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        output.writeString(type.manifest());
        KryoContext context = batch.acquire();
        try {
            return codec.writer().appendWithLength(context, type, object, output, limit);
        } finally {
            batch.release(context);
        }
    }

    /**
     * An object serialized in chunks.
     *
     * @param bytes the object without schemas
     * @param shapes the schemas of its classes
     */
    public record Pieces(ByteString bytes, ClassShapes shapes) {}

    /**
     * Serializes {@code object} in chunks and without schemas, for an object that may be too large to copy. Its
     * serializer cannot move the position of the output back.
     */
    public ByteString toPieces(Object object) throws KryoSerializationException {
        return toPiecesWithShapes(object).bytes();
    }

    /** Like {@link #toPieces}, but also returns the schemas. */
    public Pieces toPiecesWithShapes(Object object) throws KryoSerializationException {
        ByteStringBuilder bytes = ByteString.createBuilder();
        ClassShapes shapes = new LargeObjects(codec).writeAsMessage(object, bytes::append);
        return new Pieces(bytes.result(), shapes);
    }

    /**
     * Reads an object from {@code length} bytes of {@code array} at {@code offset}, with separately supplied schemas.
     * The array is neither copied nor retained.
     *
     * @param writtenAs the writer's schemas; empty if unknown
     *  @throws UnreadableBytesException if the bytes cannot be read
     */
    public Object fromBinary(
            byte[] array, int offset, int length, String manifest, ClassShapes writtenAs, ReadMode mode)
            throws KryoSerializationException {
        RegisteredType type = codec.ofManifest(manifest, writtenAs);
        KryoContext context = batch.acquire();
        try {
            context.limit(Integer.MAX_VALUE); // Clears the limit of the last append.
            return codec.reader().read(context, type, array, offset, length, writtenAs, mode);
        } finally {
            batch.release(context);
        }
    }

    /**
     * Reads an object from {@code length} bytes of {@code array} at {@code offset}. The array is neither copied nor
     * retained.
     */
    public Object fromBinary(byte[] array, int offset, int length, String manifest) throws KryoSerializationException {
        return codec.reader().read(codec.ofManifest(manifest, ClassShapes.NONE), array, offset, length);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws KryoSerializationException {
        return codec.reader().read(codec.ofManifest(manifest, ClassShapes.NONE), bytes, 0, bytes.length);
    }

    @Override
    public Object fromBinary(ByteBuffer buffer, String manifest) throws KryoSerializationException {
        return codec.reader().read(codec.ofManifest(manifest, ClassShapes.NONE), buffer);
    }

    /**
     * Throws a checked exception undeclared: the Scala code that declares and calls these methods has no checked
     * exceptions.
     */
    @SuppressWarnings("unchecked")
    static <E extends Throwable> RuntimeException unchecked(Throwable e) throws E {
        throw (E) e;
    }
}
