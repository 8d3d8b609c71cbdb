package org.uitto.laboratory.bench.tpcc;

import static org.uitto.laboratory.bench.tpcc.Schema.id;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.laboratory.bench.tpcc.Schema.Customer;
import org.uitto.laboratory.bench.tpcc.Schema.District;
import org.uitto.laboratory.bench.tpcc.Schema.History;
import org.uitto.laboratory.bench.tpcc.Schema.Line;
import org.uitto.laboratory.bench.tpcc.Schema.Order;
import org.uitto.laboratory.bench.tpcc.Schema.Stock;

/**
 * Checks the twelve consistency conditions of clause 3.3.2, while no transaction runs. The eleventh also counts the
 * deliveries since the start. A thirteenth requires that the stock that was taken equals the ordered quantities.
 */
public final class ConsistencyChecker {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The numbers of the violated conditions, and the orders and payments since the start. */
    public record Result(SortedSet<Integer> violated, long orderCount, long paymentCount) {}

    private final ActorSystem<?> system;
    private final Scale scale;
    private final SortedSet<Integer> violated = new TreeSet<>();

    /** The sums of the history, by the id of the district that has received the payments. */
    private final Map<String, Long> received = new HashMap<>();

    private long orderCount;
    private long paymentCount;
    private long orderedQuantity;

    private ConsistencyChecker(ActorSystem<?> system, Scale scale) {
        this.system = system;
        this.scale = scale;
    }

    /** Reads all records, and throws if one is missing. */
    public static Result check(ActorSystem<?> system, Scale scale) {
        return new ConsistencyChecker(system, scale).check();
    }

    private Result check() {
        long takenQuantity = 0;
        for (int warehouse = 1; warehouse <= scale.warehouses(); warehouse++) {
            for (int district = 1; district <= Scale.DISTRICTS; district++) {
                checkDistrict(warehouse, district);
            }
        }
        for (int warehouse = 1; warehouse <= scale.warehouses(); warehouse++) {
            takenQuantity += checkWarehouse(warehouse);
        }
        require(2, orderCount == count(Schema.ORDER));
        require(10, paymentCount == count(Schema.HISTORY));
        require(13, takenQuantity == orderedQuantity);
        long initialCount = (long) scale.warehouses() * Scale.DISTRICTS * scale.customers();
        return new Result(violated, orderCount - initialCount, paymentCount - initialCount);
    }

    /** Returns the quantity that was taken from its stock. */
    private long checkWarehouse(int warehouse) {
        long ofDistricts = 0;
        long ofHistory = 0;
        for (int district = 1; district <= Scale.DISTRICTS; district++) {
            long own = read(Schema.DISTRICT, id(warehouse, district)).yearToDate();
            long paid = received.getOrDefault(id(warehouse, district), 0L);
            require(9, own == paid);
            ofDistricts += own;
            ofHistory += paid;
        }
        long yearToDate = read(Schema.WAREHOUSE, id(warehouse)).yearToDate();
        require(1, yearToDate == ofDistricts);
        require(8, yearToDate == ofHistory);
        return read(Schema.STOCK, ids(scale.items(), item -> id(warehouse, item))).stream()
                .mapToLong(Stock::yearToDate)
                .sum();
    }

    private void checkDistrict(int warehouse, int district) {
        District own = read(Schema.DISTRICT, id(warehouse, district));
        IntFunction<String> inDistrict = number -> id(warehouse, district, number);
        List<Order> orders = read(Schema.ORDER, ids(own.nextOrder() - 1, inDistrict));
        List<Customer> customers = read(Schema.CUSTOMER, ids(scale.customers(), inDistrict));
        List<String> fresh = newOrders(warehouse, district);
        List<String> all = orders.stream().map(Order::id).toList();
        int first = fresh.isEmpty() ? all.size() : all.indexOf(fresh.getFirst());

        require(2, fresh.isEmpty() || fresh.getLast().equals(all.getLast()));
        require(
                3,
                first >= 0
                        && first + fresh.size() <= all.size()
                        && fresh.equals(all.subList(first, first + fresh.size())));
        require(
                4,
                orders.stream()
                                .mapToInt(order ->
                                        order.lineCount() - order.lines().size())
                                .sum()
                        == 0);
        require(
                5,
                fresh.equals(orders.stream()
                        .filter(order -> !order.isDelivered())
                        .map(Order::id)
                        .toList()));
        require(
                11,
                orders.size() - fresh.size()
                        == scale.deliveredOrders()
                                + customers.stream()
                                        .mapToInt(Customer::deliveryCount)
                                        .sum());
        checkCustomers(customers, checkOrders(orders));
    }

    /** Returns the delivered amounts, by the number of the customer. */
    private long[] checkOrders(List<Order> orders) {
        long[] delivered = new long[scale.customers() + 1];
        for (Order order : orders) {
            require(6, order.lineCount() == order.lines().size());
            for (Line line : order.lines()) {
                require(7, order.isDelivered() == (line.deliveredMillis() != 0));
                delivered[order.customer()] += line.deliveredMillis() == 0 ? 0 : line.amount();
                orderedQuantity += order.number() > scale.customers() ? line.quantity() : 0;
            }
        }
        orderCount += orders.size();
        return delivered;
    }

    private void checkCustomers(List<Customer> customers, long[] delivered) {
        List<History> history = read(
                Schema.HISTORY,
                customers.stream()
                        .flatMap(customer -> ids(customer.paymentCount(), customer::historyId).stream())
                        .toList());
        history.forEach(row -> received.merge(id(row.warehouse(), row.district()), (long) row.amount(), Long::sum));
        int from = 0;
        for (Customer customer : customers) {
            long paid = history.subList(from, from + customer.paymentCount()).stream()
                    .mapToLong(History::amount)
                    .sum();
            from += customer.paymentCount();
            require(10, customer.balance() == delivered[customer.number()] - paid);
            require(12, customer.balance() + customer.yearToDate() == delivered[customer.number()]);
        }
        paymentCount += history.size();
    }

    private void require(int condition, boolean holds) {
        if (!holds) {
            violated.add(condition);
        }
    }

    private List<String> newOrders(int warehouse, int district) {
        ViewQuery<Done> query =
                ClusterSharding.get(system).query(Schema.NEW_ORDERS).prefix(warehouse, district);
        List<String> ids = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            ViewPage<Done> page = query.page(ViewQuery.MAX_PAGE_ROWS, cursor, TIMEOUT)
                    .toCompletableFuture()
                    .join();
            page.rows().forEach(row -> ids.add(row.entityId()));
            cursor = page.next();
        } while (cursor.isPresent());
        return ids;
    }

    private long count(EntityTypeKey<?> type) {
        return ClusterSharding.get(system)
                .count(type, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private static List<String> ids(int count, IntFunction<String> idOf) {
        return IntStream.rangeClosed(1, count).mapToObj(idOf).toList();
    }

    private <T> T read(EntityTypeKey<RecordCommand<T>> type, String id) {
        return read(type, List.of(id)).getFirst();
    }

    private <T> List<T> read(EntityTypeKey<RecordCommand<T>> type, List<String> ids) {
        Records<T> records = Records.of(system, type).withTimeout(TIMEOUT);
        List<T> values = new ArrayList<>();
        for (List<String> some : Lists.partition(ids, Records.MAX_IDS)) {
            Map<String, T> found = records.getAll(some).toCompletableFuture().join();
            for (String id : some) {
                values.add(Optional.ofNullable(found.get(id))
                        .orElseThrow(() -> new IllegalStateException(type.name() + " " + id + " is missing")));
            }
        }
        return values;
    }
}
