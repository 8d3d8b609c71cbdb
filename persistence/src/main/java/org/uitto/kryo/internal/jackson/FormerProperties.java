package org.uitto.kryo.internal.jackson;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;

/**
 * Applies the aliases and removals that a class and the classes in it declare to a {@linkplain JacksonMapper#readTree tree}. A declaration
 * changes only the objects of its own class. Thread-safe.
 */
final class FormerProperties {
    private record Declarations(
            Map<String, Declared> parts,
            Optional<JacksonSubtypes> subtypes,
            Map<String, String> aliases,
            List<String> removed) {}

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
        visit(tree, null, root, new HashMap<>());
        return tree;
    }

    /** @param visited needed because several parts may lead to the same node */
    private void visit(
            @Nullable Object node, @Nullable Object holder, Declared type, Map<Declared, Set<Object>> visited) {
        if ((node instanceof Map || node instanceof List)
                && visited.computeIfAbsent(type, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                        .add(node)) {
            apply(node, holder, type, UnaryOperator.identity(), visited);
        }
    }

    /** @param storedName adds the prefix and suffix of an unwrapped value to the name of a property */
    private void apply(
            Object node,
            @Nullable Object holder,
            Declared type,
            UnaryOperator<String> storedName,
            Map<Declared, Set<Object>> visited) {
        Declarations declared = byType.computeIfAbsent(type, this::declarationsOf);
        if (declared.subtypes.isPresent()) {
            JacksonSubtypes subtypes = declared.subtypes.get();
            TypeIdFormat format = subtypes.format;
            Optional<Declared> subtype = format.idOf(node, holder)
                    .map(id -> declared.parts.get(format.partName(id)))
                    .or(() -> subtypes.findByReading(node, declared.parts.values()));
            Object content = format.contentOf(node);
            replaceNames(content, declared, storedName);
            if (subtype.isPresent()) {
                visit(content, null, subtype.get(), visited);
            } else if (type.member() != null) { // The declarations of the base type still apply.
                visit(node, holder, new Declared(type.javaType(), false, null), visited);
            }
            return;
        }
        replaceNames(node, declared, storedName);
        declared.parts.forEach((name, part) -> {
            if (name.contains(JacksonStructure.UNWRAPPED)) {
                String pattern = name.substring(
                        name.indexOf(JacksonStructure.UNWRAPPED) + JacksonStructure.UNWRAPPED.length(),
                        name.length() - 1);
                apply(node, holder, part, inner -> storedName.apply(pattern.replace("*", inner)), visited);
            } else {
                JacksonDifferences.select(node, storedName.apply(name))
                        .forEach(inner -> visit(inner, node, part, visited));
            }
        });
    }

    private static void replaceNames(@Nullable Object node, Declarations declared, UnaryOperator<String> storedName) {
        if (!(node instanceof Map)) {
            return;
        }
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
        if (JacksonStructure.isScalar(type)) {
            return new Declarations(Map.of(), Optional.empty(), Map.of(), List.of());
        }
        return new Declarations(
                structure.partsOf(type, true),
                structure.subtypesOf(type),
                structure.aliasesOf(type),
                structure.ignoredNamesOf(type));
    }
}
