package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingTest {
    @Test
    void evaluatesTheConditionOnTheCallingThread() {
        assertEquals(Thread.currentThread(), await().until(Thread::currentThread, Thread::isAlive));
    }

    @Test
    void anInterruptEndsAnUnlimitedWait() {
        assertThrows(
                TerminalFailureException.class,
                () -> await().until(() -> {
                    Thread.currentThread().interrupt();
                    return false;
                }));

        assertTrue(Thread.interrupted());
    }

    @Test
    void aTimeoutReportsTheLastValueAndTheMessage() {
        String message = assertThrows(
                        ConditionTimeoutException.class,
                        () -> waitAtMost(Duration.ofMillis(50))
                                .timeoutMessage(() -> "output of the nodes")
                                .until(() -> "follower", "leader"::equals))
                .toString();

        assertTrue(message.contains("follower") && message.contains("output of the nodes"), message);
    }

    @Test
    void aTimeoutReportsTheIgnoredException() {
        IllegalStateException ignored = new IllegalStateException("no leader");
        Callable<Integer> failing = () -> {
            throw ignored;
        };

        assertEquals(
                ignored,
                assertThrows(
                                ConditionTimeoutException.class,
                                () -> waitAtMost(Duration.ofSeconds(1))
                                        .ignoreExceptions()
                                        .until(failing, _ -> true))
                        .getCause());
    }
}
