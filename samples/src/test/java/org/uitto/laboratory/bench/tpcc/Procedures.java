package org.uitto.laboratory.bench.tpcc;

import static org.uitto.laboratory.bench.tpcc.Schema.CUSTOMER;
import static org.uitto.laboratory.bench.tpcc.Schema.CUSTOMERS_BY_NAME;
import static org.uitto.laboratory.bench.tpcc.Schema.DISTRICT;
import static org.uitto.laboratory.bench.tpcc.Schema.HISTORY;
import static org.uitto.laboratory.bench.tpcc.Schema.ITEM;
import static org.uitto.laboratory.bench.tpcc.Schema.NEW_ORDERS;
import static org.uitto.laboratory.bench.tpcc.Schema.ORDER;
import static org.uitto.laboratory.bench.tpcc.Schema.ORDERS_BY_CUSTOMER;
import static org.uitto.laboratory.bench.tpcc.Schema.ORDERS_BY_NUMBER;
import static org.uitto.laboratory.bench.tpcc.Schema.STOCK;
import static org.uitto.laboratory.bench.tpcc.Schema.WAREHOUSE;
import static org.uitto.laboratory.bench.tpcc.Schema.id;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.Done;
import org.uitto.entity.ViewRow;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.bench.tpcc.Schema.Customer;
import org.uitto.laboratory.bench.tpcc.Schema.District;
import org.uitto.laboratory.bench.tpcc.Schema.History;
import org.uitto.laboratory.bench.tpcc.Schema.Item;
import org.uitto.laboratory.bench.tpcc.Schema.Line;
import org.uitto.laboratory.bench.tpcc.Schema.Order;
import org.uitto.laboratory.bench.tpcc.Schema.Stock;
import org.uitto.laboratory.bench.tpcc.Schema.Warehouse;

/** The five transactions, with the results that a terminal would show. */
public final class Procedures {
    private static final long WHOLE_RATE = 10_000;

    private Procedures() {}

