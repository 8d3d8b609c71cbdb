package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.messaging.PeerCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.EntityCommand;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.testkit.internal.world.World;

/** No limit drops, repeats or reorders a durable message that was accepted. A log entry may have 64 KiB here. */
@Tag("thorough")
class MessageLimitsTest {
    private static final String A = "entities-A";
    private static final String SMALL_OUTBOX = "uitto.messages { max-outbox-messages = 4, max-inbox-bytes = 2000 }";

    @SuppressWarnings("NullAway.Init") // Set by create.
    private PeerCluster cluster;

    private void create(String settings) {
        cluster = new PeerCluster(World.ofSeed(1), PeerCluster.config("""
            uitto { pieces.max-bytes = 64 KiB, replica.max-event-bytes = 64 KiB }
            uitto.messages { max-attempts = 5, max-backoff = 1 s }
            """ + settings), 3);
    }

    private void start(String settings) {
        create(settings);
        cluster.startAll();
    }

    private static List<String> texts(int count, int length) {
        return IntStream.range(0, count).mapToObj(i -> i + "x".repeat(length)).toList();
    }

    /** Returns false if the outbox refuses them. */
    private boolean send(String from, String path, List<String> texts) {
        try {
            cluster.<Integer>join(
                    cluster.ask(from, replyTo -> new Peer.Emit(List.of(path.split(",")), texts, replyTo)));
            return true;
        } catch (CompletionException e) {
            assertInstanceOf(ReplicationException.OutboxFull.class, e.getCause());
            return false;
        }
    }

    private void stash(String to, List<String> texts) {
        control(to, "close");
        texts.forEach(text -> assertTrue(send("solo", to, List.of(text))));
        runFor(1);
    }

    private void control(String address, String action) {
        cluster.<Integer>retry(() -> cluster.ask(address, replyTo -> new Peer.Control(action, replyTo)));
    }

    private void runFor(int seconds) {
        cluster.world().runFor(Duration.ofSeconds(seconds));
    }

    private void assertReceived(String from, String to, List<String> texts) {
        runFor(2);
        cluster.awaitDelivery();
        assertEquals(texts, cluster.linesOf(to).texts("received", from));
    }

    private void dropStash(String action) {
        if (action.equals("delete")) {
            cluster.type("A")
                    .ref()
                    .tell(new EntityCommand.Delete<>(
                            "r", cluster.system().system().ignoreRef()));
        } else {
            control("A/r", action);
        }
    }

