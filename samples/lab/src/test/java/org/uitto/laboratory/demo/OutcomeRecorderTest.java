package org.uitto.laboratory.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.cluster.OrderCheckingClient.Result;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.counter.Counter;

class OutcomeRecorderTest {
    private final OutcomeRecorder tally = new OutcomeRecorder();

    @Test
    void distinguishesDefiniteFailuresFromUnknownOutcomes() {
        tally.onReply(0, new Counter.Value(1));
        tally.onFailure(0, new ReplicationException.UnknownOutcome(""));
        tally.onFailure(0, new TimeoutException());
        tally.onFailure(0, new ReplicationException.NotLeader(""));
        tally.onFailure(0, new ReplicationException.Overloaded(""));

        assertEquals(new OutcomeRecorder.Counts(1, 2, 2), tally.counts());
        assertEquals(Optional.empty(), tally.contradiction());
    }

    @Test
    void onlyAReplyToALaterCommandEndsAFailover() {
        long killedAt = System.nanoTime();
        tally.killed(killedAt);

        tally.onReply(killedAt - 1, new Counter.Value(1));
        assertTrue(tally.isFailingOver());
        tally.onReply(killedAt + 1, new Counter.Value(2));

        assertFalse(tally.isFailingOver());
        assertEquals(1, tally.failovers().size());
    }

    @Test
    void acceptsAnythingBetweenAcknowledgedAndUnknown() {
        tally.onReply(0, new Counter.Value(1));
        tally.onFailure(0, new ReplicationException.UnknownOutcome(""));

        assertTrue(tally.verdict(1, true, 0).isOk());
        assertTrue(tally.verdict(2, true, 0).isOk());
        assertEquals(
                "verdict: ok acknowledged=1 unknown=1 counter=2 failovers=0 failover-p50-ms=0 failover-max-ms=0 order-checked=0",
                tally.verdict(2, true, 0).toString());
    }

    @Test
    void detectsLostAcknowledgedAdditions() {
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("acknowledged additions are missing"),
                tally.verdict(0, true, 0).violations());
    }

    @Test
    void detectsACounterThatIsTooHigh() {
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("the counter exceeds the number of possible additions"),
                tally.verdict(2, true, 0).violations());
    }

    @Test
    void detectsDuplicateReplies() {
        tally.onReply(0, new Counter.Value(1));
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("two increments of the counter returned the same value, 1"),
                tally.verdict(2, true, 0).violations());
    }

    @Test
    void detectsDivergedReplicas() {
        Verdict verdict = tally.verdict(0, false, 0);

        assertFalse(verdict.isOk());
        assertTrue(verdict.toString().startsWith("verdict: violated "), verdict.toString());
        assertTrue(verdict.toString().endsWith(" because=\"the replicas differ\""), verdict.toString());
    }

    @Test
    void acceptsAdditionsOfOtherClientsBetweenOrderedCommands() {
        tally.onOrderChecked(
                Result.EMPTY.then(0, 0).then(1, 1).then(0, 1).then(1, 5).then(0, 7));

        Verdict verdict = tally.verdict(0, true, 0);
        assertEquals(List.of(), verdict.violations());
        assertTrue(verdict.figures().endsWith(" order-checked=5"), verdict::figures);
    }

    @Test
    void reportsAReadThatIncludesALaterAddition() {
        tally.onOrderChecked(Result.EMPTY.then(0, 1).then(1, 1).then(0, 1));

        assertEquals(
                List.of(
                        "commands were reordered: one returned 1, but a later one of the same sender found the counter at 0"),
                tally.verdict(0, true, 0).violations());
    }

    @Test
    void anExactRunAllowsNoUnknownOutcome() {
        tally.onReply(0, new Counter.Value(1));
        assertTrue(tally.verdict(1, true, 1).isOk());

        tally.onFailure(0, new TimeoutException());

        assertFalse(tally.verdict(2, true, 2).isOk());
    }
}
