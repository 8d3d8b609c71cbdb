package org.uitto.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.docs.OpenOrders.Summary;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.Key;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.internal.testing.OneNode;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

/** The examples of {@code docs/guide/views.md}. */
@Tag("thorough")
class ViewsPageTest {
    private final Duration timeout = Duration.ofSeconds(60);

    private static Order.State orderOf(String customer, int day, boolean isOpen) {
        return new Order.State(customer, Instant.parse("2026-03-0" + day + "T00:00:00Z"), 100L * day, isOpen);
    }

    @Test
    void aPageHasTheOpenOrdersOfACustomer(@TempDir Path folder) throws Exception {
        ActorTestKit actors = ActorTestKit.create("uitto", OneNode.patientSettings(folder, PortAllocator.next()));
        try {
            ClusterSharding sharding = ClusterSharding.get(actors.system());
            sharding.init(Entity.of(Order.KEY, _ -> new Order()).withViews(OpenOrders.VIEW));
            for (int i = 1; i <= 5; i++) {
                Order.State order = orderOf(i == 5 ? "bert" : "anna", i, i != 2);
                sharding.entityRefFor(Order.KEY, "order-" + i)
                        .<Done>ask(replyTo -> new Order.Save(order, replyTo), timeout)
                        .toCompletableFuture()
                        .get();
            }
            StringWriter printed = new StringWriter();
            PrintWriter out = new PrintWriter(printed);

            ViewQuery<Summary> annas =
                    sharding.query(OpenOrders.VIEW).prefix("anna").descending();
            Optional<String> cursor = Optional.empty();
            do {
                ViewPage<Summary> page =
                        annas.page(2, cursor, timeout).toCompletableFuture().get();
                for (ViewRow<Summary> row : page.rows()) {
                    List<?> parts = row.key().parts();
                    long cents = row.value().cents();
                    out.println(row.entityId() + " " + parts + " " + cents);
                }
                cursor = page.next();
                out.println(cursor.isPresent() ? "more" : "end");
            } while (cursor.isPresent());
            ViewQuery<Summary> tolerant = annas.skipFailed(ids -> out.println("Not listed: " + ids));

            ViewQuery<Summary> all = sharding.query(OpenOrders.VIEW);
            ViewQuery<Summary> feed =
                    all.prefixes(List.of(Key.of("anna"), Key.of("bert"))).descending();
            var secondPage = feed.skip(2).page(2, timeout); // order-3, order-1
            var total = feed.count(timeout); // 4
            var customers = all.distinct(100, timeout); // anna, bert

            assertEquals(
                    List.of("order-3", "order-1"),
                    secondPage.toCompletableFuture().get().rows().stream()
                            .map(ViewRow::entityId)
                            .toList());
            assertEquals(4, total.toCompletableFuture().get());
            assertEquals(
                    List.of("anna", "bert"), customers.toCompletableFuture().get());
            assertEquals(3, tolerant.count(timeout).toCompletableFuture().get());
            assertTrue(
                    Files.readString(Path.of("../docs/guide/views.md")).contains("```\n" + printed + "```"),
                    printed::toString);
        } finally {
            actors.shutdownTestKit();
        }
    }

    @Test
    void theTestKitShowsTheRowsOfAnEntity() {
        ActorTestKit actors = ActorTestKit.create(EventSourcedBehaviorTestKit.config());
        try {
            EventSourcedBehaviorTestKit<Order.Save, Order.State, Order.State> kit =
                    EventSourcedBehaviorTestKit.create(actors.system(), new Order());
            Instant placed = Instant.parse("2026-03-01T00:00:00Z");
            kit.<Done>runCommand(replyTo -> new Order.Save(orderOf("anna", 1, true), replyTo));

            assertEquals(
                    List.of(new ViewRow<>("order-1", Key.of("anna", placed), new Summary(placed, 100))),
                    kit.getRows(OpenOrders.VIEW, "order-1"));
        } finally {
            actors.shutdownTestKit();
        }
    }
}
