package org.uitto.kryo.internal.jackson;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A property whose value is gone after Jackson has read it and written it again. Comparing the two {@linkplain JacksonMapper#readTree trees}
 * also covers builders and custom deserializers, whose names no declared type shows.
 *
 * @param missing a property that the data lacks in the same place, and to which the value may belong
 * @param isTruncated whether the class has the property, and has only dropped the fraction of its number
 */
record SkippedProperty(String name, Optional<String> missing, boolean isTruncated) {
    private static final Pattern INTEGER = Pattern.compile("-?\\d+");

    /** Returns the reason and the remedy. */
    String describe(Class<?> type) {
        if (isTruncated) {
            return "The data has a fraction in the property " + name + " of " + type.getName()
                    + ", which is an integer here. Restore its type.";
        }
        return "The data has the unknown property " + name + " of " + type.getName()
                + missing.map(other -> ", and lacks " + other
                                + ". If that is a rename, first deploy a release that reads both names with @JsonAlias")
                        .orElse("")
                + ". List a removed property in @Removed, or remove it in the transform of a JacksonMigration.";
    }

    /**
     * Compares two {@linkplain FormerProperties#normalize normalized} trees.
     *
     * @param structure returns the class's description; called only if a property is gone
     */
    static List<SkippedProperty> between(
            @Nullable Object received, @Nullable Object rewritten, Supplier<String> structure) {
        List<SkippedProperty> found = new ArrayList<>();
        compare(Collections.singletonList(received), Collections.singletonList(rewritten), structure, found);
        return found;
    }

    /** Compares all nodes of one place at once, because a set may be written in another order. */
    private static void compare(
            List<?> received, List<?> rewritten, Supplier<String> structure, List<SkippedProperty> found) {
        Map<String, List<@Nullable Object>> before = propertiesOf(received, new LinkedHashMap<>());
        Map<String, List<@Nullable Object>> after = propertiesOf(rewritten, new LinkedHashMap<>());
        Map<String, List<?>> missing = surplusOf(after, before);
        // A deserializer may accept other names than the declared ones.
        Map<String, Integer> moved = new HashMap<>();
        missing.forEach((name, nodes) -> surplusValues(nodes, before.get(name))
                .forEach((value, count) -> moved.merge(value, count, Integer::sum)));
        surplusOf(before, after).forEach((name, nodes) -> {
            Set<String> lost = new HashSet<>();
            surplusValues(nodes, after.get(name)).forEach((value, count) -> {
                if (moved.merge(value, -count, Integer::sum) < 0) {
                    lost.add(value);
                }
            });
            boolean hasValue = !JacksonDifferences.ZEROS.containsAll(lost)
                    || (!lost.isEmpty() && nodes.stream().anyMatch(node -> isContainer(node) || isString(node)));
            Optional<String> target = missing.keySet().stream()
                    .filter(other -> hasValue
                            || (!lost.isEmpty() && hasOtherDefault(other, missing.get(other), structure.get())))
                    .findFirst();
            if (hasValue || target.isPresent()) {
                found.add(new SkippedProperty(name, target, false));
            }
        });
        before.forEach((name, nodes) -> {
            if (after.containsKey(name)) {
                if (isTruncated(nodes, after.get(name))) {
                    found.add(new SkippedProperty(name, Optional.empty(), true));
                }
                compare(nodes, after.get(name), structure, found);
            }
        });
    }

    /** Jackson reads 1.5 as 1 into an integer. */
    private static boolean isTruncated(List<?> received, List<?> rewritten) {
        List<String> read = numbersIn(rewritten).map(String::valueOf).toList();
        return !read.isEmpty()
                && read.stream().allMatch(INTEGER.asMatchPredicate())
                && numbersIn(received)
                        .anyMatch(number -> JacksonDifferences.textOf(number).contains("."));
    }

    /** Returns the numbers and booleans among {@code nodes}, also those in arrays. */
    private static Stream<?> numbersIn(List<?> nodes) {
        return nodes.stream()
                .filter(node -> node != null && !(node instanceof Map))
                .flatMap(node -> node instanceof List<?> elements ? numbersIn(elements) : Stream.of(node))
                .filter(node -> !isString(node));
    }

    private static boolean isContainer(@Nullable Object node) {
        return node instanceof Map || node instanceof List;
    }

    private static boolean isString(@Nullable Object node) {
        return String.valueOf(node).startsWith("\"");
    }

    /** Returns whether a number or a boolean is not 0 or false when it is absent: it is boxed or optional, or has an initializer. */
    private static boolean hasOtherDefault(String name, @Nullable List<?> nodes, String structure) {
        List<String> defaults = valuesIn(nodes);
        return defaults.isEmpty()
                ? JacksonStructure.hasNumberOrBoolean(structure, name)
                : defaults.stream().anyMatch(value -> !value.equals("0") && value.matches("true|-?[\\d.]+"));
    }

    /** Adds the properties of the objects among {@code nodes}, also of those in arrays, to {@code byName}, and returns it. */
    private static Map<String, List<@Nullable Object>> propertiesOf(
            List<?> nodes, Map<String, List<@Nullable Object>> byName) {
        for (Object node : nodes) {
            if (node instanceof Map<?, ?> object) {
                object.forEach((name, value) -> byName.computeIfAbsent(name.toString(), _ -> new ArrayList<>())
                        .add(value));
            } else if (node instanceof List<?> elements) {
                propertiesOf(elements, byName);
            }
        }
        return byName;
    }

    /** Returns the properties that occur more often in {@code first}. */
    private static Map<String, List<?>> surplusOf(
            Map<String, List<@Nullable Object>> first, Map<String, List<@Nullable Object>> second) {
        Map<String, List<?>> surplus = new LinkedHashMap<>(first);
        surplus.entrySet()
                .removeIf(each -> each.getValue().size()
                        <= second.getOrDefault(each.getKey(), new ArrayList<>()).size());
        return surplus;
    }

    /** Returns the values that occur more often in {@code first}, and how much more often. */
    private static Map<String, Integer> surplusValues(List<?> first, @Nullable List<?> second) {
        Map<String, Integer> counts = new HashMap<>();
        valuesIn(first).forEach(value -> counts.merge(value, 1, Integer::sum));
        valuesIn(second).forEach(value -> counts.merge(value, -1, Integer::sum));
        counts.values().removeIf(count -> count <= 0);
        return counts;
    }

    private static List<String> valuesIn(@Nullable Object node) {
        return JacksonDifferences.leavesOf(node)
                .filter(Objects::nonNull)
                .map(JacksonDifferences::textOf)
                .toList();
    }
}
