package org.uitto.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the bugs in {@code mutations.txt} are detected. Running all of them takes many minutes, so only
 * {@code .ci/mutants} does that. A full run writes the table in runtime/src/test/mutations.md.
 */
class MutationGateTest {
    private static final Path ROOT = Path.of(System.getProperty("uitto.root", ".."));
    private static final Path PAGE = ROOT.resolve("runtime/src/test/mutations.md");
    private static final String BEGIN = "<!-- begin of the table, written by MutationGateTest -->\n";
    private static final String END = "<!-- end of the table -->\n";

    private final List<Mutation> all = Mutation.all();

    @Test
    void eachMutationAppliesToTheSource() throws IOException {
        for (Mutation mutation : all) {
            assertTrue(mutation.source(ROOT).contains(mutation.after()), mutation::title);
        }
    }

    @Tag("thorough")
    @Test
    void eachMutantCompiles(@TempDir Path folder) throws IOException {
        for (Mutation mutation : all) {
            new Mutant(mutation, ROOT, Files.createTempDirectory(folder, "mutant"));
        }
    }

    @Test
    void mutationsCoverAtLeastFortyScenarios() {
        assertTrue(all.stream()
                        .flatMap(mutation -> mutation.scenarios().stream())
                        .distinct()
                        .count()
                >= 40);
    }

    @Test
    void pageListsEveryMutation() throws IOException {
        List<String> rows = Files.readString(PAGE)
                .lines()
                .filter(line -> line.matches("\\| [A-Z][0-9].*"))
                .map(line -> line.substring(0, line.indexOf('|', line.indexOf('|', 2) + 1)))
                .toList();

        assertEquals(all.stream().map(MutationGateTest::beginOfRow).toList(), rows);
    }

    private static String beginOfRow(Mutation mutation) {
        return "| " + String.join(", ", mutation.scenarios()) + " | " + mutation.sentence() + " ";
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // Each detector has its own timeout.
    @EnabledIfSystemProperty(named = "uitto.mutations", matches = ".+")
    void eachMutationIsDetected(@TempDir Path folder) throws IOException, InterruptedException {
        List<String> chosen = List.of(System.getProperty("uitto.mutations").split(",", -1));
        for (String scenario : chosen) {
            assertTrue(
                    scenario.equals("all")
                            || all.stream()
                                    .anyMatch(mutation -> mutation.scenarios().contains(scenario)),
                    () -> "No mutation in mutations.txt has the scenario " + scenario);
        }
        Map<Mutation, String> noticed = new LinkedHashMap<>();
        List<String> missed = new ArrayList<>();
        Set<String> checkedTests = new HashSet<>();
        List<String> failing = new ArrayList<>();
        for (Mutation mutation : all) {
            if (chosen.contains("all") || mutation.scenarios().stream().anyMatch(chosen::contains)) {
                Mutant mutant = new Mutant(mutation, ROOT, Files.createTempDirectory(folder, "mutant"));
                if (mutation.witness().startsWith("test") && checkedTests.add(mutation.witness())) {
                    String failure = mutant.runDetectorOnOriginal();
                    if (!failure.isEmpty()) {
                        System.out.println("FAILS WITHOUT A BUG: " + failure);
                        failing.add(failure);
                    }
                }
                String by = mutant.runDetector();
                System.out.println((by.isEmpty() ? "NOT NOTICED: " : "noticed: ") + mutation.title() + ": " + by);
                noticed.put(mutation, by);
                if (by.isEmpty()) {
                    missed.add(mutation.title());
                }
            }
        }
        assertEquals(List.of(), failing, "tests that fail without a mutation");
        assertEquals(List.of(), missed, "undetected mutations");
        if (chosen.contains("all")) {
            writePage(noticed);
        }
    }

    private static void writePage(Map<Mutation, String> noticed) throws IOException {
        String table = noticed.entrySet().stream()
                .map(row -> beginOfRow(row.getKey()) + "| " + row.getKey().shipped() + " | `" + nameOf(row.getKey())
                        + "` | " + row.getValue().split(",", 2)[0] + " | " + bound(row.getKey()) + " |\n")
                .collect(Collectors.joining());
        String page = Files.readString(PAGE);
        Files.writeString(
                PAGE,
                page.substring(0, page.indexOf(BEGIN) + BEGIN.length())
                        + "\n| Scenario | Injected bug | Seen in | Changed class | Detected by | Limit |\n|---|---|---|---|---|---|\n"
                        + table + "\n" + page.substring(page.indexOf(END)));
    }

    private static String nameOf(Mutation mutation) {
        return Path.of(mutation.file()).getFileName().toString().replace(".java", "");
    }

    private static String bound(Mutation mutation) {
        return mutation.witness().startsWith("test") ? "-" : mutation.witness().split(" ", -1)[1] + " seeds";
    }
}
