package org.uitto.samples.docs;

import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.MethodFilter;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs tests with JUnit's extensions, in a process with a class path of its own. */
public final class TestLauncher {
    private TestLauncher() {}

    /**
     * Exits with 0 if a test has passed and none has failed.
     *
     * @param tests each is {@code class#method}
     */
    public static void main(String[] tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        request()
                                .selectors(Stream.of(tests)
                                        .map(test -> DiscoverySelectors.selectClass(test.replaceFirst("#.*", "")))
                                        .toList())
                                .filters(MethodFilter.includeMethodNamePatterns(Stream.of(tests)
                                        .map(test -> test + ".*")
                                        .toList()))
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        PrintWriter output = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        summary.printFailuresTo(output, 10);
        output.println(summary.getTestsSucceededCount() + " of " + summary.getTestsFoundCount() + " tests passed");
        System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
    }
}
