package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.loop.OffloadPolicy.CALM_WINDOWS;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.loop.OffloadPolicy.Level;
import org.uitto.loop.OffloadPolicy.Load;

class OffloadPolicyTest {
    private static final Load SATURATED = new Load(1, 0, 0);

    private OffloadPolicy policy = OffloadPolicy.automatic(8);

    private Level after(int windows, Load load) {
        for (int i = 0; i < windows * OffloadPolicy.WINDOW_SAMPLES; i++) {
            policy.onSample(load);
        }
        return policy.level();
    }

    private static OffloadPolicy configured(String maxCores, int cores, String executor) {
        return configured(maxCores, cores, executor, "20 ms");
    }

    private static OffloadPolicy configured(String maxCores, int cores, String executor, String tick) {
        return OffloadPolicy.of(
                ConfigFactory.parseMap(Map.of(
                        "uitto.event-loop.max-cores",
                        maxCores,
                        "pekko.actor.default-dispatcher.executor",
                        executor,
                        "pekko.scheduler.tick-duration",
                        tick)),
                cores);
    }

    @Test
    void workLeavesASaturatedLoopInStepsAndReturnsWhenItFits() {
        assertEquals(Level.NONE, after(100, new Load(0.7, 0, 0)));
        assertEquals(Level.HANDLERS, after(1, SATURATED));
        assertEquals(Level.HANDLERS, after(100, new Load(0.5, 0.5, 0)));
        assertEquals(Level.ALL, after(1, new Load(1, 3, 0)));
        assertEquals(Level.ALL, after(100, new Load(0.1, 3, 2)));
        assertEquals(Level.HANDLERS, after(CALM_WINDOWS, new Load(0.1, 3, 0.3)));
        assertEquals(Level.HANDLERS, after(CALM_WINDOWS - 1, new Load(0.3, 0.3, 0)));
        assertEquals(Level.NONE, after(1, new Load(0.3, 0.3, 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "auto, 1, default-executor, NONE, HANDLERS",
        "auto, 2, default-executor, NONE, HANDLERS",
        "auto, 64, default-executor, NONE, ALL",
        "auto, 64, org.uitto.loop.EventLoopExecutor, NONE, ALL",
        "0, 1, default-executor, ALL, ALL",
        "2, 4, default-executor, ALL, ALL",
        "4, 4, default-executor, NONE, NONE",
        "0, 4, org.uitto.loop.EventLoopExecutor, NONE, NONE"
    })
    void maxCoresLimitsWhatLoadMovesButAStallAlwaysMovesTheHandlers(
            String maxCores, int cores, String executor, Level idle, Level saturated) {
        policy = configured(maxCores, cores, executor);

        assertEquals(idle, policy.level());
        assertEquals(saturated, after(100, SATURATED));
        assertEquals(idle, after(100, Load.ZERO));
        policy.onStall();
        assertTrue(policy.isOffloaded(Stage.HANDLERS));
        assertEquals(idle, after(CALM_WINDOWS, Load.ZERO));
    }

    @Test
    void handlersStayOnTheirPoolIfTheTimerIsTooCoarseToNoticeAStall() {
        policy = configured("auto", 8, "default-executor", "100 ms");

        assertEquals(Level.HANDLERS, policy.level());
        assertEquals(Level.ALL, after(1, SATURATED));
        assertEquals(Level.HANDLERS, after(100, Load.ZERO));
    }

    @Test
    void rejectsAnyOtherWordForMaxCores() {
        String message = assertThrows(ConfigException.class, () -> configured("all", 2, "default-executor"))
                .toString();

        assertTrue(message.contains("max-cores") && message.contains("\"auto\" or a number"), message);
    }
}
