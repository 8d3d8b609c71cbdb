package org.uitto.samples.counter;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.uitto.samples.counter.Counter.Added;
import org.uitto.samples.counter.Counter.Value;
import org.uitto.testkit.ReleasedValues;

/**
 * The counter's stored events and states stay readable. docs/guide/schema-evolution.md quotes this class, and
 * {@code PageCodeTest} checks the quote.
 */
class ReleasedCounterTest {
    @Test
    void readsWhatReleasedClassesHaveWritten() {
        ReleasedValues.in(Path.of("src/test/resources/released-values.txt"))
                .classesOf(Counter.class)
                .check();
    }

    @Test
    void readsTheSamplesOfReleasedClasses() {
        ReleasedValues.in(Path.of("src/test/resources/released-samples.txt"))
                .value("event, 1.0", new Added(5))
                .value("state, 1.0", new Value(12))
                .check();
    }
}
