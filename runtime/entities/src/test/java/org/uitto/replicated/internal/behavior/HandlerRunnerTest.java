package org.uitto.replicated.internal.behavior;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import java.lang.ref.WeakReference;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.Deletable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactories;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/** Nothing that has left a command handler changes afterwards, however it refers to the state and whichever object the handler got. */
class HandlerRunnerTest {
    private static final List<String> ITEMS = List.of("jam", "rye", "tea");

    static final class Cart {
        final List<String> items = new ArrayList<>();
        final TreeMap<String, Integer> prices = new TreeMap<>();
        final Queue<String> queue = new ConcurrentLinkedQueue<>();

        /** Only a serializer can copy it. */
        @Nullable
        Queue<String> opaque;

        boolean isClosed;

        static Cart filled() {
            Cart cart = new Cart();
            cart.items.addAll(ITEMS);
            cart.queue.addAll(ITEMS);
            ITEMS.forEach(item -> cart.prices.put(item, 1));
            return cart;
        }
    }

    /** As an event, it empties the cart. One without items closes it. */
    record Items(Collection<String> all) {}

    interface Script {
        Effect<Items, Cart> run(EffectFactories<Items, Cart> effects, Cart cart, ActorRef<Object> replyTo);
    }

    record Command(Script script, ActorRef<Object> replyTo) {}

    private static class Shop extends EventSourcedBehavior<Command, Items, Cart> {
        private final Cart empty;

        Shop(Cart empty) {
            super(PersistenceId.of("Shop", "a"));
            this.empty = empty;
        }

        @Override
        public Cart emptyState() {
            return empty;
        }

        @Override
        public CommandHandler<Command, Items, Cart> commandHandler() {
            return (cart, command) -> command.script.run(Effect(), cart, command.replyTo);
        }

        @Override
        public EventHandler<Cart, Items> eventHandler() {
            return (cart, event) -> {
                cart.isClosed = event.all.isEmpty();
                cart.items.clear();
                cart.prices.clear();
                cart.queue.clear();
                Optional.ofNullable(cart.opaque).ifPresent(Queue::clear);
                return cart;
            };
        }
    }

    private static final class ClosingShop extends Shop implements Deletable<Cart> {
        ClosingShop() {
            super(Cart.filled());
        }

        @Override
        public boolean isDeleted(Cart cart) {
            return cart.isClosed;
        }
    }

    /** The object that the handlers get. */
    enum Given {
        COPY,
        OWNED,
        CONSTANT
    }

    private static final class Subject {
        final Cart constant = Cart.filled();
        final HandlerRunner<Command, Items, Cart> runner = HandlerRunner.ofEntity(new Shop(constant));
        final Life<Cart> life;

        Subject(Given given) {
            Life<Cart> stored = new Life<>(Cart.filled(), 4);
            life = switch (given) {
                case COPY -> stored;
                case OWNED -> new Life<>(runner.own(stored), 4);
                case CONSTANT -> runner.newLife();
            };
        }

        Decision<AppliedEvent<Cart>, Cart> handle(Script script) {
            return runner.handle(life, new Command(script, Rehearsal.asker()), "", event -> event);
        }
    }

    static Stream<Arguments> aliases() {
        List<Named<Function<Cart, Collection<String>>>> aliases = List.of(
                Named.of("the list", cart -> cart.items),
                Named.of("unmodifiableList", cart -> Collections.unmodifiableList(cart.items)),
                Named.of("unmodifiableCollection", cart -> Collections.unmodifiableCollection(cart.items)),
                Named.of("synchronizedList", cart -> Collections.synchronizedList(cart.items)),
                Named.of("subList", cart -> cart.items.subList(0, 3)),
                Named.of("keySet", cart -> cart.prices.keySet()),
                Named.of(
                        "a view of a view",
                        cart -> Collections.unmodifiableSortedSet(
                                cart.prices.headMap("z", true).navigableKeySet())),
                Named.of("an anonymous class of Guava", cart -> Sets.difference(cart.prices.keySet(), Set.of())),
                Named.of("an anonymous class", cart -> new AbstractList<String>() {
                    @Override
                    public String get(int index) {
                        return cart.items.get(index);
                    }

                    @Override
                    public int size() {
                        return cart.items.size();
                    }
                }),
                Named.of("a concurrent queue", cart -> cart.queue),
                Named.of("Guava", cart -> com.google.common.collect.Lists.transform(cart.items, String::trim)));
        return Stream.of(Given.values()).flatMap(given -> aliases.stream().map(alias -> Arguments.of(given, alias)));
    }

    private static List<String> itemsIn(Object value) {
        return List.copyOf(((Items) value).all);
    }

