package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.ConfigFactory;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.replicated.internal.codec.RoundTripCheck.RoundTripException;

// The classes here are written as applications write them, mistakes included.
@SuppressWarnings({
    "NullAway",
    "UnusedMethod",
    "UnusedVariable",
    "ClassCanBeStatic",
    "ArrayRecordComponent",
    "EqualsHashCode"
})
final class RoundTripCheckTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(settings()));

    private final RoundTripCheck check = new RoundTripCheck("state", KIT.system(), false, () -> 0);

    private static String settings() {
        StringBuilder text = new StringBuilder("uitto.kryo.registrations.\"java.util.concurrent.TimeUnit\" = 4999\n");
        int id = 5000;
        for (Class<?> type : RoundTripCheckTest.class.getDeclaredClasses()) {
            text.append("uitto.kryo.registrations.\"%s\" = %d\n".formatted(type.getName(), id++));
        }
        return text + "uitto.kryo.skip-round-trip-check = [\"" + Statistics.class.getName() + ".hits\"]";
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private record Box(Object content) {}

    private record Shelf(List<Object> boxes, Object label) {}

    static final class PackagePrivate {
        final int value;

        public PackagePrivate() {
            this(0);
        }

        PackagePrivate(int value) {
            this.value = value;
        }
    }

    static final class DerivedTotal {
        final List<Integer> items;
        final transient int total;

        DerivedTotal(List<Integer> items) {
            this.items = items;
            this.total = items.size();
        }

        int total() {
            return total;
        }
    }

    static final class MaintainedIndex {
        final List<String> items = new ArrayList<>();
        private final transient Map<Integer, List<String>> byLength = new HashMap<>();

        MaintainedIndex add(String item) {
            items.add(item);
            byLength.computeIfAbsent(item.length(), _ -> new ArrayList<>()).add(item);
            return this;
        }

        List<String> find(int length) {
            return byLength.get(length);
        }
    }

    static final class CreatedEmpty {
        private transient List<String> notes;

        List<String> notes() {
            if (notes == null) {
                notes = new ArrayList<>();
            }
            return notes;
        }
    }

    static final class LazyTotal {
        final List<Integer> items = List.of(1, 2);
        private transient Integer total;

        int total() {
            if (total == null) {
                total = items.stream().mapToInt(item -> item).sum();
            }
            return total;
        }
    }

    static final class LazyIndex {
        final List<String> items = List.of("a");
        private transient Set<String> index;
        private transient boolean isBuilt;

        boolean contains(String item) {
            if (!isBuilt) {
                rebuild();
            }
            return index.contains(item);
        }

        private void rebuild() {
            index = new HashSet<>(items);
            isBuilt = true;
        }
    }

    static final class Memo {
        final int factor = Integer.parseInt("3");
        private final transient Map<Integer, Integer> products = new HashMap<>();

        int times(int number) {
            return products.computeIfAbsent(number, key -> key * factor);
        }
    }

    /** Without a constructor that deserialization calls, the initial -1 is lost. */
    static final class LostSentinel {
        final int count;
        private transient int twice = -1;

        LostSentinel(int count) {
            this.count = count;
        }

        int twice() {
            if (twice < 0) {
                twice = 2 * count;
            }
            return twice;
        }
    }

    static final class Statistics {
        transient int hits;
    }

    final class Inner {
        Object outer() {
            return check;
        }
    }

    final class InnerWithoutUse {
        int count = 1;
    }

    static final class OwnedList extends ArrayList<String> {
        String owner;
    }

    static final class Ring extends AbstractList<String> {
        private final List<String> items = new ArrayList<>();
        private int capacity;

        int capacity() {
            return capacity;
        }

        @Override
        public String get(int index) {
            return items.get(index);
        }

        @Override
        public int size() {
            return items.size();
        }
    }

    record Cents(long amount) {
        Cents {
            amount *= 100;
        }
    }

    record Defensive(List<String> items) {
        Defensive {
            items = List.copyOf(items);
        }
    }

    record Digest(byte[] bytes) {}

    static final class StoredHash {
        final Object key;
        final int hash;

        StoredHash(Object key) {
            this.key = key;
            this.hash = Objects.hashCode(key);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    static final class Phase {
        static final Phase OPEN = new Phase("open");
        static final Phase CLOSED = new Phase("closed");
        final String name;

        private Phase(String name) {
            this.name = name;
        }
    }

    private static <T> T after(T value, Consumer<T> use) {
        use.accept(value);
        return value;
    }

    static Stream<Object> losslessValues() {
        return Stream.of(
                new PackagePrivate(7),
                after(new LazyTotal(), LazyTotal::total),
                after(new LazyIndex(), index -> index.contains("a")),
                after(new Memo(), memo -> memo.times(2)),
                after(new Statistics(), statistics -> statistics.hits++),
                new RoundTripCheckTest().new InnerWithoutUse(),
                new Defensive(List.of("a")),
                new Digest(new byte[] {1}),
                new StoredHash("stable"),
                new TreeMap<>(Comparator.reverseOrder()),
                Map.of(TimeUnit.DAYS, List.of(new PackagePrivate(1)), TimeUnit.HOURS, List.of()),
                Collections.unmodifiableSet(new TreeSet<>(List.of(2, 1))),
                Set.of(KIT.createTestProbe().ref()));
    }

    static Stream<Arguments> lossyValues() {
        Supplier<String> lambda = () -> "";
        return Stream.of(
                arguments(new DerivedTotal(List.of(1)), "at Box.content.total, the value changes", "Remove transient"),
                arguments(new MaintainedIndex().add("a"), "MaintainedIndex.byLength is transient", "Remove transient"),
                arguments(
                        after(new CreatedEmpty(), it -> it.notes().add("a")), "CreatedEmpty.notes", "Remove transient"),
                arguments(new LostSentinel(2), "LostSentinel.twice", "Remove transient"),
                arguments(new RoundTripCheckTest().new Inner(), "Inner is an inner", "static nested class"),
                arguments(lambda, "content of", "use a named class"),
                arguments(new TreeSet<>(Comparator.comparingInt(String::length)), "content of", "use a named class"),
                arguments(
                        after(new OwnedList(), list -> list.owner = "a"),
                        "OwnedList.owner, a value becomes null",
                        "Use a Java record"),
                arguments(after(new Ring(), ring -> ring.capacity = 3), "its field capacity", "Use a Java record"),
                arguments(new Cents(1), "Box.content.amount, the value changes", "pass it on unchanged"),
                arguments(Set.of(new PackagePrivate(1)), "PackagePrivate is not found again", "equals and hashCode"),
                arguments(Map.of(new Digest(new byte[1]), 1), "Digest is not found again", "equals and hashCode"),
                arguments(new StoredHash(TimeUnit.DAYS), "StoredHash.hash", "make it transient"),
                arguments(Phase.OPEN, "a constant of", "enum"),
                arguments(
                        after(new LinkedHashMap<>(4, 1, true), map -> map.putAll(Map.of(1, 1, 2, 2))),
                        "access order",
                        "insertion order"));
    }

    @ParameterizedTest
    @MethodSource("losslessValues")
    void acceptsValuesThatSurviveARoundTrip(Object value) {
        assertTrue(check.require(new Box(value), false));
    }

    @ParameterizedTest
    @MethodSource("lossyValues")
    void alwaysRefusesLossyValuesNamingFieldAndRemedy(Object value, String where, String remedy) {
        useUpFirstChecks(new Box("text"));

        for (int attempt = 0; attempt < 10; attempt++) {
            String message = refusalOf(new Box(value));
            assertTrue(message.startsWith("The state " + Box.class.getName()), message);
            assertTrue(message.contains(where) && message.contains(remedy), message);
        }
    }

    @Test
    void ignoresTheCachesInTheSchemasOfAStoredValue() throws KryoSerializationException {
        KryoCodec codec = KryoCodec.get(KIT.system());
        StoredValue stored = StoredValue.of(codec.rest(new Box("text")));
        ClassShapes copy = StoredValue.ofBytes(stored.toBytes(), codec).shapes();
        var _ = copy.and(codec.rest(new Shelf(List.of(), "")).shapes());

        assertEquals(
                Optional.empty(),
                new RoundTripComparisonRules(codec::hasCustomSerializer, false, Set.of()).loss(stored.shapes(), copy));
    }

    @Test
    void findsAClassThatFirstAppearsDeepInsideAValue() {
        useUpFirstChecks(new Shelf(new ArrayList<>(List.of(new Box(Optional.of("a")))), ""));
        List<Object> boxes = new ArrayList<>(Collections.nCopies(500, new Box(Optional.of("a"))));
        boxes.add(new Box(Optional.of(new Cents(1))));

        for (int i = 0; i < 10; i++) {
            assertTrue(refusalOf(new Shelf(boxes, "")).contains("Shelf.boxes[500]"));
        }
        String message = assertThrows(RoundTripException.class, () -> check.require(new Shelf(boxes, ""), true))
                .getMessage();

        assertTrue(message.contains("Shelf.boxes[500].content[0].amount"), message);
    }

    @Test
    void findsASkippedFieldWhenItFirstHasAValue() {
        useUpFirstChecks(new DerivedTotal(List.of()));

        assertTrue(refusalOf(new DerivedTotal(List.of(1))).contains("DerivedTotal.total"));
    }

    @Test
    void checksOnlyTheNewPartsOfALargeValue() {
        List<Object> many =
                IntStream.range(0, 100_000).<Object>mapToObj(Box::new).toList();
        check.require(new Shelf(many, ""), false);

        assertTrue(refusalOf(new Shelf(many, new Cents(1))).contains("at Cents.amount"));
    }

    @Test
    void refusesTheValueThatFirstExceedsTheDepthLimit() {
        Box[] chain = {new Box(null)};
        int[] length = {1};

        String message = assertThrows(RoundTripException.class, () -> {
                    for (; length[0] < 1_000; length[0]++) {
                        check.require(chain[0], false);
                        chain[0] = new Box(chain[0]);
                    }
                })
                .getMessage();

        assertEquals(256, length[0]);
        assertTrue(message.contains("max-depth"), message);
    }

    @Test
    void rejectsAChangedEventOrReplyWhateverCameBefore() {
        for (String role : List.of("event", "reply")) {
            RoundTripCheck unsampled = new RoundTripCheck(role, KIT.system(), false, () -> 0);
            for (int i = 0; i < 100; i++) {
                unsampled.require(new Box(new Cents(0)), false);

                assertThrows(RoundTripException.class, () -> unsampled.require(new Box(new Cents(1)), false));
            }
        }
    }

    @Test
    void trustsRecordsThatOnlyValidateAndCopy() {
        record Validated(List<String> items, int count) {
            Validated {
                if (count + 1 < 0) {
                    throw new IllegalArgumentException("Count " + count);
                }
                items = List.copyOf(items);
            }
        }
        record Switching(Object unit) {
            @SuppressWarnings("unused") // Its switch puts a dynamic constant into the class file.
            boolean isDays() {
                return switch (unit) {
                    case TimeUnit.DAYS -> true;
                    default -> false;
                };
            }
        }
        record Prefixed(String text) {
            @Override
            public String text() {
                return text.isEmpty() ? text : "#" + text;
            }
        }

        assertFalse(RecordAnalysis.computesComponents(Box.class));
        assertFalse(RecordAnalysis.computesComponents(Validated.class));
        assertFalse(RecordAnalysis.computesComponents(Switching.class));
        assertTrue(RecordAnalysis.onlyStoresComponents(Switching.class));
        assertTrue(RecordAnalysis.computesComponents(Prefixed.class));
    }

    @Test
    void aSampleRejectsTheValueAndEachRetry() {
        long[] nowMillis = {0};
        RoundTripCheck timed = new RoundTripCheck("state", KIT.system(), false, () -> nowMillis[0]);
        IntStream.range(0, 10).forEach(_ -> timed.require(new Cents(0), false));
        nowMillis[0] += 60_000;

        assertThrows(
                RoundTripException.class,
                () -> IntStream.range(0, 100).forEach(_ -> timed.require(new Cents(1), false)));

        for (int i = 0; i < 100; i++) {
            assertThrows(RoundTripException.class, () -> timed.require(new Cents(1), false));
            timed.require(new Cents(0), false);
        }
    }

    static final class Charged {
        transient long percent = 100;
    }

    @Test
    void alwaysChecksAClassWithATransientFieldAndPrintsNoValue() {
        for (String role : List.of("event", "reply", "state")) {
            RoundTripCheck unsampled = new RoundTripCheck(role, KIT.system(), false, () -> 0);
            IntStream.range(0, 100).forEach(_ -> unsampled.require(new Box(Map.of("anna", new Charged())), false));
            Box discounted = new Box(Map.of("anna", after(new Charged(), charged -> charged.percent = 73)));

            String message = "" + assertThrows(RoundTripException.class, () -> unsampled.require(discounted, false));

            assertTrue(message.contains("Box.content[key].percent") && message.contains("Remove transient"), message);
            assertFalse(message.contains("73") || message.contains("100") || message.contains("anna"), message);
        }
    }

    private void useUpFirstChecks(Object value) {
        for (int i = 0; i < 10; i++) {
            check.require(value, false);
        }
        assertFalse(check.require(value, false));
    }

    private String refusalOf(Object value) {
        return assertThrows(RoundTripException.class, () -> check.require(value, false))
                .getMessage();
    }
}
