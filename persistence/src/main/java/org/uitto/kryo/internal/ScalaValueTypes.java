package org.uitto.kryo.internal;

import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SEQUENCE;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Parts;
import scala.$less$colon$less$;
import scala.Enumeration;
import scala.Function1;
import scala.Option;
import scala.Product;
import scala.collection.immutable.Range;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;
import scala.math.BigInt;
import scala.math.Ordering;
import scala.math.Ordering$;
import scala.runtime.BoxedUnit;
import scala.util.Either;
import scala.util.Left;
import scala.util.Right;

/** The values and orderings of the Scala library. Their tags are 14, 40 to 49 and 120 to 139. */
@SuppressWarnings({"rawtypes", "unchecked"}) // Serialization knows no element types.
final class ScalaValueTypes {
    /** The orderings that are Scala objects. Stored data can name only these classes. */
    private static final String ORDERINGS =
            "scala.math.Ordering\\$(BigDecimal|BigInt|Boolean|Byte|Char|Int|Long|Short|String"
                    + "|Deprecated(Double|Float)Ordering|(Double|Float)\\$(Ieee|Total)Ordering)\\$";

    private ScalaValueTypes() {}

    static List<ThirdPartyCollectionType> all() {
        return Stream.concat(values().stream(), orderings().stream()).toList();
    }

    private static List<ThirdPartyCollectionType> values() {
        return List.of(
                value(14, "scala.collection.immutable.Range", ScalaValueTypes::boundsOf, ScalaValueTypes::range),
                value(
                        40,
                        "scala.Option",
                        ScalaValueTypes::componentsOf,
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
                        ScalaValueTypes::componentsOf,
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
                        ScalaValueTypes::digitsOf,
                        items -> new scala.math.BigDecimal(
                                (BigDecimal) items.get(0), new MathContext((String) items.get(1)))),
                value(
                        47,
                        "scala.concurrent.duration.Duration",
                        ScalaValueTypes::partsOfDuration,
                        ScalaValueTypes::duration),
                constant(48, BoxedUnit.UNIT),
                value(
                        49,
                        "scala.Enumeration\\$Value",
                        value -> List.of(((Enumeration.Value) value).scala$Enumeration$$outerEnum(), value.toString()),
                        items -> ((Enumeration) items.get(0)).withName((String) items.get(1))));
    }

    private static List<ThirdPartyCollectionType> orderings() {
        Function1 identity = $less$colon$less$.MODULE$.refl();
        Ordering$ orderings = Ordering$.MODULE$;
        return List.of(
                new ThirdPartyCollectionType(
                        45,
                        ORDERINGS,
                        SEQUENCE,
                        ordering -> List.of(ordering.getClass().getName()),
                        ScalaValueTypes::ordering),
                value(
                        46,
                        "scala.math.Ordering\\$Reverse",
                        reverse -> List.of(((Ordering) reverse).reverse()),
                        items -> ((Ordering) items.get(0)).reverse()),
                // The ordering of a Comparable, such as an Instant or a class that extends Ordered.
                value(
                        120,
                        nameOf(orderings.ordered(identity)),
                        ScalaValueTypes::fieldsOf,
                        items -> orderings.ordered((Function1) items.get(0))),
                constant(121, identity),
                value(
                        122,
                        "scala.math.Ordering\\$Tuple2Ordering",
                        ScalaValueTypes::fieldsOf,
                        items -> orderings.Tuple2((Ordering) items.get(0), (Ordering) items.get(1))),
                value(
                        123,
                        "scala.math.Ordering\\$Tuple3Ordering",
                        ScalaValueTypes::fieldsOf,
                        items -> orderings.Tuple3(
                                (Ordering) items.get(0), (Ordering) items.get(1), (Ordering) items.get(2))),
                constant(124, FiniteDuration.FiniteDurationIsOrdered$.MODULE$));
    }

    private static ThirdPartyCollectionType value(
            int tag, String names, Function<Object, Iterable<?>> items, Function<List<Object>, Object> factory) {
        return new ThirdPartyCollectionType(tag, names, SEQUENCE, items, parts -> factory.apply(parts.items()));
    }

    private static ThirdPartyCollectionType constant(int tag, Object constant) {
        return value(tag, nameOf(constant), _ -> List.of(), _ -> constant);
    }

    private static String nameOf(Object example) {
        return Pattern.quote(example.getClass().getName());
    }

    /** Returns the arguments of an ordering that has no accessors for them. */
    private static List<Object> fieldsOf(Object ordering) {
        return ClassModel.of(ordering.getClass()).fields().stream()
                .sorted(Comparator.comparing(FieldModel::name))
                .map(field -> field.read(ordering))
                .toList();
    }

    private static List<Object> partsOfDuration(Object duration) {
        return duration instanceof FiniteDuration finite
                ? List.of(finite.length(), finite.unit().name())
                : List.of(duration.toString());
    }

    private static Duration duration(List<Object> parts) {
        if (parts.get(0) instanceof Long length) {
            return new FiniteDuration(length, TimeUnit.valueOf((String) parts.get(1)));
        }
        return Stream.<Duration>of(Duration.Inf(), Duration.MinusInf(), Duration.Undefined())
                .filter(infinite -> infinite.toString().equals(parts.get(0)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown Scala duration " + parts.get(0)));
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
        String name = (String) parts.items().getFirst();
        if (!name.matches(ORDERINGS) || !name.startsWith("scala.math.")) {
            throw new IllegalArgumentException("Unknown Scala ordering " + name);
        }
        return Reflection.constant(parts.loader(), name, "MODULE$");
    }
}
