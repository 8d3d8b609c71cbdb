package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.role.internal.RaftInput.StartPermit;

/** Tests which transitions of the started replicas allow further ones to start. The node has 16 permits. */
class StartPermitterTest {
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration TICK = Duration.ofMillis(50);

    private static final NodeId MEMBER = new NodeId("a");

    private NodeId self = MEMBER;
    private long nowNanos;
    private final List<Runnable> raftTasks = new ArrayList<>();
    private final List<Runnable> replicaTasks = new ArrayList<>();
    private boolean areReplicasBlocked;
    private final BehaviorTestKit<StartPermitter.Message> permitter =
            BehaviorTestKit.create(StartPermitter.create(new QueuedProbe(), 1, PERMIT_TIMEOUT, () -> nowNanos));
    private final List<TestInbox<RaftInput>> replicas = new ArrayList<>();

    private final class QueuedProbe implements StartPermitter.LoadProbe {
        @Override
        public void scheduleBehindRaft(Duration delay, Runnable task) {
            raftTasks.add(task);
        }

        @Override
        public void runBehindReplicas(Runnable task) {
            replicaTasks.add(task);
        }
    }

    /** Requests permits for {@code count} more replicas, and returns all replicas that have received one since the last call. */
    private List<StartPermitHolder> request(int count) {
        for (int i = 0; i < count; i++) {
            TestInbox<RaftInput> raft = TestInbox.create("raft-" + replicas.size());
            replicas.add(raft);
            permitter.run(new StartPermitter.RequestPermit(raft.getRef()));
        }
        return replicas.stream()
                .filter(TestInbox::hasMessages)
                .map(raft -> new StartPermitHolder(
                        raft.getRef(),
                        permitter.getRef(),
                        (StartPermit) raft.receiveMessage(),
                        self,
                        Configuration.of(List.of(MEMBER, new NodeId("b")))))
                .toList();
    }

    private void completeProbe() {
        if (!areReplicasBlocked) {
            replicaTasks.removeFirst().run();
        }
        raftTasks.removeFirst().run();
        permitter.selfInbox().getAllReceived().forEach(permitter::run);
    }

    /** Lets time pass on a node whose Raft actors keep up. */
    private void advance(Duration time) {
        for (int i = 0; i < time.dividedBy(TICK); i++) {
            nowNanos += TICK.toNanos();
            completeProbe();
        }
    }

    private static RoleState leaderless(long term) {
        return new RoleState.Follower(new TermAndVote(term, Optional.empty()), 0, Optional.empty());
    }

    private static RoleState following(long term) {
        return new RoleState.Follower(
                leaderless(term).current(), 0, Optional.of(new RoleState.LeaderContact(new NodeId("b"), 0)));
    }

    private void change(List<StartPermitHolder> holders, RoleState before, RoleState next) {
        holders.forEach(holder -> holder.onTransition(before, Transition.to(next), new InMemoryLog()));
        permitter.selfInbox().getAllReceived().forEach(permitter::run);
    }

    @Test
    void aNonMemberReturnsItsPermitOnceItHasLoadedItsLog() {
        self = new NodeId("joining");
        List<StartPermitHolder> started = request(32);

        change(started, leaderless(0), leaderless(0));

        assertEquals(16, request(0).size());
    }

    @Test
    void groupsWithoutAQuorumLoseTheirPermits() {
        List<StartPermitHolder> started = request(100);
        advance(PERMIT_TIMEOUT.minus(TICK));

        change(started, leaderless(0), leaderless(0));
        advance(TICK);

        assertEquals(16, request(1).size());
    }

    @Test
    void onlyOneGroupAtATimeStartsWhileElectionsKeepFailing() {
        List<StartPermitHolder> started = request(100);

        for (int term = 0; term < 10; term += 2) {
            change(started, leaderless(term), leaderless(term + 1));
            advance(PERMIT_TIMEOUT.dividedBy(2));
            change(started, leaderless(term + 1), leaderless(term + 2));
            advance(PERMIT_TIMEOUT.dividedBy(2));

            assertEquals(1, request(1).size());
            assertEquals(0, request(1).size());
        }
    }

    @Test
    void aGroupThatLosesItsLeaderHoldsAPermitUntilItHasTheNext() {
        List<StartPermitHolder> early = request(5);
        change(early, leaderless(0), following(1));
        assertEquals(16, request(100).size());
        advance(PERMIT_TIMEOUT.minus(TICK));

        change(early, following(1), leaderless(2));
        advance(TICK);
        assertEquals(11, request(1).size());

        change(early, leaderless(2), following(2));
        assertEquals(5, request(1).size());
    }

    @Test
    void aFirstElectionNeedsNoSecondPermit() {
        List<StartPermitHolder> started = request(100);
        change(started, leaderless(0), leaderless(1));

        change(started.subList(0, 1), leaderless(1), following(1));

        assertEquals(2, request(1).size(), "one permit was returned, and the fast start added one");
    }

    @Test
    void repeatedElectionsLowerTheLimitAndTheirPermitsTimeOut() {
        List<StartPermitHolder> three = request(100).subList(0, 3);
        change(three, leaderless(0), leaderless(1));
        change(three, leaderless(1), leaderless(2));

        advance(PERMIT_TIMEOUT);

        assertEquals(13, request(1).size());
    }

    @Test
    void onlyOneGroupAtATimeStartsWhileTheReplicasAreLateAlthoughElectionsSucceed() {
        List<StartPermitHolder> started = request(100);
        areReplicasBlocked = true;
        advance(Duration.ofSeconds(3));

        change(started, leaderless(0), following(1));

        assertEquals(1, request(1).size());
    }

    @Test
    void blockedHandlersNeitherLowerTheLimitNorExtendPermits() {
        request(100);
        areReplicasBlocked = true;
        advance(PERMIT_TIMEOUT);
        assertEquals(1, request(1).size());

        areReplicasBlocked = false;
        completeProbe();

        assertEquals(15, request(1).size());
    }

    @Test
    void noPermitTimesOutWhileTheRaftActorsAreLate() {
        request(100);
        nowNanos += PERMIT_TIMEOUT.multipliedBy(3).toNanos();
        assertEquals(0, request(1).size());

        completeProbe();
        assertEquals(0, request(1).size());

        advance(PERMIT_TIMEOUT);
        assertEquals(8, request(1).size());
    }

    @Test
    void noElectionIsReportedWhileNoGroupWaits() {
        StartPermitHolder holder = request(16).getFirst();

        holder.onTransition(leaderless(0), Transition.to(leaderless(1)), new InMemoryLog());

        assertFalse(permitter.selfInbox().hasMessages());
    }
}
