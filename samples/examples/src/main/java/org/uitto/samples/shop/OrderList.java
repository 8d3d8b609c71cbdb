package org.uitto.samples.shop;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewRow;

/** The list of the carts that are checked out: its view, and its HTML page. */
final class OrderList {
    static final int PAGE_SIZE = 20;

    static final View<Cart.State, Order> BY_TIME = View.of(
            Cart.KEY,
            "orders",
            1,
            (_, cart) -> cart.checkoutTime().stream()
                    .map(time ->
                            View.row(Key.of(time), orderOf(time, cart.summary().items())))
                    .toList());

    /** A cart can have any number of items, but the value of a row is limited. */
    private static final int MAX_ITEMS = 5;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** All that the page shows of a cart, so that it needs no further read. */
    record Order(Instant time, String items) implements CborSerializable {}

    private OrderList() {}

    /** Like {@link Cart#init}, with the view. */
    static void initCarts(ActorSystem<?> system) {
        ClusterSharding.get(system)
                .init(Entity.of(Cart.KEY, context -> Cart.create(context.getEntityId()))
                        .withViews(BY_TIME));
    }

    private static Order orderOf(Instant time, Map<String, Long> items) {
        String first = items.entrySet().stream()
                .limit(MAX_ITEMS)
                .map(item -> item.getValue() + " × " + item.getKey())
                .collect(Collectors.joining(", "));
        return new Order(
                time, items.size() > MAX_ITEMS ? first + " and " + (items.size() - MAX_ITEMS) + " more" : first);
    }

    static String htmlOf(ViewPage<Order> page) {
        return """
                <!DOCTYPE html>
                <html lang="en">
                <meta name="viewport" content="width=device-width">
                <title>Orders</title>
                <h1>Orders</h1>
                %s
                <p><a href="orders">Newest</a>%s</p>
                </html>
                """.formatted(
                        page.rows().isEmpty()
                                ? "<p>No orders.</p>"
                                : page.rows().stream()
                                        .map(OrderList::htmlOf)
                                        .collect(Collectors.joining("\n", "<ul>\n", "\n</ul>")),
                        page.next()
                                .map(cursor -> " · <a href=\"?cursor=" + cursor + "\">Older</a>")
                                .orElse(""));
    }

    private static String htmlOf(ViewRow<Order> row) {
        return "<li>%s <b>%s</b>: %s</li>"
                .formatted(
                        TIME.format(row.value().time()),
                        escape(row.entityId()),
                        escape(row.value().items()));
    }

    /** Escapes text for the content of an element, not for an attribute. */
    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
