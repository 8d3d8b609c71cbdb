package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.NestedModules;

/**
 * Every link in the documentation, including its anchor, and every page that a source file cites exists in this
 * repository.
 */
class PageLinksTest {
    private static final Path TOP = Path.of("..");
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern CODE_SPAN = Pattern.compile("(`+)(?:[^\\n]|\\n(?!\\n))+?\\1");
    private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]*)#?([^)\\s]*)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern PAGE = Pattern.compile("\\b(?:docs|samples)/[\\w/-]+\\.md");

    @Test
    void noPageHasABrokenLink() throws IOException {
        List<String> dead = new ArrayList<>();
        int count = 0;

        for (Path page : pages()) {
            for (MatchResult link : linksIn(textOf(page))) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                boolean exists = Files.exists(target)
                        && (link.group(2).isEmpty() || anchorsOf(target).contains(link.group(2)));
                if (!exists) {
                    dead.add(TOP.relativize(page) + " " + link.group());
                }
                count++;
            }
        }

        assertEquals(List.of(), dead);
        assertNotEquals(0, count, "there are links");
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path docs = TOP.resolve("docs");
        Path index = docs.resolve("README.md");
        List<Path> unlisted = new ArrayList<>(Block.pages());

        // The mechanisms have an index of their own.
        unlisted.removeIf(page -> !page.startsWith(docs) || page.startsWith(docs.resolve("internals/mechanisms")));
        unlisted.remove(index);
        linksIn(textOf(index)).forEach(link -> unlisted.remove(docs.resolve(link.group(1))));

        assertEquals(List.of(), unlisted, "Add these pages to docs/README.md");
    }

    @Test
    void findsLinksOnlyOutsideCodeSpans() {
        String text = "`Kit[A](system)`, [`status`](a.md#b), `wrapped[A](x)\n[B](y)` and a stray `\n\n[c](c.md) `d`";

        assertEquals(
                List.of("](a.md#b)", "](c.md)"),
                linksIn(text).stream().map(MatchResult::group).toList());
    }

    @Test
    void everyPageCitedInASourceExists() throws IOException {
        List<String> missing = new ArrayList<>();

        List<String> folders = new ArrayList<>(List.of(
                "config",
                "persistence/src",
                "runtime/src",
                "samples/src",
                "runtime/server/src",
                "runtime/cli/src",
                "runtime/sql/src",
                "samples/redis/src",
                "samples/etcd/src",
                "samples/examples/src",
                "samples/lab/src",
                "runtime/spring-boot/src",
                "samples/spring-boot/src",
                "samples/conduit/src"));
        NestedModules.FOLDERS.forEach(module -> folders.add(module + "/src"));
        for (String folder : folders) {
            try (Stream<Path> files = Files.walk(TOP.resolve(folder))) {
                for (Path file : files.filter(PageLinksTest::isSource).toList()) {
                    PAGE.matcher(Files.readString(file))
                            .results()
                            .map(MatchResult::group)
                            .filter(page -> !Files.exists(TOP.resolve(page)))
                            .forEach(page -> missing.add(TOP.relativize(file) + " " + page));
                }
            }
        }

        assertEquals(List.of(), missing);
    }

    /** Returns the manual, and the pages that are kept in the modules. */
    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(Block.pages());
        for (String folder : NestedModules.and(
                "runtime/src/test",
                "samples/src/test",
                "samples/lab",
                "samples/redis",
                "samples/etcd",
                "runtime/server",
                "samples/spring-boot",
                "samples/conduit",
                "samples/examples")) {
            try (Stream<Path> files = Files.list(TOP.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
            }
        }
        return pages;
    }

    private static List<MatchResult> linksIn(String text) {
        return LINK.matcher(CODE_SPAN.matcher(text).replaceAll("")).results().toList();
    }

    private static boolean isSource(Path file) {
        return file.toString().endsWith(".java") || file.toString().endsWith(".conf");
    }

    /** Returns the text of a page without its fenced code blocks. */
    private static String textOf(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }

    /**
     * Returns GitHub's anchors for the headings of a page: lowercase, hyphenated, and numbered if a heading repeats.
     */
    private static List<String> anchorsOf(Path page) throws IOException {
        Map<String, Integer> counts = new HashMap<>();
        return HEADING.matcher(textOf(page))
                .results()
                .map(heading -> heading.group(1)
                        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                        .strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_\\- ]", "")
                        .replace(' ', '-'))
                .map(name -> {
                    int earlier = counts.merge(name, 1, Integer::sum) - 1;
                    return earlier == 0 ? name : name + "-" + earlier;
                })
                .toList();
    }
}
