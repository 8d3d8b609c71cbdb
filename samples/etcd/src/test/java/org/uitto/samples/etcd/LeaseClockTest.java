package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.RevisionedStore.Event;
import org.uitto.testkit.ReplicatedBehaviorTestKit;

/** The lifetime of leases on a leader whose timer fires late. */
class LeaseClockTest {
    private long nowMillis;
    private final ReplicatedBehaviorTestKit<Command, Event, Store> store =
            ReplicatedBehaviorTestKit.of(new RevisionedStore(
                    new Limits(100, 1 << 20, 1 << 20, 1), _ -> {}, new ReplicaEnvironment(() -> nowMillis, _ -> {})));
    private Store state = store.emptyState();

    private void after(long millis, Command command) {
        nowMillis += millis;
        state = store.handle(state, command).state();
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 540, 900, 1_900})
    void expiresALeaseOnTimeHoweverLateTheTicksAre(int tickMillis) {
        after(0, new RevisionedStore.Grant(1, 60, ReplicatedBehaviorTestKit.replyTo()));
        after(
                tickMillis - 1,
                new RevisionedStore.Grant(2, 120, ReplicatedBehaviorTestKit.replyTo())); // Just before a tick.
        long grantedMillis = nowMillis;
        after(1, new RevisionedStore.Tick());

        while (state.lease(2) != null) {
            after(tickMillis - 1, new RevisionedStore.KeepAlive(1, ReplicatedBehaviorTestKit.replyTo()));
            after(1, new RevisionedStore.Tick());
        }

        long lateMillis = nowMillis - grantedMillis - 120_000;
        assertTrue(lateMillis >= 0 && lateMillis <= 500 + tickMillis, () -> lateMillis + " ms late");
    }

    @Test
    void doesNotCountAPauseOfTheLeader() {
        after(0, new RevisionedStore.Grant(1, 5, ReplicatedBehaviorTestKit.replyTo()));

        after(60_000, new RevisionedStore.Tick());

        assertNotNull(state.lease(1));
        assertEquals(500, state.timeMillis());
    }
}
