package org.uitto.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.uitto.journal.JournalRoom;

class RoomLookTest {
    private final Queue<Runnable> begun = new ArrayDeque<>();

    @Test
    void aDiskThatHangsHoldsOneThread() {
        JournalRoom room = new JournalRoom(1, 2);
        DiskUsageProbe look = new DiskUsageProbe(begun::add, () -> room);

        look.start();
        look.start();

        assertEquals(1, begun.size());
        assertEquals(Optional.empty(), look.last());
        begun.remove().run();
        assertEquals(Optional.of(room), look.last());
        look.start();
        assertEquals(1, begun.size(), "the next one");
    }
}
