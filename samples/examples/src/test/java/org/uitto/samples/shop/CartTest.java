package org.uitto.samples.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.CommandResultWithReply;

/** Unit tests of the cart. The same source runs on Pekko and on Uitto. */
class CartTest {
    private static final ActorTestKit ACTORS = ActorTestKit.create(
            EventSourcedBehaviorTestKit.config().withFallback(ConfigFactory.parseResources("shop.conf")));

    private final EventSourcedBehaviorTestKit<Cart.Command, Cart.Event, Cart.State> cart =
            EventSourcedBehaviorTestKit.create(ACTORS.system(), Cart.create("cart-1"));

    @BeforeEach
    void clear() {
        cart.clear();
    }

    @AfterAll
    static void stop() {
        ACTORS.shutdownTestKit();
    }

    private CommandResultWithReply<Cart.Command, Cart.Event, Cart.State, StatusReply<Cart.Summary>> add(
            String item, int quantity) {
        return cart.runCommand(replyTo -> new Cart.AddItem(item, quantity, replyTo));
    }

    @Test
    void addsUpTheQuantitiesOfAnItem() {
        add("tea", 2);

        var result = cart.<StatusReply<Cart.Summary>>runCommand(replyTo -> new Cart.AddItem("tea", 3, replyTo));

        assertEquals(new Cart.ItemAdded("tea", 3), result.event());
        assertEquals(Map.of("tea", 5L), result.reply().getValue().items());
        assertEquals(result.state().summary(), cart.restart().state().summary());
    }

    @Test
    void rejectsInvalidItemsAndQuantities() {
        for (var result : List.of(add("tea", 0), add("tea", 1_001), add("t".repeat(101), 1), add("t\0", 1))) {
            assertTrue(result.reply().isError());
            assertTrue(result.hasNoEvents());
        }
    }

    @Test
    void removesTheWholeQuantity() {
        cart.initialize(new Cart.ItemAdded("tea", 2), new Cart.ItemAdded("tea", 1), new Cart.ItemAdded("jam", 1));

        var result = cart.<StatusReply<Cart.Summary>>runCommand(replyTo -> new Cart.RemoveItem("tea", replyTo));

        assertEquals(3, result.eventOfType(Cart.ItemRemoved.class).quantity());
        assertEquals(Map.of("jam", 1L), cart.getState().summary().items());
    }

    @Test
    void doesNotCheckOutAnEmptyCart() {
        var result = cart.<StatusReply<Cart.Summary>>runCommand(Cart.CheckOut::new);

        assertEquals("The cart is empty", result.reply().getError().getMessage());
        assertTrue(result.state().isOpen());
    }

    @Test
    void staysCheckedOutAfterARestart() {
        add("tea", 2);
        cart.<StatusReply<Cart.Summary>>runCommand(Cart.CheckOut::new);

        assertFalse(cart.restart().state().isOpen());

        assertEquals("The cart is checked out", add("jam", 1).reply().getError().getMessage());
        assertEquals(
                new Cart.Summary(Map.of("tea", 2L), true),
                cart.<Cart.Summary>runCommand(Cart.Get::new).reply());
    }
}
