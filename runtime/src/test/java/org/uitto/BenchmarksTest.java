package org.uitto;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.uitto.core.RulesBenchmark;
import org.uitto.replicated.internal.replica.AskReferenceBenchmark;
import org.uitto.replicated.internal.replica.CommandPathBenchmark;

/** Smoke test of the microbenchmarks. Their results are not checked. */
@Tag("thorough")
class BenchmarksTest {
    @ParameterizedTest
    @ValueSource(classes = {AskReferenceBenchmark.class, CommandPathBenchmark.class, RulesBenchmark.class})
    void run(Class<?> benchmark) throws Exception {
        Collection<RunResult> results = new Runner(new OptionsBuilder()
                        .include(benchmark.getName() + "\\..*")
                        .forks(0)
                        .warmupIterations(0)
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(10))
                        .shouldFailOnError(true)
                        .verbosity(VerboseMode.SILENT)
                        .build())
                .run();

        assertTrue(results.size() > 1, "Only " + results.size() + " benchmarks of " + benchmark);
    }
}
