package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.role.internal.NodeBench.A;
import static org.uitto.role.internal.NodeBench.B;
import static org.uitto.role.internal.NodeBench.C;
import static org.uitto.role.internal.NodeBench.ELECTION_TIMEOUT;
import static org.uitto.role.internal.NodeBench.PATIENCE;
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

/** How a node comes to rest with its group, and what wakes it. */
class QuiescentNodeTest {
    @Test
    void aLeaderWithNothingToDoSaysNothingUntilThereIs() {
        try (NodeBench bench = leading(Duration.ofSeconds(2))) {
            for (NodeId peer : List.of(B, C)) {
                bench.hear(1, new AppendEntriesReply(1, peer, new Matched(1)));
            }
            bench.awaitCommitted(1);
            bench.awaitDurable(1);
            for (int ticks = 1; ticks <= 2; ticks++) {
                bench.pass(Duration.ofSeconds(1));
                bench.sent(Heartbeat.class);
                bench.sent(Heartbeat.class);
            }
            bench.pass(Duration.ofSeconds(1));
            assertEquals(
                    new NodeBench.Rest(Optional.of(new Quiescent(A, 1, 1)), List.of(B, C)),
                    bench.rests.receiveMessage(PATIENCE));
            bench.pass(ELECTION_TIMEOUT.multipliedBy(5));
            bench.assertSilence();
            assertTrue(bench.status().quiescent());

            bench.node().tell(new Propose(1, Payloads.single(EntryKind.EVENTS, new byte[] {1})));

            assertEquals(new NodeBench.Rest(Optional.empty(), List.of()), bench.rests.receiveMessage(PATIENCE));
            bench.sent(AppendEntries.class);
            bench.sent(AppendEntries.class);
            bench.pass(Duration.ofSeconds(1));
            bench.sent(Heartbeat.class);
            assertEquals(Role.LEADER, bench.status().role());
        }
    }

    @Test
    void aQuiescentLeaderWhoseFollowersAreGoneLeadsNoMoreOnceItIsWoken() {
        try (NodeBench bench = leading(Duration.ofSeconds(2))) {
            for (NodeId peer : List.of(B, C)) {
                bench.hear(1, new AppendEntriesReply(1, peer, new Matched(1)));
            }
            bench.awaitCommitted(1);
            bench.awaitDurable(1);
            while (!bench.status().quiescent()) {
                bench.pass(Duration.ofSeconds(1));
            }

            bench.node().tell(Wake.INSTANCE);
            bench.pass(ELECTION_TIMEOUT.plusSeconds(1));

            assertEquals(Role.FOLLOWER, bench.status().role());
        }
    }

    @Test
    void aRestingGroupIsNotHandedToWhoWasSilentBefore() {
        try (NodeBench bench = leading(Duration.ofSeconds(2))) {
            bench.hear(1, new AppendEntriesReply(1, B, new Matched(1)));
            bench.awaitCommitted(1);
            bench.awaitDurable(1);
            while (!bench.status().quiescent()) {
                bench.pass(Duration.ofSeconds(1));
                bench.hear(1, new HeartbeatReply(1, B, 0, false));
            }
            List<PeerStatus> peers = bench.status().peers();
            assertEquals(0, peers.get(0).heardMillisAgo());
            assertTrue(peers.get(1).heardMillisAgo() >= ELECTION_TIMEOUT.toMillis(), peers::toString);

            assertEquals(TransferReply.NO_SUCCESSOR, handOver(bench, C));
            assertTrue(bench.status().peers().get(1).heardMillisAgo() >= ELECTION_TIMEOUT.toMillis());

            bench.hear(1, new HeartbeatReply(1, C, 0, false));
            assertEquals(TransferReply.BEGUN, handOver(bench, C));
        }
    }

    private static TransferReply handOver(NodeBench bench, NodeId target) {
        TestProbe<TransferReply> asker = bench.kit.createTestProbe();
        bench.node().tell(new TransferLeadership(Optional.of(target), asker.getRef()::tell));
        return asker.receiveMessage(PATIENCE);
    }

    @Test
    void aFollowerOfAQuiescentLeaderStandsOnceItIsWoken() {
        try (NodeBench bench = new NodeBench(A, B, C).presuming().start().recovered()) {
            bench.hear(1, append(1, LogPosition.ZERO, entry(1, 1)));
            bench.sent(AppendEntriesReply.class);
            bench.hear(1, new Heartbeat(1, B, 1, 0, true));
            bench.sent(HeartbeatReply.class);
            Quiescent leader = new Quiescent(B, 1, 1);

            bench.node().tell(new LeaderQuiescent(leader));

            assertEquals(new NodeBench.Rest(Optional.of(leader), List.of()), bench.rests.receiveMessage(PATIENCE));
            bench.pass(ELECTION_TIMEOUT.multipliedBy(5));
            bench.assertSilence();
            bench.node().tell(Wake.INSTANCE);
            assertEquals(new NodeBench.Rest(Optional.empty(), List.of()), bench.rests.receiveMessage(PATIENCE));
            bench.pass(ELECTION_TIMEOUT.dividedBy(2));
            bench.sent(RequestPreVote.class);
        }
    }
}
