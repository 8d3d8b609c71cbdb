package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.CommandHandlerBuilder;
import org.uitto.replicated.EffectFactories;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.state.CommandHandler;
import org.uitto.replicated.state.CommandHandlerWithReply;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.replicated.state.DurableStateBehaviorWithEnforcedReplies;
import org.uitto.replicated.state.Effect;

/** Tests entities that are written with the classes of Pekko's persistence API. */
class PekkoBehaviorsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Dial> DIALS = EntityTypeKey.create(Dial.class, "Dial");
    private static final Config SETTINGS = ConfigFactory.parseString("""
            uitto.log.journal = "pekko.persistence.journal.inmem"
            uitto.proxy.give-up-after = 60 s
            uitto.entities.awake = 1
            pekko.actor.serialization-bindings { "org.uitto.entity.Locker$Data" = jackson-cbor }
            uitto.kryo.registrations {
              "org.uitto.entity.PekkoBehaviorsTest$Dial" = 7000
              "org.uitto.entity.PekkoBehaviorsTest$Link" = 7001
            }
            """);
    private static final ActorTestKit KIT = ActorTestKit.create(SETTINGS.withFallback(ConfigFactory.load()));

    record Dial(int steps, ActorRef<String> replyTo) implements KryoSerializable {}

    record Link(List<EntityRef<Dial>> dials) implements KryoSerializable {}

    /** Has no serializer, so it can only be stored through an adapter. */
    record Position(int steps) {}

    static final class AdaptedDial extends DurableStateBehavior<Dial, Position> {
        AdaptedDial(String id) {
            super(PersistenceId.of(DIALS.name(), id));
        }

        @Override
        public Position emptyState() {
            return new Position(0);
        }

        @Override
        public CommandHandler<Dial, Position> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(dial -> dial.steps() != 0, this::turn)
                    .onAnyCommand((state, dial) -> Effect().reply(dial.replyTo(), "still " + state.steps()));
        }

        private Effect<Position> turn(Position state, Dial dial) {
            return Effect()
                    .persist(new Position(state.steps() + dial.steps()))
                    .thenReply(dial.replyTo(), after -> after.steps() + " at " + lastSequenceNumber());
        }

        @Override
        public String tag() {
            return "dials";
        }

        @Override
        public SnapshotAdapter<Position> snapshotAdapter() {
            return new SnapshotAdapter<>() {
                @Override
                public Object toJournal(Position state) {
                    return Integer.toString(state.steps());
                }

                @Override
                public Position fromJournal(Object stored) {
                    return new Position(Integer.parseInt((String) stored));
                }
            };
        }
    }

    static final class PlainDial extends DurableStateBehaviorWithEnforcedReplies<Dial, Integer> {
        PlainDial() {
            super(PersistenceId.ofUniqueId("dial"));
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandlerWithReply<Dial, Integer> commandHandler() {
            return newCommandHandlerWithReplyBuilder()
                    .forAnyState()
                    .onCommand(
                            Dial.class,
                            (state, dial) ->
                                    Effect().persist(state + dial.steps()).thenReply(dial.replyTo(), String::valueOf))
                    .build();
        }
    }

    static final class ForgetfulDial extends EventSourcedBehavior<Dial, Integer, Integer> {
        ForgetfulDial() {
            super(PersistenceId.ofUniqueId("dial"));
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public org.uitto.replicated.CommandHandler<Dial, Integer, Integer> commandHandler() {
            return (_, dial) -> Effect().persist(dial.steps());
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }

        @Override
        public Recovery recovery() {
            return Recovery.disabled();
        }
    }

    /** Stores a parcel as a string, which it splits at commas when it reads it. */
    private static final class Splitter extends EventAdapter<Locker.Event, String> {
        @Override
        public String toJournal(Locker.Event event) {
            return ((Locker.Stored) event).parcel();
        }

        @Override
        public String manifest(Locker.Event event) {
            return ",";
        }

        @Override
        public EventSeq<Locker.Event> fromJournal(String stored, String manifest) {
            return EventSeq.create(List.of(stored.split(manifest)).stream()
                    .<Locker.Event>map(Locker.Stored::new)
                    .toList());
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static long put(EntityRef<Locker.Command> locker, String... parcels) throws Exception {
        return joined(locker.<Long>askWithStatus(replyTo -> new Locker.Put(List.of(parcels), replyTo), TIMEOUT));
    }

    private static List<Happened> stored(ActorSystem<?> system, EntityTypeKey<?> key, String id) throws Exception {
        return joined(Events.of(system)
                .currentEventsByEntityId(key, id, EventOffset.NONE)
                .map(envelope -> (Happened) envelope.event())
                .runWith(Sink.seq(), system));
    }

    @Test
    void runsAnEntityThatWasWrittenForPekko() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(SETTINGS, "a")) {
            ActorSystem<Void> node = cluster.startNode("a");
            ClusterSharding.get(node).init(Entity.of(Locker.KEY, entity -> Locker.create(entity.getEntityId())));
            ActorSystem<Void> client = cluster.startClient("client");
            EntityRef<Locker.Command> one = ClusterSharding.get(client).entityRefFor(Locker.KEY, "1");
            EntityRef<Locker.Command> two = ClusterSharding.get(client).entityRefFor(Locker.KEY, "2");

            assertEquals(2, put(one, "hat", "map"));
            assertEquals(1, put(two, "key"));
            assertInstanceOf(
                    StatusReply.ErrorMessage.class,
                    assertThrows(ExecutionException.class, () -> put(one)).getCause());
            assertEquals(
                    "[1:hat, 2:map] at 2", joined(AskPattern.ask(one, Locker.Look::new, TIMEOUT, client.scheduler())));
            assertEquals(3L, joined(one.<Long>ask(replyTo -> new Locker.Forward(two, replyTo), TIMEOUT)));
            assertEquals("[1:key, 2:1:hat, 3:2:map] at 3", joined(two.ask(Locker.Look::new, TIMEOUT)));
            Throwable unhandled = assertThrows(
                            ExecutionException.class, () -> joined(one.ask(Locker.Look::new, TIMEOUT)))
                    .getCause();
            assertInstanceOf(ReplicationException.Rejected.class, unhandled);
            assertTrue(String.valueOf(unhandled).contains("unhandled"));
            assertEquals(4, put(one, "pen"));

            List<Happened> events = stored(client, Locker.KEY, "1");
            assertEquals(
                    List.of(1L, 2L, 3L, 4L),
                    events.stream().map(Happened::sequenceNr).toList());
            assertEquals(new Locker.Stored("hat"), events.get(0).event(Locker.Event.class));
            assertEquals(Set.of("lockers", "arrivals"), events.get(0).tags());
            assertEquals(Set.of(), events.get(2).tags());
            assertEquals("locker-1", events.get(2).persistenceId(Locker.KEY));
        }
    }

    @Tag("thorough")
    @Test
    void storesTheResultsOfAdapters() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(SETTINGS, "a")) {
            ActorSystem<Void> node = cluster.startNode("a");
            ClusterSharding sharding = ClusterSharding.get(node);
            sharding.init(Entity.of(DIALS, entity -> new AdaptedDial(entity.getEntityId())));
            sharding.init(Entity.of(
                    Locker.KEY,
                    entity -> Behaviors.setup(context -> new Locker(context, entity.getEntityId()) {
                        @Override
                        public EventAdapter<Event, ?> eventAdapter() {
                            return new Splitter();
                        }
                    })));

            List<String> replies = new ArrayList<>();
            for (int steps : List.of(5, 2, 0)) {
                for (String id : List.of("left", "right")) { // Each passivates the other.
                    replies.add(joined(sharding.entityRefFor(DIALS, id)
                            .<String>ask(replyTo -> new Dial(steps, replyTo), TIMEOUT)));
                }
            }
            put(sharding.entityRefFor(Locker.KEY, "1"), "hat,map");

            assertEquals(List.of("5 at 1", "5 at 1", "7 at 2", "7 at 2", "still 7", "still 7"), replies);
            Happened last = stored(node, DIALS, "left").get(1);
            assertEquals(
                    List.of("7", 2L, Set.of("dials"), "Dial|left"),
                    List.of(last.event(), last.sequenceNr(), last.tags(), last.persistenceId(DIALS)));
            assertEquals(
                    "[1:hat, 1:map] at 1",
                    joined(sharding.entityRefFor(Locker.KEY, "1").ask(Locker.Look::new, TIMEOUT)));
            assertEquals(List.of(new Happened("1", "hat,map")), stored(node, Locker.KEY, "1"));

            ActorRef<Dial> single = Raft.get(node).start(ReplicatedActor.of("plain", PlainDial::new));
            assertEquals(
                    "3",
                    joined(AskPattern.<Dial, String>ask(
                            single, replyTo -> new Dial(3, replyTo), TIMEOUT, node.scheduler())));
            assertRefused(
                    "as an entity with a fixed id",
                    () -> Raft.get(node).start(ReplicatedActor.of("adapted", () -> new AdaptedDial("1"))));
            assertRefused(
                    "overrides recovery()",
                    () -> Raft.get(node).start(ReplicatedActor.of("forgetful", ForgetfulDial::new)));
        }
    }

    @Test
    void continuesTheSequenceNumbersAfterASnapshot() throws KryoSerializationException {
        KryoCodec codec = KryoCodec.get(KIT.system());
        var host = Rehearsal.of(Entity.of(DIALS, entity -> new AdaptedDial(entity.getEntityId()))
                .hostBehavior(KIT.system()));
        EntityCommand<Dial> turn = new ShardingEnvelope<>("left", new Dial(2, Rehearsal.asker()));
        Entities entities =
                host.handle(host.handle(host.emptyState(), turn).state(), turn).state();

        byte[] bytes = codec.toBytes(entities);
        Entities restored = (Entities) codec.fromBytes(codec.idOf(entities), bytes, 0, bytes.length);

        assertEquals(entities, restored);
        assertEquals("6 at 3", host.handle(restored, turn).reply());
    }

    @Test
    void serializesAnEntityRefWithKryo() throws KryoSerializationException {
        KryoCodec codec = KryoCodec.get(KIT.system());
        Link link = new Link(List.of(new EntityRef<>(KIT.system(), DIALS, "left")));

        assertEquals(link, codec.wake(codec.rest(link)));
    }

    record Route(EntityRef<Dial> next) implements Locker.Data {}

    @Test
    void acceptsAnEntityRefInEventsAndStates() {
        EntityRef<Dial> left = new EntityRef<>(KIT.system(), DIALS, "left");
        for (Object value : List.of(new Route(left), new Link(List.of(left)))) {
            var host = Rehearsal.of(Entity.of(
                            DIALS, _ -> new DurableStateBehavior<Dial, Object>(PersistenceId.ofUniqueId("route")) {
                                @Override
                                public Object emptyState() {
                                    return "";
                                }

                                @Override
                                public CommandHandler<Dial, Object> commandHandler() {
                                    return (_, dial) ->
                                            Effect().persist(value).thenReply(dial.replyTo(), Object::toString);
                                }
                            })
                    .hostBehavior(KIT.system()));
            EntityCommand<Dial> command = new ShardingEnvelope<>("route", new Dial(1, Rehearsal.asker()));

            assertEquals(
                    value.toString(),
                    host.handle(host.handle(host.emptyState(), command).state(), command)
                            .reply());
        }
    }

    /** Registers EntityRef as an application for release 0.2 had to. */
    public static final class OwnRegistrar implements KryoRegistrar {
        @Override
        @SuppressWarnings({"unchecked", "rawtypes"})
        public void register(KryoRegistrations registrations) {
            registrations.register(
                    (Class) EntityRef.class,
                    7100,
                    new EntityRefSerializer(registrations.actorRefs().system()));
        }
    }

    @Test
    void keepsTheIdThatAnApplicationHasGivenEntityRef() throws KryoSerializationException {
        for (String name : List.of("before-uitto", "we-follow-uitto")) {
            ActorTestKit kit = ActorTestKit.create(
                    ConfigFactory.parseMap(Map.of("uitto.kryo.registrars." + name, OwnRegistrar.class.getName()))
                            .withFallback(ConfigFactory.load()));
            try {
                assertEquals(7100, KryoCodec.get(kit.system()).idOf(new EntityRef<>(kit.system(), DIALS, "left")));
            } finally {
                kit.shutdownTestKit();
            }
        }
    }

    @Test
    void triesCasesInTheOrderOfTheirStates() {
        EffectFactories<String, Integer> effects = EffectFactories.instance();
        CommandHandlerBuilder<String, String, Integer> builder = CommandHandlerBuilder.builder();
        var positive = builder.forState(state -> state > 0);
        builder.forAnyState().onAnyCommand(() -> effects.persist("any"));
        positive.onCommand(String.class, () -> effects.persist("positive"));

        assertEquals(List.of("positive"), Inside.events(builder.build().apply(1, "")));
    }

    @Test
    void refusesWhatCannotBeAnEntity() {
        assertNotHosted("must be an EventSourcedBehavior", _ -> Behaviors.receiveMessage(_ -> Behaviors.same()));
        assertNotHosted(
                "interceptor", _ -> Behaviors.monitor(Dial.class, KIT.system().ignoreRef(), new PlainDial()));

        assertRefused("not running as an entity", () -> new PlainDial().lastSequenceNumber());
    }

    @Test
    void refusesDisabledRecovery() {
        assertNotHosted("Dial uses Recovery.disabled()", _ -> new ForgetfulDial());
    }

    @Test
    void warnsOnceOfIgnoredFeaturesWithTheirAlternatives() {
        var dials = Entity.of(DIALS, _ -> Behaviors.supervise(new PlainDial()).onFailure(SupervisorStrategy.restart()))
                .withRole("backend");

        LoggingTestKit.warn(
                        "no effect in Uitto: supervise (an exception rejects the command, and the entity continues), withRole (every member")
                .withOccurrences(1)
                .expect(
                        KIT.system(),
                        () -> List.of(dials.hostBehavior(KIT.system()), dials.hostBehavior(KIT.system())));
    }

    private static void assertNotHosted(String reason, Function<EntityContext<Dial>, Behavior<Dial>> factory) {
        assertRefused(reason, () -> Entity.of(DIALS, factory).hostBehavior(KIT.system()));
    }

    private static void assertRefused(String reason, Runnable action) {
        String refusal = assertThrows(RuntimeException.class, action::run).toString();
        assertTrue(refusal.contains(reason), refusal);
    }
}
