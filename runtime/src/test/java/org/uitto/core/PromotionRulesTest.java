package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.Logs.configured;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.D;
import static org.uitto.core.SoloNode.LIMITS;
import static org.uitto.core.SoloNode.THREE;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.RoleState.Candidate;
import org.uitto.log.Configuration;
import org.uitto.log.EntryKind;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.StorageId;
import org.uitto.log.TermAndVote;

/** When a learner becomes a voter, and a good voter is let go for it. Node a leads b and c in term 2, and d is to take c's place. */
class PromotionRulesTest {
    private final SoloNode leader =
            new SoloNode(A, THREE, configured(1), new Candidate(new TermAndVote(2, Optional.of(A)), 0, Set.of(A)));

    PromotionRulesTest() {
        for (NodeId peer : List.of(B, C)) {
            leader.storages.started(peer, KnownStorages.storageOf(peer), 1);
            leader.storages.save(leader.storages.record().withPeerIfAbsent(peer, KnownStorages.storageOf(peer)));
        }
        leader.on(new RequestVoteReply(2, B, true));
        allIsOn(B);
        allIsOn(C);
    }

    private long last() {
        return leader.log.last().index();
    }

    /** The leader's own disk has all of its log, and so has that of {@code peer}. */
    private void allIsOn(NodeId peer) {
        leader.persisted();
        leader.on(new AppendEntriesReply(2, peer, new Matched(last())));
    }

    private void write() {
        leader.propose(Payloads.single(EntryKind.NO_OP, new byte[0]));
        leader.replicate();
    }

    private Configuration configuration() {
        return leader.view.configuration();
    }

    /** d has been admitted as a learner, and the entry that says so is committed and was sent to it. */
    private void admitD() {
        beginToAdmitD();
        allIsOn(B);
        assertEquals(last(), leader.leader().commitIndex());
    }

    private void beginToAdmitD() {
        leader.change(MembershipChange.NONE.replacing(C, D, Member.at("127.0.0.1:4")));
        allIsOn(B);
        leader.storages.started(D, new StorageId(0xd), 1);
        leader.replicate();
        leader.on(new AppendEntriesReply(2, D, new Stored(last())));
        leader.replicate();
        assertEquals(Optional.of(new StorageId(0xd)), configuration().storageOf(D));
    }

    /** d says that it has a say, and is asked for its last entry; its disk hangs, so it does not answer that. */
    private void dAnswersHeartbeats() {
        leader.on(new HeartbeatReply(2, D, 0, false));
        leader.replicate();
        leader.heartbeatTick();
    }

    @Test
    @DisplayName("E20 a learner whose disk hangs is not promoted, however long it answers, and no good voter is let go")
    void whatWasSentPromotesNobody() {
        admitD();

        for (int tick = 0; tick < 50; tick++) {
            dAnswersHeartbeats();
            allIsOn(B);
            allIsOn(C);
            leader.nowNanos += LIMITS.resendNanos() / 2;
        }

        assertFalse(configuration().isJoint());
        assertEquals(Set.of(A, B, C), configuration().voters());
        allIsOn(D);
        assertTrue(configuration().isJoint(), "its disk works again");
    }

    @Test
    @DisplayName("E20 a learner that lacks something committed on its disk is not promoted")
    void whoeverLacksWhatIsCommittedIsNotPromoted() {
        admitD();
        write();
        allIsOn(B);

        leader.on(new AppendEntriesReply(2, D, new Matched(last() - 1)));
        assertFalse(configuration().isJoint());
        leader.on(new AppendEntriesReply(2, D, new Matched(last())));

        assertTrue(configuration().isJoint());
    }

    @Test
    @DisplayName("E20 one that has started anew may have lost what it had acknowledged")
    void anAcknowledgementFromBeforeAStartPromotesNobody() {
        beginToAdmitD();
        leader.on(new AppendEntriesReply(2, D, new Matched(last())));
        leader.peerRestarted(D);

        allIsOn(B);

        assertFalse(configuration().isJoint());
        leader.on(new AppendEntriesReply(2, D, new Matched(last())));
        assertTrue(configuration().isJoint());
    }

    @Test
    void aLearnerThatIsAlwaysAMomentBehindIsPromotedInTheEnd() {
        admitD();
        leader.on(new AppendEntriesReply(2, D, new Matched(last() - 1)));
        int writes = 0;

        while (!configuration().isJoint() && writes++ < 100) {
            write();
            allIsOn(B); // Committed before d has it.
            leader.nowNanos += 10;
            write();
            leader.on(new AppendEntriesReply(2, D, new Matched(last() - 2)));
        }

        assertTrue(configuration().isJoint());
        assertTrue(writes * 10L >= LIMITS.electionTimeoutMaxNanos(), "after " + writes + " writes");
    }

    @Test
    @DisplayName("E21 a voter is not let go while the disk of one that is to stay hangs")
    void thoseWhoStayMustHaveTheChangeOnTheirDisks() {
        leader.change(MembershipChange.NONE.removing(B));
        allIsOn(B);
        leader.on(new HeartbeatReply(2, C, 0, false));
        leader.heartbeatTick();

        assertFalse(configuration().isJoint(), "c answers, and its disk has not acknowledged anything since");
        allIsOn(C);
        assertTrue(configuration().isJoint());
    }
}
