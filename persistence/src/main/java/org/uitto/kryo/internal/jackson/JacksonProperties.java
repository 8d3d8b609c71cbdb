package org.uitto.kryo.internal.jackson;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.uitto.kryo.internal.Reflection;

/**
 * The properties in bytes that one of Pekko's Jackson serializers has written. They reveal what Jackson skips without a report. Uses
 * reflection, because Jackson is no dependency.
 *
 * @param values the values other than null, in JSON, by their path; the elements of an array share one path
 * @param paths those of all properties, whatever their values
 */
public record JacksonProperties(Map<String, Set<String>> values, Set<String> paths) {
    /** Parses {@code bytes}; empty if {@code serializer} is not Jackson's. */
    public static Optional<JacksonProperties> of(Serializer serializer, byte[] bytes) {
        return JacksonMapper.of(serializer).map(mapper -> {
            JacksonProperties properties = new JacksonProperties(new HashMap<>(), new HashSet<>());
            Class<?> node = mapper.method("readTree", byte[].class).getReturnType();
            properties.add(new NodeMethods(node), mapper.readTree(bytes), "");
            return properties;
        });
    }

    private record NodeMethods(Method getNodeType, Method fieldNames, Method get) {
        NodeMethods(Class<?> node) {
            this(
                    Reflection.method(node, "getNodeType"),
                    Reflection.method(node, "fieldNames"),
                    Reflection.method(node, "get", String.class));
        }
    }

    private void add(NodeMethods methods, Object node, String path) {
        switch (Reflection.call(methods.getNodeType, node).toString()) {
            case "OBJECT" ->
                ((Iterator<?>) Reflection.call(methods.fieldNames, node)).forEachRemaining(name -> {
                    paths.add(path + "/" + name);
                    add(methods, Reflection.call(methods.get, node, name), path + "/" + name);
                });
            case "ARRAY" -> ((Iterable<?>) node).forEach(element -> add(methods, element, path + "[]"));
            case "NULL" -> {}
            default -> values.computeIfAbsent(path, added -> new HashSet<>()).add(node.toString());
        }
    }

    /** Returns whether {@code other} has all of these values. */
    public boolean areContainedIn(JacksonProperties other) {
        return values.entrySet().stream()
                .allMatch(
                        own -> other.values.getOrDefault(own.getKey(), Set.of()).containsAll(own.getValue()));
    }

    /** Returns the names of the properties that only one of the two has, the outer ones first. */
    public List<String> namesNotSharedWith(JacksonProperties other) {
        return Stream.concat(paths.stream(), other.paths.stream())
                .filter(path -> paths.contains(path) != other.paths.contains(path))
                .sorted(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }
}
