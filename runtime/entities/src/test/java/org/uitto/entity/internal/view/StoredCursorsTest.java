package org.uitto.entity.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.entity.Key;

/** Reads the cursors that Uitto 0.5 has given to an application. */
class StoredCursorsTest {
    @ParameterizedTest
    @CsvSource({
        "0nuStgeAASkAAHBsYWluLTQteHl6AAAACg, false, 4, plain-4-xyz",
        "nabJpQeAAgwAAHBsYWluLTExLXh5egAAAAo, true, 11, plain-11-xyz"
    })
    void aCursorNamesTheLastRowOfItsPage(String text, boolean isDescending, int number, String entityId) {
        ViewRange range =
                new ViewRange(Key.of("one").toBytes(), ViewRange.ALL.from(), ViewRange.ALL.until(), isDescending);

        byte[] position =
                ViewCursor.decode(range, ViewKeys.of("Heap", "words", 2), text).position();

        assertEquals(Key.of("one", number), ViewKeys.keyOf(position));
        assertEquals(entityId, ViewKeys.entityIdOf(position, 0));
    }
}
