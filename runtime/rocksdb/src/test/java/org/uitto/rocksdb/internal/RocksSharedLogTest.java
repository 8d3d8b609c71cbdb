package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;

/** Runs two types on the disk store and one on the heap in one log. */
@Tag("thorough")
@Timeout(300)
class RocksSharedLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOG = "shared-main";
    private static final List<String> TYPES = List.of("First", "Second", "OnHeap");

    record Note(String text) implements KryoSerializable {}

    static final class NoteBehavior extends RecordBehavior<Note> {
        NoteBehavior(EntityContext<RecordCommand<Note>> context) {
            super(context);
        }
    }

    private final Map<String, ActorSystem<Void>> systems = new HashMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        List.copyOf(systems.keySet()).forEach(this::stop);
    }

    private void stop(String node) {
        ActorSystem<Void> system = Objects.requireNonNull(systems.remove(node));
        system.terminate();
        join(system.getWhenTerminated());
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    private String address(String node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private ActorSystem<Void> start(String node, String settings, List<String> types) {
        String members = ports.keySet().stream()
                .map(each -> each + " = \"" + address(each) + "\"")
                .collect(Collectors.joining(", "));
        Config config = ConfigFactory.parseString(settings).withFallback(ConfigFactory.parseString("""
                uitto {
                  node = %s
                  members { %s }
                  data-directory = %s
                  entities { shared-log = main, store = disk, store-by-type.OnHeap = heap }
                  snapshot.retained-log-bytes = 1 B
                }
                """.formatted(
                node, members, ConfigUtil.quoteString(folder.resolve(node).toString()))));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "notes",
                ConfigFactory.load(config.withFallback(ConfigFactory.parseResources("uitto.conf"))));
        systems.put(node, system);
        types.forEach(type -> init(system, type));
        return system;
    }

    private static View<Note, Done> viewOf(String type) {
        return View.of(
                RecordBehavior.<Note>typeKey(type), "by-text", 1, (_, note) -> List.of(View.row(Key.of(note.text()))));
    }

    private static void init(ActorSystem<?> system, String type) {
        ClusterSharding.get(system)
                .init(Entity.of(RecordBehavior.<Note>typeKey(type), NoteBehavior::new)
                        .withViews(viewOf(type)));
    }

    private static Records<Note> notes(ActorSystem<?> system, String type) {
        return Records.of(system, RecordBehavior.<Note>typeKey(type)).withTimeout(TIMEOUT);
    }

    private static void write(ActorSystem<?> system, List<String> types, int from, int to) {
        types.stream()
                .flatMap(type -> IntStream.range(from, to)
                        .mapToObj(id -> notes(system, type).create("" + id, new Note(type + id))))
                .toList()
                .forEach(RocksSharedLogTest::join);
    }

    private static void assertNotes(ActorSystem<?> system, String type, int count) {
        assertEquals(
                IntStream.range(0, count).boxed().collect(Collectors.toMap(String::valueOf, id -> new Note(type + id))),
                join(notes(system, type).all()));
        assertEquals(count, join(notes(system, type).query(viewOf(type)).count(TIMEOUT)));
    }

    private void snapshot(String node) {
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> Set.of(SnapshotOutcome.Result.TAKEN, SnapshotOutcome.Result.NOTHING_NEW)
                        .contains(join(Raft.get(Objects.requireNonNull(systems.get(node)))
                                        .operations()
                                        .takeSnapshot(LOG, address(node), TIMEOUT))
                                .result()));
    }

    @Test
    void theFilesOfASuspendedTypeSurviveLaterSnapshotsAndAChangeOfTheStore() {
        ports.put("a", PortAllocator.next());
        ActorSystem<Void> system = start("a", "", TYPES);
        write(system, TYPES, 0, 50);
        snapshot("a");
        write(system, TYPES, 50, 60);

        for (int round = 0; round < 2; round++) {
            stop("a");
            system = start("a", round == 0 ? "" : "uitto.entities.store = heap", List.of("First", "OnHeap"));
            for (int i = 0; i < 3; i++) {
                write(system, List.of("First"), 60 + 3 * round + i, 61 + 3 * round + i);
                snapshot("a");
            }
        }
        stop("a");
        system = start("a", "", List.of("First", "OnHeap"));
        assertNotes(system, "First", 66);
        snapshot("a");
        init(system, "Second");

        assertNotes(system, "Second", 60);
        assertNotes(system, "OnHeap", 60);
    }

    @Test
    void aFollowerInstallsTheSnapshotOfAllTypes() {
        List.of("a", "b", "c").forEach(node -> ports.put(node, PortAllocator.next()));
        ports.keySet().forEach(node -> start(node, "", TYPES));
        ActorSystem<Void> first = Objects.requireNonNull(systems.get("a"));
        write(first, TYPES, 0, 20);
        stop("c");
        for (int end = 40; end <= 60; end += 20) {
            write(first, TYPES, end - 20, end);
            snapshot("a");
            snapshot("b");
        }

        ActorSystem<Void> late = start("c", "", TYPES);
        write(late, TYPES, 60, 70);

        TYPES.forEach(type -> assertNotes(late, type, 70));
        Waiting.waitAtMost(TIMEOUT).untilAsserted(() -> {
            ReplicaStatus status = join(Raft.get(late).operations().status(LOG, address("c"), TIMEOUT));
            assertEquals(
                    Collections.nCopies(3, PartStatus.State.RUNNING),
                    status.parts().stream().map(PartStatus::state).toList());
            assertEquals(
                    join(Raft.get(late).operations().status(LOG, address("a"), TIMEOUT))
                            .stateDigest(),
                    status.stateDigest());
        });
    }
}
