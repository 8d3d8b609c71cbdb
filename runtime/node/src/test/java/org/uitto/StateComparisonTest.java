package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus.Role;

/** Tests a replica whose state diverges from the others', with Artery and real disks. */
@Tag("thorough")
class StateComparisonTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");

    /** The error that each event adds to the count, per node. */
    private final Map<String, Long> errors = new ConcurrentHashMap<>();

    @TempDir
    private Path folder;

    private LoopbackCluster cluster;
    private String extraSettings = "";

    /** A counter that can be made to miscount. */
    private static final class FaultyCounter
            extends ReplicatedBehavior<Counter.Command, Counter.Incremented, Counter.State> {
        private final Function<String, Long> errors;
        private final String node;

        FaultyCounter(Function<String, Long> errors, String node) {
            this.errors = errors;
            this.node = node;
        }

        @Override
        protected Counter.State emptyState() {
            return new Counter.State(0);
        }

        @Override
        protected CommandHandler<Counter.Command, Counter.Incremented, Counter.State> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(
                            Counter.Increment.class,
                            (_, command) -> Effect()
                                    .persist(new Counter.Incremented(command.by()))
                                    .thenReply(command.replyTo(), Counter.State::value))
                    .onCommand(
                            Counter.GetValue.class,
                            (state, command) -> Effect().reply(command.replyTo(), state.value()))
                    .build();
        }

        @Override
        protected EventHandler<Counter.State, Counter.Incremented> eventHandler() {
            return newEventHandlerBuilder()
                    .forAnyState()
                    .onEvent(
                            Counter.Incremented.class,
                            (state, event) -> new Counter.State(state.value() + event.by() + errors.apply(node)))
                    .build();
        }
    }

    @BeforeEach
    void start() throws Exception {
        Config onDisk = ConfigFactory.parseString(LoopbackCluster.UNHURRIED + """
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.journal { directory = "%1$s/"${uitto.node}"/journal", segment-size = 1 MiB, reserve = 0 }
                uitto.snapshot-store { directory = "%1$s/"${uitto.node}"/snapshots", reserve = 0 }
                """.formatted(folder));
        cluster = new LoopbackCluster(onDisk, NODES.toArray(String[]::new));
        NODES.forEach(this::startNode);
        for (long count = 1; count <= 5; count++) {
            assertEquals(count, increment());
        }
    }

    private void startNode(String node) {
        Function<String, Long> error = faulty -> errors.getOrDefault(faulty, 0L);
        Raft.get(cluster.startNode(node, extraSettings))
                .start(ReplicatedActor.of("count", () -> new FaultyCounter(error, node)));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private long increment() throws Exception {
        ActorSystem<Void> system = cluster.system("a");
        ActorRef<Counter.Command> count = Raft.get(system).ref(Counter.Command.class, "count");
        return AskPattern.<Counter.Command, Long>ask(
                        count, replyTo -> new Counter.Increment(1, replyTo), TIMEOUT, system.scheduler())
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    private ReplicaStatus statusOf(String node) throws Exception {
        return Raft.get(cluster.system(node))
                .operations()
                .status("count", cluster.contact(node), TIMEOUT)
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    private String leader() {
        List<String> leaders = new ArrayList<>();
        eventually(() -> {
            for (String node : NODES) {
                if (statusOf(node).group().role() == Role.LEADER) {
                    leaders.add(node);
                    return;
                }
            }
            throw new AssertionError("no leader");
        });
        return leaders.getFirst();
    }

    private static void eventually(ThrowingRunnable check) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .untilAsserted(check);
    }

    private void allHaveTheSameState() throws Exception {
        ReplicaStatus first = statusOf("a");
        for (String node : NODES) {
            ReplicaStatus status = statusOf(node);
            assertEquals(first.stateDigest(), status.stateDigest());
            assertEquals(first.appliedIndex(), status.appliedIndex());
            assertTrue(status.group().trouble().isEmpty(), status::toString);
        }
    }

    private long readAt(String node) throws Exception {
        return Raft.get(cluster.system(node))
                .<Counter.Command, Long>read("count", Consistency.local(), Counter.GetValue::new, TIMEOUT)
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    @Test
    void aDivergedFollowerIsDurablyRepairedFromTheMajority() throws Exception {
        String leader = leader();
        String faulty =
                NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        errors.put(faulty, 100L);
        assertEquals(6, increment());
        eventually(() ->
                assertEquals(statusOf(leader).appliedIndex(), statusOf(faulty).appliedIndex()));
        errors.clear();

        eventually(this::allHaveTheSameState);

        assertEquals(6, readAt(faulty));
        assertEquals(7, increment());
        cluster.stop(faulty);
        startNode(faulty);
        eventually(this::allHaveTheSameState);
        assertEquals(7, readAt(faulty));
    }

    @Test
    void aDivergedLeaderStepsDownAndIsRepaired() throws Exception {
        String faulty = leader();
        errors.put(faulty, 100L);
        assertEquals(106, increment());
        errors.clear();

        eventually(this::allHaveTheSameState);

        assertEquals(7, increment());
        assertEquals(7, readAt(leader()));
    }

    @Test
    void reportsAnErrorAndRepairsNothingIfAllDiverge() throws Exception {
        errors.putAll(Map.of("a", 1L, "b", 10L, "c", 100L)); // A lagging node may miscount more than once.
        increment();

        eventually(() -> {
            for (String node : NODES) {
                String trouble = statusOf(node).group().trouble().orElse("");
                assertTrue(trouble.contains("docs/guide/testing.md"), trouble);
            }
        });

        assertEquals(3, NODES.stream().map(this::digestOf).distinct().count());
        assertRejected(this::increment);
        NODES.forEach(node -> assertRejected(() -> readAt(node)));
    }

    /** Code outside the classes of the behavior and the state may change with a release. */
    @Test
    void statesMustBeEqualOnlyWithinARelease() {
        NODES.forEach(cluster::stop);
        errors.putAll(Map.of("b", 10L, "c", 100L));
        for (String node : NODES) {
            extraSettings = "uitto.release = " + node;
            startNode(node);
        }
        waitAtMost(TIMEOUT)
                .during(Duration.ofSeconds(3))
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertEquals(List.of(5L, 55L, 505L), List.of(readAt("a"), readAt("b"), readAt("c"))));

        for (String node : List.of("a", "b")) {
            cluster.stop(node);
            startNode(node);
        }

        awaitDispute();
    }

    /** The first step of the runbook's procedure for states that all differ. */
    @Test
    void aRestartWithACorrectedHandlerMakesAllStatesEqual() throws Exception {
        divergeAll();
        awaitDispute();

        restartAllWithACorrectedHandler();

        eventually(this::allHaveTheSameState);
        assertEquals(7, increment());
    }

    /** The further steps of that procedure: empty nodes copy the leader's snapshot, or apply its log if that is complete. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"1 B, 17", "8 MiB, 7"})
    void emptyDisksReplaceSnapshotsThatAllDiffer(String retainedLog, long expected) throws Exception {
        String retention = "uitto.snapshot.retained-log-bytes = " + retainedLog;
        extraSettings = retention + "\nuitto.comparison.interval = off";
        restartAllWithACorrectedHandler();
        divergeAll();
        for (String node : NODES) {
            Raft.get(cluster.system(node))
                    .operations()
                    .takeSnapshot("count", cluster.contact(node), TIMEOUT)
                    .toCompletableFuture()
                    .join();
        }
        extraSettings = retention;
        restartAllWithACorrectedHandler();
        awaitDispute();

        eventually(() -> {
            Raft.get(cluster.system("a"))
                    .operations()
                    .transferLeadership("count", Optional.of(new NodeId("b")), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            assertEquals("b", leader());
        });
        for (String node : List.of("a", "c")) {
            cluster.stop(node);
            Files.move(folder.resolve(node), folder.resolve("old-" + node));
            startNode(node);
            eventually(() -> assertEquals(Role.FOLLOWER, statusOf(node).group().role()));
        }

        eventually(this::allHaveTheSameState);
        assertEquals(expected, increment());
    }

    private void divergeAll() throws Exception {
        eventually(() -> assertEquals(List.of(5L, 5L, 5L), List.of(readAt("a"), readAt("b"), readAt("c"))));
        errors.putAll(Map.of("a", 1L, "b", 10L, "c", 100L));
        increment();
        long index = statusOf(leader()).appliedIndex();
        NODES.forEach(node -> eventually(() -> assertTrue(statusOf(node).appliedIndex() >= index)));
    }

    private void awaitDispute() {
        NODES.forEach(node -> eventually(() -> assertRejected(() -> readAt(node))));
    }

    private void restartAllWithACorrectedHandler() {
        NODES.forEach(cluster::stop);
        errors.clear();
        NODES.forEach(this::startNode);
    }

    private static void assertRejected(ThrowingRunnable request) {
        assertInstanceOf(
                ReplicationException.Rejected.class,
                assertThrows(ExecutionException.class, request::run).getCause());
    }

    private String digestOf(String node) {
        try {
            return statusOf(node).stateDigest();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