    @ParameterizedTest
    @CsvSource({"open", "stop", "delete"})
    void aStashThatIsLargerThanAnEntryReturnsToTheInboxInOrder(String action) {
        start("");
        List<String> texts = texts(5, 0);
        stash("A/r", texts.stream().map(text -> text + " ".repeat(20_000)).toList());
        AtomicInteger attempts = new AtomicInteger();
        cluster.fails = _ -> attempts.incrementAndGet() == 1;

        dropStash(action);
        runFor(1);
        assertEquals(action.equals("stop"), cluster.linesOf("A/r").isClosed());
        control("A/r", "open");

        assertReceived("solo", "A/r", texts);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 8})
    void aCrashWhileAStashReturnsKeepsTheOrder(int millis) {
        start("");
        List<String> texts = texts(12, 10);
        stash("A/r", texts);
        cluster.fails = _ -> true;
        control("A/r", "open");

        cluster.world().runFor(Duration.ofMillis(millis));
        cluster.restartAll();
        cluster.fails = _ -> false;

        assertReceived("solo", "A/r", texts);
    }

    @Test
    void theLargestMessageCanBeStashed() {
        start("");
        String to = "A/" + "r".repeat(200);
        control(to, "close");
        int length = 32_600;
        for (boolean isSent = false; !isSent; length -= isSent ? 0 : 8) {
            List<String> texts = texts(1, length);
            isSent = cluster.join(cluster.<Integer>ask("solo", replyTo -> new Peer.Emit(List.of(to), texts, replyTo))
                    .handle((_, failure) -> failure == null));
        }
        cluster.awaitDelivery();

        control(to, "open");

        assertReceived("solo", to, texts(1, length));
    }

    @Test
    void aFullStashMakesMessagesWaitAndParksNone() {
        start("pekko.persistence.typed.stash-capacity = 3");
        List<String> texts = texts(8, 1);
        stash("A/r", texts);
        send("B/s", "A/r", List.of("other"));
        runFor(20);
        assertEquals(0, cluster.statusOf(A).parkedCount());
        AtomicInteger attempts = new AtomicInteger();
        cluster.fails = note -> note.text().equals("other") && attempts.incrementAndGet() == 1;

        control("A/r", "open");

        assertReceived("solo", "A/r", texts);
        assertReceived("B/s", "A/r", List.of("other"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"A/x,A/x", "A/x,A/y", "A/x,B/y", "A/x,B/y,solo"})
    void receiversThatSendToEachOtherContinueAfterAFailure(String members) {
        start("uitto.messages { max-inbox-bytes = 8000, max-attempts = 100 }");
        List<String> ring = List.of(members.split(","));
        cluster.fails = _ -> true;
        int sentCount = 0;
        for (int i = 0; i < 12; i++) {
            String from = ring.get(i % ring.size());
            String path = ring.get((i + 1) % ring.size()) + "," + ring.get((i + 2) % ring.size());
            sentCount += send(from, path, texts(1, 600)) ? 1 : 0;
            runFor(1);
        }
        assertTrue(sentCount < 12, "The receivers were blocked");

        cluster.fails = _ -> false;
        cluster.awaitDelivery();

        assertEquals(2 * sentCount, receivedCount(ring));
    }

    private void report(MemoryReport report) {
        cluster.groups()
                .forEach(group -> cluster.nodes().forEach(node -> cluster.tell(node, new GroupId(group), report)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"A/x,A/x", "A/x,B/y,solo"})
    void receiversThatSendToEachOtherFinishAtTheMemoryLimit(String members) {
        start("uitto.messages.max-attempts = 100");
        List<String> ring = List.of(members.split(","));
        cluster.fails = _ -> true;
        send(
                "A/s",
                IntStream.range(0, 5).mapToObj(i -> ring.get(i % ring.size())).collect(Collectors.joining(",")),
                List.of("twice"));
        report(new MemoryReport("other", Optional.of("1 MiB"), false, false));

        cluster.fails = _ -> false;
        runFor(10);

        assertEquals(31, receivedCount(ring));
    }

    @Test
    void aCycleWaitsWithoutAReserveAndThenFinishesByItself() {
        start("");
        List<String> ring = List.of("A/x", "B/y");
        ring.forEach(address -> control(address, "open")); // A new leader would forget the report.
        cluster.fails = _ -> true;
        send("A/s", "A/x,B/y,A/x,B/y,A/x", List.of("twice"));
        cluster.world().runFor(Duration.ofMillis(300)); // The first message reaches its inbox.
        report(new MemoryReport("other", Optional.of("1 MiB"), true, false));
        cluster.fails = _ -> false;
        runFor(5); // Longer than all attempts take.
        assertEquals(1, receivedCount(ring));

        report(new MemoryReport("other", Optional.of("1 MiB"), false, false));
        runFor(10);

        assertEquals(31, receivedCount(ring));
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0", "false, true, 0"})
    void aGroupAtTheMemoryLimitAcceptsMessagesOnlyIntoItsReserve(boolean isCritical, boolean isDisk, int countAtLimit) {
        start("");
        Consumer<MemoryReport> toReceiver =
                report -> cluster.nodes().forEach(node -> cluster.tell(node, new GroupId(A), report));
        toReceiver.accept(new MemoryReport("other", Optional.of("1 MiB"), isCritical, isDisk));

        assertTrue(send("solo", "A/r", List.of("accepted")));
        runFor(2);
        assertEquals(countAtLimit, receivedCount(List.of("A/r")));
        assertFalse(send("solo", "A/r", List.of("refused")));

        toReceiver.accept(new MemoryReport("other", Optional.empty(), false, false));
        assertReceived("solo", "A/r", List.of("accepted"));
        assertTrue(send("solo", "A/r", List.of("again")));
    }

    private int receivedCount(List<String> addresses) {
        return (int) addresses.stream()
                .distinct()
                .flatMap(address -> cluster.linesOf(address).all().stream())
                .filter(line -> line.kind().equals("received"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"A/x,A/x", "A/x,B/y", "A/x,B/y,solo"})
    void receiversThatSendMoreThanTheyReceiveFillNoBuffersPermanently(String members) {
        start(SMALL_OUTBOX);
        List<String> ring = List.of(members.split(","));
        List<String> path =
                IntStream.range(0, 7).mapToObj(i -> ring.get(i % ring.size())).toList();

        send("A/s", String.join(",", path), List.of("twice"));
        cluster.awaitDelivery();

        assertEquals(127, receivedCount(ring));
    }

    @Test
    void aStashedMessageSendsEvenIfTheOutboxIsFull() {
        create(SMALL_OUTBOX);
        cluster.hosted.remove("B");
        cluster.startAll();
        control("A/r", "close");
        List<String> texts = texts(20, 1);
        send("solo", "A/r,B/last", texts);
        cluster.awaitDelivery();

        control("A/r", "open");
        runFor(1);

        assertEquals(20, cluster.statusOf(A).outboxCount());
        cluster.hosted.add("B");
        cluster.restartAll();
        assertReceived("A/r", "B/last", texts);
    }

    @Test
    void anOverflowingOutboxRejectsTheCommandsThatFeedIt() {
        create(SMALL_OUTBOX);
        cluster.hosted.remove("B");
        cluster.startAll();
        List<String> accepted = new ArrayList<>();
        for (String text : texts(20, 1)) {
            if (send("solo", "A/r,B/last", List.of(text))) {
                accepted.add(text);
            }
            runFor(1);
        }

        assertTrue(accepted.size() < 8, accepted::toString);
        cluster.hosted.add("B");
        cluster.restartAll();
        assertReceived("A/r", "B/last", accepted);
        assertTrue(send("solo", "A/r", List.of("again")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureDiscardsMoreMessagesThanAnEntryCanName(boolean isOfSender) {
        start("");
        String to = "A/" + "r".repeat(200);
        String erased = isOfSender ? "B/s" : to;
        control(to, "close");
        for (int i = 0; i < 8; i++) {
            send("B/s", to, texts(40, 0).stream().map(text -> "quiet" + text).toList());
        }
        cluster.awaitDelivery();

        cluster.join(cluster.type(erased).erasure().erase(Peer.keyOf(erased), erased.substring(2), TIMEOUT));

        control(to, "open");
        assertReceived("B/s", to, List.of());
    }
}
