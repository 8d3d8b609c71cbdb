package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.messaging.PeerCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityErasure;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.MessageStatus.Kind;
import org.uitto.replicated.MessageStatus.Problem;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** The failures and limits of durable messages, on a simulated cluster. */
@Tag("thorough")
class DurableMessagesTest {
    private static final SimulationConfig CONFIG = PeerCluster.config("""
        uitto.messages { max-attempts = 3, max-outbox-messages = 5, max-inbox-bytes = 2000 }
        uitto.erasure.delay = 300 ms
        """);
    private static final String A = "entities-A";

    final PeerCluster cluster = new PeerCluster(World.ofSeed(1), CONFIG, 3);

    private void send(String from, String to, String... texts) {
        cluster.<Integer>join(
                cluster.ask(from, replyTo -> new Peer.Emit(List.of(to.split(",")), List.of(texts), replyTo)));
    }

    private void control(String address, String action) {
        cluster.<Integer>retry(() -> cluster.ask(address, replyTo -> new Peer.Control(action, replyTo)));
    }

    private void runFor(int seconds) {
        cluster.world().runFor(Duration.ofSeconds(seconds));
    }

    private void assertReceived(String from, String to, String... texts) {
        runFor(2);
        assertEquals(List.of(texts), cluster.linesOf(to).texts("received", from));
    }

    private Problem assertProblem(String group, Kind kind, String error) {
        List<Problem> problems = cluster.statusOf(group).problems();
        return problems.stream()
                .filter(problem -> problem.kind() == kind && problem.error().contains(error))
                .findFirst()
                .orElseThrow(() -> new AssertionError(problems));
    }

    @Test
    void parksAFailingMessageAndHoldsBackOnlyItsSuccessors() {
        cluster.startAll();
        List<Long> attempts = new ArrayList<>();
        cluster.fails = note ->
                note.text().equals("bad") && attempts.add(cluster.world().nowNanos() / 1_000_000);
        send("B/s", "A/r", "one", "bad", "two");
        send("B/s", "A/other", "three");
        send("solo", "A/r", "four");

        assertReceived("B/s", "A/other", "three");
        assertReceived("solo", "A/r", "four");
        cluster.restartAll();
        assertReceived("B/s", "A/r", "one");
        assertEquals(3, attempts.size());
        assertTrue(
                attempts.get(1) - attempts.get(0) >= 100 && attempts.get(2) - attempts.get(1) >= 200,
                attempts::toString);
        Problem parked = assertProblem(A, Kind.PARKED, "Out of order");
        assertEquals(
                List.of("entities-B/s", "entities-A/r", Peer.Note.class.getName()),
                List.of(parked.sender(), parked.receiver(), parked.messageClass()));
        assertTrue(
                cluster.join(cluster.messages().status(A, TIMEOUT)).oldestAge().toSeconds() >= 6);

        cluster.fails = _ -> false;
        assertEquals(1, cluster.join(cluster.messages().retry(A, parked.id(), TIMEOUT)));
        assertReceived("B/s", "A/r", "one", "bad", "two");
        assertEquals(0, cluster.join(cluster.messages().retry(A, parked.id(), TIMEOUT)));
    }

    @Test
    void aParkedMessageMovesWithASplitAndCanBeDiscarded() {
        cluster.startAll();
        send("solo", "A/r", "unhandled", "next");
        assertReceived("solo", "A/r");

        String child =
                cluster.join(cluster.type("A").split(1, PeerCluster.LIMIT)).name();

        assertEquals(0, cluster.statusOf(A).parkedCount());
        assertEquals(1, cluster.retry(() -> cluster.messages().discardParked(child, TIMEOUT)));
        assertReceived("solo", "A/r", "next");
    }

    @Test
    void waitsForATypeThatIsNotStartedAndRejectsCommandsWhenFull() {
        cluster.hosted.remove("B");
        cluster.startAll();
        send("A/s", "B/r", "1", "2", "3");
        send("A/s", "solo", "other");
        assertReceived("A/s", "solo", "other");
        send("A/s", "B/r", "4", "5");

        assertInstanceOf(
                ReplicationException.OutboxFull.class,
                assertThrows(CompletionException.class, () -> send("A/s", "B/r", "6"))
                        .getCause());
        runFor(3);
        assertEquals(
                1,
                cluster.join(cluster.messages()
                        .discard(A, assertProblem(A, Kind.UNDELIVERED, "").id(), TIMEOUT)));
        cluster.join(cluster.type("A").split(1, PeerCluster.LIMIT));
        send("A/s", "B/r", "7");
        cluster.hosted.add("B");
        cluster.restartAll();
        cluster.awaitDelivery();
        assertReceived("A/s", "B/r", "2", "3", "4", "5", "7");
    }

