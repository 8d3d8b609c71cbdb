package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Operations;
import org.uitto.entity.Notebook.Fault;
import org.uitto.entity.Notebook.Lines;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ReplicationException.ViewUnavailable;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.PeerStatus;

/** Runs views on three simulated nodes, with either store. */
@Tag("thorough")
class ViewsTest {
    private static final List<String> IDS =
            IntStream.range(10, 40).mapToObj(i -> "id-" + i).toList();

    private static final View<Lines, String> LAST = byLastLine(1, line -> line);

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));

    /** Each word of the last line is a row. Its key is the word and the number of lines, and its value the line. */
    private static View<Lines, String> byLastLine(int version, Function<String, String> words) {
        return View.of(Notebook.KEY, "last", version, (_, lines) -> {
            String line = lines.all().getLast();
            return words.apply(line)
                    .lines()
                    .map(word -> View.row(Key.of(word, lines.all().size()), line))
                    .toList();
        });
    }

    private void start(boolean isOnDisk, View<?, ?>... views) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.restart(CLIENT);
        deploy(views);
    }

    private void deploy(View<?, ?>... views) {
        cluster.nodes().forEach(node -> cluster.views.put(node, views));
        cluster.restartAll();
    }

    private void writeMany(List<String> ids, String line) {
        for (int first = 0; first < ids.size(); first += 100) {
            cluster.write(ids.subList(first, first + 100), line);
        }
    }

    private ViewQuery<String> query(View<Lines, String> view) {
        return cluster.client().query(view);
    }

    private List<String> idsIn(ViewQuery<?> query) {
        List<String> ids = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            ViewPage<?> page = cluster.join(query.page(7, cursor, TIMEOUT));
            page.rows().forEach(row -> ids.add(row.entityId()));
            cursor = page.next();
            assertTrue(
                    cursor.isEmpty()
                            ? ids.isEmpty() || !page.rows().isEmpty()
                            : page.rows().size() == 7);
        } while (cursor.isPresent());
        assertEquals(ids.size(), cluster.join(query.count(TIMEOUT)));
        return ids;
    }

    private Throwable failureOf(CompletionStage<?> stage) {
        return Objects.requireNonNull(assertThrows(CompletionException.class, () -> cluster.join(stage))
                .getCause());
    }

    private void assertUnavailable(View<Lines, String> view, String reason) {
        var failure =
                assertInstanceOf(ViewUnavailable.class, failureOf(query(view).page(1, TIMEOUT)));
        assertTrue(failure.toString().contains(reason), failure::toString);
        assertFalse(failure.isBuilding());
    }

    private ViewStatus statusOn(NodeId node) {
        return cluster.join(operationsOn(CLIENT).status(Notebook.KEY.group(), NotebookCluster.addressOf(node), TIMEOUT))
                .views()
                .getFirst();
    }

    private boolean leadsCompleteGroup(String group, NodeId node) {
        return cluster.join(operationsOn(CLIENT)
                .status(group, NotebookCluster.addressOf(node), Duration.ofMillis(50))
                .handle((status, failure) -> failure == null
                        && status.group().commitIndex() > 0
                        && status.group().peers().stream()
                                        .filter(peer ->
                                                peer.lagEntries() == 0 && peer.standing() == PeerStatus.Standing.COUNTS)
                                        .count()
                                == 2));
    }

    private boolean isStored(String text) {
        return cluster.nodes().stream()
                .anyMatch(node -> cluster.world()
                        .disks()
                        .of(node)
                        .contents(cluster.system().system())
                        .contains(text));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void selectsByPrefixRangeAndDirection(boolean isOnDisk) {
        start(isOnDisk, LAST);
        cluster.write(IDS, "b");
        cluster.snapshot();
        cluster.write(IDS.subList(0, 20), "b");
        cluster.write(List.of("id-10", "id-11"), "a\na\nb\0");
        cluster.write(List.of("id-12"), Notebook.END);
        cluster.write(List.of("id-13"), "");
        ViewQuery<String> b = query(LAST).prefix("b");

        assertEquals(
                List.of(new ViewRow<>("id-29", Key.of("b", 2), "b")),
                cluster.join(b.descending().page(1, TIMEOUT)).rows());
        assertEquals(
                List.of("id-10", "id-10", "id-11", "id-11"), idsIn(query(LAST).until("b")));
        assertEquals(List.of("id-11", "id-10"), idsIn(query(LAST).after("b").descending()));
        assertEquals(26, idsIn(b).size());
        assertEquals(IDS.subList(20, 30), idsIn(b.to(1)));
        assertEquals(IDS.subList(20, 30), idsIn(b.until(2L)));
        assertEquals(IDS.subList(4, 20), idsIn(b.from(1.5)));
        assertEquals(IDS.subList(4, 20), idsIn(b.after(1).withConsistency(Consistency.lease())));
        assertEquals(List.of(), idsIn(b.from(2).until(1)));
        assertEquals(List.of(), idsIn(b.from(2).until(1).descending()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCursorSurvivesASplitAndARestartAndStaysInItsQuery(boolean isOnDisk) {
        start(isOnDisk, LAST);
        cluster.write(IDS, "b");
        cluster.write(List.of("other"), "c");
        Optional<String> cursor =
                cluster.join(query(LAST).prefix("b").page(10, TIMEOUT)).next();

        cluster.join(cluster.client().split(Notebook.KEY.sliceOf("id-25"), Duration.ofMinutes(1)));
        assertEquals(IDS, idsIn(query(LAST).prefix("b")));
        cluster.restartAll();

        ViewPage<String> rest = cluster.join(query(LAST).prefix("b").page(20, cursor, TIMEOUT));
        assertEquals(
                IDS.subList(10, 30), rest.rows().stream().map(ViewRow::entityId).toList());
        assertEquals(Optional.empty(), rest.next());
        assertEquals(
                List.of(),
                cluster.join(query(LAST).prefix("b").from(2).page(20, cursor, TIMEOUT))
                        .rows());
        for (ViewQuery<String> other : List.of(
                query(LAST).prefix("c"),
                query(LAST).prefix("b").descending(),
                query(byLastLine(2, line -> line)).prefix("b"))) {
            assertThrows(IllegalArgumentException.class, () -> other.page(1, cursor, TIMEOUT));
        }
        for (String text : List.of("", "?", cursor.orElseThrow().substring(4))) {
            assertThrows(IllegalArgumentException.class, () -> query(LAST).page(1, Optional.of(text), TIMEOUT));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollingUpdateAddsChangesAndRemovesAView(boolean isOnDisk) {
        View<Lines, String> upper = byLastLine(2, line -> line.toUpperCase(Locale.ROOT));
        start(isOnDisk);
        cluster.write(IDS, "word");
        cluster.snapshot();
        assertUnavailable(LAST, "do not have view last (version 1)");

        deploy(LAST);
        for (NodeId node : cluster.nodes()) {
            assertEquals(IDS, idsIn(query(LAST).prefix("word")));
            cluster.views.put(node, new View<?, ?>[] {upper});
            cluster.restart(node);
            cluster.settle();
            cluster.write(IDS, "word");
            assertEquals(IDS, idsIn(query(upper).prefix("WORD")));
            assertEquals(IDS, idsIn(query(upper).withConsistency(Consistency.lease())));
            assertEquals(Optional.empty(), cluster.statusOf(node).group().trouble());
            assertEquals(
                    cluster.statusOf(cluster.leader()).stateDigest(),
                    cluster.statusOf(node).stateDigest());
        }
        assertUnavailable(LAST, "view last (version 2)");
        cluster.snapshot();
        assertEquals(isOnDisk, isStored("WORD"));

        deploy();
        cluster.join(cluster.client().erasure().erase(Notebook.KEY, "id-10", TIMEOUT));
        cluster.join(cluster.client().erasure().awaitCompletion(Notebook.KEY, "id-10", Duration.ofMinutes(1)));
        assertFalse(isStored("WORD"));
    }

    @Test
    void theDiskStoreReportsItsProgressAndResumesFromASnapshot() {
        AtomicInteger calls = new AtomicInteger();
        View<Lines, String> counting = byLastLine(1, line -> calls.incrementAndGet() > 0 ? line : "");
        List<String> ids =
                IntStream.range(1_000, 4_000).mapToObj(i -> i + "-id").toList();
        start(true);
        writeMany(ids, "word");
        cluster.snapshot();
        NodeId node = cluster.follower();
        cluster.nodes().forEach(each -> cluster.views.put(each, new View<?, ?>[] {counting}));
        cluster.nodes().forEach(cluster::restart);
        cluster.world().runUntil(() -> calls.get() > ids.size(), TIMEOUT);
        var failure = assertInstanceOf(
                ViewUnavailable.class, failureOf(query(counting).count(Duration.ofSeconds(1))));
        assertTrue(failure.isBuilding() && failure.toString().contains(" %"), failure::toString);

        int percent = statusOn(node).builtPercent();
        assertTrue(percent > 0 && percent < 100, "" + percent);
        cluster.snapshot();
        cluster.restart(node);
        cluster.world().runFor(Duration.ofMillis(700));

        assertTrue(statusOn(node).builtPercent() >= percent);
        assertEquals(ids.size(), cluster.join(query(counting).count(Duration.ofSeconds(40))));
    }

    @Test
    void theHeapStoreBuildsInStepsWhileEntitiesChange() {
        List<String> ids =
                IntStream.range(1_000, 2_000).mapToObj(i -> i + "-id").toList();
        start(false);
        writeMany(ids, "old");
        cluster.snapshot();
        writeMany(ids.subList(0, 500), "new");

        deploy(LAST);

        assertEquals(500, cluster.join(query(LAST).prefix("new").count(TIMEOUT)));
        assertEquals(
                1_000, cluster.join(query(LAST).page(1_000, TIMEOUT)).rows().size());
        assertEquals(new ViewStatus("Notebook", "last", 1, 100, Optional.empty(), false), statusOn(cluster.leader()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aViewHasTheRowsOfItsPresentFunctionAfterAChangeWithoutAVersionAndAfterItsRollback(boolean isOnDisk) {
        start(isOnDisk, LAST);
        cluster.write(IDS, "word");
        cluster.snapshot();
        deploy(LAST);
        assertEquals(Optional.empty(), statusOn(cluster.leader()).problem());

        deploy(byLastLine(1, _ -> "other"));

        assertEquals(IDS, idsIn(query(LAST).prefix("other")));
        cluster.write(IDS.subList(0, 5), "word");
        cluster.snapshot();

        for (NodeId node : cluster.nodes()) {
            cluster.views.put(node, new View<?, ?>[] {LAST});
            cluster.restart(node);
            cluster.settle();
            assertEquals(List.of(), obstaclesOn(node));
        }
        for (NodeId node : cluster.nodes()) {
            assertEquals(
                    IDS.size(),
                    idsIn(cluster.on(node).query(LAST).prefix("word")).size());
            assertEquals(Optional.empty(), statusOn(node).problem());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noReplicaAnswersWhileTheirFunctionsDifferEvenWithoutASnapshot(boolean isOnDisk) {
        View<Lines, String> old = View.of(Notebook.KEY, "last", 1, (id, _) -> List.of(View.row(Key.of(id), "old")));
        start(isOnDisk, old);
        cluster.write(IDS, "word");
        NodeId node = cluster.follower();
        cluster.restart(node);
        cluster.settle();
        assertEquals(Optional.empty(), statusOn(node).problem());

        cluster.views.put(node, new View<?, ?>[] {
            View.<Lines, String>of(
                    Notebook.KEY,
                    "last",
                    1,
                    (id, _) -> List.of(View.row(Key.of(id), id.equals("id-33") ? "new" : "old")))
        });
        cluster.restart(node);
        cluster.settle();

        assertTrue(
                statusOn(node).text().contains("those of node " + cluster.leader()),
                statusOn(node).text());
        for (NodeId each : cluster.nodes()) {
            assertTrue(each.equals(node) || statusOn(each).text().contains("those of node " + node));
            assertInstanceOf(
                    ViewUnavailable.class, failureOf(cluster.on(each).query(old).count(TIMEOUT)));
        }
        assertEquals(Optional.empty(), cluster.statusOf(node).group().trouble());

        cluster.views.put(node, new View<?, ?>[] {old});
        cluster.restart(node);
        cluster.settle();
        for (NodeId each : cluster.nodes()) {
            assertEquals(IDS, idsIn(cluster.on(each).query(old)));
        }
    }

    @Test
    void theOtherReplicasAnswerAgainOnceTheOneThatDiffersIsGone() {
        start(false, LAST);
        cluster.write(IDS, "word");
        NodeId node = cluster.follower();
        cluster.views.put(node, new View<?, ?>[] {byLastLine(1, _ -> "other")});
        cluster.restart(node);
        cluster.settle();
        assertUnavailable(LAST, "Raise the version");

        cluster.world().node(node).kill();
        for (int i = 0; i < 6; i++) {
            cluster.write(IDS, "word");
            cluster.world().runFor(Duration.ofMinutes(1));
        }

        assertEquals(IDS, idsIn(query(LAST).prefix("word")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOrderOfAnEntitysRowsIsNoChange(boolean isOnDisk) {
        List<View.Row<String>> rows =
                List.of(View.row(Key.of(1), "a"), View.row(Key.of(1), "b"), View.row(Key.of(2), "c"));
        start(isOnDisk, View.<Lines, String>of(Notebook.KEY, "last", 1, (_, _) -> rows));
        cluster.write(List.of("one"), "word");
        cluster.snapshot();
        NodeId node = cluster.follower();

        cluster.views.put(node, new View<?, ?>[] {
            View.<Lines, String>of(Notebook.KEY, "last", 1, (_, _) -> List.of(rows.get(2), rows.get(1), rows.get(0)))
        });
        cluster.restart(node);
        cluster.settle();

        assertEquals(
                cluster.join(cluster.on(cluster.leader()).query(LAST).page(3, TIMEOUT)),
                cluster.join(cluster.on(node).query(LAST).page(3, TIMEOUT)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeInARarelyTakenBranchIsFound(boolean isOnDisk) {
        int count = isOnDisk ? 1_000 : 2_500;
        List<String> ids = IntStream.range(1_000, 1_000 + count)
                .mapToObj(i -> i + "-id")
                .sorted(Comparator.comparingInt(Notebook.KEY::sliceOf))
                .toList();
        start(isOnDisk, LAST);
        writeMany(ids, "word");
        cluster.write(ids.subList(count - 1, count), "rare");
        cluster.snapshot();

        View<?, ?>[] changed = {byLastLine(1, line -> line.replace("rare", "new"))};
        cluster.nodes().forEach(node -> cluster.views.put(node, changed));
        cluster.nodes().forEach(cluster::restart);

        assertEquals(0, firstAnswerOf(query(LAST).prefix("rare")));
        assertEquals(1, firstAnswerOf(query(LAST).prefix("new")));
    }

    private long firstAnswerOf(ViewQuery<?> query) {
        for (int attempt = 0; attempt < 100; attempt++) {
            try {
                return cluster.join(query.count(TIMEOUT));
            } catch (CompletionException e) {
                assertTrue(!(e.getCause() instanceof ViewUnavailable view) || view.isBuilding(), e::toString);
            }
        }
        throw new AssertionError("No query was answered");
    }

    private List<String> obstaclesOn(NodeId node) {
        return cluster.join(operationsOn(node).readiness(TIMEOUT)).reasons();
    }

    private Operations operationsOn(NodeId machine) {
        return cluster.processOf(machine).orElseThrow().raft().operations();
    }

    @Test
    void aRestartedNodeIsNotReadyBeforeTheViewsThatOthersServe() {
        List<String> ids =
                IntStream.range(1_000, 2_000).mapToObj(i -> i + "-id").toList();
        start(true);
        writeMany(ids, "word");
        cluster.snapshot();
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {LAST}));
        NodeId first = cluster.follower();
        cluster.restart(first);
        while (!obstaclesOn(first).isEmpty()) {
            cluster.world().runFor(Duration.ofMillis(20));
        }
        assertTrue(statusOn(first).builtPercent() < 100, "A new view is built while the node is ready");
        cluster.world().runFor(Duration.ofSeconds(20));

        for (NodeId node :
                cluster.nodes().stream().filter(other -> !other.equals(first)).toList()) {
            cluster.restart(node);
            List<String> obstacles = new ArrayList<>();
            while (obstacles.addAll(obstaclesOn(node))) {
                cluster.world().runFor(Duration.ofMillis(20));
            }
            assertTrue(
                    obstacles.toString().contains("view last (version 1) of Notebook is being built"),
                    obstacles::toString);
            assertEquals(100, statusOn(node).builtPercent());
        }
        assertEquals(ids.size(), cluster.join(query(LAST).count(TIMEOUT)));
    }

    @Test
    void aQueryWaitsForTheOnlyReplicaThatHasTheViewButNotForOneThatIsDown() {
        cluster.settings().proxyTimeouts(Duration.ofMillis(100), TIMEOUT);
        start(false);
        cluster.write(IDS, "word");
        NodeId node = cluster.follower();
        cluster.views.put(node, new View<?, ?>[] {LAST});
        cluster.restart(node);
        cluster.settle();
        AtomicInteger replies = new AtomicInteger();
        cluster.dropIf((from, message) ->
                from.equals(node) && message instanceof ProxyInput.ReadResults && replies.incrementAndGet() <= 2);

        assertEquals(IDS.size(), cluster.join(query(LAST).count(TIMEOUT)));
        assertEquals(3, replies.get());

        cluster.world().node(node).kill();
        assertUnavailable(LAST, NotebookCluster.addressOf(node) + "] did not reply");
    }

    @Test
    void bothGroupsOfASplitServeTheirRowsWithoutComputingThemAgain() {
        AtomicInteger calls = new AtomicInteger();
        cluster.settings().comparesStates(false);
        start(true, byLastLine(1, line -> calls.incrementAndGet() > 0 ? line : ""));
        cluster.write(IDS, "word");
        cluster.snapshot();
        calls.set(0);

        cluster.join(cluster.client().split(Notebook.KEY.sliceOf("id-25"), Duration.ofMinutes(1)));

        assertEquals(IDS, idsIn(query(LAST)));
        assertEquals(0, calls.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatHasMovedToANodeWithTheOtherStoreServesTheView(boolean isOnDisk) {
        NodeId first = cluster.nodes().get(0);
        NodeId added = cluster.nodes().get(1);
        List.of(first, added).forEach(node -> cluster.views.put(node, new View<?, ?>[] {LAST}));
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        List.of(first, CLIENT).forEach(machine -> cluster.restart(machine, List.of(first)));
        cluster.settle();
        cluster.write(IDS, "old");
        cluster.tell(
                first,
                NotebookCluster.GROUP,
                new ReplicaInput.TakeSnapshot(cluster.system().system().ignoreRef()));
        cluster.settle();
        cluster.write(IDS.subList(0, 10), "new");
        cluster.settings().diskStoreChance(isOnDisk ? 0 : 1);
        cluster.restart(added, List.of(first));

        cluster.join(operationsOn(CLIENT)
                .changeMembers(
                        Notebook.KEY.group(),
                        MembershipChange.NONE.replacing(first, added, NotebookCluster.memberAt(added)),
                        Duration.ofMinutes(1)));
        cluster.settle();
        assertEquals(IDS.size(), idsIn(cluster.on(added).query(LAST)).size());
        cluster.world().node(first).kill();

        assertEquals(IDS.subList(0, 10), idsIn(cluster.on(added).query(LAST).prefix("new")));
        assertEquals(Optional.empty(), statusOn(added).problem());
    }

    @Test
    void theOnlyReplicaThatServesAViewLeavesAfterItsSuccessorHasBuiltIt() {
        NodeId first = cluster.nodes().get(0);
        NodeId added = cluster.nodes().get(1);
        List<String> ids =
                IntStream.range(1_000, 3_000).mapToObj(i -> i + "-id").toList();
        List.of(first, added).forEach(node -> cluster.views.put(node, new View<?, ?>[] {LAST}));
        List.of(first, CLIENT).forEach(machine -> cluster.restart(machine, List.of(first)));
        cluster.settle();
        writeMany(ids, "word");
        cluster.tell(
                first,
                NotebookCluster.GROUP,
                new ReplicaInput.TakeSnapshot(cluster.system().system().ignoreRef()));
        cluster.settle();
        cluster.settings().diskStoreChance(1);
        cluster.restart(added, List.of(first));

        MembershipOutcome outcome = cluster.join(operationsOn(CLIENT)
                .changeMembers(
                        Notebook.KEY.group(),
                        MembershipChange.NONE.replacing(first, added, NotebookCluster.memberAt(added)),
                        Duration.ofMinutes(2)));

        assertEquals(MembershipOutcome.Result.DONE, outcome.result());
        assertEquals(100, statusOn(added).builtPercent());
        assertEquals(ids.size(), cluster.join(cluster.on(added).query(LAST).count(TIMEOUT)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retiringTheTypeDeletesItsRows(boolean isOnDisk) {
        View<Lines, String> derived = byLastLine(1, _ -> "derived");
        start(isOnDisk, derived);
        cluster.write(IDS, "word");
        cluster.snapshot();
        assertEquals(isOnDisk, isStored("derived"));
        cluster.hostsType = false;
        cluster.restartAll();
        // A node without groups reads its protocol version only after a first request.
        var _ = operationsOn(CLIENT).planRetirement(Notebook.KEY.group(), TIMEOUT);
        cluster.settle();

        cluster.join(operationsOn(CLIENT).retire(Notebook.KEY.group(), TIMEOUT));

        assertFalse(isStored("derived"));
        cluster.hostsType = true;
        cluster.restartAll();
        cluster.restart(CLIENT);
        cluster.write(List.of("new"), "word");
        assertEquals(List.of("new"), idsIn(query(derived)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreToTheOtherStoreHasTheRowsOfItsBackup(boolean isOnDisk, @TempDir Path folder) throws IOException {
        start(isOnDisk, LAST);
        cluster.write(IDS, "old");
        cluster.snapshot();
        cluster.write(IDS.subList(0, 10), "new");
        Path file = cluster.backUp(folder.resolve("backup"), Optional.empty()).file();
        cluster.write(IDS, "lost");

        cluster.nodes().forEach(cluster::wipe);
        cluster.restoreOnFirstNode(file);
        cluster.settings().diskStoreChance(isOnDisk ? 0 : 1);
        cluster.restartAll();
        cluster.world().runFor(Duration.ofSeconds(30));

        assertEquals(IDS.size(), firstAnswerOf(query(LAST)));
        assertEquals(IDS.subList(0, 10), idsIn(query(LAST).prefix("new")));
        assertEquals(IDS.subList(10, 30), idsIn(query(LAST).after("new")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWhoseStoreFailsLeavesTheQueryToAnotherAndRecovers(boolean isCorrupt) {
        start(true, LAST);
        cluster.write(IDS, "word");
        cluster.snapshot();
        NodeId node = cluster.follower();
        var provider = cluster.processOf(node).orElseThrow().storeProvider();

        if (isCorrupt) {
            provider.corrupt(TIMEOUT);
        } else {
            provider.fail(TIMEOUT, 1);
        }

        assertEquals(IDS, idsIn(cluster.on(node).query(LAST)));
        cluster.world().runFor(Duration.ofSeconds(30));
        assertEquals(new ViewStatus("Notebook", "last", 1, 100, Optional.empty(), false), statusOn(node));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFunctionThatThrowsDisablesOnlyItsViewUntilTheEntityChanges(boolean isOnDisk) {
        View<Lines, String> failing = byLastLine(2, line -> line.substring(3));
        start(isOnDisk, LAST);
        cluster.write(IDS, "word");

        assertEquals(List.of(2), cluster.write(List.of("id-10"), "a"));
        deploy(failing, LAST);
        for (int i = 0; i < 2; i++) {
            assertUnavailable(failing, "entity \"id-10\" cannot be computed: java.lang.StringIndexOutOfBounds");
            assertEquals(IDS, idsIn(query(LAST)));
            cluster.snapshot();
            assertTrue(statusOn(cluster.follower()).problem().isPresent());
            cluster.restartAll();
        }

        cluster.write(List.of("id-10"), "word");
        assertEquals(IDS.size(), idsIn(query(failing).prefix("d")).size());
        cluster.settle();
        assertEquals(Optional.empty(), statusOn(cluster.follower()).problem());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandThatExceedsALimitIsRejectedUnlessItsEntityAlreadyDid(boolean isOnDisk) {
        List<String> lines = List.of("k".repeat(Key.MAX_BYTES), "a\n".repeat(101), ("v".repeat(900) + "\n").repeat(10));
        start(isOnDisk);
        cluster.write(List.of("old"), lines.get(0));
        deploy(LAST);
        assertUnavailable(LAST, "but the limit is 1024");
        assertEquals(List.of(2, 3), cluster.write(List.of("old", "old"), lines.get(1)));
        cluster.write(List.of("old"), "short");

        for (String line : lines) {
            Throwable failure = Objects.requireNonNull(
                    assertThrows(CompletionException.class, () -> cluster.write(List.of("old"), line))
                            .getCause());
            assertInstanceOf(ReplicationException.Rejected.class, failure);
            assertTrue(failure.toString().contains("but the limit is"), failure::toString);
        }

        assertEquals(List.of("old"), idsIn(query(LAST).prefix("short", 4)));
        assertThrows(IllegalArgumentException.class, () -> query(LAST).page(1_001, TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWithAFailedEntityLeavesTheQueryToAnother(boolean isOnDisk) {
        start(isOnDisk, LAST);
        NodeId node = cluster.follower();
        cluster.faults.put(node, Fault.EVENT_HANDLER);
        cluster.write(IDS, Notebook.POISON);
        cluster.snapshot();

        assertEquals(IDS, idsIn(cluster.on(node).query(LAST)));
        assertTrue(statusOn(node).text().contains("UittoEntityFailed"));

        cluster.faults.clear();
        cluster.restart(node);
        cluster.settle();
        cluster.nodes().stream()
                .filter(other -> !other.equals(node))
                .forEach(other -> cluster.world().node(other).kill());
        assertEquals(IDS, idsIn(cluster.on(node).query(LAST).withConsistency(Consistency.local())));
        assertFalse(failureOf(cluster.on(node).query(LAST).count(TIMEOUT)) instanceof ViewUnavailable);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id-24", "id-25"})
    void anErasureRemovesPresentAndFormerKeysFromBothSidesOfASplit(String id) {
        start(true, byLastLine(1, line -> line.replace("secret", "derived")));
        cluster.write(IDS, "word");
        for (String line : List.of("secret1", "secret2")) {
            cluster.write(List.of(id), line);
            cluster.snapshot();
        }
        cluster.join(cluster.client().split(Notebook.KEY.sliceOf("id-25"), Duration.ofMinutes(1)));
        cluster.settle();
        assertTrue(isStored("derived2"));

        cluster.join(cluster.client().erasure().erase(Notebook.KEY, id, TIMEOUT));
        cluster.join(cluster.client().erasure().awaitCompletion(Notebook.KEY, id, Duration.ofMinutes(1)));

        assertFalse(isStored("derived"));
        assertEquals(IDS.size() - 1, idsIn(query(LAST)).size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSplitPassesOnAnUpgradeOfItsParentAndTheViewHasTheWritesBeforeThat(boolean isOnDisk) {
        MembershipChange upgrade = MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH);
        cluster.settings().initialVersion(ProtocolVersion.EIGHTH);
        start(isOnDisk, LAST);
        cluster.write(IDS, "old");

        // The new group adopts its parent's version until it is ready for the cut. Stalled disks delay the cut after
        // that.
        var split = cluster.client().split(Notebook.KEY.sliceOf("id-25"), Duration.ofMinutes(1));
        while (!cluster.nodes().stream()
                .anyMatch(node -> leadsCompleteGroup(GroupLayout.nameOf(Notebook.KEY, 1), node))) {
            cluster.world().runFor(Duration.ofMillis(1));
        }
        cluster.nodes().forEach(node -> cluster.world().disks().of(node).stall());
        cluster.world().runFor(Duration.ofMillis(500));
        var upgraded = operationsOn(CLIENT).changeMembers(Notebook.KEY.group(), upgrade, TIMEOUT);
        cluster.world().runFor(Duration.ofMillis(100));
        cluster.nodes().forEach(node -> cluster.world().disks().of(node).release());
        cluster.join(upgraded);
        while (cluster.join(cluster.client().layout(TIMEOUT)).ranges().size() == 1) {
            cluster.world().runFor(Duration.ofMillis(1));
        }
        cluster.write(IDS, "new");
        cluster.join(split);

        assertEquals(IDS, idsIn(query(LAST).prefix("new")));
        assertEquals(List.of(), idsIn(query(LAST).prefix("old")));
        assertEquals(
                ProtocolVersion.NINTH,
                cluster.join(operationsOn(CLIENT)
                                .status(
                                        GroupLayout.nameOf(Notebook.KEY, 1),
                                        NotebookCluster.addressOf(cluster.leader()),
                                        TIMEOUT))
                        .group()
                        .configuration()
                        .version());
    }

    @Test
    void aLeaderThatReplaysASplitDoesNotCountTheMovedEntities() {
        start(false, LAST);
        cluster.write(IDS, "b");
        cluster.client().split(EntityTypeKey.SLICES / 2, Duration.ofMinutes(1));
        while (cluster.join(cluster.client().layout(TIMEOUT)).splits().stream()
                .noneMatch(split -> split.phase() == Split.Phase.CUT)) {
            assertTrue(cluster.world().nowNanos() < Duration.ofSeconds(30).toNanos(), "The split has no cut");
        }

        cluster.restartAll();
        cluster.write(IDS, "c");
        cluster.settle();

        for (NodeId node : cluster.nodes()) {
            assertEquals(
                    IDS.size(),
                    cluster.join(cluster.on(node)
                            .query(LAST)
                            .withConsistency(Consistency.local())
                            .count(TIMEOUT)));
        }
    }
}
