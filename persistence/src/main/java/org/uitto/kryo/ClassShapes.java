package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * The schemas of the classes with which some data was serialized: the names, types and order of their fields. They are
 * stored or sent with the data, so that a reader with other versions of these classes interprets each value correctly.
 * Immutable.
 *
 * <p>Layout: version (1 byte), then the class schemas up to the end of the bytes.
 */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
@InternalApi
public final class ClassShapes {
    /** The empty set of schemas, for values without objects of a class that can evolve. */
    public static final ClassShapes NONE = new ClassShapes(List.of());

    private static final byte VERSION = 1;

    private final ClassSchema[] byId;
    private final List<ClassSchema> ofKryo;
    private final byte[] bytes;
    private volatile @Nullable Union latestUnion;
    /** Caches the last argument for which {@link #holds(ClassShapes)} was true. Data races on it are harmless. */
    private @Nullable ClassShapes lastContained;

    /** Caches the last result of {@link #and}, which is usually called with the same argument. */
    private record Union(ClassShapes others, ClassShapes all) {}

    private ClassShapes(List<ClassSchema> schemas) {
        this.byId = schemas.toArray(ClassSchema[]::new);
        Arrays.sort(byId, Comparator.comparingInt(ClassSchema::id));
        this.ofKryo =
                Arrays.stream(byId).filter(schema -> !schema.isSignature()).toList();
        this.bytes = encoded();
    }

    static ClassShapes of(List<ClassSchema> schemas) {
        return schemas.isEmpty() ? NONE : new ClassShapes(schemas);
    }

    private byte[] encoded() {
        if (byId.length == 0) {
            return new byte[0];
        }
        Output output = new Output(64, -1);
        output.writeByte(VERSION);
        for (ClassSchema schema : byId) {
            schema.write(output);
        }
        return output.toBytes();
    }

    ClassShapes map(UnaryOperator<ClassSchema> change) {
        return of(Arrays.stream(byId).map(change).toList());
    }

    /** Returns the schemas of Kryo's classes, in the order of their ids. */
    public List<ClassSchema> all() {
        return ofKryo;
    }

    /** Returns only the {@linkplain ClassSchema#signature signatures}. */
    ClassShapes signatures() {
        return of(Arrays.asList(byId).subList(0, byId.length - ofKryo.size()));
    }

    /** Throws if a value with these schemas needs a migration that the classes of this node no longer have. */
    public void requireMigrations(ClassVersions versions) throws UnreadableBytesException {
        Optional<String> missing = isEmpty() ? Optional.empty() : versions.missingMigration(this::find);
        if (missing.isPresent()) {
            throw new UnreadableBytesException(missing.get(), null);
        }
    }

    /** Returns whether the data has a Pekko {@code ByteString} whose class the application has not registered. */
    public boolean hasByteString() {
        return find(ByteStringSerializer.ID) != null;
    }

    int count() {
        return byId.length;
    }

    /** Returns the schema at 0-based position {@code i}, in the order of the class ids. */
    ClassSchema at(int i) {
        return byId[i];
    }

    /** Returns whether there are no schemas. */
    public boolean isEmpty() {
        return byId.length == 0;
    }

    /** Returns the length of {@link #toBytes()}. */
    public int lengthBytes() {
        return bytes.length;
    }

    /** Returns the serialized schemas; no bytes if they are {@link #isEmpty() empty}. */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /** Writes the bytes of {@link #toBytes()}. */
    public void write(Output output) {
        output.writeBytes(bytes);
    }

    boolean isWrittenAs(byte[] array, int offset, int length) {
        return Arrays.equals(bytes, 0, bytes.length, array, offset, offset + length);
    }

    /**
     * Parses the result of {@link #toBytes()}.
     *
     * @throws IllegalArgumentException if the bytes are invalid
     */
    public static ClassShapes ofBytes(byte[] array, int offset, int length) {
        if (length == 0) {
            return NONE;
        }
        GuardedInput input = new GuardedInput();
        input.setBuffer(array, offset, length);
        try {
            byte version = input.readByte();
            if (version != VERSION) {
                throw new KryoException("Class schemas in format " + version + " are not supported: update this node.");
            }
            TreeMap<Integer, ClassSchema> schemas = new TreeMap<>();
            while (input.remaining() > 0) {
                ClassSchema schema = ClassSchema.read(input);
                schemas.put(schema.id(), schema);
            }
            return of(List.copyOf(schemas.values()));
        } catch (KryoException e) {
            throw new IllegalArgumentException("The class schemas cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns the schema of the class with this id, or null. */
    @Nullable
    ClassSchema find(int id) {
        int low = 0;
        int high = byId.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int found = byId[middle].id();
            if (found == id) {
                return byId[middle];
            } else if (found < id) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /**
     * Returns whether these schemas include all of {@code others}. A repeated call with the same argument is cached.
     */
    public boolean holds(ClassShapes others) {
        if (others == lastContained) {
            return true;
        }
        for (ClassSchema schema : others.byId) {
            ClassSchema own = find(schema.id());
            if (own != schema && !schema.equals(own)) {
                return false;
            }
        }
        lastContained = others;
        return true;
    }

    boolean holds(ClassSchema[] schemas, int count) {
        for (int i = 0; i < count; i++) {
            if (find(schemas[i].id()) != schemas[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the union with {@code others}, whose schema wins for a class that both have. */
    public ClassShapes and(ClassShapes others) {
        if (isEmpty() || others.isEmpty()) {
            return isEmpty() ? others : this;
        }
        Union latest = latestUnion;
        if (latest == null || latest.others != others) {
            latest = new Union(others, holds(others) ? this : union(others));
            latestUnion = latest;
        }
        return latest.all;
    }

    private ClassShapes union(ClassShapes others) {
        TreeMap<Integer, ClassSchema> all = new TreeMap<>();
        for (ClassSchema schema : byId) {
            all.put(schema.id(), schema);
        }
        for (ClassSchema schema : others.byId) {
            all.put(schema.id(), schema);
        }
        return of(List.copyOf(all.values()));
    }

    @Override
    public boolean equals(@Nullable Object object) {
        return object instanceof ClassShapes other && Arrays.equals(bytes, other.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "schemas of " + Arrays.stream(byId).map(ClassSchema::id).toList();
    }
}
