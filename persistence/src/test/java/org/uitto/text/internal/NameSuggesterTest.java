package org.uitto.text.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** "Did you mean" suggestions. */
class NameSuggesterTest {
    private static final List<String> KNOWN = List.of("counter", "orders", "node-1", "node-2", "a");

    @ParameterizedTest
    @CsvSource({"countr, counter", "Counter, counter", "conuter, counter", "order, orders"})
    void suggestsASimilarName(String wanted, String meant) {
        assertEquals(" Did you mean " + meant + "?", NameSuggester.didYouMean(wanted, KNOWN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"counter", "none-such", "node-3", "b", "accounts"})
    void suggestsNothingForExactDistantOrAmbiguousNames(String wanted) {
        assertEquals("", NameSuggester.didYouMean(wanted, KNOWN));
    }
}
