package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.role.internal.NodeFixture.A;
import static org.uitto.role.internal.NodeFixture.B;
import static org.uitto.role.internal.NodeFixture.C;
import static org.uitto.role.internal.NodeFixture.ELECTION_TIMEOUT;
import static org.uitto.role.internal.NodeFixture.TIMEOUT;
import static org.uitto.role.internal.NodeTest.append;
import static org.uitto.role.internal.NodeTest.entry;
import static org.uitto.role.internal.NodeTest.leading;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.Quiescent;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;
import org.uitto.role.internal.RaftInput.LeaderQuiescent;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;
import org.uitto.role.internal.RaftInput.Wake;

/** Tests how a node becomes quiescent, and what wakes it. */
class QuiescentNodeTest {
    @Test
    void idleLeaderSendsNothingUntilTheNextProposal() {
        try (NodeFixture fixture = leading(Duration.ofSeconds(2))) {
            for (NodeId peer : List.of(B, C)) {
                fixture.receive(1, new AppendEntriesReply(1, peer, new Matched(1)));
            }
            fixture.awaitCommitted(1);
            fixture.awaitDurable(1);
            for (int ticks = 1; ticks <= 2; ticks++) {
                fixture.pass(Duration.ofSeconds(1));
                fixture.sent(Heartbeat.class);
                fixture.sent(Heartbeat.class);
            }
            fixture.pass(Duration.ofSeconds(1));
            assertEquals(
                    new NodeFixture.QuiescenceNotice(Optional.of(new Quiescent(A, 1, 1)), List.of(B, C)),
                    fixture.quiescenceNotices.receiveMessage(TIMEOUT));
            fixture.pass(ELECTION_TIMEOUT.multipliedBy(5));
            fixture.assertNothingSent();
            assertTrue(fixture.status().quiescent());

            fixture.node().tell(new Propose(1, Payloads.single(EntryKind.EVENTS, new byte[] {1})));

            assertEquals(
                    new NodeFixture.QuiescenceNotice(Optional.empty(), List.of()),
                    fixture.quiescenceNotices.receiveMessage(TIMEOUT));
            fixture.sent(AppendEntries.class);
            fixture.sent(AppendEntries.class);
            fixture.pass(Duration.ofSeconds(1));
            fixture.sent(Heartbeat.class);
            assertEquals(Role.LEADER, fixture.status().role());
        }
    }

    @Test
    void wokenLeaderWithoutFollowersStepsDown() {
        try (NodeFixture fixture = leading(Duration.ofSeconds(2))) {
            for (NodeId peer : List.of(B, C)) {
                fixture.receive(1, new AppendEntriesReply(1, peer, new Matched(1)));
            }
            fixture.awaitCommitted(1);
            fixture.awaitDurable(1);
            while (!fixture.status().quiescent()) {
                fixture.pass(Duration.ofSeconds(1));
            }

            fixture.node().tell(Wake.INSTANCE);
            fixture.pass(ELECTION_TIMEOUT.plusSeconds(1));

            assertEquals(Role.FOLLOWER, fixture.status().role());
        }
    }

    @Test
    void quiescentLeaderRefusesTransferToAnUnresponsivePeer() {
        try (NodeFixture fixture = leading(Duration.ofSeconds(2))) {
            fixture.receive(1, new AppendEntriesReply(1, B, new Matched(1)));
            fixture.awaitCommitted(1);
            fixture.awaitDurable(1);
            while (!fixture.status().quiescent()) {
                fixture.pass(Duration.ofSeconds(1));
                fixture.receive(1, new HeartbeatReply(1, B, 0, false));
            }
            List<PeerStatus> peers = fixture.status().peers();
            assertEquals(0, peers.get(0).heardMillisAgo());
            assertTrue(peers.get(1).heardMillisAgo() >= ELECTION_TIMEOUT.toMillis(), peers::toString);

            assertEquals(TransferReply.NO_SUCCESSOR, handOver(fixture, C));
            assertTrue(fixture.status().peers().get(1).heardMillisAgo() >= ELECTION_TIMEOUT.toMillis());

            fixture.receive(1, new HeartbeatReply(1, C, 0, false));
            assertEquals(TransferReply.BEGUN, handOver(fixture, C));
        }
    }

    private static TransferReply handOver(NodeFixture fixture, NodeId target) {
        TestProbe<TransferReply> asker = fixture.kit.createTestProbe();
        fixture.node().tell(new TransferLeadership(Optional.of(target), asker.getRef()::tell));
        return asker.receiveMessage(TIMEOUT);
    }

    @Test
    void quiescentFollowerCampaignsOnlyAfterWaking() {
        try (NodeFixture fixture = new NodeFixture(A, B, C).withStored().start().recovered()) {
            fixture.receive(1, append(1, LogPosition.ZERO, entry(1, 1)));
            fixture.sent(AppendEntriesReply.class);
            fixture.receive(1, new Heartbeat(1, B, 1, 0, true));
            fixture.sent(HeartbeatReply.class);
            Quiescent leader = new Quiescent(B, 1, 1);

            fixture.node().tell(new LeaderQuiescent(leader, "b:1"));

            assertEquals(
                    new NodeFixture.QuiescenceNotice(Optional.of(leader), List.of()),
                    fixture.quiescenceNotices.receiveMessage(TIMEOUT));
            fixture.pass(ELECTION_TIMEOUT.multipliedBy(5));
            fixture.assertNothingSent();
            fixture.node().tell(Wake.INSTANCE);
            assertEquals(
                    new NodeFixture.QuiescenceNotice(Optional.empty(), List.of()),
                    fixture.quiescenceNotices.receiveMessage(TIMEOUT));
            fixture.pass(ELECTION_TIMEOUT.dividedBy(2));
            fixture.sent(RequestPreVote.class);
        }
    }
}
