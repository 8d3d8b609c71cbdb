package org.uitto.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.core.FakeStorageView.storageOf;
import static org.uitto.core.Logs.at;
import static org.uitto.core.Logs.configuration;
import static org.uitto.core.Logs.configured;
import static org.uitto.core.Logs.entries;
import static org.uitto.core.Logs.log;
import static org.uitto.core.SoloNode.A;
import static org.uitto.core.SoloNode.B;
import static org.uitto.core.SoloNode.C;
import static org.uitto.core.SoloNode.FIVE;
import static org.uitto.core.SoloNode.THREE;
import static org.uitto.core.SoloNode.messagesTo;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.NodeIncarnation;

/** A node that may have lost acknowledged data does not vote until it is safe to readmit it; scenario A15. */
class RejoinRulesTest {
    private static final StorageId NEW = new StorageId(77);

    /** Node a of three, after losing its disk. */
    private static SoloNode rejoiningNode(long term, InMemoryLog log) {
        SoloNode node = new SoloNode(
                A, THREE, log, new Newcomer(new TermAndVote(term, Optional.empty()), 0, Optional.empty(), Set.of()));
        node.storages.save(StorageRecord.initial(NEW));
        return node;
    }

    private static HelloReply known(SoloNode node, NodeId peer, StorageId known) {
        return new HelloReply(0, peer, node.storages.ownStart(), known, false);
    }

    private static boolean savesAdmitted(Transition transition, boolean admitted) {
        return transition.writes().stream()
                .anyMatch(write ->
                        write instanceof StorageSaved saved && saved.value().admitted() == admitted);
    }

    @Test
    @DisplayName("A15 a rejoining node grants no vote and no pre-vote in any term")
    void givesNoVote() {
        SoloNode node = rejoiningNode(3, log());

        Transition asked = node.on(new RequestVote(4, B, at(3, 9), false));
        Transition preAsked = node.on(new RequestPreVote(4, C, at(3, 9)));

        assertEquals(List.of(new RequestVoteReply(4, A, false)), messagesTo(B, asked));
        assertEquals(List.of(new RequestPreVoteReply(4, A, 4, false)), messagesTo(C, preAsked));
        assertEquals(4, node.state.term());
        assertEquals(Optional.empty(), node.state.current().votedFor());
    }

    @Test
    @DisplayName("A15 a rejoining node does not campaign, and repeats its hello")
    void doesNotCampaign() {
        SoloNode node = rejoiningNode(3, log(1, 2, 3));

        Transition timeout = node.electionTimeout();

        assertInstanceOf(Newcomer.class, node.state);
        assertEquals(List.of(new Hello(3, A, node.storages.ownStart())), messagesTo(B, timeout));
        assertEquals(Transition.ElectionTimer.RESTART, timeout.timer());
    }

    @Test
    @DisplayName("A15 a rejoining node acknowledges no entries and confirms no leader")
    void acknowledgesNothing() {
        SoloNode node = rejoiningNode(0, log());

        Transition appended = node.on(new AppendEntries(3, B, at(0, 0), entries(1, 1, 3), 0));
        Transition beaten = node.on(new Heartbeat(3, B, 0, 5, false));
        Transition asked = node.on(new Heartbeat(3, B, 0, 5, true));

        assertEquals(at(3, 2), node.log.last());
        assertEquals(List.of(new AppendEntriesReply(3, A, new Stored(2))), messagesTo(B, appended));
        assertEquals(List.of(new Hello(3, A, node.storages.ownStart())), messagesTo(B, beaten));
        assertEquals(List.of(), messagesTo(B, asked));
        assertEquals(Optional.of(B), node.state.leader());
    }

    @Test
    @DisplayName("A15 a node is admitted only if no peer has seen it on another storage")
    void isAdmittedByAllPeersTogether() {
        SoloNode node = rejoiningNode(0, log());

        node.on(known(node, B, NEW));
        node.on(known(node, B, NEW));
        assertInstanceOf(Newcomer.class, node.state, "c has not been asked");
        node.on(known(node, C, storageOf(A)));
        assertInstanceOf(Newcomer.class, node.state, "c has seen another");

        Transition last = node.on(known(node, C, NEW));
        assertInstanceOf(Follower.class, node.state);
        assertTrue(savesAdmitted(last, true));
    }

