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

class StoragesTest {
    private static final NodeId B = new NodeId("b");
    private static final NodeIncarnation FIRST = new NodeIncarnation(new StorageId(2), 1, 10);
    private static final NodeIncarnation AGAIN = new NodeIncarnation(new StorageId(2), 2, 11);
    private static final NodeIncarnation ELSEWHERE = new NodeIncarnation(new StorageId(3), 1, 12);
    private static final int SILENCE = 2000;

    private final PeerIncarnations storages = new PeerIncarnations(
            StorageRecord.initial(new StorageId(1)),
            new NodeIncarnation(new StorageId(1), 1, 1),
            () -> 7,
            new ForeignGroupFilter(),
            SILENCE);

    private SenderIncarnation heard(NodeIncarnation start, long atNanos) {
        return storages.classify(
                new PeerEnvelope(new GroupId("one"), start, "host:1~7", new Heartbeat(1, B, 0, 0, false)), atNanos);
    }

    @Test
    void tellsALaterStartFromAnEarlier() {
        assertEquals(SenderIncarnation.SAME, heard(FIRST, 0));
        assertEquals(SenderIncarnation.RESTARTED, heard(AGAIN, 1));
        assertEquals(SenderIncarnation.STALE, heard(FIRST, SILENCE * 2));
        assertEquals(Optional.of(AGAIN), storages.latestStart(B));
    }

    @Test
    void tellsAStartFromOneThatHasForgottenIt() {
        heard(AGAIN, 0);

        assertEquals(SenderIncarnation.STALE, heard(new NodeIncarnation(AGAIN.storage(), AGAIN.incarnation(), 13), 1));
    }

    @Test
    void whatACrashedStartHasSentIsBygoneUnlessItGoesOn() {
        heard(FIRST, 0);

        storages.onCrashed(B, 100);

        assertEquals(SenderIncarnation.STALE, heard(FIRST, 99));
        assertEquals(SenderIncarnation.SAME, heard(FIRST, 100), "the news was wrong");
        storages.onCrashed(B, 200);
        assertEquals(SenderIncarnation.RESTARTED, heard(AGAIN, 101));
        assertEquals(SenderIncarnation.SAME, heard(AGAIN, 102));
    }

    @Test
    void believesInAnotherStorageOnceTheKnownOneIsSilent() {
        heard(FIRST, 0);

        assertEquals(SenderIncarnation.STALE, heard(ELSEWHERE, SILENCE - 1));
        assertEquals(SenderIncarnation.NEW_STORAGE, heard(ELSEWHERE, SILENCE));
        assertEquals(Optional.of(ELSEWHERE), storages.latestStart(B));
    }

    @Test
    @DisplayName("what a lost storage has said last comes after the first words of the new one")
    void doesNotBelieveInAStorageOfOldWhileTheNewOneIsHeardOf() {
        heard(FIRST, 0);
        heard(ELSEWHERE, SILENCE);
        heard(ELSEWHERE, SILENCE + SILENCE / 2);

        assertEquals(SenderIncarnation.STALE, heard(FIRST, SILENCE * 2));
        assertEquals(SenderIncarnation.SAME, heard(ELSEWHERE, SILENCE * 2 + 1));
        assertEquals(Optional.of(ELSEWHERE), storages.latestStart(B));
    }

    @Test
    @DisplayName(
            "an old copy of a storage that was replaced says nothing that counts, however long the new one is silent")
    void whatHasForgottenALaterStartIsBygoneOnAnyStorage() {
        heard(FIRST, 0);
        heard(AGAIN, 1);
        heard(ELSEWHERE, SILENCE * 2);

        NodeIncarnation copy = new NodeIncarnation(AGAIN.storage(), AGAIN.incarnation(), 13);

        assertEquals(SenderIncarnation.STALE, heard(copy, SILENCE * 4));
        assertEquals(Optional.of(ELSEWHERE), storages.latestStart(B));
    }
}
