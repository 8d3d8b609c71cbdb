package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadTokenTest {
    /** The texts are from Uitto 0.2, 0.3 and 0.8. */
    @ParameterizedTest
    @CsvSource({"76/24/10, 76", "76/24/10/0824172663/0652899941/062739460, 76", "10186/0449098074, 10186"})
    void readsStoredTokens(String text, long firstIndex) {
        assertEquals(firstIndex, ReadToken.parse(text).of(0).index());
        assertEquals(text, ReadToken.parse(text).toString());
    }

    @Test
    void combinesTheTokensOfSeveralGroups() {
        ReadToken token = ReadToken.ofAll(List.of(new ReadToken(4711), new ReadToken(0), new ReadToken(7)));

        assertEquals("4711/0/7", token.toString());
        assertEquals(token, ReadToken.parse("4711/0/7"));
        assertEquals(new ReadToken(4711), token.of(0));
        assertEquals(new ReadToken(7), token.of(2));
        assertThrows(IllegalArgumentException.class, () -> token.of(3));
        assertEquals(new ReadToken(5), ReadToken.parse("5"));
        assertEquals(new ReadToken(5), ReadToken.ofAll(List.of(new ReadToken(5))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1/", "1/-1", "/", "a", "1.2"})
    void rejectsMalformedText(String text) {
        assertThrows(IllegalArgumentException.class, () -> ReadToken.parse(text));
    }
}
