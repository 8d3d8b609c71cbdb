package org.uitto.replicated.internal.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.HashMap$;
import scala.collection.immutable.List$;
import scala.collection.immutable.TreeMap;
import scala.collection.immutable.TreeMap$;
import scala.math.Ordering$;

class ObjectGraphDiffTest {
    /** More entries than a comparison may visit. */
    private static final int MANY = 30_000;

    private record Order(String item, BigDecimal price, Optional<Instant> paidAt) {}

    private record Shop(long revision, Object orders) {}

    private static Order order(String item) {
        return new Order(item, new BigDecimal("9.90"), Optional.empty());
    }

    private static void assertGrowth(int sign, Object before, Object after) {
        assertEquals(OptionalInt.of(sign), ObjectGraphDiff.growth(new Shop(2, after), new Shop(1, before)));
        assertEquals(OptionalInt.of(-sign), ObjectGraphDiff.growth(new Shop(2, before), new Shop(1, after)));
    }

    @Test
    void comparesLargePersistentMapsByTheirChangedParts() {
        scala.collection.immutable.HashMap<Integer, Order> hashed = HashMap$.MODULE$.empty();
        TreeMap<Integer, Order> sorted =
                TreeMap$.MODULE$.empty(Ordering$.MODULE$.<Integer>comparatorToOrdering(Integer::compare));
        for (int id = 0; id < MANY; id++) {
            hashed = hashed.updated(id, order("tea"));
            sorted = sorted.updated(id, order("tea"));
        }

        for (int id = 0; id < MANY; id += 499) {
            assertGrowth(1, hashed, hashed.updated(MANY + id, order("tea")));
            assertGrowth(1, hashed, hashed.updated(id, order("coffee")));
            assertGrowth(0, hashed, hashed.updated(id, order("ale")));
            assertGrowth(-1, hashed, hashed.removed(id));
            assertGrowth(1, sorted, sorted.updated(MANY + id, order("tea")));
            assertGrowth(0, sorted, sorted.updated(id, order("ale")));
            assertGrowth(-1, sorted, sorted.removed(id));
        }
        assertGrowth(-1, hashed, HashMap$.MODULE$.empty());
    }

    @Test
    void comparesLinkedListsThatShareTheirTail() {
        scala.collection.immutable.List<Order> list = List$.MODULE$.empty();
        for (int i = 0; i < MANY; i++) {
            list = list.$colon$colon(order("tea"));
        }

        assertGrowth(1, list, list.$colon$colon(order("tea")));
        assertGrowth(-1, list, list.drop(100));
    }

    @Test
    void comparesCopiesOfJdkCollections() {
        Map<String, Order> before = Map.of("1", order("tea"), "2", order("tea"));
        Map<String, Order> paid = new HashMap<>(before);
        paid.put("2", new Order("tea", BigDecimal.ONE, Optional.of(Instant.EPOCH)));

        assertGrowth(0, before, new HashMap<>(before));
        assertGrowth(1, before, paid);
        assertGrowth(-1, before, Map.of("1", order("tea")));
        assertGrowth(1, new byte[10], new byte[11]);
        assertGrowth(1, List.of(1), List.of(1, 1));
    }

    @Test
    void aCounterDoesNotGrow() {
        assertGrowth(0, 127L, 128_000_000_000L);
    }

    @Test
    void theFirstStateIsGrowth() {
        assertEquals(OptionalInt.of(1), ObjectGraphDiff.growth(order("tea"), null));
    }

    @Test
    void followsACycleOnce() {
        List<Object> before = new ArrayList<>();
        before.add(before);
        List<Object> after = new ArrayList<>(List.of("more"));
        after.add(after);

        assertGrowth(1, before, after);
    }

    @Test
    void givesUpOnLargeStatesThatShareNothing() {
        assertEquals(OptionalInt.empty(), ObjectGraphDiff.growth(manyOrders(), manyOrders()));
    }

    private static List<Order> manyOrders() {
        return IntStream.range(0, MANY).mapToObj(_ -> order("tea")).toList();
    }
}
