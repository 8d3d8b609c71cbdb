package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.raft.RaftSimulation;
import org.uitto.laboratory.simulate.raft.RunSetup;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.world.World;

/** Tests the faults and settings that are generated for simulation runs. */
class FaultGeneratorTest {
    @Tag("thorough")
    @Test
    void injectsEveryKindOfFault() {
        Set<String> all = EnumSet.complementOf(EnumSet.copyOf(Fault.ADMINISTRATIVE)).stream()
                .map(Fault::name)
                .collect(Collectors.toSet());
        Set<String> injected = new HashSet<>();

        for (long seed = 1; seed <= 300 && !injected.containsAll(all); seed++) {
            injected.addAll(RaftSimulation.run(seed).faults().keySet());
        }

        assertEquals(all, injected);
    }

    @Tag("thorough")
    @Test
    void generatesADifferentMixForEachSeed() {
        Set<Map<String, Integer>> mixes = LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> RaftSimulation.run(seed).faults())
                .collect(Collectors.toSet());

        assertTrue(mixes.size() > 15, mixes::toString);
    }

    @Test
    void takesNoSnapshotIfTheSeedDisablesThem() {
        long without = LongStream.rangeClosed(1, 100)
                .filter(seed -> RunSetup.generate(World.ofSeed(seed)).snapshotAfterBytes() == Long.MAX_VALUE)
                .findFirst()
                .orElseThrow();

        RunReport report = RaftSimulation.run(without);

        assertTrue(report.committedCount() > 0);
        assertEquals(0, report.compactionCount() + report.installationCount());
    }
}
