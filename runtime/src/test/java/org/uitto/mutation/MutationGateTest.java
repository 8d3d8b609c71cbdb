package org.uitto.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the bugs in {@code mutations.txt} are detected. Running all of them takes many minutes, so only
 * {@code .ci/mutants} does that. It updates the table in runtime/src/test/mutations.md.
 */
class MutationGateTest {
    private static final Path ROOT = Path.of(System.getProperty("uitto.root", ".."));
    private static final Path PAGE = ROOT.resolve("runtime/src/test/mutations.md");
    private static final String BEGIN = "<!-- begin of the table, written by MutationGateTest -->\n";
    private static final String END = "<!-- end of the table -->\n";

    private final List<Mutation> all = Mutation.all();

    /** The tests and seeds that have passed without a bug. */
    private final Set<String> passedChecks = new HashSet<>();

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
    void aDetectorThatRunsNoTestFails() {
        assertThrows(
                IllegalArgumentException.class,
                () -> MutationDetector.byTest(
                        MutationGateTest.class.getName() + "#beginOfRow(org.uitto.mutation.Mutation)"));
    }

    @TestFactory
    @EnabledIfSystemProperty(named = "uitto.mutations", matches = ".+")
    Stream<DynamicTest> eachMutationIsDetected(@TempDir Path folder) {
        List<String> chosen = List.of(System.getProperty("uitto.mutations").split(",", -1));
        for (String scenario : chosen) {
            assertTrue(
                    scenario.equals("all")
                            || all.stream()
                                    .anyMatch(mutation -> mutation.scenarios().contains(scenario)),
                    () -> "No mutation in mutations.txt has the scenario " + scenario);
        }
        return all.stream()
                .filter(mutation ->
                        chosen.contains("all") || mutation.scenarios().stream().anyMatch(chosen::contains))
                .map(mutation -> dynamicTest(mutation.title(), () -> checkDetected(mutation, folder)));
    }

    private void checkDetected(Mutation mutation, Path folder) throws IOException, InterruptedException {
        Mutant mutant = new Mutant(mutation, ROOT, Files.createTempDirectory(folder, "mutant"));
        Optional<String> noticed = mutant.runDetector();
        System.out.println(mutation.title() + ": " + noticed.orElse("NOT DETECTED"));
        String finding = noticed.orElseGet(() -> fail(mutation.title() + ": not detected by " + mutation.witness()));
        String check = mutant.checkOf(finding);
        if (!passedChecks.contains(check)) {
            assertEquals(
                    Optional.empty(),
                    mutant.runOnOriginal(check),
                    () -> mutation.title() + ": " + check + " also fails without the bug");
            passedChecks.add(check);
        }
        writeRow(mutation, finding);
    }

    /** Replaces or adds the row of {@code detected}, and removes the rows of mutations that are no longer listed. */
    private void writeRow(Mutation detected, String finding) throws IOException {
        String page = Files.readString(PAGE);
        String row = beginOfRow(detected) + "| " + detected.shipped() + " | `" + nameOf(detected) + "` | "
                + finding.split(",", 2)[0] + " | " + bound(detected) + " |";
        String table = all.stream()
                .flatMap(mutation -> mutation.equals(detected)
                        ? Stream.of(row)
                        : page.lines().filter(line -> line.startsWith(beginOfRow(mutation) + "|")))
                .collect(Collectors.joining("\n"));
        Files.writeString(
                PAGE,
                page.substring(0, page.indexOf(BEGIN) + BEGIN.length())
                        + "\n| Scenario | Injected bug | Seen in | Changed class | Detected by | Limit |\n|---|---|---|---|---|---|\n"
                        + table + "\n\n" + page.substring(page.indexOf(END)));
    }

    private static String nameOf(Mutation mutation) {
        return Path.of(mutation.file()).getFileName().toString().replace(".java", "");
    }

    private static String bound(Mutation mutation) {
        return mutation.testClass().isPresent() ? "-" : mutation.witness().split(" ", -1)[1] + " seeds";
    }
}
