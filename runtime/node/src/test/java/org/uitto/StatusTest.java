package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.ProtocolEvent.Message;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;

/** Tests group status: queries, the stream of changes, and protocol events. */
class StatusTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config IN_MEMORY =
            ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\"");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final ConcurrentLinkedQueue<ProtocolEvent> EVENTS_OF_A = new ConcurrentLinkedQueue<>();

    private static LoopbackCluster cluster;
    private static ActorSystem<Void> a;
    private static Runnable removeTap;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LoopbackCluster(IN_MEMORY, "a", "b", "c");
        a = cluster.startNode("a");
        removeTap = Raft.get(a).operations().tap(EVENTS_OF_A::add);
        List<ActorSystem<Void>> systems = List.of(a, cluster.startNode("b"), cluster.startNode("c"));
        for (ActorSystem<Void> system : systems) {
            Raft.get(system).start(ReplicatedActor.of("one", Counter::new));
            Raft.get(system).start(ReplicatedActor.of("two", Counter::new));
        }
        increment();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static long increment() throws Exception {
        ActorRef<Counter.Command> one = Raft.get(a).ref(Counter.Command.class, "one");
        return AskPattern.<Counter.Command, Long>ask(
                        one, replyTo -> new Counter.Increment(1, replyTo), TIMEOUT, a.scheduler())
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    private static NodeStatus statuses(Raft asker, String node) throws Exception {
        return asker.operations()
                .statuses(cluster.contact(node), TIMEOUT)
                .toCompletableFuture()
                .get(90, TimeUnit.SECONDS);
    }

    @Test
    void reportsAllGroupsOfANodeSortedByName() throws Exception {
        Raft client = Raft.get(cluster.startClient("client"));

        NodeStatus remote = statuses(client, "b");
        NodeStatus local =
                Raft.get(a).operations().statuses(TIMEOUT).toCompletableFuture().get(90, TimeUnit.SECONDS);

        assertEquals(List.of("one", "two"), names(remote));
        assertEquals(List.of("one", "two"), names(local));
        assertEquals(List.of(), remote.unresponsive());
        assertTrue(remote.groups().stream()
                .allMatch(status -> status.group().node().equals(B)));
        assertTrue(
                local.groups().stream().allMatch(status -> status.group().node().equals(A)));
    }

    private static List<String> names(NodeStatus status) {
        return status.groups().stream()
                .map(group -> group.group().group().value())
                .toList();
    }

    @Test
    void theLeaderReportsTheProgressOfItsPeers() {

        ReplicaStatus leading =
                waitAtMost(TIMEOUT).ignoreExceptions().until(StatusTest::leaderOfOne, StatusTest::hasAllCaughtUp);

        assertEquals(Set.of(A, B, C), leading.group().configuration().voters());
        assertEquals(leading.group().node(), leading.group().leader().orElseThrow());
        assertEquals(leading.group().node(), leading.group().votedFor().orElseThrow());
        assertEquals(leading.group().lastLog().index(), leading.group().log().durableIndex());
        assertEquals(1, leading.group().log().firstIndex());
        assertTrue(leading.group().log().lengthBytes() > 0);
    }

    @Test
    void transfersLeadershipAtAClientsRequest() {
        Raft client = Raft.get(cluster.startClient("transferring client"));
        TestProbe<Object> waiter = TestProbe.create(a);

        waiter.awaitAssert(
                TIMEOUT,
                () -> { // On a busy machine, the first attempts may time out.
                    TransferOutcome outcome = client.operations()
                            .transferLeadership("one", Optional.empty(), TIMEOUT)
                            .toCompletableFuture()
                            .join();
                    assertEquals(TransferOutcome.Result.TRANSFERRED, outcome.result());
                    assertTrue(outcome.leader().isPresent());
                    return outcome;
                });
    }

    private static ReplicaStatus leaderOfOne() {
        try {
            for (String node : List.of("a", "b", "c")) {
                for (ReplicaStatus status : statuses(Raft.get(a), node).groups()) {
                    if (status.group().group().value().equals("one")
                            && status.group().role() == Role.LEADER) {
                        return status;
                    }
                }
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        throw new AssertionError("No leader");
    }

    private static boolean hasAllCaughtUp(ReplicaStatus leading) {
        List<PeerStatus> peers = leading.group().peers();
        return peers.size() == 2
                && leading.group().disk().writesUnderWay() == 0
                && peers.stream()
                        .allMatch(peer -> peer.lagEntries() == 0
                                && peer.inFlightMessages() == 0
                                && peer.mode() == PeerStatus.Mode.REPLICATE
                                && peer.standing() == PeerStatus.Standing.COUNTS
                                && peer.matchIndex()
                                        == leading.group().lastLog().index()
                                && peer.nextIndex() == peer.matchIndex() + 1);
    }

    @Test
    void aWatchReportsEachChangeOnce() throws Exception {
        TestProbe<StatusChange> listener = TestProbe.create(a);
        Raft.get(a).operations().watch(Duration.ofMillis(20), listener.getRef());
        List<ReplicaStatus> received = new ArrayList<>();
        ReplicaStatus first = nextOfOne(listener, received);
        long before = first.appliedIndex();

        increment();
        ReplicaStatus last = first;
        while (last.appliedIndex() <= before) {
            last = nextOfOne(listener, received);
        }

        for (int i = 1; i < received.size(); i++) {
            assertNotEquals(received.get(i - 1).withoutTimes(), received.get(i).withoutTimes());
        }
    }

    private static ReplicaStatus nextOfOne(TestProbe<StatusChange> listener, List<ReplicaStatus> received) {
        StatusChange change = listener.receiveMessage(TIMEOUT);
        while (!change.group().equals(new GroupId("one"))) {
            change = listener.receiveMessage(TIMEOUT);
        }
        ReplicaStatus status = ((StatusChange.Changed) change).status();
        received.add(status);
        return status;
    }

    @Test
    void aTapReportsRolesIndexesAndMessages() throws Exception {
        increment();

        assertTapped(event ->
                event instanceof RoleChanged changed && changed.leader().isPresent());
        assertTapped(event -> event instanceof LogMoved moved && moved.commitIndex() > 1);
        assertTapped(event -> event instanceof Message message
                && message.type().equals("AppendEntries")
                && message.entryCount() > 0
                && message.index() > 1);
        assertTapped(event ->
                event instanceof Message message && message.type().equals("AppendEntriesReply") && !message.refused());
        assertEquals(
                Set.of("one", "two"),
                EVENTS_OF_A.stream().map(event -> event.group().value()).collect(Collectors.toSet()));
        removeTap.run();
    }

    private static void assertTapped(Predicate<ProtocolEvent> expected) {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertTrue(EVENTS_OF_A.stream().anyMatch(expected)));
    }
}
