package org.uitto.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.NestedModules;

/** The pages on the simulation and on failure scenarios name only tests that exist. */
class TestingPageTest {
    private static final List<String> MODULES = NestedModules.and(
            "persistence",
            "runtime",
            "samples",
            "runtime/server",
            "runtime/cli",
            "runtime/rocksdb",
            "samples/redis",
            "samples/etcd",
            "samples/examples",
            "samples/lab");
    private static final Path TESTING = Path.of("../samples/lab/simulation.md");
    private static final Path SCENARIOS = Path.of("../runtime/src/test/scenarios.md");
    /**
     * Matches a class, a method of it, or a method of the most recently named class. The method name may be
     * abbreviated.
     */
    private static final Pattern NAMED = Pattern.compile("`([A-Z]\\w+Test)?(?:\\.(\\w+)(\\.\\.\\.)?)?`");

    private static final Pattern ROW = Pattern.compile("\\| ((?:[A-L]\\d+(?:, )?)+) [^|]*\\|[^|]*\\|([^|]*)\\|");
    private static final String NOT_APPLICABLE = "Does not apply:";

    private final Map<String, String> sources = new HashMap<>();

    TestingPageTest() throws IOException {
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "test", "java"))) {
                files.filter(file -> file.toString().endsWith("Test.java")).forEach(this::add);
            }
        }
    }

    private void add(Path file) {
        try {
            String source = Files.readString(file);
            String name = file.getFileName().toString().replace(".java", "");
            sources.put(name, source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<String> missing = new ArrayList<>();
        String className = "";
        String pages = Files.readString(TESTING) + Files.readString(SCENARIOS);
        for (MatchResult named : NAMED.matcher(pages).results().toList()) {
            className = named.group(1) == null ? className : named.group(1);
            String method = named.group(2) == null ? "" : named.group(2);
            String rest = named.group(3) == null ? "\\(" : "\\w*\\(";
            String source = sources.getOrDefault(className, "");
            boolean exists = method.isEmpty()
                    || Pattern.compile("void " + method + rest).matcher(source).find();
            if (source.isEmpty() || !exists) {
                missing.add(className + "." + method);
            }
        }

        assertEquals(List.of(), missing, "The pages name tests that do not exist");
    }

    @Test
    void everyScenarioHasATestOrAReason() throws IOException {
        Set<String> scenarios = new HashSet<>();
        for (String line : Files.readAllLines(SCENARIOS)) {
            Matcher row = ROW.matcher(line);
            if (row.lookingAt()) {
                List<String> ids = List.of(row.group(1).split(", "));
                ids.forEach(id -> assertTrue(scenarios.add(id), () -> id + " is listed twice"));
                boolean hasTest = NAMED.matcher(row.group(2)).find();
                assertTrue(
                        hasTest || row.group(2).strip().startsWith(NOT_APPLICABLE),
                        () -> "No test and no reason: " + line);
            }
        }

        assertFalse(scenarios.isEmpty());
    }
}
