package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.role.internal.ForeignGroupFilter.Origin;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

class StrangersTest {
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeIncarnation START = new NodeIncarnation(new StorageId(2), 1, 10);
    private static final Optional<GroupIdentity> OURS = Optional.of(new GroupIdentity(1));
    private static final Optional<GroupIdentity> THEIRS = Optional.of(new GroupIdentity(2));
    private static final StorageId LOST = new StorageId(3);

    private final ForeignGroupFilter strangers = new ForeignGroupFilter();

    private Origin heard(PeerMessage message, SenderInfo allegiance) {
        return strangers.originOf(new PeerEnvelope(new GroupId("one"), START, "host:7", message, allegiance), OURS);
    }

    private static Heartbeat leads(NodeId node) {
        return new Heartbeat(1, node, 0, 0, false);
    }

    @Test
    void tellsThePeersOfItsGroupFromOthers() {
        assertEquals(Origin.PEER, heard(leads(B), SenderInfo.declaring(OURS)));
        assertEquals(Origin.PEER, heard(leads(B), SenderInfo.declaring(Optional.empty())), "it has yet to learn it");
        assertEquals(Origin.PEER, heard(leads(B), SenderInfo.UNAWARE), "version 0.1 knows only names");
        assertEquals(Origin.FOREIGN, heard(leads(B), SenderInfo.declaring(THEIRS)));
    }

    @Test
    void believesNobodyWhoCouldSayMoreExceptAGreeting() {
        assertEquals(Origin.UNDECLARED, heard(leads(B), SenderInfo.SILENT));
        assertEquals(Origin.PEER, heard(new Hello(1, B, START), SenderInfo.SILENT));
    }

    @Test
    void saysItsGroupOnlyToThoseWhoUnderstand() {
        assertEquals(SenderInfo.SILENT, strangers.senderInfoFor(B, OURS));
        heard(leads(B), SenderInfo.UNAWARE);
        assertEquals(SenderInfo.SILENT, strangers.senderInfoFor(B, OURS));
        heard(new Hello(1, B, START), SenderInfo.SILENT);
        assertEquals(SenderInfo.declaring(OURS), strangers.senderInfoFor(B, OURS));
        heard(leads(B), SenderInfo.UNAWARE);
        assertEquals(SenderInfo.SILENT, strangers.senderInfoFor(B, OURS), "it was taken back to version 0.1");
    }

    @Test
    void knowsTheGroupThatHasTakenItsPlaceWhoeverSaysSo() {
        Optional<GroupIdentity> successor = Optional.of(OURS.get().successor(77));

        assertFalse(isSuccessors(THEIRS, OURS), "any other group is none");
        assertFalse(isSuccessors(OURS, OURS));
        assertFalse(isSuccessors(successor, Optional.empty()), "it can't tell");
        assertEquals(Optional.empty(), strangers.succeededBy());
        assertTrue(isSuccessors(successor, OURS));
        assertEquals(Optional.of(C), strangers.succeededBy());
    }

    private boolean isSuccessors(Optional<GroupIdentity> told, Optional<GroupIdentity> known) {
        return strangers.isFromSuccessor(
                new PeerEnvelope(
                        new GroupId("one"), START, "host:7", new Hello(1, C, START), SenderInfo.declaring(told)),
                known,
                LOST);
    }

    @Test
    void aLostNodeIsToldHoweverItAsksAndVersion01OnlyIfItActs() {
        Optional<GroupIdentity> successor = Optional.of(OURS.get().successor(77));
        Hello hello = new Hello(1, B, START);

        assertTrue(ForeignGroupFilter.isFromPredecessor(from(hello, SenderInfo.declaring(OURS)), successor));
        assertFalse(ForeignGroupFilter.isFromPredecessor(from(hello, SenderInfo.declaring(OURS)), OURS));
        assertFalse(ForeignGroupFilter.isFromPredecessor(from(hello, SenderInfo.SILENT), successor));
        assertEquals(Origin.UNDECLARED, ForeignGroupFilter.originOfLostNode(from(hello, SenderInfo.SILENT)));
        assertEquals(
                Origin.FOREIGN,
                ForeignGroupFilter.originOfLostNode(from(hello, SenderInfo.UNAWARE)),
                "it would greet back for ever");
        assertEquals(Origin.UNDECLARED, ForeignGroupFilter.originOfLostNode(from(leads(B), SenderInfo.UNAWARE)));
    }

    private static PeerEnvelope from(PeerMessage message, SenderInfo allegiance) {
        return new PeerEnvelope(new GroupId("one"), START, "host:7", message, allegiance);
    }

    @Test
    void aNodeThatWasGivenUpBeforeItKnewOfAnyGroupIsToldByWhereItHasItsData() {
        heard(new Hello(1, B, START), SenderInfo.SILENT);
        strangers.recordStorage(B, LOST, true);
        SenderInfo told = strangers.senderInfoFor(B, OURS);

        assertTrue(isSuccessors(told.group(), Optional.empty()));
        strangers.recordStorage(B, START.storage(), false);
        assertEquals(SenderInfo.declaring(OURS), strangers.senderInfoFor(B, OURS), "it has other data now");
    }
}
