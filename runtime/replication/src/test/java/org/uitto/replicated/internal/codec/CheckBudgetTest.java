package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.kryo.KryoSerializable;

/** Counts the work of a node's serialization checks, which must not grow with the number of its groups. */
class CheckBudgetTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private long nowMillis;
    private final CheckBudget budget = new CheckBudget(() -> nowMillis);

    /** Counts its instances, of which each round trip creates one. */
    record Counted(int value) implements KryoSerializable {
        static int instanceCount;

        Counted {
            instanceCount++;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void groupsShareTheProbesEqually(int groupCount) {
        List<StateSerializabilityCheck> checks = Stream.generate(
                        () -> new StateSerializabilityCheck(KIT.system(), budget))
                .limit(groupCount)
                .toList();
        int[] probes = new int[groupCount];

        for (; nowMillis < 1_000_000; nowMillis += 1_000) {
            for (int i = 0; i < groupCount; i++) {
                int group = i;
                checks.get(group).startIfDue(nowMillis, "state", probe -> {
                    probes[group]++;
                    probe.run();
                });
            }
        }

        assertEquals(1_000, Arrays.stream(probes).sum(), 100);
        assertTrue(Arrays.stream(probes).allMatch(count -> count >= 900 / groupCount), Arrays.toString(probes));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void groupsShareTheSampledRoundTrips(int groupCount) {
        List<RoundTripCheck> checks = Stream.generate(() -> new RoundTripCheck("state", KIT.system(), false, budget))
                .limit(groupCount)
                .toList();
        Counted state = new Counted(1);

        for (; nowMillis < 35_000; nowMillis += 10) {
            if (nowMillis == 5_000) { // The first values of each group are checked regardless of the budget.
                Counted.instanceCount = 0;
            }
            checks.forEach(check -> check.require(state, false));
        }

        assertEquals(1_000, Counted.instanceCount, 100);
    }

    @Test
    void aLargeStateTakesOnlyItsOwnShare() {
        CheckBudget.Account large = budget.newAccount();
        CheckBudget.Account small = budget.newAccount();

        large.charge(10_000_000_000L);
        small.charge(1_000_000);

        assertEquals(5_000_000, large.pauseMillis());
        assertEquals(1_000, small.pauseMillis());
    }
}
