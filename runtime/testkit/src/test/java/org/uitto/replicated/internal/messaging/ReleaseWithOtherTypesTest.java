package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.messaging.PeerCluster.TIMEOUT;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoggedLines;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.Retirement;
import org.uitto.testkit.internal.world.SimulatedDisk;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Rolling updates that add and remove entity types and actors, on a simulated cluster. */
@Tag("thorough")
class ReleaseWithOtherTypesTest {
    private static final SimulationConfig CONFIG = PeerCluster.config("""
            uitto.erasure.delay = 300 ms
            uitto { pieces.max-bytes = 64 KiB, replica.max-event-bytes = 64 KiB }
            """);

    private static final String B = "entities-B";

    private final PeerCluster cluster = new PeerCluster(World.ofSeed(1), CONFIG, 3);

    private void release(String... names) {
        cluster.hosted.clear();
        cluster.hosted.addAll(List.of(names));
    }

    /** Restarts nodes with the current release, one at a time. The others must be ready meanwhile. */
    private void update(int... indexes) {
        for (int index : indexes) {
            NodeId node = cluster.nodes().get(index);
            cluster.faults.crash(node);
            cluster.world().runFor(Duration.ofSeconds(3));
            cluster.nodes().stream().filter(other -> !other.equals(node)).forEach(cluster::awaitReady);
            cluster.faults.start(node);
            cluster.nodes().forEach(cluster::awaitReady);
        }
    }

    private int send(String from, String to, String text) {
        return cluster.<Integer>retry(
                () -> cluster.ask(from, replyTo -> new Peer.Emit(List.of(to), List.of(text), replyTo)));
    }

    @Test
    void aReleaseAddsATypeAndAnActor(@TempDir Path folder) {
        release("A");
        cluster.startAll();
        release("A", "B", "solo");

        update(2, 1);
        send("A/s", "B/r", "early");
        BackupReport backup = cluster.join(cluster.client()
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));
        assertEquals(Map.of(), backup.failed());
        assertEquals(Set.of(), Set.copyOf(backup.silent()));
        Duration patience = Duration.ofMinutes(1);
        for (CompletionStage<Peer.Lines> reply : List.of(
                cluster.type("B").ask("r", Peer.Get::new, patience), cluster.<Peer.Lines>ask("solo", Peer.Get::new))) {
            assertInstanceOf(
                    ReplicationException.NotLeader.class,
                    assertThrows(CompletionException.class, () -> cluster.join(reply))
                            .getCause());
        }
        update(0);

