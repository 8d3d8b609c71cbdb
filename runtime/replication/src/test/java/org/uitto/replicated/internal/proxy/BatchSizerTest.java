package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;

class BatchSizerTest {
    private static final int MAX_BATCH = 1_024;

    private final BatchSizer sizer = new BatchSizer(Duration.ofMillis(250), 0);
    private long nowNanos;

    /** Completes full batches, and returns the size of the next. */
    private int sizeAfter(int batchCount, Duration network, Duration cost, int replyBytes) {
        ByteString reply = ByteString.fromArrayUnsafe(new byte[replyBytes]);
        for (int i = 0; i < batchCount; i++) {
            List<PendingCommand> commands = new ArrayList<>();
            for (int number = 1; number <= Math.min(MAX_BATCH, sizer.limit(nowNanos)); number++) {
                commands.add(new PendingCommand("command", ReplyHandler.of("command", (_, _) -> {}), 0));
                commands.getLast().number(number);
            }
            SentBatch batch = new SentBatch(1, 1, nowNanos, commands);
            commands.forEach(command -> batch.take(new Replied(command.number(), 1, reply)));
            nowNanos += network.plus(cost.multipliedBy(commands.size())).toNanos();
            sizer.onComplete(batch, commands.size(), nowNanos);
        }
        return Math.min(MAX_BATCH, sizer.limit(nowNanos));
    }

    @Test
    void cheapCommandsGetFullBatchesAfterTwoRoundTripsAndUntilAPause() {
        assertEquals(MAX_BATCH, sizeAfter(2, Duration.ofMillis(2), Duration.ofNanos(10_000), 10));

        nowNanos += Duration.ofSeconds(2).toNanos();

        assertEquals(BatchSizer.INITIAL_LIMIT, sizer.limit(nowNanos));
    }

    @Test
    void costlyCommandsGetBatchesThatAreNotResent() {
        int size = sizeAfter(5, Duration.ofMillis(2), Duration.ofMillis(50), 10);

        assertTrue(size > 1 && size * 50 < 1_000, "size " + size);
    }

    @Test
    void largeResultsGetSmallBatches() {
        assertEquals(4, sizeAfter(5, Duration.ofMillis(2), Duration.ZERO, 2_000_000));
    }

    @Test
    void aDiskThatHasBecomeSlowGetsFullBatchesAgain() {
        sizeAfter(5, Duration.ofMillis(2), Duration.ZERO, 10);

        assertEquals(MAX_BATCH, sizeAfter(20, Duration.ofSeconds(2), Duration.ZERO, 10));
    }
}
