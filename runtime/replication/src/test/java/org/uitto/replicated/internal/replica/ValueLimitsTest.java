package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/** Tests the reply size limits for clients that support chunking, and for clients of release 0.1, which do not. */
class ValueLimitsTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final ReplicaSettings SETTINGS =
            new ReplicaSettings(10, 1 << 20, 1_000, 1_000, 1 << 20, Duration.ofHours(1), 10);

    private final ValueCodec codec = new ValueCodec(KIT.system());
    private final EventAndReplySizeLimits limits =
            new EventAndReplySizeLimits(SETTINGS, LargeMessages.get(KIT.system()));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static CommandOrigin origin(boolean supportsChunking) {
        return new CommandOrigin(
                KIT.<ProxyInput>createTestProbe().getRef(),
                new BatchHeader(1, 1, 1, 1, 1, false, supportsChunking, false, BatchHeader.NO_MARK),
                1,
                Optional.empty(),
                false,
                Handling.NONE);
    }

    private String refusal(boolean supportsChunking) {
        return String.valueOf(assertThrows(
                        CodecException.class, () -> limits.reply("x".repeat(2_000), supportsChunking, codec))
                .getMessage());
    }

    @Test
    void aClientWithoutChunkingKeepsTheOldLimits() throws CodecException {

        assertTrue(limits.reply("short", false, codec).length() > 5);
        assertTrue(refusal(false).contains("1000 are allowed (uitto.replica.max-answer-bytes)"));
        assertEquals(limits.events(), limits.eventsFor(origin(false), Optional.of(new byte[1_000])));
        assertEquals(SETTINGS.eventLimit(), limits.eventsFor(origin(false), Optional.of(new byte[1_001])));
    }

    @Test
    void aClientWithChunkingGetsLargeReplies() throws CodecException {

        assertTrue(limits.reply("x".repeat(1 << 20), true, codec).length() > 1 << 20);
        assertEquals(limits.events(), limits.eventsFor(origin(true), Optional.of(new byte[1 << 20])));
    }
}
