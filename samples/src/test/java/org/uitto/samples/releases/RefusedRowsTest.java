package org.uitto.samples.releases;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.References.OnDelete.CASCADE;
import static org.uitto.entity.References.OnDelete.CLEAR;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.entity.TestClock;

/** Forces a rollback on a node with tables and a scheduled call. The versions of a class share an id. */
@Tag("thorough")
class RefusedRowsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Table
    record Owner(String name) {}

    @Table("Pet")
    record Pet(
            @UniqueKey String chip,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId,

            @References(to = Owner.class, onDelete = CLEAR) Optional<String> sitterId) {}

    @Table("Pet")
    record AgedPet(
            @UniqueKey String chip,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId,

            @References(to = Owner.class, onDelete = CLEAR) Optional<String> sitterId,
            int age) {}

    record Greet(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Owner.class, id, new Owner("without the count"));
            return true;
        }
    }

    record GreetOften(String id, int count) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Owner.class, id, new Owner(count + " times"));
            return true;
        }
    }

    private final List<ActorSystem<Void>> running = new ArrayList<>();
    private final int port = PortAllocator.next();
    private String settings = "";

    @AfterEach
    void stop() {
        running.forEach(ActorSystem::terminate);
        running.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
        running.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void constraintsAndCallsNeitherChangeNorIgnoreARefusedValue(String store, @TempDir Path folder) {
        settings = "uitto { data-directory = %s, entities.store = %s }"
                .formatted(ConfigUtil.quoteString(folder.toString()), store);
        AgedPet rex = new AgedPet("chip", "anna", Optional.of("bert"), 3);
        ActorSystem<Void> node = start(AgedPet.class, GreetOften.class);
        table(node, Owner.class).create("anna", new Owner("Anna"));
        table(node, Owner.class).create("bert", new Owner("Bert"));
        table(node, AgedPet.class).create("rex", rex);
        Transactions.of(node).run(tx -> {
            tx.schedule("greet", tx.now().plus(Duration.ofDays(1)), new GreetOften("carl", 2));
            return true;
        });

        node = start(Pet.class, Greet.class);
        BlockingRecords<Owner> owners = table(node, Owner.class);
        BlockingRecords<Pet> pets = table(node, Pet.class);
        assertRefused("Duplicate key", () -> pets.create("twin", new Pet("chip", "anna", Optional.empty())));
        assertRefused("\"rex\"", () -> owners.delete("anna"));
        assertRefused("\"rex\"", () -> owners.delete("bert"));
        assertRefused("\"rex\"", () -> owners.deleteInBatches("anna"));
        assertRefused("\"rex\"", () -> pets.listBy(Pet::ownerId, "anna"));
        assertRefused("a value in the field age", pets::all);
        assertEquals(1, TestClock.of(node).advance(Duration.ofDays(2)).size());
        assertEquals(Optional.empty(), owners.get("carl"));
        assertTrue(owners.create("dora", new Owner("Dora")));

        node = start(AgedPet.class, GreetOften.class);
        assertEquals(Map.of("rex", rex), table(node, AgedPet.class).all());
        TestClock.of(node).advance(Duration.ofDays(3));
        BlockingRecords<Owner> later = table(node, Owner.class);
        waitAtMost(TIMEOUT).until(() -> later.get("carl"), Optional.of(new Owner("2 times"))::equals);
    }

    private static void assertRefused(String reason, Executable request) {
        Throwable refusal = assertThrows(ReplicationException.class, request);
        assertTrue(refusal.toString().contains(reason), refusal::toString);
        assertFalse(refusal.toString().contains("deleteInBatches"), refusal::toString);
    }

    private static <T> BlockingRecords<T> table(ActorSystem<Void> node, Class<T> type) {
        return Records.of(node, type).blocking();
    }

    private ActorSystem<Void> start(Class<?> pet, Class<?> call) {
        stop();
        String all = """
                include required(classpath("uitto.conf"))
                uitto { node = a, members.a = "127.0.0.1:%s", store.min-free-space = 64 MiB, journal.segment-size = 1 MiB }
                uitto.kryo.registrations { "%s" = 3000, "%s" = 3001 }
                """.formatted(port, pet.getName(), call.getName()) + settings;
        ActorSystem<Void> node =
                ActorSystem.create(Behaviors.empty(), "pets", ConfigFactory.load(ConfigFactory.parseString(all)));
        running.add(node);
        Tables.init(node, Owner.class, pet);
        waitAtMost(TIMEOUT)
                .until(
                        () -> Raft.get(node)
                                .operations()
                                .readiness(TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .reasons(),
                        List::isEmpty);
        return node;
    }
}
