package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.kryo.KryoSerializable;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.settings.NodeConfig;
import org.uitto.testkit.entity.EntityCleaner;

/** Lists, generated ids and the emptying of types, on a real node with the default settings apart from its timeout. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecordListsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    record User(String email, String city, int points) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<User>> KEY = RecordBehavior.typeKey("User");
        static final View<User, Done> BY_CITY =
                View.of(KEY, "by-city", 1, (_, user) -> List.of(View.row(Key.of(user.city()))));
        static final View<User, Done> BY_TEXTS = View.of(
                KEY,
                "by-texts",
                1,
                (_, user) -> List.of(
                        View.row(Key.of(user.points(), user.city(), 1)),
                        View.row(Key.of(user.points(), user.email(), 2))));
        static final Unique<User> EMAIL = Unique.of(KEY, "email", 1, user -> Optional.of(Key.of(user.email())));
    }

    record Pass(int hops, Optional<ActorRef<Done>> replyTo) implements KryoSerializable {}

    /** Passes a message on to the next id. It throws for a negative number. */
    @KeepEvents(false)
    private static final class Relay extends ReplicatedBehavior<Pass, Integer, Integer> {
        static final EntityTypeKey<Pass> KEY = EntityTypeKey.create(Pass.class, "Relay");

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Pass, Integer, Integer> commandHandler() {
            return (_, pass) -> {
                if (pass.hops() < 0) {
                    throw new IllegalStateException("No hops are left");
                }
                var effect = Effect()
                        .persist(1)
                        .thenSend(KEY, "" + pass.hops(), new Pass(pass.hops() - 1, Optional.empty()));
                return pass.replyTo().isPresent()
                        ? effect.thenReply(pass.replyTo().get(), _ -> Done.done())
                        : effect;
            };
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    private final ActorSystem<Void> system;
    private final ClusterSharding sharding;
    private final Records<User> records;
    private final BlockingRecords<User> users;

    RecordListsTest(@TempDir Path folder) {
        system = ActorSystem.create(
                Behaviors.empty(),
                "lists",
                NodeConfig.complete(ConfigFactory.load(ConfigFactory.parseMap(Map.of(
                                "uitto.node",
                                "a",
                                "uitto.members.a",
                                "127.0.0.1:" + PortAllocator.next(),
                                "uitto.data-directory",
                                folder.toString(),
                                "uitto.proxy.give-up-after",
                                "60 s"))
                        .withFallback(ConfigFactory.parseResources("uitto.conf")))));
        sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(User.KEY, context -> new RecordBehavior<User>(context) {})
                .withViews(User.BY_CITY, User.BY_TEXTS)
                .withUnique(User.EMAIL));
        sharding.init(Entity.of(Relay.KEY, _ -> new Relay()));
        sharding.init(Sequence.entity());
        records = Records.of(system, User.KEY);
        users = records.blocking();
    }

    @BeforeEach
    void deleteEntities() {
        EntityCleaner.deleteAll(system);
    }

    @AfterAll
    void stop() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    private static <R> R join(CompletionStage<R> stage) {
        return stage.toCompletableFuture().join();
    }

    private void createIn(String... cities) {
        for (int i = 0; i < cities.length; i++) {
            users.create("" + i, new User("@" + i, cities[i], 0));
        }
    }

    private List<String> citiesOf(ViewQuery<?> query) {
        return users.list(query).values().stream().map(User::city).toList();
    }

    @Test
    void listsTheRecordsOfAQueryInItsOrder() {
        createIn("Oulu", "Espoo", "Oulainen", "Oulu");

        Map<String, User> inOulu = users.list(users.query(User.BY_CITY).prefix("Oulu"));
        Map<String, User> nearby = users.list(users.query(User.BY_CITY).startingWith("Oul"));
        Map<String, User> everyone = users.all();

        assertEquals(Map.of("0", new User("@0", "Oulu", 0), "3", new User("@3", "Oulu", 0)), inOulu);
        assertEquals(List.of("2", "0", "3"), List.copyOf(nearby.keySet()));
        assertEquals(List.of("0", "1", "2", "3"), List.copyOf(everyone.keySet()));
        ViewQuery<Done> all = users.query(User.BY_CITY);
        assertEquals(
                List.of("Oulu", "Oulainen", "Espoo"), citiesOf(all.descending().skip(1)));
        assertEquals(List.of("Oulainen"), citiesOf(all.after("Espoo").until("Oulu")));
        assertEquals(List.of("Espoo", "Oulainen"), citiesOf(all.from("Espoo").to("Oulainen")));
        assertEquals(
                List.of("Oulu", "Espoo", "Oulu"), citiesOf(all.prefixes(List.of(Key.of("Oulu"), Key.of("Espoo")))));
        assertEquals(List.of(), citiesOf(all.prefixes(List.of())));
    }

    @Test
    void aRecordWithSeveralRowsHasThePlaceOfTheFirst() {
        createIn("b", "a");

        assertEquals(List.of("b", "a"), citiesOf(users.query(User.BY_TEXTS)));
    }

    @Test
    void refusesTheViewOfAnotherType() {
        View<Integer, Done> foreign = View.of(Relay.KEY, "counts", 1, (_, _) -> List.of());

        assertThrows(IllegalArgumentException.class, () -> users.list(sharding.query(foreign)));
    }

    @Test
    void refusesAQueryThatHasOnlyTheNameOfItsView() {
        ViewQuery<?> named = join(sharding.query(User.KEY, "by-city", TIMEOUT));

        assertThrows(IllegalArgumentException.class, () -> users.list(named));
    }

    @Test
    void aListIsCompleteWithItsFirstReply() throws InterruptedException {
        createIn("a1", "a2", "a3", "a4");
        BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
        CompletableFuture<Map<String, User>> listed = records.on(callbacks::add)
                .list(users.query(User.BY_CITY).startingWith("a"))
                .toCompletableFuture();
        Runnable afterTheReply = callbacks.take();

        users.update("0", user -> new User(user.email(), "b", 0));
        users.update("1", user -> new User(user.email(), "a9", 0));
        users.delete("2");
        afterTheReply.run();
        while (!listed.isDone()) {
            callbacks.take().run();
        }

        assertEquals(
                List.of("a1", "a2", "a3", "a4"),
                listed.join().values().stream().map(User::city).toList());
    }

    @Test
    @Tag("thorough")
    void readsAndDeletesSeveralPages() {
        List<String> ids =
                IntStream.range(0, 1_100).mapToObj(i -> "" + i).sorted().toList();
        ids.stream()
                .map(id -> records.create(id, new User(id, "Oulu", 0)))
                .toList()
                .forEach(RecordListsTest::join);

        assertEquals(ids, List.copyOf(users.list(users.query(User.BY_CITY)).keySet()));
        assertEquals(ids, List.copyOf(users.all().keySet()));

        EntityCleaner.deleteAll(system);
        assertEquals(Map.of(), users.all());
    }

    @Test
    void startingWithSelectsLikeTheMethodOfAString() {
        List<String> texts =
                List.of("", "\0", "A", "a", "a\0", "a\0b", "a%", "ab", "a\u00ff", "a\uffff", "a\ud83d\ude00", "b");
        createIn(texts.toArray(String[]::new));

        for (String start : texts) {
            List<String> expected =
                    texts.stream().filter(text -> text.startsWith(start)).toList();
            ViewQuery<Done> query = users.query(User.BY_CITY).startingWith(start);
            assertEquals(expected, citiesOf(query), start);
            assertEquals(expected.size(), users.await(query::count), start);
            assertEquals(expected, users.await(timeout -> query.distinct(20, timeout)), start);
        }
    }

    @Test
    void startingWithFollowsPrefixesAndPagesInBothDirections() {
        createIn("ab", "b", "aa", "ac");
        ViewQuery<Done> byTexts = users.query(User.BY_TEXTS);

        assertThrows(
                ReplicationException.Rejected.class, () -> citiesOf(byTexts.startingWith("")), "a number is no text");
        for (ViewQuery<Done> query : List.of(
                byTexts.prefix(0).startingWith("a"),
                byTexts.startingWith("a").prefixes(List.of(Key.of(0), Key.of(1))))) {
            assertEquals(List.of("2", "0", "3"), idsOneByOne(query));
            assertEquals(List.of("3", "0", "2"), idsOneByOne(query.descending()));
        }
    }

    private static List<String> idsOneByOne(ViewQuery<?> query) {
        List<String> ids = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            var page = join(query.page(1, cursor, TIMEOUT));
            page.rows().forEach(row -> ids.add(row.entityId()));
            cursor = page.next();
        } while (cursor.isPresent());
        return ids;
    }

    @Test
    void aSequenceCountsFromOneAndNeedsNoRoundTripWithinItsBlock() {
        Sequence userIds = Sequence.of(system, "users");
        String id = Long.toString(userIds.nextBlocking());

        assertEquals("1", id);
        for (long expected = 2; expected <= Sequence.BLOCK_SIZE; expected++) {
            assertEquals(expected, userIds.next().toCompletableFuture().getNow(-1L));
        }
        assertEquals(101, userIds.nextBlocking());
        EntityCleaner.deleteAll(system);
        assertEquals(201, Sequence.of(system, "users").nextBlocking());
    }

    @Test
    void concurrentInstancesOfASequenceNeverRepeatANumber() {
        List<Sequence> instances = IntStream.range(0, 3)
                .mapToObj(_ -> Sequence.of(system, "shared"))
                .toList();

        List<CompletionStage<Long>> numbers = IntStream.range(0, 900)
                .parallel()
                .mapToObj(i -> instances.get(i % 3).next())
                .toList();

        assertEquals(
                LongStream.rangeClosed(1, 900).boxed().toList(),
                numbers.stream().map(RecordListsTest::join).sorted().toList());
    }

    @Test
    void theFirstNumberOfASequenceCanOnlyBeRaised() {
        assertEquals(11, Sequence.of(system, "imported", 11).nextBlocking());
        assertEquals(111, Sequence.of(system, "imported", 5).nextBlocking());
        assertEquals(5_000, Sequence.of(system, "imported", 5_000).nextBlocking());
        assertThrows(InvalidArgumentException.class, () -> Sequence.of(system, "imported", -1));
        assertThrows(InvalidArgumentException.class, () -> Sequence.of(system, ""));
    }

    @Test
    void emptyingFreesUniqueKeysAndIdempotencyKeys() {
        BlockingRecords<User> once = users.withIdempotencyKey("key");
        assertTrue(once.create("anna", new User("anna", "Oulu", 0)));
        assertFalse(once.delete("absent"));

        EntityCleaner.deleteAll(system);

        assertEquals(0, users.await(users.query(User.BY_CITY)::count));
        assertTrue(users.create("absent", new User("anna", "Oulu", 0)));
        assertTrue(once.delete("absent"));
        assertTrue(once.create("anna", new User("anna", "Espoo", 0)));
        assertEquals("Espoo", users.get("anna").orElseThrow().city());
    }

    @Test
    @Tag("thorough")
    void emptyingOutlastsAChainOfMessagesAndDiscardsTheOneThatFails() {
        join(sharding.entityRefFor(Relay.KEY, "first")
                .<Done>ask(replyTo -> new Pass(20, Optional.of(replyTo)), TIMEOUT));

        EntityCleaner.deleteAll(system);

        var status = join(Raft.get(system).operations().messages().status(Relay.KEY.group(), TIMEOUT));
        assertEquals(0, status.outboxCount() + status.inboxCount());
        assertEquals(0, join(sharding.count(Relay.KEY, TIMEOUT)));
    }
}