    @Test
    @DisplayName("A15 a reply to an earlier incarnation does not admit a node")
    void ignoresAReplyToAnEarlierIncarnation() {
        SoloNode node = rejoiningNode(0, log());
        NodeIncarnation earlier = new NodeIncarnation(NEW, 1, 99);

        node.on(known(node, B, NEW));
        node.on(new HelloReply(0, C, earlier, NEW, false));

        assertInstanceOf(Newcomer.class, node.state);
    }

    @Test
    @DisplayName("A15 a rejoining node is admitted by a committed entry that names its storage")
    void isAdmittedByACommittedEntry() {
        SoloNode node = rejoiningNode(0, log());
        Configuration naming = configured(1).configurationAt(1).orElseThrow().with(A, NEW);
        node.on(new AppendEntries(3, B, at(0, 0), List.of(configuration(at(3, 1), naming)), 0));
        assertInstanceOf(Newcomer.class, node.state, "it may yet be replaced");
        node.on(new Heartbeat(3, B, 1, 5, true));

        Transition committed = node.on(new Heartbeat(3, B, 1, 6, true));

        assertInstanceOf(Follower.class, node.state);
        assertEquals(1, node.state.commitIndex());
        assertTrue(savesAdmitted(committed, true));
    }

    @Test
    @DisplayName("A15 a rejoining node is not admitted by an entry that names its earlier storage")
    void isNotAdmittedByAnEntryNamingItsOldStorage() {
        SoloNode node = rejoiningNode(0, log());

        node.on(new AppendEntries(
                3,
                B,
                at(0, 0),
                List.of(configuration(at(3, 1), configured(1).configurationAt(1).orElseThrow())),
                1));

        assertInstanceOf(Newcomer.class, node.state);
        assertEquals(1, node.state.commitIndex());
    }

    @Test
    @DisplayName("C25 the node of a single-node group admits itself")
    void aNodeAloneAdmitsItself() {
        SoloNode node =
                new SoloNode(A, List.of(A), log(), new Newcomer(TermAndVote.INITIAL, 0, Optional.empty(), Set.of()));

        Transition started = Rules.decide(Rules.of(node.view, node.state, node.nowNanos), Rules::onStarted);

        assertInstanceOf(Follower.class, started.next());
    }

    @Test
    @DisplayName("A15 a node that a peer has seen in a later incarnation rejoins with a new storage id")
    void rolledBackNodeBecomesNonVoting() {
        SoloNode node = SoloNode.follower(3, configured(1, 2));
        StorageId before = node.storages.record().own();

        Transition told = node.on(new HelloReply(5, B, node.storages.ownStart(), before, true));

        assertInstanceOf(Newcomer.class, node.state);
        assertTrue(savesAdmitted(told, false));
        assertNotEquals(before, node.storages.record().own());
    }

    @Test
    @DisplayName("A15 a restored old copy learns from the log that its storage was replaced")
    void restoredCopyLearnsThatItWasReplaced() {
        SoloNode node = SoloNode.follower(3, configured(1, 2));
        Configuration moved = configured(1).configurationAt(1).orElseThrow().with(A, NEW);

        node.on(new AppendEntries(4, B, at(2, 2), List.of(configuration(at(4, 3), moved)), 3));
        Transition told = node.on(new Heartbeat(4, B, 3, 5, true));

        assertInstanceOf(Newcomer.class, node.state);
        assertTrue(savesAdmitted(told, false));
    }

    @Test
    @DisplayName("A15 a peer remembers the first storage it has seen, and reports it on request")
    void aPeerRemembersTheFirstStorage() {
        SoloNode node = SoloNode.follower(3, log());
        NodeIncarnation first = new NodeIncarnation(storageOf(B), 1, 1);
        NodeIncarnation second = new NodeIncarnation(NEW, 1, 2);

        Transition greeted = node.on(new Hello(0, B, first));
        Transition again = node.on(new Hello(0, B, second));

        assertTrue(savesAdmitted(greeted, true), "it is saved before the reply is sent");
        assertEquals(List.of(new HelloReply(3, A, first, storageOf(B), false)), messagesTo(B, greeted));
        assertEquals(List.of(new HelloReply(3, A, second, storageOf(B), false)), messagesTo(B, again));
        assertFalse(savesAdmitted(again, true));
    }

    @Test
    @DisplayName("A15 a storage that has replaced another in the log is not the first")
    void replacementStorageIsNotConfirmedAsTheFirst() {
        Configuration readmitted =
                configured(1).configurationAt(1).orElseThrow().with(B, NEW);
        SoloNode node = SoloNode.follower(3, configured(1));
        node.on(new AppendEntries(3, C, at(1, 1), List.of(configuration(at(3, 2), readmitted)), 1));

        Transition greeted = node.on(new Hello(0, B, new NodeIncarnation(NEW, 1, 2)));
        Transition earlier = node.on(new Hello(0, B, new NodeIncarnation(storageOf(B), 2, 2)));

        assertEquals(storageOf(B), ((HelloReply) messagesTo(B, greeted).getFirst()).known());
        assertEquals(NEW, ((HelloReply) messagesTo(B, earlier).getFirst()).known());
    }

