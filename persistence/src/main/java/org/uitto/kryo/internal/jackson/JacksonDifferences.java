package org.uitto.kryo.internal.jackson;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.FieldRemovals;

/** The differences between a class and a recorded {@link JacksonStructure}, at one place and below it. Read-only once the comparison has returned it. */
public final class JacksonDifferences {
    /** The defaults of the primitive types, in JSON. */
    static final Set<String> ZEROS = Set.of("0", "0.0", "false");

    /** The consequence for a value that a difference affects. */
    public enum Kind {
        /** Refused, because it would lose or change data. */
        CHANGED,
        /** Refused, because its data would get another meaning. */
        MISREAD,
        /** Refused, because it has a property that the class lacks, and does not declare as removed. */
        UNKNOWN,
        /** A property is skipped as declared. The value is refused if {@link #ADDED} also affects it. */
        REMOVED,
        /** Like {@link #REMOVED}, with {@code @NotMigrated}; affects no value. */
        UNUSED,
        /** A newer property has no value. */
        ADDED,
        /** Refused, because the writer had removed a property that the class may use. */
        MISSING
    }

    /**
     * One difference.
     *
     * @param path the parts that lead to it from the outermost class
     * @param content returns the data that it concerns in a node of a {@linkplain JacksonMapper#readTree tree}
     */
    public record Difference(Kind kind, List<String> path, String text, Function<Object, Stream<?>> content) {
        public String property() {
            return path.getLast();
        }
    }

    final List<Difference> own = new ArrayList<>();

    /** A part of a recursive class leads back to an enclosing instance. */
    final Map<String, JacksonDifferences> parts = new LinkedHashMap<>();

    /** Null unless the type is polymorphic. */
    @Nullable
    RecordedSubtypes subtypes;

    /** Those of the whole class; shared by all places. */
    final List<Difference> all;

    JacksonDifferences(List<Difference> all) {
        this.all = all;
    }

    void add(Kind kind, List<String> path, String text, Function<Object, Stream<?>> content) {
        Difference difference = new Difference(kind, path, text, content);
        own.add(difference);
        all.add(difference);
    }

    /**
     * Describes each pair of a removed and an added property among {@code found}, between which a migration may have been skipped.
     *
     * @param structures all that are known of the class. One that has neither property shows that no release had both
     */
    static Stream<String> skippedMigrations(Class<?> type, List<Difference> found, List<String> structures) {
        return found.stream()
                .filter(each -> each.kind == Kind.REMOVED)
                .map(Difference::property)
                .flatMap(removed -> found.stream()
                        .filter(each -> each.kind == Kind.ADDED)
                        .map(Difference::property)
                        .filter(added -> structures.stream()
                                .noneMatch(other -> JacksonStructure.hasDeleted(other, removed)
                                        && !JacksonStructure.hasProperty(other, added)))
                        .map(added -> FieldRemovals.skippedMigration(type.getName(), removed, added)));
    }

    /** Returns the differences that affect the tree {@code stored}, which the class writes again as {@code rewritten}. */
    List<Difference> affecting(@Nullable Object stored, Supplier<@Nullable Object> rewritten) {
        Map<Difference, Map<Object, Integer>> lost = new LinkedHashMap<>();
        count(stored, null, 1, lost, new HashMap<>());
        if (lost.keySet().stream().anyMatch(each -> each.kind != Kind.ADDED)) {
            count(rewritten.get(), null, -1, lost, new HashMap<>());
        }
        lost.values().removeIf(counts -> counts.values().stream().noneMatch(count -> count > 0));
        return List.copyOf(lost.keySet());
    }

