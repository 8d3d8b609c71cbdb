package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.io.ChannelRegistration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Function0;
import scala.runtime.BoxedUnit;

class SameThreadChannelRegistrationTest {
    private static final int CHANGES = 100;

    private final EventLoop loop = new EventLoop(Thread::new, Duration.ZERO);
    private final CountDownLatch pending = new CountDownLatch(CHANGES);
    private final Set<Long> turns = ConcurrentHashMap.newKeySet();

    /** Queues each change as a poll, as Pekko's registration does. */
    private final class QueuingRegistration implements ChannelRegistration {
        @Override
        public void enableInterest(int operations) {
            queueChange();
        }

        @Override
        public void disableInterest(int operations) {
            queueChange();
        }

        @Override
        public void cancelAndClose(Function0<BoxedUnit> andThen) {
            queueChange();
        }

        private void queueChange() {
            loop.executePoll(() -> {
                turns.add(loop.round());
                pending.countDown();
            });
        }
    }

    /** No socket is read until the last change has run. */
    @ParameterizedTest
    @ValueSource(strings = {"enable", "disable", "close"})
    void aBurstOfChangesSharesTheTurnsOfABusyLoop(String change) throws Exception {
        var registration = new SameThreadChannelRegistration(new QueuingRegistration(), loop, Optional::empty);
        loop.join();
        try (Selector selector = Selector.open()) {
            loop.setSelector(selector);

            loop.executePoll(() -> {
                keepBusy();
                for (int i = 0; i < CHANGES; i++) {
                    switch (change) {
                        case "enable" -> registration.enableInterest(SelectionKey.OP_READ);
                        case "disable" -> registration.disableInterest(SelectionKey.OP_READ);
                        default -> registration.cancelAndClose(() -> BoxedUnit.UNIT);
                    }
                }
            });

            assertTrue(pending.await(60, TimeUnit.SECONDS));
            assertTrue(turns.size() <= CHANGES / 2 + 1, turns.size() + " turns");
        } finally {
            loop.leave();
        }
    }

    private void keepBusy() {
        if (pending.getCount() > 0) {
            loop.execute(this::keepBusy);
        }
    }
}
