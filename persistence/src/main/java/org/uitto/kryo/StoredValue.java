package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.jackson.JacksonProperties;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * A serialized value, with its class id and the schemas of the classes that wrote it. Unlike a {@link RestingValue}, it may have been written by
 * another version of the application, and this version may be unable to read it. Its bytes are preserved exactly. Immutable.
 */
@InternalApi
public final class StoredValue {
    private final byte[] bytes;
    private final ClassShapes shapes;

    private StoredValue(byte[] bytes, ClassShapes shapes) {
        this.bytes = bytes;
        this.shapes = shapes;
    }

    /** Returns the value in a copy of the remaining bytes of {@code input}, which start with a class id. */
    public static StoredValue ofRemaining(Input input, ClassShapes writtenAs) {
        return new StoredValue(Arrays.copyOfRange(input.getBuffer(), input.position(), input.limit()), writtenAs);
    }

    /** Returns the same value as {@code value}. */
    public static StoredValue of(RestingValue value) {
        byte[] bytes = new byte[value.lengthBytes()];
        value.copyTo(bytes, 0);
        return new StoredValue(bytes, value.shapes());
    }

    /**
     * Returns the class id of the next value in a serializer's {@code input} without consuming it; -1 if the value is
     * null.
     */
    public static int peekClassId(Input input) {
        GuardedInput guarded = (GuardedInput) input;
        guarded.startCapture();
        int id = guarded.readVarInt(true) - 1;
        guarded.rewindCapture();
        guarded.stopCapture();
        return id;
    }

    /**
     * Reads a value like {@link RestingValue#read(Kryo, Input)}. If that fails while a replica restores its state, skips the value by its schemas and
     * returns it as a {@code StoredValue} instead. A value of a hand-written Kryo serializer has no schema and cannot be skipped.
     */
    public static Object readOrRetain(Kryo kryo, Input input) {
        UittoKryo own = (UittoKryo) kryo;
        ClassShapes schemas = own.readContext().schemas();
        boolean isDelegated = own.readContext().isChecked() && peekClassId(input) == DelegatingSerializer.ID;
        if (!isDelegated && (schemas == null || !own.readContext().isChecked())) {
            return RestingValue.read(kryo, input);
        }
        ClassShapes writtenAs = Objects.requireNonNullElse(schemas, ClassShapes.NONE);
        GuardedInput guarded = (GuardedInput) input;
        guarded.startCapture();
        try {
            RestingValue value = RestingValue.read(kryo, input);
            if (isDelegated) {
                new StoredValue(guarded.captured(), writtenAs).reportHiddenChange(of(value), own);
            } else if (mayModifyArguments(value.shapes(), own.schemas()) && writtenAs.holds(value.shapes())) {
                new StoredValue(guarded.captured(), writtenAs).reportOtherContent(of(value), own);
            }
            return value;
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            guarded.rewindCapture();
            own.skipper().skipObject(kryo, input);
            return new StoredValue(guarded.captured(), isDelegated ? writtenAs.signatures() : writtenAs);
        } finally {
            guarded.stopCapture();
        }
    }

