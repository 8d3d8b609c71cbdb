package org.uitto.kryo.internal.jackson;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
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

    /** An object in a tree, and the class that reads it. */
    static final class Instance {
        private final Map<Object, @Nullable Object> properties;
        private final Declared type;
        private final Declarations declared;
        private final UnaryOperator<String> storedName;

        @SuppressWarnings("unchecked") // As readTree creates it.
        private Instance(Map<?, ?> node, Declared type, Declarations declared, UnaryOperator<String> storedName) {
            this.properties = (Map<Object, @Nullable Object>) node;
            this.type = type;
            this.declared = declared;
            this.storedName = storedName;
        }

        Map<Object, @Nullable Object> properties() {
            return properties;
        }

        Class<?> type() {
            return type.raw();
        }

        /** Adds the prefix and suffix of an unwrapped value to the name of a property. */
        String storedName(String name) {
            return storedName.apply(name);
        }

        /** Returns whether the class reads a name, or lists it as removed. */
        boolean declares(String name) {
            return declared.parts.containsKey(name) || declared.removed.contains(name);
        }

        /** Returns whether the class reads a name and does not expect it to be absent, although it is. */
        boolean lacks(String name) {
            String property = declared.aliases.getOrDefault(name, name);
            return declared.parts.containsKey(name)
                    && !declared.removed.contains(property)
                    && !properties.containsKey(storedName(name))
                    && !properties.containsKey(storedName(property));
        }

        private void replaceNames() {
            declared.aliases.forEach((alias, name) -> {
                // Jackson adds no prefix or suffix to an alias.
                if (properties.containsKey(alias) && storedName(name).equals(name)) {
                    properties.putIfAbsent(name, properties.remove(alias));
                }
            });
            for (String name : declared.removed) {
                if (declared.parts.containsKey(name)) { // The class still reads it, and expects it to be absent.
                    properties.putIfAbsent(storedName(name), null);
                } else {
                    properties.remove(storedName(name));
                }
            }
        }
    }

    /** Changes {@code tree} so that no declared change distinguishes it from that of another release, and returns it. */
    @Nullable
    Object normalize(@Nullable Object tree) {
        new Walk(Instance::replaceNames).visit(tree, null, root);
        return tree;
    }

    /** Passes each object of {@code tree} that is no map to {@code action}, with its concrete class. */
    void forEachObject(@Nullable Object tree, Consumer<Instance> action) {
        new Walk(object -> {
                    if (object.declared.subtypes.isEmpty()
                            && !object.declared.parts.containsKey(JacksonStructure.KEY)) {
                        action.accept(object);
                    }
                })
                .visit(tree, null, root);
    }

    private final class Walk {
        private final Consumer<Instance> action;

        /** Needed because several parts may lead to the same node. */
        private final Map<Declared, Set<Object>> visited = new HashMap<>();

        Walk(Consumer<Instance> action) {
            this.action = action;
        }

        void visit(@Nullable Object node, @Nullable Object holder, Declared type) {
            if ((node instanceof Map || node instanceof List)
                    && visited.computeIfAbsent(type, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                            .add(node)) {
                apply(node, holder, type, UnaryOperator.identity());
            }
        }

        private void apply(Object node, @Nullable Object holder, Declared type, UnaryOperator<String> storedName) {
            Declarations declared = byType.computeIfAbsent(type, FormerProperties.this::declarationsOf);
            if (declared.subtypes.isPresent()) {
                JacksonSubtypes subtypes = declared.subtypes.get();
                TypeIdFormat format = subtypes.format;
                Optional<Declared> subtype = format.idOf(node, holder)
                        .map(id -> declared.parts.get(format.partName(id)))
                        .or(() -> subtypes.findByReading(node, declared.parts.values()));
                Object content = format.contentOf(node);
                if (content instanceof Map<?, ?> object) {
                    action.accept(new Instance(object, type, declared, storedName));
                }
                if (subtype.isPresent()) {
                    visit(content, null, subtype.get());
                } else if (type.member() != null) { // The declarations of the base type still apply.
                    visit(node, holder, new Declared(type.javaType(), false, null));
                }
                return;
            }
            if (node instanceof Map<?, ?> object) {
                action.accept(new Instance(object, type, declared, storedName));
            }
            declared.parts.forEach((name, part) -> {
                if (name.contains(JacksonStructure.UNWRAPPED)) {
                    String pattern = name.substring(
                            name.indexOf(JacksonStructure.UNWRAPPED) + JacksonStructure.UNWRAPPED.length(),
                            name.length() - 1);
                    apply(node, holder, part, inner -> storedName.apply(pattern.replace("*", inner)));
                } else {
                    JacksonDifferences.select(node, storedName.apply(name)).forEach(inner -> visit(inner, node, part));
                }
            });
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
