package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.role.internal.NodeFixture.A;
import static org.uitto.role.internal.NodeFixture.B;
import static org.uitto.role.internal.NodeFixture.C;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.internal.RaftInput.RequestReadIndex;

/** How a follower matches the leader's read indexes with its requests. */
class FollowerReadIndexNodeTest {
    private final List<Long> indexes = new CopyOnWriteArrayList<>();

    private static NodeFixture following() {
        NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered();
        Configuration upgraded = Configuration.of(List.of(A, B, C)).speaking(ProtocolVersion.EIGHTH);
        fixture.receive(
                1,
                new AppendEntries(
                        3,
                        B,
                        LogPosition.ZERO,
                        List.of(new EntryBatch(
                                new LogPosition(3, 1), Payloads.single(EntryKind.CONFIGURATION, upgraded.toBytes()))),
                        0));
        fixture.sent(AppendEntriesReply.class);
        return fixture;
    }

    private long request(NodeFixture fixture) {
        fixture.node().tell(new RequestReadIndex(3, indexes::add));
        HeartbeatReply sent = fixture.sent(HeartbeatReply.class);
        assertTrue(sent.requestsReadIndex());
        return sent.round();
    }

    private void reply(NodeFixture fixture, long round, long index) {
        fixture.receive(1, new Heartbeat(3, B, index, round, true));
        fixture.assertNothingSent();
    }

    @Test
    void aReplyCompletesItsRequestAndTheEarlierOnesButNoLaterOne() {
        try (NodeFixture fixture = following()) {
            long first = request(fixture);
            long second = request(fixture);
            long third = request(fixture);

            reply(fixture, second, 1);
            reply(fixture, first, 1);
            assertEquals(List.of(1L, 1L), indexes);
            assertEquals(1, fixture.status().commitIndex());

            reply(fixture, third, 2);
            assertEquals(List.of(1L, 1L, 2L), indexes);
        }
    }

    @Test
    void aReplyToAnEarlierIncarnationCompletesNothing() {
        ReadIndexRequests restarted = new ReadIndexRequests();
        long round = new ReadIndexRequests().add(NodeFixture.startOf(A, 1), indexes::add);
        restarted.add(NodeFixture.startOf(A, 2), indexes::add);

        restarted.onReply(round, 1);

        assertEquals(List.of(), indexes);
    }

    @Test
    void refusesACallerOfAnotherTermAndThoseThatWaitWhenTheLeaderIsLost() {
        try (NodeFixture fixture = following()) {
            fixture.node().tell(new RequestReadIndex(2, indexes::add));
            fixture.assertNothingSent();
            assertEquals(List.of(0L), indexes);

            request(fixture);
            fixture.electionTimeout();

            assertEquals(List.of(0L, 0L), indexes);
        }
    }
}
