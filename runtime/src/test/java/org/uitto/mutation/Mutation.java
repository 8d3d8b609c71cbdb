package org.uitto.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An injected bug and the check that must detect it.
 *
 * @param title the scenario ids and a description
 * @param shipped the systems that had the bug
 * @param module the module to change
 * @param file the file to change, in that module's main sources
 * @param witness the detector: {@code seeds N}, {@code PRESET-seeds N [SCRIPT]} or {@code test CLASS[#METHOD]}
 * @param before the text to replace, which must occur exactly once
 * @param after the replacement
 */
record Mutation(String title, String shipped, String module, String file, String witness, String before, String after) {
    private static final String LIST = "mutations.txt";

    /** All that are listed. */
    static List<Mutation> all() {
        try (InputStream list = Mutation.class.getResourceAsStream(LIST)) {
            String text = new String(Objects.requireNonNull(list, LIST).readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(text.split("(?m)^## ", -1))
                    .skip(1)
                    .map(Mutation::of)
                    .toList();
        } catch (IOException e) {
            throw new IllegalStateException(LIST + " can't be read", e);
        }
    }

    private static Mutation of(String text) {
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        String[] place = valueOf(lines, "file: ").split(" ", -1);
        return new Mutation(
                lines.get(0),
                valueOf(lines, "shipped: "),
                place[0],
                place[1],
                lines.get(3).replace(":", ""),
                marked(lines, "-"),
                marked(lines, "+"));
    }

    private static String valueOf(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(lines.getFirst() + " lacks " + name));
    }

    private static String marked(List<String> lines, String mark) {
        return lines.stream()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    /** The ids of its scenarios, the first word and those that follow it. */
    List<String> scenarios() {
        List<String> ids = new ArrayList<>();
        for (String word : title.split(" ", -1)) {
            if (!word.matches("[A-Z][0-9]+[b-z]?")) {
                break;
            }
            ids.add(word);
        }
        return ids;
    }

    /** Returns the class of the test that detects it; empty if a simulation does. */
    Optional<String> testClass() {
        String[] words = witness.split("[ #]", -1);
        return words[0].equals("test") ? Optional.of(words[1]) : Optional.empty();
    }

    /** Returns the title without the scenario ids. */
    String sentence() {
        return title.substring(String.join(" ", scenarios()).length() + 1);
    }

    /**
     * Returns the mutated source.
     *
     * @param root the folder of the modules
     * @throws IllegalStateException if the text to replace does not occur exactly once
     */
    String source(Path root) throws IOException {
        String original =
                Files.readString(root.resolve(module).resolve("src/main/java").resolve(file));
        int at = original.indexOf(before);
        if (at < 0 || original.indexOf(before, at + 1) >= 0) {
            throw new IllegalStateException(
                    title + ": the text to replace must occur exactly once in " + file + ":\n" + before);
        }
        return original.substring(0, at) + after + original.substring(at + before.length());
    }
}
