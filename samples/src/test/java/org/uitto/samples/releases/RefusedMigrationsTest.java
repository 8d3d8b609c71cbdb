package org.uitto.samples.releases;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.entity.Table;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.kryo.NotMigrated;
import org.uitto.kryo.Removed;
import org.uitto.kryo.SchemaVersion;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;

/** Deploys faulty migrations, and rolls a removal back, on a node with a shared log. The versions of the account share an id. */
@Tag("thorough")
class RefusedMigrationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Table
    record Owner(String name) {}

    @Table("Account")
    record Added(int euros, long cents) {}

    @Table("Account")
    record Undeclared(int euros, long cents) {
        Undeclared {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @Table("Account")
    @SchemaVersion(2)
    record Filling(int euros, long cents) {
        Filling {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @Table("Account")
    @SchemaVersion(2)
    @Removed("euros")
    record Skipping(long cents) {}

    @Table("Account")
    @SchemaVersion(2)
    record Forgetting(int euros, long cents) {}

    @Table("Account")
    @Removed("euros")
    @NotMigrated("euros")
    record Dropped(long cents) {}

    private final List<ActorSystem<Void>> running = new ArrayList<>();
    private final String address = "127.0.0.1:" + PortAllocator.next();
    private String store = "";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        running.forEach(ActorSystem::terminate);
        running.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
        running.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aMigrationThatIsUndeclaredOrSkippedFailsOnlyItsEntities(String kind) {
        store = kind;
        BlockingRecords<Added> first = deploy(Added.class);
        first.create("anna", new Added(5, 0));
        first.create("bert", new Added(0, 7));
        snapshot();

        assertRefusesAnna(Undeclared.class, new Undeclared(0, 7), "stored cents", "@SchemaVersion(2)");
        assertRefusesAnna(Skipping.class, new Skipping(7), "removed field euros", "@NotMigrated(\"euros\")");
        assertEquals(Optional.of(new Filling(5, 500)), deploy(Filling.class).get("anna"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void theEventsThatAReleaseHasFilledNeedItsCode(String kind) {
        store = kind;
        deploy(Added.class).create("anna", new Added(5, 0));
        deploy(Filling.class);
        snapshot();

        assertEquals(
                Optional.of(new Forgetting(5, 500)), deploy(Forgetting.class).get("anna"));
        String refusal = assertThrows(
                        CompletionException.class,
                        () -> Events.of(running.getFirst())
                                .currentEventsBySlices(Tables.keyOf(Forgetting.class), 0, 1023, EventOffset.NONE)
                                .runWith(Sink.ignore(), running.getFirst())
                                .toCompletableFuture()
                                .join())
                .toString();
        assertTrue(refusal.contains("has filled cents") && refusal.contains("@NotMigrated(\"euros\")"), refusal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void theRollbackOfARemovalFailsOnlyTheEntitiesWithoutTheField(String kind) {
        store = kind;
        deploy(Added.class);
        deploy(Dropped.class).create("anna", new Dropped(500));
        snapshot();

        BlockingRecords<Added> older = deploy(Added.class);
        assertRefused(older, "has removed euros", "@Removed(\"euros\")");
        older.create("bert", new Added(1, 7));
        assertEquals(Optional.of(new Added(1, 7)), older.get("bert"));
        assertTrue(table(Owner.class).create("bert", new Owner("Bert")));
        snapshot();

        BlockingRecords<Dropped> newer = deploy(Dropped.class);
        assertEquals(Map.of("anna", new Dropped(500), "bert", new Dropped(7)), newer.all());
        assertEquals(Optional.of(new Owner("Bert")), table(Owner.class).get("bert"));
    }

    private <T> void assertRefusesAnna(Class<T> release, T bert, String field, String remedy) {
        BlockingRecords<T> accounts = deploy(release);
        assertRefused(accounts, field, remedy);
        assertEquals(Optional.of(bert), accounts.get("bert"));
        snapshot();
    }

    private static void assertRefused(BlockingRecords<?> accounts, String field, String remedy) {
        String refusal = assertThrows(ReplicationException.class, () -> accounts.get("anna"))
                .toString();
        assertTrue(refusal.contains(field) && refusal.contains(remedy), refusal);
    }

    private void snapshot() {
        waitAtMost(TIMEOUT)
                .until(
                        () -> operations()
                                .takeSnapshot("shared-main", address, TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .result(),
                        SnapshotOutcome.Result.NOTHING_NEW::equals);
    }

    private <T> BlockingRecords<T> deploy(Class<T> account) {
        stop();
        String settings = """
                include required(classpath("uitto.conf"))
                uitto { node = a, members.a = "%s", data-directory = %s, entities.store = %s, events.keep = all }
                uitto { store.min-free-space = 64 MiB, journal.segment-size = 1 MiB, kryo.registrations."%s" = 3000 }
                """.formatted(address, ConfigUtil.quoteString(folder.toString()), store, account.getName());
        running.add(ActorSystem.create(
                Behaviors.empty(), "accounts", ConfigFactory.load(ConfigFactory.parseString(settings))));
        Tables.init(running.getFirst(), Owner.class, account);
        waitAtMost(TIMEOUT)
                .until(
                        () -> operations()
                                .readiness(TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .reasons(),
                        List::isEmpty);
        return table(account);
    }

    private <T> BlockingRecords<T> table(Class<T> type) {
        return Records.of(running.getFirst(), type).blocking();
    }

    private Operations operations() {
        return Raft.get(running.getFirst()).operations();
    }
}
