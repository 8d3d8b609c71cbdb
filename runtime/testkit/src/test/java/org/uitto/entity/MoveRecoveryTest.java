package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Operations;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Recovers the former group of a move from a learner that has missed the cut, while the new group has later writes. */
@Tag("thorough")
@Timeout(120)
class MoveRecoveryTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final String FIRST = Notebook.KEY.group();
    private static final String LOG = "shared-main";
    private static final Optional<String> MAIN = Optional.of("main");
    private static final List<String> ANNA = List.of("anna");

    private final NotebookCluster cluster = NotebookCluster.stopped(1, 4);
    private final List<NodeId> initial = cluster.nodes().subList(0, 3);
    private final NodeId voter = cluster.nodes().getFirst();
    private final NodeId learner = cluster.nodes().get(3);

    @BeforeEach
    void start() {
        cluster.settings().initialVersion(ProtocolVersion.PRESENT);
        cluster.restart(CLIENT);
        cluster.nodes().forEach(node -> cluster.restart(node, initial));
        cluster.settle();
        cluster.write(ANNA, "before");
    }

    private Operations operator() {
        return cluster.startOperator(cluster.nodes()).raft().operations();
    }

    private void change(String group, MembershipChange change) {
        cluster.join(operator().changeMembers(group, change, LONG));
        cluster.settle();
    }

    private void leaveOneVoterAndALearner(String group) {
        change(group, MembershipChange.NONE.removing(initial.get(1)).removing(initial.get(2)));
        change(group, MembershipChange.NONE.addingLearner(learner, SimulatedCluster.memberAt(learner)));
    }

    private void cutOffLearner() {
        cluster.world().network().partition(List.of(learner), List.of(voter));
    }

    /** Moves the type, and cuts the learner off between the plan and the cut. */
    private void moveWithoutLearner(Optional<String> log) {
        CompletableFuture<GroupLayout> moved = cluster.client().move(log, LONG).toCompletableFuture();
        while (cluster.join(cluster.on(voter).layout(TIMEOUT)).pending().isEmpty()) {

            cluster.world().runFor(Duration.ofMillis(1));
        }
        cluster.world().runFor(Duration.ofMillis(20));
        cutOffLearner();
        cluster.join(moved);
        cluster.write(ANNA, "after");
    }

    private void lose(NodeId node) {
        cluster.wipe(node);
        cluster.world().network().healAll();
        cluster.settle();
    }

    private RecoveryOutcome recover(String group, NodeId... lost) {
        Operations operations = operator();
        RecoveryPlan plan = cluster.join(operations.recovery().plan(group, List.of(lost), TIMEOUT));
        return cluster.join(operations.recovery().carryOut(plan, LONG));
    }

    /** Recovers {@code group} while a node with an outdated layout writes, and requires that no acknowledged write is lost. */
    private void assertRecoveryKeepsAllWrites(String group, NodeId... lost) {
        List<String> acknowledged = new ArrayList<>(List.of("before", "after"));
        EntityNode sender =
                new EntityNode(cluster.processOf(learner).orElseThrow().raft());
        String former = group.equals(LOG) ? GroupLayout.nameOf(Notebook.KEY, 1) : group;
        for (int i = 0; i < 1_000; i++) {
            String line = "w" + i;
            cluster.world()
                    .after(
                            Duration.ofMillis(40L * i),
                            () -> cluster.world()
                                    .node(learner)
                                    .execute(() -> sender.<Integer>ask(
                                                    former,
                                                    replyTo -> new ShardingEnvelope<>(
                                                            "anna", new Notebook.Write(line, replyTo)),
                                                    TIMEOUT)
                                            .thenRun(() -> acknowledged.add(line))));
        }

        assertEquals(new RecoveryOutcome(RecoveryOutcome.Result.DONE, ""), recover(group, lost));

        cluster.world().runFor(Duration.ofMinutes(1));
        cluster.restart(CLIENT);
        assertEquals(String.join(" ", acknowledged), cluster.show("anna"));
        assertEquals(List.of(acknowledged.size() + 1), cluster.write(ANNA, "later"));
        assertEquals(List.of(), cluster.sliceProblems());
    }

    @Test
    void aMoveIsRefusedUntilTheLearnersOfTheFirstGroupHaveItsPlan() {
        leaveOneVoterAndALearner(FIRST);
        cutOffLearner();

        Throwable refusal = assertThrows(
                CompletionException.class, () -> cluster.join(cluster.client().move(MAIN, LONG)));

        assertTrue(refusal.toString().contains("members [n4] of " + FIRST + " have not stored"), refusal.toString());
        cluster.write(ANNA, "after");
        cluster.world().network().healAll();
        cluster.settle();
        cluster.join(cluster.client().move(MAIN, LONG));
        assertEquals("before after", cluster.show("anna"));
        assertEquals(List.of(), cluster.sliceProblems());
    }

    @Test
    void aRecoveryOfTheFirstGroupCompletesTheMove() {
        leaveOneVoterAndALearner(FIRST);
        moveWithoutLearner(MAIN);
        lose(voter);
        change(LOG, MembershipChange.NONE.removing(voter));

        assertRecoveryKeepsAllWrites(FIRST, voter);
    }

    @Test
    void theMoveIsNotCancelledAfterAnInterruptedRecovery() {
        leaveOneVoterAndALearner(FIRST);
        moveWithoutLearner(MAIN);
        lose(voter);
        cluster.dropIf((from, _) -> from.equals(SimulatedCluster.OPERATOR)
                && cluster.leaderOf(NotebookCluster.GROUP).isPresent());

        assertNotEquals(RecoveryOutcome.Result.DONE, recover(FIRST, voter).result());

        cluster.world().runFor(Duration.ofMinutes(1));
        cluster.restart(CLIENT);
        assertEquals("before after", cluster.show("anna"));
    }

    @Test
    void aRecoveryOfALogRepeatsTheCutOfATypeThatHasLeftIt() {
        cluster.join(cluster.client().move(MAIN, LONG));
        leaveOneVoterAndALearner(LOG);
        moveWithoutLearner(Optional.of("other"));
        lose(voter);

        assertRecoveryKeepsAllWrites(LOG, voter);
    }

    /** A replica that has restarted without a leader shows only its snapshot. */
    @Test
    void theNewGroupIsRecoveredFirstIfItCannotShowItsEntities() {
        leaveOneVoterAndALearner(FIRST);
        moveWithoutLearner(MAIN);
        cluster.settle();
        Stream.of(0, 1, 2)
                .map(initial::get)
                .forEach(node -> cluster.world().node(node).kill());
        cluster.restart(initial.get(2), initial);
        lose(voter);

        RecoveryOutcome early = recover(FIRST, voter);

        assertEquals(RecoveryOutcome.Result.REFUSED, early.result());
        assertTrue(early.reason().contains("Recover " + LOG + " first"), early.reason());
        assertEquals(
                RecoveryOutcome.Result.DONE, recover(LOG, voter, initial.get(1)).result());
        assertRecoveryKeepsAllWrites(FIRST, voter);
    }
}
