package org.uitto.replicated.internal.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.uitto.platform.Heap;

/** The decisions about a heap of 1,000 bytes with a limit of 70 %. */
class HeapLimitTest {
    private long maxOld = 1_000;
    private long live;
    private long garbage;
    private long nowNanos;
    private int collections;

    private final HeapLimit limit = new HeapLimit(
            new Heap() {
                @Override
                public long maxBytes() {
                    return 1_000;
                }

                @Override
                public long maxOldBytes() {
                    return maxOld;
                }

                @Override
                public long occupiedBytes() {
                    return live + garbage;
                }

                @Override
                public long measureLiveBytes() {
                    collections++;
                    nowNanos += TimeUnit.SECONDS.toNanos(1);
                    garbage = 0;
                    return live;
                }
            },
            70,
            () -> nowNanos);

    private boolean isReachedAt(long liveBytes, long garbageBytes) {
        live = liveBytes;
        garbage = garbageBytes;
        if (limit.sample(true)) {
            limit.measure();
        }
        return limit.isReached();
    }

    @Test
    void roomThatAMoveHasReservedCountsAsLive() {
        limit.setReserved(300);
        assertFalse(isReachedAt(390, 0));
        assertTrue(isReachedAt(450, 0));

        limit.setReserved(0);
        assertFalse(isReachedAt(450, 0));
    }

    @Test
    void garbageNeverReachesTheLimit() {
        assertFalse(isReachedAt(100, 890));
        assertEquals(100, limit.estimatedBytes());
    }

    @Test
    void forcesNoCollectionWhileTheCollectorReclaimsTheExcess() {
        isReachedAt(300, 200);
        for (int cycle = 0; cycle < 10; cycle++) {
            for (int rising = 0; rising <= 500; rising += 10) {
                assertFalse(isReachedAt(300, rising));
            }
        }

        assertEquals(0, collections);
    }

    @Test
    void noticesAStateThatGrowsUnderTheGarbageOfABusyNode() {
        long state = 300;
        for (long rising = 0; !isReachedAt(state, rising); state++) {
            rising = state + rising >= 790 ? 0 : garbage + 10;
        }

        assertTrue(state >= 700 && state <= 760, "reached at " + state);
    }

    @Test
    void liftsTheLimitOnlyWellBelowIt() {
        assertTrue(isReachedAt(730, 0));

        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertTrue(isReachedAt(690, 40));
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertFalse(isReachedAt(640, 50));
        assertFalse(isReachedAt(690, 0));
    }

    @Test
    void collectsRarelyAtTheLimit() {
        isReachedAt(730, 0);

        nowNanos += TimeUnit.SECONDS.toNanos(19);
        assertFalse(limit.sample(true));
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertTrue(limit.sample(true));
        assertFalse(limit.sample(false));
    }

    @Test
    void isCriticalOnlyNearTheEndOfTheHeap() {
        isReachedAt(730, 0);
        assertFalse(limit.isCritical());

        isReachedAt(730, 160);
        assertTrue(limit.isCritical());
    }

    @Test
    void staysWithinAFixedOldGeneration() {
        maxOld = 500;

        assertFalse(isReachedAt(440, 0));
        assertTrue(isReachedAt(480, 0));
    }

    @Test
    void acceptsOnlyAShareOfTheHeapOrOff() {
        assertEquals(OptionalInt.of(50), percentOf("50 %"));
        assertEquals(OptionalInt.empty(), percentOf("off"));
        for (String invalid : new String[] {"0%", "86%", "70", "0.7", "2 GiB", ""}) {
            assertThrows(IllegalArgumentException.class, () -> percentOf(invalid), invalid);
        }
    }

    private static OptionalInt percentOf(String value) {
        return HeapMonitor.percentIn(ConfigFactory.parseMap(Map.of(HeapMonitor.SETTING, value)));
    }
}
