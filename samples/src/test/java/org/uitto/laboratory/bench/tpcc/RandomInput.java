package org.uitto.laboratory.bench.tpcc;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.uitto.entity.transactions.Procedure;
import org.uitto.laboratory.bench.tpcc.Procedures.CustomerChoice;
import org.uitto.laboratory.bench.tpcc.Procedures.Position;

/** Generates transactions and texts with the specification's distributions. Thread-safe. */
public record RandomInput(Scale scale) {
    static final String BRAND = "ORIGINAL";

    private static final List<String> SYLLABLES =
            List.of("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING");

    /** Returns one of {@code kinds}, in proportion to their shares. */
    public static Kind oneOf(List<Kind> kinds) {
        int left = between(1, kinds.stream().mapToInt(kind -> kind.percent).sum());
        int index = 0;
        while (left > kinds.get(index).percent) {
            left -= kinds.get(index++).percent;
        }
        return kinds.get(index);
    }

    /** Returns a transaction for a random warehouse and district. */
    public Procedure<?> next(Kind kind) {
        int warehouse = between(1, scale.warehouses());
        int district = between(1, Scale.DISTRICTS);
        return switch (kind) {
            case NEW_ORDER ->
                new Procedures.NewOrder(warehouse, district, skewed(scale.customerSkew()), positions(warehouse));
            case PAYMENT -> {
                int home = remoteOr(warehouse, 15);
                CustomerChoice payer = customer(home, home == warehouse ? district : between(1, Scale.DISTRICTS));
                yield new Procedures.Payment(warehouse, district, payer, between(100, 500_000));
            }
            case ORDER_STATUS -> new Procedures.OrderStatus(customer(warehouse, district));
            case DELIVERY -> new Procedures.Delivery(warehouse, between(1, 10));
            case STOCK_LEVEL -> new Procedures.StockLevel(warehouse, district, between(10, 20));
        };
    }

    private List<Position> positions(int warehouse) {
        Map<Integer, Position> byItem = new TreeMap<>();
        int count = between(5, 15);
        for (int i = 1; i <= count; i++) {
            int item = i == count && happens(1) ? scale.items() + 1 : skewed(scale.itemSkew());
            byItem.put(item, new Position(item, remoteOr(warehouse, 1), between(1, 10)));
        }
        return List.copyOf(byItem.values());
    }

    private CustomerChoice customer(int warehouse, int district) {
        return happens(60)
                ? new CustomerChoice(warehouse, district, 0, lastName(skewed(scale.nameSkew())))
                : new CustomerChoice(warehouse, district, skewed(scale.customerSkew()), "");
    }

    private int remoteOr(int warehouse, int percent) {
        int count = scale.warehouses();
        return count > 1 && happens(percent) ? (warehouse + between(0, count - 2)) % count + 1 : warehouse;
    }

    static boolean happens(int percent) {
        return between(1, 100) <= percent;
    }

    /** Includes both bounds. */
    static int between(int min, int max) {
        return ThreadLocalRandom.current().nextInt(min, max + 1);
    }

    static int skewed(Scale.Skew skew) {
        int mixed = between(0, skew.mask()) | between(skew.min(), skew.max());
        return (mixed + Scale.SKEW_OFFSET) % (skew.max() - skew.min() + 1) + skew.min();
    }

    static String lastName(int number) {
        return SYLLABLES.get(number / 100) + SYLLABLES.get(number / 10 % 10) + SYLLABLES.get(number % 10);
    }

    static String text(int minLength, int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int left = between(minLength, maxLength); left > 0; left--) {
            text.append((char) between('a', 'z'));
        }
        return text.toString();
    }

    static String itemData() {
        return happens(10) ? text(9, 21) + BRAND + text(9, 21) : text(26, 50);
    }
}
