package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.protocol.ShortestRoundTrip;

/** Tests the limits that proxies share, in virtual time. */
class ProxyLimitsTest {
    private long nowNanos;
    private final ProxyLimits limits = new ProxyLimits(() -> nowNanos);
    private final List<Group> groups = Stream.generate(Group::new).limit(100).toList();

    /** A group whose callers always have commands pending. */
    private final class Group {
        int grantCount;
        final BatchThrottle throttle = new BatchThrottle(limits.window(), () -> nowNanos, () -> grantCount++);

        /** Sends one batch, which must not have to wait, and commits it after {@code roundTripMillis}. */
        void commit(long roundTripMillis, boolean isLone) {
            assertTrue(throttle.tryAcquire());
            SentBatch.Listener batch = throttle.onSent(isLone);
            nowNanos += Duration.ofMillis(roundTripMillis).toNanos();
            batch.onComplete(true);
        }
    }

    /** Makes all groups see round trips of 1 ms and then 10 ms. */
    private void saturate() {
        groups.forEach(group -> group.commit(1, false));
        groups.forEach(group -> group.commit(10, false));
    }

    /** Makes all groups ask to send, and returns those that may. */
    private List<Group> admitted() {
        return groups.stream().filter(group -> group.throttle.tryAcquire()).toList();
    }

    private List<Group> notWaiting() {
        return groups.stream().filter(group -> !group.throttle.isWaiting()).toList();
    }

    @Test
    void groupsWhoseBatchesWereQueuedTakeTurnsInOrder() {
        saturate();
        admitted();
        assertEquals(groups.subList(0, 20), notWaiting());

        groups.getFirst().commit(10, false);
        groups.getFirst().throttle.tryAcquire();

        assertEquals(groups.subList(1, 21), notWaiting());
        assertEquals(1, groups.get(20).grantCount);
    }

    @Test
    void aLongRoundTripAloneDelaysNothing() {
        groups.forEach(group -> group.commit(40, false));
        groups.forEach(group -> group.commit(80, false));

        assertEquals(groups, admitted());
    }

    @Test
    void aFastGroupAndASequentialCallerNeverWait() {
        saturate();
        groups.get(98).commit(1, false);
        IntStream.range(0, BatchThrottle.MAX_LONE_COMMANDS)
                .forEach(_ -> groups.get(99).commit(10, true));

        assertTrue(admitted().containsAll(groups.subList(98, 100)));
        assertTrue(groups.get(97).throttle.isWaiting());
    }

    @Test
    void groupsThatDoNotReplyDelayOthersOnlyBriefly() {
        saturate();
        admitted();
        BatchThrottle last = groups.get(99).throttle;
        last.check(true);
        assertTrue(last.isWaiting());

        nowNanos += SendWindow.MAX_WAIT.toNanos();
        last.check(true);

        assertFalse(last.isWaiting());
    }

    @Test
    void aGroupWhoseCommandsHaveTimedOutGivesUpItsTurn() {
        saturate();
        admitted();

        groups.subList(0, 90).forEach(group -> group.throttle.check(false));

        assertEquals(groups, notWaiting());
    }

    @Test
    void groupsThatHaveBecomeSlowerWaitOnlyForAWhile() {
        saturate();

        for (int period = 0; period < 2; period++) {
            nowNanos += ShortestRoundTrip.PERIOD.toNanos();
            groups.forEach(group -> group.commit(10, false));
        }

        assertEquals(groups, admitted());
    }

    @Test
    void spreadsRepeatedQueriesAfterABurstButDefersNoneBeyondItsLimit() {
        long limitNanos = Duration.ofSeconds(5).toNanos();

        long[] times = LongStream.range(0, 2_000)
                .map(_ -> limits.reserveQuery(0, limitNanos))
                .toArray();

        assertEquals(0, times[100]);
        assertEquals(Duration.ofSeconds(1).toNanos(), times[300]);
        assertEquals(limitNanos, times[1_999]);
        assertEquals(2 * limitNanos, limits.reserveQuery(2 * limitNanos, limitNanos));
    }
}
