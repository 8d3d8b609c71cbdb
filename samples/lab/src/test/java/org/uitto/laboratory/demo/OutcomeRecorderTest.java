package org.uitto.laboratory.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.cluster.OrderCheckingClient.Result;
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

        assertTrue(DemoResult.of(tally, 1, true).isOk());
        assertTrue(DemoResult.of(tally, 2, true).isOk());
        assertEquals(
                "verdict: ok acknowledged=1 unknown=1 counter=2 failovers=0 failover-p50-ms=0 failover-max-ms=0 order-checked=0",
                DemoResult.of(tally, 2, true).toString());
    }

    @Test
    void detectsLostAcknowledgedAdditions() {
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("acknowledged additions are missing"),
                DemoResult.of(tally, 0, true).violations());
    }

    @Test
    void detectsACounterThatIsTooHigh() {
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("the counter exceeds the number of possible additions"),
                DemoResult.of(tally, 2, true).violations());
    }

    @Test
    void detectsDuplicateReplies() {
        tally.onReply(0, new Counter.Value(1));
        tally.onReply(0, new Counter.Value(1));

        assertEquals(
                List.of("two increments of the counter returned the same value, 1"),
                DemoResult.of(tally, 2, true).violations());
    }

    @Test
    void detectsDivergedReplicas() {
        DemoResult verdict = DemoResult.of(tally, 0, false);

        assertFalse(verdict.isOk());
        assertTrue(verdict.toString().startsWith("verdict: violated "), verdict.toString());
        assertTrue(verdict.toString().endsWith(" because=\"the replicas differ\""), verdict.toString());
    }

    @Test
    void acceptsAdditionsOfOtherClientsBetweenOrderedCommands() {
        tally.onOrderChecked(
                Result.EMPTY.then(0, 0).then(1, 1).then(0, 1).then(1, 5).then(0, 7));

        DemoResult verdict = DemoResult.of(tally, 0, true);
        assertEquals(List.of(), verdict.violations());
        assertEquals(5, verdict.orderChecked());
    }

    @Test
    void reportsAReadThatIncludesALaterAddition() {
        tally.onOrderChecked(Result.EMPTY.then(0, 1).then(1, 1).then(0, 1));

        assertEquals(
                List.of(
                        "commands were reordered: one returned 1, but a later one of the same sender found the counter at 0"),
                DemoResult.of(tally, 0, true).violations());
    }
}
