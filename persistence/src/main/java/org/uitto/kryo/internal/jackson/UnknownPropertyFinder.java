package org.uitto.kryo.internal.jackson;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;

/** Lists the properties in the bytes of one Jackson serializer that the local classes do not declare, at any depth. Thread-safe. */
final class UnknownPropertyFinder {
    /**
     * An unknown property.
     *
     * @param property its name and class
     * @param hasValue false for null, 0 and false
     * @param renamedFrom a property that the same object lacks, and that would have another value with this one
     */
    record Unknown(String property, boolean hasValue, Optional<String> renamedFrom) {}

    /** @param isNullByDefault whether it is a boxed number or boolean, whose 0 or false differs from its default */
    private record Property(String name, Set<String> spellings, boolean isNullByDefault) {}

    /**
     * The result of Jackson's introspection, which is too slow to repeat for each message.
     *
     * @param properties empty for a collection, and for a type that has subtypes
     * @param declaredNames includes the aliases and the removed properties
     */
    private record Type(
            String name,
            boolean isObject,
            Map<String, Declared> parts,
            List<Property> properties,
            Set<String> declaredNames) {}

    private final JacksonMapper mapper;
    private final JacksonStructure structure;
    private final Map<Class<?>, Declared> roots = new ConcurrentHashMap<>();
    private final Map<Declared, Type> types = new ConcurrentHashMap<>();

    UnknownPropertyFinder(Serializer serializer) {
        this.mapper = JacksonMapper.of(serializer).orElseThrow();
        this.structure = new JacksonStructure(mapper);
    }

    /** Returns a new, mutable set. */
    Set<Unknown> find(byte[] bytes, Class<?> root) {
        Set<Unknown> found = new LinkedHashSet<>();
        visit(mapper.readTree(bytes), roots.computeIfAbsent(root, structure::declared), found);
        return found;
    }

    private void visit(@Nullable Object node, Declared declared, Set<Unknown> found) {
        if (!(node instanceof Map || node instanceof List)) {
            return;
        }
        Type type = types.computeIfAbsent(declared, this::introspect);
        if (type.isObject && node instanceof Map<?, ?> object) {
            object.keySet().stream()
                    .map(Object::toString)
                    .filter(name -> !type.declaredNames.contains(name))
                    .forEach(name -> found.add(unknown(name, object, type)));
        }
        type.parts.forEach(
                (name, part) -> JacksonDifferences.select(node, name).forEach(inner -> visit(inner, part, found)));
    }

    private static Unknown unknown(String name, Map<?, ?> object, Type type) {
        Object value = object.get(name);
        boolean hasValue = value != null && !JacksonDifferences.ZEROS.contains(value.toString());
        return new Unknown(
                name + " of " + type.name,
                hasValue,
                type.properties.stream()
                        .filter(property -> hasValue || (value != null && property.isNullByDefault))
                        .filter(property -> property.spellings.stream().noneMatch(object::containsKey))
                        .map(Property::name)
                        .findFirst());
    }

    private Type introspect(Declared type) {
        String name = type.raw().getName();
        if (JacksonStructure.isScalar(type)) {
            return new Type(name, false, Map.of(), List.of(), Set.of());
        }
        Map<String, Declared> written = structure.partsOf(type, false);
        if (type.javaType().is("isContainerType")) {
            return new Type(name, false, written, List.of(), Set.of());
        }
        Map<String, Declared> read = structure.partsOf(type, true);
        List<String> removed = structure.ignoredNamesOf(type);
        Set<String> declaredNames = new HashSet<>(read.keySet());
        declaredNames.addAll(removed);
        Map<String, String> aliases = structure.aliasesOf(type);
        List<Property> properties = written.keySet().stream()
                .filter(part -> !part.startsWith("(") && !removed.contains(part))
                .sorted()
                .map(part ->
                        property(part, Objects.requireNonNull(written.get(part)).raw(), aliases))
                .toList();
        boolean hasSubtypes = read.keySet().stream()
                .anyMatch(part -> part.startsWith("(") && !part.contains(JacksonStructure.UNWRAPPED));
        return new Type(name, !hasSubtypes, read, properties, declaredNames);
    }

    private static Property property(String name, Class<?> type, Map<String, String> aliases) {
        Set<String> spellings = new HashSet<>(Set.of(name));
        aliases.keySet().stream()
                .filter(alias -> name.equals(aliases.get(alias)))
                .forEach(spellings::add);
        return new Property(name, spellings, type == Boolean.class || Number.class.isAssignableFrom(type));
    }
}
