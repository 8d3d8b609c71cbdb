package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

class SubscriptionRegistryTest implements Environment {
    private long nowNanos;
    private final SubscriptionRegistry registry = new SubscriptionRegistry();

    @Override
    public SubscriptionRegistry subscriptions() {
        return registry;
    }

    private Reply run(String command) {
        registry.onBatchFrom("a", nowNanos);
        return new ExecutionContext(CommandTable.ofKeyspace(), Keyspace.EMPTY, 1, 0, this)
                .run(Arrays.stream(command.split(" ")).map(Bytes::of).toList());
    }

    @Test
    void dropsTheSubscribersOfANodeThatStopsReporting() {
        run("uitto.subscriptions a 1 1 room 1 0");
        run("uitto.subscriptions b 1 1 room 2 0 r* 0 4");
        nowNanos += TimeUnit.SECONDS.toNanos(4);
        run("uitto.subscriptions a 2 0");
        assertEquals(Reply.of(7), run("publish room hello"));

        nowNanos += TimeUnit.SECONDS.toNanos(4);

        assertEquals(Reply.ONE, run("publish room hello"));
    }

    @Test
    void requiresACompleteReportAfterALostOne() {
        run("uitto.subscriptions b 1 1 room 2 0");

        assertEquals(Reply.ZERO, run("uitto.subscriptions b 3 0"));
        assertEquals(Reply.ONE, run("uitto.subscriptions b 4 1 hall 1 0"));
        assertEquals(Reply.array(Reply.of("hall")), run("uitto.pubsub channels"));
    }
}
