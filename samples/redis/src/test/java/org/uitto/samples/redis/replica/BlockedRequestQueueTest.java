package org.uitto.samples.redis.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.commands.CommandRunner;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

class BlockedRequestQueueTest {
    private final ExecutionContext context = new ExecutionContext(CommandTable.ofKeyspace(), Keyspace.EMPTY, 1, 1);
    private final BlockedRequestQueue<String> waiters = new BlockedRequestQueue<>();

    private Reply run(String command) {
        return context.run(Arrays.stream(command.split(" ")).map(Bytes::of).toList());
    }

    private List<String> served() {
        List<String> served = new ArrayList<>();
        waiters.serve(context, (client, reply) -> served.add(client + " " + CommandRunner.show(reply)));
        return served;
    }

    @Test
    void clientsStayBlockedIfTheServingWriteIsRejected() {
        waiters.add("ann", (Reply.Waiting) run("BLPOP jobs 0"));
        waiters.settle(true);
        waiters.add("bob", (Reply.Waiting) run("BLPOP jobs 0"));
        run("RPUSH jobs one");
        assertEquals(List.of("ann jobs\none"), served());

        waiters.settle(false);

        assertEquals(List.of("ann"), waiters.all());
        run("RPUSH jobs two");
        assertEquals(List.of("ann jobs\ntwo"), served());
        waiters.settle(true);
        assertEquals(List.of(), waiters.all());
    }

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
