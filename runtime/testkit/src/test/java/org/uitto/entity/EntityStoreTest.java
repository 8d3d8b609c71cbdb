package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Fault;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.internal.idempotency.KeyRows;

/** Runs the same cases on the heap store and the simulated disk store, which fails a test if a replica reads it on its own thread. */
@Tag("thorough")
class EntityStoreTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final List<String> IDS =
            IntStream.range(0, 30).mapToObj(i -> "id-" + i).toList();

    private static NotebookCluster started(boolean isOnDisk) {
        return NotebookCluster.started(SEED, isOnDisk, ProtocolVersion.PRESENT);
    }

    @AfterEach
    void fixClasses() {
        Notebook.ofClasses = Fault.NONE;
    }

    private static void assertHealthy(NotebookCluster cluster) {
        cluster.settle();
        String digest = cluster.statusOf(cluster.leader()).stateDigest();
        assertFalse(digest.isEmpty());
        for (NodeId node : cluster.nodes()) {
            assertEquals(Optional.empty(), cluster.statusOf(node).group().trouble());
            assertEquals(digest, cluster.statusOf(node).stateDigest());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handlesCommandsInOrderAfterARestart(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        cluster.write(IDS, "one");
        cluster.snapshot();
        cluster.write(IDS.subList(0, 10), "two");
        cluster.restartAll();

        assertEquals(
                List.of(3, 2, 1, 4, 3, 2),
                cluster.write(List.of("id-0", "id-20", "new", "id-0", "id-20", "new"), "more"));
        assertEquals("one", cluster.showOn(cluster.follower(), "id-21"));
        assertEquals(isOnDisk, !cluster.filesOf(cluster.leader()).isEmpty());
        assertHealthy(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsAndCountsAcrossDeletionsAndASplit(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        List<String> ids = new ArrayList<>(IDS);
        IntStream.range(0, 64)
                .forEach(i -> ids.add("x" + (char) (1024 * i))); // One slice, and every length of encoding.
        cluster.write(ids, "one");
        cluster.snapshot();
        cluster.write(ids.subList(25, 35), Notebook.END);
        ids.subList(25, 35).clear();
        ids.sort(Comparator.comparingInt(Notebook.KEY::sliceOf).thenComparing(Comparator.naturalOrder()));

        assertEquals(ids, cluster.list(7));

        cluster.join(cluster.client().split(Notebook.KEY.sliceOf("id-15"), Duration.ofMinutes(1)));
        cluster.restartAll();

        assertEquals(ids, cluster.list(4));
        assertEquals(ids.size(), cluster.join(cluster.client().count(TIMEOUT)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firesEachStoredTimerOnce(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        cluster.write(IDS, Notebook.REMIND);
        cluster.snapshot();

        cluster.nodes().forEach(node -> cluster.setClockOffset(node, Duration.ofHours(25)));
        cluster.restartAll();
        cluster.settle();

        IDS.forEach(id -> assertEquals("remind reminded", cluster.show(id)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void correctsAllTimersOfAClockThatWasAhead(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        for (Duration offset : List.of(Duration.ofDays(100), Duration.ZERO, Duration.ofHours(25))) {
            cluster.nodes().forEach(node -> cluster.setClockOffset(node, offset));
            cluster.restartAll();
            if (offset.toDays() == 100) {
                cluster.write(IDS, Notebook.REMIND);
            }
            cluster.snapshot();
        }
        cluster.settle();

        IDS.forEach(id -> assertEquals("remind reminded", cluster.show(id)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheEventsOfFailedEntitiesUntilTheCodeIsFixed(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        NodeId node = cluster.follower();
        cluster.faults.put(node, Fault.EVENT_HANDLER);
        List.of(Notebook.REMIND, Notebook.POISON, "later").forEach(line -> cluster.write(IDS, line));
        cluster.snapshot();
        cluster.restart(node);
        cluster.settle();

        assertEquals(IDS.size(), cluster.statusOf(node).failedEntities().count());
        assertEquals(
                Notebook.Written.class.getName(),
                cluster.statusOf(node).failedEntities().named().getFirst().event());

        cluster.faults.clear();
        cluster.restart(node);

        assertHealthy(cluster);
        assertEquals("remind poison later", cluster.showOn(node, "id-7"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsAStateThatItsClassRejects(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        cluster.write(List.of("bad"), Notebook.POISON);
        cluster.snapshot();
        Notebook.ofClasses = Fault.STATE_CONSTRUCTOR;
        cluster.restartAll();

        assertThrows(CompletionException.class, () -> cluster.write(List.of("bad"), "two"));
        assertEquals(1, cluster.statusOf(cluster.leader()).failedEntities().count());
        assertEquals(List.of(1), cluster.write(List.of("good"), "one"));

        cluster.snapshot();
        Notebook.ofClasses = Fault.NONE;
        cluster.restartAll();

        assertEquals("poison", cluster.show("bad"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasesTheStateFromAllFilesAndKeepsTheIdempotencyKeys(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        String keyPrefix = new String(KeyRows.prefixOf(0, "id").bytes(), StandardCharsets.ISO_8859_1);
        for (int i = 0; i < 2; i++) {
            assertEquals(1, cluster.writeOnce("id", "secret."));
            cluster.snapshot();
            cluster.restartAll();
        }
        assertTrue(isStored(cluster, "secret"));

        cluster.join(cluster.client().erasure().erase(Notebook.KEY, "id", TIMEOUT));
        cluster.join(cluster.client().erasure().awaitCompletion(Notebook.KEY, "id", Duration.ofMinutes(1)));

        assertFalse(isStored(cluster, "secret"));
        assertTrue(isStored(cluster, keyPrefix));
        assertThrows(CompletionException.class, () -> cluster.writeOnce("id", "secret."));
        assertFalse(isStored(cluster, "secret"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasesAnEntityThatHasMovedBeforeTheFirstSnapshot(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        cluster.settings().comparesStates(false); // A comparison would write to the store.
        cluster.restartAll();
        cluster.write(List.of("id"), "secret.");
        cluster.join(cluster.client().split(Notebook.KEY.sliceOf("id"), Duration.ofMinutes(1)));
        assertTrue(isStored(cluster, "secret"));

        cluster.join(cluster.client().erasure().erase(Notebook.KEY, "id", TIMEOUT));
        cluster.join(cluster.client().erasure().awaitCompletion(Notebook.KEY, "id", Duration.ofMinutes(1)));

        assertFalse(isStored(cluster, "secret"));
    }

    private static boolean isStored(NotebookCluster cluster, String text) {
        return cluster.nodes().stream()
                .anyMatch(node -> cluster.world()
                        .disks()
                        .of(node)
                        .contents(cluster.system().system())
                        .contains(text));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairsAnEqualStateWithOtherBytesOnlyOnce(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        NodeId node = cluster.follower();
        cluster.diverging = node;
        cluster.restart(node);
        cluster.settle();

        for (int i = 0; i < 2; i++) {
            cluster.write(List.of("id"), "WRONG");
            cluster.settle();
        }

        assertEquals(Optional.empty(), cluster.statusOf(node).group().trouble());
        assertEquals("WRONG wrong", cluster.showOn(node, "id"));
    }

    /** The large state is compared in samples. */
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 200"})
    void repairsADivergedReplica(boolean isOnDisk, int largeCount) {
        NotebookCluster cluster = started(isOnDisk);
        IntStream.range(0, largeCount).forEach(i -> cluster.write(List.of("large-" + i), "x".repeat(30_000)));
        cluster.snapshot();
        NodeId node = cluster.follower();
        cluster.diverging = node;
        cluster.restart(node);
        cluster.settle();
        cluster.write(List.of("id"), "right");
        cluster.world().runFor(Duration.ofMillis(300));
        cluster.diverging = null;

        assertTrue(IntStream.range(0, 300).anyMatch(_ -> {
            cluster.world().runFor(Duration.ofMillis(100));
            return cluster.show("id").equals("right")
                    && cluster.showOn(node, "id").equals("right");
        }));
        cluster.settle();
        assertHealthy(cluster);
        assertEquals("right", cluster.showOn(node, "id"));
    }

    @Test
    void movesToDiskAndBackByRollingRestarts() {
        NotebookCluster cluster = started(false);
        int count = 0;
        for (int chance : List.of(1, 0)) {
            cluster.settings().diskStoreChance(chance);
            for (NodeId node : cluster.nodes()) {
                assertEquals(Collections.nCopies(IDS.size(), ++count), cluster.write(IDS, Notebook.REMIND));
                cluster.snapshot();
                cluster.restart(node);
                assertHealthy(cluster);
            }
            assertEquals(
                    chance == 1, !cluster.filesOf(cluster.nodes().getFirst()).isEmpty());
        }
    }

    @Test
    void aLeaderWithACorruptStoreLeavesTheCommandToItsSuccessorAndIsRepaired() {
        NotebookCluster cluster = started(true);
        cluster.write(IDS, "one");
        cluster.snapshot();
        NodeId node = cluster.leader();

        cluster.processOf(node).orElseThrow().storeProvider().corrupt(TIMEOUT);

        assertEquals(List.of(2), cluster.write(List.of("id-3"), "two"));
        assertHealthy(cluster);
        assertEquals("one two", cluster.showOn(node, "id-3"));
    }

    /** The failure outlasts several restarts, which fail to open the snapshot. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void replicasWhoseStoresHaveFailedReturnOnceTheFailureEnds(int failingCount) {
        NotebookCluster cluster = started(true);
        cluster.write(IDS, "one");
        cluster.snapshot();
        cluster.write(List.of("id-3"), "two");
        List<NodeId> failing = cluster.nodes().subList(0, failingCount);
        failing.forEach(
                node -> cluster.processOf(node).orElseThrow().storeProvider().fail(TIMEOUT, 1));

        cluster.snapshot();
        cluster.world().runFor(Duration.ofSeconds(4));
        for (NodeId node : failing) {
            assertTrue(cluster.statusOf(node).group().trouble().orElseThrow().contains("I/O error"));
        }
        cluster.world().runFor(Duration.ofSeconds(12));

        assertEquals(List.of(3), cluster.write(List.of("id-3"), "three"));
        assertHealthy(cluster);
        for (NodeId node : cluster.nodes()) {
            assertEquals("one two three", cluster.showOn(node, "id-3"));
            assertEquals(
                    List.of(),
                    cluster.join(cluster.processOf(node)
                                    .orElseThrow()
                                    .raft()
                                    .operations()
                                    .readiness(TIMEOUT))
                            .reasons());
        }
    }

    @Test
    void restartsBackOffWhileOnlyTheStoreFails() {
        NotebookCluster cluster = started(true);
        cluster.write(IDS, "one");
        NodeId node = cluster.follower();
        cluster.snapshot();
        cluster.write(IDS, "two");
        long before = cluster.statusOf(node).group().incarnation();
        cluster.processOf(node).orElseThrow().storeProvider().fail(Duration.ofMinutes(1), 1);

        cluster.snapshot();
        cluster.world().runFor(Duration.ofSeconds(20));

        assertEquals(before + 4, cluster.statusOf(node).group().incarnation(), "after 1, 2, 4 and 8 s");
    }

    @Test
    void aReplicaWithoutItsFilesServesNothingUntilItHasThoseOfAPeer() {
        NotebookCluster cluster = started(true);
        cluster.write(IDS, "one");
        cluster.snapshot();
        NodeId node = cluster.follower();
        cluster.nodes().forEach(each -> cluster.world().node(each).kill());
        cluster.filesOf(node).clear();
        cluster.restart(node);
        cluster.settle();

        assertTrue(cluster.statusOf(node).group().trouble().orElseThrow().contains("is corrupt"));
        assertThrows(CompletionException.class, () -> cluster.showOn(node, "id-3"));

        cluster.nodes().stream().filter(each -> !each.equals(node)).forEach(cluster::restart);
        cluster.settle();

        assertHealthy(cluster);
        assertEquals("one", cluster.showOn(node, "id-3"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsASplitThatIsStuckUntilItsMemberReturns(boolean isOnDisk) {
        NotebookCluster cluster = started(isOnDisk);
        cluster.write(IDS, "one");
        NodeId node = cluster.follower();
        var split = splitUntilStuck(cluster, node);

        cluster.restart(node);
        cluster.join(split);
        assertEquals(List.of(), cluster.sliceProblems());
    }

    /** The runbook's remedy for a split that waits for a lost member. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aStuckSplitFinishesWhenItsLostMemberIsRemovedOrReplaced(boolean isOnDisk, boolean isReplaced) {
        NotebookCluster cluster = NotebookCluster.stopped(SEED, 4);
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        List<NodeId> initial = cluster.nodes().subList(0, 3);
        initial.forEach(node -> cluster.restart(node, initial));
        cluster.restart(NotebookCluster.CLIENT, initial);
        cluster.settle();
        cluster.write(IDS, "one");
        NodeId lost = cluster.follower();
        var split = splitUntilStuck(cluster, lost);
        MembershipChange change = MembershipChange.NONE.removing(lost);
        if (isReplaced) {
            NodeId added = cluster.nodes().get(3);
            cluster.restart(added, initial);
            change = change.adding(added, NotebookCluster.memberAt(added));
        }

        var operations =
                cluster.processOf(NotebookCluster.CLIENT).orElseThrow().raft().operations();
        for (String group : List.of(Notebook.KEY.group(), "entities2-" + Notebook.KEY.name())) {
            MembershipOutcome outcome = cluster.join(operations.changeMembers(group, change, Duration.ofMinutes(1)));
            assertEquals(MembershipOutcome.Result.DONE, outcome.result(), outcome::toString);
        }

        cluster.join(split);
        assertEquals(List.of(), cluster.sliceProblems());
        IDS.forEach(id -> assertEquals("one", cluster.show(id)));
    }

    /** Starts a split, kills {@code node} during its cut, and checks that the split is reported as stuck. */
    private static CompletionStage<?> splitUntilStuck(NotebookCluster cluster, NodeId node) {
        var split = cluster.client().split(512, Duration.ofMinutes(10));
        while (cluster.join(cluster.client().layout(TIMEOUT))
                .pending()
                .filter(pending -> pending.phase() != Split.Phase.PLANNED)
                .isEmpty()) {
            cluster.world().runFor(Duration.ofMillis(1));
        }
        cluster.world().node(node).kill();
        cluster.world().runFor(Duration.ofSeconds(70));

        assertTrue(
                cluster.sliceProblems().toString().contains("has been in phase CUT"),
                () -> cluster.sliceProblems().toString());
        return split;
    }
}
