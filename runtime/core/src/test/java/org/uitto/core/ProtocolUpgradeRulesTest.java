package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.configured;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.D;
import static org.uitto.core.SoloNode.THREE;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogRewriter;

/** Tests when a leader upgrades the group's protocol version. Node a leads b and c in term 2. */
class ProtocolUpgradeRulesTest {
    private static final MembershipChange AGREEMENT = MembershipChange.NONE.agreeingOn(2);

    private final SoloNode leader =
            new SoloNode(A, THREE, configured(1), new Candidate(new TermAndVote(2, Optional.of(A)), 0, Set.of(A)));

    ProtocolUpgradeRulesTest() {
        for (NodeId peer : Set.of(B, C)) {
            leader.storages.started(peer, FakeStorageView.storageOf(peer), 1);
            leader.storages.save(leader.storages.record().withPeerIfAbsent(peer, FakeStorageView.storageOf(peer)));
        }
        leader.on(new RequestVoteReply(2, B, true));
        leader.persisted();
    }

    private void replyWithVersion(NodeId peer, int version) {
        leader.storages.setVersion(peer, version);
        leader.on(new AppendEntriesReply(2, peer, new Matched(leader.log.last().index())));
    }

    private Refusal refusal(MembershipChange change) {
        Transition transition = leader.change(change);
        assertTrue(transition.writes().isEmpty(), "nothing has changed");
        return transition.refusal().orElseThrow();
    }

    @Test
    void upgradesOnceAllMembersSupportTheVersion() {
        replyWithVersion(B, 2);
        replyWithVersion(C, 3);

        leader.change(AGREEMENT);

        assertEquals(2, leader.view.configuration().version());
        assertEquals(Set.copyOf(THREE), leader.view.configuration().voters());
    }

    @Test
    void namesMembersThatDoNotSupportTheVersion() {
        replyWithVersion(B, 2);
        replyWithVersion(C, 1);

        Refusal refusal = refusal(AGREEMENT);

        assertFalse(refusal.maySucceedLater());
        assertEquals("[c] do not support protocol version 2 yet. Update them first.", refusal.reason());
        refusal(AGREEMENT.byForce());
    }

    @Test
    void waitsForMembersWithUnknownVersion() {
        replyWithVersion(B, 2);

        assertTrue(refusal(AGREEMENT).maySucceedLater(), "c has not answered this leader");
        replyWithVersion(C, 0);
        assertTrue(refusal(AGREEMENT).maySucceedLater(), "c has not reported its version");
        replyWithVersion(C, 2);
        leader.change(AGREEMENT);
        assertEquals(2, leader.view.configuration().version());
    }

    @Test
    void leavingMemberMustAlsoSupportTheVersion() {
        replyWithVersion(B, 2);
        replyWithVersion(C, 1);

        assertTrue(refusal(AGREEMENT.replacing(C, D, Member.at("127.0.0.1:4")))
                .reason()
                .startsWith("[c] do not support"));
    }

    private static SoloNode firstCandidate(int own, int ofB, int ofC) {
        SoloNode node = SoloNode.candidate(1, THREE, new InMemoryLog());
        node.storages.initialVersion = own;
        node.storages.setVersion(B, ofB);
        node.storages.setVersion(C, ofC);
        node.on(new RequestVoteReply(1, B, true));
        return node;
    }

    @ParameterizedTest
    @CsvSource({"4, 4, 4, 4", "4, 4, 3, 3", "2, 4, 3, 2", "4, 5, 5, 4", "4, 1, 0, 1"})
    void aGroupStartsWithTheHighestVersionThatAllMembersAccept(int own, int ofB, int ofC, int expected) {
        assertEquals(
                Optional.of(expected),
                firstCandidate(own, ofB, ofC).log.configurationAt(1).map(Configuration::version));
    }

    @Test
    void theFirstLeaderWaitsForTheVersionOfEveryMember() {
        SoloNode node = firstCandidate(4, 4, 0);
        assertTrue(node.state instanceof Candidate);

        node.storages.setVersion(C, 3);
        node.on(new RequestVoteReply(1, C, true));

        assertEquals(3, node.view.configuration().version());
    }

    @Test
    void aMajorityEventuallyStartsWithTheOldestVersion() {
        Candidate candidate = new Candidate(new TermAndVote(4, Optional.of(A)), 0, Set.of(A));
        SoloNode node = new SoloNode(A, THREE, new InMemoryLog(), candidate);
        node.storages.oldestVersion = 8;
        node.storages.initialVersion = 9;
        node.storages.setVersion(B, 9);

        node.on(new RequestVoteReply(4, B, true));

        assertEquals(Optional.of(8), node.log.configurationAt(1).map(Configuration::version));
    }

    @Test
    void aLeaderThatHasRaisedTheGroupAfterItsOwnRemovalStillStandsForElection() {
        Configuration three = Configuration.of(THREE);
        Configuration withoutA = Configuration.of(Set.of(B, C));
        InMemoryLog log = new InMemoryLog();
        for (Configuration each : List.of(three, withoutA, withoutA.speaking(8))) {
            log.apply(LogRewriter.configurationEntry(log.last(), 1, each));
        }
        SoloNode node = new SoloNode(
                A, THREE, log, new RoleState.Follower(new TermAndVote(1, Optional.empty()), 1, Optional.empty()));
        node.storages.oldestVersion = 8;

        assertTrue(node.view.wasVoterBefore(1));
    }
}
