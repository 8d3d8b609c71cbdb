package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.role.internal.PeerIncarnations.SenderIncarnation;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

class PeerIncarnationsTest {
    private static final NodeId B = new NodeId("b");
    private static final NodeIncarnation FIRST = new NodeIncarnation(new StorageId(2), 1, 10);
    private static final NodeIncarnation AGAIN = new NodeIncarnation(new StorageId(2), 2, 11);
    private static final NodeIncarnation ELSEWHERE = new NodeIncarnation(new StorageId(3), 1, 12);
    private static final int SILENCE = 2000;

    private final PeerIncarnations incarnations = new PeerIncarnations(
            StorageRecord.initial(new StorageId(1)),
            new NodeIncarnation(new StorageId(1), 1, 1),
            () -> 7,
            new ForeignGroupFilter(),
            SILENCE,
            () -> 8,
            8);

    private SenderIncarnation classify(NodeIncarnation start, long atNanos) {
        return incarnations.classify(
                new PeerEnvelope(
                        new GroupId("one"),
                        start,
                        "host:1~7",
                        new Heartbeat(1, B, 0, 0, false),
                        SenderGroupAndVersion.UNAWARE),
                atNanos);
    }

    @Test
    void distinguishesLaterFromEarlierIncarnations() {
        assertEquals(SenderIncarnation.SAME, classify(FIRST, 0));
        assertEquals(SenderIncarnation.RESTARTED, classify(AGAIN, 1));
        assertEquals(SenderIncarnation.STALE, classify(FIRST, SILENCE * 2));
        assertEquals(Optional.of(AGAIN), incarnations.latestStart(B));
    }

    @Test
    void rolledBackIncarnationIsStale() {
        classify(AGAIN, 0);

        assertEquals(
                SenderIncarnation.STALE, classify(new NodeIncarnation(AGAIN.storage(), AGAIN.incarnation(), 13), 1));
    }

    @Test
    void crashedIncarnationIsStaleUnlessItKeepsSending() {
        classify(FIRST, 0);

        incarnations.onCrashed(B, 100);

        assertEquals(SenderIncarnation.STALE, classify(FIRST, 99));
        assertEquals(SenderIncarnation.SAME, classify(FIRST, 100), "the crash notice was wrong");
        incarnations.onCrashed(B, 200);
        assertEquals(SenderIncarnation.RESTARTED, classify(AGAIN, 101));
        assertEquals(SenderIncarnation.SAME, classify(AGAIN, 102));
    }

    @Test
    void acceptsANewStorageOnceTheKnownOneIsSilent() {
        classify(FIRST, 0);

        assertEquals(SenderIncarnation.STALE, classify(ELSEWHERE, SILENCE - 1));
        assertEquals(SenderIncarnation.NEW_STORAGE, classify(ELSEWHERE, SILENCE));
        assertEquals(Optional.of(ELSEWHERE), incarnations.latestStart(B));
    }

    @Test
    @DisplayName("the last message of a lost storage arrives after the first of the new one")
    void ignoresTheOldStorageWhileTheNewOneIsActive() {
        classify(FIRST, 0);
        classify(ELSEWHERE, SILENCE);
        classify(ELSEWHERE, SILENCE + SILENCE / 2);

        assertEquals(SenderIncarnation.STALE, classify(FIRST, SILENCE * 2));
        assertEquals(SenderIncarnation.SAME, classify(ELSEWHERE, SILENCE * 2 + 1));
        assertEquals(Optional.of(ELSEWHERE), incarnations.latestStart(B));
    }

    @Test
    @DisplayName("an old copy of a replaced storage is ignored, however long the new one is silent")
    void rolledBackCopyOfAReplacedStorageIsStale() {
        classify(FIRST, 0);
        classify(AGAIN, 1);
        classify(ELSEWHERE, SILENCE * 2);

        NodeIncarnation copy = new NodeIncarnation(AGAIN.storage(), AGAIN.incarnation(), 13);

        assertEquals(SenderIncarnation.STALE, classify(copy, SILENCE * 4));
        assertEquals(Optional.of(ELSEWHERE), incarnations.latestStart(B));
    }
}
