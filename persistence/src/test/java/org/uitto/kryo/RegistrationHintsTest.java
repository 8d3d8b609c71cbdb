package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.net.URI;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The registration that is suggested for a class without an id works. */
final class RegistrationHintsTest extends CodecTest {
    private static final Pattern LINE = Pattern.compile("uitto\\.kryo\\.registrations \\{ .* }");

    record Delivery(URI to, Optional<Parcel> parcel, Map<String, List<Parcel[]>> more) {}

    record Parcel(
            Kind kind,
            @SuppressWarnings("ArrayRecordComponent") int[][] sizes) {}

    enum Kind {
        SMALL
    }

    static Stream<Arguments> registrable() {
        return Stream.<Object>of(
                        new int[][] {{1, 2}, {}},
                        new String[][] {{"a"}},
                        Map.entry("a", 1),
                        new AbstractMap.SimpleImmutableEntry<>("a", Optional.empty()),
                        new AbstractMap.SimpleEntry<>("a", 1),
                        URI.create("https://example.com/a?b#c"),
                        new File("a/b"),
                        Currency.getInstance("EUR"),
                        new Parcel[0],
                        Kind.SMALL)
                .map(Arguments::of);
    }

    private static Optional<String> line(String message) {
        Matcher line = LINE.matcher(message);
        return line.find() ? Optional.of(line.group()) : Optional.empty();
    }

    private String refusalOf(Object value) {
        return String.valueOf(assertThrows(UnregisteredClassException.class, () -> codec.toBytes(value))
                .getMessage());
    }

    @ParameterizedTest
    @MethodSource("registrable")
    void theProposedLineIsAccepted(Object value) throws Exception {
        ActorSystem<Object> next = startSystem(line(refusalOf(value)).orElseThrow());
        try {
            KryoCodec knowing = KryoCodec.get(next);
            byte[] bytes = knowing.toBytes(value);

            Object read = knowing.fromBytes(knowing.idOf(value), bytes, 0, bytes.length);

            assertTrue(Arrays.deepEquals(new Object[] {value}, new Object[] {read}), () -> "read " + read);
        } finally {
            next.terminate();
        }
    }

    @Test
    void noLineIsProposedThatWouldBeRefused() {
        Map<String, Integer> map = new HashMap<>(Map.of("a", 1));

        for (Object value : List.of(map.keySet(), map.values(), new IllegalStateException("no"), new Thread("t"))) {
            assertEquals(Optional.empty(), line(refusalOf(value)), refusalOf(value));
        }
        assertTrue(refusalOf(map.keySet()).contains("Set.copyOf"));
        assertTrue(refusalOf(new IllegalStateException("no")).contains("String.valueOf"));
    }

    @Test
    void proposesAllMissingRegistrationsAtOnce() {
        String missing = codec.missingRegistrations(List.of(Delivery.class)).orElseThrow();

        ActorSystem<Object> next = startSystem(line(missing).orElseThrow());
        try {
            assertEquals(Optional.empty(), KryoCodec.get(next).missingRegistrations(List.of(Delivery.class)));
        } finally {
            next.terminate();
        }
        for (Class<?> type :
                List.of(Delivery.class, Parcel.class, Kind.class, Parcel[].class, int[][].class, URI.class)) {
            assertTrue(missing.contains("\"" + type.getTypeName() + "\" = "), missing);
        }
        assertFalse(missing.contains("Optional"), missing);
    }

    @Test
    void ignoresTypesKnownOnlyAtRuntime() {
        record Open(Object any, Number number, List<?> list, AtomicLong inner) {}

        assertEquals(
                Optional.empty(),
                codec.missingRegistrations(
                        List.of(Messages.Order.class, Messages.Event.class, List.class, Runnable.class)));
        assertTrue(codec.missingRegistrations(List.of(Open.class)).isPresent());
    }
}
