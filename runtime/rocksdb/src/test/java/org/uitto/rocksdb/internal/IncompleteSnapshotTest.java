package org.uitto.rocksdb.internal;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.log.NodeId;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.role.GroupStatus.Role;

/** Tests nodes whose log reaches its limit during a rolling update, so that they take a snapshot without a new field. */
@Tag("thorough")
class IncompleteSnapshotTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Add> KEY = EntityTypeKey.create(Add.class, "Notes");
    private static final String GROUP = "entities-Notes";
    private static final String LARGE = "x".repeat(8_000);

    record Add(String item, String note, ActorRef<String> replyTo) implements KryoSerializable {}

    record State(String text) implements KryoSerializable {}

    interface Event extends KryoSerializable {
        String item();

        default String note() {
            return "";
        }
    }

    record OldEvent(String item) implements Event {}

    @Removed("note")
    record EventWithoutNote(String item) implements Event {}

    record NewEvent(String item, String note) implements Event {}

    private enum Release {
        OLD(OldEvent.class, (item, _) -> new OldEvent(item)),
        OLD_WITH_REMOVED(EventWithoutNote.class, (item, _) -> new EventWithoutNote(item)),
        NEW(NewEvent.class, NewEvent::new);

        final Class<?> eventClass;

        @SuppressWarnings("ImmutableEnumChecker") // It has no state.
        final BiFunction<String, String, Event> events;

        Release(Class<?> eventClass, BiFunction<String, String, Event> events) {
            this.eventClass = eventClass;
            this.events = events;
        }
    }

    private static final class Notes extends ReplicatedBehavior<Add, Event, State> {
        private final Release release;

        Notes(Release release) {
            this.release = release;
        }

        @Override
        protected State emptyState() {
            return new State("");
        }

        @Override
        protected CommandHandler<Add, Event, State> commandHandler() {
            return (_, add) -> Effect()
                    .persist(release.events.apply(add.item(), add.note()))
                    .thenReply(add.replyTo(), State::text);
        }

        @Override
        protected EventHandler<State, Event> eventHandler() {
            return (state, event) -> new State(state.text() + event.item() + event.note());
        }
    }

    private final Map<String, Integer> ports =
            Map.of("a", PortAllocator.next(), "b", PortAllocator.next(), "c", PortAllocator.next());
    private final Map<String, ActorSystem<Void>> systems = new HashMap<>();
    private String store = "heap";

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        List.copyOf(systems.keySet()).forEach(this::stop);
    }

    @Test
    void updatedNodesOfAnIdleGroupCopyTheOnlyCompleteState() {
        startWithIncompleteSnapshots();

        restart("a", Release.NEW);
        awaitSameState("a", "b");
        restart("c", Release.NEW);
        awaitSameState("c", "b");

        awaitLeader("a");
        assertEquals("tea" + LARGE + "rice!", add("a", "cart", "rice", "!"));
    }

    /** An erasure would not reach a second working copy. */
    @Test
    void theDiskStoreKeepsNoCopyOfTheIncompleteState() {
        store = "disk";
        startWithIncompleteSnapshots();

        restart("a", Release.NEW);

        awaitSameState("a", "b");
        awaitLeader("a");
        assertEquals("tea" + LARGE + "rice!", add("a", "cart", "rice", "!"));
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            try (Stream<Path> paths = Files.walk(folder.resolve("a"))) {
                assertEquals(
                        1,
                        paths.filter(path -> path.resolve("..").normalize().endsWith("working-copies"))
                                .count());
            }
        });
    }

    @Test
    void aFieldThatIsDeclaredAsRemovedIsNoLongerMissing() {
        startWithIncompleteSnapshots();
        restart("a", Release.OLD_WITH_REMOVED);
        add("b", "other", "rice", "");
        long index = status("b").appliedIndex();
        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> status("a").appliedIndex() >= index);
        waitAtMost(TIMEOUT)
                .until(() -> joined(Raft.get(system("a")).operations().takeSnapshot(GROUP, address("a"), TIMEOUT))
                                .result()
                        == SnapshotOutcome.Result.NOTHING_NEW);
        stop("b");
        stop("c");

        restart("a", Release.NEW);

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            assertTrue(status("a").appliedIndex() >= index);
            assertEquals(Optional.empty(), status("a").group().trouble());
        });
    }

    /** Afterwards only b has the note of the entity "cart". */
    private void startWithIncompleteSnapshots() {
        start("a", Release.OLD);
        start("b", Release.NEW);
        start("c", Release.OLD);
        awaitLeader("b");
        long before = status("b").appliedIndex();
        add("b", "cart", "tea", LARGE);
        for (String node : new String[] {"a", "c"}) {
            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            status(node).group().log().snapshot().orElseThrow().index() > before
                                    && !status(node).snapshotUnderWay());
        }
    }

    private void restart(String node, Release release) {
        stop(node);
        start(node, release);
    }

    private void stop(String node) {
        ActorSystem<Void> system = system(node);
        systems.remove(node);
        system.terminate();
        joined(system.getWhenTerminated());
    }

    private void start(String node, Release release) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "uitto.node",
                node,
                "uitto.data-directory",
                folder.resolve(node).toString(),
                "uitto.entities.store",
                store,
                "uitto.snapshot.after-log-bytes",
                release == Release.OLD ? "1 KiB" : "1 GiB"));
        ports.keySet().forEach(member -> settings.put("uitto.members." + member, address(member)));
        Config config = ConfigFactory.parseString(
                """
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                uitto.kryo.registrations { "%s" = 3000, "%s" = 3001, "%s" = 3002 }
                uitto.snapshot.retained-log-bytes = 1 B
                uitto.journal.segment-size = 1 MiB
                uitto.store.min-free-space = 1 MiB
                """.formatted(Add.class.getName(), State.class.getName(), release.eventClass.getName()));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "notes",
                ConfigFactory.load(ConfigFactory.parseMap(settings).withFallback(config)));
        systems.put(node, system);
        ClusterSharding.get(system).init(Entity.of(KEY, _ -> new Notes(release)));
    }

    private ActorSystem<Void> system(String node) {
        return Objects.requireNonNull(systems.get(node));
    }

    private String address(String node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private String add(String node, String entityId, String item, String note) {
        return joined(ClusterSharding.get(system(node))
                .entityRefFor(KEY, entityId)
                .<String>ask(replyTo -> new Add(item, note, replyTo), TIMEOUT));
    }

    private ReplicaStatus status(String node) {
        return joined(Raft.get(system(node)).operations().status(GROUP, address(node), TIMEOUT));
    }

    private void awaitLeader(String node) {
        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> {
            Raft.get(system(node)).operations().transferLeadership(GROUP, Optional.of(new NodeId(node)), TIMEOUT);
            return status(node).group().role() == Role.LEADER;
        });
    }

    private void awaitSameState(String node, String other) {
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            ReplicaStatus expected = status(other);
            ReplicaStatus actual = status(node);
            assertEquals(Optional.empty(), actual.group().trouble());
            assertEquals(expected.appliedIndex(), actual.appliedIndex());
            assertEquals(expected.stateDigest(), actual.stateDigest());
        });
    }

    private static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