        send("solo", "B/r", "late");
        cluster.awaitDelivery();
        assertEquals(List.of("early"), cluster.linesOf("B/r").texts("received", "A/s"));
        assertEquals(List.of("late"), cluster.linesOf("B/r").texts("received", "solo"));
    }

    @Test
    void aBackupSucceedsAsSoonAsANodeWithManyNewGroupsIsReady(@TempDir Path folder) {
        release("A");
        cluster.startAll();
        IntStream.range(0, 150).forEach(number -> cluster.hosted.add("solo" + number));

        update(2);

        BackupReport backup = cluster.join(cluster.client()
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));
        assertEquals(Map.of(), backup.failed());
    }

    @Test
    void anUpdateIsRolledBackAndRepeatedWithoutLosingData() {
        release("A");
        cluster.startAll();
        release("A", "B");
        update(2, 1);
        release("A");
        update(1, 2);
        release("A", "B");
        update(2, 1, 0);
        send("B/s", "A/r", "kept");

        release("A");
        update(2, 1, 0);
        release("A", "B");
        update(2, 1, 0);

        assertEquals(List.of("kept"), cluster.linesOf("B/s").texts("sent", "A/r"));
    }

    @Test
    void learningTheGroupsOfAReceiverThatWasBrieflyAbsentLogsNoWarning() {
        release("A");
        cluster.settings().proxy(UittoSettings.of(cluster.system().system()).proxy());
        cluster.startAll();
        try (LoggedLines log = new LoggedLines(Relay.class)) {
            send("A/s", "B/r", "one");
            cluster.world().runFor(Duration.ofSeconds(6));
            Entity<Peer.Command, ?> type =
                    Entity.of(Peer.keyOf("B"), _ -> new Peer("B/r", _ -> false)).withGroups(2);
            cluster.nodes().stream()
                    .map(node -> cluster.processOf(node).orElseThrow())
                    .forEach(process -> process.execute(() -> new SimulatedEntityType<>(process.raft(), type).host()));
            cluster.awaitDelivery();

            assertEquals(List.of(), log.all());
        }
        assertEquals(List.of("one"), cluster.linesOf("B/r").texts("received", "A/s"));
    }

    @Test
    void aBackupWaitsForANodeThatIsLoadingNewGroups(@TempDir Path folder) {
        release("A");
        cluster.startAll();
        IntStream.range(0, 20).forEach(number -> cluster.hosted.add("solo" + number));
        NodeId last = cluster.nodes().get(2);
        cluster.faults.crash(last);
        cluster.faults.start(last);

        BackupReport backup = cluster.join(cluster.client()
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));

        assertEquals(Map.of(), backup.failed());
    }

    @Test
    void aReleaseReplacesTheOnlyType() {
        release("A");
        cluster.startAll();
        release("solo");

        update(2, 1, 0);

        assertEquals(List.of(), cluster.linesOf("solo").texts("received", "A/s"));
    }

    @Test
    void aNodeOfANewClusterIsNotReadyWhileTheOthersRunOtherGroups() {
        List<NodeId> nodes = cluster.nodes();
        release("A");
        nodes.subList(0, 2).forEach(cluster::start);
        release("solo");
        cluster.start(nodes.get(2));
        cluster.world().runFor(Duration.ofSeconds(3));

        nodes.forEach(node -> assertTrue(cluster.reasonsOf(node).toString().contains("not all of its members run it")));
    }

    @Test
    void aVoterThatHasNotStartedItsGroupsYetDoesNotCountAsHavingRemovedThem() {
        release("A");
        cluster.startAll();
        List<NodeId> nodes = cluster.nodes();
        nodes.subList(1, 3).forEach(cluster.faults::crash);
        release();
        cluster.faults.start(nodes.get(1));
        cluster.world().runFor(Duration.ofSeconds(3));

        String reasons = cluster.reasonsOf(nodes.get(0)).toString();

        assertTrue(reasons.contains("and knows no leader"), reasons);
    }

    @Test
    void aNodeWithANewGroupIsNotReadyWithoutAMajority() {
        release("A");
        cluster.startAll();
        NodeId last = cluster.nodes().get(2);
        release("A", "solo");
        update(2);
        cluster.nodes().subList(0, 2).forEach(cluster.faults::crash);
        cluster.world().runFor(Duration.ofSeconds(3));

        assertFalse(cluster.reasonsOf(last).isEmpty());
    }

    private Retirement retire(String name) {
        return cluster.join(cluster.client().operations().retire(name, TIMEOUT));
    }

    private Retirement plan(String name) {
        return cluster.join(cluster.client().operations().planRetirement(name, TIMEOUT));
    }

    private void assertRefused(String reason) {
        String message =
                assertThrows(CompletionException.class, () -> retire(B)).toString();
        assertTrue(message.contains(reason), message);
    }

    /** Exchanges messages with B, and then deploys a release without it. One message is left waiting for it. */
    private void removeB() {
        cluster.startAll();
        send("A/s", "B/r", "to");
        send("B/r", "solo", "from");
        cluster.awaitDelivery();
        release("A", "solo");
        update(2, 1, 0);
        send("A/s", "B/r", "waiting");
    }

    private static Stream<String> idsWithData(SimulatedDisk disk) {
        return Stream.concat(
                disk.persistenceIds().stream()
                        .filter(id -> !disk.events(id).range(1, Long.MAX_VALUE).isEmpty()),
                disk.snapshots().entrySet().stream()
                        .filter(parts -> !parts.getValue().isEmpty())
                        .map(Map.Entry::getKey));
    }

    private List<String> idsWithData(String part) {
        return cluster.nodes().stream()
                .flatMap(node -> idsWithData(cluster.world().disks().of(node)))
                .filter(id -> id.contains(part))
                .toList();
    }

    @Test
    void aRetiredTypeLeavesNoDataAndDelaysNoErasure() {
        removeB();
        List<String> groups = List.of(B, "entities2-B");
        Retirement expected =
                new Retirement(Map.of("n1", groups, "n2", groups, "n3", groups), Map.of("entities-A", 1, "solo", 0));
        assertEquals(expected, plan(B));
        assertFalse(idsWithData("-B/").isEmpty());

        assertEquals(expected, retire(B));

        assertEquals(List.of(), idsWithData("-B/"));
        assertTrue(retire(B).isEmpty());
        assertEquals(0, cluster.statusOf("entities-A").outboxCount());
        assertEquals(List.of("from"), cluster.linesOf("solo").texts("received", "B/r"));
        EntityErasure erasure = cluster.type("A").erasure();
        cluster.join(erasure.erase(Peer.keyOf("A"), "s", TIMEOUT));
        assertTrue(cluster.join(erasure.awaitCompletion(Peer.keyOf("A"), "s", Duration.ofMinutes(1)))
                .isComplete());
    }

    @Test
    void anErasureWaitsForAFormerMemberThatHasDataButDoesNotRunTheGroup() {
        PeerCluster five = new PeerCluster(World.ofSeed(1), CONFIG, 5);
        NodeId former = five.nodes().get(3);
        NodeId stranger = five.nodes().get(4);
        five.startAll();
        five.<Integer>retry(
                () -> five.ask("A/s", replyTo -> new Peer.Emit(List.of("A/r"), List.of("secret"), replyTo)));
        Operations operations = five.client().operations();
        five.join(operations.changeMembers(
                "entities-A", MembershipChange.NONE.addingLearner(former, PeerCluster.memberAt(former)), TIMEOUT));
        five.world().runFor(Duration.ofSeconds(2));
        five.hosted.remove("A");
        Stream.of(former, stranger).forEach(five.faults::crash);
        Stream.of(former, stranger).forEach(five.faults::start);
        five.join(operations.changeMembers("entities-A", MembershipChange.NONE.removing(former), TIMEOUT));
        EntityErasure erasure = five.type("A").erasure();
        Executable waiting = () -> five.join(erasure.awaitCompletion(Peer.keyOf("A"), "s", Duration.ofSeconds(20)));
        Throwable notErased = assertThrows(CompletionException.class, waiting).getCause();
        assertEquals(
                "A \"s\" was never erased. Call erase first.",
                assertInstanceOf(IllegalStateException.class, notErased).getMessage());
        five.join(erasure.erase(Peer.keyOf("A"), "s", TIMEOUT));

        Throwable incomplete = assertThrows(CompletionException.class, waiting).getCause();
        String message = assertInstanceOf(TimeoutException.class, incomplete).toString();
        assertTrue(message.contains("still waits for") && message.contains("n4:1"), message);
        ErasureStatus status = five.join(erasure.status(Peer.keyOf("A"), "s", TIMEOUT));
        assertEquals(
                List.of("n4:1"),
                status.outstanding().stream()
                        .map(ErasureStatus.Outstanding::node)
                        .distinct()
                        .toList());
        assertTrue(status.toString().contains("start it with a release that has entities-A"), status::toString);

        for (boolean hasType : List.of(true, false)) {
            five.hosted.clear();
            five.hosted.addAll(hasType ? List.of("A") : List.of());
            five.faults.crash(former);
            five.faults.start(former);
            assertEquals(
                    new ErasureStatus(true, List.of()),
                    five.join(erasure.awaitCompletion(Peer.keyOf("A"), "s", Duration.ofMinutes(2))));
        }
    }

    @Test
    void retiringSucceedsAtOnceOnNodesThatHostNoGroup() {
        release("solo");
        cluster.startAll();
        send("solo", "solo", "deleted");
        release();
        cluster.nodes().forEach(cluster.faults::crash);
        cluster.nodes().forEach(cluster.faults::start);
        cluster.world().runFor(Duration.ofSeconds(5));

        assertFalse(retire("solo").isEmpty());

        assertEquals(List.of(), idsWithData("solo"));
    }

    @Test
    void retiringDiscardsMoreMessagesThanFitIntoOneEntry() {
        removeB();
        for (int i = 0; i < 15; i++) {
            cluster.<Integer>join(cluster.ask(
                    "solo",
                    replyTo -> new Peer.Emit(List.of("B/r"), List.copyOf(Collections.nCopies(400, "")), replyTo)));
        }

        assertEquals(Map.of("entities-A", 1, "solo", 6_000), retire(B).messagesByGroup());

        assertEquals(0, cluster.statusOf("solo").outboxCount());
    }

    @Test
    void anErasureThatFailedBeforeTheRetirementCanBeCompleted() {
        removeB();
        EntityErasure erasure = cluster.type("A").erasure();
        assertThrows(CompletionException.class, () -> cluster.join(erasure.erase(Peer.keyOf("A"), "s", TIMEOUT)));

        retire(B);

        cluster.join(erasure.erase(Peer.keyOf("A"), "s", TIMEOUT));
        assertTrue(cluster.join(erasure.awaitCompletion(Peer.keyOf("A"), "s", Duration.ofMinutes(1)))
                .isComplete());
    }

    @Test
    void retiringKeepsAnActorWhoseNameStartsWithTheRetiredOne() {
        release("A", "solo", "solo2");
        cluster.startAll();
        send("A/s", "solo", "deleted");
        send("A/s", "solo2", "kept");
        cluster.awaitDelivery();
        release("A");
        update(2, 1, 0);
        send("A/s", "solo2", "waiting");

        retire("solo");

        release("A", "solo2");
        update(2, 1, 0);
        cluster.awaitDelivery();
        assertEquals(List.of("kept", "waiting"), cluster.linesOf("solo2").texts("received", "A/s"));
    }

    @Test
    void aLaterActorOfTheSameNameStartsEmptyAndMissesNoMessage() {
        cluster.startAll();
        send("A/s", "solo", "old");
        send("solo", "A/r", "old");
        cluster.awaitDelivery();
        release("A", "B");
        update(2, 1, 0);
        retire("solo");

        release("A", "B", "solo");
        update(2, 1, 0);
        cluster.restartClient();
        send("A/s", "solo", "new");
        send("solo", "A/r", "new");
        cluster.awaitDelivery();

        assertEquals(List.of("new"), cluster.linesOf("solo").texts("received", "A/s"));
        assertEquals(List.of("old", "new"), cluster.linesOf("A/r").texts("received", "solo"));
        cluster.groups()
                .forEach(group -> assertEquals(0, cluster.statusOf(group).gapCount()));
    }

    @Test
    void retiringIsRefusedWhileANodeMayUseTheType() {
        cluster.startAll();
        send("B/s", "A/r", "kept");
        assertThrows(IllegalArgumentException.class, () -> retire("entities2-B"));
        release("A", "solo");
        update(2, 1);
        assertRefused("n1:1 still hosts entities-B");

        Raft first = cluster.processOf(cluster.nodes().getFirst()).orElseThrow().raft();
        List.of(B, "entities2-B").forEach(group -> cluster.join(first.stop(group)));
        cluster.world().runFor(Duration.ofSeconds(2));
        assertRefused("Node n1: it has hosted entities-B since its process started");

        cluster.faults.crash(cluster.nodes().getFirst());
        assertRefused("n1:1 does not respond");

        release("A", "B", "solo");
        cluster.restartAll();
        assertEquals(List.of("kept"), cluster.linesOf("B/s").texts("sent", "A/r"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void aTypeDoesNotStartAfterAnInterruptedRetirement(int deletedCount) {
        removeB();
        long before = logsWithEntries();
        var _ = cluster.client().operations().retire(B, TIMEOUT);
        assertTrue(cluster.world().runUntil(() -> logsWithEntries() <= before - deletedCount, PeerCluster.LIMIT));
        release("A", "B", "solo");
        cluster.restartAll();
        cluster.restartClient();
        cluster.world().runFor(Duration.ofSeconds(5));

        for (NodeId node : cluster.nodes()) {
            String reasons = cluster.reasonsOf(node).toString();
            assertTrue(reasons.contains("repeat \"retire\" until it succeeds"), reasons);
        }
        assertThrows(CompletionException.class, () -> cluster.join(cluster.<Peer.Lines>ask("B/r", Peer.Get::new)));

        release("A", "solo");
        cluster.restartAll();
        cluster.nodes().forEach(cluster::awaitReady);
        retire(B);
        release("A", "B", "solo");
        update(2, 1, 0);
        cluster.restartClient();
        send("A/s", "B/r", "new");
        cluster.awaitDelivery();
        assertEquals(List.of("new"), cluster.linesOf("B/r").texts("received", "A/s"));
    }

    /** Counts the logs of B that have more events than the marker of a retirement. */
    private long logsWithEntries() {
        return cluster.nodes().stream()
                .flatMap(node -> Stream.of(B, "entities2-B")
                        .map(group -> cluster.world().disks().of(node).events("uitto/" + group + "/" + node)))
                .filter(events -> events.range(1, Long.MAX_VALUE).size() > 1)
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6, 9, 11})
    void anInterruptedRetirementIsCompletedByTheNext(int deletedCount) {
        removeB();
        int before = idsWithData("-B/").size();
        var _ = cluster.client().operations().retire(B, TIMEOUT);
        assertTrue(cluster.world()
                .runUntil(() -> idsWithData("-B/").size() <= Math.max(0, before - deletedCount), PeerCluster.LIMIT));
        cluster.restartAll();
        cluster.restartClient();
        cluster.nodes().forEach(cluster::awaitReady);

        retire(B);

        assertEquals(List.of(), idsWithData("-B/"));
        assertTrue(plan(B).isEmpty());
    }
}
