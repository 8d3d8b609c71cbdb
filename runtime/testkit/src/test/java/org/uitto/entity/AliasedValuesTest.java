package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.testkit.entity.EntityRun;
import org.uitto.testkit.entity.EntityTestKit;

/** Events, messages and replies that refer to a mutable state are the same for small and large states, with and without a key. */
class AliasedValuesTest {
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Cart");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    sealed interface Command extends KryoSerializable {}

    record Add(List<String> items, ActorRef<Integer> replyTo) implements Command {}

    /** Sends the items to another cart, which replies with its new size. */
    record CheckOut(String to, ActorRef<Integer> sizes, ActorRef<Integer> replyTo) implements Command {}

    record GetSold(ActorRef<Integer> replyTo) implements Command {}

    record Changed(List<String> items, boolean isSale) implements KryoSerializable {}

    static final class Items implements KryoSerializable {
        List<String> all = new ArrayList<>();
        int soldCount;
    }

    private static final class Cart extends EventSourcedBehavior<Command, Changed, Items> {
        Cart(String id) {
            super(PersistenceId.of("Cart", id));
        }

        @Override
        public Items emptyState() {
            return new Items();
        }

        @Override
        public CommandHandler<Command, Changed, Items> commandHandler() {
            return (items, command) -> {
                if (command instanceof Add add) {
                    return Effect()
                            .persist(new Changed(add.items, false))
                            .thenReply(add.replyTo, after -> after.all.size());
                } else if (command instanceof CheckOut checkOut) {
                    return Effect()
                            .persist(new Changed(items.all, true))
                            .thenSend(KEY, checkOut.to, new Add(items.all, checkOut.sizes))
                            .thenSend(KEY, checkOut.to, new Add(items.all, checkOut.sizes))
                            .thenReply(checkOut.replyTo, after -> after.soldCount);
                }
                return Effect().reply(((GetSold) command).replyTo, items.soldCount);
            };
        }

        @Override
        public EventHandler<Items, Changed> eventHandler() {
            return (items, event) -> {
                if (event.isSale) {
                    items.soldCount += event.items.size();
                    items.all.clear();
                } else {
                    items.all.addAll(event.items);
                }
                return items;
            };
        }
    }

    @Test
    void aCartSellsAndSendsTheItemsThatItsEventClears() {
        StringBuilder settings = new StringBuilder();
        int kryoId = 1000;
        for (Class<?> type : List.of(Add.class, CheckOut.class, GetSold.class, Changed.class, Items.class)) {
            settings.append("uitto.kryo.registrations.\"%s\" = %d\n".formatted(type.getName(), kryoId++));
        }
        AtomicReference<ActorSystem<?>> system = new AtomicReference<>();
        EntityTestKit.in(started -> {
                    system.set(started);
                    return List.of(Entity.of(KEY, context -> new Cart(context.getEntityId())));
                })
                .config(ConfigFactory.parseString(settings.toString()))
                .seeds(1, 1)
                .check(run -> {
                    for (int size : List.of(10, 500)) {
                        checkOut(run, Objects.requireNonNull(system.get()), size, false);
                        checkOut(run, Objects.requireNonNull(system.get()), size, true);
                    }
                });
    }

    private static void checkOut(EntityRun run, ActorSystem<?> system, int size, boolean hasKey) {
        String id = size + "-" + hasKey;
        List<Integer> sizes = new ArrayList<>();
        ActorRef<Integer> observer = system.systemActorOf(
                Behaviors.<Integer>receiveMessage(next -> {
                    sizes.add(next);
                    return Behaviors.same();
                }),
                id,
                Props.empty());
        for (int i = 0; i < 10; i++) {
            for (String cart : List.of(id, "order-" + id)) {
                run.<Command, Integer>ask(
                        KEY, cart, replyTo -> new Add(new ArrayList<>(Collections.nCopies(size / 10, "tea")), replyTo));
            }
        }
        Function<ActorRef<Integer>, Command> checkOut = replyTo -> new CheckOut("order-" + id, observer, replyTo);

        int sold = hasKey
                ? run.ask(KEY, id, checkOut)
                : run.await(run.entityRefFor(KEY, id).ask(checkOut, TIMEOUT));
        run.settle(); // Also compares the leader's state with those that the followers have computed from the log.

        assertEquals(size, sold, id);
        assertEquals(size, run.ask(KEY, id, GetSold::new), id);
        assertEquals(List.of(2 * size, 3 * size), sizes, id);
    }
}
