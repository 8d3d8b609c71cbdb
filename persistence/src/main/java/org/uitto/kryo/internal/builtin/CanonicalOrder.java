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
 * Writes what has no order of its own, such as the elements of a HashSet, in one that depends on nothing but what they are: so equal
 * collections have equal bytes, whichever JVM and history they come from. Nobody who reads needs to know.
 */
public final class CanonicalOrder {
    /** Their natural order is total, agrees with equals, and is the same in every JVM. Sorting these costs no bytes. */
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
     * An element and where its bytes are.
     *
     * @param head the first of them, so that most comparisons end here
     */
    private record Written(Object item, long head, int from, int to) {}

    /** Implemented by the Kryo instance that writes. */
    public interface Context {
        /** Returns an empty output for the caller's exclusive use. */
        Output takeScratch();

        /** Returns an output from {@link #takeScratch} for reuse. */
        void giveBack(Output scratch);

        /** Returns whether the bytes of a value are independent of the values that were written before it. */
        boolean writesPositionIndependently();
    }

    private CanonicalOrder() {}

    /** Whether {@code collection} says nothing by its order. */
    static boolean isFor(Collection<?> collection) {
        return collection.size() > 1
                && !(collection instanceof List)
                && !collection.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    static void writeElements(Kryo kryo, Output output, Collection<?> elements) {
        write(kryo, output, elements.toArray(), element -> element, (element, index) -> {});
    }

    static void writeEntries(Kryo kryo, Output output, Collection<?> entries) {
        write(
                kryo,
                output,
                entries.toArray(),
                entry -> ((Map.Entry<?, ?>) entry).getKey(),
                (entry, index) ->
                        ElementSequence.writeElement(kryo, output, ((Map.Entry<?, ?>) entry).getValue(), index));
    }

    /** Writes what belongs to an element behind it. */
    private interface Rest {
        void write(Object item, int index);
    }

    private static void write(Kryo kryo, Output output, Object[] items, Function<Object, Object> key, Rest rest) {
        if (isNatural(items, key)) {
            Arrays.sort(items, Comparator.comparing(item -> natural(key.apply(item))));
        } else if (((Context) kryo).writesPositionIndependently()) {
            writeByBytes(kryo, output, items, key, rest);
            return;
        } // Else it is a command, whose bytes nobody compares, and whose references may name one that was written
        // before.
        for (int i = 0; i < items.length; i++) {
            ElementSequence.writeElement(kryo, output, key.apply(items[i]), i);
            rest.write(items[i], i);
        }
    }

    private static boolean isNatural(Object[] items, Function<Object, Object> key) {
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
            Kryo kryo, Output output, Object[] items, Function<Object, Object> key, Rest rest) {
        Output scratch = ((Context) kryo).takeScratch();
        Written[] written = new Written[items.length];
        for (int i = 0; i < items.length; i++) {
            int from = scratch.position();
            ElementSequence.writeElement(kryo, scratch, key.apply(items[i]), i);
            written[i] = new Written(
                    items[i], head(scratch.getBuffer(), from, scratch.position()), from, scratch.position());
        }
        byte[] bytes = scratch.getBuffer();
        Arrays.sort(written, (a, b) -> {
            int byHead = Long.compareUnsigned(a.head, b.head);
            return byHead != 0 ? byHead : Arrays.compareUnsigned(bytes, a.from, a.to, bytes, b.from, b.to);
        });
        for (int i = 0; i < written.length; i++) {
            output.writeBytes(bytes, written[i].from, written[i].to - written[i].from);
            rest.write(written[i].item, i);
        }
        ((Context) kryo).giveBack(scratch);
    }

    private static long head(byte[] bytes, int from, int to) {
        long head = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            head = head << 8 | (from + i < to ? bytes[from + i] & 0xff : 0);
        }
        return head;
    }
}
