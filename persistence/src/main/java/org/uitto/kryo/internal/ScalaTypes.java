package org.uitto.kryo.internal;

import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SEQUENCE;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SORTED_MAP;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Form;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Parts;
import scala.Tuple2;
import scala.collection.IterableFactory;
import scala.collection.IterableOnce;
import scala.collection.MapFactory;
import scala.collection.SortedIterableFactory;
import scala.collection.SortedMapFactory;
import scala.collection.SortedOps;
import scala.collection.immutable.MapOps;
import scala.collection.mutable.PriorityQueue;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;
import scala.reflect.ClassTag;

/** The collections of the Scala library, which Pekko depends on. Their tags are 1 to 39, except for that of a range. */
@SuppressWarnings({"rawtypes", "unchecked"}) // Serialization knows no element types.
final class ScalaTypes {
    private static final String IMMUTABLE = "scala.collection.immutable.";
    private static final String MUTABLE = "scala.collection.mutable.";

    /** The size up to which Scala's default set keeps the order of insertion. */
    private static final int MAX_SMALL_SET = 4;

    private ScalaTypes() {}

    static List<ThirdPartyCollectionType> all() {
        return Stream.of(immutable(), mutable(), ScalaValueTypes.all())
                .flatMap(List::stream)
                .toList();
    }

    /** See {@link ThirdPartyCollectionType#asRead}. The key set of a larger map that keeps its order is read as a hash set. */
    static Object asRead(Object value) {
        return value.getClass() == MapOps.ImmutableKeySet.class && ((scala.collection.Set) value).size() > MAX_SMALL_SET
                ? scala.collection.immutable.HashSet$.MODULE$.from((IterableOnce) value)
                : value;
    }

    private static List<ThirdPartyCollectionType> immutable() {
        return List.of(
                collection(1, IMMUTABLE + "List", SEQUENCE, scala.collection.immutable.List$.MODULE$),
                collection(2, IMMUTABLE + "Vector", SEQUENCE, scala.collection.immutable.Vector$.MODULE$),
                collection(3, IMMUTABLE + "Queue", SEQUENCE, scala.collection.immutable.Queue$.MODULE$),
                elements(
                        4,
                        IMMUTABLE + "ArraySeq",
                        SEQUENCE,
                        parts -> scala.collection.immutable.ArraySeq$.MODULE$.from(
                                elementsOf(parts), ClassTag.AnyRef())),
                collection(
                        5,
                        IMMUTABLE + "(Set\\$(Set[1-4]|EmptySet\\$)|MapOps\\$ImmutableKeySet)",
                        LINKED_SET,
                        scala.collection.immutable.Set$.MODULE$),
                collection(
                        6,
                        IMMUTABLE + "(HashSet|HashMap\\$HashKeySet)",
                        HASH_SET,
                        scala.collection.immutable.HashSet$.MODULE$),
                collection(7, IMMUTABLE + "ListSet", LINKED_SET, scala.collection.immutable.ListSet$.MODULE$),
                sortedSet(8, IMMUTABLE + "TreeSet", scala.collection.immutable.TreeSet$.MODULE$),
                map(9, IMMUTABLE + "Map\\$(Map[1-4]|EmptyMap\\$)", LINKED_MAP, scala.collection.immutable.Map$.MODULE$),
                map(10, IMMUTABLE + "HashMap", HASH_MAP, scala.collection.immutable.HashMap$.MODULE$),
                map(11, IMMUTABLE + "ListMap", LINKED_MAP, scala.collection.immutable.ListMap$.MODULE$),
                map(12, IMMUTABLE + "VectorMap", LINKED_MAP, scala.collection.immutable.VectorMap$.MODULE$),
                sortedMap(13, IMMUTABLE + "TreeMap", scala.collection.immutable.TreeMap$.MODULE$),
                map(
                        15,
                        IMMUTABLE + "SeqMap\\$(SeqMap[1-4]|EmptySeqMap\\$)",
                        LINKED_MAP,
                        scala.collection.immutable.SeqMap$.MODULE$),
                elements(
                        16,
                        IMMUTABLE + "BitSet",
                        SEQUENCE,
                        parts -> scala.collection.immutable.BitSet$.MODULE$.fromSpecific(elementsOf(parts))),
                entries(
                        17,
                        IMMUTABLE + "IntMap",
                        SORTED_MAP,
                        parts -> scala.collection.immutable.IntMap$.MODULE$.from(tuplesOf(parts))),
                entries(
                        18,
                        IMMUTABLE + "LongMap",
                        SORTED_MAP,
                        parts -> scala.collection.immutable.LongMap$.MODULE$.from(tuplesOf(parts))));
    }