    @ParameterizedTest
    @MethodSource("aliases")
    void eventsAndMessagesKeepTheItemsThatTheEventHandlerClears(Given given, Function<Cart, Collection<String>> alias) {
        var decision = new Subject(given).handle((effects, cart, replyTo) -> {
            replyTo.tell(new Items(alias.apply(cart)));
            return effects.persist(new Items(alias.apply(cart)))
                    .thenSend(Items.class, "orders", new Items(alias.apply(cart)))
                    .thenReply(replyTo, after -> after.items.size());
        });

        assertEquals(ITEMS, itemsIn(decision.events().getFirst().event().event()));
        assertEquals(ITEMS, itemsIn(decision.messages().getFirst().message()));
        assertEquals(ITEMS, itemsIn(((Step.Tell) decision.steps().get(0)).message()));
        assertEquals(0, ((Step.Reply) decision.steps().get(1)).message());
        assertEquals(List.of(), decision.state().items);
    }

    @ParameterizedTest
    @MethodSource("aliases")
    void aReplyDoesNotSeeALaterCommand(Given given, Function<Cart, Collection<String>> alias) {
        Subject subject = new Subject(given);

        var first = subject.handle(
                (effects, _, replyTo) -> effects.none().thenReply(replyTo, after -> new Items(alias.apply(after))));
        subject.handle((effects, _, _) -> effects.persist(new Items(ITEMS)));

        assertEquals(ITEMS, itemsIn(((Step.Reply) first.steps().getFirst()).message()));
    }

    @ParameterizedTest
    @EnumSource(Given.class)
    void aReplyFromACallbackDoesNotSeeALaterCommand(Given given) {
        Subject subject = new Subject(given);
        List<Object> replies = new ArrayList<>();
        ActorRef<Object> caller = new ActorRefAdapter<>(((ActorRefAdapter<Object>) Rehearsal.asker()).classicRef()) {
            @Override
            public void tell(Object reply) {
                replies.add(reply);
            }
        };
        Script script =
                (effects, _, replyTo) -> effects.none().thenRun((Cart after) -> replyTo.tell(new Items(after.items)));
        subject.runner
                .handle(subject.life, new Command(script, caller), "", event -> event)
                .steps()
                .forEach(HeldReplies::perform);

        subject.handle((effects, _, _) -> effects.persist(new Items(ITEMS)));

        assertEquals(ITEMS, itemsIn(replies.getFirst()));
    }

    @ParameterizedTest
    @EnumSource(names = {"COPY", "OWNED"})
    void aCallbackThatHasCapturedTheStateSeesTheEventsAsInPekko(Given given) {
        var decision = new Subject(given)
                .handle((effects, cart, replyTo) ->
                        effects.persist(new Items(ITEMS)).thenReply(replyTo, _ -> cart.items.size()));

        assertEquals(0, ((Step.Reply) decision.steps().getFirst()).message());
    }

    @ParameterizedTest
    @EnumSource(names = {"COPY", "CONSTANT"})
    void callbacksChangeNeitherTheStateNorAnEarlierReply(Given given) {
        Subject subject = new Subject(given);
        List<Integer> sizes = new ArrayList<>();

        var decision = subject.handle((effects, cart, replyTo) -> effects.reply(replyTo, new Items(cart.items))
                .thenRun((Cart after) -> {
                    sizes.add(after.items.size());
                    after.items.clear();
                    cart.items.clear();
                }));
        ((Step.Callback) decision.steps().get(1)).action().run();

        assertEquals(List.of(3), sizes);
        assertEquals(ITEMS, itemsIn(((Step.Reply) decision.steps().get(0)).message()));
        assertEquals(ITEMS, decision.state().items);
    }

    @ParameterizedTest
    @EnumSource(Given.class)
    void aReplyThatFollowsACallbackSeesItsResultAndIsComputedOnce(Given given) {
        AtomicInteger ticket = new AtomicInteger();
        var decision = new Subject(given)
                .handle((effects, _, replyTo) -> effects.persist(new Items(ITEMS))
                        .thenRun(() -> ticket.set(41))
                        .thenReply(replyTo, after -> ticket.incrementAndGet() + after.items.size()));

        ((Step.Callback) decision.steps().get(0)).action().run();

        assertEquals(42, ((Step.Reply) decision.steps().get(1)).message());
        assertEquals(42, ((Step.Reply) decision.steps().get(1)).message());
    }

    @Test
    void aChangeOfAPartThatCannotBeCopiedRejectsTheCommand() {
        HandlerRunner<Command, Items, Cart> runner = HandlerRunner.ofEntity(new Shop(new Cart()));
        List<Script> scripts = List.of(
                (effects, cart, _) -> effects.persist(new Items(Objects.requireNonNull(cart.opaque))),
                (effects, cart, _) -> effects.persist(new Items(ITEMS))
                        .thenSend(Items.class, "orders", new Items(Objects.requireNonNull(cart.opaque))));
        for (Script script : scripts) {
            Cart cart = Cart.filled();
            cart.opaque = new LinkedBlockingQueue<>(ITEMS);
            Life<Cart> life = new Life<>(runner.own(new Life<>(cart, 4)), 4);

            var refusal = assertThrows(
                    IllegalStateException.class,
                    () -> runner.handle(life, new Command(script, Rehearsal.asker()), "", event -> event));

            assertTrue(String.valueOf(refusal.getMessage()).contains("Items.all"), refusal::getMessage);
        }
    }

