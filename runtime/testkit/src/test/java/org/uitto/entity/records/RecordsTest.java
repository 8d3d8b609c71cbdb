package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException.DuplicateKey;
import org.uitto.replicated.ReplicationException.IdempotencyKeyReused;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.ReplicationException.UnknownOutcome;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.settings.NodeConfig;
import org.uitto.testkit.ReleasedValues;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

/** Uses records on a real node, which has the default settings apart from its timeout. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecordsTest {
    record User(String email, String city, int points) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<User>> KEY = RecordBehavior.typeKey("User");
        static final View<User, Done> BY_CITY =
                View.of(KEY, "by-city", 1, (_, user) -> List.of(View.row(Key.of(user.city()))));
        static final Unique<User> EMAIL = Unique.of(KEY, "email", 1, user -> Optional.of(Key.of(user.email())));

        User plus(int more) {
            return new User(email, city, points + more);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Its copies must not be equal.
    record Blob(byte[] bytes, Map<Integer, String> labels) implements KryoSerializable {}

    static final class Discount {
        transient int percent;
        transient @Nullable String label;

        Discount(int percent) {
            this.percent = percent;
        }

        String label() {
            if (label == null) {
                label = "discount";
            }
            return label;
        }
    }

    static final class Rate {
        final transient int percent;

        Rate(int percent) {
            this.percent = percent;
        }
    }

    record Offer(List<Discount> discounts, Rate rate) implements KryoSerializable {}

    // Releases of one class, which share an id.
    record Account(int euros, long cents) implements KryoSerializable {}

    record Earlier(int euros) implements KryoSerializable {}

    @Removed("cents")
    record Dropped(@Formerly("euros") int amount) implements KryoSerializable {}

    record Migrated(int euros, long cents) implements KryoSerializable {
        Migrated {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    private final String address = "127.0.0.1:" + PortAllocator.next();
    private final ActorSystem<Void> system;
    private final ClusterSharding sharding;
    private final BlockingRecords<User> users;

    RecordsTest(@TempDir Path folder) {
        system = start(
                Account.class,
                Map.of("uitto.node", "a", "uitto.members.a", address, "uitto.data-directory", folder.toString()));
        sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(User.KEY, context -> new RecordBehavior<User>(context) {})
                .withViews(User.BY_CITY)
                .withUnique(User.EMAIL));
        users = Records.of(system, User.KEY).blocking();
    }

    private static ActorSystem<Void> start(Class<?> account, Map<String, String> settings) {
        Config config = ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.kryo.registrations { "%s" = 1900 }
                uitto.proxy.give-up-after = 60 s
                """.formatted(account.getName()));
        return ActorSystem.create(
                Behaviors.empty(),
                "records",
                NodeConfig.complete(
                        ConfigFactory.load(ConfigFactory.parseMap(settings).withFallback(config))));
    }

    @AfterAll
    void stop() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    private static <R> R join(CompletionStage<R> stage) {
        return stage.toCompletableFuture().join();
    }

    private int pointsOf(String id) {
        return users.get(id).orElseThrow().points();
    }

    @Test
    void refusesARecordThatWouldLoseATransientFieldButNotOneWithACache() {
        EntityTypeKey<RecordCommand<Offer>> key = RecordBehavior.typeKey("Offer");
        sharding.init(Entity.of(key, context -> new RecordBehavior<Offer>(context) {}));
        BlockingRecords<Offer> offers = Records.of(system, key).blocking();
        Discount cached = new Discount(0);
        assertEquals("discount", cached.label());
        assertTrue(offers.create("a", new Offer(List.of(cached), new Rate(0))));

        for (Offer lossy :
                List.of(new Offer(List.of(cached, new Discount(7)), new Rate(0)), new Offer(List.of(), new Rate(7)))) {
            for (Executable write : List.<Executable>of(
                    () -> offers.create("b", lossy),
                    () -> offers.put("a", lossy),
                    () -> offers.update("a", _ -> lossy),
                    () -> Transactions.of(system).run(tx -> {
                        tx.put(key, "a", lossy);
                        return 0;
                    }))) {
                String message = assertThrows(Rejected.class, write).toString();
                assertTrue(message.contains("percent"), message);
            }
        }
        assertEquals(Set.of("a"), offers.all().keySet());
        Offer stored = offers.get("a").orElseThrow();
        assertEquals(0, stored.rate().percent + stored.discounts().getFirst().percent);
        assertEquals(1, stored.discounts().size());
    }

    @Test
    void theExampleOfTheGuide() {
        BlockingRecords<User> users = Records.of(system, User.KEY).blocking();

        boolean isNew = users.create("anna", new User("anna@example.com", "Oulu", 0));
        Optional<User> updated = users.update("anna", user -> user.plus(5));
        Optional<User> read = users.get("anna");
        Optional<User> found = users.find(User.EMAIL, Key.of("anna@example.com"));
        Map<String, User> both = users.getAll(List.of("anna", "bert"));
        long inOulu = users.await(users.query(User.BY_CITY).prefix("Oulu")::count);
        boolean existed = users.delete("anna");

        User anna = new User("anna@example.com", "Oulu", 5);
        assertEquals(
                List.of(true, Optional.of(anna), Optional.of(anna), Map.of("anna", anna), 1L, true),
                List.of(isNew, updated, read, both, inOulu, existed));
        assertEquals(read, found);
    }

    @Test
    void aUniqueKeyIsRefusedUntilItsOwnerIsDeleted() {
        User taken = new User("taken", "", 0);
        users.create("owner", taken);
        users.create("rival", new User("rival", "", 0));

        assertThrows(DuplicateKey.class, () -> users.create("third", taken));
        assertThrows(DuplicateKey.class, () -> users.update("rival", _ -> taken));
        users.delete("owner");

        assertEquals(Optional.of(taken), users.update("rival", _ -> taken));
        assertEquals(Optional.empty(), users.find(User.EMAIL, Key.of("rival")));
    }

    @Test
    void aDeletedRecordIsNoEntityAndItsIdIsFree() {
        int before = users.await(timeout -> sharding.count(User.KEY, timeout));
        users.create("gone", new User("gone", "Kemi", 1));
        assertFalse(users.create("gone", new User("gone", "Kemi", 2)));
        assertEquals(1, pointsOf("gone"));

        users.delete("gone");

        assertFalse(users.delete("gone"));
        assertEquals(Optional.empty(), users.update("gone", user -> user));
        assertEquals(before, users.<Integer>await(timeout -> sharding.count(User.KEY, timeout)));
        assertEquals(0L, users.await(users.query(User.BY_CITY).prefix("Kemi")::count));
        assertTrue(users.create("gone", new User("gone", "", 3)));
    }

    @Test
    void theUpdatesOfOneInstanceDoNotConflict() {
        Records<User> shared = Records.of(system, User.KEY);
        users.create("busy", new User("busy", "", 0));
        AtomicInteger calls = new AtomicInteger();

        IntStream.range(0, 50)
                .mapToObj(_ -> shared.update("busy", user -> user.plus(calls.incrementAndGet())))
                .toList()
                .forEach(RecordsTest::join);

        assertEquals(List.of(50, 50 * 51 / 2), List.of(calls.get(), pointsOf("busy")));
    }

    @Test
    void anUpdateOverwritesNeitherARepairNorANewRecordWithTheSameSequenceNumber() {
        users.create("edited", new User("edited", "", 0));
        var repairs = EntityInspection.of(system, User.KEY).repairs();

        users.update("edited", user -> {
            if (user.points() == 0) {
                var json = Optional.of("{\"email\":\"edited\",\"city\":\"\",\"points\":10}");
                join(repairs.repair(
                        "edited",
                        json,
                        Optional.of(join(repairs.repair("edited", json, Optional.empty()))
                                .code())));
            } else if (user.points() == 10) {
                users.delete("edited");
                users.create("edited", user.plus(10));
            }
            return user.plus(1);
        });

        assertEquals(21, pointsOf("edited"));
    }

    @Test
    void aRepeatGetsTheFirstResultWhateverHasHappenedSince() {
        users.create("carl", new User("carl", "", 0));
        BlockingRecords<User> once = users.withIdempotencyKey("request-17");
        once.update("carl", user -> user.plus(5));
        once.update("carl", user -> user.plus(5));
        assertEquals(5, pointsOf("carl"));
        users.withIdempotencyKey("other", "text").update("carl", user -> user.plus(1));
        users.withIdempotencyKey("other", "text").update("carl", user -> user.plus(2));
        assertEquals(6, pointsOf("carl"));
        users.delete("carl");

        assertEquals(5, once.update("carl", user -> user.plus(5)).orElseThrow().points());
        assertThrows(IdempotencyKeyReused.class, () -> once.update("carl", user -> user.plus(6)));
        assertThrows(IdempotencyKeyReused.class, () -> once.delete("carl"));
    }

    @Test
    void aRepeatWithAFingerprintTakesEffectOnce() {
        users.create("carl", new User("carl", "", 0));

        BlockingRecords<User> once = users.withIdempotencyKey("request-18", "add 5 to carl");
        once.update("carl", user -> user.plus(5));
        once.update("carl", user -> user.plus(5));

        assertEquals(5, pointsOf("carl"));
        users.delete("carl");
    }

    private static User refuse(User user) {
        throw new ArithmeticException("Refused at " + user.points());
    }

    @SuppressWarnings("unchecked") // As a Scala function may.
    private static <E extends Throwable> User throwUndeclared(Throwable refusal) throws E {
        throw (E) refusal;
    }

    @Test
    void aCheckedExceptionOrAFailedAssertionRefusesNoRepeatEither() {
        users.create("checked", new User("checked", "Oulu", 0));
        BlockingRecords<User> once = users.withIdempotencyKey("checked");
        Optional<User> first = once.update("checked", user -> new User(user.email(), "Espoo", 1));

        for (Throwable refusal : List.of(new IOException("No"), new AssertionError("No"))) {
            assertEquals(first, once.update("checked", _ -> throwUndeclared(refusal)));
        }
    }

    private BlockingRecords<User> keyed(String key, String fingerprint, boolean hasFingerprint) {
        return hasFingerprint ? users.withIdempotencyKey(key, fingerprint) : users.withIdempotencyKey(key);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRepeatOfAStoredUpdateIsNotRefused(boolean hasFingerprint) {
        String id = "bid" + hasFingerprint;
        users.create(id, new User(id, "", 0));
        BlockingRecords<User> once = keyed("key", "bid", hasFingerprint);
        Optional<User> first = once.update(id, user -> {
            if (user.points() == 0) {
                Records.of(system, User.KEY).blocking().update(id, other -> other.plus(10)); // Causes a conflict.
            }
            return user.plus(5);
        });
        AtomicInteger calls = new AtomicInteger();

        assertEquals(first, once.update(id, user -> refuse(user.plus(calls.incrementAndGet()))));
        assertEquals(first, once.update(id, user -> user.plus(5)));
        assertEquals(List.of(15, hasFingerprint ? 0 : 1), List.of(pointsOf(id), calls.get()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallGetsTheOutcomeThatAnotherStoresWhileItsFunctionRuns(boolean hasFingerprint) {
        String id = "twin" + hasFingerprint;
        users.create(id, new User(id, "", 0));
        for (boolean refuses : List.of(true, false)) {
            String key = "key" + refuses;
            BlockingRecords<User> other = Records.of(system, User.KEY).blocking();
            BlockingRecords<User> twin =
                    hasFingerprint ? other.withIdempotencyKey(key, "add") : other.withIdempotencyKey(key);
            int before = pointsOf(id);

            Optional<User> result = keyed(key, "add", hasFingerprint).update(id, user -> {
                if (user.points() == before) {
                    other.update(id, same -> same.plus(10));
                    twin.update(id, same -> same.plus(5));
                }
                return refuses ? refuse(user) : user.plus(5);
            });

            assertEquals(
                    List.of(before + 15, before + 15),
                    List.of(result.orElseThrow().points(), pointsOf(id)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedUpdateLeavesItsKeyUnused(boolean hasFingerprint) {
        String id = "form" + hasFingerprint;
        User taken = new User("owned", "", 0);
        users.create("holder", taken);
        users.create(id, new User(id, "", 0));

        assertThrows(
                DuplicateKey.class, () -> keyed("key", "first", hasFingerprint).update(id, _ -> taken));
        assertThrows(
                ArithmeticException.class,
                () -> keyed("key", "second", hasFingerprint).update(id, RecordsTest::refuse));
        users.update(id, user -> user.plus(1));
        keyed("key", "third", hasFingerprint).update(id, user -> user.points() == 0 ? refuse(user) : user.plus(5));

        assertEquals(6, pointsOf(id));
        String reuse = assertThrows(
                        IdempotencyKeyReused.class,
                        () -> keyed("key", "fourth", hasFingerprint).update(id, user -> user))
                .toString();
        assertTrue(reuse.contains("taken effect") && !reuse.contains("new key"), reuse);
    }

    @Test
    void putCreatesOrReplaces() {
        users.put("dora", new User("dora@example.com", "Turku", 0));
        assertEquals(0, pointsOf("dora"));
        users.put("dora", new User("dora@example.com", "Turku", 3));
        assertEquals(3, pointsOf("dora"));

        IntStream.range(0, 5)
                .mapToObj(points -> Records.of(system, User.KEY).put("raced", new User("raced", "", points)))
                .toList()
                .forEach(RecordsTest::join);
        assertTrue(users.get("raced").isPresent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPutWithAKeyHasOneOutcome(boolean hasFingerprint) {
        String id = "put" + hasFingerprint;
        User taken = new User("held", "", 0);
        users.create("keeper", taken);

        for (String key : List.of("creates", "replaces")) {
            assertThrows(
                    DuplicateKey.class,
                    () -> keyed(key, "wrong", hasFingerprint).put(id, taken));
            keyed(key, "right", hasFingerprint).put(id, new User(id, "", 1));
            users.update(id, user -> user.plus(1));
            keyed(key, "right", hasFingerprint).put(id, new User(id, "", 1));

            assertThrows(
                    IdempotencyKeyReused.class,
                    () -> keyed(key, "other", hasFingerprint).put(id, new User(id, "", 9)));
            assertEquals(2, pointsOf(id));
        }
        users.delete(id);
        keyed("creates", "right", hasFingerprint).put(id, new User(id, "", 1));
        assertEquals(Optional.empty(), users.get(id));
    }

    @Test
    void theAbsenceOfTheRecordIsAnOutcome() {
        BlockingRecords<User> once = users.withIdempotencyKey("key", "add");
        assertEquals(Optional.empty(), once.update("late", user -> user.plus(1)));
        users.withIdempotencyKey("created").create("late", new User("late", "", 0));

        assertEquals(Optional.empty(), once.update("late", user -> user.plus(1)));
        assertThrows(
                IdempotencyKeyReused.class,
                () -> users.withIdempotencyKey("created").update("late", user -> user));
    }

    @Test
    void aFingerprintOnOnlyOneOfTwoDifferentUpdatesLeavesTheOutcomeUnknown() {
        users.create("mixed", new User("mixed", "", 0));
        users.withIdempotencyKey("with", "add").update("mixed", user -> user.plus(1));
        users.withIdempotencyKey("without").update("mixed", user -> user.plus(1));

        assertThrows(
                UnknownOutcome.class, () -> users.withIdempotencyKey("with").update("mixed", user -> user));
        assertThrows(
                UnknownOutcome.class,
                () -> users.withIdempotencyKey("without", "add").update("mixed", user -> user));
        assertEquals(2, pointsOf("mixed"));
    }

    /** Sends a step of an update with a key as clients did before protocol version 7, when each step stored its reply. */
    private <R> R oldStep(
            String id, String key, int step, String fingerprint, Function<ActorRef<R>, RecordCommand<User>> command) {
        var ref = sharding.entityRefFor(User.KEY, id)
                .withIdempotencyKey(
                        step == 0 ? key : UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)) + "/" + step);
        return join(
                (fingerprint.isEmpty() ? ref : ref.withFingerprint(fingerprint)).ask(command, Duration.ofMinutes(1)));
    }

    private void oldIncrement(String id, String key, String fingerprint) {
        RecordCommand.Current<User> read = oldStep(id, key, 0, fingerprint, RecordCommand.Get::new);
        this.<RecordCommand.Reply<User>>oldStep(
                id,
                key,
                1,
                fingerprint,
                replyTo -> new RecordCommand.Replace<>(
                        read.version(), read.value(), read.value().orElseThrow().plus(1), replyTo));
    }

    @Test
    void anUpdateFromBeforeVersion7TakesEffectOnce() {
        users.create("old", new User("old", "", 0));
        this.<RecordCommand.Current<User>>oldStep("old", "later", 0, "update add", RecordCommand.Get::new);
        oldIncrement("old", "plain", "");
        oldIncrement("old", "key", "update add");

        assertEquals(
                List.of(1, 2, 2, 3),
                Stream.of(
                                users.withIdempotencyKey("plain").update("old", user -> user.plus(1)),
                                users.withIdempotencyKey("key", "add").update("old", user -> user.plus(1)),
                                users.withIdempotencyKey("key", "add").update("old", RecordsTest::refuse),
                                users.withIdempotencyKey("later", "add").update("old", user -> user.plus(1)))
                        .map(user -> user.orElseThrow().points())
                        .toList());
        assertEquals(3, pointsOf("old"));
    }

    @Test
    void aPutFromBeforeVersion7TakesEffectOnce() {
        User user = new User("old put", "", 1);
        this.<RecordCommand.Current<User>>oldStep("old put", "put", 0, "", RecordCommand.Get::new);
        this.<Boolean>oldStep("old put", "put", 1, "", replyTo -> new RecordCommand.Create<>(user, replyTo));
        users.delete("old put");

        users.withIdempotencyKey("put").put("old put", user);

        assertEquals(Optional.empty(), users.get("old put"));
    }

    @Test
    void aFailedBlockingCallHasItsCallerInTheStackTrace() {
        users.create("traced", new User("traced", "", 0));
        Throwable shared = new Rejected("Shared by two calls");
        Throwable other = join(CompletableFuture.supplyAsync(IllegalStateException::new));

        for (Executable call : List.<Executable>of(
                () -> users.create("tracer", new User("traced", "", 0)),
                () -> users.withTimeout(Duration.ofMillis(1)).await(_ -> new CompletableFuture<>()),
                () -> users.await(_ -> CompletableFuture.failedFuture(shared)),
                () -> users.await(_ -> CompletableFuture.failedFuture(other)))) {
            StringWriter trace = new StringWriter();
            assertThrows(RuntimeException.class, call).printStackTrace(new PrintWriter(trace));

            assertTrue(trace.toString().contains("aFailedBlockingCallHasItsCallerInTheStackTrace"), trace::toString);
        }
        assertEquals(0, shared.getStackTrace().length);
    }

    @Test
    void aFailedFunctionHasNoEffectEvenIfItHasModifiedItsArgument() {
        EntityTypeKey<RecordCommand<Blob>> key = RecordBehavior.typeKey("Blob");
        sharding.init(Entity.of(key, context -> new RecordBehavior<Blob>(context) {}));
        BlockingRecords<Blob> blobs = Records.of(system, key).blocking();
        Blob first = new Blob(new byte[] {1}, new HashMap<>(Map.of(17, "a", 2, "b")));
        blobs.create("a", first);
        first.labels().clear();
        blobs.update("a", blob -> new Blob(new byte[] {2}, blob.labels()));

        assertThrows(
                ArithmeticException.class,
                () -> blobs.update("a", blob -> {
                    blob.labels().clear();
                    throw new ArithmeticException();
                }));

        assertEquals(
                Map.of(17, "a", 2, "b"),
                blobs.update("a", blob -> blob).orElseThrow().labels());
        assertArrayEquals(new byte[] {2}, blobs.get("a").orElseThrow().bytes());
    }

    @Test
    void getAllKeepsTheOrderOfManyIds() {
        List<String> stored = List.of("many0", "many99", "many100", "many249");
        stored.forEach(id -> users.create(id, new User(id, "", 0)));

        var found = users.getAll(
                IntStream.range(0, 300).mapToObj(i -> "many" + i % 250).toList());

        assertEquals(stored, List.copyOf(found.keySet()));
        assertEquals(stored, found.values().stream().map(User::email).toList());
    }

    @Test
    @Tag("long")
    void aClientGetsManyLargeRecords() {
        EntityTypeKey<RecordCommand<User>> key = RecordBehavior.typeKey("Large");
        sharding.init(Entity.of(key, context -> new RecordBehavior<User>(context) {}));
        List<String> ids =
                IntStream.range(0, Records.MAX_IDS).mapToObj(i -> "large" + i).toList();
        User large = new User("", "y".repeat(50_000), 0);
        Records<User> local = Records.of(system, key);
        ids.stream().map(id -> local.create(id, large)).toList().forEach(RecordsTest::join);
        ActorSystem<Void> client = start(Account.class, Map.of("uitto.contact-points.0", address));
        try {
            Map<String, User> found = Records.of(client, key).blocking().getAll(ids);

            assertEquals(ids, List.copyOf(found.keySet()));
            assertTrue(found.values().stream().allMatch(large::equals));
        } finally {
            client.terminate();
        }
    }

    @Test
    void wrongUseIsRefused() {
        var accounts =
                Records.of(system, RecordBehavior.<Account>typeKey("User")).blocking();

        assertThrows(Rejected.class, () -> accounts.create("account", new Account(1, 1)));
        assertThrows(InvalidArgumentException.class, () -> users.get(""));
        assertThrows(
                InvalidArgumentException.class,
                () -> users.withIdempotencyKey("").update("a", user -> user));
        assertThrows(InvalidArgumentException.class, () -> users.getAll(Collections.nCopies(1_001, "a")));
        assertThrows(IllegalArgumentException.class, () -> withoutItsClass(User.KEY));
        assertThrows(
                UnknownOutcome.class,
                () -> users.withTimeout(Duration.ofMillis(1)).await(_ -> new CompletableFuture<>()));
        assertEquals(
                Map.of(),
                users.getAll(
                        IntStream.range(0, 1_000).mapToObj(i -> "absent" + i).toList()));
    }

    private <R extends KryoSerializable> RecordBehavior<R> withoutItsClass(EntityTypeKey<RecordCommand<R>> key) {
        return new RecordBehavior<R>(system, key, "a") {};
    }

    private static <R> Entity<RecordCommand<R>, ?> recordsOf(EntityTypeKey<RecordCommand<R>> key) {
        return Entity.of(key, context -> new RecordBehavior<R>(context) {});
    }

    @Test
    void initRefusesATypeFromAGenericHelper() {
        EntityTypeKey<RecordCommand<User>> key = RecordBehavior.typeKey("FromHelper");

        var refusal = assertThrows(IllegalArgumentException.class, () -> sharding.init(recordsOf(key)));

        assertTrue(refusal.toString().contains("does not name its record class"), refusal::toString);
        assertFalse(sharding.entityTypes().contains(key));
    }

    @Test
    void worksWithTheUnitTestKit() {
        var kit = EventSourcedBehaviorTestKit.<RecordCommand<User>, Object, User>create(
                system, new RecordBehavior<User>(system, User.KEY, "anna") {});
        User anna = new User("anna", "Oulu", 0);

        kit.<Boolean>runCommand(replyTo -> new RecordCommand.Create<>(anna, replyTo));
        assertEquals(anna, kit.restart().state());
        assertEquals(
                Key.of("Oulu"), kit.getRows(User.BY_CITY, "anna").getFirst().key());
        kit.<Boolean>runCommand(RecordCommand.Delete::new);
        assertNull(kit.restart().state());
    }

    @Test
    void theCompatibilityTestFindsAChangedRecordClass(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("released.txt");
        Function<Class<?>, ReleasedValues> release = type -> ReleasedValues.in(file)
                .config(ConfigFactory.parseString("uitto.kryo.registrations { \"" + type.getName() + "\" = 1900 }"));
        var behavior = new RecordBehavior<Account>(system, RecordBehavior.typeKey("Account"), "a") {};
        ReleasedValues first = release.apply(Account.class).classesOf(behavior.getClass());
        assertThrows(AssertionError.class, first::check, "It records the classes");
        first.check();

        var failure =
                assertThrows(AssertionError.class, release.apply(Earlier.class).classesOf(Earlier.class)::check);

        assertTrue(failure.toString().contains("@Removed(\"cents\")"), failure::toString);
        assertFalse(Files.readString(file).contains("Blob"), "An unrelated class");
    }

    @Test
    @Tag("thorough")
    void anotherReleaseMayMigrateAFieldButCannotLoseOne() {
        EntityTypeKey<RecordCommand<Account>> key = RecordBehavior.typeKey("Account");
        sharding.init(Entity.of(key, context -> new RecordBehavior<Account>(context) {}));
        BlockingRecords<Account> accounts = Records.of(system, key).blocking();
        accounts.create("a", new Account(1, 0));

        updateWith(Earlier.class, _ -> new Earlier(2));
        updateWith(Migrated.class, account -> account);
        Rejected refusal = assertThrows(Rejected.class, () -> updateWith(Earlier.class, _ -> new Earlier(3)));
        assertTrue(refusal.toString().contains("@Removed(\"cents\")"), refusal::toString);
        assertEquals(Optional.of(new Account(2, 200)), accounts.get("a"));

        refusal = assertThrows(Rejected.class, () -> callWith(Earlier.class, older -> older.put("a", new Earlier(3))));
        assertTrue(refusal.toString().contains("@Removed(\"cents\")"), refusal::toString);

        assertThrows(Rejected.class, () -> callWith(Earlier.class, older -> older.get("a")));

        refusal = assertThrows(Rejected.class, () -> updateWith(Dropped.class, _ -> new Dropped(4)));
        assertTrue(refusal.toString().contains("@Removed(\"cents\")"), refusal::toString);
        assertEquals(Optional.of(new Account(2, 200)), accounts.get("a"));
    }

    @Test
    void replicasKnowThatEachEventReplacesARecord() {
        assertTrue(HandlerRunner.logsStates(
                new RecordBehavior<Account>(system, RecordBehavior.typeKey("Account"), "a") {}.getClass()));
    }

    private <R extends KryoSerializable> void updateWith(Class<R> release, UnaryOperator<R> change) {
        callWith(release, accounts -> accounts.update("a", change));
    }

    private <R extends KryoSerializable> void callWith(Class<R> release, Consumer<BlockingRecords<R>> call) {
        ActorSystem<Void> client = start(release, Map.of("uitto.contact-points.0", address));
        try {
            call.accept(Records.of(client, RecordBehavior.<R>typeKey("Account")).blocking());
        } finally {
            client.terminate();
        }
    }
}
