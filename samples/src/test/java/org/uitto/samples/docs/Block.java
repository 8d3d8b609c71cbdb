package org.uitto.samples.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A code block of a documentation page: lines between fences, or lines indented by four spaces after an empty line.
 *
 * @param page the path of the page, such as {@code docs/operate/runbook.md}
 * @param line the number of the block's first line
 * @param language the language after the opening fence; empty if none is given
 * @param text the content, without the common indentation
 * @param marker the test or reason in a comment above it, {@code run by: ...} or {@code not run: ...}; empty if there
 *     is none
 */
public record Block(String page, int line, String language, String text, String marker) {
    private static final Path TOP = Path.of("..");
    private static final Pattern FENCE = Pattern.compile(" *```([a-z]*)");
    private static final Pattern MARKER = Pattern.compile(" *<!-- (?:run by|not run): (.+) -->");
    private static final String INDENT = "    ";

    /** All blocks of all pages. */
    static List<Block> all() throws IOException {
        List<Block> all = new ArrayList<>();
        for (Path file : pages()) {
            all.addAll(of(TOP.relativize(file).toString()));
        }
        return all;
    }

    /** The pages of the top folder and of the manual, which includes those of the Redis and etcd servers, and the benchmarks. */
    static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(TOP);
                Stream<Path> docs = Files.walk(TOP.resolve("docs"));
                Stream<Path> redis = Files.list(TOP.resolve("samples/redis"));
                Stream<Path> etcd = Files.list(TOP.resolve("samples/etcd"))) {
            Stream<Path> servers = Stream.concat(redis, etcd).filter(file -> !file.endsWith("README.md"));
            return Stream.of(top, docs, servers, Stream.of(TOP.resolve("samples/lab/benchmarks.md")))
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    /** The blocks of one page. */
    static List<Block> of(String page) {
        List<String> lines = read(page);
        List<Block> blocks = new ArrayList<>();
        boolean isAfterText = false;
        for (int i = 0; i < lines.size(); i++) {
            Matcher fence = FENCE.matcher(lines.get(i));
            int end = i;
            if (fence.matches()) {
                do {
                    end++;
                } while (!FENCE.matcher(lines.get(end)).matches());
                blocks.add(
                        new Block(page, i + 2, fence.group(1), text(lines.subList(i + 1, end)), markerAbove(lines, i)));
            } else if (!isAfterText && lines.get(i).startsWith(INDENT)) {
                while (end + 1 < lines.size() && lines.get(end + 1).startsWith(INDENT)) {
                    end++;
                }
                blocks.add(new Block(page, i + 1, "", text(lines.subList(i, end + 1)), markerAbove(lines, i)));
            }
            i = end;
            isAfterText =
                    !lines.get(i).isBlank() && !MARKER.matcher(lines.get(i)).matches();
        }
        return blocks;
    }

    private static String markerAbove(List<String> lines, int first) {
        int above = first > 1 && lines.get(first - 1).isBlank() ? first - 2 : first - 1;
        Matcher marker = MARKER.matcher(above < 0 ? "" : lines.get(above));
        return marker.matches() ? marker.group(1) : "";
    }

    private static List<String> read(String page) {
        try {
            return Files.readAllLines(TOP.resolve(page));
        } catch (IOException e) {
            throw new UncheckedIOException(page + " can't be read", e);
        }
    }

    private static String text(List<String> lines) {
        return lines.stream().collect(Collectors.joining("\n")).stripIndent();
    }

    /** Returns the only block of {@code page} that contains {@code part}. */
    public static Block with(String page, String part) {
        List<Block> found =
                of(page).stream().filter(block -> block.text.contains(part)).toList();
        if (found.size() != 1) {
            throw new AssertionError("Expected one block of " + page + ", but " + found.size() + " contain: " + part);
        }
        return found.getFirst();
    }

    /** Returns the first line that contains {@code part}. */
    public String lineWith(String part) {
        return text.lines()
                .filter(line -> line.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError(this + " has no line with: " + part));
    }

    @Override
    public String toString() {
        return page + ":" + line + ": " + text.lines().findFirst().orElse("");
    }
}
