package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Allows a protocol version below 8 only in the classes that docs/internals/stored-formats.md lists. It reads the
 * sources, because the compiler replaces the constants by their values.
 */
class OldVersionsArchitectureTest {
    /** A constant below 8, or the comparison of a version with such a number. */
    private static final Pattern OLD_VERSION =
            Pattern.compile("ProtocolVersion\\.(FIRST|SECOND|THIRD|FOURTH|FIFTH|SIXTH|SEVENTH|\\*)(?!\\w)"
                    + "|([pP]rotocolVersion(\\(\\))?(\\.getAsInt\\(\\))?|configuration\\(\\)\\.version\\(\\))\\s*[<>=!]=?\\s*[1-7]\\b"
                    + "|\\b(isAtLeast|whenAtLeast|agreeingOn|speaking)\\([1-7]\\b");

    private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z][a-z]\\w+)`");

    private static List<Path> sources = List.of();
    private static Set<String> listed = Set.of();

    @BeforeAll
    static void read() throws IOException {
        sources = Stream.of("persistence", "runtime", "samples")
                .map(Path.of("..")::resolve)
                .flatMap(OldVersionsArchitectureTest::sourcesIn)
                .toList();
        listed = Files.readAllLines(Path.of("../docs/internals/stored-formats.md")).stream()
                .filter(line -> line.startsWith("|"))
                .map(row -> row.substring(row.indexOf('|', 1)))
                .flatMap(columns -> CLASS_NAME.matcher(columns).results())
                .map(name -> name.group(1))
                .collect(Collectors.toSet());
    }

    /** Skips the build's folders, in which other tests create and delete files. */
    private static Stream<Path> sourcesIn(Path folder) {
        return Stream.ofNullable(folder.toFile().listFiles())
                .flatMap(Stream::of)
                .filter(file -> !file.getName().equals("target"))
                .flatMap(
                        file -> file.getName().endsWith(".java") ? Stream.of(file.toPath()) : sourcesIn(file.toPath()));
    }

    private static String nameOf(Path source) {
        return source.toFile().getName().replace(".java", "");
    }

    @Test
    void onlyTheListedClassesNameAVersionBelow8() throws IOException {
        Set<String> found = new TreeSet<>();
        for (Path source : sources) {
            if (source.toString().contains(Path.of("src", "main").toString())
                    && OLD_VERSION.matcher(Files.readString(source)).find()) {
                found.add(nameOf(source));
            }
        }

        assertFalse(found.isEmpty(), "The search finds not even the readers");
        found.removeAll(listed);
        assertEquals(
                Set.of(),
                found,
                "Delete these branches or, if stored data reaches them, list them in docs/internals/stored-formats.md");
    }

    @Test
    void eachListedReaderAndTestExists() {
        Set<String> missing = new TreeSet<>(listed);
        sources.forEach(source -> missing.remove(nameOf(source)));

        assertEquals(Set.of(), missing);
    }
}
