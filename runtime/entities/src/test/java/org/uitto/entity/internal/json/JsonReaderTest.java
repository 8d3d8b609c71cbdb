package org.uitto.entity.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.kryo.internal.DeclaredType;

class JsonReaderTest {
    interface Payment {}

    record Cash() implements Payment {}

    record Card(String number) implements Payment {}

    record Undeclared() implements Payment {}

    record Line(int count, BigDecimal price) {
        Line {
            if (count < 0) {
                throw new IllegalArgumentException("negative count");
            }
        }
    }

    static final class Totals {
        long sum = 7;
        double[] rates = {0.5};
    }

    record Order(
            String note,
            ImmutableList<Line> lines,
            Map<Long, DayOfWeek> days,
            Map<Card, Boolean> cards,
            Set<String> tags,
            Optional<Instant> due,
            Payment payment,
            Totals totals,
            Locale locale,
            List<Object> mixed) {}

    private final Order order = new Order(
            "n",
            ImmutableList.of(new Line(1, new BigDecimal("2.50"))),
            days(),
            Map.of(new Card("1"), true),
            Set.of("a"),
            Optional.empty(),
            new Cash(),
            new Totals(),
            Locale.UK,
            List.of(11L, 12));

    private static Map<Long, DayOfWeek> days() {
        Map<Long, DayOfWeek> days = new TreeMap<>(Comparator.reverseOrder());
        days.put(1L, DayOfWeek.MONDAY);
        return days;
    }

    private String edit(String from, String to) {
        String json = JsonWriter.toJson(order);
        assertTrue(json.contains(from), json);
        return json.replace(from, to);
    }

