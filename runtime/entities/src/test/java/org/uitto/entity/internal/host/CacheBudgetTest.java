package org.uitto.entity.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;

class CacheBudgetTest {
    private static final long MB = 1_000_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private double liveBytes;

    private CacheBudget budget(String setting, double memoryLimitBytes) {
        return new CacheBudget(
                ConfigFactory.parseString("uitto.entities.awake = " + setting),
                1_000 * MB,
                memoryLimitBytes,
                () -> liveBytes);
    }

    /** A cache that evicts only when it is asked to, as an idle one does. */
    private final class IdleCache {
        final CacheBudget.Share share;
        long bytes;

        IdleCache(CacheBudget budget) {
            share = budget.join(tasks::add, this::trim);
        }

        private boolean trim() {
            resize(Math.min(bytes, share.limitBytes()));
            return false;
        }

        void resize(long newBytes) {
            bytes = newBytes;
            share.report(newBytes);
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void aGroupBorrowsWhatOthersLeaveAndReturnsItEvenIfIdle() {
        CacheBudget budget = budget("10%", Double.NaN);
        IdleCache first = new IdleCache(budget);
        IdleCache second = new IdleCache(budget);
        assertEquals(100 * MB, first.share.limitBytes());
        first.resize(100 * MB);
        assertEquals(50 * MB, second.share.limitBytes());

        second.resize(30 * MB);
        runTasks();

        assertEquals(70 * MB, first.bytes);
        first.share.leave();
        assertEquals(100 * MB, second.share.limitBytes());
    }

    @Test
    void fallsBeforeTheMemoryLimitAndRisesOnlyIfFullCachesFit() {
        CacheBudget budget = budget("10%", 700 * MB);
        IdleCache idle = new IdleCache(budget);
        IdleCache busy = new IdleCache(budget);
        idle.resize(100 * MB);

        liveBytes = 640 * MB;
        assertEquals(5 * MB, busy.share.limitBytes());
        runTasks();
        assertEquals(10 * MB, idle.bytes);

        liveBytes = 550 * MB;
        assertEquals(10 * MB, idle.share.limitBytes());
        liveBytes = 490 * MB;
        assertEquals(100 * MB, idle.share.limitBytes());
    }

    @Test
    void aCacheTakesNoPartBeforeItsFirstUseOrAfterItHasLeft() {
        CacheBudget budget = budget("10%", Double.NaN);
        var _ = new IdleCache(budget); // Its replica has failed to start.
        IdleCache stopped = new IdleCache(budget);
        stopped.share.leave();
        stopped.resize(20 * MB);

        new IdleCache(budget).resize(100 * MB);

        assertEquals(50 * MB, new IdleCache(budget).share.limitBytes());
    }

    @Test
    void takesAtMostHalfOfALowMemoryLimit() {
        assertEquals(50 * MB, new IdleCache(budget("30%", 100 * MB)).share.limitBytes());
    }

    @Test
    void aNumberLimitsEachGroupInstead() {
        assertFalse(budget("500", Double.NaN).isShareOfHeap());
        assertEquals(500, budget("\"500\"", Double.NaN).maxCount);
    }

    @Test
    void rejectsOtherValues() {
        for (String value : List.of("0", "-1", "0%", "31%", "100%", "1 GiB", "auto")) {
            String message = assertThrows(ConfigurationException.class, () -> budget(value, Double.NaN))
                    .toString();
            assertTrue(message.contains("uitto.entities.awake") && message.contains(value + " is invalid"), message);
        }
    }
}
