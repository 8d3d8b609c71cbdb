package org.uitto.kryo.internal.builtin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.kryo.CodecTest;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.Messages;

/** Equal collections have equal bytes, whatever their history. */
final class CanonicalOrderTest extends CodecTest {
    /** Lists of keys; some have equal hash codes, so that a HashMap keeps them in insertion order. */
    static List<List<Object>> keys() {
        return List.of(
                List.of("Aa", "BB", "C#", "a", "b", ""),
                List.of(1, 17, 33, 65_537, -1),
                List.of(1L, 1L << 32, 7L),
                List.of(Messages.Suit.CLUBS, Messages.Suit.HEARTS),
                List.of("Aa", 1, 'c', 2L),
                List.of(new Messages.Incremented(1), new Messages.Incremented(-2), new Messages.Reset()),
                List.of(Set.of("Aa", "BB"), Set.of("C#"), Map.of("Aa", Set.of(1, 17), "BB", Set.of())));
    }

    private static Map<Object, Object> grown(List<Object> keys, int capacity) {
        Map<Object, Object> map = new HashMap<>(capacity);
        keys.forEach(key -> map.put(key, keys.indexOf(key)));
        return map;
    }

    private static List<Object> reversed(List<Object> keys) {
        List<Object> reversed = new ArrayList<>(keys);
        Collections.reverse(reversed);
        return reversed;
    }

    @ParameterizedTest
    @MethodSource("keys")
    void equalCollectionsHaveEqualBytes(List<Object> keys) throws Exception {
        Map<Object, Object> map = grown(keys, 4);
        Map<Object, Object> other = new HashMap<>(1_024);
        reversed(keys).forEach(key -> other.put(key, map.get(key)));

        for (Function<Map<Object, Object>, Object> form : List.<Function<Map<Object, Object>, Object>>of(
                same -> same,
                Collections::unmodifiableMap,
                same -> new HashSet<>(same.keySet()),
                same -> Collections.unmodifiableSet(new HashSet<>(same.keySet())),
                same -> new Messages.Holder(same))) {
            assertArrayEquals(codec.toBytes(form.apply(map)), codec.toBytes(form.apply(other)));
            assertEquals(form.apply(map), roundTrip(form.apply(other)));
        }
    }

    /**
     * The JDK randomizes the order of these collections per JVM, so only fixed bytes can show that it has no effect.
     */
    @Test
    void immutableCollectionsHaveTheSameBytesInEachJvm() throws Exception {
        assertEquals("0306020604" + "0606", hex(Set.of(3, 1, 2)));
        assertEquals("030a82610602" + "0a82620604" + "0a82630606", hex(Map.of("c", 3, "a", 1, "b", 2)));
        assertEquals("020602" + "0a8261", hex(Set.of("a", 1)));
    }

    private String hex(Object value) throws KryoSerializationException {
        return HexFormat.of().formatHex(codec.toBytes(value));
    }

    @Test
    void preservesInsertionOrderOfLinkedCollections() throws Exception {
        LinkedHashMap<Object, Object> map = new LinkedHashMap<>();
        map.put("b", 1);
        map.put("a", 2);

        for (Map<Object, Object> ordered : List.of(map, Collections.unmodifiableMap(map))) {
            assertEquals(List.of("b", "a"), new ArrayList<>(((Map<?, ?>) roundTrip(ordered)).keySet()));
        }
        Set<Object> set = new LinkedHashSet<>(map.keySet());
        assertEquals(List.of("b", "a"), new ArrayList<>((Set<?>) roundTrip(set)));
        assertEquals(List.of("b", "a"), new ArrayList<>((Set<?>) roundTrip(Collections.unmodifiableSet(set))));
    }
}
