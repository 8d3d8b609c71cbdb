package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoggedLines;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.events.EventFeed;

/** The event history of a compacted log follows its group to another node, and through a backup. */
@Tag("thorough")
@Timeout(300)
class MovedHistoryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String NAME = "count";

    @TempDir
    private Path folder = Path.of("");

    private static final Config SHARED = ConfigFactory.parseString("""
                    uitto.log.snapshot-store = "uitto.snapshot-store"
                    uitto.snapshot.retained-log-bytes = 1 B
                    uitto.proxy.give-up-after = 90 s
                    """);

    private LoopbackCluster cluster = new LoopbackCluster(SHARED, "a", "d").withJoining("d");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String settings(String directory, String keep) {
        return """
                uitto.events.keep = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(keep, folder.resolve(directory + "/journal"), folder.resolve(directory + "/snapshots"));
    }

    private Operations start(String node, String settings) {
        Raft raft = Raft.get(cluster.startNode(node, settings));
        raft.start(ReplicatedActor.of(NAME, Counter::new));
        return raft.operations();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
    }

    private void add(long first, long last) throws Exception {
        ActorSystem<Void> system = cluster.system("a");
        for (long value = first; value <= last; value++) {
            long by = value;
            joined(AskPattern.<Counter.Command, Long>ask(
                    Raft.get(system).ref(Counter.Command.class, NAME),
                    replyTo -> new Counter.Increment(by, replyTo),
                    PATIENCE,
                    system.scheduler()));
        }
    }

    private void compact(Operations operations) throws Exception {
        assertEquals(
                SnapshotOutcome.Result.TAKEN,
                joined(operations.takeSnapshot(NAME, cluster.contact("a"), PATIENCE))
                        .result());
    }

    private void assertEventsUpTo(long last, String node) throws Exception {
        ActorSystem<Void> system = cluster.system(node);
        List<Long> values = joined(Events.of(system)
                .currentEvents(Counter.Incremented.class, NAME, EventOffset.NONE)
                .map(envelope -> envelope.event().by())
                .runWith(Sink.seq(), system));
        assertEquals(LongStream.rangeClosed(1, last).boxed().toList(), values);
    }

    /** Starts the members a and b and the new node d. Only the stopped member c has the first 30 of 31 events. */
    private Operations startWithoutTheOnlyHolderOfTheHistory(String keep) throws Exception {
        cluster.close();
        cluster = new LoopbackCluster(SHARED, "a", "b", "c", "d").withJoining("d");
        Operations first = start("a", settings("a", "log"));
        start("b", settings("b", "log"));
        start("c", settings("c", keep));
        add(1, 30);
        for (String node : List.of("a", "b")) {
            joined(Raft.get(cluster.system(node))
                    .<Counter.Command, Long>read(NAME, Consistency.linearizable(), Counter.GetValue::new, PATIENCE));
            joined(first.takeSnapshot(NAME, cluster.contact(node), PATIENCE));
        }
        List.of("a", "b", "c").forEach(cluster::stop);
        Operations operations = start("a", settings("a", keep));
        start("b", settings("b", keep));
        start("d", settings("d", keep));
        add(31, 31);
        return operations;
    }

    @Test
    void aReplacementIsDoneOnlyWhenTheNewNodeHasTheHistory() throws Exception {
        Operations operations = start("a", settings("a", "all"));
        add(1, 30);
        compact(operations);
        Operations ofNewNode = start("d", settings("d", "log"));
        MembershipChange change =
                MembershipChange.NONE.replacing(new NodeId("a"), new NodeId("d"), Member.at(cluster.contact("d")));

        MembershipOutcome waiting;
        do {
            waiting = joined(operations.changeMembers(NAME, change, Duration.ofSeconds(2)));
        } while (joined(ofNewNode.status(NAME, cluster.contact("d"), PATIENCE)).appliedIndex() == 0);
        assertEquals(MembershipOutcome.Result.UNDER_WAY, waiting.result(), waiting::toString);
        assertTrue(waiting.reason().contains("[d] must also have the event history"), waiting::toString);

        cluster.stop("d");
        start("d", settings("d", "all"));
        assertEquals(
                MembershipOutcome.Result.DONE,
                joined(operations.changeMembers(NAME, change, PATIENCE)).result());
        cluster.stop("a");
        assertEventsUpTo(30, "d");
    }

    /** The runbook's procedure for a change that waits for events that only a lost member may have. */
    @Test
    void aChangeThatWaitsForALostMemberIsCompletedInTwoSteps() throws Exception {
        Operations operations = startWithoutTheOnlyHolderOfTheHistory("all");
        NodeId lost = new NodeId("c");
        NodeId added = new NodeId("d");
        Member address = Member.at(cluster.contact("d"));
        MembershipChange none = MembershipChange.NONE;
        waitAtMost(PATIENCE)
                .until(
                        () -> joined(operations.changeMembers(
                                NAME, none.replacing(lost, added, address), Duration.ofSeconds(3))),
                        outcome -> outcome.reason().contains("event history"));

        for (MembershipChange step : List.of(none.removing(added), none.adding(added, address))) {
            MembershipOutcome outcome = joined(operations.changeMembers(NAME, step, PATIENCE));
            assertEquals(MembershipOutcome.Result.DONE, outcome.result(), outcome::toString);
            assertFalse(outcome.configuration().orElseThrow().isMember(lost), outcome::toString);
        }

        cluster.stop("b");
        assertEquals(LongStream.rangeClosed(1, 32).sum(), LoopbackCluster.increment(cluster.system("d"), NAME, 32));
    }

    /** The runbook's procedure for a new node that has given up events while their only holder was unreachable. */
    @Tag("long")
    @Test
    void aNewNodeWithAGapCopiesTheHistoryAfterARestartWithoutData() throws Exception {
        Operations operations = startWithoutTheOnlyHolderOfTheHistory("7d");
        NodeId added = new NodeId("d");
        Member address = Member.at(cluster.contact("d"));
        try (LoggedLines log = new LoggedLines(EventFeed.class)) {
            joined(operations.changeMembers(NAME, MembershipChange.NONE.addingLearner(added, address), PATIENCE));
            waitAtMost(PATIENCE.multipliedBy(2))
                    .timeoutMessage(() -> log.all().toString())
                    .until(() -> log.all().stream()
                            .anyMatch(line -> line.matches(".*/d\\b.* are lost: no reachable node has them")));
        }
        start("c", settings("c", "7d"));
        assertEventsUpTo(31, "c");
        MembershipChange change = MembershipChange.NONE.promoting(added).removing(new NodeId("c"));
        MembershipOutcome waiting = joined(operations.changeMembers(NAME, change, Duration.ofSeconds(10)));
        assertTrue(waiting.reason().contains("[d] must also have the event history"), waiting::toString);

        cluster.stop("d");
        start("d", settings("empty-d", "7d"));

        MembershipOutcome outcome = joined(operations.changeMembers(NAME, change, PATIENCE));
        assertEquals(MembershipOutcome.Result.DONE, outcome.result(), outcome::toString);
        cluster.stop("c");
        assertEventsUpTo(31, "d");
    }

    @Test
    void aRestoredGroupHasTheHistoryUpToItsBackup() throws Exception {
        Operations operations = start("a", settings("a", "all"));
        add(1, 20);
        compact(operations);
        add(21, 25);
        Path full = folder.resolve("full.uitto");
        Path incremental = folder.resolve("incremental.uitto");
        joined(operations.backups().make(new Backups.Wanted(List.of(), full, Optional.empty(), PATIENCE)));
        add(26, 30);
        joined(operations.backups().make(new Backups.Wanted(List.of(), incremental, Optional.of(full), PATIENCE)));
        add(31, 35);
        cluster.stop("a");

        Restore.to(cluster.settingsOf("a", settings("restored", "all")), BackupChain.endingWith(incremental));
        operations = start("a", settings("restored", "all"));

        assertEventsUpTo(30, "a");
        add(31, 32);
        compact(operations);
        assertEventsUpTo(32, "a");
    }
}
