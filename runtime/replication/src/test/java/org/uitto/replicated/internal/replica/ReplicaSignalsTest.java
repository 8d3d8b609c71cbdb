package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.internal.StateMachineNotification.LogRecovered;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;

/** Tests which state a behavior receives with each replica signal. */
class ReplicaSignalsTest {
    private ReplicaHarness harness;

    @BeforeEach
    void start() throws Exception {
        harness = new ReplicaHarness();
    }

    @AfterEach
    void stop() {
        harness.close();
    }

    private SnapshotBytes snapshotOf(String... words) {
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        return harness.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of(words)));
    }

    @Test
    @DisplayName("after a full restart, LeadershipGained comes with the whole log applied, not just the snapshot")
    void signalsLeadershipOnceEarlierEntriesAreApplied() throws Exception {
        harness.notices.tell(new SnapshotRestored(new LogPosition(1, 1), snapshotOf("one", "two")));
        EntryBatch three = harness.entryOf(1, "three");
        EntryBatch four = harness.entryOf(1, "four");
        harness.notices.tell(new LogRecovered(four.last()));
        harness.lead(2, three, four);
        harness.awaitProcessed();
        assertEquals(List.of("Applied[index=1] [one two]"), harness.signals);

        harness.committed(three);
        harness.committed(four);
        harness.awaitProcessed();

        assertEquals(
                List.of(
                        "Applied[index=1] [one two]",
                        "Applied[index=2] [one two three]",
                        "Applied[index=3] [one two three four]",
                        "RecoveryCompleted[] [one two three four]",
                        "LeadershipGained[term=2] [one two three four]"),
                harness.signals);
    }

    @Test
    void handlesNoCommandBeforeSignallingLeadership() throws Exception {
        EntryBatch older = harness.entryOf(1, "older");
        harness.lead(2, older);
        harness.sendLocal(harness.say("newer"));
        harness.awaitProcessed();
        harness.raft.expectNoMessage();

        harness.committed(older);
        harness.committed(harness.proposed());

        assertEquals("older newer", harness.reply());
        assertTrue(harness.signals.contains("LeadershipGained[term=2] [older]"), harness.signals::toString);
    }

    @Test
    void signalsNothingIfLeadershipIsLostBeforeItIsSignalled() throws Exception {
        harness.lead(2, harness.entryOf(1, "older"));
        harness.sendLocal(harness.say("newer"));
        harness.loseLeadership();
        harness.results();

        assertEquals(List.of(), harness.signals);
    }

    @Test
    @DisplayName("recovery completes without new writes after another leader has truncated the log")
    void recoveryIsCompleteOnceTheLogIsReplaced() throws Exception {
        EntryBatch kept = harness.entryOf(1, "kept");
        harness.notices.tell(new LogRecovered(new LogPosition(1, 40)));
        harness.committed(kept);
        harness.awaitProcessed();
        assertEquals(List.of("Applied[index=2] [kept]"), harness.signals);

        harness.committed(harness.entryOf(2, "instead"));
        harness.awaitProcessed();

        assertEquals("RecoveryCompleted[] [kept instead]", harness.signals.get(2));
    }

    @Test
    void recoveryIsCompleteOnceASnapshotHasReplacedTheLog() {
        harness.notices.tell(new LogRecovered(new LogPosition(1, 40)));

        harness.notices.tell(new SnapshotRestored(new LogPosition(2, 30), snapshotOf("theirs")));
        harness.awaitProcessed();

        assertEquals(List.of("Applied[index=30] [theirs]", "RecoveryCompleted[] [theirs]"), harness.signals);
    }
}