    /** @param visited needed because an object without an id is compared with all subtypes, which may lead to the same node */
    private void count(
            @Nullable Object node,
            @Nullable Object holder,
            int step,
            Map<Difference, Map<Object, Integer>> counts,
            Map<JacksonDifferences, Set<Object>> visited) {
        if ((node instanceof Map || node instanceof List)
                && !visited.computeIfAbsent(this, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                        .add(node)) {
            return;
        }
        for (Difference difference : own) {
            if (step > 0
                    || (difference.kind != Kind.MISREAD
                            && difference.kind != Kind.ADDED
                            && difference.kind != Kind.MISSING)) {
                difference
                        .content
                        .apply(node == null ? "null" : node)
                        .forEach(data -> counts.computeIfAbsent(difference, _ -> new HashMap<>())
                                .merge(data, step, Integer::sum));
            }
        }
        if (subtypes == null) {
            parts.forEach((name, part) ->
                    select(node, name).forEach(inner -> part.count(inner, node, step, counts, visited)));
        } else if (node != null) {
            for (String name : subtypes.of(node, holder)) {
                Objects.requireNonNull(parts.get(name)).count(subtypes.contentOf(node), null, step, counts, visited);
            }
        }
    }

    static boolean isSubtype(String part) {
        return part.startsWith("(")
                && !part.startsWith(JacksonStructure.FORMER)
                && !part.contains(JacksonStructure.UNWRAPPED);
    }

    /** Returns the nodes of a part of {@code node}. */
    static Collection<?> select(@Nullable Object node, String part) {
        if (isSubtype(part)) { // The type is no longer polymorphic.
            return node == null ? List.of() : List.of(node);
        } else if (node instanceof Map<?, ?> map) {
            return switch (part) {
                case JacksonStructure.KEY -> map.keySet();
                case JacksonStructure.VALUE -> map.values();
                default ->
                    part.startsWith("(")
                            ? List.of(unwrapped(map, part))
                            : map.containsKey(part) ? Collections.singleton(map.get(part)) : List.of();
            };
        }
        return node instanceof List<?> elements && part.startsWith("[") ? withWrappedElements(elements) : List.of();
    }

    /** A collection with a type id is an array of that id and the elements. Both readings are compared. */
    private static List<?> withWrappedElements(List<?> array) {
        return array.size() == 2
                        && !(array.get(0) instanceof List)
                        && array.get(0) != null
                        && array.get(1) instanceof List<?> elements
                ? Stream.concat(array.stream(), elements.stream()).toList()
                : array;
    }

    private static Map<String, ?> unwrapped(Map<?, ?> holder, String part) {
        String prefix = part.substring(
                part.indexOf(JacksonStructure.UNWRAPPED) + JacksonStructure.UNWRAPPED.length(), part.lastIndexOf('*'));
        String suffix = part.substring(part.lastIndexOf('*') + 1, part.length() - 1);
        Map<String, Object> properties = new HashMap<>();
        holder.forEach((key, value) -> {
            String name = key.toString();
            if (name.startsWith(prefix) && name.substring(prefix.length()).endsWith(suffix)) {
                properties.put(name.substring(prefix.length(), name.length() - suffix.length()), value);
            }
        });
        return properties;
    }

    /** Returns the single values in a node, at any depth. */
    static Stream<String> valuesIn(@Nullable Object node) {
        return leavesOf(node).map(JacksonDifferences::textOf);
    }

    static Stream<?> leavesOf(@Nullable Object node) {
        Object content = node instanceof Map<?, ?> map ? map.values() : node;
        return content instanceof Collection<?> items
                ? items.stream().flatMap(JacksonDifferences::leavesOf)
                : Collections.singleton(node).stream();
    }

    /** Returns the same text for a number of any type, and for a string with it. */
    static String textOf(@Nullable Object node) {
        String text = String.valueOf(node);
        if (text.length() > 1 && text.startsWith("\"")) {
            return text.substring(1, text.length() - 1);
        }
        return text.matches("-?\\d+\\.\\d+(E[-+]?\\d{1,3})?")
                ? new BigDecimal(text).stripTrailingZeros().toPlainString()
                : text;
    }
}
