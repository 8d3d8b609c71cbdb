package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.UUID;
import java.util.function.Function;

/**
 * Writes the elements of unordered collections, such as a HashSet, in an order that depends only on their values. So
 * equal collections have equal bytes, regardless of the JVM and the insertion history. Readers are not affected.
 */
public final class CanonicalOrder {
    /**
     * The classes whose natural order is total, consistent with equals and the same in every JVM. They are sorted
     * without serializing them first.
     */
    private static final Set<Class<?>> NATURAL = Set.of(
            String.class,
            Integer.class,
            Long.class,
            Short.class,
            Byte.class,
            Character.class,
            UUID.class,
            BigInteger.class,
            Instant.class,
            Duration.class,
            LocalDate.class);

    /**
     * An element and the range of its serialized bytes.
     *
     * @param prefix the first eight bytes, which decide most comparisons
     */
    private record SerializedElement(Object item, long prefix, int from, int to) {}

    /** Implemented by the Kryo instance that writes. */
    public interface Context {
        /** Returns an empty output for the caller's exclusive use. */
        Output takeScratch();

        /** Returns an output from {@link #takeScratch} for reuse. */
        void releaseScratch(Output scratch);

        /** Returns whether the bytes of a value are independent of the values that were written before it. */
        boolean writesPositionIndependently();
    }

    private CanonicalOrder() {}

    /** Returns whether {@code collection} is unordered and has more than one element. */
    static boolean appliesTo(Collection<?> collection) {
        return collection.size() > 1
                && !(collection instanceof List)
                && !collection.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    static void writeElements(Kryo kryo, Output output, Collection<?> elements) {
        write(kryo, output, elements.toArray(), element -> element, (_, _) -> {});
    }

    static void writeEntries(Kryo kryo, Output output, Collection<?> entries) {
        write(
                kryo,
                output,
                entries.toArray(),
                entry -> ((Map.Entry<?, ?>) entry).getKey(),
                (entry, index) ->
                        CollectionElementCodec.writeElement(kryo, output, ((Map.Entry<?, ?>) entry).getValue(), index));
    }

    /** Writes the data that follows an element, such as the value of a key. */
    private interface SuffixWriter {
        void write(Object item, int index);
    }

    private static void write(
            Kryo kryo, Output output, Object[] items, Function<Object, Object> key, SuffixWriter suffix) {
        if (hasNaturalOrder(items, key)) {
            Arrays.sort(items, Comparator.comparing(item -> natural(key.apply(item))));
        } else if (((Context) kryo).writesPositionIndependently()) {
            writeByBytes(kryo, output, items, key, suffix);
            return;
        } // Otherwise this is a command: its bytes are never compared, and its actor references may refer to
        // earlier ones.
        for (int i = 0; i < items.length; i++) {
            CollectionElementCodec.writeElement(kryo, output, key.apply(items[i]), i);
            suffix.write(items[i], i);
        }
    }

    private static boolean hasNaturalOrder(Object[] items, Function<Object, Object> key) {
        Object first = key.apply(items[0]);
        if (first == null || !NATURAL.contains(first.getClass())) {
            return false;
        }
        for (Object item : items) {
            Object other = key.apply(item);
            if (other == null || other.getClass() != first.getClass()) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked")
    private static Comparable<Object> natural(Object key) {
        return (Comparable<Object>) key;
    }

    private static void writeByBytes(
            Kryo kryo, Output output, Object[] items, Function<Object, Object> key, SuffixWriter suffix) {
        Output scratch = ((Context) kryo).takeScratch();
        SerializedElement[] written = new SerializedElement[items.length];
        for (int i = 0; i < items.length; i++) {
            int from = scratch.position();
            CollectionElementCodec.writeElement(kryo, scratch, key.apply(items[i]), i);
            written[i] = new SerializedElement(
                    items[i], prefix(scratch.getBuffer(), from, scratch.position()), from, scratch.position());
        }
        byte[] bytes = scratch.getBuffer();
        Arrays.sort(written, (a, b) -> {
            int byHead = Long.compareUnsigned(a.prefix, b.prefix);
            return byHead != 0 ? byHead : Arrays.compareUnsigned(bytes, a.from, a.to, bytes, b.from, b.to);
        });
        for (int i = 0; i < written.length; i++) {
            output.writeBytes(bytes, written[i].from, written[i].to - written[i].from);
            suffix.write(written[i].item, i);
        }
        ((Context) kryo).releaseScratch(scratch);
    }

    private static long prefix(byte[] bytes, int from, int to) {
        long prefix = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix = prefix << 8 | (from + i < to ? bytes[from + i] & 0xff : 0);
        }
        return prefix;
    }
}
