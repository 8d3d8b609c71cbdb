package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.Counter.Incremented;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.replicated.SnapshotOutcome;

/** Tests event streams over Artery, with logs on disk that are compacted as aggressively as possible. */
@Timeout(180)
class EventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final String NAME = "count";

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("""
                    uitto.log.snapshot-store = "uitto.snapshot-store"
                    uitto.snapshot.retained-log-bytes = 1 B
                    uitto.proxy.give-up-after = 60 s
                    """), NODES.toArray(String[]::new));

    @AfterEach
    void end() {
        cluster.close();
    }

    private void start(String node, String keep) {
        start(node, keep, "1 B");
    }

    private void start(String node, String keep, String retained) {
        ActorSystem<Void> system = cluster.startNode(node, """
                uitto.events.keep = %s
                uitto.snapshot.retained-log-bytes = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(
                        keep, retained, folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots")));
        Raft.get(system).start(ReplicatedActor.of(NAME, Counter::new));
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    /** Sends increments by each amount from {@code first} to {@code last}, and waits for the replies. */
    private void add(String node, long first, long last) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        ActorRef<Counter.Command> counter = Raft.get(system).ref(Counter.Command.class, NAME);
        List<CompletionStage<Long>> replies = new ArrayList<>();
        for (long value = first; value <= last; value++) {
            long by = value;
            replies.add(AskPattern.<Counter.Command, Long>ask(
                    counter, replyTo -> new Counter.Increment(by, replyTo), TIMEOUT, system.scheduler()));
        }
        for (CompletionStage<Long> reply : replies) {
            joined(reply);
        }
    }

    private long appliedBy(String node) throws Exception {
        return joined(Raft.get(cluster.system(node)).operations().status(NAME, cluster.contact(node), TIMEOUT))
                .appliedIndex();
    }

    /**
     * Waits for {@code node} to catch up first, because a follower applies the last events after the caller has its
     * reply.
     */
    private void compact(String node) throws Exception {
        long written = 0;
        for (String each : NODES) {
            written = Math.max(written, appliedBy(each));
        }
        long highest = written;
        await().until(() -> appliedBy(node) >= highest);
        SnapshotOutcome outcome =
                joined(Raft.get(cluster.system(node)).operations().takeSnapshot(NAME, cluster.contact(node), TIMEOUT));
        assertEquals(SnapshotOutcome.Result.TAKEN, outcome.result(), outcome::toString);
    }

    private List<EventEnvelope<Incremented>> current(String node, EventOffset after) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        return joined(
                Events.of(system).currentEvents(Incremented.class, NAME, after).runWith(Sink.seq(), system));
    }

    private static List<Long> values(List<EventEnvelope<Incremented>> envelopes) {
        return envelopes.stream().map(envelope -> envelope.event().by()).toList();
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    @Tag("thorough")
    void retainedEventsSurviveCompactionAndRestarts() throws Exception {
        NODES.forEach(node -> start(node, "all"));
        SinkQueueWithCancel<EventEnvelope<Incremented>> live = Events.of(cluster.system("b"))
                .events(Incremented.class, NAME, EventOffset.NONE)
                .runWith(Sink.queue(), cluster.system("b"));
        add("a", 1, 300);
        for (String node : NODES) {
            compact(node);
        }
        add("c", 301, 500);
        List<EventEnvelope<Incremented>> seen = new ArrayList<>();
        while (seen.size() < 500) {
            seen.add(joined(live.pull()).orElseThrow());
        }
        assertEquals(upTo(500), values(seen).stream().sorted().toList());
        ActorSystem<Void> client = cluster.startClient("client");
        assertEquals(
                500,
                client.name().isEmpty()
                        ? 0
                        : current("client", EventOffset.NONE).size());

        NODES.forEach(cluster::stop);
        NODES.forEach(node -> start(node, "all"));
        add("a", 501, 510);

        List<EventEnvelope<Incremented>> again = current("a", EventOffset.NONE);
        assertEquals(seen, again.subList(0, 500));
        assertEquals(upTo(510), values(again).stream().sorted().toList());
        EventOffset some = again.get(123).offset();
        assertEquals(again.subList(124, 510), current("c", EventOffset.parse(some.toString())));
        assertEquals(List.of(), current("b", again.get(509).offset()));
    }

    @Test
    void aStreamStartsAtTheEndAlthoughTheEarlierEventsAreGone() throws Exception {
        NODES.forEach(node -> start(node, "log"));
        add("a", 1, 5);
        for (String node : NODES) {
            compact(node);
        }
        ActorSystem<Void> system = cluster.system("b");

        EventOffset end = joined(Events.of(system).endOffset(NAME).runWith(Sink.head(), system));
        add("a", 6, 6);

        List<EventEnvelope<Incremented>> later = current("c", EventOffset.parse(end.toString()));
        assertEquals(List.of(6L), values(later));
        assertEquals(later.getFirst().offset().history(), end.history());
    }

    @Test
    void reportsTheOldestAvailableOffsetAfterCompaction() throws Exception {
        NODES.forEach(node -> start(node, "log"));
        add("a", 1, 25);
        add("a", 26, 50); // The log keeps its last batch.
        assertEquals(
                upTo(50),
                values(current("b", EventOffset.NONE)).stream().sorted().toList());
        long reached = 0;
        for (String node : NODES) {
            compact(node);
            reached = Math.max(reached, appliedBy(node)); // After the last event, if a leader was elected since.
        }
        EventOffset last = new EventOffset(reached, 0);
        add("a", 51, 60);

        ExecutionException failure = assertThrows(ExecutionException.class, () -> current("b", EventOffset.NONE));

        EventsGoneException gone = assertInstanceOf(EventsGoneException.class, failure.getCause());
        assertTrue(gone.oldest().compareTo(last) <= 0, gone::getMessage);
        assertEquals(
                "begins after " + gone.oldest(),
                joined(Events.of(cluster.system("b"))
                        .currentEvents(Incremented.class, NAME, EventOffset.NONE)
                        .map(_ -> "")
                        .recover(EventsGoneException.class, () -> "begins after " + gone.oldest())
                        .runWith(Sink.head(), cluster.system("b"))));
        assertEquals(10, current("b", last).size());
        assertTrue(current("b", gone.oldest()).size() >= 10);
        ExecutionException beyond =
                assertThrows(ExecutionException.class, () -> current("b", EventOffset.parse("1000000")));
        assertInstanceOf(IllegalArgumentException.class, beyond.getCause());
    }

    @Test
    @Tag("thorough")
    void theLastEventsStayInTheLogThroughSnapshotsAndRestarts() throws Exception {
        for (long start = 0; start < 3; start++) { // Each start elects a new leader.
            NODES.forEach(node -> start(node, "log", "1 MiB"));
            add("a", 10 * start + 1, 10 * start + 10);
            for (String node : NODES) {
                compact(node);
            }
            NODES.forEach(cluster::stop);
        }
        NODES.forEach(node -> start(node, "log", "1 MiB"));

        assertEquals(
                upTo(30),
                values(current("b", EventOffset.NONE)).stream().sorted().toList());
    }
}
