package org.uitto.testkit.persistence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.disabledSerializationSettings;
import static org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.enabledSerializationSettings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.uitto.replicated.Timers;
import org.uitto.replicated.state.CommandHandler;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit.SerializationSettings;

class EventSourcedBehaviorTestKitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Config BINDINGS = ConfigFactory.parseString("""
            pekko.actor.serialization-bindings { "org.uitto.testkit.persistence.Tab$Json" = jackson-json }
            pekko.actor.testkit.typed.single-expect-default = 30 s
            """);
    private static final ActorTestKit ACTORS =
            ActorTestKit.create(BINDINGS.withFallback(EventSourcedBehaviorTestKit.config()));

    /** A system without bindings, which does not wait long for a reply. */
    private static final ActorTestKit UNBOUND =
            ActorTestKit.create(ConfigFactory.parseString("pekko.actor.testkit.typed.single-expect-default = 50 ms"));

    private final Tab tab = new Tab("1");
    private final EventSourcedBehaviorTestKit<Tab.Command, Tab.Event, Tab.State> kit =
            EventSourcedBehaviorTestKit.create(ACTORS.system(), tab);

    @AfterAll
    static void stop() {
        ACTORS.shutdownTestKit();
        UNBOUND.shutdownTestKit();
    }

    private static EventSourcedBehaviorTestKit<Tab.Command, Tab.Event, Tab.State> kit(
            Behavior<Tab.Command> behavior, SerializationSettings settings) {
        return EventSourcedBehaviorTestKit.create(ACTORS.system(), behavior, settings);
    }

    private static EventSourcedBehaviorTestKit.CommandResultWithReply<Tab.Command, Tab.Event, Tab.State, Long> order(
            EventSourcedBehaviorTestKit<Tab.Command, Tab.Event, Tab.State> kit, String... dishes) {
        return kit.runCommand(replyTo -> new Tab.Order(List.of(dishes), replyTo));
    }

    private static void assertFails(Class<? extends Throwable> type, String part, Executable call) {
        String message = String.valueOf(assertThrows(type, call).getMessage());
        assertTrue(message.contains(part), message);
    }

    @Test
    void returnsTheEventsTheStateAndTheReplyOfACallback() {
        var first = order(kit, "soup", "pie");
        var second = order(kit, "tea");

        assertEquals(List.of(new Tab.Ordered("soup"), new Tab.Ordered("pie")), first.events());
        assertEquals(List.of("soup", "pie"), first.stateOfType(Tab.State.class).dishes);
        assertEquals(2, first.reply());
        assertEquals(3, second.replyOfType(Long.class));
        assertEquals("tea", second.eventOfType(Tab.Ordered.class).dish());
        assertFails(AssertionError.class, "Expected event class", () -> second.eventOfType(Tab.Paid.class));
    }

    @Test
    void receivesAReplyThatTheCommandHandlerSends() {
        var result = kit.<Integer>runCommand(Tab.Count::new);

        assertEquals(0, result.reply());
        assertFalse(result.hasNoReply());
        assertTrue(result.hasNoEvents());
        assertFails(AssertionError.class, "No events", result::event);
    }

    @Test
    void reportsAMissingReply() {
        var unbound = EventSourcedBehaviorTestKit.create(UNBOUND.system(), tab, disabledSerializationSettings());

        assertFails(AssertionError.class, "It was unhandled", () -> unbound.<Integer>runCommand(Tab.Unknown::new));
    }

    @Test
    void recoversAfterRestartClearAndInitialize() {
        order(kit, "soup", "pie");
        assertEquals(List.of("soup", "pie"), kit.restart().state().dishes);
        Tab.State initial = kit.getState();

        kit.clear();
        kit.initialize(new Tab.Ordered("tea"));
        kit.initialize(initial, new Tab.Ordered("jam"));

        assertEquals(List.of("0 at 0", "2 at 2", "0 at 0", "1 at 1", "3 at 1"), tab.recoveries);
        assertEquals(List.of("soup", "pie", "jam"), kit.restart().state().dishes);
    }

    @Test
    void setsUpTheBehaviorAtEachRestart() {
        AtomicInteger count = new AtomicInteger();
        Behavior<Tab.Command> behavior = Behaviors.supervise(Behaviors.<Tab.Command>setup(context -> {
                    context.getLog().debug("Starting {}", count.incrementAndGet());
                    return new Tab("1");
                }))
                .onFailure(SupervisorStrategy.restart());
        var wrapped = kit(behavior, enabledSerializationSettings());
        order(wrapped, "soup");

        assertEquals(List.of("soup"), wrapped.restart().state().dishes);
        assertEquals(2, count.get());
    }

    @Test
    void waitsForAReplyThatDependsOnAPipedResult() {
        Behavior<Tab.Command> behavior = Behaviors.setup(context -> new Tab("1") {
            @Override
            public org.uitto.replicated.CommandHandler<Command, Event, State> commandHandler() {
                var others = super.commandHandler();
                return (state, command) ->
                        command instanceof Order order && order.dishes().isEmpty()
                                ? Effect()
                                        .persist(new Ordered("water"))
                                        .thenRun(() -> context.pipeToSelf(
                                                new CompletableFuture<String>()
                                                        .completeOnTimeout("special", 20, TimeUnit.MILLISECONDS),
                                                (dish, _) -> new Order(List.of(dish), order.replyTo())))
                                : others.apply(state, command);
            }
        });

        var result = order(kit(behavior, enabledSerializationSettings()));

        assertEquals(List.of(new Tab.Ordered("water"), new Tab.Ordered("special")), result.events());
        assertEquals(List.of("water", "special"), result.state().dishes);
    }

    @Test
    void refusesABehaviorThatCannotBeAnEntity() {
        assertFails(
                IllegalArgumentException.class,
                "must be an EventSourcedBehavior",
                () -> kit(Behaviors.ignore(), enabledSerializationSettings()));
    }

    @Test
    void startsFromTheEmptyStateAfterADeletion() {
        order(kit, "soup");

        assertTrue(kit.runCommand(new Tab.Pay()).state().paid);
        assertEquals(List.of("tea"), order(kit, "tea").state().dishes);
        assertEquals(List.of("tea"), kit.restart().state().dishes);
    }

    @Test
    void rejectsValuesThatANodeWouldRejectAndPersistsNothing() {
        var lenient = kit(tab, enabledSerializationSettings().withVerifyCommands(false));
        Class<IllegalArgumentException> type = IllegalArgumentException.class;
        Tab.Command unreadable = new Tab.Persist(new Tab.Unreadable(3, true));

        assertFails(type, "The command", () -> kit.runCommand(unreadable));
        assertFails(type, "The reply", () -> kit.<Object>runCommand(Tab.AskForReceipt::new));
        assertFails(type, "The event", () -> lenient.runCommand(unreadable));
        assertFails(type, "The state", () -> lenient.runCommand(new Tab.Persist(new Tab.Tipped())));

        assertEquals(1, order(kit, "soup").reply());
        assertEquals(1, order(lenient, "soup").reply());
        assertEquals("", lenient.restart().state().tip);
    }

    @Test
    void verifiesEqualityOnRequest() {
        assertFails(
                IllegalArgumentException.class,
                "Implement equals in " + Tab.State.class.getName(),
                () -> kit(tab, enabledSerializationSettings().withVerifyEquality(true)));
    }

    @Test
    void needsSerializersUnlessTheChecksAreDisabled() {
        assertFails(
                IllegalArgumentException.class,
                Tab.State.class.getName(),
                () -> EventSourcedBehaviorTestKit.create(UNBOUND.system(), tab));

        EventSourcedBehaviorTestKit<Tab.Command, Tab.Event, Tab.State> unchecked = EventSourcedBehaviorTestKit.create(
                UNBOUND.system(), tab, enabledSerializationSettings().withEnabled(false));
        unchecked.runCommand(new Tab.Persist(new Tab.Ordered("soup")));
        assertEquals(List.of("soup"), unchecked.restart().state().dishes);
    }

    @Test
    void storesTheAdaptedEventAndReturnsTheOriginal() {
        Tab adapted = new Tab("1") {
            @Override
            public EventAdapter<Event, String> eventAdapter() {
                return new EventAdapter<>() {
                    @Override
                    public String toJournal(Event event) {
                        return ((Ordered) event).dish();
                    }

                    @Override
                    public String manifest(Event event) {
                        return "";
                    }

                    @Override
                    public EventSeq<Event> fromJournal(String dish, String manifest) {
                        return EventSeq.single(new Ordered(dish));
                    }
                };
            }
        };
        var adaptedKit = kit(adapted, enabledSerializationSettings());

        assertEquals(new Tab.Ordered("soup"), order(adaptedKit, "soup").event());
        assertEquals(List.of("soup"), adaptedKit.restart().state().dishes);
    }

    @Test
    void aSpawnedBehaviorRecoversTheEventsOfItsPersistenceId() {
        TestProbe<Long> numbers = ACTORS.createTestProbe();
        ActorRef<Tab.Command> first = ACTORS.spawn(new Tab("spawned"));
        first.tell(new Tab.Order(List.of("soup", "pie"), numbers.ref()));
        numbers.expectMessage(2L);
        first.tell(new Tab.Leave());
        numbers.expectTerminated(first, TIMEOUT);

        ACTORS.spawn(new Tab("spawned")).tell(new Tab.Order(List.of("tea"), numbers.ref()));
        numbers.expectMessage(3L);
        ACTORS.spawn(new Tab("other")).tell(new Tab.Order(List.of("tea"), numbers.ref()));
        numbers.expectMessage(1L);
    }

    @Test
    void refusesToSpawnWithoutAnInMemoryJournalOrWithTimers() {
        Tab timed = new Tab("timed") {
            @Override
            protected Timers<Command> timers(State state) {
                return Timers.none();
            }
        };
        Config inMemory = EventSourcedBehaviorTestKit.config().withFallback(ConfigFactory.load());

        assertFails(
                IllegalStateException.class, "EventSourcedBehaviorTestKit.config()", () -> BehaviorTestKit.create(tab));
        assertFails(
                IllegalStateException.class, "ReplicatedTestKit", () -> BehaviorTestKit.create(timed, "t", inMemory));
    }

    record Rename(String name, ActorRef<Long> replyTo) implements Tab.Json {}

    record Name(String value) implements Tab.Json {}

    private static final class Profile extends DurableStateBehavior<Rename, Name> {
        Profile() {
            super(PersistenceId.ofUniqueId("profile"));
        }

        @Override
        @SuppressWarnings("NullAway") // As in Pekko, the empty state may be null.
        public Name emptyState() {
            return null;
        }

        @Override
        public CommandHandler<Rename, Name> commandHandler() {
            return (_, rename) ->
                    Effect().persist(new Name(rename.name())).thenReply(rename.replyTo(), _ -> lastSequenceNumber());
        }
    }

    @Test
    void runsADurableStateBehavior() {
        DurableStateBehaviorTestKit<Rename, Name> profile =
                DurableStateBehaviorTestKit.create(ACTORS.system(), new Profile());
        profile.initialize(new Name("Ann"));

        var renamed = profile.<Long>runCommand(replyTo -> new Rename("Bo", replyTo));

        assertEquals(2, renamed.reply());
        assertEquals(new Name("Bo"), renamed.state());
        assertEquals(new Name("Bo"), profile.restart().state());
        profile.clear();
        assertNull(profile.getState());
    }
}
