package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableBiMap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Table;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.AmortizedPQueue;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.IntTreePMap;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.kryo.internal.ThirdPartyCollectionType;
import scala.collection.IterableOnce;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;
import scala.reflect.ClassTag;

@SuppressWarnings({"unchecked", "rawtypes"}) // Scala's factories, called from Java.
final class LibraryCollectionsTest {
    enum Size {
        S,
        M,
        L,
        XL,
        XXL
    }

    record Holder(Object value) {}

    /** An {@code object Suit extends Enumeration}, as the Scala compiler generates it. */
    @SuppressWarnings("DollarSignInName")
    static final class Suit$ extends scala.Enumeration {
        static final Suit$ MODULE$ = new Suit$();

        private Suit$() {
            Value("hearts");
        }
    }

    /** Holds a value in serialized form, as the state of an entity type does. */
    @DefaultSerializer(Passivated.ValueSerializer.class)
    record Passivated(RestingValue value) {
        public static final class ValueSerializer extends Serializer<Passivated> {
            @Override
            public void write(Kryo kryo, Output output, Passivated passivated) {
                passivated.value().write(kryo, output);
            }

            @Override
            public Passivated read(Kryo kryo, Input input, Class<? extends Passivated> type) {
                return new Passivated(RestingValue.read(kryo, input));
            }
        }
    }

    static final class Bean {
        Object value = "";
    }

    private static final String OWN = """
            uitto.kryo.registrations { "%s" = 5000, "%s" = 5001, "%s" = 5002, "%s" = 5003, "%s" = 5004 }
            """.formatted(
                    Size.class.getName(),
                    Holder.class.getName(),
                    Bean.class.getName(),
                    Passivated.class.getName(),
                    Suit$.class.getName());

    /** The lines that version 0.2 asked for, and two that it refused or that lost data. */
    private static final String LIBRARIES = """
            uitto.kryo.registrations {
              "scala.collection.immutable.HashMap" = 6000, "scala.collection.immutable.BitmapIndexedMapNode" = 6001
              "scala.collection.immutable.Nil$" = 6002, "scala.collection.immutable.$colon$colon" = 6003
              "scala.math.BigDecimal" = 6004, "scala.collection.mutable.ListBuffer" = 6005
              "io.vavr.collection.List$Cons" = 6006, "io.vavr.collection.List$Nil" = 6007, "io.vavr.collection.HashMap" = 6008
              "io.vavr.collection.HashArrayMappedTrieModule$IndexedNode" = 6009
              "io.vavr.collection.HashArrayMappedTrieModule$LeafSingleton" = 6010
              "com.google.common.collect.RegularImmutableList" = 6011, "com.google.common.collect.HashMultimap" = 6012
              "org.pcollections.ConsPStack" = 6013, "com.google.common.collect.HashMultiset" = 6014
            }
            """;

    private static final ActorSystem<Void> PLAIN = start(OWN);
    private static final ActorSystem<Void> REGISTERED = start(OWN + LIBRARIES);

    private static ActorSystem<Void> start(String settings) {
        return ActorSystem.create(
                Behaviors.empty(),
                "values",
                ConfigFactory.parseString(settings + "pekko.loglevel = WARNING")
                        .withFallback(ConfigFactory.defaultReference()));
    }

