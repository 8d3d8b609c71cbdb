package org.uitto.samples.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.docs.Block;

/** Compares the sources of the shop for Pekko with those for Uitto. */
class ShopMigrationTest {
    private static final String GUIDE = "docs/guide/migrating-from-pekko.md";

    @ParameterizedTest
    @CsvSource({"main,Cart", "main,PopularityHandler", "test,CartTest", "test,ShopTest"})
    void onlyTheImportsDiffer(String sourceSet, String name) throws IOException {
        assertEquals(withoutImports(forPekko(name)), withoutImports(forUitto(sourceSet, name)));
    }

    @Test
    void theProjectionNamesAnotherReadJournalAndIsFenced() throws IOException {
        assertEquals(
                withoutImports(forPekko("PopularityProjection")).stream()
                        .map(line -> line.replace("JdbcReadJournal.Identifier()", "ReplicatedReadJournal.Identifier()"))
                        .flatMap(line -> Stream.of(line.replace(
                                        " () -> handlers.apply(tag);",
                                        "\n" + " ".repeat(16)
                                                + "() -> new FencedHandler<>(id, sessions, handlers.apply(tag));")
                                .split("\n", -1)))
                        .toList(),
                withoutImports(forUitto("main", "PopularityProjection")));
    }

    @ParameterizedTest
    @CsvSource({"main,Cart", "main,PopularityProjection", "test,CartTest"})
    void theGuideShowsEveryChangedLine(String sourceSet, String name) throws IOException {
        List<String> before = forPekko(name);
        List<String> after = forUitto(sourceSet, name);
        String header = "@@ " + name + ".java @@";

        assertEquals(
                Stream.concat(
                                onlyIn(before, after).map(line -> "-" + line),
                                onlyIn(after, before).map(line -> "+" + line))
                        .sorted()
                        .toList(),
                Block.with(GUIDE, header)
                        .text()
                        .lines()
                        .filter(line -> !line.equals(header))
                        .sorted()
                        .toList());
    }

    private static Stream<String> onlyIn(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line));
    }

    private static List<String> withoutImports(List<String> lines) {
        return lines.stream().filter(line -> !line.startsWith("import ")).toList();
    }

    private static List<String> forPekko(String name) throws IOException {
        return read("src/test/java/org/uitto/samples/shop/pekko/" + name + ".java");
    }

    private static List<String> forUitto(String sourceSet, String name) throws IOException {
        return read("examples/src/" + sourceSet + "/java/org/uitto/samples/shop/" + name + ".java");
    }

    /** Omits the lines that name the shop's packages, which differ only because both versions are in one repository. */
    private static List<String> read(String file) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .filter(line -> !line.matches("(package|import) org\\.uitto\\.samples\\.shop.*"))
                .toList();
    }
}