    @Test
    @DisplayName("A15 a storage that is the only one that the log has ever named may be the first")
    void theOnlyStorageThatTheLogNamesMayBeTheFirst() {
        SoloNode node = SoloNode.follower(3, configured(1));

        Transition greeted = node.on(new Hello(0, B, new NodeIncarnation(storageOf(B), 1, 2)));

        assertEquals(storageOf(B), ((HelloReply) messagesTo(B, greeted).getFirst()).known());
    }

    @Test
    @DisplayName("A15 nothing is confirmed to a node that was removed and has lost its disk")
    void removedNodeGetsNoConfirmation() {
        Configuration without = Configuration.of(List.of(A, C));
        SoloNode node = SoloNode.follower(3, log());
        node.on(new AppendEntries(3, C, at(0, 0), List.of(configuration(at(3, 1), without)), 1));

        Transition greeted = node.on(new Hello(0, B, new NodeIncarnation(NEW, 1, 2)));

        assertEquals(List.of(), messagesTo(B, greeted));
    }

    @Test
    @DisplayName("E24 if the configured initial members differ, nodes that some do not know are not admitted")
    void nodeMissingFromAPeersInitialMembersIsNotAdmitted() {
        Map<NodeId, SoloNode> nodes = new TreeMap<>();
        for (NodeId node : FIVE) {
            List<NodeId> named = node.equals(B) || node.equals(C) ? THREE : FIVE;
            nodes.put(
                    node,
                    new SoloNode(node, named, log(), new Newcomer(TermAndVote.INITIAL, 0, Optional.empty(), Set.of())));
        }

        for (SoloNode node : nodes.values()) {
            for (NodeId peer : node.view.configuration().peersOf(node.self)) {
                Transition greeted =
                        Objects.requireNonNull(nodes.get(peer)).on(new Hello(0, node.self, node.storages.ownStart()));
                messagesTo(node.self, greeted).forEach(node::on);
            }
        }

        List<NodeId> admitted = nodes.values().stream()
                .filter(node -> node.state instanceof Follower)
                .map(node -> node.self)
                .toList();
        assertEquals(THREE, admitted, "else a, d and e are a majority of five, and b and c of three");
    }

    @Test
    @DisplayName("A15 a readmitted node confirms nothing: it does not know what its earlier storage had seen")
    void readmittedNodeConfirmsNoStorage() {
        SoloNode node = SoloNode.follower(3, log());
        node.storages.save(StorageRecord.initial(storageOf(A)).withAdmission(StorageRecord.Admission.BY_THE_LOG));

        Transition greeted = node.on(new Hello(0, B, new NodeIncarnation(NEW, 1, 2)));

        assertEquals(List.of(), messagesTo(B, greeted));
    }

    @Test
    @DisplayName("A15 a peer detects a rolled-back disk by its incarnation")
    void peerDetectsARolledBackDisk() {
        SoloNode node = SoloNode.follower(3, log());
        node.storages.started(B, storageOf(B), 4);

        Transition greeted = node.on(new Hello(0, B, new NodeIncarnation(storageOf(B), 3, 1)));

        HelloReply reply = (HelloReply) messagesTo(B, greeted).getFirst();
        assertTrue(reply.forgotten());
    }

    @Test
    @DisplayName("A15 a readmitted node keeps its storage while it replays its log, also if it was removed since")
    void aRemovalDoesNotHideTheReadmission() {
        SoloNode node = SoloNode.follower(3, log());
        StorageId own = node.storages.record().own();
        Configuration earlier = configured(1).configurationAt(1).orElseThrow().with(A, NEW);
        var others = new TreeMap<>(earlier.members());
        others.remove(A);
        node.on(new AppendEntries(
                3,
                B,
                at(0, 0),
                List.of(
                        configuration(at(3, 1), earlier),
                        configuration(at(3, 2), earlier.with(A, own)),
                        configuration(at(3, 3), Configuration.of(others))),
                1));

        node.on(new Heartbeat(3, B, 1, 5, true));

        assertInstanceOf(Follower.class, node.state);
        assertEquals(own, node.storages.record().own());
    }
}
