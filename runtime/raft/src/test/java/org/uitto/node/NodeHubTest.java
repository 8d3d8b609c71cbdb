package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.Quiescent;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.node.NodeHub.Hosted;
import org.uitto.node.NodeHub.HubSetup;
import org.uitto.node.NodeHub.Merged;
import org.uitto.node.NodeHub.Outgoing;
import org.uitto.node.NodeHub.QuiescentGroup;
import org.uitto.node.NodeHub.QuiescentGroups;
import org.uitto.node.NodeHub.QuiescentGroupsHeard;
import org.uitto.node.NodeHub.Quiesces;
import org.uitto.node.NodeHub.StillQuiescent;
import org.uitto.node.NodeHub.Wakes;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.LeaderQuiescent;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftInput.Wake;
import org.uitto.role.internal.SenderGroupAndVersion;

/** Tests that the messages of many groups are merged, and dispatched to the right group. */
class NodeHubTest {
    private static final NodeId SENDER = new NodeId("b");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String NOWHERE = "nowhere.invalid:7352~1";
    private static final Contact OWN = new Contact("own.invalid", 7352);

    private record Sent(Contact to, NodeHub.Message message) {}

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<Sent> sent = kit.createTestProbe();
    private final ActorRef<NodeHub.Message> hub = kit.spawn(NodeHub.create(new HubSetup(
            OWN,
            (to, message) -> sent.getRef().tell(new Sent(to, message)),
            Duration.ofMillis(20),
            Duration.ofSeconds(2),
            System::nanoTime,
            new SplittableRandom(1),
            true)));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static PeerEnvelope heartbeat(String group, long term) {
        return heartbeat(group, term, NOWHERE);
    }

    private static PeerEnvelope heartbeat(String group, long term, String contact) {
        return envelopeOf(group, contact, new Heartbeat(term, SENDER, term, 0, false));
    }

    private static PeerEnvelope envelopeOf(String group, String contact, PeerMessage message) {
        return new PeerEnvelope(
                new GroupId(group),
                new NodeIncarnation(new StorageId(message.term()), 1, 0),
                contact,
                message,
                SenderGroupAndVersion.UNAWARE);
    }

    private TestProbe<RaftInput> hosted(String group) {
        TestProbe<RaftInput> raft = kit.createTestProbe();
        hub.tell(new Hosted(new GroupId(group), raft.getRef()));
        return raft;
    }

    @Test
    @DisplayName("I5 each group gets its own heartbeat with its own term, and messages for unknown groups are dropped")
    void eachGroupGetsOnlyItsOwnMessages() {
        TestProbe<RaftInput> one = hosted("one");
        TestProbe<RaftInput> two = hosted("two");

        hub.tell(new Merged(List.of(heartbeat("one", 1), heartbeat("other", 99), heartbeat("two", 7))));
        hub.tell(new Merged(List.of(heartbeat("two", 8)))); // That of the first is lost, or late.
        hub.tell(new Merged(List.of(heartbeat("one", 2))));

        one.expectMessage(TIMEOUT, heartbeat("one", 1));
        one.expectMessage(TIMEOUT, heartbeat("one", 2));
        two.expectMessage(TIMEOUT, heartbeat("two", 7));
        two.expectMessage(TIMEOUT, heartbeat("two", 8));
    }

    @Test
    @DisplayName("I8 K1 a group that has started again gets its heartbeats, and its earlier start none")
    void onlyTheLatestIncarnationGetsMessages() {
        TestProbe<RaftInput> earlier = hosted("one");
        TestProbe<RaftInput> later = hosted("one");

        hub.tell(new Merged(List.of(heartbeat("one", 3))));

        later.expectMessage(TIMEOUT, heartbeat("one", 3));
        earlier.expectNoMessage(Duration.ofMillis(100));
    }

    @Test
    void preservesMessageOrderPerPeer() {
        Contact peer = new Contact("peer.invalid", 7352);
        List<PeerEnvelope> outgoing = List.of(
                heartbeat("one", 3),
                envelopeOf("two", NOWHERE, new RequestPreVote(3, SENDER, new LogPosition(2, 9))),
                envelopeOf("three", NOWHERE, new RequestVoteReply(3, SENDER, true)),
                heartbeat("four", 3));

        outgoing.forEach(envelope -> hub.tell(new Outgoing(peer, envelope)));

        List<PeerEnvelope> arrived = new ArrayList<>();
        while (arrived.size() < outgoing.size()) {
            Sent next = sent.receiveMessage(TIMEOUT);
            assertEquals(peer, next.to());
            arrived.addAll(((Merged) next.message()).envelopes());
        }
        assertEquals(outgoing, arrived);
    }

    private static QuiescentGroup quiescent(String group) {
        return new QuiescentGroup(new GroupId(group), new Quiescent(SENDER, 3, 7));
    }

