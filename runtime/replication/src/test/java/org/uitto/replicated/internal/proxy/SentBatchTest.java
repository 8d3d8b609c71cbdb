package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SentBatchTest {
    private static PendingCommand read(long number) {
        PendingCommand read = new PendingCommand("read", ReplyHandler.of("read", (_, _) -> {}), 0);
        read.number(number);
        return read;
    }

    @Test
    void onlyANewResultOfItsOwnIsProgress() {
        SentBatch batch = new SentBatch(1, 0, 10, List.of(read(1), read(2)));
        assertEquals(10, batch.sampleProgress(20));

        batch.takeNumber(1);
        assertEquals(30, batch.sampleProgress(30));

        batch.takeNumber(1);
        batch.takeNumber(3);
        assertEquals(30, batch.sampleProgress(40));
    }
}
