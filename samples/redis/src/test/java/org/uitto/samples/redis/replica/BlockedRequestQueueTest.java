package org.uitto.samples.redis.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Reply;

/** Tests the order of blocked requests. */
class BlockedRequestQueueTest {
    @Test
    void aRollbackRestoresTheOrderOfArrival() {
        Reply.Waiting blocked = new Reply.Waiting(0, List.of(), 0, Reply.of(0), List.of());
        BlockedRequestQueue<String> queue = new BlockedRequestQueue<>();
        List.of("a", "b", "c").forEach(waiter -> queue.add(waiter, blocked));
        queue.settle(true);

        queue.remove("b");
        queue.add("d", blocked);
        queue.settle(false);

        assertEquals(List.of("a", "b", "c"), queue.all());
    }
}
