package org.uitto.laboratory.bench.tpcc;

import static org.uitto.laboratory.bench.tpcc.RandomInput.between;
import static org.uitto.laboratory.bench.tpcc.RandomInput.happens;
import static org.uitto.laboratory.bench.tpcc.RandomInput.itemData;
import static org.uitto.laboratory.bench.tpcc.RandomInput.lastName;
import static org.uitto.laboratory.bench.tpcc.RandomInput.skewed;
import static org.uitto.laboratory.bench.tpcc.RandomInput.text;
import static org.uitto.laboratory.bench.tpcc.Schema.id;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.laboratory.bench.tpcc.Schema.Customer;
import org.uitto.laboratory.bench.tpcc.Schema.District;
import org.uitto.laboratory.bench.tpcc.Schema.History;
import org.uitto.laboratory.bench.tpcc.Schema.Item;
import org.uitto.laboratory.bench.tpcc.Schema.Line;
import org.uitto.laboratory.bench.tpcc.Schema.Order;
import org.uitto.laboratory.bench.tpcc.Schema.Stock;
import org.uitto.laboratory.bench.tpcc.Schema.Warehouse;

/** Creates the initial data of clause 4.3.3. Not thread-safe. */
public final class Loader {
    private static final int FIRST_PAYMENT = 1_000;
    private static final int RECORDS_PER_BATCH = 100;
    private static final int MAX_BATCHES_IN_FLIGHT = 10;

    private final Transactions transactions;
    private final Scale scale;
    private final long nowMillis = System.currentTimeMillis();
    private final List<Function<Writes, Pending<Done>>> batch = new ArrayList<>();
    private final Queue<CompletableFuture<Done>> inFlight = new ArrayDeque<>();

    private Loader(Transactions transactions, Scale scale) {
        this.transactions = transactions;
        this.scale = scale;
    }

    /** Returns when all records are stored. */
    public static void load(Transactions transactions, Scale scale) {
        Loader loader = new Loader(transactions, scale);
        for (int item = 1; item <= scale.items(); item++) {
            loader.create(Schema.ITEM, id(item), new Item(text(14, 24), between(100, 10_000), itemData()));
        }
        IntStream.rangeClosed(1, scale.warehouses()).forEach(loader::addWarehouse);
        loader.submitBatch();
        loader.inFlight.forEach(CompletableFuture::join);
    }

    private void addWarehouse(int warehouse) {
        long paid = (long) FIRST_PAYMENT * scale.customers();
        create(
                Schema.WAREHOUSE,
                id(warehouse),
                new Warehouse(text(6, 10), text(41, 71), between(0, 2_000), paid * Scale.DISTRICTS));
        int infosLength = Scale.DISTRICTS * Stock.INFO_LENGTH;
        for (int item = 1; item <= scale.items(); item++) {
            create(
                    Schema.STOCK,
                    id(warehouse, item),
                    new Stock(between(10, 100), 0, 0, 0, text(infosLength, infosLength), itemData()));
        }
        for (int district = 1; district <= Scale.DISTRICTS; district++) {
            create(
                    Schema.DISTRICT,
                    id(warehouse, district),
                    new District(text(6, 10), text(41, 71), between(0, 2_000), paid, scale.customers() + 1));
            List<Integer> buyers = new ArrayList<>(
                    IntStream.rangeClosed(1, scale.customers()).boxed().toList());
            Collections.shuffle(buyers);
            for (int number = 1; number <= scale.customers(); number++) {
                addCustomer(warehouse, district, number);
                addOrder(warehouse, district, number, buyers.get(number - 1));
            }
        }
    }

    private void addCustomer(int warehouse, int district, int number) {
        String last = lastName(number - 1 <= scale.nameSkew().max() ? number - 1 : skewed(scale.nameSkew()));
        Customer customer = new Customer(
                warehouse,
                district,
                number,
                text(8, 16),
                last,
                text(57, 87),
                nowMillis,
                happens(10),
                between(0, 5_000),
                -FIRST_PAYMENT,
                FIRST_PAYMENT,
                1,
                0,
                text(300, Customer.MAX_DATA_LENGTH));
        create(Schema.CUSTOMER, customer.id(), customer);
        create(
                Schema.HISTORY,
                customer.historyId(1),
                new History(warehouse, district, nowMillis, FIRST_PAYMENT, text(12, 24)));
    }

    private void addOrder(int warehouse, int district, int number, int buyer) {
        boolean isDelivered = number <= scale.deliveredOrders();
        List<Line> lines = IntStream.range(0, between(5, 15))
                .mapToObj(_ -> new Line(
                        between(1, scale.items()),
                        warehouse,
                        5,
                        isDelivered ? 0 : between(1, 999_999),
                        0,
                        text(Stock.INFO_LENGTH, Stock.INFO_LENGTH)))
                .toList();
        Order order = new Order(warehouse, district, number, buyer, nowMillis, 0, lines.size(), true, lines);
        create(Schema.ORDER, order.id(), isDelivered ? order.delivered(between(1, 10), nowMillis) : order);
    }

    private <T> void create(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        if (batch.size() == RECORDS_PER_BATCH) {
            submitBatch();
        }
        batch.add(tx -> tx.create(type, id, value));
    }

    private void submitBatch() {
        if (inFlight.size() == MAX_BATCHES_IN_FLIGHT) {
            inFlight.remove().join();
        }
        inFlight.add(transactions
                .submit(tx ->
                        batch.stream().map(step -> step.apply(tx)).toList().getFirst())
                .toCompletableFuture());
        batch.clear();
    }
}
