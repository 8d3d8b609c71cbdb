package org.uitto.kryo.internal;

import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SEQUENCE;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SORTED_MAP;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Form;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Parts;
import scala.Option;
import scala.Product;
import scala.Tuple2;
import scala.collection.IterableFactory;
import scala.collection.IterableOnce;
import scala.collection.MapFactory;
import scala.collection.SortedIterableFactory;
import scala.collection.SortedMapFactory;
import scala.collection.SortedOps;
import scala.collection.immutable.Range;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.BigInt;
import scala.math.Ordering;
import scala.reflect.ClassTag;
import scala.util.Either;
import scala.util.Left;
import scala.util.Right;

/** The collections and values of the Scala library, which Pekko depends on. Their tags are 1 to 49. */
@SuppressWarnings({"rawtypes", "unchecked"}) // Serialization knows no element types.
final class ScalaTypes {
    private static final String IMMUTABLE = "scala.collection.immutable.";
    private static final String MUTABLE = "scala.collection.mutable.";

    /** The orderings that are Scala objects. Stored data can name only these classes. */
    private static final String ORDERINGS =
            "scala.math.Ordering\\$(BigDecimal|BigInt|Boolean|Byte|Char|Int|Long|Short|String"
                    + "|Deprecated(Double|Float)Ordering|(Double|Float)\\$(Ieee|Total)Ordering)\\$";

    private ScalaTypes() {}

    static List<ThirdPartyCollectionType> all() {
        return Stream.of(immutable(), mutable(), values()).flatMap(List::stream).toList();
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
                value(14, IMMUTABLE + "Range", ScalaTypes::boundsOf, ScalaTypes::range));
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
                sortedMap(30, MUTABLE + "TreeMap", scala.collection.mutable.TreeMap$.MODULE$));
    }

    private static List<ThirdPartyCollectionType> values() {
        return List.of(
                value(
                        40,
                        "scala.Option",
                        ScalaTypes::componentsOf,
                        items -> items.isEmpty() ? Option.empty() : new scala.Some<>(items.get(0))),
                value(
                        41,
                        "scala.util.Either",
                        either -> Arrays.asList(((Either) either).isRight(), ((Product) either).productElement(0)),
                        items -> (Boolean) items.get(0) ? new Right<>(items.get(1)) : new Left<>(items.get(1))),
                new ThirdPartyCollectionType(
                        42,
                        "scala.Tuple\\d+",
                        SEQUENCE,
                        ScalaTypes::componentsOf,
                        parts -> Reflection.construct(
                                parts.loader(), "scala.Tuple" + parts.items().size(), parts.items())),
                value(
                        43,
                        "scala.math.BigInt",
                        number -> List.of(((BigInt) number).bigInteger()),
                        items -> BigInt.apply((BigInteger) items.get(0))),
                value(
                        44,
                        "scala.math.BigDecimal",
                        ScalaTypes::digitsOf,
                        items -> new scala.math.BigDecimal(
                                (BigDecimal) items.get(0), new MathContext((String) items.get(1)))),
                new ThirdPartyCollectionType(
                        45,
                        ORDERINGS,
                        SEQUENCE,
                        ordering -> List.of(ordering.getClass().getName()),
                        ScalaTypes::ordering),
                value(
                        46,
                        "scala.math.Ordering\\$Reverse",
                        reverse -> List.of(((Ordering) reverse).reverse()),
                        items -> ((Ordering) items.get(0)).reverse()));
    }

    private static ThirdPartyCollectionType collection(int tag, String names, Form form, IterableFactory factory) {
        return elements(tag, names, form, parts -> factory.from(elementsOf(parts)));
    }

    private static ThirdPartyCollectionType sortedSet(int tag, String names, SortedIterableFactory factory) {
        return elements(tag, names, SEQUENCE, parts -> factory.from(elementsOf(parts), orderingOf(parts)))
                .sortedBy(set -> ((SortedOps) set).ordering());
    }

    private static ThirdPartyCollectionType map(int tag, String names, Form form, MapFactory factory) {
        return new ThirdPartyCollectionType(
                tag, names, form, ScalaTypes::entriesOf, parts -> factory.from(tuplesOf(parts)));
    }

    private static ThirdPartyCollectionType sortedMap(int tag, String names, SortedMapFactory factory) {
        return new ThirdPartyCollectionType(
                        tag,
                        names,
                        SORTED_MAP,
                        ScalaTypes::entriesOf,
                        parts -> factory.from(tuplesOf(parts), orderingOf(parts)))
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

    private static ThirdPartyCollectionType value(
            int tag, String names, Function<Object, Iterable<?>> items, Function<List<Object>, Object> factory) {
        return new ThirdPartyCollectionType(tag, names, SEQUENCE, items, parts -> factory.apply(parts.items()));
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
        return (Ordering) Objects.requireNonNull(parts.comparator(), "A sorted collection has no ordering");
    }

    private static List<Object> componentsOf(Object value) {
        Product product = (Product) value;
        List<Object> components = new ArrayList<>();
        for (int i = 0; i < product.productArity(); i++) {
            components.add(product.productElement(i));
        }
        return components;
    }

    private static List<Object> boundsOf(Object value) {
        Range range = (Range) value;
        return List.of(range.start(), range.end(), range.step(), range.isInclusive());
    }

    private static Range range(List<Object> bounds) {
        int start = (Integer) bounds.get(0);
        int end = (Integer) bounds.get(1);
        int step = (Integer) bounds.get(2);
        return (Boolean) bounds.get(3) ? new Range.Inclusive(start, end, step) : new Range.Exclusive(start, end, step);
    }

    private static List<Object> digitsOf(Object value) {
        scala.math.BigDecimal number = (scala.math.BigDecimal) value;
        return List.of(number.bigDecimal(), number.mc().toString());
    }

    private static Object ordering(Parts parts) {
        String name = (String) parts.items().get(0);
        if (!name.matches(ORDERINGS) || !name.startsWith("scala.math.")) {
            throw new IllegalArgumentException("Unknown Scala ordering " + name);
        }
        return Reflection.constant(parts.loader(), name, "MODULE$");
    }
}
