package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventOffsetTest {
    @Test
    void sortsAndRoundTripsAsText() {
        List<String> inOrder = List.of("0", "7.1", "7.2", "7", "8.1", "8", "10");

        assertEquals(
                inOrder,
                Stream.of("10", "8", "7", "7.2", "0", "8.1", "7.1")
                        .map(EventOffset::parse)
                        .sorted()
                        .map(EventOffset::toString)
                        .toList());
        assertEquals(EventOffset.NONE, EventOffset.parse("0"));
    }

    /** The texts are from Uitto 0.2, 0.3 and 0.8. */
    @ParameterizedTest
    @CsvSource({"30, 30", "30:824172663, 30", "100000000000006:10190:449098074/6:384277038, 100000000000006"})
    void readsStoredOffsets(String text, long index) {
        assertEquals(index, EventOffset.parse(text).index());
        assertEquals(text, EventOffset.parse(text).toString());
    }

    @Test
    void encodesTheOffsetsOfSeveralGroups() {
        EventOffset offset = new EventOffset(7, 2)
                .withGroups(List.of(new EventOffset(4711, 0), new EventOffset(7, 2), EventOffset.NONE));

        assertEquals("7.2:4711/7.2/0", offset.toString());
        assertEquals(offset, EventOffset.parse("7.2:4711/7.2/0"));
        assertEquals(7, offset.index());
        assertEquals(2, offset.part());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-1",
                "7.",
                "7.0",
                "7.1.1",
                " 7",
                "9999999999999999999",
                "7,1",
                "٧",
                "7:",
                "7:1/",
                ":7",
                "7:1:2",
                "7/1"
            })
    void rejectsMalformedText(String text) {
        assertThrows(IllegalArgumentException.class, () -> EventOffset.parse(text));
    }
}
