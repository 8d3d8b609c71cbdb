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
import org.uitto.role.internal.RaftNotice.LogRecovered;
import org.uitto.role.internal.RaftNotice.SnapshotRestored;

/** With which state a behavior hears what happens to its replica. */
class ReplicaSignalsTest {
    private ReplicaBench bench;

    @BeforeEach
    void start() throws Exception {
        bench = new ReplicaBench();
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private SnapshotBytes snapshotOf(String... words) {
        Output noSessions = new Output(16, -1);
        new Sessions().write(noSessions);
        return bench.snapshotOf(noSessions.toBytes(), new Words.Memory(List.of(words)));
    }

    @Test
    @DisplayName(
            "a node that leads after all have restarted hears so with the whole log in its state, not the snapshot alone")
    void leadershipIsToldOnceAllThatIsOlderIsApplied() throws Exception {
        bench.notices.tell(new SnapshotRestored(new LogPosition(1, 1), snapshotOf("one", "two")));
        EntryBatch three = bench.said(1, "three");
        EntryBatch four = bench.said(1, "four");
        bench.notices.tell(new LogRecovered(four.last()));
        bench.lead(2, three, four);
        bench.settled();
        assertEquals(List.of("Applied[index=1] [one two]"), bench.signals);

        bench.committed(three);
        bench.committed(four);
        bench.settled();

        assertEquals(
                List.of(
                        "Applied[index=1] [one two]",
                        "Applied[index=2] [one two three]",
                        "Applied[index=3] [one two three four]",
                        "RecoveryCompleted[] [one two three four]",
                        "LeadershipGained[term=2] [one two three four]"),
                bench.signals);
    }

    @Test
    void noCommandIsHandledBeforeTheBehaviorKnowsThatItLeads() throws Exception {
        EntryBatch older = bench.said(1, "older");
        bench.lead(2, older);
        bench.locally(bench.say("newer"));
        bench.settled();
        bench.raft.expectNoMessage();

        bench.committed(older);
        bench.committed(bench.proposed());

        assertEquals("older newer", bench.reply());
        assertTrue(bench.signals.contains("LeadershipGained[term=2] [older]"), bench.signals::toString);
    }

    @Test
    void aLeadershipThatEndsBeforeItsBehaviorHeardOfItIsNotToldAtAll() throws Exception {
        bench.lead(2, bench.said(1, "older"));
        bench.locally(bench.say("newer"));
        bench.loseLeadership();
        bench.answers();

        assertEquals(List.of(), bench.signals);
    }

    @Test
    @DisplayName("recovery is complete though another leader has cut the log, and nobody writes")
    void recoveryIsCompleteOnceTheLogIsReplaced() throws Exception {
        EntryBatch kept = bench.said(1, "kept");
        bench.notices.tell(new LogRecovered(new LogPosition(1, 40)));
        bench.committed(kept);
        bench.settled();
        assertEquals(List.of("Applied[index=2] [kept]"), bench.signals);

        bench.committed(bench.said(2, "instead"));
        bench.settled();

        assertEquals("RecoveryCompleted[] [kept instead]", bench.signals.get(2));
    }

    @Test
    void recoveryIsCompleteOnceASnapshotHasReplacedTheLog() {
        bench.notices.tell(new LogRecovered(new LogPosition(1, 40)));

        bench.notices.tell(new SnapshotRestored(new LogPosition(2, 30), snapshotOf("theirs")));
        bench.settled();

        assertEquals(List.of("Applied[index=30] [theirs]", "RecoveryCompleted[] [theirs]"), bench.signals);
    }
}