    @Test
    void aFullInboxLeavesMessagesInTheOutbox() {
        cluster.startAll();
        String large = "x".repeat(200_000);
        send("solo", "A/r", "unhandled", large, "last");
        runFor(3);
        assertProblem("solo", Kind.UNDELIVERED, "max-inbox-bytes");

        cluster.join(cluster.messages().discardParked(A, TIMEOUT));
        cluster.awaitDelivery();
        assertReceived("solo", "A/r", large, "last");
    }

    @Test
    void handlersWithoutEventsSendAndReceive() {
        cluster.startAll();
        send("A/s", "solo,B/x,A/s,A/s", "quiet");
        cluster.restartAll();
        cluster.awaitDelivery();
        assertReceived("A/s", "A/s", "quiet");
    }

    @Test
    void aStashedMessageSurvivesARestart() {
        cluster.startAll();
        control("B/r", "close");
        send("solo", "B/r,A/next", "1", "2");
        assertReceived("solo", "B/r");
        cluster.restartAll();
        control("B/r", "open");
        assertReceived("B/r", "A/next", "1", "2");
        cluster.awaitDelivery();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "open", "delete", "operator"})
    void aMessageThatTheStashDropsIsRetried(String action) {
        cluster.startAll();
        control("A/r", "close");
        send("solo", "A/r", "1", "2");
        runFor(1);
        AtomicInteger attempts = new AtomicInteger();
        cluster.fails = _ -> attempts.incrementAndGet() == 1;

        if (action.equals("delete")) {
            cluster.type("A")
                    .ref()
                    .tell(new EntityCommand.Delete<>(
                            "r", cluster.system().system().ignoreRef()));
        } else if (action.equals("operator")) {
            repair(Optional.empty());
        } else {
            control("A/r", action);
        }
        runFor(1);
        control("A/r", "open");

        assertReceived("solo", "A/r", "1", "2");
        cluster.awaitDelivery();
    }

    /** Repairs the entity "A/r", or deletes it if there is no JSON. */
    private void repair(Optional<String> json) {
        var repairs = cluster.type("A").repairs();
        cluster.join(repairs.repair("r", json, Optional.empty())
                .thenCompose(preview -> repairs.repair("r", json, Optional.of(preview.code()))));
    }

    @Test
    void anEntityThatAnOperatorHasDeletedWithItsStashCanBeDeletedAgain() {
        cluster.startAll();
        control("A/r", "close");
        send("solo", "A/r", "1", "2");
        send("B/s", "A/r", "3");
        runFor(1);

        repair(Optional.empty());
        assertReceived("solo", "A/r", "1", "2");
        assertReceived("B/s", "A/r", "3");
        cluster.type("A")
                .ref()
                .tell(new EntityCommand.Delete<>("r", cluster.system().system().ignoreRef()));

        assertReceived("solo", "A/r");
        cluster.awaitDelivery();
    }

    @Test
    void aRepairedStateGetsTheStashedMessages() {
        cluster.startAll();
        control("A/r", "close");
        send("solo", "A/r", "1", "2");
        runFor(1);

        repair(Optional.of("{\"all\":[],\"isClosed\":false}"));

        assertReceived("solo", "A/r", "1", "2");
        cluster.awaitDelivery();
    }

    @Test
    void aMessageThatTheStashAlwaysDropsIsParked() {
        cluster.startAll();
        control("A/r", "close");
        send("solo", "A/r", "1", "2");

        for (int attempt = 0; attempt < 3; attempt++) {
            runFor(1);
            control("A/r", "stop");
        }

        assertReceived("solo", "A/r");
        assertProblem(A, Kind.PARKED, "stashed it");
        control("A/r", "open");
        assertEquals(1, cluster.join(cluster.messages().retryParked(A, TIMEOUT)));
        assertReceived("solo", "A/r", "1", "2");
    }

    @Test
    void aReceiverWithALongBacklogDelaysNoOtherOne() {
        cluster.startAll();
        String large = "x".repeat(600);
        for (String text : List.of("unhandled", large)) {
            send("solo", "A/r", text);
            runFor(1);
        }

        assertInstanceOf(
                ReplicationException.OutboxFull.class,
                assertThrows(CompletionException.class, () -> send("solo", "A/r", large))
                        .getCause());
        send("solo", "A/other", "1");
        assertReceived("solo", "A/other", "1");

        cluster.join(cluster.messages().discardParked(A, TIMEOUT));
        runFor(2);
        send("solo", "A/r", "last");
        assertReceived("solo", "A/r", large, "last");
    }

    @Test
    void erasureRemovesStashedMessages() {
        cluster.startAll();
        control("B/r", "close");
        send("solo", "B/r", "1");
        runFor(1);
        send("A/x", "B/r", "quiet secret.");
        runFor(1);
        assertTrue(hasSecret());

        erase("A/x");

        assertFalse(hasSecret());
        send("solo", "B/r", "2");
        runFor(1);
        control("B/r", "open");
        assertReceived("solo", "B/r", "1", "2");
        assertReceived("A/x", "B/r");
    }

    @ParameterizedTest
    @CsvSource({"A/r, false", "B/r, true"})
    void aMessageThatFailsAfterTheStashIsNotOvertaken(String to, boolean restarts) {
        cluster.startAll();
        control(to, "close");
        send("solo", to, "1", "2", "3");
        send("A/s", to, "other");
        runFor(1);
        cluster.fails = note -> note.text().equals("2");
        control(to, "open");
        send("solo", to, "4");
        assertReceived("solo", to, "1");
        assertReceived("A/s", to, "other");
        if (restarts) {
            cluster.restartAll();
        }
        cluster.fails = _ -> false;
        cluster.groups().forEach(group -> cluster.retry(() -> cluster.messages().retryParked(group, TIMEOUT)));
        assertReceived("solo", to, "1", "2", "3", "4");
        cluster.awaitDelivery();
    }

    @Test
    void messagesBehindAParkedOneLeaveSpaceForOtherGroups() {
        cluster.startAll();
        send("solo", "A/r", "unhandled");
        runFor(1);
        send("solo", "A/r", "x".repeat(1_400), "y".repeat(100_000));
        runFor(1);
        send("B/s", "A/other", "1");
        assertReceived("B/s", "A/other", "1");
    }

    @Test
    void aReadCannotSend() {
        cluster.startAll();
        var read = cluster.type("A")
                .<Integer>read(
                        "s",
                        Consistency.linearizable(),
                        replyTo -> new Peer.Emit(List.of("solo"), List.of("quiet"), replyTo),
                        TIMEOUT);
        assertInstanceOf(
                ReplicationException.Rejected.class,
                assertThrows(CompletionException.class, () -> cluster.join(read))
                        .getCause());
    }

    @ParameterizedTest
    @CsvSource({"solo, A/x, entities-A, the sender has lost", "A/x, solo, solo, the receiver has lost"})
    void reportsAGapAfterARecoveryAndDeliversNewMessages(String from, String to, String group, String report) {
        cluster.startAll();
        List<NodeId> nodes = cluster.nodes();
        send(from, to, "kept");
        cluster.awaitDelivery();
        cluster.faults.crash(nodes.getFirst());
        cluster.awaitDelivery();
        send(from, to, "lost", "lost too");
        cluster.awaitDelivery();

        nodes.subList(1, 3)
                .forEach(node -> cluster.join(
                        cluster.processOf(node).orElseThrow().raft().stop("solo")));
        cluster.faults.start(nodes.getFirst());
        runFor(2);
        var recovery = cluster.client().operations().recovery();
        cluster.join(recovery.carryOut(
                cluster.join(recovery.plan("solo", nodes.subList(1, 3), TIMEOUT)), PeerCluster.LIMIT));
        cluster.awaitDelivery();
        runFor(10);
        assertProblem(group, Kind.GAP, report);
        send(from, to, "new");
        cluster.awaitDelivery();

        assertEquals(
                to.equals("solo") ? List.of("kept", "new") : List.of("kept", "lost", "lost too", "new"),
                cluster.linesOf(to).texts("received", from));
        Problem gap = assertProblem(group, Kind.GAP, report);
        assertTrue(gap.error().startsWith("Up to 2 messages"), gap::error);
        assertEquals(1, cluster.join(cluster.messages().discard(group, gap.id(), TIMEOUT)));
        send(from, to, "newer");
        cluster.awaitDelivery();
        assertEquals(0, cluster.statusOf(group).gapCount());
    }

    @Test
    void erasureRemovesUndeliveredAndParkedMessagesFromTheDisks() {
        cluster.settings().keepsEvents(true);
        cluster.startAll();
        cluster.fails = _ -> true;
        send("A/x", "absent", "quiet secret.");
        for (String peer : List.of("A/other", "B/y", "solo")) {
            send(peer, "A/x", "quiet secret.");
            send("A/x", peer, "quiet secret.", "quiet secret.");
            runFor(1);
        }
        runFor(2);
        assertTrue(hasSecret());

        erase("A/x");

        assertFalse(hasSecret());
        cluster.awaitDelivery();
    }

    @Test
    void erasureLetsTheLastMessagesLeave() {
        cluster.startAll();
        cluster.client()
                .ref(Object.class, A)
                .tell(new MessageCommand.Pause(
                        1, 1_000, cluster.system().system().ignoreRef()));
        send("A/x", "solo", "farewell");
        erase("A/x");
        assertReceived("A/x", "solo", "farewell");
    }

    @Test
    void anErasureThatMissesAPeerIsNotComplete() {
        cluster.startAll();
        send("A/x", "B/y", "1");
        cluster.awaitDelivery();
        cluster.hosted.remove("B");
        cluster.restartAll();
        cluster.awaitDelivery();
        EntityErasure erasure = cluster.type("A").erasure();

        assertThrows(CompletionException.class, () -> cluster.join(erasure.erase(Peer.keyOf("A"), "x", TIMEOUT)));

        runFor(5);
        ErasureStatus status = cluster.join(erasure.status(Peer.keyOf("A"), "x", TIMEOUT));
        assertTrue(status.outstanding().toString().contains("erase it again"), status::toString);
        assertFalse(cluster.join(erasure.status(Peer.keyOf("A"), TIMEOUT)).isComplete());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureThatWaitsForAPeerFollowsItsEntityThroughASplitOrAMove(boolean isMove) {
        cluster.settings().proxyTimeouts(Duration.ofMillis(300), PeerCluster.LIMIT);
        cluster.startAll();
        cluster.fails = _ -> true;
        send("A/x", "B/y", "quiet secret.");
        runFor(2);
        assertTrue(hasSecret());
        cluster.hosted.remove("B");
        cluster.restartAll();
        EntityErasure erasure = cluster.type("A").erasure();
        var erased = erasure.erase(Peer.keyOf("A"), "x", PeerCluster.LIMIT).toCompletableFuture();
        runFor(5);

        if (isMove) {
            cluster.join(cluster.type("A").move(Optional.of("main"), PeerCluster.LIMIT));
        } else {
            cluster.join(cluster.type("A").split(1, PeerCluster.LIMIT));
        }
        assertFalse(erased.isDone(), erased::toString);
        cluster.hosted.add("B");
        cluster.restartAll();
        cluster.join(erased);

        ErasureStatus status = cluster.join(erasure.awaitCompletion(Peer.keyOf("A"), "x", Duration.ofMinutes(1)));
        assertTrue(status.isComplete(), status::toString);
        assertFalse(hasSecret());
    }

    @Test
    void erasureRemovesStashedMessagesThatWereRestoredFromASnapshot() {
        cluster.startAll();
        control("B/r", "close");
        send("A/x", "B/r", "quiet secret.");
        runFor(1);
        for (int i = 0; i < 6; i++) {
            erase("B/" + i); // Each replica takes a snapshot, so its restart replays no event of the receiver.
        }
        cluster.restartAll();
        assertTrue(hasSecret());

        erase("A/x");

        assertFalse(hasSecret());
    }

    @Test
    void aPurgeOnAStalledDiskDoesNotPostponeTheNext() {
        cluster.startAll();
        send("A/x", "solo", "1");
        send("A/y", "solo", "2");
        cluster.awaitDelivery();
        EntityErasure erasure = cluster.type("A").erasure();
        cluster.join(erasure.erase(Peer.keyOf("A"), "x", TIMEOUT));
        cluster.world().runFor(Duration.ofMillis(150));
        cluster.nodes().forEach(cluster.faults::stallDisk);
        runFor(4);
        cluster.nodes().forEach(cluster.faults::releaseDisk);
        runFor(5);

        cluster.join(erasure.erase(Peer.keyOf("A"), "y", TIMEOUT));

        assertTrue(cluster.join(erasure.awaitCompletion(Peer.keyOf("A"), "y", TIMEOUT))
                .isComplete());
    }

    /** Between groups with one voter, an empty batch takes no time, so a relay that repeats it at once never ends. */
    @Test
    void aRelayWaitsUntilItsFirstReceiverIsCommitted() {
        PeerCluster single = new PeerCluster(World.ofSeed(1), CONFIG, 1);
        single.startAll();
        single.world().limitSteps(single.world().steps() + 100_000);

        single.<Integer>join(single.ask("A/s", replyTo -> new Peer.Emit(List.of("solo"), List.of("1"), replyTo)));

        single.awaitDelivery();
        assertEquals(List.of("1"), single.linesOf("solo").texts("received", "A/s"));
    }

    private void erase(String address) {
        EntityErasure erasure = cluster.type(address).erasure();
        cluster.retry(() -> erasure.erase(Peer.keyOf(address), address.substring(2), TIMEOUT));
        assertTrue(
                cluster.join(erasure.awaitCompletion(Peer.keyOf(address), address.substring(2), Duration.ofMinutes(1)))
                        .isComplete());
    }

    private boolean hasSecret() {
        return cluster.nodes().stream()
                .anyMatch(node -> cluster.world()
                        .disks()
                        .of(node)
                        .contents(cluster.system().system())
                        .contains("secret"));
    }
}