    private Order read(String json) {
        JsonReader reader = new JsonReader(name -> Stream.<Class<?>>of(Card.class, Line.class)
                .filter(type -> type.getName().equals(name))
                .findFirst());
        return (Order) Objects.requireNonNull(
                reader.read(JsonParser.parse(json), DeclaredType.of(Order.class), order, "state"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "n"        | "<\\"\\u000a日本"
            "n"        | null
            2.50}      | 2.500},{"count":3,"price":1E+3}
            "MONDAY"   | "FRIDAY","-2":"SUNDAY"
            true}      | false}
            ["a"]      | []
            "due":null | "due":"2026-12-01T00:00:00Z"
            Cash"      | Card","number":"42"
            "sum":7    | "sum":9007199254740993
            [0.5]      | [0.1,"NaN"]
            """)
    void readsAnEditExactlyAndLeavesTheOldValue(String from, String to) {
        String before = JsonWriter.toJson(order);

        Order edited = read(edit(from, to));

        assertEquals(edit(from, to), JsonWriter.toJson(edited));
        assertEquals(before, JsonWriter.toJson(order));
        assertSame(order.locale(), edited.locale());
    }

    @Test
    void keepsTheClassesAndComparatorsThatJsonDoesNotShow() {
        assertEquals(List.of(13L, 12), read(edit("[11,12]", "[13,12]")).mixed());
        assertEquals(List.of(12L, 12), read(edit("[11,12]", "[12,12]")).mixed());
        assertEquals(List.of(12, 11L), read(edit("[11,12]", "[12,11]")).mixed());
        assertEquals(
                List.of(2L, 1L),
                List.copyOf(
                        read(edit("MONDAY", "MONDAY\",\"2\":\"FRIDAY")).days().keySet()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "count":1   | "count":1.5        | state.lines[0].count: 1.5 is not a value of int
            "count":1   | "count":3000000000 | not a value of int
            "count":1   | "count":"2"        | not a value of int
            "count":1   | "count":null       | cannot be null
            "count":1   | "count":-1         | negative count
            "count":1   | "cuont":1          | no such field
            {"count":1, | {                  | state.lines[0].count: this field is missing
            "sum":7     | "sum":7,"sum":8    | only once
            "n"         | 5                  | not a value of java.lang.String
            "n"         | n                  | line 1, column 9
            true        | "yes"              | not a value of java.lang.Boolean
            [0.5]       | [1e999]            | not a value of double
            MONDAY      | Monday             | not a value of java.time.DayOfWeek
            ["a"]       | ["a","a"]          | duplicate
            ["a"]       | "a"                | an array is needed
            Cash        | Undeclared         | not a declared subclass
            Cash        | Line               | not a declared subclass
            en_GB       | fi_FI              | cannot be built exactly
            [11,12]     | [11,12,13]         | cannot be built exactly
            [11,12]     | [12,13]            | state.mixed[1]: it is unclear which old element
            [11,12]     | [14,13]            | state.mixed[0]: it is unclear which old element
            """)
    void refusesWhatItWouldHaveToGuess(String from, String to, String problem) {
        String message = assertThrows(IllegalArgumentException.class, () -> read(edit(from, to)))
                .toString();

        assertTrue(message.contains(problem), message);
    }

    record Attribute(String name, Object value) {}

    record Product(List<Attribute> attributes, Map<String, SortedSet<String>> tags) {}

    private static <T> T edited(T old, String json) {
        @SuppressWarnings("unchecked")
        T value = (T) Objects.requireNonNull(new JsonReader(_ -> Optional.empty())
                .read(JsonParser.parse(json.replace('\'', '"')), DeclaredType.of(old.getClass()), old, "state"));
        return value;
    }

    @Test
    void anEditedElementKeepsItsOwnClassesWhenOthersMove() {
        Product old = new Product(List.of(new Attribute("a", 1), new Attribute("b", 2L)), Map.of());

        assertEquals(
                List.of(new Attribute("b", 3L)),
                edited(old, "{'attributes':[{'name':'b','value':3}],'tags':{}}").attributes());
        assertEquals(
                List.of(new Attribute("b", 3L), new Attribute("a", 4)),
                edited(old, "{'attributes':[{'name':'b','value':3},{'name':'a','value':4}],'tags':{}}")
                        .attributes());
        assertThrows(
                IllegalArgumentException.class, () -> edited(old, "{'attributes':[{'name':'c','value':3}],'tags':{}}"));
        assertEquals(-0.0, edited(new double[] {-0.0, 1}, "[-0.0,2]")[0]);
    }

    @Test
    void pairsElementsByTheirOrderOnlyIfNoClassDependsOnIt() {
        Product mixed = new Product(List.of(new Attribute("a", 1), new Attribute("b", 2L)), Map.of());
        Product uniform = new Product(List.of(new Attribute("a", 1L), new Attribute("b", 2L)), Map.of());
        String renamed = "{'attributes':[{'name':'B','value':1},{'name':'A','value':4}],'tags':{}}";

        assertEquals(
                List.of(new Attribute("B", 1L), new Attribute("A", 4L)),
                edited(uniform, renamed).attributes());
        assertAmbiguous(mixed, renamed);
        assertAmbiguous(new Object[] {1, 1L}, "[1]");
        assertAmbiguous(new Object[] {Map.of("x", 1), Map.of("x", 2.0f)}, "[{'x':4},{'x':3}]");
        assertAmbiguous(new Object[] {List.of(Optional.of(1)), List.of(Optional.of(2L))}, "[[4],[3]]");
        assertEquals(List.of(2, 1L), List.of(edited(new Object[] {1, 1L}, "[2,1]")));
    }

    private static void assertAmbiguous(Object old, String json) {
        String message = assertThrows(IllegalArgumentException.class, () -> edited(old, json))
                .toString();
        assertTrue(message.contains("it is unclear which old element"), message);
    }

    @Test
    void aCorrectedKeyKeepsItsValueAndNoComparatorIsGuessed() {
        SortedSet<String> tags = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Product old = new Product(List.of(), Map.of("a", tags));

        assertSame(tags, edited(old, "{'attributes':[],'tags':{'b':[]}}").tags().get("b"));
        assertTrue(assertThrows(
                        IllegalArgumentException.class, () -> edited(old, "{'attributes':[],'tags':{'a':[],'b':[]}}"))
                .toString()
                .contains("state.tags.b: JSON does not show the comparator"));
    }

    @Test
    void sortingTheFieldsOfTheFileDoesNotReorderAMap() {
        Map<String, Integer> old = new LinkedHashMap<>();
        old.put("z", 1);
        old.put("a", 2);

        assertEquals("{z=1, m=4, a=3}", edited(old, "{'a':3,'m':4,'z':1}").toString());
    }

    @Test
    void theDifferenceHasOnlyTheChangedParts() {
        assertEquals(
                List.of("- state.a[1]: 2", "- state.b: null", "+ state.c: {}"),
                JsonDiff.between(
                        JsonParser.parse("{\"a\":[1,2,3],\"b\":null}"),
                        JsonParser.parse("{\"c\":{},\r\n \"a\": [1, 3]}")));
    }
}