    /** The rollback of 1 % of the new orders. */
    public static final class UnknownItem extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** Public, so that the caller gets this class. */
        public UnknownItem(String message) {
            super(message);
        }
    }

    record Position(int item, int supplier, int quantity) implements KryoSerializable {}

    record ConfirmedLine(String name, int quantityLeft, boolean isBrand, int amount) implements KryoSerializable {}

    record Confirmation(int number, String lastName, long total, List<ConfirmedLine> lines)
            implements KryoSerializable {}

    /** Clause 2.4. */
    record NewOrder(int warehouse, int district, int customer, List<Position> positions)
            implements Procedure<Confirmation> {
        @Override
        public Confirmation run(Transaction tx) {
            List<Line> lines = new ArrayList<>();
            List<ConfirmedLine> confirmed = new ArrayList<>();
            boolean isLocal = true;
            for (Position position : positions) {
                Item item = tx.get(ITEM, id(position.item))
                        .orElseThrow(() -> new UnknownItem("There is no item " + position.item));
                boolean isRemote = position.supplier != warehouse;
                Stock stock = tx.update(
                                STOCK,
                                id(position.supplier, position.item),
                                before -> before.afterOrder(position.quantity, isRemote))
                        .orElseThrow();
                int amount = position.quantity * item.price();
                boolean isBrand =
                        item.data().contains(RandomInput.BRAND) && stock.data().contains(RandomInput.BRAND);
                lines.add(new Line(
                        position.item, position.supplier, position.quantity, amount, 0, stock.infoOf(district)));
                confirmed.add(new ConfirmedLine(item.name(), stock.quantity(), isBrand, amount));
                isLocal &= !isRemote;
            }
            Customer buyer = tx.get(CUSTOMER, id(warehouse, district, customer)).orElseThrow();
            District seller = tx.update(DISTRICT, id(warehouse, district), District::afterOrder)
                    .orElseThrow();
            int tax = seller.tax()
                    + tx.get(WAREHOUSE, id(warehouse)).orElseThrow().tax();
            Order order = new Order(
                    warehouse,
                    district,
                    seller.nextOrder() - 1,
                    customer,
                    System.currentTimeMillis(),
                    0,
                    lines.size(),
                    isLocal,
                    List.copyOf(lines));
            tx.create(ORDER, order.id(), order);
            long total =
                    order.amount() * (WHOLE_RATE - buyer.discount()) * (WHOLE_RATE + tax) / WHOLE_RATE / WHOLE_RATE;
            return new Confirmation(order.number(), buyer.last(), total, List.copyOf(confirmed));
        }
    }

    /** Selects a customer by number, or, if that is 0, the middle one of those with a last name. */
    record CustomerChoice(int warehouse, int district, int number, String lastName) implements KryoSerializable {
        Customer read(Transaction tx) {
            String id = id(warehouse, district, number);
            if (number == 0) {
                List<ViewRow<Done>> namesakes =
                        tx.rows(tx.query(CUSTOMERS_BY_NAME).prefix(warehouse, district, lastName));
                id = namesakes.get((namesakes.size() - 1) / 2).entityId();
            }
            return tx.get(CUSTOMER, id).orElseThrow();
        }
    }

    record Receipt(
            String warehouseAddress,
            String districtAddress,
            String first,
            String last,
            String address,
            long balance,
            String data)
            implements KryoSerializable {}

    /** Clause 2.5. */
    record Payment(int warehouse, int district, CustomerChoice choice, int amount) implements Procedure<Receipt> {
        private static final int SHOWN_DATA_LENGTH = 200;

        @Override
        public Receipt run(Transaction tx) {
            Customer before = choice.read(tx);
            String data = before.data();
            if (before.hasBadCredit()) {
                data = before.id() + " " + id(warehouse, district) + " " + amount + " " + data;
                data = data.substring(0, Math.min(data.length(), Customer.MAX_DATA_LENGTH));
            }
            Customer payer = before.afterPayment(amount, data);
            tx.put(CUSTOMER, payer.id(), payer);
            District local = tx.update(DISTRICT, id(warehouse, district), old -> old.afterPayment(amount))
                    .orElseThrow();
            Warehouse central = tx.update(WAREHOUSE, id(warehouse), old -> old.afterPayment(amount))
                    .orElseThrow();
            tx.create(
                    HISTORY,
                    payer.historyId(payer.paymentCount()),
                    new History(
                            warehouse,
                            district,
                            System.currentTimeMillis(),
                            amount,
                            central.name() + "    " + local.name()));
            return new Receipt(
                    central.address(),
                    local.address(),
                    payer.first(),
                    payer.last(),
                    payer.address(),
                    payer.balance(),
                    payer.hasBadCredit() ? data.substring(0, SHOWN_DATA_LENGTH) : "");
        }
    }

    record Status(String first, String last, long balance, Order latest) implements KryoSerializable {}

    /** Clause 2.6. */
    record OrderStatus(CustomerChoice choice) implements Procedure<Status> {
        @Override
        public Status run(Transaction tx) {
            Customer customer = choice.read(tx);
            Map<String, Order> latest = tx.list(
                    tx.query(ORDERS_BY_CUSTOMER)
                            .prefix(choice.warehouse, choice.district, customer.number())
                            .descending(),
                    1);
            return new Status(
                    customer.first(),
                    customer.last(),
                    customer.balance(),
                    latest.values().iterator().next());
        }
    }

    /** Clause 2.7, as one transaction. Returns the number of districts that had a new order. */
    record Delivery(int warehouse, int carrier) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            int count = 0;
            for (int district = 1; district <= Scale.DISTRICTS; district++) {
                Map<String, Order> oldest = tx.list(tx.query(NEW_ORDERS).prefix(warehouse, district), 1);
                for (Order order : oldest.values()) {
                    tx.put(ORDER, order.id(), order.delivered(carrier, System.currentTimeMillis()));
                    tx.update(
                            CUSTOMER,
                            id(warehouse, district, order.customer()),
                            old -> old.afterDelivery(order.amount()));
                    count++;
                }
            }
            return count;
        }
    }

    /** Clause 2.8. Returns how many items of the latest orders are low in stock. */
    record StockLevel(int warehouse, int district, int threshold) implements Procedure<Integer> {
        private static final int LATEST_ORDERS = 20;

        @Override
        public Integer run(Transaction tx) {
            int next = tx.get(DISTRICT, id(warehouse, district)).orElseThrow().nextOrder();
            Map<String, Order> latest = tx.list(tx.query(ORDERS_BY_NUMBER)
                    .prefix(warehouse, district)
                    .from(next - LATEST_ORDERS)
                    .until(next));
            Set<Integer> items = new HashSet<>();
            latest.values().forEach(order -> order.lines().forEach(line -> items.add(line.item())));
            int lowCount = 0;
            for (int item : items) {
                lowCount += tx.get(STOCK, id(warehouse, item)).orElseThrow().quantity() < threshold ? 1 : 0;
            }
            return lowCount;
        }
    }
}
