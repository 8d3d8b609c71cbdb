package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.uitto.backup.BackupSourceSelector.Source;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.history.EventPage;
import org.uitto.log.LogPosition;

/** Tests which replica's event pages are copied into a backup. */
class EventHistoryCopierTest {
    private static EventPage page(long first, long last) {
        return new EventPage(first, last, 0, ByteString.emptyByteString());
    }

    private static List<EventPage> copied(Map<String, List<EventPage>> histories, long lastIndex) throws IOException {
        Extent extent =
                new Extent("", "", false, true, LogPosition.ZERO, LogPosition.ZERO, 0, new byte[0], new byte[0]);
        List<Source> sources = histories.keySet().stream()
                .sorted()
                .map(node -> new Source(node, extent, Optional.empty()))
                .toList();
        List<EventPage> pages = new ArrayList<>();
        new EventHistoryCopier(
                        (source, index) -> histories.getOrDefault(source.contact(), List.of()).stream()
                                .filter(page -> page.lastIndex() >= index)
                                .findFirst(),
                        sources)
                .copy(1, lastIndex, pages::add);
        return pages;
    }

    @Test
    void fillsTheGapsOfOneReplicaFromAnotherAndEndsAtTheSnapshot() throws IOException {
        Map<String, List<EventPage>> histories =
                Map.of("a", List.of(page(5, 9), page(20, 40)), "b", List.of(page(3, 6), page(8, 22)));

        assertEquals(List.of(page(3, 6), page(7, 9), page(10, 22), page(23, 30)), copied(histories, 30));
    }

    @Test
    void copiesNothingIfNoEventsAreKeptFromBeforeTheSnapshot() throws IOException {
        assertEquals(List.of(), copied(Map.of("a", List.of(), "b", List.of(page(31, 40))), 30));
    }
}
