package org.uitto.laboratory.bench.tpcc;

import java.util.List;
import org.apache.pekko.Done;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;

/** The records and views. Each row is a record, except that an order contains its lines, and a view lists new orders. */
public final class Schema {
    static final EntityTypeKey<RecordCommand<Item>> ITEM = RecordBehavior.typeKey("Item");
    static final EntityTypeKey<RecordCommand<Warehouse>> WAREHOUSE = RecordBehavior.typeKey("Warehouse");
    static final EntityTypeKey<RecordCommand<District>> DISTRICT = RecordBehavior.typeKey("District");
    static final EntityTypeKey<RecordCommand<Stock>> STOCK = RecordBehavior.typeKey("Stock");
    static final EntityTypeKey<RecordCommand<Customer>> CUSTOMER = RecordBehavior.typeKey("Customer");
    static final EntityTypeKey<RecordCommand<History>> HISTORY = RecordBehavior.typeKey("History");
    static final EntityTypeKey<RecordCommand<Order>> ORDER = RecordBehavior.typeKey("Order");

    /** All entity types. */
    public static final List<EntityTypeKey<?>> TYPES =
            List.of(ITEM, WAREHOUSE, DISTRICT, STOCK, CUSTOMER, HISTORY, ORDER);

    static final View<Customer, Done> CUSTOMERS_BY_NAME = View.of(
            CUSTOMER,
            "by-name",
            1,
            (_, customer) -> row(Key.of(customer.warehouse, customer.district, customer.last, customer.first)));
    static final View<Order, Done> ORDERS_BY_CUSTOMER = View.of(
            ORDER,
            "by-customer",
            1,
            (_, order) -> row(Key.of(order.warehouse, order.district, order.customer, order.number)));
    static final View<Order, Done> ORDERS_BY_NUMBER = View.of(ORDER, "by-number", 1, (_, order) -> row(order.key()));
    static final View<Order, Done> NEW_ORDERS =
            View.of(ORDER, "new", 1, (_, order) -> order.isDelivered() ? List.of() : row(order.key()));

    record Item(String name, int price, String data) implements KryoSerializable {}

    record Warehouse(String name, String address, int tax, long yearToDate) implements KryoSerializable {
        Warehouse afterPayment(int amount) {
            return new Warehouse(name, address, tax, yearToDate + amount);
        }
    }

    record District(String name, String address, int tax, long yearToDate, int nextOrder) implements KryoSerializable {
        District afterPayment(int amount) {
            return new District(name, address, tax, yearToDate + amount, nextOrder);
        }

        District afterOrder() {
            return new District(name, address, tax, yearToDate, nextOrder + 1);
        }
    }

    /** @param infos a text of {@link #INFO_LENGTH} characters for each district */
    record Stock(int quantity, int yearToDate, int orderCount, int remoteCount, String infos, String data)
            implements KryoSerializable {
        static final int INFO_LENGTH = 24;

        /** Refills the stock if fewer than ten would remain; clause 2.4.2.2. */
        Stock afterOrder(int taken, boolean isRemote) {
            int left = quantity - taken;
            return new Stock(
                    left < 10 ? left + 91 : left,
                    yearToDate + taken,
                    orderCount + 1,
                    remoteCount + (isRemote ? 1 : 0),
                    infos,
                    data);
        }

        String infoOf(int district) {
            return infos.substring((district - 1) * INFO_LENGTH, district * INFO_LENGTH);
        }
    }

    record Customer(
            int warehouse,
            int district,
            int number,
            String first,
            String last,
            String address,
            long sinceMillis,
            boolean hasBadCredit,
            int discount,
            long balance,
            long yearToDate,
            int paymentCount,
            int deliveryCount,
            String data)
            implements KryoSerializable {
        static final int MAX_DATA_LENGTH = 500;

        Customer afterPayment(int amount, String newData) {
            return new Customer(
                    warehouse,
                    district,
                    number,
                    first,
                    last,
                    address,
                    sinceMillis,
                    hasBadCredit,
                    discount,
                    balance - amount,
                    yearToDate + amount,
                    paymentCount + 1,
                    deliveryCount,
                    newData);
        }

        Customer afterDelivery(long amount) {
            return new Customer(
                    warehouse,
                    district,
                    number,
                    first,
                    last,
                    address,
                    sinceMillis,
                    hasBadCredit,
                    discount,
                    balance + amount,
                    yearToDate,
                    paymentCount,
                    deliveryCount + 1,
                    data);
        }

        String id() {
            return Schema.id(warehouse, district, number);
        }

        /** Returns the id of the customer's payment with a number from 1. */
        String historyId(int payment) {
            return id() + "-" + payment;
        }
    }

    /** A payment, with the warehouse and the district that have received it. */
    record History(int warehouse, int district, long paidMillis, int amount, String data) implements KryoSerializable {}

    /** @param deliveredMillis 0 before the delivery */
    record Line(int item, int supplier, int quantity, int amount, long deliveredMillis, String info)
            implements KryoSerializable {}

    /** @param carrier 0 before the delivery */
    record Order(
            int warehouse,
            int district,
            int number,
            int customer,
            long enteredMillis,
            int carrier,
            int lineCount,
            boolean isLocal,
            List<Line> lines)
            implements KryoSerializable {
        boolean isDelivered() {
            return carrier != 0;
        }

        Key key() {
            return Key.of(warehouse, district, number);
        }

        String id() {
            return Schema.id(warehouse, district, number);
        }

        long amount() {
            return lines.stream().mapToLong(Line::amount).sum();
        }

        Order delivered(int byCarrier, long nowMillis) {
            List<Line> delivered = lines.stream()
                    .map(line -> new Line(line.item, line.supplier, line.quantity, line.amount, nowMillis, line.info))
                    .toList();
            return new Order(
                    warehouse, district, number, customer, enteredMillis, byCarrier, lineCount, isLocal, delivered);
        }
    }

    private Schema() {}

    /** Starts all entity types on a node. */
    public static void init(ClusterSharding sharding) {
        sharding.init(Entity.of(ITEM, context -> new RecordBehavior<Item>(context) {}));
        sharding.init(Entity.of(WAREHOUSE, context -> new RecordBehavior<Warehouse>(context) {}));
        sharding.init(Entity.of(DISTRICT, context -> new RecordBehavior<District>(context) {}));
        sharding.init(Entity.of(STOCK, context -> new RecordBehavior<Stock>(context) {}));
        sharding.init(Entity.of(HISTORY, context -> new RecordBehavior<History>(context) {}));
        sharding.init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {})
                .withViews(CUSTOMERS_BY_NAME));
        sharding.init(Entity.of(ORDER, context -> new RecordBehavior<Order>(context) {})
                .withViews(ORDERS_BY_CUSTOMER, ORDERS_BY_NUMBER, NEW_ORDERS));
    }

    private static List<View.Row<Done>> row(Key key) {
        return List.of(View.row(key));
    }

    static String id(int number) {
        return Integer.toString(number);
    }

    static String id(int warehouse, int number) {
        return warehouse + "-" + number;
    }

    static String id(int warehouse, int district, int number) {
        return warehouse + "-" + district + "-" + number;
    }
}
