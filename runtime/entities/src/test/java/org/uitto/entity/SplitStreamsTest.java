package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.events.HistoryDivergedException;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;

/** Reads the events of an entity type from real nodes while its groups are split. Each purse receives 1, 2, 3 and so on. */
@Timeout(300)
class SplitStreamsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LAST = EntityTypeKey.SLICES - 1;

    /** One for each eighth of the slices. */
    private static final List<String> OWNERS = IntStream.range(0, 8)
            .mapToObj(eighth -> IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> "owner-" + i)
                    .filter(id -> Purse.KEY.sliceOf(id) / 128 == eighth)
                    .findFirst()
                    .orElseThrow())
            .toList();

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = clusterOf("a");
    private String settings = "uitto.events.keep = all";
    private long round;

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(ConfigFactory.parseString("""
                        uitto.log.snapshot-store = "uitto.snapshot-store"
                        uitto.snapshot.retained-log-bytes = 1 B
                        uitto.proxy.give-up-after = 60 s
                        """).withFallback(Purse.REGISTRATIONS), nodes);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private String disk(String name) {
        return settings + """

                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private void start(String node, String disk) {
        ClusterSharding.get(cluster.startNode(node, disk(disk))).init(Purse.entity());
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }

    private void putRound() throws Exception {
        long amount = ++round;
        List<CompletionStage<Long>> replies = OWNERS.stream()
                .map(owner -> ClusterSharding.get(cluster.system("a"))
                        .entityRefFor(Purse.KEY, owner)
                        .<Long>ask(replyTo -> new Purse.Put(amount, replyTo), TIMEOUT))
                .toList();
        for (CompletionStage<Long> reply : replies) {
            joined(reply);
        }
    }

    private String splitWhileWriting(int firstSlice) throws Exception {
        CompletableFuture<EntityGroup> split = EntitySplitting.of(cluster.system("a"))
                .split(Purse.KEY, firstSlice, TIMEOUT)
                .toCompletableFuture();
        while (!split.isDone()) {
            putRound();
            Thread.sleep(20);
        }
        putRound();
        return split.get().name();
    }

    private List<EventEnvelope<EntityEvent>> current(String node, int minSlice, EventOffset after) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        return joined(Events.of(system)
                .currentEventsBySlices(Purse.KEY, minSlice, LAST, EventOffset.parse(after.toString()))
                .runWith(Sink.seq(), system));
    }

    /** Collects the events until each purse has received 0. */
    private CompletionStage<List<EventEnvelope<EntityEvent>>> live(String node, int minSlice) {
        int[] ended = {minSlice / 128};
        return Events.of(cluster.system(node))
                .eventsBySlices(Purse.KEY, minSlice, LAST, EventOffset.NONE)
                .takeWhile(next -> amountOf(next) > 0 || ++ended[0] < OWNERS.size())
                .filter(next -> amountOf(next) > 0)
                .runWith(Sink.seq(), cluster.system(node));
    }

    private static long amountOf(EventEnvelope<EntityEvent> envelope) {
        return ((EntityEvent.Happened) envelope.event())
                .event(Purse.Changed.class)
                .by();
    }

    private void assertCompleteAndOrdered(int minSlice, List<EventEnvelope<EntityEvent>> events) {
        Map<String, Long> counts = new HashMap<>();
        events.forEach(next ->
                assertEquals(counts.merge(next.event().entityId(), 1L, Long::sum), amountOf(next), next::toString));
        OWNERS.subList(minSlice / 128, OWNERS.size())
                .forEach(owner -> assertEquals(round, counts.remove(owner), owner));
        assertEquals(Map.of(), counts);
    }

    private void assertResumes(String node, int minSlice, List<EventEnvelope<EntityEvent>> events) throws Exception {
        for (int count = 1; count <= events.size(); count += 1 + events.size() / 8) {
            List<EventEnvelope<EntityEvent>> all = new ArrayList<>(events.subList(0, count));
            all.addAll(current(node, minSlice, events.get(count - 1).offset()));
            assertCompleteAndOrdered(minSlice, all);
        }
    }

    @Test
    @Tag("long")
    void liveAndResumedStreamsFollowNestedSplitsOnNodesAndClients() throws Exception {
        cluster = clusterOf("a", "b", "c", "d").withJoining("d");
        List.of("a", "b", "c", "d").forEach(node -> start(node, node));
        cluster.startClient("client");
        putRound();
        var onMember = live("b", 0);
        var onOtherNode = live("d", 0);
        var onClient = live("client", 768);

        String upper = splitWhileWriting(512);
        splitWhileWriting(768);
        splitWhileWriting(256);
        joined(operations()
                .changeMembers(
                        upper,
                        MembershipChange.NONE.replacing(
                                new NodeId("b"), new NodeId("d"), Member.at(cluster.contact("d"))),
                        TIMEOUT));
        putRound();
        for (EntityGroup group : joined(ClusterSharding.get(cluster.system("a")).groups(Purse.KEY, TIMEOUT))) {
            joined(operations().takeSnapshot(group.name(), cluster.contact("c"), TIMEOUT));
        }
        cluster.stop("c");
        start("c", "c");
        cluster.startClient("later");

        List<EventEnvelope<EntityEvent>> all = current("d", 0, EventOffset.NONE);
        assertCompleteAndOrdered(0, all);
        assertResumes("c", 0, all);
        assertResumes("later", 768, current("b", 768, EventOffset.NONE));
        long rounds = round;
        round = -1;
        putRound();
        round = rounds;
        assertCompleteAndOrdered(0, joined(onMember));
        assertCompleteAndOrdered(0, joined(onOtherNode));
        assertCompleteAndOrdered(768, joined(onClient));
    }

    @Test
    @Tag("thorough")
    void needsNoEventsOfAParentThatItHasLeftAndResumesAfterAnExpiredCut() throws Exception {
        settings = "uitto.events.keep = log\nuitto.snapshot.retained-log-bytes = 4 KiB";
        start("a", "a");
        putRound();
        EventOffset withoutHistory = new EventOffset(
                current("a", 896, EventOffset.NONE).getFirst().offset().index(), 0);
        joined(ClusterSharding.get(cluster.system("a"))
                .entityRefFor(Purse.KEY, OWNERS.getFirst())
                .<Long>ask(
                        replyTo -> new Purse.Put(1, replyTo),
                        TIMEOUT)); // The reader cannot know that it needs none of these.
        joined(EntitySplitting.of(cluster.system("a")).split(Purse.KEY, 512, TIMEOUT));
        putRound();
        EventOffset stored = current("a", 896, withoutHistory).getFirst().offset();

        for (int i = 0; i < 300; i++) {
            joined(ClusterSharding.get(cluster.system("a"))
                    .entityRefFor(Purse.KEY, OWNERS.getFirst())
                    .<Long>ask(replyTo -> new Purse.Put(1, replyTo), TIMEOUT));
        }
        joined(operations().takeSnapshot(Purse.KEY.group(), cluster.contact("a"), TIMEOUT));
        putRound();

        assertEquals(List.of(3L), amountsAfter(stored));
        EventsGoneException gone = assertInstanceOf(
                EventsGoneException.class,
                assertThrows(ExecutionException.class, () -> amountsAfter(withoutHistory))
                        .getCause());
        assertEquals(List.of(2L, 3L), amountsAfter(gone.oldest()));
    }

    private List<Long> amountsAfter(EventOffset offset) throws Exception {
        return current("a", 896, offset).stream()
                .map(SplitStreamsTest::amountOf)
                .toList();
    }

    @Test
    @Tag("long")
    void detectsARestoreToBeforeASplitAndContinuesAfterOneThatIncludesIt() throws Exception {
        start("a", "a");
        putRound();
        Path before = backUp("before");
        splitWhileWriting(512);
        List<EventEnvelope<EntityEvent>> all = current("a", 512, EventOffset.NONE);
        Path after = backUp("after");

        restore(after);
        putRound();
        assertResumes("a", 512, all);

        restore(before);
        HistoryDivergedException diverged = assertInstanceOf(
                HistoryDivergedException.class,
                assertThrows(
                                ExecutionException.class,
                                () -> current("a", 512, all.getLast().offset()))
                        .getCause());
        round = 1;
        splitWhileWriting(768);
        List<EventEnvelope<EntityEvent>> repaired = new ArrayList<>(all.subList(0, 4));
        repaired.addAll(current("a", 512, diverged.lastShared().orElseThrow()));
        assertCompleteAndOrdered(512, repaired);
    }

    private Path backUp(String name) throws Exception {
        Path file = folder.resolve(name + ".uitto");
        joined(operations().backups().make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)));
        return file;
    }

    private void restore(Path backup) throws Exception {
        String disk = "restored-" + backup.getFileName();
        cluster.stop("a");
        Restore.to(cluster.settingsOf("a", disk(disk)), BackupChain.endingWith(backup));
        start("a", disk);
    }
}