    @AfterAll
    static void stop() {
        PLAIN.terminate();
        REGISTERED.terminate();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 40, 3_000})
    void everyCollectionIsReadBackAtAnyLengthWithOrWithoutARegistration(int length) throws Exception {
        RoundTripComparisonRules rules = new RoundTripComparisonRules(_ -> false, false, Set.of());
        for (Object value : values(length)) {
            Bean bean = new Bean();
            bean.value = value;
            for (ActorSystem<Void> system : List.of(PLAIN, REGISTERED)) {
                for (Object copy : List.of(
                        copy(system, value),
                        ((Holder) copy(system, new Holder(value))).value(),
                        ((Bean) copy(system, bean)).value)) {
                    String name = value.getClass().getName();
                    assertEquals(Optional.empty(), rules.loss(value, copy), name);
                    assertEquals(
                            ThirdPartyCollectionType.of(value.getClass()),
                            ThirdPartyCollectionType.of(copy.getClass()),
                            name);
                    boolean lacksEquals = value instanceof AmortizedPQueue
                            || value instanceof scala.collection.mutable.PriorityQueue
                            || name.contains("LowPriorityOrderingImplicits");
                    assertTrue(value.equals(copy) || lacksEquals, name);
                }
            }
        }
    }

    @Test
    void theValuesOfThisTestCoverEveryType() {
        Set<Integer> covered = Stream.of(3, 40)
                .flatMap(length -> values(length).stream())
                .map(value -> Objects.requireNonNull(
                                ThirdPartyCollectionType.of(value.getClass()),
                                value.getClass().getName())
                        .tag())
                .collect(Collectors.toSet());

        assertEquals(
                ThirdPartyCollectionType.all().stream()
                        .map(ThirdPartyCollectionType::tag)
                        .collect(Collectors.toSet()),
                covered);
    }

    @Test
    void aRegisteredCollectionIsWrittenAsVersion02WroteItWhereThatWorks() throws Exception {
        Holder holder =
                new Holder(CollectionConverters.asScala(List.of("a", "b")).toList());

        assertEquals(
                "01f42e0a8261f42e0a8262f32e",
                HexFormat.of().formatHex(KryoCodec.get(REGISTERED).toBytes(holder)));
    }

    @Test
    void findsTheEnumKeysOfAMapThatVersion02WroteInAnotherJvm() throws Exception {
        byte[] bytes = HexFormat.of()
                .parseHex(
                        "01f12ef22ee5f2ff46140a89275858cc06028927825306028927824c0602892758cc06028927824d0602b8a08020000f0567c66637090ea073df89e866a0484544c0d8dc260a");

        var map = (scala.collection.immutable.HashMap<Size, Integer>)
                ((Holder) KryoCodec.get(REGISTERED).fromBytes(5001, bytes, 0, bytes.length)).value();

        assertEquals(
                List.of(Size.values()),
                Stream.of(Size.values()).filter(map::contains).toList());
    }

    @Test
    void aRegisteredMapWithEnumKeysHasTheFormatOfVersion02ExceptInAChecksum() throws Exception {
        Map<Size, Integer> entries = Map.of(Size.S, 1, Size.M, 2, Size.XL, 3);
        for (Object map : List.of(
                scala.collection.immutable.HashMap.from(CollectionConverters.asScala(entries)),
                io.vavr.collection.HashMap.ofAll(entries))) {
            KryoCodec codec = KryoCodec.get(REGISTERED);
            Holder holder = new Holder(map);
            byte[] withoutHashCodes = KryoCodec.get(PLAIN).toBytes(holder);
            Passivated passivated = new Passivated(codec.rest(holder));

            assertEquals(map instanceof io.vavr.collection.Map ? 6008 : 6000, codec.idOf(map));
            assertFalse(Arrays.equals(withoutHashCodes, codec.toBytes(holder)));
            assertEquals(holder, copy(REGISTERED, holder));
            assertArrayEquals(withoutHashCodes, CanonicalForm.of(() -> codec.toBytes(holder)));
            assertArrayEquals(
                    KryoCodec.get(PLAIN)
                            .toBytes(new Passivated(KryoCodec.get(PLAIN).rest(holder))),
                    CanonicalForm.of(() -> codec.toBytes(passivated)));
        }
    }

    @Test
    void equalCollectionsWithoutAnOrderHaveEqualBytes() throws Exception {
        List<String> colliding = List.of("Aa", "BB");
        List<String> reversed = List.of("BB", "Aa");

        assertArrayEquals(
                KryoCodec.get(PLAIN).toBytes(io.vavr.collection.HashSet.ofAll(colliding)),
                KryoCodec.get(PLAIN).toBytes(io.vavr.collection.HashSet.ofAll(reversed)));
    }

    @Test
    void theKeysOfAnOrderedScalaMapHaveTheBytesOfTheirCopy() throws Exception {
        Map<Integer, String> entries = IntStream.range(0, 9).boxed().collect(Collectors.toMap(i -> i, _ -> "v"));
        Object keys = scala.collection.immutable.VectorMap.from(CollectionConverters.asScala(entries))
                .keySet();

        assertArrayEquals(
                KryoCodec.get(PLAIN).toBytes(keys), KryoCodec.get(PLAIN).toBytes(copy(PLAIN, keys)));
    }

    @Test
    void refusesALambdaAsComparatorAndAMapWithADefault() {
        Object sorted = io.vavr.collection.TreeSet.of(Comparator.comparingInt(String::length), "a");
        Object withDefault = new scala.collection.immutable.Map.Map1<>("a", 1).withDefaultValue(0);

        assertThrows(KryoSerializationException.class, () -> copy(PLAIN, sorted));
        assertThrows(KryoSerializationException.class, () -> copy(PLAIN, withDefault));
    }

    private static Object copy(ActorSystem<?> system, Object value) throws KryoSerializationException {
        KryoCodec codec = KryoCodec.get(system);
        byte[] bytes = codec.toBytes(value);
        return codec.fromBytes(codec.idOf(value), bytes, 0, bytes.length);
    }

    private static List<Object> values(int length) {
        List<Integer> list =
                IntStream.range(0, length).mapToObj(i -> (i * 7919) % 10_007).toList();
        Map<Integer, String> map = new LinkedHashMap<>();
        list.forEach(key -> map.put(key, "v" + key));
        List<Object> values = new ArrayList<>();
        addScala(
                values,
                CollectionConverters.asScala(list),
                CollectionConverters.asScala(map).toList());
        addGuava(values, list, map);
        addVavr(values, list, map);
        addPCollections(values, list, map);
        return values;
    }

    private static void addScala(List<Object> values, IterableOnce list, IterableOnce map) {
        scala.Function1 identity = scala.$less$colon$less$.MODULE$.refl();
        Ordering comparables = Ordering.ordered(identity);
        Ordering ints = Ordering.Int$.MODULE$;
        Collections.addAll(
                values,
                scala.collection.immutable.List$.MODULE$.from(list),
                scala.collection.immutable.Vector$.MODULE$.from(list),
                scala.collection.immutable.Queue$.MODULE$.from(list),
                scala.collection.immutable.ArraySeq$.MODULE$.from(list, ClassTag.Int()),
                scala.collection.immutable.Set$.MODULE$.from(list),
                scala.collection.immutable.HashSet$.MODULE$.from(list),
                scala.collection.immutable.ListSet$.MODULE$.from(list),
                scala.collection.immutable.TreeSet$.MODULE$.from(list, ints.reverse()),
                scala.collection.immutable.Map$.MODULE$.from(map),
                scala.collection.immutable.HashMap$.MODULE$.from(map),
                scala.collection.immutable.HashMap$.MODULE$.from(map).keySet(),
                scala.collection.immutable.ListMap$.MODULE$.from(map),
                scala.collection.immutable.VectorMap$.MODULE$.from(map),
                scala.collection.immutable.TreeMap$.MODULE$.from(map, ints),
                new scala.collection.immutable.Range.Inclusive(1, 9, 2),
                scala.collection.mutable.ArrayBuffer$.MODULE$.from(list),
                scala.collection.mutable.ListBuffer$.MODULE$.from(list),
                scala.collection.mutable.Queue$.MODULE$.from(list),
                scala.collection.mutable.Stack$.MODULE$.from(list),
                scala.collection.mutable.ArrayDeque$.MODULE$.from(list),
                scala.collection.mutable.HashSet$.MODULE$.from(list),
                scala.collection.mutable.LinkedHashSet$.MODULE$.from(list),
                scala.collection.mutable.TreeSet$.MODULE$.from(list, ints),
                scala.collection.mutable.HashMap$.MODULE$.from(map),
                scala.collection.mutable.LinkedHashMap$.MODULE$.from(map),
                scala.collection.mutable.TreeMap$.MODULE$.from(map, ints),
                scala.collection.immutable.SeqMap$.MODULE$.from(map),
                scala.collection.immutable.BitSet$.MODULE$.fromSpecific(list),
                scala.collection.immutable.IntMap$.MODULE$.from(map),
                scala.collection.immutable.LongMap.singleton(1L, "a"),
                scala.collection.mutable.BitSet$.MODULE$.fromSpecific(list),
                scala.collection.mutable.PriorityQueue.from(list, ints),
                scala.collection.immutable.TreeSet$.MODULE$.from(list, comparables),
                scala.concurrent.duration.Duration.create("90 seconds"),
                scala.concurrent.duration.Duration.Inf(),
                scala.concurrent.duration.FiniteDuration.FiniteDurationIsOrdered$.MODULE$,
                scala.runtime.BoxedUnit.UNIT,
                Suit$.MODULE$.withName("hearts"),
                identity,
                comparables,
                Ordering.Tuple2(ints, ints),
                Ordering.Tuple3(ints, ints, ints.reverse()),
                scala.Option.apply(Size.M),
                scala.Option.empty(),
                new scala.util.Left<>("no"),
                new scala.util.Right<>(1),
                new scala.Tuple3<>(1, "a", null),
                scala.math.BigInt.apply(7),
                new scala.math.BigDecimal(new BigDecimal("9.99")),
                ints,
                ints.reverse());
    }

    private static void addGuava(List<Object> values, List<Integer> list, Map<Integer, String> map) {
        ImmutableListMultimap<Integer, Integer> byRest = Multimaps.index(list, number -> number % 3);
        Table<Integer, Integer, String> table = HashBasedTable.create();
        map.forEach((key, value) -> table.put(key % 3, key, value));
        Collections.addAll(
                values,
                ImmutableList.copyOf(list),
                ImmutableSet.copyOf(list),
                ImmutableSortedSet.copyOf(Comparator.reverseOrder(), list),
                ImmutableMap.copyOf(map),
                ImmutableBiMap.copyOf(map),
                ImmutableSortedMap.copyOf(map),
                HashBiMap.create(map),
                ImmutableMultiset.copyOf(byRest.keys()),
                HashMultiset.create(byRest.keys()),
                LinkedHashMultiset.create(byRest.keys()),
                byRest,
                ImmutableSetMultimap.copyOf(byRest),
                LinkedListMultimap.create(byRest),
                LinkedHashMultimap.create(byRest),
                HashMultimap.create(byRest),
                ArrayListMultimap.create(byRest),
                table,
                ImmutableTable.copyOf(table),
                com.google.common.base.Optional.of(1),
                com.google.common.base.Optional.absent(),
                com.google.common.collect.Ordering.natural(),
                com.google.common.collect.Ordering.natural().reverse());
    }

    private static void addVavr(List<Object> values, List<Integer> list, Map<Integer, String> map) {
        Collections.addAll(
                values,
                io.vavr.collection.List.ofAll(list),
                io.vavr.collection.Vector.ofAll(list),
                io.vavr.collection.Array.ofAll(list),
                io.vavr.collection.Queue.ofAll(list),
                io.vavr.collection.HashSet.ofAll(list),
                io.vavr.collection.LinkedHashSet.ofAll(list),
                io.vavr.collection.TreeSet.ofAll(Comparator.reverseOrder(), list),
                io.vavr.collection.PriorityQueue.ofAll(list),
                io.vavr.collection.HashMap.ofAll(map),
                io.vavr.collection.LinkedHashMap.ofAll(map),
                io.vavr.collection.TreeMap.ofAll(map),
                io.vavr.control.Option.some(null),
                io.vavr.control.Option.none(),
                io.vavr.control.Either.left(1),
                io.vavr.control.Either.right(1),
                io.vavr.Tuple.of(1, "a"),
                io.vavr.collection.TreeSet.of(1).comparator());
    }

    private static void addPCollections(List<Object> values, List<Integer> list, Map<Integer, String> map) {
        Collections.addAll(
                values,
                TreePVector.from(list),
                ConsPStack.empty().plusAll(list),
                AmortizedPQueue.empty().plusAll(list),
                HashTreePSet.from(list),
                OrderedPSet.from(list),
                TreePSet.from(Comparator.reverseOrder(), list),
                HashTreePBag.from(list).plusAll(list),
                HashTreePMap.from(map),
                OrderedPMap.from(map),
                IntTreePMap.from(map),
                TreePMap.from(map));
    }
}
