package org.uitto.kryo.internal.jackson;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The properties in bytes that one of Pekko's Jackson serializers has written. They reveal what Jackson skips without a report.
 *
 * @param values the values other than null, in JSON, by their path; the elements of an array share one path
 * @param paths those of all properties, whatever their values
 */
public record JacksonProperties(Map<String, Set<String>> values, Set<String> paths) {
    /** Parses {@code bytes}; empty if {@code serializer} is not Jackson's. */
    public static Optional<JacksonProperties> of(Serializer serializer, byte[] bytes) {
        return JacksonMapper.of(serializer).map(mapper -> {
            JacksonProperties properties = new JacksonProperties(new HashMap<>(), new HashSet<>());
            properties.add(mapper.readTree(bytes), "");
            return properties;
        });
    }

    private void add(@Nullable Object node, String path) {
        if (node instanceof Map<?, ?> properties) {
            properties.forEach((name, value) -> {
                paths.add(path + "/" + name);
                add(value, path + "/" + name);
            });
        } else if (node instanceof List<?> elements) {
            elements.forEach(element -> add(element, path + "[]"));
        } else if (node != null) {
            values.computeIfAbsent(path, _ -> new HashSet<>()).add(node.toString());
        }
    }

    /** Returns the paths of the values in properties that {@code other} lacks, unless its classes declare them as former names. */
    List<String> pathsUnknownTo(JacksonProperties other, Predicate<String> isFormerName) {
        return values.keySet().stream()
                .filter(path ->
                        !other.values.containsKey(path) && !other.paths.contains(path.replaceFirst("(\\[])+$", "")))
                .filter(path -> Stream.of(path.replace("[]", "").split("/", 0)).noneMatch(isFormerName))
                .toList();
    }

    /** Returns the name of the outermost property on {@code path} that this lacks. The others may be keys of a map, and so a user's data. */
    String firstMissingOn(String path) {
        StringBuilder start = new StringBuilder();
        for (String step : path.substring(path.indexOf('/') + 1).split("/", 0)) {
            String name = step.replace("[]", "");
            if (!paths.contains(start + "/" + name)) {
                return name;
            }
            start.append('/').append(step);
        }
        return "";
    }

    /** Returns whether a property has a value that it lacks in {@code stored}, other than a default, or that of a renamed property. */
    boolean hasValuesAddedTo(JacksonProperties stored) {
        Set<String> explained = new HashSet<>(JacksonDifferences.ZEROS);
        stored.values.forEach(
                (path, found) -> explained.addAll(values.containsKey(path) || paths.contains(path) ? Set.of() : found));
        return values.entrySet().stream()
                .anyMatch(own -> own.getValue().stream()
                        .anyMatch(value -> !explained.contains(value)
                                && !stored.values
                                        .getOrDefault(own.getKey(), Set.of())
                                        .contains(value)));
    }

    /** Returns the names of the properties that only one of the two has, the outer ones first. */
    public List<String> namesNotSharedWith(JacksonProperties other) {
        return Stream.concat(paths.stream(), other.paths.stream())
                .filter(path -> paths.contains(path) != other.paths.contains(path))
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }
}
