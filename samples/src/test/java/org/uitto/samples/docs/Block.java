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
 * What a page shows as code, commands or output: lines between fences, or indented by four behind an empty one.
 *
 * @param page as {@code docs/operate/runbook.md}
 * @param line of the page on which it begins
 * @param language behind the fence; empty if none is given
 * @param text without what all of its lines are indented by
 * @param marker the test or reason in a comment above it, {@code run by: ...} or {@code not run: ...}; empty if there is none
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

    static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(TOP);
                Stream<Path> docs = Files.walk(TOP.resolve("docs"))) {
            return Stream.concat(top, docs)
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

    /** The only block of {@code page} with {@code part} in it. */
    public static Block with(String page, String part) {
        List<Block> found =
                of(page).stream().filter(block -> block.text.contains(part)).toList();
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " blocks, and not one, of " + page + " have in them: " + part);
        }
        return found.get(0);
    }

    /** The line with {@code part} in it. */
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