    record Difference(Sets.SetView<String> all) {}

    @Test
    void aViewKeepsTheTypeThatItsReceiverExpects() {
        List<Object> views = List.of(
                HashBiMap.create(Map.of("tea", "jam")).inverse(),
                Multisets.unmodifiableMultiset(HashMultiset.create(ITEMS)),
                new ConcurrentSkipListMap<>(Map.of("tea", 1)).headMap("z"),
                new Difference(Sets.difference(Set.of("tea"), Set.of())));
        for (Object view : views) {
            var decision = new Subject(Given.COPY).handle((effects, _, replyTo) -> effects.reply(replyTo, view));

            Object reply = ((Step.Reply) decision.steps().getFirst()).message();
            assertEquals(view, reply);
            assertEquals(view.getClass(), reply.getClass());
        }
    }

    /** Returns its constant empty state for an event without items, and otherwise adds them in place. */
    private static final class ResettingShop extends Shop {
        ResettingShop() {
            super(new Cart());
        }

        @Override
        public EventHandler<Cart, Items> eventHandler() {
            return (cart, event) -> cart.items.addAll(event.all) ? cart : emptyState();
        }
    }

    @Test
    void anEventAfterAResetLeavesTheConstantEmptyStateUnchanged() {
        ResettingShop shop = new ResettingShop();
        Script script = (effects, _, replyTo) -> effects.persist(
                        List.of(new Items(ITEMS), new Items(List.of()), new Items(ITEMS)))
                .thenReply(replyTo, after -> after.items.size());

        var decision = HandlerRunner.ofEntity(shop)
                .handle(new Life<>(Cart.filled(), 4), new Command(script, Rehearsal.asker()), "", event -> event);

        assertEquals(ITEMS, decision.state().items);
        assertEquals(List.of(), shop.emptyState().items);
    }

    @Test
    void theStatesBetweenTheEventsOfOneCommandAreNotKept() {
        List<WeakReference<Cart>> states = new ArrayList<>();
        Shop shop = new Shop(new Cart()) {
            @Override
            public EventHandler<Cart, Items> eventHandler() {
                return (cart, _) -> {
                    states.add(new WeakReference<>(cart));
                    return cart;
                };
            }
        };
        Script script = (effects, _, replyTo) -> effects.persist(Collections.nCopies(4, new Items(ITEMS)))
                .thenReply(replyTo, _ -> {
                    System.gc();
                    return states.get(states.size() - 2).refersTo(null);
                });

        var outcome = Rehearsal.of(shop).handle(Cart.filled(), new Command(script, Rehearsal.asker()));

        assertEquals(true, outcome.reply());
    }

    @Test
    void aReplyFunctionThatThrowsFailsOnlyItsOwnReply() {
        var decision = new Subject(Given.COPY)
                .handle((effects, _, replyTo) ->
                        effects.persist(new Items(ITEMS)).thenReply(replyTo, after -> after.items.getFirst()));

        assertEquals(1, decision.events().size());
        assertThrows(
                NoSuchElementException.class, ((Step.Reply) decision.steps().getFirst())::message);
    }

    @Test
    void anOwnedStateIsRestoredAfterACommandHandlerHasFailed() {
        Subject subject = new Subject(Given.OWNED);

        assertThrows(
                IndexOutOfBoundsException.class,
                () -> subject.handle(
                        (effects, cart, replyTo) -> effects.reply(replyTo, cart.items.remove(0) + cart.items.get(2))));

        assertFalse(subject.runner.hasChangesAfter(4));
        var next = subject.handle((effects, cart, replyTo) -> effects.reply(replyTo, cart.items));
        assertEquals(Cart.filled().items, ((Step.Reply) next.steps().getFirst()).message());
    }

    @Test
    void theEventAfterADeletionStartsANewLifeWithinTheSameCommand() {
        HandlerRunner<Command, Items, Cart> runner = HandlerRunner.ofEntity(new ClosingShop());
        Script script =
                (effects, _, _) -> effects.persist(List.of(new Items(List.of()), new Items(ITEMS), new Items(ITEMS)));

        var events = runner.handle(
                        new Life<>(Cart.filled(), 4), new Command(script, Rehearsal.asker()), "", event -> event)
                .events();

        assertEquals(
                List.of(5L, 1L, 2L),
                events.stream().map(applied -> applied.event().sequenceNr()).toList());
        assertEquals(
                List.of(true, false, false),
                events.stream().map(AppliedEvent::endsLife).toList());
    }
}
