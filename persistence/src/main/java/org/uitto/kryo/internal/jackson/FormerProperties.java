package org.uitto.kryo.internal.jackson;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;

/**
 * Applies the aliases and removals that a class and the classes in it declare to a {@linkplain JacksonMapper#readTree tree}. A declaration
 * changes only the objects of its own class. Thread-safe.
 */
final class FormerProperties {
    private record Declarations(Map<String, Declared> parts, Map<String, String> aliases, List<String> removed) {}

    private final JacksonStructure structure;
    private final Declared root;
    private final Map<Declared, Declarations> byType = new ConcurrentHashMap<>();

    FormerProperties(JacksonMapper mapper, Class<?> type) {
        this.structure = new JacksonStructure(mapper);
        this.root = structure.declared(type);
    }

    /** Changes {@code tree} so that no declared change distinguishes it from that of another release, and returns it. */
    @Nullable
    Object normalize(@Nullable Object tree) {
        visit(tree, root, new HashMap<>());
        return tree;
    }

    /** @param visited needed because several subtypes may lead to the same node */
    private void visit(@Nullable Object node, Declared type, Map<Declared, Set<Object>> visited) {
        if ((node instanceof Map || node instanceof List)
                && visited.computeIfAbsent(type, any -> Collections.newSetFromMap(new IdentityHashMap<>()))
                        .add(node)) {
            apply(node, type, UnaryOperator.identity(), visited);
        }
    }

    /** @param storedName adds the prefix and suffix of an unwrapped value to the name of a property */
    private void apply(
            Object node, Declared type, UnaryOperator<String> storedName, Map<Declared, Set<Object>> visited) {
        Declarations declared = byType.computeIfAbsent(type, this::declarationsOf);
        if (node instanceof Map<?, ?> object) {
            replaceNames(object, declared, storedName);
        }
        if (hasUnknownSubtype(node, declared.parts.keySet())) {
            deduce(node, declared.parts.values()).forEach(subtype -> visit(node, subtype, visited));
            return;
        }
        declared.parts.forEach((name, part) -> {
            if (name.contains(JacksonStructure.UNWRAPPED)) {
                String pattern = name.substring(
                        name.indexOf(JacksonStructure.UNWRAPPED) + JacksonStructure.UNWRAPPED.length(),
                        name.length() - 1);
                apply(node, part, inner -> storedName.apply(pattern.replace("*", inner)), visited);
            } else {
                JacksonDifferences.select(node, storedName.apply(name)).forEach(inner -> visit(inner, part, visited));
            }
        });
    }

    private static boolean hasUnknownSubtype(Object node, Set<String> parts) {
        List<String> subtypes = parts.stream()
                .filter(name -> name.startsWith("(") && !name.contains(JacksonStructure.UNWRAPPED))
                .toList();
        boolean isWrapper = node instanceof Map<?, ?> object
                && object.size() == 1
                && subtypes.contains("(" + object.keySet().iterator().next() + ")");
        long candidates = subtypes.stream()
                .filter(name -> !JacksonDifferences.select(node, name).isEmpty())
                .count();
        return !subtypes.isEmpty() && !isWrapper && candidates != 1;
    }

    /** Returns the subtypes with the most properties of an object that has no id, or that of a custom resolver. */
    private List<Declared> deduce(Object node, Collection<Declared> subtypes) {
        ToLongFunction<Declared> matches =
                subtype -> byType.computeIfAbsent(subtype, this::declarationsOf).parts.keySet().stream()
                        .filter(name -> node instanceof Map<?, ?> object && object.containsKey(name))
                        .count();
        long most = subtypes.stream().mapToLong(matches).max().orElseThrow();
        return subtypes.stream()
                .filter(subtype -> matches.applyAsLong(subtype) == most)
                .toList();
    }

    private static void replaceNames(Map<?, ?> node, Declarations declared, UnaryOperator<String> storedName) {
        @SuppressWarnings("unchecked") // As readTree creates it.
        Map<Object, @Nullable Object> object = (Map<Object, @Nullable Object>) node;
        declared.aliases.forEach((alias, name) -> {
            // Jackson adds no prefix or suffix to an alias.
            if (object.containsKey(alias) && storedName.apply(name).equals(name)) {
                object.putIfAbsent(name, object.remove(alias));
            }
        });
        for (String name : declared.removed) {
            if (declared.parts.containsKey(name)) { // The class still reads it, and expects it to be absent.
                object.putIfAbsent(storedName.apply(name), null);
            } else {
                object.remove(storedName.apply(name));
            }
        }
    }

    private Declarations declarationsOf(Declared type) {
        return JacksonStructure.isScalar(type)
                ? new Declarations(Map.of(), Map.of(), List.of())
                : new Declarations(
                        structure.partsOf(type, true), structure.aliasesOf(type), structure.ignoredNamesOf(type));
    }
}