    private static List<ThirdPartyCollectionType> mutable() {
        return List.of(
                collection(20, MUTABLE + "ArrayBuffer", SEQUENCE, scala.collection.mutable.ArrayBuffer$.MODULE$),
                collection(21, MUTABLE + "ListBuffer", SEQUENCE, scala.collection.mutable.ListBuffer$.MODULE$),
                collection(22, MUTABLE + "Queue", SEQUENCE, scala.collection.mutable.Queue$.MODULE$),
                collection(23, MUTABLE + "Stack", SEQUENCE, scala.collection.mutable.Stack$.MODULE$),
                collection(24, MUTABLE + "ArrayDeque", SEQUENCE, scala.collection.mutable.ArrayDeque$.MODULE$),
                collection(25, MUTABLE + "HashSet", HASH_SET, scala.collection.mutable.HashSet$.MODULE$),
                collection(26, MUTABLE + "LinkedHashSet", LINKED_SET, scala.collection.mutable.LinkedHashSet$.MODULE$),
                sortedSet(27, MUTABLE + "TreeSet", scala.collection.mutable.TreeSet$.MODULE$),
                map(28, MUTABLE + "HashMap", HASH_MAP, scala.collection.mutable.HashMap$.MODULE$),
                map(29, MUTABLE + "LinkedHashMap", LINKED_MAP, scala.collection.mutable.LinkedHashMap$.MODULE$),
                sortedMap(30, MUTABLE + "TreeMap", scala.collection.mutable.TreeMap$.MODULE$),
                elements(
                        31,
                        MUTABLE + "BitSet",
                        SEQUENCE,
                        parts -> scala.collection.mutable.BitSet$.MODULE$.fromSpecific(elementsOf(parts))),
                elements(
                                32,
                                MUTABLE + "PriorityQueue",
                                SEQUENCE,
                                parts -> PriorityQueue.from(elementsOf(parts), orderingOf(parts)))
                        .sortedBy(queue -> ((PriorityQueue) queue).ord()));
    }

    private static ThirdPartyCollectionType collection(int tag, String names, Form form, IterableFactory factory) {
        return elements(tag, names, form, parts -> factory.from(elementsOf(parts)));
    }

    private static ThirdPartyCollectionType sortedSet(int tag, String names, SortedIterableFactory factory) {
        return elements(tag, names, SEQUENCE, parts -> factory.from(elementsOf(parts), orderingOf(parts)))
                .sortedBy(set -> ((SortedOps) set).ordering());
    }

    private static ThirdPartyCollectionType map(int tag, String names, Form form, MapFactory factory) {
        return entries(tag, names, form, parts -> factory.from(tuplesOf(parts)));
    }

    private static ThirdPartyCollectionType entries(
            int tag, String names, Form form, ThirdPartyCollectionType.Factory factory) {
        return new ThirdPartyCollectionType(tag, names, form, ScalaTypes::entriesOf, factory);
    }

    private static ThirdPartyCollectionType sortedMap(int tag, String names, SortedMapFactory factory) {
        return entries(tag, names, SORTED_MAP, parts -> factory.from(tuplesOf(parts), orderingOf(parts)))
                .sortedBy(map -> ((SortedOps) map).ordering());
    }

    private static ThirdPartyCollectionType elements(
            int tag, String names, Form form, ThirdPartyCollectionType.Factory factory) {
        return new ThirdPartyCollectionType(
                tag,
                names,
                form,
                value -> CollectionConverters.asJava((scala.collection.Iterable<Object>) value),
                factory);
    }

    private static Iterable<?> entriesOf(Object map) {
        scala.collection.Map<Object, Object> typed = (scala.collection.Map<Object, Object>) map;
        return (Iterable<Object>) () -> CollectionConverters.asJava(
                typed.iterator().<Object>map(tuple -> new SimpleImmutableEntry<>(tuple._1(), tuple._2())));
    }

    private static IterableOnce elementsOf(Parts parts) {
        return CollectionConverters.asScala(parts.items().iterator());
    }

    private static IterableOnce tuplesOf(Parts parts) {
        return CollectionConverters.asScala(parts.items().stream()
                .map(item -> new Tuple2<Object, Object>(((Map.Entry) item).getKey(), ((Map.Entry) item).getValue()))
                .iterator());
    }

    private static Ordering orderingOf(Parts parts) {
        return (Ordering) Objects.requireNonNull(
                parts.comparator(), "Cannot deserialize a sorted Scala collection: its ordering is missing");
    }
}
