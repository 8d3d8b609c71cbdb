package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Pekko's way to {@link KryoCodec}: {@code uitto-kryo} in {@code pekko.actor.serialization-bindings}. The manifest is the id
 * of the class, so that no class name travels or rests. Made by Pekko.
 *
 * <p>All methods throw {@link KryoSerializationException}, a {@link java.io.NotSerializableException}, if something can't be
 * written or read.
 */
public final class KryoSerializer extends SerializerWithStringManifest implements ByteBufferSerializer {
    private static final String IDENTIFIER =
            "pekko.actor.serialization-identifiers.\"" + KryoSerializer.class.getName() + "\"";

    private final int identifier;
    private final KryoCodec codec;
    private final KryoBatch run;

    /** Reads the identifier from {@code pekko.actor.serialization-identifiers}. */
    public KryoSerializer(ExtendedActorSystem system) {
        this.identifier = system.settings().config().getInt(IDENTIFIER);
        this.codec = KryoCodec.get(system);
        this.run = new KryoBatch(codec);
    }

    @Override
    public int identifier() {
        return identifier;
    }

    /**
     * Many values are appended or read from now on until {@link #endRun}, which then costs less. Not for an instance that several threads
     * use.
     */
    public void beginRun() {
        run.begin();
    }

    /** Ends what {@link #beginRun} has begun. */
    public void endRun() {
        run.end();
    }

    /** Whether objects of this class have an id, and so can be written by themselves, whoever Pekko gives them to. */
    public boolean isRegistered(Class<?> type) {
        return codec.isRegistered(type);
    }

    /** A new reader of shapes. */
    public ShapeReader shapeReader() {
        return new ShapeReader(codec.shapes());
    }

    /** Whether this node's classes have a place for what was left out before, here or elsewhere. */
    public boolean hasPlaceFor(Omission omission) {
        return codec.shapes().hasPlaceFor(omission);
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
     * The bytes of {@code object}, and behind them the shapes of its classes: so other versions of these classes read it right.
     * Messages to other nodes go without, unless {@code uitto.kryo.describe-messages} has it otherwise.
     */
    @Override
    public byte[] toBinary(Object object) {
        try {
            return codec.toDescribedBytes(object);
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
     * Writes the manifest of {@code object}, the length of its bytes (4 bytes), and its bytes, without any shapes. Whatever was
     * written of it when this fails stays there: the caller sets the position back.
     */
    public void appendWithManifest(Object object, Output output) throws KryoSerializationException {
        append(object, output);
    }

    /**
     * Does what {@link #appendWithManifest} does.
     *
     * @return the shapes of the classes, for whoever reads it with other versions of them: {@link #fromBinary(byte[], int, int,
     *     String, ClassShapes, Consumer)}
     */
    public ClassShapes append(Object object, Output output) throws KryoSerializationException {
        return append(object, output, codec.sizeLimit());
    }

    /** Does what {@link #append(Object, Output)} does, unless {@code object} is larger than {@code limit}. */
    public ClassShapes append(Object object, Output output, SizeLimit limit) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        output.writeString(type.manifest());
        KryoContext context = run.take();
        try {
            return codec.appendWithLength(context, type, object, output, limit);
        } finally {
            run.putBack(context);
        }
    }

    /**
     * An object in pieces.
     *
     * @param bytes without any shapes
     * @param shapes those of its classes
     */
    public record Pieces(ByteString bytes, ClassShapes shapes) {}

    /**
     * The bytes of {@code object}, without any shapes, in pieces: for an object that may be too large to be copied. Its layout can't
     * set the position of the output back.
     */
    public ByteString toPieces(Object object) throws KryoSerializationException {
        return toPiecesWithShapes(object).bytes();
    }

    /** Does what {@link #toPieces} does, and tells the shapes of the classes. */
    public Pieces toPiecesWithShapes(Object object) throws KryoSerializationException {
        ByteStringBuilder bytes = ByteString.createBuilder();
        ClassShapes shapes = new LargeObjects(codec).writeAsMessage(object, bytes::append);
        return new Pieces(bytes.result(), shapes);
    }

    /**
     * Reads the object of {@code length} bytes of {@code array} from {@code offset}, whose shapes came by another way. The array is
     * not copied, and not kept.
     *
     * @param writtenAs the shapes of its classes where it was written; none if they are not known
     * @param omissions is told, in a few words, of each part that this node's classes have no place for
     * @throws UnreadableBytesException if the bytes can't be read; see {@link UnreadableBytesException#unknown()}
     */
    public Object fromBinary(
            byte[] array, int offset, int length, String manifest, ClassShapes writtenAs, Consumer<Omission> omissions)
            throws KryoSerializationException {
        RegisteredType type = codec.registered(manifest);
        KryoContext context = run.take();
        try {
            context.limit(Integer.MAX_VALUE); // That of what was appended last.
            return codec.read(context, type, array, offset, length, writtenAs, omissions);
        } finally {
            run.putBack(context);
        }
    }

    /** Reads the object of {@code length} bytes of {@code array} from {@code offset}. The array is not copied, and not kept. */
    public Object fromBinary(byte[] array, int offset, int length, String manifest) throws KryoSerializationException {
        return codec.read(codec.registered(manifest), array, offset, length);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws KryoSerializationException {
        return codec.read(codec.registered(manifest), bytes, 0, bytes.length);
    }

    @Override
    public Object fromBinary(ByteBuffer buffer, String manifest) throws KryoSerializationException {
        return codec.read(codec.registered(manifest), buffer);
    }

    /** Scala, which declares these methods and calls them, knows no checked exceptions: this one goes through as it is. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> RuntimeException unchecked(Throwable e) throws E {
        throw (E) e;
    }
}