    @Tag("thorough")
    @Test
    void sendsKeepAlivesForLedGroupsUntilTheyWake() {
        TestProbe<RaftInput> one = hosted("one");
        Contact follower = new Contact("follower.invalid", 7352);
        QuiescentGroup group = quiescent("one");
        hub.tell(new Quiesces(group.group(), group.quiescent(), List.of(follower), one.getRef()));

        QuiescentGroups list = (QuiescentGroups) sent.receiveMessage(TIMEOUT).message();
        assertEquals(new QuiescentGroups(OWN, follower, list.version(), 1, List.of(group)), list);
        hub.tell(new QuiescentGroupsHeard(follower, list.version(), true, List.of()));
        sent.fishForMessage(
                TIMEOUT,
                some -> some.equals(new Sent(follower, new StillQuiescent(OWN, follower, list.version())))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
        one.expectMessage(TIMEOUT, Wake.INSTANCE); // The follower has stopped replying.

        hub.tell(new Wakes(group.group()));
        hub.tell(new Outgoing(new Contact("last.invalid", 1), heartbeat("one", 1)));
        sent.fishForMessage(
                TIMEOUT,
                some -> some.to().equals(follower) ? FishingOutcomes.continueAndIgnore() : FishingOutcomes.complete());
        sent.expectNoMessage(Duration.ofMillis(100));
    }

    @Tag("thorough")
    @Test
    void acknowledgesKeepAlivesAndWakesFollowersOnTimeout() {
        TestProbe<RaftInput> one = hosted("one");
        Contact leader = new Contact("leader.invalid", 7352);
        Contact addressed = new Contact("alias.invalid", 7352);
        Sent answer = new Sent(leader, new QuiescentGroupsHeard(addressed, 9, true, List.of(new GroupId("stranger"))));

        hub.tell(new StillQuiescent(leader, addressed, 9));
        sent.expectMessage(TIMEOUT, new Sent(leader, new QuiescentGroupsHeard(addressed, 9, false, List.of())));
        hub.tell(new QuiescentGroups(leader, addressed, 9, 2, List.of(quiescent("one"), quiescent("stranger"))));
        one.expectMessage(TIMEOUT, new LeaderQuiescent(quiescent("one").quiescent(), "leader.invalid:7352"));
        sent.expectMessage(TIMEOUT, answer);
        hub.tell(new Quiesces(new GroupId("one"), quiescent("one").quiescent(), List.of(), one.getRef()));
        hub.tell(new StillQuiescent(leader, addressed, 9));
        sent.expectMessage(TIMEOUT, answer);

        one.expectMessage(TIMEOUT, Wake.INSTANCE);
    }

    @Test
    void ownPauseDoesNotWakeGroups() {
        AtomicLong clock = new AtomicLong();
        TestProbe<RaftInput> one = kit.createTestProbe();
        ActorRef<NodeHub.Message> halting = leadingOfOne(clock, one);

        for (int i = 0; i < 10; i++) {
            clock.addAndGet(Duration.ofMinutes(1).toNanos());
            StillQuiescent still = (StillQuiescent) sent.receiveMessage(TIMEOUT).message();
            halting.tell(new QuiescentGroupsHeard(still.to(), still.version(), true, List.of()));
        }

        one.expectNoMessage(Duration.ofMillis(100));
    }

    @Tag("thorough")
    @Test
    void constantlyDelayedHubStillDetectsTimeouts() {
        AtomicLong clock = new AtomicLong();
        TestProbe<RaftInput> one = kit.createTestProbe();
        leadingOfOne(clock, one);

        sent.awaitAssert(TIMEOUT, () -> {
            clock.addAndGet(Duration.ofMinutes(1).toNanos());
            one.expectMessage(Duration.ofMillis(50), Wake.INSTANCE);
            return null;
        });
    }

    /**
     * Starts a hub with {@code clock} on whose node {@code raft} leads a quiescent group; the follower has acknowledged
     * that.
     */
    private ActorRef<NodeHub.Message> leadingOfOne(AtomicLong clock, TestProbe<RaftInput> raft) {
        ActorRef<NodeHub.Message> leading = kit.spawn(NodeHub.create(new HubSetup(
                OWN,
                (to, message) -> sent.getRef().tell(new Sent(to, message)),
                Duration.ofMillis(20),
                Duration.ofMillis(400),
                clock::get,
                new SplittableRandom(1),
                false)));
        Contact follower = new Contact("follower.invalid", 7352);
        QuiescentGroup group = quiescent("one");
        leading.tell(new Quiesces(group.group(), group.quiescent(), List.of(follower), raft.getRef()));
        long version = ((QuiescentGroups) sent.receiveMessage(TIMEOUT).message()).version();
        leading.tell(new QuiescentGroupsHeard(follower, version, true, List.of()));
        return leading;
    }

    @Test
    void reportsAStoppedReplicaAsUnknown() {
        TestProbe<RaftInput> one = hosted("one");
        Contact leader = new Contact("leader.invalid", 7352);
        one.stop();
        QuiescentGroups list = new QuiescentGroups(leader, OWN, 9, 1, List.of(quiescent("one")));

        sent.awaitAssert(TIMEOUT, () -> {
            hub.tell(list);
            sent.expectMessage(
                    Duration.ofSeconds(1),
                    new Sent(leader, new QuiescentGroupsHeard(OWN, 9, true, List.of(new GroupId("one")))));
            return null;
        });
    }

    @Test
    void notifiesAllGroupsOfALeadersCrash() throws IOException {
        TestProbe<RaftInput> one = hosted("one");
        TestProbe<RaftInput> two = hosted("two");
        ServerSocket leader = new ServerSocket(PortAllocator.next(), 10, InetAddress.getLoopbackAddress());
        PeerEnvelope heartbeat = heartbeat("one", 3, "127.0.0.1:" + leader.getLocalPort() + "~1");
        hub.tell(new Merged(List.of(heartbeat)));
        Socket watching = leader.accept();

        leader.close();
        watching.close();

        one.expectMessage(TIMEOUT, heartbeat);
        one.expectMessage(TIMEOUT, new PeerCrashed(SENDER));
        two.expectMessage(TIMEOUT, new PeerCrashed(SENDER));
    }
}
