package org.uitto.replicated.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.Omission;
import org.uitto.replicated.internal.release.MissingData.Cause;

class MissingDataTest {
    @Test
    void eachCauseHasTheTextThatEarlierReleasesHaveStored() {
        Map<Cause, String> suffixes = Map.of(
                Cause.DECLARED,
                " (declared with @Removed)",
                Cause.DROPPED_BY_JACKSON,
                " (a removed Jackson property)",
                Cause.DOWNGRADE_GUARD,
                " (removed while Uitto 0.6 ran; if no peer has that data,"
                        + " start 0.6 again instead of the steps below, and see its docs/operate/upgrade.md)",
                Cause.SKIPPED,
                "");

        for (Cause cause : Cause.values()) {
            var missing = new MissingData(new Omission(7, "limit", "limit of Card"), cause);
            var stored = new Omission(7, "limit", "limit of Card" + suffixes.get(cause));
            assertEquals(stored, missing.stored());
            assertEquals(missing, MissingData.ofStored(stored));
        }
    }
}
