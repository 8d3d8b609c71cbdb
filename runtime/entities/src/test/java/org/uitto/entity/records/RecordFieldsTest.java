package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Serializable;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RecordFieldsTest {
    @SuppressWarnings("rawtypes")
    record Mixed(Record any, Serializable marked, List raw, Supplier<String> task, List<String> typed, Instant time) {}

    @Test
    void aJdkTypeThatMayHoldAnyRecordHidesItsFields() {
        RecordFields fields = new RecordFields(Mixed.class);

        assertEquals(List.of("any.*", "marked.*", "raw.*", "task.*"), fields.unknownAmong(fields.paths()));
    }
}
