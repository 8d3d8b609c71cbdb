package org.uitto.entity.internal.split;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;

class AutoSplitPolicyTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final AutoSplitPolicy policy =
            new AutoSplitPolicy(new AutoSplitSettings(100, 100, Duration.ofSeconds(5), 16));
    private final int[] commands = new int[EntityTypeKey.SLICES];
    private SliceRange range = SliceRange.ALL;

    /** Takes a sample every second, and returns the decisions as "second:slice". */
    private List<String> run(int seconds, int entityCount) {
        List<String> decisions = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            String time = second + ":";
            policy.onSample(range, entityCount, commands, SECOND)
                    .ifPresent(decision -> decisions.add(time + decision.firstSlice()));
        }
        return decisions;
    }

    @Test
    void aGroupMustStayAboveTheLimit() {
        assertEquals(List.of(), run(5, 101));
        assertEquals(List.of(), run(1, 100));
        assertEquals(List.of("4:512"), run(5, 101));
    }

    @Test
    void failedSplitsAreRetriedLessAndLessOftenUntilOneSucceeds() {
        assertEquals(List.of("5:512", "15:512", "35:512"), run(40, 101));

        range = range.endingAt(512);

        assertEquals(List.of("5:256"), run(6, 101));
    }

    @Test
    void aBusyGroupIsSplitWhereItsLoadIsHalved() {
        Arrays.fill(commands, 900, 1000, 2);

        assertEquals(List.of("5:950"), run(6, 0));
    }

    @Test
    void aHotEntityOrASingleSliceCausesNoSplit() {
        commands[7] = 1_000;
        commands[800] = 100;
        assertEquals(List.of(), run(60, 0));

        range = range.endingAt(1);
        assertEquals(List.of(), run(60, 101));
    }

    @Test
    void itIsOffByDefaultAndInvalidSettingsAreNamed() {
        assertFalse(AutoSplitSettings.of(ConfigFactory.load()).isEnabled());
        for (String setting : List.of("max-entities = -1", "max-groups = 0", "after = 10 ms")) {
            var settings = ConfigFactory.load(ConfigFactory.parseString("uitto.entities.auto-split." + setting));
            String message = assertThrows(ConfigurationException.class, () -> AutoSplitSettings.of(settings))
                    .getMessage();
            assertTrue(String.valueOf(message).contains(setting.substring(0, setting.indexOf(" "))), message);
        }
    }
}
