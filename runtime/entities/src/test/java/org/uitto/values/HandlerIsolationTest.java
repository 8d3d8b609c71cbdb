package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.ImmutableList;
import com.typesafe.config.ConfigFactory;
import java.io.Serializable;
import java.sql.SQLException;
import java.time.Month;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.copy.ViewOfPart;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.values.AwkwardValues.Cached;
import org.uitto.values.AwkwardValues.Full;

/** Handlers whose states, commands and replies have awkward classes. */
@SuppressWarnings({"ArrayRecordComponent", "unchecked", "rawtypes"})
class HandlerIsolationTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(),
            "isolation",
            ConfigFactory.parseString("""
            uitto.kryo.registrations { "%s" = 9000 }
            uitto.kryo.skip-round-trip-check = ["%s.view"]
            """.formatted(Visited.class.getName(), Listed.class.getName()))
                    .withFallback(ConfigFactory.defaultReference()));

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    /** Calls {@code onCommand}, and persists one event, for which it calls {@code onEvent}. */
    private static <S, C> HandlerRunner<C, String, S> runner(
            Supplier<S> empty, BiConsumer<S, C> onCommand, Consumer<S> onEvent) {
        return runner(MutableStateCopier.ofEntities(KryoCodec.get(SYSTEM)), empty, onCommand, onEvent);
    }

    private static <S, C> HandlerRunner<C, String, S> runner(
            MutableStateCopier copier, Supplier<S> empty, BiConsumer<S, C> onCommand, Consumer<S> onEvent) {
        return HandlerRunner.ofEntity(
                new ReplicatedBehavior<C, String, S>() {
                    @Override
                    protected S emptyState() {
                        return empty.get();
                    }

                    @Override
                    protected CommandHandler<C, String, S> commandHandler() {
                        return (state, command) -> {
                            onCommand.accept(state, command);
                            return Effect().persist("event");
                        };
                    }

                    @Override
                    protected EventHandler<S, String> eventHandler() {
                        return (state, _) -> {
                            onEvent.accept(state);
                            return state;
                        };
                    }
                },
                copier);
    }

    private static <S, C> Decision<?, S> handle(HandlerRunner<C, String, S> runner, S state, C command) {
        return runner.handle(new Life<>(state, 0), command, "id", event -> event);
    }

    private static <S> S afterThreeEvents(Supplier<S> empty, Consumer<S> onEvent) {
        HandlerRunner<String, String, S> runner = runner(empty, (_, _) -> {}, onEvent);
        S state = runner.emptyState();
        for (int i = 0; i < 3; i++) {
            state = handle(runner, state, "command").state();
        }
        return state;
    }

    private static final class Party<T> {
        final T guests;
        Object view;
        transient @Nullable Object cachedView;

        Party(T guests, Function<T, Object> viewOf) {
            this.guests = guests;
            this.view = viewOf.apply(guests);
        }
    }

    private static <T> void assertRejected(Supplier<T> guests, Function<T, Object> viewOf, Consumer<T> change) {
        Supplier<Party<T>> fresh = () -> new Party<>(guests.get(), viewOf);
        Party<T> constant = fresh.get();
        Party<T> deserialized = new Party<>(guests.get(), _ -> viewOf.apply(guests.get()));
        for (Party<T> state : List.of(fresh.get(), constant, deserialized)) {
            HandlerRunner<String, String, Party<T>> runner = runner(
                    state.equals(constant) ? () -> constant : fresh,
                    (_, _) -> {},
                    party -> change.accept(party.guests));

            String message =
                    String.valueOf(assertThrows(IllegalStateException.class, () -> handle(runner, state, "join"))
                            .getMessage());

            assertTrue(message.contains("Party.guests") && message.contains("Party.view holds a view"), message);
            assertEquals(guests.get(), state.guests);
        }
    }

    @Test
    void aChangeThatAStoredViewWouldMissIsRejected() {
        assertRejected(HashSet<String>::new, Collections::unmodifiableSet, set -> set.add("anna"));
        assertRejected(ArrayList<String>::new, Collections::unmodifiableList, list -> list.add("anna"));
        assertRejected(ArrayList<String>::new, Collections::synchronizedList, list -> list.add("anna"));
        assertRejected(TreeMap<String, Integer>::new, Collections::unmodifiableNavigableMap, map -> map.put("anna", 1));
        assertRejected(() -> EnumSet.of(Month.MAY), Collections::unmodifiableSet, set -> set.add(Month.JUNE));
        assertRejected(
                HashMap<String, Integer>::new,
                map -> Collections.unmodifiableSet(map.keySet()),
                map -> map.put("anna", 1));
        assertRejected(TreeMap<String, Integer>::new, map -> map.headMap("m"), map -> map.put("anna", 1));
        assertRejected(TreeMap<String, Integer>::new, Map::values, map -> map.put("anna", 1));
    }

    @Test
    void aWrapperOfACopyIsIndependent() {
        Party<List<Integer>> party = afterThreeEvents(
                () -> new Party<List<Integer>>(
                        new ArrayList<>(), list -> Collections.unmodifiableList(new ArrayList<>(list))),
                state -> state.guests.add(1));

        assertEquals("[1, 1, 1] []", party.guests + " " + party.view);
    }

    @Test
    void aViewOfAnEqualCollectionIsIndependent() {
        Party<EnumSet<Month>> months = afterThreeEvents(
                () -> new Party<>(EnumSet.of(Month.MAY), set -> Collections.unmodifiableSet(set.clone())),
                state -> state.guests.add(Month.JUNE));
        Party<Map<String, Integer>> names = afterThreeEvents(
                () -> new Party<Map<String, Integer>>(
                        new HashMap<>(), map -> Collections.unmodifiableSet(new HashMap<>(map).keySet())),
                state -> state.guests.put("anna", 1));

        assertEquals("[MAY, JUNE] [MAY]", months.guests + " " + months.view);
        assertEquals("{anna=1} []", names.guests + " " + names.view);
    }

    @Test
    void aViewedCollectionIsRecognizedIfItWasReadAsAnotherClass() {
        HandlerRunner<String, String, Party<Set<String>>> runner = runner(
                () -> new Party<Set<String>>(new TreeSet<>(), Collections::unmodifiableSet),
                (_, _) -> {},
                state -> state.guests.add("anna"));

        assertThrows(
                IllegalStateException.class,
                () -> handle(runner, new Party<Set<String>>(new HashSet<>(), HashSet::new), "join"));
    }

    private record Listed(List<Integer> guests, List<Integer> view) {}

    private static final class Room {
        final Set<String> guests = new HashSet<>();

        @Nullable
        Set<String> view;

        void open() {
            view = Collections.unmodifiableSet(guests);
        }
    }

    private static final class Hotel {
        final List<Room> rooms =
                new ArrayList<>(Stream.generate(Room::new).limit(300).toList());
    }

    @Test
    void aViewThatAppearsLateInAStateThatIsChangedInPlaceIsFound() {
        String message = rejectionAfterLateView(
                Hotel::new, hotel -> hotel.rooms.get(299).open(), hotel -> hotel.rooms.get(299).guests);

        assertTrue(message.contains("Room.view"), message);
    }

    static final class Shelf {
        final Map<String, Integer> counts = new HashMap<>();

        @Nullable
        Iterable<Map.Entry<String, Integer>> view;
    }

    private static final class Warehouse {
        final List<Shelf> shelves =
                new ArrayList<>(Stream.generate(Shelf::new).limit(300).toList());
    }

    @Test
    void aViewInALargeCollectionMayBeDeclaredAsAnIterableOfEntries() {
        Warehouse state = new Warehouse();
        Shelf last = state.shelves.get(299);
        last.view = Collections.unmodifiableSet(last.counts.entrySet());

        assertEquals(
                1,
                ViewOfPart.findDeclared(state, DeclaredType.of(Warehouse.class)).size());
    }

    static final class Cabin {
        final Set<String> guests = new HashSet<>();

        @Nullable
        Object note;
    }

    private static final class Ship {
        final List<Cabin> cabins =
                new ArrayList<>(Stream.generate(Cabin::new).limit(300).toList());
    }

    private static final class Profile {
        final Set<String> roles = new HashSet<>();
        final Map<String, Object> attributes = new HashMap<>();

        Profile() {
            for (int i = 0; i < 300; i++) {
                attributes.put("attribute-" + i, i);
            }
        }
    }

    private static <S> String rejectionAfterLateView(
            Supplier<S> empty, Consumer<S> addView, Function<S, Set<String>> viewed) {
        AtomicReference<Consumer<S>> change =
                new AtomicReference<>(state -> viewed.apply(state).add("anna"));
        HandlerRunner<String, String, S> runner = runner(
                MutableStateCopier.exact(null),
                empty,
                (_, _) -> {},
                state -> Objects.requireNonNull(change.get()).accept(state));
        S owned = runner.own(runner.newLife());
        for (int i = 0; i < 20; i++) {
            handle(runner, owned, "join");
        }

        change.set(addView);
        handle(runner, owned, "open");

        change.set(state -> viewed.apply(state).add("ben"));
        String message = "" + assertThrows(IllegalStateException.class, () -> handle(runner, owned, "join"));
        assertEquals(Set.of("anna"), viewed.apply(owned));
        return message;
    }

    @Test
    void aViewInALargeCollectionMayBeDeclaredAsObject() {
        String ofField = rejectionAfterLateView(
                Ship::new,
                ship -> ship.cabins.get(299).note = Collections.unmodifiableSet(ship.cabins.get(299).guests),
                ship -> ship.cabins.get(299).guests);
        String ofElement = rejectionAfterLateView(
                Profile::new,
                profile -> profile.attributes.put("roles", Collections.unmodifiableSet(profile.roles)),
                profile -> profile.roles);

        assertTrue(ofField.contains("Cabin.note"), ofField);
        assertTrue(ofElement.contains("Profile.attributes"), ofElement);
    }

    @Test
    void anEventMayStoreAViewWhoseCollectionCannotChangeEvenAfterARestart() {
        assertEquals(Set.of(), afterThreeEvents(Room::new, Room::open).view);
        Room deserialized = new Room();
        deserialized.view = Collections.unmodifiableSet(new HashSet<>());

        HandlerRunner<String, String, Room> restarted =
                runner(Room::new, (_, _) -> {}, room -> room.guests.add("anna"));

        String message = "" + assertThrows(IllegalStateException.class, () -> handle(restarted, deserialized, "join"));
        assertTrue(message.contains("holds a view of") && message.contains("Room.view"), message);
        List<Listed> exempt = afterThreeEvents(ArrayList::new, state -> {
            List<Integer> guests = new ArrayList<>();
            state.add(new Listed(guests, Collections.unmodifiableList(guests)));
        });
        assertEquals(3, exempt.size());
    }

    private record Rewrapped(List<Integer> guests, List<Integer> view) {
        @SuppressWarnings("UnusedVariable") // The stored view is replaced.
        Rewrapped {
            view = Collections.unmodifiableList(guests);
        }
    }

    @Test
    void aViewThatARecordsConstructorCreatesShowsEveryChange() {
        assertEquals(
                List.of(1, 1, 1),
                afterThreeEvents(() -> new Rewrapped(new ArrayList<>(), List.of()), state -> state.guests.add(1))
                        .view());
    }

    static final class Visited {
        @JsonIgnore
        int count;
    }

    @Test
    void aCommandHandlerMayNotChangeWhatOnlyJacksonWouldSkip() {
        for (MutableStateCopier copier :
                List.of(MutableStateCopier.exact(SYSTEM), MutableStateCopier.ofEntities(KryoCodec.get(SYSTEM)))) {
            HandlerRunner<String, String, Visited> runner =
                    runner(copier, Visited::new, (state, _) -> state.count++, _ -> {});

            String message =
                    "" + assertThrows(IllegalStateException.class, () -> handle(runner, new Visited(), "visit"));
            assertTrue(message.contains("Visited.count"), message);
        }
    }

    @Test
    void aWrapperThatIsReplacedOrTransientShowsEveryChange() {
        Party<List<Integer>> party = afterThreeEvents(
                () -> new Party<List<Integer>>(new ArrayList<>(), Collections::unmodifiableList), state -> {
                    state.guests.add(1);
                    state.view = Collections.unmodifiableList(state.guests);
                    state.cachedView =
                            state.cachedView == null ? Collections.unmodifiableList(state.guests) : state.cachedView;
                });

        assertEquals("[1, 1, 1] [1, 1, 1]", party.view + " " + party.cachedView);
    }

    @Test
    void aCommandHandlerMayChangeOnlyWhatIsNotStored() {
        HandlerRunner<Consumer<Cached>, String, Cached> runner =
                runner(() -> new Cached(1), (state, change) -> change.accept(state), _ -> {});
        List<Consumer<Cached>> allowed = List.of(
                state -> state.byField++,
                state -> state.byGetter++,
                state -> state.byIsGetter = false,
                state -> state.byClass++,
                state -> state.byModifier++);

        allowed.forEach(change ->
                assertEquals(1, handle(runner, new Cached(1), change).events().size()));
        assertThrows(IllegalStateException.class, () -> handle(runner, new Cached(1), state -> state.count++));
    }

    private record Ask(ActorRef<Object> replyTo) {}

    private record InArray(ActorRef<Object>[] all) {}

    private record InRawArray(ActorRef[][] all) {}

    private record InList(List<? extends Ask> all) {}

    private record InAny(List<Object> all) {}

    private record Chain(@Nullable Chain next, Optional<Ask> ask) {
        Ask last() {
            return next == null ? ask.orElseThrow() : next.last();
        }
    }

    private static <C> void assertHeld(C command, Function<C, ActorRef<Object>> target) {
        HandlerRunner<C, String, String> runner =
                runner(() -> "", (_, given) -> target.apply(given).tell("done"), _ -> {});

        assertEquals(
                List.of("done"),
                handle(runner, "", command).steps().stream()
                        .map(step -> ((Step.Reply) step).message())
                        .toList(),
                command::toString);
    }

    @Test
    void aMessageToAnyReferenceOfTheCommandWaitsForTheCommit() {
        ActorRef<Object> ref = SYSTEM.ignoreRef();
        Ask ask = new Ask(ref);
        Chain chain = new Chain(null, Optional.of(ask));
        for (int i = 0; i < 10; i++) {
            chain = new Chain(chain, Optional.empty());
        }

        assertHeld(new InArray(new ActorRef[] {ref}), command -> command.all[0]);
        assertHeld(new InRawArray(new ActorRef[][] {{ref}}), command -> command.all[0][0]);
        assertHeld(new InList(List.of(ask)), command -> command.all.getFirst().replyTo());
        assertHeld(
                new InList(ImmutableList.of(ask)),
                command -> command.all.getFirst().replyTo());
        assertHeld(new InAny(List.of(ask)), command -> ((Ask) command.all.getFirst()).replyTo);
        assertHeld(scala.Option.apply(ask), command -> command.get().replyTo);
        assertHeld(chain, command -> command.last().replyTo);
    }

    private record Envelope(Object payload) implements Serializable {
        ActorRef<Object> ref() {
            return payload instanceof Envelope inner ? inner.ref() : (ActorRef<Object>) payload;
        }
    }

    private record InRawList(List all) {}

    @SuppressWarnings("serial")
    private static final class Recipients extends ArrayList<ActorRef<Object>> {
        final ActorRef<Object> sender;

        Recipients(ActorRef<Object> sender) {
            this.sender = sender;
            add(sender);
        }
    }

    @SuppressWarnings("serial")
    private static final class ByName extends HashMap<String, ActorRef<Object>> {}

    private record Notify(Recipients all, ByName byName, Queue<ActorRef<Object>> queue) {}

    @Test
    void aReferenceInAnyCollectionIsHeldOrRefused() {
        ActorRef<Object> ref = SYSTEM.ignoreRef();
        Notify notify = new Notify(new Recipients(ref), new ByName(), new LinkedBlockingQueue<>(List.of(ref)));
        notify.byName.put("anna", ref);

        assertHeld(notify, command -> command.all.getFirst());
        assertHeld(notify, command -> command.all.sender);
        assertHeld(notify, command -> command.byName.values().iterator().next());
        assertHeld(notify, command -> command.queue.element());
        assertThrows(
                IllegalArgumentException.class,
                () -> assertHeld(
                        new java.util.concurrent.ArrayBlockingQueue<>(1, false, List.of(ref)), Queue::element));
    }

    private record Marked(Serializable payload) {}

    @Test
    void aReferenceBehindOpenTypesIsHeld() {
        Envelope envelope = new Envelope(SYSTEM.ignoreRef());
        for (int i = 0; i < 50; i++) {
            envelope = new Envelope(envelope);
        }

        assertHeld(envelope, Envelope::ref);
        assertHeld(Map.entry("key", envelope), command -> command.getValue().ref());
        assertHeld(
                new InRawList(new ArrayList<>(List.of(envelope)).subList(0, 1)),
                command -> ((Envelope) command.all.getFirst()).ref());
        assertHeld(new Marked(envelope), command -> ((Envelope) command.payload).ref());
    }

    private static final class Conflict extends SQLException {
        private static final long serialVersionUID = 1;
        final List<Integer> guests;

        Conflict(List<Integer> guests) {
            super("conflict", "23505");
            this.guests = guests;
        }
    }

    /** Returns an error reply with a list of the state, which the event handler has then changed in place. */
    private static <E extends Throwable> E errorWithGuests(Function<List<Integer>, E> error) {
        HandlerRunner<Ask, String, List<Integer>> runner = runner(
                ArrayList::new,
                (state, ask) -> ask.replyTo.tell(StatusReply.error(error.apply(state))),
                state -> state.add(2));
        List<Integer> owned = runner.own(new Life<>(new ArrayList<>(List.of(1)), 0));
        Step.Reply reply = (Step.Reply)
                handle(runner, owned, new Ask(SYSTEM.ignoreRef())).steps().getFirst();
        assertEquals(List.of(1, 2), owned);
        return (E) ((StatusReply<?>) reply.message()).getError();
    }

    @Test
    void anErrorReplyKeepsTheStateThatItWasGiven() {
        Full full = errorWithGuests(guests -> new Full(Collections.unmodifiableList(guests)));
        Throwable wrapped = errorWithGuests(guests -> new IllegalStateException("outer", new Full(guests)));
        Conflict conflict = errorWithGuests(Conflict::new);

        assertEquals("The party is full [1]", full.getMessage() + " " + full.guests);
        assertEquals(getClass().getName(), full.getStackTrace()[0].getClassName());
        assertEquals(List.of(1), ((Full) Objects.requireNonNull(wrapped.getCause())).guests);
        assertEquals("23505 [1]", conflict.getSQLState() + " " + conflict.guests);
    }
}
