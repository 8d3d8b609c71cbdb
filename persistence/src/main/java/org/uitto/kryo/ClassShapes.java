package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.io.GuardedInput;
import org.uitto.kryo.internal.schema.ClassShape;

/**
 * The shapes of the classes by which some bytes were written: what their records, fields and constants were called, of which kind
 * they were, and in which order they stand. They travel beside the bytes, so that whoever has other versions of these classes reads
 * each value as what it was. Immutable.
 *
 * <p>Layout: version (1 byte), then the classes to the end of the bytes.
 */
@SuppressWarnings(
        "ReferenceEquality") // Most often they are the same, which is found out sooner than that they are equal.
public final class ClassShapes {
    /** The shapes of values that hold no object of a class that may change: there are none. */
    public static final ClassShapes NONE = new ClassShapes(List.of());

    private static final byte VERSION = 1;

    private final ClassShape[] byId;
    private final byte[] bytes;
    private volatile @Nullable Union latestUnion;
    /** Others that these are known to hold: the same are asked for again and again. Whichever thread sees which does not matter. */
    private @Nullable ClassShapes latestHeld;

    /** What came of joining these with others: the same are joined again and again. */
    private record Union(ClassShapes others, ClassShapes all) {}

    private ClassShapes(List<ClassShape> shapes) {
        this.byId = shapes.toArray(ClassShape[]::new);
        Arrays.sort(byId, Comparator.comparingInt(ClassShape::id));
        this.bytes = encoded();
    }

    static ClassShapes of(List<ClassShape> shapes) {
        return shapes.isEmpty() ? NONE : new ClassShapes(shapes);
    }

    private byte[] encoded() {
        if (byId.length == 0) {
            return new byte[0];
        }
        Output output = new Output(64, -1);
        output.writeByte(VERSION);
        for (ClassShape shape : byId) {
            shape.write(output);
        }
        return output.toBytes();
    }

    ClassShapes each(UnaryOperator<ClassShape> change) {
        return of(Arrays.stream(byId).map(change).toList());
    }

    int count() {
        return byId.length;
    }

    /** The {@code i}th, counted from 0, in the order of the classes' ids. */
    ClassShape at(int i) {
        return byId[i];
    }

    /** Whether there is none. */
    public boolean isEmpty() {
        return byId.length == 0;
    }

    /** How many bytes {@link #toBytes()} has. */
    public int lengthBytes() {
        return bytes.length;
    }

    /** These shapes as bytes; none if it is {@link #isEmpty() empty}. */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /** Writes what {@link #toBytes()} returns. */
    public void write(Output output) {
        output.writeBytes(bytes);
    }

    boolean isWrittenAs(byte[] array, int offset, int length) {
        return Arrays.equals(bytes, 0, bytes.length, array, offset, offset + length);
    }

    /**
     * What {@link #toBytes()} made.
     *
     * @throws IllegalArgumentException if the bytes are nothing of the kind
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
                throw new KryoException("Shapes of classes in layout " + version + " are not known: update this node.");
            }
            TreeMap<Integer, ClassShape> shapes = new TreeMap<>();
            while (input.remaining() > 0) {
                ClassShape shape = ClassShape.read(input);
                shapes.put(shape.id(), shape);
            }
            return of(List.copyOf(shapes.values()));
        } catch (KryoException e) {
            throw new IllegalArgumentException("The shapes of classes can't be read: " + e.getMessage(), e);
        }
    }

    /** The shape of the class with this id, or null. */
    @Nullable
    ClassShape find(int id) {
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

    /** Whether these hold all of {@code others}. Costs nothing worth mentioning if they were asked before. */
    public boolean holds(ClassShapes others) {
        if (others == latestHeld) {
            return true;
        }
        for (ClassShape shape : others.byId) {
            ClassShape own = find(shape.id());
            if (own != shape && !shape.equals(own)) {
                return false;
            }
        }
        latestHeld = others;
        return true;
    }

    boolean holds(ClassShape[] shapes, int count) {
        for (int i = 0; i < count; i++) {
            if (find(shapes[i].id()) != shapes[i]) {
                return false;
            }
        }
        return true;
    }

    /** These and {@code others}, which count for a class that both have. */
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
        TreeMap<Integer, ClassShape> all = new TreeMap<>();
        for (ClassShape shape : byId) {
            all.put(shape.id(), shape);
        }
        for (ClassShape shape : others.byId) {
            all.put(shape.id(), shape);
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
        return "shapes of " + Arrays.stream(byId).map(ClassShape::id).toList();
    }
}
