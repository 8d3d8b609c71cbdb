package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException.IdempotencyKeyReused;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.SnapshotOutcome.Result;
import org.uitto.settings.NodeConfig;

/** Writes records through a leader whose class lacks a field. */
@Tag("thorough")
class RecordRollbackTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    // Releases of one class, which share an id.
    record Older(int euros) implements KryoSerializable {}

    record Newer(int euros, long cents) implements KryoSerializable {}

    @Removed("cents")
    record Dropped(int euros) implements KryoSerializable {}

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final String address = "127.0.0.1:" + PortAllocator.next();
    private String store = "heap";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
        systems.clear();
    }

    @ParameterizedTest
    @CsvSource({"heap, false", "heap, true", "disk, true"})
    void aRollbackOverwritesNoValueUntilItsFieldIsRemoved(String kind, boolean takesSnapshot) {
        store = kind;
        deploy(Newer.class, context -> new RecordBehavior<Newer>(context) {}).create("a", new Newer(1, 50));
        if (takesSnapshot) {
            var operations = Raft.get(systems.getFirst()).operations();
            waitAtMost(TIMEOUT)
                    .until(() -> List.of(Result.TAKEN, Result.NOTHING_NEW)
                            .contains(operations
                                    .takeSnapshot(key().group(), address, TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                                    .result()));
        }

        var older = deploy(Older.class, context -> new RecordBehavior<Older>(context) {});

        assertRejected("@Removed", () -> older.update("a", _ -> new Older(2)));
        assertRejected("a value in the field cents", () -> older.get("a"));
        assertTrue(older.create("b", new Older(1)) && older.delete("b"));
        var newer = deploy(Newer.class, context -> new RecordBehavior<Newer>(context) {});
        assertEquals(Optional.of(new Newer(1, 50)), newer.update("a", account -> account));
        var dropped = deploy(Dropped.class, context -> new RecordBehavior<Dropped>(context) {});
        assertEquals(Optional.of(new Dropped(2)), dropped.update("a", _ -> new Dropped(2)));
    }

    @Test
    void aNewerCallerCanWriteOnlyTheDefaultOfItsField() {
        deploy(Older.class, context -> new RecordBehavior<Older>(context) {});
        BlockingRecords<Newer> newer =
                Records.<Newer>of(client(Newer.class), key()).blocking();

        assertRejected("cents", () -> newer.create("a", new Newer(1, 50)));
        assertTrue(newer.create("a", new Newer(1, 0)));
        assertRejected("cents", () -> newer.withIdempotencyKey("key").update("a", _ -> new Newer(2, 50)));
        assertEquals(Optional.of(new Newer(2, 0)), newer.update("a", account -> new Newer(account.euros() + 1, 0)));
    }

    /** Both releases have the field, and only the second fills it. */
    @Test
    void anotherReleaseRecognizesARepeatOnlyByItsFingerprint() {
        UnaryOperator<Newer> leaving = account -> new Newer(account.euros() + 1, account.cents());
        UnaryOperator<Newer> filling = account -> new Newer(account.euros() + 1, 50);
        var first = deploy(Newer.class, context -> new RecordBehavior<Newer>(context) {});
        first.create("a", new Newer(0, 0));
        first.withIdempotencyKey("plain").update("a", leaving);
        first.withIdempotencyKey("key", "add 1").update("a", leaving);

        var second = deploy(Newer.class, context -> new RecordBehavior<Newer>(context) {});

        assertThrows(
                IdempotencyKeyReused.class,
                () -> second.withIdempotencyKey("plain").update("a", filling));
        assertEquals(
                Optional.of(new Newer(2, 0)),
                second.withIdempotencyKey("key", "add 1").update("a", filling));
        assertEquals(Optional.of(new Newer(2, 0)), second.get("a"));
    }

    @Removed("cents")
    record Announced(int euros, long cents) implements KryoSerializable {}

    @Test
    void aCallerDropsAValueOnlyIfTheLeaderAlsoDeclaresItsFieldAsRemoved() {
        var leader = deploy(Newer.class, context -> new RecordBehavior<Newer>(context) {});
        leader.create("a", new Newer(2, 200));
        BlockingRecords<Dropped> canary =
                Records.<Dropped>of(client(Dropped.class), key()).blocking();

        assertRejected("cents", () -> canary.update("a", _ -> new Dropped(4)));
        assertRejected("cents", () -> addTwoOnce(canary));
        assertEquals(Optional.of(new Newer(2, 200)), leader.get("a"));
        assertRejected("has removed cents", () -> canary.create("b", new Dropped(1)));

        var announced = deploy(Announced.class, context -> new RecordBehavior<Announced>(context) {});
        BlockingRecords<Dropped> caller =
                Records.<Dropped>of(client(Dropped.class), key()).blocking();
        addTwoOnce(caller);
        addTwoOnce(caller);
        assertEquals(Optional.of(new Announced(4, 0)), announced.get("a"));
    }

    private static void addTwoOnce(BlockingRecords<Dropped> records) {
        assertEquals(
                Optional.of(new Dropped(4)),
                records.withIdempotencyKey("key").update("a", account -> new Dropped(account.euros() + 2)));
    }

    private ActorSystem<Void> client(Class<?> release) {
        return start(release, Map.of("uitto.contact-points.0", address));
    }

    private static void assertRejected(String text, Executable write) {
        String failure = assertThrows(Rejected.class, write).toString();
        assertTrue(failure.contains(text), failure);
    }

    private static <R extends KryoSerializable> EntityTypeKey<RecordCommand<R>> key() {
        return RecordBehavior.typeKey("Account");
    }

    private <R extends KryoSerializable> BlockingRecords<R> deploy(
            Class<R> release, Function<EntityContext<RecordCommand<R>>, RecordBehavior<R>> factory) {
        stop();
        ActorSystem<Void> node = start(
                release,
                Map.of("uitto.node", "a", "uitto.members.a", address, "uitto.data-directory", folder.toString()));
        EntityTypeKey<RecordCommand<R>> key = key();
        ClusterSharding.get(node).init(Entity.of(key, context -> factory.apply(context)));
        return Records.of(node, key).blocking();
    }

    private ActorSystem<Void> start(Class<?> release, Map<String, String> settings) {
        Config config = ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                uitto.kryo.registrations { "%s" = 1900 }
                uitto { entities.store = %s, store.min-free-space = 64 MiB, proxy.give-up-after = 60 s }
                """.formatted(release.getName(), store));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "records",
                NodeConfig.complete(
                        ConfigFactory.load(ConfigFactory.parseMap(settings).withFallback(config))));
        systems.add(system);
        return system;
    }
}
