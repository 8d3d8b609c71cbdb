package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Fault;
import org.uitto.entity.Notebook.Lines;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.ReplicationException.ViewUnavailable;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/** A view is as available as its entities, on three simulated nodes. */
@Tag("thorough")
class ViewAvailabilityTest {
    private static final List<String> IDS = List.of("anna", "bert", Notebook.VICTIM);

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));
    private boolean isBroken;

    /** Its function throws for an empty line, and while {@link #isBroken}. */
    private final View<Lines, String> initials = View.of(Notebook.KEY, "initials", 1, (_, lines) -> {
        String line = isBroken ? "" : lines.all().getLast();
        return List.of(View.row(Key.of(line.charAt(0)), line));
    });

    private void start(boolean isOnDisk, View<?, ?>... views) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.restart(CLIENT);
        deploy(views);
    }

    private void deploy(View<?, ?>... views) {
        cluster.nodes().forEach(node -> cluster.views.put(node, views));
        cluster.restartAll();
    }

    private void writeMany(int count, String line) {
        for (int first = 0; first < count; first += 100) {
            cluster.write(
                    IntStream.range(first, first + 100).mapToObj(i -> i + "-id").toList(), line);
        }
    }

    private long count() {
        return cluster.join(cluster.client().query(initials).count(TIMEOUT));
    }

    private List<String> obstaclesOn(NodeId node) {
        return cluster.join(cluster.processOf(node)
                        .orElseThrow()
                        .raft()
                        .operations()
                        .readiness(TIMEOUT))
                .reasons();
    }

    private static void assertFails(Class<? extends Throwable> type, String text, Executable call) {
        Throwable cause = assertInstanceOf(
                type, assertThrows(CompletionException.class, call).getCause());
        assertTrue(cause.toString().contains(text), cause::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandThatWouldDisableAWorkingViewIsRejected(boolean isOnDisk) {
        start(isOnDisk, initials);
        cluster.write(IDS, "word");

        for (String id : List.of("anna", "new")) {
            assertFails(Rejected.class, "view initials (version 1)", () -> cluster.write(List.of(id), ""));
        }

        assertEquals(3, count());
        assertEquals(List.of(2, 1), cluster.write(List.of("anna", "new"), "word"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisabledViewRejectsNothingAndAQueryMaySkipItsFailedEntities(boolean isOnDisk) {
        start(isOnDisk);
        cluster.write(IDS, "word");
        cluster.write(List.of("anna"), "");
        cluster.snapshot();
        deploy(initials);
        List<Set<String>> skipped = new ArrayList<>();
        ViewQuery<String> skipping = cluster.client().query(initials).skipFailed(skipped::add);

        assertEquals(List.of(2), cluster.write(List.of("bert"), ""));
        assertFails(ViewUnavailable.class, "anna", this::count);
        assertEquals(
                List.of(new ViewRow<>(Notebook.VICTIM, Key.of("w"), "word")),
                cluster.join(skipping.page(5, TIMEOUT)).rows());
        cluster.join(cluster.client()
                .split(Math.max(Notebook.KEY.sliceOf("anna"), Notebook.KEY.sliceOf("bert")), Duration.ofMinutes(1)));
        assertEquals(1, cluster.join(skipping.count(TIMEOUT)));
        cluster.write(IDS, "word");
        assertEquals(3, cluster.join(skipping.count(TIMEOUT)));
        assertEquals(List.of(Set.of("anna", "bert"), Set.of("anna", "bert")), skipped);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuerySkipsNoEntityThatHasFailedOnlyOnOneFollower(boolean isOnDisk) {
        start(isOnDisk);
        cluster.write(List.of("anna"), "");
        cluster.write(List.of("bert"), Notebook.POISON);
        deploy(initials);
        NodeId canary = cluster.follower();
        cluster.faults.put(canary, Fault.EVENT_HANDLER);
        cluster.restart(canary);
        cluster.settle();
        List<Set<String>> skipped = new ArrayList<>();

        for (NodeId node : cluster.nodes()) {
            assertEquals(
                    1,
                    cluster.join(cluster.on(node)
                            .query(initials)
                            .skipFailed(skipped::add)
                            .count(TIMEOUT)));
        }

        assertEquals(1, cluster.statusOf(canary).failedEntities().count());
        assertEquals(List.of(Set.of("anna"), Set.of("anna"), Set.of("anna")), skipped);
    }

    /** Disables the view for one of three entities, and gives the client contact points that do not exist. */
    private void disableWithGoneContactPoints(int goneCount) {
        start(false);
        cluster.write(IDS, "word");
        cluster.write(List.of("anna"), "");
        deploy(initials);
        List<NodeId> contacts = new ArrayList<>(cluster.nodes());
        IntStream.range(0, goneCount).forEach(i -> contacts.add(new NodeId("gone" + i)));
        cluster.settings().proxyTimeouts(Duration.ofMillis(200), TIMEOUT);
        cluster.restart(CLIENT, contacts);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 6})
    void aQueryOfADisabledViewNamesTheCauseAlthoughContactPointsAreGone(int goneCount) {
        disableWithGoneContactPoints(goneCount);

        assertFails(ViewUnavailable.class, "anna", this::count);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 20})
    void aQuerySkipsFailedEntitiesAlthoughContactPointsAreGone(int goneCount) {
        disableWithGoneContactPoints(goneCount);

        assertEquals(
                2,
                cluster.join(
                        cluster.client().query(initials).skipFailed(_ -> {}).count(TIMEOUT)));
    }

    @Test
    void skippingHasALimit() {
        start(false);
        writeMany(1_100, "");
        deploy(initials);

        assertFails(
                ViewUnavailable.class,
                "More than 1000 entities",
                () -> cluster.join(
                        cluster.client().query(initials).skipFailed(_ -> {}).count(TIMEOUT)));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aPassingErrorOfTheFactoryOrTheFunctionLeavesNoViewDisabled(boolean isOnDisk, boolean hasSnapshot) {
        start(isOnDisk, initials);
        cluster.write(IDS, "word");
        writeMany(200, "word");
        if (hasSnapshot) {
            cluster.snapshot();
        }
        cluster.nodes().forEach(node -> cluster.faults.put(node, Fault.FACTORY));
        isBroken = true;
        cluster.restartAll();
        assertFails(ViewUnavailable.class, "IndexOutOfBounds", this::count);

        isBroken = false;
        cluster.settle();
        assertFails(ViewUnavailable.class, Notebook.VICTIM, this::count);
        cluster.faults.clear();
        cluster.settle();

        assertEquals(203, count());
        cluster.snapshot();
        assertEquals(203, count());
        cluster.nodes()
                .forEach(node ->
                        assertTrue(cluster.statusOf(node).views().getFirst().isServed()));
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "false, 2", "true, 2"})
    void aNodeIsNotReadyWithAFaultyViewUnlessAllHaveTheFault(boolean isOnDisk, int version) {
        View<Lines, String> faulty = View.of(
                Notebook.KEY,
                "initials",
                version,
                (id, lines) -> initials.rowsOf(id, id.equals("bert") ? new Lines(List.of("")) : lines));
        start(isOnDisk, initials);
        cluster.write(IDS, "word");
        cluster.snapshot();
        NodeId node = cluster.follower();

        cluster.views.put(node, new View<?, ?>[] {faulty});
        cluster.restart(node);
        for (int i = 0; i < 200; i++) {
            assertFalse(obstaclesOn(node).isEmpty());
            cluster.world().runFor(Duration.ofMillis(10));
        }

        assertTrue(obstaclesOn(node).toString().contains("entity \"bert\""));
        assertEquals(
                3,
                cluster.join(
                        cluster.on(node).query(initials).skipFailed(_ -> {}).count(TIMEOUT)));
        deploy(faulty);
        cluster.nodes().forEach(each -> assertEquals(List.of(), obstaclesOn(each)));
    }

    @Test
    void aNodeIsNotReadyBeforeTheViewsThatItHadAlthoughNoOtherServesThem() {
        start(true, initials);
        writeMany(1_500, "word");
        cluster.snapshot();
        NodeId node = cluster.follower();

        cluster.nodes().forEach(cluster::restart);
        List<String> obstacles = new ArrayList<>();
        while (obstacles.addAll(obstaclesOn(node))) {
            cluster.world().runFor(Duration.ofMillis(20));
        }

        assertTrue(obstacles.toString().contains("is being built"), obstacles::toString);
        assertTrue(cluster.statusOf(node).views().getFirst().isServed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyReplicaWithANewViewServesItBeforeItsStateIsVerified(boolean isOnDisk) {
        start(isOnDisk);
        cluster.write(IDS, "word");
        cluster.snapshot();
        NodeId node = cluster.follower();
        cluster.dropIf((_, message) -> message instanceof ReplicaInput.Comparison);

        cluster.views.put(node, new View<?, ?>[] {initials});
        cluster.restart(node);
        cluster.world().runFor(Duration.ofSeconds(1));

        assertEquals(3, cluster.join(cluster.on(node).query(initials).count(TIMEOUT)));
        assertEquals(3, count());
    }
}
