package org.uitto.replicated.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;

class StatusTextTest {
    @Test
    void keepsAReachedMemoryLimitApartFromTheError() {
        for (Optional<String> error : List.of(Optional.<String>empty(), Optional.of("It has halted."))) {
            StatusText text = new StatusText(error, FailedEntities.NONE, Optional.of("node a has reached it"));

            assertEquals(text, StatusText.decode(text.encode()));
        }
    }

    @Test
    void separatesTheErrorFromTheFailedEntities() {
        FailedEntities failed = new FailedEntities(
                70,
                List.of(new Failure("a\tb\n", "", "line one\r\nFailed entities: 3"), new Failure("c", "Event", "")));

        for (Optional<String> trouble : List.of(Optional.<String>empty(), Optional.of("The disk\nis full"))) {
            for (FailedEntities entities : List.of(FailedEntities.NONE, failed)) {
                StatusText text = new StatusText(trouble, entities);

                assertEquals(text, StatusText.decode(text.encode()));
            }
            assertEquals(trouble, new StatusText(trouble, FailedEntities.NONE).encode(), "as Uitto 0.2 writes it");
        }
    }
}
