package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.Till.Release;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.entity.internal.rebuild.FailedEntityException;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;

/** Rebuilds on nodes with disks, which are restarted with another release of {@link Till}. */
@Timeout(300)
class EntityRebuildTest {
    private static final String GROUP = Till.KEY.group();
    private static final String SHORT_LOG = "uitto.snapshot.retained-log-bytes = 1 B\n";

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.empty(), "a");
    private List<String> nodes = List.of();

    private void start(String settings, String... members) {
        nodes = List.of(members);
        cluster = new LoopbackCluster(
                ConfigFactory.parseString(
                        Till.REGISTRATIONS + "uitto.log.snapshot-store = uitto.snapshot-store\n" + settings),
                members);
        deploy(Release.FAULTY);
    }

    private void deploy(Release release) {
        cluster.stop("client");
        nodes.forEach(cluster::stop);
        for (String node : nodes) {
            ActorSystem<Void> system = cluster.startNode(node, """
                    uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                    uitto.snapshot-store.directory = "%1$s/snapshots"
                    """.formatted(folder.resolve(node)));
            ClusterSharding.get(system)
                    .init(Entity.of(Till.KEY, context -> behavior(context.getEntityId(), release, system)));
        }
        cluster.startClient("client");
    }

    private static Behavior<Till.Pay> behavior(String id, Release release, ActorSystem<?> system) {
        Till till = new Till(id, release, system.ignoreRef());
        return !id.equals("ticking")
                ? till
                : Behaviors.withTimers(timers -> {
                    timers.startTimerWithFixedDelay(new Till.Pay(1, system.ignoreRef()), Duration.ofMillis(100));
                    return till;
                });
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ActorSystem<Void> client() {
        return cluster.system("client");
    }

    private EntityRef<Till.Pay> till(String id) {
        return ClusterSharding.get(client()).entityRefFor(Till.KEY, id);
    }

    private CompletionStage<Long> send(String id, long amount) {
        return till(id).ask(replyTo -> new Till.Pay(amount, replyTo), TIMEOUT);
    }

    private long pay(String id, long amount) {
        return joined(send(id, amount));
    }

    private List<Long> payAll(int count, long amount) {
        return IntStream.range(0, count).mapToObj(i -> send("till-" + i, amount)).toList().stream()
                .map(PurseCluster::joined)
                .distinct()
                .toList();
    }

    private ReplicaStatus status(String node) {
        return joined(Raft.get(client()).operations().status(GROUP, cluster.contact(node), TIMEOUT));
    }

    private void snapshot(String node) {
        long index = nodes.stream()
                .mapToLong(each -> status(each).appliedIndex())
                .max()
                .orElseThrow();
        waitAtMost(TIMEOUT)
                .until(() -> joined(Raft.get(client()).operations().takeSnapshot(GROUP, cluster.contact(node), TIMEOUT))
                                .index()
                        >= index);
    }

    private EntityRebuild rebuild() {
        return EntityRebuild.of(client(), Till.KEY);
    }

    private List<String> history(String id) {
        return joined(EntityInspection.of(client(), Till.KEY).events(id).runWith(Sink.seq(), client()));
    }

    private List<EntityEvent> events(String id) {
        return joined(Events.of(client())
                .currentEventsByEntityId(Till.KEY, id, EventOffset.NONE)
                .map(next -> next.event())
                .runWith(Sink.seq(), client()));
    }

    private static EntityEvent paid(String id, long amount) {
        return new EntityEvent.Happened(id, new Till.Paid(Long.toString(amount)));
    }

    private static List<Long> counts(CompletionStage<RebuildReport> result) {
        RebuildReport report = joined(result);
        assertEquals(Map.of(), report.refusals());
        return List.of(report.changedCount(), report.unchangedCount());
    }

    private ImportAnswer importEvent(long after, long number, Object event) {
        return joined(ClusterSharding.get(client())
                .groupsOf(Till.KEY)
                .node()
                .<ImportAnswer>ask(
                        GROUP,
                        replyTo -> new EntityCommand.Import<>(
                                "imported",
                                "Old|",
                                after,
                                List.of(new OldEvent(number, List.of(event))),
                                false,
                                replyTo),
                        TIMEOUT));
    }

    @Tag("thorough")
    @Test
    void replaysOnlyTheEventsSinceADeletionAnErasureOrAnImportedSnapshot() {
        start(SHORT_LOG, "a");
        List<String> recreated = List.of("deleted", "erased", "closed");
        recreated.forEach(id -> pay(id, 100));
        assertEquals(List.of(paid("erased", 100)), events("erased"));
        joined(till("deleted").delete(TIMEOUT));
        joined(EntityErasure.of(client()).erase(Till.KEY, "erased", TIMEOUT));
        assertEquals(List.of(new EntityEvent.Deleted("erased")), events("erased"));
        pay("closed", -101);
        recreated.forEach(id -> pay(id, 5));
        importEvent(0, 7, new ImportedState(new long[] {50}));
        importEvent(7, 9, 3L);
        pay("timed", Till.DUE);
        snapshot("a");
        deploy(Release.FIXED);

        assertEquals(List.of(5L, 0L), counts(rebuild().dryRun()));
        assertEquals(10, pay("deleted", 0));
        assertEquals(List.of(5L, 0L), counts(rebuild().run()));

        waitAtMost(TIMEOUT).until(() -> pay("timed", 0) == Till.DUE + 1);
        assertEquals(new ImportAnswer(10, Optional.empty()), importEvent(9, 10, 1L));
        deploy(Release.FIXED);
        recreated.forEach(id -> assertEquals(5, pay(id, 0), id));
        assertEquals(54, pay("imported", 0));
        assertEquals(List.of(0L, 5L), counts(rebuild().dryRun()));
        assertEquals(List.of(0L, 0L), counts(rebuild().only("absent").run()));
        assertEquals(
                List.of(paid("deleted", 100), new EntityEvent.Deleted("deleted"), paid("deleted", 5)),
                events("deleted"));
        assertEquals(
                List.of(
                        "{'kind':'deleted'}",
                        "{'kind':'event','sequence_nr':1,'class':'org.uitto.entity.Till$Paid','tags':[],'event':{'amount':'5'}}"),
                history("erased").stream()
                        .map(line -> line.replace('"', '\'').replaceFirst(",'time':'.*?'", ""))
                        .toList());
    }

    @Test
    @Tag("thorough")
    void readsTheParentsOfSplitGroupsAndResumes() {
        start("", "a");
        payAll(200, 100);
        joined(EntitySplitting.of(client()).split(Till.KEY, 100, TIMEOUT));
        payAll(200, 10);
        snapshot("a");
        deploy(Release.FIXED);
        List<RebuildReport> progress = new CopyOnWriteArrayList<>();

        assertThrows(
                CompletionException.class,
                () -> joined(rebuild()
                        .onProgress(report -> {
                            progress.add(report);
                            if (report.lastId().isPresent()) {
                                throw new IllegalStateException("interrupted");
                            }
                        })
                        .run()));
        RebuildReport first = progress.getLast();
        CompletionStage<EntityGroup> split = EntitySplitting.of(client()).split(Till.KEY, 400, TIMEOUT);
        assertEquals(
                List.of(200 - first.changedCount(), 0L),
                counts(rebuild().after(first.lastId().orElseThrow()).run()));
        joined(split);

        assertEquals(List.of(111L), payAll(200, 1));
        assertEquals(List.of(0L, 200L), counts(rebuild().dryRun()));
        for (int i = 0; i < 200; i += 20) {
            String id = "till-" + i;
            assertEquals(List.of(paid(id, 100), paid(id, 10), paid(id, 1)), events(id));
        }
    }

    @Tag("thorough")
    @Test
    void refusesAnIncompleteHistoryAndAFailingHandlerByName() {
        start(SHORT_LOG + "uitto.events.keep = log", "a");
        IntStream.range(0, 10).forEach(_ -> pay("old", 10)); // The log keeps its last entries.
        snapshot("a");
        pay("old", 1);
        pay("new", 1);
        pay("failed", Till.POISON);
        deploy(Release.THROWING);

        RebuildReport report = joined(rebuild().run());

        assertEquals(Set.of("old", "failed"), report.refusals().keySet());
        assertTrue(report.toString().contains("old=its history is incomplete"), report::toString);
        assertTrue(report.toString().contains("failed=the event handler failed for event 1"), report::toString);
        assertEquals(1, report.unchangedCount());
        assertEquals(201, pay("old", 0));
        assertEquals("{\"kind\":\"gap\"}", history("old").getFirst());

        EntityExport export = EntityInspection.exportOf(client(), Till.KEY);
        List<String> states = linesOf(export.states(), 1);
        assertEquals(3, states.size());
        assertTrue(
                states.stream().anyMatch(line -> line.matches("\\{'id':'failed','error':'.*unlucky.*")),
                states::toString);
        List<String> events = linesOf(export.events(), 1);
        assertTrue(
                events.getFirst().startsWith("{'kind':'gap','error':'The events of group " + GROUP), events::toString);
        assertTrue(events.getLast().contains("{'amount':'13'}"), events::toString);
    }

    @Tag("thorough")
    @Test
    void repairsAFailedEntityUntilTheNextRebuild() {
        start("", "a");
        pay("failed", 5);
        pay("failed", Till.POISON);
        pay("timed", 1);
        deploy(Release.THROWING);
        FailedEntityException failure = assertInstanceOf(
                FailedEntityException.class,
                assertThrows(
                                CompletionException.class,
                                () -> joined(
                                        EntityInspection.of(client(), Till.KEY).state("failed")))
                        .getCause());
        assertTrue(failure.toString().contains("unlucky"), failure::toString);
        assertEquals(Optional.of("{\"amount\":5,\"isOld\":false}"), failure.lastGoodState());

        previewRepair("failed", 40).run();
        Runnable outdated = previewRepair("failed", 50);
        assertEquals(42, pay("failed", 2));
        assertTrue(assertThrows(CompletionException.class, outdated::run)
                .toString()
                .contains("not the same as in the preview"));
        importEvent(0, 1, 3L);
        assertTrue(assertThrows(CompletionException.class, () -> previewRepair("imported", Till.DUE))
                .toString()
                .contains("would end the import"));
        previewRepair("imported", 20).run();
        assertEquals(new ImportAnswer(2, Optional.empty()), importEvent(1, 2, 1L));
        assertEquals(21, pay("imported", 0));
        previewRepair("timed", Till.DUE).run();
        waitAtMost(TIMEOUT).until(() -> pay("timed", 0) == Till.DUE + 1);

        deploy(Release.FIXED);
        assertEquals(42, pay("failed", 0));
        assertEquals(List.of(1L, 0L), counts(rebuild().only("failed").run()));
        assertEquals(7 + Till.POISON, pay("failed", 0));
    }

    /** Returns the task that commits the repair. */
    private Runnable previewRepair(String id, long total) {
        var repairs = EntityInspection.of(client(), Till.KEY).repairs();
        Optional<String> json = Optional.of("{\"amount\":" + total + ",\"isOld\":false}");
        String code = joined(repairs.repair(id, json, Optional.empty())).code();
        return () -> joined(repairs.repair(id, json, Optional.of(code)));
    }

    private List<String> linesOf(Source<ExportPage, ?> export, int omissionCount) {
        List<ExportPage> pages = joined(export.runWith(Sink.seq(), client()));
        assertEquals(
                omissionCount,
                pages.stream().mapToInt(ExportPage::omissionCount).sum(),
                pages::toString);
        return pages.stream()
                .flatMap(page -> page.lines().stream())
                .map(line -> line.replace('"', '\''))
                .toList();
    }

    @Test
    void anExportHasTheExistingStatesAndAllEventsButNoRebuiltState() {
        start("", "a");
        List.of("kept", "deleted", "erased").forEach(id -> pay(id, 5));
        joined(till("deleted").delete(TIMEOUT));
        joined(EntityErasure.of(client()).erase(Till.KEY, "erased", TIMEOUT));
        joined(rebuild().run());
        EntityExport export = EntityInspection.exportOf(client(), Till.KEY);

        assertEquals(
                List.of(
                        "{'id':'kept','sequence_nr':1,'class':'org.uitto.entity.Till$Sum','state':{'amount':10,'isOld':true}}"),
                linesOf(export.states(), 0));
        String paid =
                "'kind':'event','sequence_nr':1,'class':'org.uitto.entity.Till$Paid','tags':[],'event':{'amount':'5'}}";
        assertEquals(
                List.of(
                        "{'id':'kept'," + paid,
                        "{'id':'deleted'," + paid,
                        "{'id':'deleted','kind':'deleted'}",
                        "{'id':'erased','kind':'deleted'}",
                        "{'id':'erased','kind':'erased'}"),
                linesOf(export.events(), 0).stream()
                        .map(line -> line.replaceFirst(",'time':'.*?'", ""))
                        .toList());
    }

    @Tag("thorough")
    @Test
    void catchesUpWithAnEntityThatIsNeverIdle() {
        start("", "a");
        pay("busy", 100);
        snapshot("a");
        deploy(Release.FIXED);
        Queue<CompletionStage<Long>> inFlight = new ArrayDeque<>();
        long expected = 100;

        CompletableFuture<RebuildReport> result = rebuild().only("busy").run().toCompletableFuture();
        for (; !result.isDone(); expected++) {
            inFlight.add(send("busy", 1));
            if (inFlight.size() > 50) {
                joined(inFlight.remove());
            }
        }

        assertEquals(List.of(1L, 0L), counts(result));
        assertEquals(expected, pay("busy", 0));
    }

    @Tag("thorough")
    @Test
    void repairsAFailedEntity() {
        start("", "a");
        pay("one", 100);
        snapshot("a");
        pay("one", 10);
        deploy(Release.INCOMPATIBLE);
        assertThrows(CompletionException.class, () -> pay("one", 0));

        assertEquals(List.of(1L, 0L), counts(rebuild().only("one").run()));

        assertEquals(111, pay("one", 1));
        assertEquals(FailedEntities.NONE, status("a").failedEntities());
    }

    /** Gives each of three replicas another state, although 3 is right for all 150 entities. */
    private void startDispute(Release release) {
        start("", "a", "b", "c");
        for (String node : nodes) {
            payAll(150, 1);
            snapshot(node);
        }
        deploy(release);
    }

    private void awaitAgreement() {
        waitAtMost(TIMEOUT)
                .until(() -> nodes.stream()
                                        .map(node -> status(node).stateDigest())
                                        .distinct()
                                        .count()
                                == 1
                        && nodes.stream()
                                .allMatch(node -> status(node).group().trouble().isEmpty()));
    }

    @Test
    @Tag("thorough")
    void endsADisputeAndLosesNoWriteDuringAFailover() {
        startDispute(Release.FIXED);
        waitAtMost(TIMEOUT).until(() -> status("a").group().trouble().orElse("").contains("uitto rebuild"));

        assertEquals(List.of(150L, 0L), counts(rebuild().run()));
        awaitAgreement();
        assertEquals(List.of(3L), payAll(150, 0));

        String leader = status("a").group().leader().orElseThrow().toString();
        CompletableFuture<RebuildReport> started = new CompletableFuture<>();
        CompletableFuture<RebuildReport> second =
                rebuild().onProgress(started::complete).run().toCompletableFuture();
        long expected = 3;
        do {
            assertEquals(List.of(++expected), payAll(150, 1));
            if (started.isDone()) {
                cluster.stop(leader);
            }
        } while (!second.isDone());
        assertEquals(List.of(0L, 150L), counts(second));
        assertEquals(List.of(expected), payAll(150, 0));
    }

    @Test
    @Tag("thorough")
    void aRecoveryThatIgnoresSnapshotsNeedsNoOperator() {
        startDispute(Release.IGNORING_SNAPSHOTS);

        List<CompletionStage<Long>> sums = List.of(send("till-0", 1), send("till-0", 10), send("till-0", 0));

        assertEquals(
                List.of(4L, 14L, 14L), sums.stream().map(PurseCluster::joined).toList());
        awaitAgreement();
        assertEquals(3, pay("till-1", 0));
    }

    @Tag("thorough")
    @Test
    void anOptionalSnapshotThatCannotBeReadIsReplacedByTheEvents() {
        start("uitto.snapshot-store.snapshot-is-optional = true", "a");
        pay("idle", 100);
        pay("failed", 100);
        snapshot("a");
        pay("failed", 10);

        deploy(Release.INCOMPATIBLE);

        assertEquals(101, pay("idle", 1));
        assertEquals(111, pay("failed", 1));
    }

    @Test
    void aRunningEntityContinuesWithoutACommand() {
        start("", "a");
        pay("ticking", 1);

        assertEquals(List.of(0L, 1L), counts(rebuild().run()));

        int count = events("ticking").size();
        waitAtMost(TIMEOUT).until(() -> events("ticking").size() > count + 2);
    }

    @Tag("thorough")
    @Test
    void reportsARemovalAndRestoresWhatAFaultyHandlerHasDeleted() {
        start("", "a");
        pay("removed", 5);
        pay("deleted", 5);
        joined(till("deleted").delete(TIMEOUT));
        snapshot("a");
        deploy(Release.NEGATING);
        pay("closed", 5);
        assertEquals(1, joined(rebuild().dryRun()).removedCount());
        assertEquals(List.of(1L, 0L), counts(rebuild().run()));
        snapshot("a");
        deploy(Release.FIXED);

        for (String id : List.of("removed", "closed")) {
            assertEquals(0, pay(id, 0));
            assertEquals(List.of(1L, 0L), counts(rebuild().only(id).run()));
            assertEquals(6, pay(id, 1));
        }
        assertEquals(List.of(0L, 0L), counts(rebuild().only("deleted").run()));
    }

    @Tag("thorough")
    @Test
    void recoversMoreEntitiesThanItReplaysAtATime() {
        start("", "a");
        payAll(200, 1);
        snapshot("a");
        deploy(Release.IGNORING_SNAPSHOTS);

        assertEquals(List.of(2L), payAll(200, 1));
    }
}
