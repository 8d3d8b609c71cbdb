package org.uitto.laboratory.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.commandline.ExitCode;

/** The runner, on a cluster without nodes. */
class RunTest {
    private final LocalCluster cluster =
            LocalCluster.create(SampleActor.COUNTER, LocalCluster.Options.NONE.at(List::of));
    private final List<String> lines = new ArrayList<>();

    private int execute(Latencies.Action faults, String... violations) throws Exception {
        int exitCode = Run.execute(cluster, lines::add, run -> new Preset() {
            @Override
            public void startWorkload() {
                run.print("workload");
            }

            @Override
            public void injectFaults() throws InterruptedException, ExecutionException, TimeoutException {
                faults.run();
            }

            @Override
            public Verdict check() {
                return new Verdict("violated", "n=1", List.of(violations));
            }

            @Override
            public void report() {
                run.print("report");
            }

            @Override
            public void close() {
                run.print("close");
            }
        });
        assertTrue(cluster.isClosed());
        lines.removeIf(String::isEmpty);
        return exitCode;
    }

    @Test
    void runsTheStepsInOrder() throws Exception {
        assertEquals(ExitCode.OK, execute(() -> lines.add("faults")));
        assertEquals(List.of("workload", "faults", "verdict: ok n=1", "report", "close"), lines);
    }

    @Test
    void aViolationFailsTheRunAndIsReported() throws Exception {
        assertEquals(ExitCode.FAILED, execute(() -> {}, "lost"));
        assertEquals(List.of("workload", "verdict: violated n=1 because=\"lost\"", "report", "close"), lines);
    }

    @Test
    void aTimeoutEndsWithAVerdictOfOneLine() throws Exception {
        assertEquals(ExitCode.FAILED, execute(() -> {
            throw new TimeoutException("no leader\noutput");
        }));
        assertEquals(List.of("workload", "close", "verdict: failed because=\"no leader\""), lines);
    }

    @Test
    void anInterruptedRunHasNoVerdict() throws Exception {
        assertEquals(ExitCode.FAILED, execute(cluster::close));
        assertEquals(List.of("workload", "verdict: none, the run was interrupted", "close"), lines);
    }
}
