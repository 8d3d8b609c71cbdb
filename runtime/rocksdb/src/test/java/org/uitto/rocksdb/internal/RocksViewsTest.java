package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.internal.testing.FileSearch;
import org.uitto.kryo.KryoSerializable;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.ViewUnavailable;
import org.uitto.replicated.SnapshotOutcome.Result;

/** Runs views on a node with a real store. */
class RocksViewsTest {
    private static final EntityTypeKey<Rename> KEY = EntityTypeKey.create(Rename.class, "Person");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Only this view has the names in upper case. */
    private static final View<String, Summary> BY_NAME = View.of(
            KEY,
            "by-name",
            1,
            (_, name) -> List.of(View.row(Key.of(name.replace("secret", "SECRET")), new Summary(name.length()))));

    record Rename(String name, ActorRef<String> replyTo) implements KryoSerializable {}

    record Renamed(String name) implements KryoSerializable {}

    record Summary(int length) implements KryoSerializable {}

    private static final class Person extends ReplicatedBehavior<Rename, Renamed, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Rename, Renamed, String> commandHandler() {
            return (_, rename) ->
                    Effect().persist(new Renamed(rename.name())).thenReply(rename.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<String, Renamed> eventHandler() {
            return (_, renamed) -> renamed.name();
        }
    }

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final int port = PortAllocator.next();
    private String settings = "";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> join(system.getWhenTerminated()));
    }

    @Test
    void aQueryMergesStoredAndRecentRows() throws IOException {
        ClusterSharding sharding = startWithRows(0);
        List<String> ids = create(20);
        snapshot();
        rename(ids.getFirst(), "z");
        ids.add(ids.removeFirst());

        assertEquals(ids, idsIn(sharding.query(BY_NAME)));
        assertEquals(
                List.of(new ViewRow<>("10000-id", Key.of("z"), new Summary(1))),
                join(sharding.query(BY_NAME).descending().page(1, TIMEOUT)).rows());
        assertEquals(ids, idsIn(join(sharding.query(KEY, "by-name", TIMEOUT))));
    }

    @Tag("thorough")
    @Test
    void listQueriesPassDeletedAndUnwrittenRows() throws IOException {
        ViewQuery<Summary> all = startWithRows(0).query(BY_NAME);
        List<String> kept = create(1_500);
        ViewQuery<Summary> merged =
                all.prefixes(kept.stream().map(id -> Key.of("name " + id)).toList());
        for (int round = 0; round < 3; round++) {
            snapshot();
            List<String> moved = kept.subList(100, 400);
            moved.stream().map(id -> startRename(id, "z")).toList().forEach(RocksViewsTest::join);
            moved.clear();
            List<String> names =
                    new ArrayList<>(kept.stream().map(id -> "name " + id).toList());
            names.add("z");

            assertEquals(kept.size(), join(all.until("z").count(TIMEOUT)));
            assertEquals(kept.size(), join(merged.count(TIMEOUT)));
            assertEquals(kept, idsIn(merged));
            assertEquals(kept.subList(550, kept.size()), idsIn(all.until("z").skip(550)));
            assertEquals(List.of(kept.getFirst()), idsIn(all.descending().skip(1_499)));
            assertEquals(List.of(kept.getFirst()), idsIn(merged.descending().skip(kept.size() - 1)));
            assertEquals(names, join(all.distinct(2_000, TIMEOUT)));
            Collections.reverse(names);
            assertEquals(names, join(all.descending().distinct(2_000, TIMEOUT)));
        }
    }

    @Tag("thorough")
    @Test
    void rowsAreBuiltSplitAndErased() throws IOException {
        start();
        List<String> ids = create(12_000);
        snapshot();
        stop();
        ClusterSharding sharding = startWithRows(ids.size());
        List<String> erased = List.of("a", "z");
        for (String name : List.of("former.secret", "present.secret")) {
            erased.forEach(id -> rename(id, id + name));
            snapshot();
        }
        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> FileSearch.isInAnyFile(folder, "former.SECRET"));

        join(EntitySplitting.of(node()).split(KEY, Math.max(KEY.sliceOf("a"), KEY.sliceOf("z")), TIMEOUT));
        for (String id : erased) {
            join(EntityErasure.of(node()).erase(KEY, id, TIMEOUT));
            assertTrue(join(EntityErasure.of(node()).awaitCompletion(KEY, id, TIMEOUT))
                    .isComplete());
        }

        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertFalse(FileSearch.isInAnyFile(folder, "SECRET")));
        assertEquals(ids, idsIn(sharding.query(BY_NAME)));
        Collections.reverse(ids);
        assertEquals(ids, idsIn(sharding.query(BY_NAME).descending()));
    }

    @Tag("thorough")
    @Test
    void theSameCodeServesStoredRowsWhileItChecksThem() throws IOException {
        startWithRows(0);
        List<String> ids = create(20);
        snapshot();
        stop();
        CompletableFuture<String> setting = new CompletableFuture<>();
        View<String, Summary> configured =
                View.of(KEY, "by-name", 1, (_, _) -> List.of(View.row(Key.of(setting.join()), new Summary(0))));

        try {
            ViewQuery<Summary> query = start(configured).query(configured);
            assertEquals(ids, idsIn(query));
            setting.complete("other");
            waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(ids, idsIn(query.prefix("other"))));
            View<String, Summary> unknown = View.of(KEY, "unknown", 1, (_, _) -> List.of());
            CompletionStage<List<Boolean>> recovered = ClusterSharding.get(node())
                    .query(unknown)
                    .source(TIMEOUT)
                    .map(_ -> false)
                    .recover(ViewUnavailable.class, () -> true)
                    .runWith(Sink.<Boolean>seq(), node());
            assertEquals(List.of(true), join(recovered));
        } finally {
            setting.complete("");
        }
    }

    @Tag("thorough")
    @Test
    void anotherSetupServesNoStoredRowBeforeItsCheck() throws IOException {
        startWithRows(0);
        create(20);
        snapshot();
        stop();
        settings = "pekko.serialization.changed = on";
        CompletableFuture<String> key = new CompletableFuture<>();
        View<String, Summary> changed =
                View.of(KEY, "by-name", 1, (_, _) -> List.of(View.row(Key.of(key.join()), new Summary(0))));

        try {
            ViewQuery<Summary> query = start(changed).query(changed);
            waitAtMost(TIMEOUT)
                    .untilAsserted(() -> assertInstanceOf(
                            ViewUnavailable.class,
                            assertThrows(CompletionException.class, () -> join(query.count(Duration.ofSeconds(1))))
                                    .getCause()));
        } finally {
            key.complete("");
        }
    }

    @Tag("thorough")
    @Test
    void aNodeWithTheHeapStoreIsReadyOnlyWithTheViewsThatItHad() throws IOException {
        settings = "uitto.entities.store = heap";
        View<String, Integer> wide = View.of(
                KEY,
                "wide",
                1,
                (_, _) -> IntStream.range(0, 30)
                        .mapToObj(i -> View.row(Key.of(i), i))
                        .toList());
        start(wide);
        create(5_000);
        snapshot();
        stop();

        start(wide);
        var operations = Raft.get(node()).operations();
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> join(operations.readiness(TIMEOUT)).isReady());

        assertTrue(join(operations.status(KEY.group(), "127.0.0.1:" + port, TIMEOUT))
                .views()
                .getFirst()
                .isServed());
    }

    @Tag("thorough")
    @Test
    void onlyTheRowsThatHaveChangedAreWritten() throws IOException {
        View<String, String> fans = View.of(
                KEY,
                "fans",
                1,
                (_, name) -> IntStream.range(0, Integer.parseInt(name))
                        .mapToObj(i -> View.row(Key.of(i), "fan " + i + ";;"))
                        .toList());
        ViewQuery<String> query = start(fans).query(fans);
        assertEquals(0, join(query.count(TIMEOUT)));
        for (String count : List.of("500", "501")) {
            rename("article", count);
            snapshot();
        }

        assertEquals(501, join(query.count(TIMEOUT)));
        assertEquals(List.of(500L, 499L), join(query.descending().distinct(2, TIMEOUT)));
        waitAtMost(TIMEOUT)
                .until(() -> !FileSearch.filesMatching(
                                folder, file -> file.contains("fan 500;") && !file.contains("fan 7;"))
                        .isEmpty());
    }

    private List<String> idsIn(ViewQuery<?> query) {
        return join(query.source(TIMEOUT).map(ViewRow::entityId).runWith(Sink.<String>seq(), node()));
    }

    private List<String> create(int count) {
        List<String> ids = new ArrayList<>(
                IntStream.range(0, count).mapToObj(i -> (10_000 + i) + "-id").toList());
        ids.stream().map(id -> startRename(id, "name " + id)).toList().forEach(RocksViewsTest::join);
        return ids;
    }

    private void rename(String id, String name) {
        join(startRename(id, name));
    }

    private CompletionStage<String> startRename(String id, String name) {
        return ClusterSharding.get(node()).entityRefFor(KEY, id).ask(replyTo -> new Rename(name, replyTo), TIMEOUT);
    }

    private void snapshot() {
        waitAtMost(TIMEOUT)
                .until(() -> Set.of(Result.TAKEN, Result.NOTHING_NEW)
                        .contains(join(Raft.get(node())
                                        .operations()
                                        .takeSnapshot(KEY.group(), "127.0.0.1:" + port, TIMEOUT))
                                .result()));
    }

    private ActorSystem<Void> node() {
        return systems.getLast();
    }

    private ClusterSharding startWithRows(int count) throws IOException {
        ClusterSharding sharding = start(BY_NAME);
        assertEquals(count, join(sharding.query(BY_NAME).count(TIMEOUT)));
        return sharding;
    }

    private ClusterSharding start(View<?, ?>... views) throws IOException {
        systems.add(ActorSystem.create(
                Behaviors.empty(), "people", ConfigFactory.load(ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %1$s }
                uitto { node = a, members.a = "127.0.0.1:%1$s", entities.store = disk, erasure.delay = 10 ms }
                uitto { journal.directory = "%2$s/journal", snapshot-store.directory = "%2$s/snapshots" }
                uitto.kryo.registrations { "%3$s$Rename" = 1000, "%3$s$Renamed" = 1001, "%3$s$Summary" = 1002 }
                uitto.store.min-free-space = 64 MiB
                uitto.proxy.give-up-after = 60 s
                %4$s
                """.formatted(
                                port, folder, RocksViewsTest.class.getName(), settings)))));
        ClusterSharding sharding = ClusterSharding.get(node());
        sharding.init(Entity.of(KEY, _ -> new Person()).withViews(views));
        return sharding;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
