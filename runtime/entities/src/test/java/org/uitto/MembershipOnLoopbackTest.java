package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;

/** Tests membership changes requested by a client while the actor keeps running. */
@Tag("acceptance")
class MembershipOnLoopbackTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config IN_MEMORY = ConfigFactory.parseString("""
        uitto.log.journal = "pekko.persistence.journal.inmem"
        uitto.proxy { give-up-after = 60 s, ask-around-interval = 100 ms }
        """);
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster;
    private ActorSystem<Void> client;

    @BeforeEach
    void start() throws Exception {
        cluster = new LoopbackCluster(IN_MEMORY, "a", "b", "c", "d", "e", "f", "g").withJoining("d", "e", "f", "g");
        List.of("a", "b", "c").forEach(this::startNode);
        client = cluster.startClient("client");
        assertEquals(1, increment(client));
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            assertEquals(2, votingPeerCount(leader().value())); // One peer was enough for the increment.
        });
    }

    private long votingPeerCount(String leader) {
        return status(leader).group().peers().stream()
                .filter(peer -> peer.matchIndex() > 0 && peer.standing() == PeerStatus.Standing.COUNTS)
                .count();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startNode(String node) {
        Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("one", Counter::new));
    }

    private static long increment(ActorSystem<Void> system) throws Exception {
        return AskPattern.<Counter.Command, Long>ask(
                        Raft.get(system).ref(Counter.Command.class, "one"),
                        replyTo -> new Counter.Increment(1, replyTo),
                        TIMEOUT,
                        system.scheduler())
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    private MembershipOutcome change(MembershipChange change, Duration timeout) {
        return Raft.get(client)
                .operations()
                .changeMembers("one", change, timeout)
                .toCompletableFuture()
                .orTimeout(90, TimeUnit.SECONDS)
                .join();
    }

    private Member atD() {
        return Member.at(cluster.contact("d"));
    }

    private NodeId leader() {
        return TestProbe.create(client)
                .awaitAssert(
                        TIMEOUT,
                        () -> List.of("a", "b", "c").stream()
                                .filter(node -> role(node) == Role.LEADER)
                                .map(NodeId::new)
                                .findFirst()
                                .orElseThrow(() -> new AssertionError("No leader")));
    }

    private Role role(String node) {
        return status(node).group().role();
    }

    private ReplicaStatus status(String node) {
        try {
            return Raft.get(client)
                    .operations()
                    .status("one", cluster.contact(node), TIMEOUT)
                    .toCompletableFuture()
                    .get(90, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aMemberIsReplacedByANodeThatKnewOnlyContactPoints() throws Exception {
        startNode("d");

        MembershipOutcome outcome = change(MembershipChange.NONE.replacing(C, D, atD()), TIMEOUT);

        assertEquals(Result.DONE, outcome.result(), outcome.reason());
        assertEquals(Set.of(A, B, D), outcome.configuration().orElseThrow().voters());
        cluster.stop("c");
        assertEquals(2, increment(client));
        assertEquals(3, increment(cluster.system("d")));
        for (MembershipChange again :
                List.of(MembershipChange.NONE.adding(D, atD()), MembershipChange.NONE.replacing(C, D, atD()))) {
            MembershipOutcome asBefore = change(again, TIMEOUT);
            assertEquals(Result.DONE, asBefore.result(), "A repeated change is a no-op. " + asBefore.reason());
        }
    }

    @Tag("thorough")
    @Test
    void aRemovedLeaderStepsDownAndCanBeStopped() throws Exception {
        NodeId leader = leader();

        MembershipOutcome outcome = change(MembershipChange.NONE.removing(leader), TIMEOUT);

        assertEquals(Result.DONE, outcome.result(), outcome.reason());
        cluster.stop(leader.value());
        assertEquals(2, increment(client));
    }

    @Tag("thorough")
    @Test
    void refusesAnInvalidChangeWithTheReason() throws Exception {
        MembershipOutcome nonMember = change(MembershipChange.NONE.removing(D), TIMEOUT);
        assertEquals(Result.REFUSED, nonMember.result());
        assertTrue(nonMember.reason().startsWith("[d] are not members of the group"), nonMember.reason());

        MembershipOutcome all =
                change(MembershipChange.NONE.removing(A).removing(B).removing(C), TIMEOUT);
        assertEquals(Result.REFUSED, all.result());
    }

    @Tag("thorough")
    @Test
    void aChangeWaitingForANodeCanBeCancelledOrCompleted() throws Exception {
        TestProbe.create(client)
                .awaitAssert(
                        TIMEOUT,
                        () -> { // A busy leader may not start the change within so short a timeout.
                            MembershipOutcome waiting =
                                    change(MembershipChange.NONE.adding(D, atD()), Duration.ofSeconds(2));
                            assertEquals(Result.UNDER_WAY, waiting.result());
                            assertTrue(
                                    waiting.reason().startsWith("Waiting for [d] to catch up with the log of one."),
                                    waiting.reason());
                            return null;
                        });

        MembershipOutcome takenBack = change(MembershipChange.NONE.removing(D), TIMEOUT);
        assertEquals(Result.DONE, takenBack.result(), takenBack.reason());

        change(MembershipChange.NONE.adding(D, atD()), Duration.ofSeconds(1));
        startNode("d");
        MembershipOutcome done = change(MembershipChange.NONE.adding(D, atD()), TIMEOUT);
        assertEquals(Result.DONE, done.result(), done.reason());
        assertEquals(Set.of(A, B, C, D), done.configuration().orElseThrow().voters());
    }

    @Test
    @Tag("long")
    void nonMembersFindTheGroupAfterAllContactPointsAreReplaced() throws Exception {
        List<String> coming = List.of("d", "e", "f");
        coming.forEach(this::startNode);
        ActorSystem<Void> idle = cluster.startClient("idle");
        assertEquals(2, increment(idle));
        ActorSystem<Void> saving = cluster.startClient("saving");
        startNode("g");

        MembershipOutcome outcome = change(
                MembershipChange.NONE
                        .replacing(A, D, atD())
                        .replacing(B, new NodeId("e"), Member.at(cluster.contact("e")))
                        .replacing(C, new NodeId("f"), Member.at(cluster.contact("f"))),
                TIMEOUT);
        assertEquals(Result.DONE, outcome.result(), outcome.reason());
        for (ActorSystem<Void> system : List.of(idle, cluster.system("g"))) {
            TestProbe.create(system).awaitAssert(TIMEOUT, () -> {
                List<String> known = Raft.get(system)
                        .proxies()
                        .contactsOf(new GroupId("one"))
                        .all();
                assertTrue(
                        known.containsAll(coming.stream().map(cluster::contact).toList()), known.toString());
                return known;
            });
        }
        backup(saving, "first");
        List.of("a", "b", "c").forEach(cluster::stop);

        assertEquals(3, increment(idle));
        assertEquals(4, increment(cluster.system("g")));
        backup(saving, "second");
    }

    private void backup(ActorSystem<Void> system, String file) throws Exception {
        BackupReport report = Raft.get(system)
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), folder.resolve(file), Optional.empty(), Duration.ofSeconds(20)))
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
        assertEquals(Map.of(), report.failed());
    }

    @Tag("thorough")
    @Test
    void reportsNotLeaderWhenAllNodesAreDown() throws Exception {
        List.of("a", "b", "c").forEach(cluster::stop);

        MembershipOutcome outcome = change(MembershipChange.NONE.removing(C), Duration.ofSeconds(1));

        assertEquals(Result.NOT_LEADER, outcome.result());
    }

    @Tag("thorough")
    @Test
    void refusesANodeWithADifferentName() throws Exception {
        String atA = cluster.contact("a");

        MembershipOutcome taken = change(MembershipChange.NONE.adding(D, Member.at(atA)), TIMEOUT);
        assertEquals(Result.REFUSED, taken.result(), taken.reason());
        assertTrue(taken.reason().startsWith("The node at " + atA + " is a, not d."), taken.reason());
        startNode("d");
        MembershipOutcome misnamed = change(MembershipChange.NONE.replacing(C, new NodeId("e"), atD()), TIMEOUT);
        assertEquals(Result.REFUSED, misnamed.result(), misnamed.reason());
        assertTrue(misnamed.reason().contains(" is d, not e."), misnamed.reason());

        assertEquals(2, increment(client));
        assertEquals(
                Set.of(A, B, C),
                status(leader().value()).group().configuration().members().keySet());
    }

    @Tag("thorough")
    @Test
    void aMemberCorrectsItsOwnAddress() throws Exception {
        MembershipOutcome moved = change(MembershipChange.NONE.replacing(A, A, atD()), TIMEOUT);

        assertEquals(Result.DONE, moved.result(), moved.reason());
        assertEquals(Set.of(A, B, C), moved.configuration().orElseThrow().voters());
        assertEquals(atD().contact(), moved.configuration().orElseThrow().contactOf(A));
        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(
                        Optional.of(cluster.contact("a")),
                        status(leader().value()).group().configuration().contactOf(A)));
        assertEquals(2, increment(client));
    }

    @Tag("thorough")
    @Test
    void twoMovedNodesReconnectWithoutTheThird() throws Exception {
        NodeId third = leader();
        List<String> moving = List.of("a", "b", "c").stream()
                .filter(node -> !node.equals(third.value()))
                .toList();

        for (String node : moving) {
            cluster.stop(node);
            cluster.move(node);
            startNode(node);
            waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                String leader = leader().value();
                assertEquals(
                        Optional.of(cluster.contact(node)),
                        status(leader).group().configuration().contactOf(new NodeId(node)));
                assertEquals(2, votingPeerCount(leader));
            });
        }
        cluster.stop(third.value());

        assertEquals(2, increment(cluster.system(moving.getFirst())));
    }
}
