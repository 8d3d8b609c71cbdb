package org.uitto.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.HashCodeMessageExtractor;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.ShardingMessageExtractor;
import org.uitto.internal.testing.OneNode;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.state.Effect;

/** Tests factories that parse their ids, and message extractors, on one node. */
@Timeout(180)
@SuppressWarnings("NullAway.Init")
class PortedEntityApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static ActorTestKit kit;
    private static ClusterSharding sharding;

    private record Addressed(@Nullable String id, Meter.Submit submit) {}

    private record Unregistered() {}

    @BeforeAll
    static void start(@TempDir Path folder) {
        kit = ActorTestKit.create(ConfigFactory.parseString(
                        Meter.KRYO_IDS + "uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }")
                .withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort())));
        sharding = ClusterSharding.get(kit.system());
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    private static EntityTypeKey<Meter.Submit> key(String name) {
        return EntityTypeKey.create(Meter.Submit.class, name);
    }

    private static long numberIn(String id) {
        return Long.parseLong(id.split(":", -1)[1]);
    }

    private static Entity<Meter.Submit, ShardingEnvelope<Meter.Submit>> meters(String name) {
        return Entity.of(
                key(name),
                context -> new Meter(PersistenceId.of(name + "Meter", "n" + numberIn(context.getEntityId()))));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static long submit(String name, String id, Integer... values) {
        return join(sharding.entityRefFor(key(name), id)
                .<Long>ask(replyTo -> new Meter.Submit(List.of(values), replyTo), TIMEOUT));
    }

    private static <T> List<T> all(Source<T, NotUsed> source) {
        return join(source.runWith(Sink.seq(), kit.system()));
    }

    @Tag("thorough")
    @Test
    void queriesFindTheEventsOfAFactoryThatParsesItsId() {
        sharding.init(meters("Gas").withGroups(2));
        sharding.init(meters("Water"));
        ReplicatedReadJournal journal = PersistenceQuery.get(kit.system())
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());

        assertEquals(3, submit("Gas", "north:42", 1, 2));
        assertEquals(4, submit("Water", "north:42", 4));

        List<Object> readings = List.of(new Meter.Reading(1), new Meter.Reading(2));
        assertEquals(
                readings,
                all(journal.currentEventsByPersistenceId("GasMeter|n42", 0, 9).map(next -> next.event())));
        assertEquals(
                readings,
                all(journal.currentEventsBySlices("GasMeter", 0, 1023, Offset.noOffset())
                        .map(next -> next.event())));
        assertEquals(
                readings.subList(0, 1),
                all(journal.currentEventsByTag("readings-1", Offset.noOffset()).map(next -> next.event())));
        assertTrue(all(journal.currentPersistenceIds()).containsAll(List.of("GasMeter|n42", "WaterMeter|n42")));
    }

    /** Parses its id only for the empty state. */
    private static class Numbered<Event> extends EventSourcedBehavior<Meter.Submit, Event, Long> {
        Numbered(String id) {
            super(PersistenceId.ofUniqueId(id));
        }

        @Override
        public Long emptyState() {
            return numberIn(persistenceId().id());
        }

        @Override
        public CommandHandler<Meter.Submit, Event, Long> commandHandler() {
            return (number, submit) -> Effect().reply(submit.replyTo(), number);
        }

        @Override
        public EventHandler<Long, Event> eventHandler() {
            return (number, _) -> number;
        }
    }

    @Test
    void reportsMissingKryoIdsAtTheFirstCommandOrWithAnExampleId() {
        var entity = Entity.of(key("Unregistered"), context -> new Numbered<Unregistered>(context.getEntityId()) {});

        assertThrows(ConfigurationException.class, () -> sharding.init(entity.withExampleId("a:1")));
        assertFails("withExampleId", () -> sharding.init(entity.withExampleId("a")));
        sharding.init(entity);
        assertFails("PortedEntityApiTest$Unregistered", () -> submit("Unregistered", "a:1"));
    }

    @Test
    void rejectsOnlyTheCommandsForAMalformedId() {
        sharding.init(meters("Heat"));

        assertFails("NumberFormatException", () -> submit("Heat", "north:x", 2));
        assertEquals(2, submit("Heat", "north:1", 2));
    }

    @Test
    void refusesAPlainBehaviorAtOnce() {
        assertFails("An entity must be", () -> sharding.init(Entity.of(key("Plain"), _ -> Behaviors.ignore())));
    }

    @Test
    void startsABehaviorThatParsesItsIdForTheEmptyState() {
        sharding.init(Entity.of(key("Numbered"), context -> new Numbered<>(context.getEntityId())));

        assertEquals(7, submit("Numbered", "a:7"));
    }

    private static ActorRef<Addressed> extracting() {
        return sharding.init(meters("Extracted")
                .withMessageExtractor(new ShardingMessageExtractor<Addressed, Meter.Submit>() {
                    @Override
                    public @Nullable String entityId(Addressed message) {
                        return message.id();
                    }

                    @Override
                    public String shardId(String entityId) {
                        throw new AssertionError();
                    }

                    @Override
                    public Meter.Submit unwrapMessage(Addressed message) {
                        return message.submit();
                    }
                })
                .withGroups(2));
    }

    @Tag("thorough")
    @Test
    void extractedMessagesStayInOrderWithThoseOfAnEntityRef() {
        ActorRef<Addressed> region = extracting();
        TestProbe<Long> sums = kit.createTestProbe();
        List<Long> expected = new ArrayList<>();

        for (long sum = 0; sum < 600; sum += 6) {
            region.tell(new Addressed("a:1", new Meter.Submit(List.of(2), sums.ref())));
            sharding.entityRefFor(key("Extracted"), "a:1").tell(new Meter.Submit(List.of(4), sums.ref()));
            expected.addAll(List.of(sum + 2, sum + 6));
        }

        assertEquals(expected, sums.receiveSeveralMessages(expected.size(), TIMEOUT));
    }

    @Test
    void aMessageWithoutAValidIdIsADeadLetter() {
        TestProbe<DeadLetter> letters = kit.createDeadLetterProbe();

        for (String id : new String[] {null, ""}) {
            Addressed message =
                    new Addressed(id, new Meter.Submit(List.of(), kit.system().ignoreRef()));
            extracting().tell(message);

            assertTrue(Stream.generate(() -> letters.receiveMessage(TIMEOUT).message())
                    .anyMatch(message::equals));
        }
    }

    @Test
    void asksGoThroughTheHashCodeExtractors() {
        var bare = sharding.init(meters("Bare")
                .withMessageExtractor(ShardingMessageExtractor.noEnvelope(
                        10,
                        new Meter.Submit(List.of(), kit.system().ignoreRef()),
                        submit -> "a:" + submit.values().size())));
        var wrapped = sharding.init(meters("Wrapped").withMessageExtractor(new HashCodeMessageExtractor<>(10)));

        CompletionStage<Long> first =
                AskPattern.ask(bare, replyTo -> new Meter.Submit(List.of(2, 4), replyTo), TIMEOUT, kit.scheduler());
        CompletionStage<Long> second = AskPattern.ask(
                wrapped,
                replyTo -> new ShardingEnvelope<>("a:1", new Meter.Submit(List.of(8), replyTo)),
                TIMEOUT,
                kit.scheduler());

        assertEquals(List.of(6L, 8L, 6L), List.of(join(first), join(second), submit("Bare", "a:2")));
    }

    private static void assertFails(String text, Runnable action) {
        String failure = assertThrows(RuntimeException.class, action::run).toString();
        assertTrue(failure.contains(text), failure);
    }
}
