package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.SnapshotOutcome;

/** Entities whose classes have no ids, or give them up. */
@Tag("thorough")
class ClassNamesClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Buy> KEY = EntityTypeKey.create(Buy.class, "Cart");
    private static final String IDS = """
            { "%1$s$Buy" = 1500, "%1$s$Bought" = 1501, "%1$s$Items" = 1502, "%1$s$Item" = 1503 }
            """.formatted(ClassNamesClusterTest.class.getName());
    private static final String NUMBERED = "uitto.kryo.registrations " + IDS;
    private static final String GIVEN_UP = "uitto.kryo.former-ids " + IDS;

    record Item(String name) {}

    record Buy(Item item, ActorRef<Items> replyTo) implements KryoSerializable {}

    record Bought(Item item) implements KryoSerializable {}

    record Items(List<Item> all) implements KryoSerializable {}

    private static final class Cart extends ReplicatedBehavior<Buy, Bought, Items> {
        @Override
        protected Items emptyState() {
            return new Items(List.of());
        }

        @Override
        protected CommandHandler<Buy, Bought, Items> commandHandler() {
            return (_, buy) -> Effect().persist(new Bought(buy.item())).thenReply(buy.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Items, Bought> eventHandler() {
            return (items, bought) -> {
                List<Item> all = new ArrayList<>(items.all());
                all.add(bought.item());
                return new Items(List.copyOf(all));
            };
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = clusterOf("a");

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.snapshot-store = \"uitto.snapshot-store\""), nodes);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aClusterGivesUpItsIdsInARollingUpdate() {
        cluster = clusterOf("a", "b", "c");
        List<String> nodes = List.of("a", "b", "c");
        nodes.forEach(node -> restart(node, NUMBERED));
        assertEquals(1, buy("a", "first"));
        nodes.forEach(node -> Waiting.waitAtMost(TIMEOUT).until(() -> snapshot(node) == SnapshotOutcome.Result.TAKEN));
        assertEquals(2, buy("a", "second"));

        int count = 2;
        for (String updated : nodes) {
            restart(updated, GIVEN_UP);
            for (String node : nodes) {
                assertEquals(++count, buy(node, updated + node));
                if (nodes.indexOf(node) > nodes.indexOf(updated)) {
                    assertEquals(2, buy(node, "second"), "A repeat of the key");
                } else { // The key has only a hash, which includes the ids. The next count shows that this has no
                    // effect.
                    assertInstanceOf(
                            ReplicationException.IdempotencyKeyReused.class,
                            assertThrows(CompletionException.class, () -> buy(node, "second"))
                                    .getCause());
                }
            }
        }

        ClusterSharding.get(cluster.startClient("client")).init(Entity.of(KEY, _ -> new Cart()));
        assertEquals(count + 1, buy("client", "from a process without ids"));
    }

    @Test
    void statusShowsWhereAFormerIdIsStillStored() {
        restart("a", NUMBERED);
        buy("a", "first");

        restart("a", GIVEN_UP);

        assertEquals(2, buy("a", "second"));
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> join(operations().status(KEY.group(), cluster.contact("a"), TIMEOUT))
                        .oldVersions()
                        .found()
                        .contains(new OldVersions.Use(Bought.class.getName(), OldVersions.Place.EVENTS)));
    }

    @Test
    void uittosLocalMessagesCannotBeRead() {
        KryoCodec codec = KryoCodec.get(cluster.startNode("a"));

        // Records are built like an application, so their remote messages and their event have names. So has the
        // message of a call.
        assertEquals(
                List.of(
                        "KeyedUpdate$Commit",
                        "KeyedUpdate$Committed",
                        "KeyedUpdate$Lookup",
                        "KeyedUpdate$Pending",
                        "RecordBehavior$Changed",
                        "RecordCommand$CopyDiffers",
                        "RecordCommand$Create",
                        "RecordCommand$Current",
                        "RecordCommand$Delete",
                        "RecordCommand$Get",
                        "RecordCommand$Replace",
                        "RecordCommand$Replaced",
                        "RecordLoad$Check",
                        "RecordLoad$Compare",
                        "RecordLoad$Describe",
                        "RecordLoad$Findings",
                        "RecordLoad$KeyUse",
                        "RecordLoad$Match",
                        "RecordLoad$ParentUse",
                        "RecordLoad$Schema",
                        "RecordLoad$Store",
                        "SequenceBehavior$Reserve",
                        "SequenceBehavior$Reserved",
                        "org.uitto.entity.transactions.CallRequest",
                        "org.uitto.entity.transactions.OwnedCall",
                        "org.uitto.entity.transactions.WatchRequest"),
                ClassPathIndex.subtypesOf(KryoSerializable.class, getClass().getClassLoader()).stream()
                        .filter(type -> !type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .getPath()
                                .matches(".*(/test-classes/|-tests\\.jar)"))
                        .filter(type -> codec.isRegistered(type) && codec.explicitIdOf(type) < 0)
                        .map(type -> type.getName().replace("org.uitto.entity.records.", ""))
                        .sorted()
                        .toList());
    }

    private void restart(String node, String settings) {
        cluster.stop(node);
        ClusterSharding.get(cluster.startNode(node, settings + """
                uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%1$s/snapshots"
                """.formatted(folder.resolve(node))))
                .init(Entity.of(KEY, _ -> new Cart()));
    }

    private int buy(String node, String name) {
        return join(ClusterSharding.get(cluster.system(node))
                        .entityRefFor(KEY, "anna")
                        .withIdempotencyKey(name)
                        .<Items>ask(replyTo -> new Buy(new Item(name), replyTo), TIMEOUT))
                .all()
                .size();
    }

    /** Waits for the snapshot that a replica starts by itself when it finds old versions of classes. */
    private SnapshotOutcome.Result snapshot(String node) {
        return Waiting.waitAtMost(TIMEOUT)
                .until(
                        () -> join(operations().takeSnapshot(KEY.group(), cluster.contact(node), TIMEOUT))
                                .result(),
                        result -> result != SnapshotOutcome.Result.UNDER_WAY);
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
