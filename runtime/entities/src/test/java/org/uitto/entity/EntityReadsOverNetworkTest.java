package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.history.HistoryStore;
import org.uitto.internal.testing.Waiting;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogStore;
import org.uitto.replicated.ReplicationException;

/** Reads pages of a view and streams of events from a real node. */
class EntityReadsOverNetworkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ROWS_OF_ENTITY = 250;

    /** A page of these rows is larger than {@code uitto.pieces.max-bytes}. */
    private static final View<Purse.Coins, String> LARGE = View.of(
            Purse.KEY,
            "large",
            1,
            (_, coins) -> IntStream.range(0, ROWS_OF_ENTITY)
                    .mapToObj(i -> View.row(Key.of(i, "k".repeat(1_000)), coins.amount() + " ".repeat(8_000)))
                    .toList());

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.proxy.give-up-after = 60 s").withFallback(Purse.REGISTRATIONS), "a");

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ActorSystem<Void> start(View<?, ?>... views) {
        ActorSystem<Void> system = cluster.startNode("a", """
                uitto.events.keep = 7d
                uitto.snapshot.retained-log-bytes = 1 B
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.journal { directory = %s, segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = %s
                """.formatted(quoted("journal"), quoted("snapshots")));
        ClusterSharding.get(system).init(Purse.entity().withViews(views));
        return system;
    }

    private String quoted(String name) {
        return ConfigUtil.quoteString(folder.resolve(name).toString());
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    private static CompletionStage<Long> put(ActorSystem<?> system, String id) {
        return ClusterSharding.get(system).entityRefFor(Purse.KEY, id).ask(to -> new Purse.Put(1, to), TIMEOUT);
    }

    private static List<String> idsIn(ActorSystem<?> system, Source<EventEnvelope<EntityEvent>, NotUsed> events) {
        return join(events.map(envelope -> envelope.event().entityId()).runWith(Sink.seq(), system));
    }

    @Test
    void theLargestPageReachesAClientFromOneState() {
        ActorSystem<Void> node = start(LARGE);
        List<String> ids = List.of("anna", "bert", "carl", "dora");
        ids.forEach(id -> join(put(node, id)));
        ViewQuery<String> query =
                ClusterSharding.get(cluster.startClient("client")).query(LARGE);

        var page = query.page(ViewQuery.MAX_PAGE_ROWS, TIMEOUT).toCompletableFuture();
        while (!page.isDone()) {
            join(put(node, "anna"));
        }

        List<ViewRow<String>> rows = join(page).rows();
        assertEquals(ViewQuery.MAX_PAGE_ROWS, rows.size());
        assertEquals(
                ids.size(),
                rows.stream()
                        .map(row -> row.entityId() + row.value())
                        .distinct()
                        .count());
        Throwable refusal = assertThrows(
                CompletionException.class, () -> join(query.prefix("7").count(TIMEOUT)));
        assertTrue(refusal.getCause() instanceof ReplicationException.Rejected, refusal::toString);
    }

    @Tag("thorough")
    @Test
    void aStreamStartsAtTheEndOfEachSelectionAcrossASplit() {
        ActorSystem<Void> node = start();
        Events events = Events.of(node);
        int slice = Math.max(Purse.KEY.sliceOf("anna"), Purse.KEY.sliceOf("bert"));
        String moved = Purse.KEY.sliceOf("anna") == slice ? "anna" : "bert";
        List.of("anna", "bert").forEach(id -> join(put(node, id)));
        join(EntitySplitting.of(node).split(Purse.KEY, slice, TIMEOUT));
        List.of("anna", "bert").forEach(id -> join(put(node, id)));

        EventOffset ofAll = join(events.endOffset(Purse.KEY).runWith(Sink.head(), node));
        EventOffset ofSlices = join(events.endOffset(Purse.KEY, slice, 1023).runWith(Sink.head(), node));
        EventOffset ofEntity = join(events.endOffset(Purse.KEY, moved).runWith(Sink.head(), node));
        join(put(node, moved));

        assertEquals(List.of(moved), idsIn(node, events.currentEventsBySlices(Purse.KEY, 0, 1023, ofAll)));
        assertEquals(List.of(moved), idsIn(node, events.currentEventsBySlices(Purse.KEY, slice, 1023, ofSlices)));
        assertEquals(List.of(moved), idsIn(node, events.currentEventsByEntityId(Purse.KEY, moved, ofEntity)));
    }

    /** @param isFirstPageDeleted whether the history lacks the page before the first event, as after Uitto 0.7 */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eventsWithinTheRetentionPeriodSurviveARestart(boolean isFirstPageDeleted) {
        ActorSystem<Void> first = start();
        String history = HistoryStore.persistenceId(new GroupId(Purse.KEY.group()), new NodeId("a"));
        var journal = Persistence.get(first)
                .journalFor(first.settings().config().getString(LogStore.JOURNAL_SETTING), ConfigFactory.empty());
        Waiting.await()
                .until(() -> join(Patterns.askWithReplyTo(
                                journal, to -> new JournalProtocol.ReplayMessages(1, 1, 1, history, to), TIMEOUT))
                        instanceof JournalProtocol.ReplayedMessage);
        List<String> ids = List.of("anna", "bert");
        ids.forEach(id -> join(put(first, id)));
        join(Raft.get(first).operations().takeSnapshot(Purse.KEY.group(), cluster.contact("a"), TIMEOUT));
        if (isFirstPageDeleted) {
            join(Patterns.askWithReplyTo(journal, to -> new JournalProtocol.DeleteMessagesTo(history, 1, to), TIMEOUT));
        }
        cluster.stop("a");

        ActorSystem<Void> node = start();

        Events events = Events.of(node);
        assertEquals(ids, idsIn(node, events.currentEventsBySlices(Purse.KEY, 0, 1023, EventOffset.NONE)));
        assertEquals(List.of("bert"), idsIn(node, events.currentEventsByEntityId(Purse.KEY, "bert", EventOffset.NONE)));
    }
}
