package org.uitto.samples;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.samples.MessagesPageTest.Order;
import org.uitto.samples.MessagesPageTest.Stock;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.metrics.MonitoringRoutes;
import org.uitto.tools.web.WebSettings;

/** A node of the application that {@link ConsoleTest} looks at. Its stock fails on every message. */
public final class ConsoleNode {
    static final EntityTypeKey<Command> CART = EntityTypeKey.create(Command.class, "Cart");
    static final EntityTypeKey<Command> WISH_LIST = EntityTypeKey.create(Command.class, "WishList");
    static final Instant EXPIRY = Instant.parse("2099-01-01T00:00:00Z");

    /** An item whose event only the node that accepted its command can apply. */
    static final String FAULTY_ITEM = "voucher";

    sealed interface Command extends KryoSerializable {}

    record Add(Added added, ActorRef<Done> replyTo) implements Command {}

    record Expire() implements Command {}

    record Added(String customer, String item, long cents) implements KryoSerializable {}

    record Line(String item, long cents) implements KryoSerializable {}

    record CartState(String customer, long totalCents, List<Line> lines) implements KryoSerializable {}

    private static final class Cart extends ReplicatedBehavior<Command, Added, CartState> {
        private final AtomicBoolean knowsFaultyItem;

        Cart(AtomicBoolean knowsFaultyItem) {
            this.knowsFaultyItem = knowsFaultyItem;
        }

        @Override
        protected CartState emptyState() {
            return new CartState("", 0, List.of());
        }

        @Override
        protected CommandHandler<Command, Added, CartState> commandHandler() {
            return (_, command) -> {
                if (command instanceof Add add) {
                    knowsFaultyItem.compareAndSet(false, add.added().item().equals(FAULTY_ITEM));
                    return Effect().persist(add.added()).thenReply(add.replyTo(), _ -> Done.done());
                }
                return Effect().none();
            };
        }

        @Override
        protected EventHandler<CartState, Added> eventHandler() {
            return (cart, added) -> {
                if (added.item().equals(FAULTY_ITEM) && !knowsFaultyItem.get()) {
                    throw new IllegalStateException("Unknown item <b>voucher</b>");
                }
                Stream<Line> lines =
                        Stream.concat(cart.lines().stream(), Stream.of(new Line(added.item(), added.cents())));
                return new CartState(added.customer(), cart.totalCents() + added.cents(), lines.toList());
            };
        }

        @Override
        protected Timers<Command> timers(CartState cart) {
            Timers<Command> none = Timers.none();
            return cart.lines().isEmpty() ? none : none.at("expiry", EXPIRY, new Expire());
        }
    }

    private ConsoleNode() {}

    public static void main(String[] arguments) {
        start(Path.of(arguments[0]));
    }

    static ActorSystem<Void> start(Path config) {
        return start(config, 2);
    }

    static ActorSystem<Void> start(Path config, int cartGroupCount) {
        ActorSystem<Void> system = ActorSystems.start(ActorSystems.load(config), Behaviors.empty());
        View<CartState, Line> items = View.of(
                CART,
                "items-by-customer",
                1,
                (_, cart) -> cart.lines().stream()
                        .map(line -> View.row(Key.of(cart.customer(), line.cents()), line))
                        .toList());
        AtomicBoolean knowsFaultyItem = new AtomicBoolean();
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(CART, _ -> new Cart(knowsFaultyItem))
                .withGroups(cartGroupCount)
                .withViews(items));
        sharding.init(Entity.of(WISH_LIST, _ -> new Cart(knowsFaultyItem))
                .withUnique(Unique.<CartState>of(WISH_LIST, "email", 1, list -> Optional.of(Key.of(list.customer())))));
        sharding.init(Entity.of(Order.KEY, context -> new Order(context.getEntityId())));
        sharding.init(Entity.of(Stock.KEY, _ -> new Stock(new AtomicBoolean(true))));
        WebSettings web = WebSettings.of(
                system.settings().config(), system.settings().config().getString("uitto.node"));
        web.own().ifPresent(own -> MonitoringRoutes.serve(system, web, own));
        return system;
    }
}