    /**
     * Deserializes the value with the classes of this process, by the rules of {@code docs/reference/class-changes.md}.
     *
     *  @throws KryoSerializationException if other classes are needed. The caller must then keep the value
     */
    public Object value(KryoCodec codec, ReadMode mode) throws KryoSerializationException {
        shapes.requireMigrations(codec.versions());
        KryoContext context = codec.borrow();
        try {
            context.input.setBuffer(
                    bytes.clone()); // Kryo changes a string's last byte while it reads, and other threads share the
            // array.
            context.kryo.readContext().begin(shapes.isEmpty() ? null : shapes, mode);
            return context.kryo.readClassAndObject(context.input);
        } catch (Throwable e) {
            throw new UnreadableBytesException(
                    "it cannot be deserialized: " + ApplicationExceptionPolicy.describe(e),
                    ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
    }

    /** Deserializes the value with {@link ReadMode#PLAIN}. */
    public Object value(KryoCodec codec) throws KryoSerializationException {
        return value(codec, ReadMode.PLAIN);
    }

    /** Returns the classes of which it holds another version, or its own class if it is unreadable. */
    public List<String> otherVersions(KryoCodec codec) {
        VersionDifferences differences = VersionDifferences.comparingValues();
        try {
            value(codec, differences);
            return differences.classNames();
        } catch (KryoSerializationException _) {
            return namesIn(differences, codec);
        }
    }

    /**
     * Returns the value as this process writes it; null if that is the same, or might lose data.
     *
     * @param rewritten receives the classes whose old versions the result no longer has
     * @param kept receives the classes whose other versions must stay
     */
    public @Nullable RestingValue rewrite(KryoCodec codec, Set<String> rewritten, Set<String> kept) {
        return rewrite(codec, rewritten, kept, new VersionDifferences(), _ -> {});
    }

    /**
     * Like {@link #rewrite(KryoCodec, Set, Set)}, with the reasons why a value is kept.
     *
     * @param differences must be empty; receives how the value differs from the classes
     * @param unreadable receives the error if the classes cannot read the value
     */
    public @Nullable RestingValue rewrite(
            KryoCodec codec,
            Set<String> rewritten,
            Set<String> kept,
            VersionDifferences differences,
            Consumer<String> unreadable) {
        RestingValue current;
        try {
            current = codec.rest(value(codec, differences));
            requireRepeatable(of(current), codec);
        } catch (KryoSerializationException e) {
            unreadable.accept(className(codec) + ": " + e.getMessage());
            kept.addAll(namesIn(differences, codec));
            return null;
        }
        if (equals(of(current)) && shapes.equals(current.shapes())) {
            return null;
        }
        if (!codec.versions().isDescribed(shapes.all()) || mayModifyArguments(shapes, codec.schemas())) {
            otherVersions(codec); // Records an undeclared migration.
        }
        Change hidden = differences.classNames().isEmpty() && !codec.versions().isDescribed(shapes.all())
                ? changeTo(of(current), codec)
                : Change.NONE;
        if (differences.isLossy() || codec.versions().mayNeedMigration(shapes::find) || hidden == Change.LOSS) {
            kept.addAll(namesIn(differences, codec));
            return null;
        }
        rewritten.addAll(equals(of(current)) ? differences.classNames() : namesIn(differences, codec));
        return current;
    }

    /** Reports a value that another serializer now writes with other fields, but with the same manifest. */
    private void reportHiddenChange(StoredValue current, UittoKryo kryo) throws UnreadableBytesException {
        KryoCodec codec = kryo.codec();
        VersionListener listener = kryo.readContext().versionListener();
        if (codec != null
                && listener != null
                && !equals(current)
                && className(codec).equals(current.className(codec))) {
            requireRepeatable(current, codec);
            Change change = changeTo(current, codec);
            if (change != Change.NONE) {
                listener.onOtherVersion(className(codec), change == Change.LOSS);
            }
        }
    }

    /** Checks a Jackson value that is now written as {@code current}. {@link MigrationObserver} does that for Kryo's records. */
    private void requireRepeatable(StoredValue current, KryoCodec codec) throws UnreadableBytesException {
        if (!equals(current)
                && DelegatingSerializer.propertiesOf(bytes, codec.bindings()).isPresent()) {
            codec.bindings().readCheck().requireRepeatable(className(codec), () -> value(codec, ReadMode.PLAIN));
        }
    }

    private static boolean mayModifyArguments(ClassShapes schemas, SchemaRegistry registry) {
        for (ClassSchema schema : schemas.all()) {
            Class<?> type = schema.id() < RegisteredType.FIRST_USER_ID ? null : registry.classOf(schema.id());
            if (type != null && type.isRecord() && !RecordAnalysis.onlyStoresComponents(type)) {
                return true;
            }
        }
        return false;
    }

    /** Reports a value that the same schemas now write with other bytes. Their order does not count, because that of a hash table may vary. */
    private void reportOtherContent(StoredValue current, UittoKryo kryo) {
        VersionListener listener = kryo.readContext().versionListener();
        if (listener != null && !equals(current) && !Arrays.equals(sortedBytes(), current.sortedBytes())) {
            listener.onOtherVersion(kryo.schemas().nameOf(classId()), false);
        }
    }

    private byte[] sortedBytes() {
        byte[] sorted = bytes.clone();
        Arrays.sort(sorted);
        return sorted;
    }

    private enum Change {
        NONE,
        ADDITION,
        LOSS
    }

    /** Another serializer does not report the fields that it skips. Jackson's bytes can be compared; of other bytes, only the length. */
    private Change changeTo(StoredValue current, KryoCodec codec) {
        Optional<JacksonProperties> before = DelegatingSerializer.propertiesOf(bytes, codec.bindings());
        Optional<JacksonProperties> after = DelegatingSerializer.propertiesOf(current.bytes, codec.bindings());
        boolean isJackson = before.isPresent() && after.isPresent();
        if (isJackson
                ? codec.bindings().versionCheck().reportUnknownValues(className(codec), before.get(), after.get())
                : current.bytes.length < bytes.length) {
            return Change.LOSS;
        }
        return (isJackson ? before.equals(after) : current.bytes.length == bytes.length)
                ? Change.NONE
                : Change.ADDITION;
    }

    private List<String> namesIn(VersionDifferences differences, KryoCodec codec) {
        return differences.classNames().isEmpty() ? List.of(className(codec)) : differences.classNames();
    }

    /** Returns the schemas of the classes that wrote it. */
    public ClassShapes shapes() {
        return shapes;
    }

    /** Returns the serialized size, without the schemas. */
    public int lengthBytes() {
        return bytes.length;
    }

    /** Returns the Kryo id of its class. */
    public int classId() {
        return new Input(bytes).readVarInt(true) - 1;
    }

    /** Returns the name of its class; the class id if that is not registered in this process, or the manifest of another serializer. */
    public String className(KryoCodec codec) {
        Input input = new Input(bytes.clone());
        int id = input.readVarInt(true) - 1;
        if (id == DelegatingSerializer.ID) {
            return DelegatingSerializer.skip(input);
        }
        return codec.schemas().nameOf(id);
    }

    /**
     * Writes the number of its schemas in {@code written} (varint), the schemas if they are new there, and its bytes; the last two each after
     * their length.
     *
     * @param written the schemas that the enclosing object has written so far; is extended
     */
    public void write(Output output, List<ClassShapes> written) {
        int number = written.indexOf(shapes);
        output.writeVarInt(number < 0 ? written.size() : number, true);
        if (number < 0) {
            written.add(shapes);
            writeWithLength(output, shapes.toBytes());
        }
        writeWithLength(output, bytes);
    }

    /** Returns its schemas, after their length (varint), and its bytes. */
    public byte[] toBytes() {
        Output output = new Output(bytes.length + shapes.lengthBytes() + Long.BYTES, -1);
        writeWithLength(output, shapes.toBytes());
        output.writeBytes(bytes);
        return output.toBytes();
    }

    /** Reads the result of {@link #toBytes}. */
    public static StoredValue ofBytes(byte[] bytes, KryoCodec codec) {
        return ofBytes(bytes, new ShapeReader(codec.schemas()));
    }

    /** Returns a reader of the results of {@link #toBytes} that parses recurring schemas only once. Not thread-safe. */
    public static Function<byte[], StoredValue> reader(KryoCodec codec) {
        ShapeReader shapes = new ShapeReader(codec.schemas());
        return bytes -> ofBytes(bytes, shapes);
    }

    private static StoredValue ofBytes(byte[] bytes, ShapeReader shapes) {
        Input input = new Input(bytes);
        byte[] schemas = input.readBytes(input.readVarInt(true));
        return ofRemaining(input, shapes.read(schemas, 0, schemas.length));
    }

    private static void writeWithLength(Output output, byte[] bytes) {
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @param read the schemas that the enclosing object has read so far; is extended
     */
    public static StoredValue read(Kryo kryo, Input input, List<ClassShapes> read) {
        int number = input.readVarInt(true);
        if (number == read.size()) {
            byte[] schemas = input.readBytes(input.readVarInt(true));
            read.add(((UittoKryo) kryo).shapeReader().read(schemas, 0, schemas.length));
        } else if (number < 0 || number > read.size()) {
            throw new KryoException("Cannot deserialize a stored value: it refers to set " + number
                    + " of class schemas, but the data has defined only " + read.size() + " sets so far.");
        }
        return new StoredValue(input.readBytes(input.readVarInt(true)), read.get(number));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StoredValue that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
