package org.uitto.entity.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class JsonWriterTest {
    private record Empty() {}

    private record Cart(Map<Integer, Object> items, Optional<String> note, Instant at, TimeUnit unit) {}

    private static void assertJson(String expected, Object value) {
        assertEquals(expected.replace('\'', '"'), JsonWriter.toJson(value));
    }

    @Test
    void writesFieldsAndContainers() {
        assertJson(
                "{'items':{'1':[2,3]},'note':null,'at':'1970-01-01T00:00:00Z','unit':'DAYS'}",
                new Cart(Map.of(1, new int[] {2, 3}), Optional.empty(), Instant.EPOCH, TimeUnit.DAYS));
        assertJson(
                "[true,1.50,'NaN','AQ==',[7]]",
                List.of(
                        true,
                        new BigDecimal("1.50"),
                        Double.NaN,
                        new byte[] {1},
                        scala.Option.apply(
                                CollectionConverters.asScala(List.of(7)).toList())));
        assertJson("{'@class':'" + Empty.class.getName() + "'}", new Empty());
    }

    @Test
    void escapesTextAndEndsAtCycles() {
        List<Object> cyclic = new ArrayList<>(List.of("\"\\\n"));
        cyclic.add(Optional.of(cyclic));

        assertJson("['\\'\\\\\\u000a','(cyclic or too deeply nested)']", cyclic);
    }

    @Test
    void givesUpAtTheLimit() {
        assertThrows(IllegalArgumentException.class, () -> JsonWriter.toJson(new int[100], 50));
        assertThrows(IllegalArgumentException.class, () -> JsonWriter.toJson("x".repeat(100), 50));
    }

    private interface Move {}

    private record Deposit(long cents) implements Move {}

    private enum Fee implements Move {
        YEARLY
    }

    private record Account(List<Deposit> deposits, List<Move> moves) {}

    @Test
    void namesAClassThatTheDeclarationDoesNotShow() {
        assertJson(
                "{'deposits':[{'cents':1}],'moves':[{'@class':'%s','cents':2},{'@class':'%s','value':'YEARLY'}]}"
                        .formatted(Deposit.class.getName(), Fee.class.getName()),
                new Account(List.of(new Deposit(1)), List.of(new Deposit(2), Fee.YEARLY)));
    }

    @Test
    void writesEntriesIfTheKeysHaveNoDistinctTexts() {
        Map<Object, Integer> alike = new LinkedHashMap<>(Map.of(1, 2));
        alike.put("1", 3);

        assertJson("[{'key':1,'value':2},{'key':'1','value':3}]", alike);
        assertJson("[{'key':[1],'value':2}]", Map.of(List.of(1), 2));
    }

    @Test
    void refusesToOmitDeeplyNestedParts() {
        Object deep = Stream.<Object>iterate(1, each -> List.of(each))
                .skip(300)
                .findFirst()
                .orElseThrow();

        assertThrows(IllegalArgumentException.class, () -> JsonWriter.toJson(deep, 10_000));
    }
}
