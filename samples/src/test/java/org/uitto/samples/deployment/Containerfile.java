package org.uitto.samples.deployment;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A parser for {@code config/Containerfile}. */
final class Containerfile {
    private static final Path FILE = Path.of("../config/Containerfile");

    /** The arguments of the instructions, by instruction name. */
    private final Map<String, List<String>> instructions = new TreeMap<>();

    private Containerfile(Stream<String> lines) {
        lines.filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(line -> {
            String[] parts = line.split(" ", 2);
            instructions.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1]);
        });
    }

    static Containerfile read() {
        try (Stream<String> lines = Files.lines(FILE)) {
            return new Containerfile(lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the argument of {@code instruction}, which must occur exactly once. */
    String single(String instruction) {
        List<String> all = instructions.getOrDefault(instruction, List.of());
        if (all.size() != 1) {
            throw new AssertionError(FILE + " must have exactly one " + instruction + ", but has " + all);
        }
        return all.getFirst();
    }

    /** Returns the container's default command. */
    List<String> command() {
        return Stream.of("ENTRYPOINT", "CMD")
                .flatMap(instruction -> words(single(instruction)).stream())
                .toList();
    }

    private static List<String> words(String json) {
        try {
            return new ObjectMapper().readValue(json, new TypeReference<List<String>>() {});
        } catch (JsonProcessingException e) {
            throw new AssertionError(FILE + ": not in exec form, so a shell would wrap the process: " + json, e);
        }
    }

    /** Returns the variables set by {@code ENV}. */
    Map<String, String> environment() {
        Map<String, String> all = new TreeMap<>();
        for (String assignment : instructions.getOrDefault("ENV", List.of())) {
            String[] parts = assignment.split("=", 2);
            all.put(parts[0], parts[1]);
        }
        return all;
    }
}
