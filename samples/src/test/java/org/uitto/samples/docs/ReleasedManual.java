package org.uitto.samples.docs;

import static java.util.Comparator.comparingLong;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A copy of a release's checkout, with the places in its samples and tests from which its manual takes Java examples. */
final class ReleasedManual {
    /** The folder that gets the tutorial's files. */
    static final String TUTORIAL = "tutorial";

    private static final Pattern OMISSION = Pattern.compile("(?m)^ *// \\.\\.\\..*$");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .+;$");
    private static final Pattern NOT_SHOWN = Pattern.compile("(?s)/\\*\\*.*?\\*/|@Tag\\(\"thorough\"\\)");

    /** A part of a page's block, between two character positions of {@code file}. */
    record Example(Block block, Path file, long start, long end) {
        boolean overlaps(long from, long to) {
            return from <= end && start <= to;
        }
    }

    /** The characters of a file that a page can show, and the position of each. */
    @SuppressWarnings("ArrayRecordComponent") // Sources are never compared.
    private record Source(Path file, String code, int[] positions) {
        static Source of(Path file, String text) {
            String shown = NOT_SHOWN.matcher(text).replaceAll(hidden -> " ".repeat(hidden.end() - hidden.start()));
            int[] positions = IntStream.range(0, shown.length())
                    .filter(i -> shown.charAt(i) > ' ')
                    .toArray();
            return new Source(file, shown.replaceAll("\\s+", ""), positions);
        }
    }

    private final List<Example> examples = new ArrayList<>();

    /** Copies {@code checkout} to {@code copy}, and passes each Java file and each page through {@code edit}. */
    ReleasedManual(Path checkout, Path copy, UnaryOperator<String> edit) throws IOException {
        for (Path file : filesIn(checkout)) {
            String name = checkout.relativize(file).toString();
            if (!name.matches("(.*/)?target/.*|(persistence|runtime)/(.*/)?src/main/.*")) {
                Path target = copy.resolve(name);
                Files.createDirectories(target.getParent());
                if (name.endsWith(".java") || name.endsWith(".md")) {
                    Files.writeString(target, edit.apply(Files.readString(file)));
                } else {
                    Files.copy(file, target);
                }
            }
        }
        new Tutorial().writeTo(copy.resolve(TUTORIAL), Files.readString(copy.resolve(Tutorial.PAGE)));

        List<Path> files = filesIn(copy);
        List<Source> sources = new ArrayList<>();
        for (Path file : files) {
            if (file.toString().endsWith(".java")) {
                sources.add(Source.of(file, Files.readString(file)));
            }
        }
        files.stream()
                .filter(file -> file.toString().endsWith(".md"))
                .flatMap(page -> Block.of(page.toString()).stream())
                .filter(block -> block.language().equals("java"))
                .forEach(block -> locate(block, sources));
    }

    List<Example> examples() {
        return examples;
    }

    static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** A short part, such as an import, is in many files. It belongs to the one that has most of its block. */
    private void locate(Block block, List<Source> sources) {
        List<String> parts = Stream.of(
                        OMISSION.split(IMPORT.matcher(block.text()).replaceAll("// ...\n$0\n// ..."), -1))
                .map(part -> Source.of(Path.of(""), part).code())
                .filter(part -> !part.isEmpty())
                .toList();
        for (String part : parts) {
            Source source = sources.stream()
                    .filter(each -> each.code().contains(part))
                    .max(comparingLong(each -> parts.stream()
                            .filter(each.code()::contains)
                            .mapToLong(String::length)
                            .sum()))
                    .orElseThrow(() -> new AssertionError("No source has this of " + block + "\n" + part));
            int start = source.code().indexOf(part);
            examples.add(new Example(
                    block, source.file(), source.positions()[start], source.positions()[start + part.length() - 1]));
        }
    }
}
