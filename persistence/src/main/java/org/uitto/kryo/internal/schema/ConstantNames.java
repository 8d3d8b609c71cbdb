package org.uitto.kryo.internal.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The names of the constants of one version of an enum. A schema holds them in {@link ClassSchema#removed}, as {@code NAME<FORMER<FORMER},
 * where all protocol versions accept them. The schema that accompanies data has only the {@linkplain #renamed renamed} ones.
 *
 * @param formerNames the former names of each constant, by its present name
 */
public record ConstantNames(Map<String, List<String>> formerNames) {
    /** No identifier has it. */
    private static final String SEPARATOR = "<";

    /** Marks the schema of an enum without renamed constants. Releases before 0.6 did not list them. */
    public static final String MARKER = SEPARATOR;

    /** Returns the constants that a schema lists. */
    public static ConstantNames in(ClassSchema schema) {
        Map<String, List<String>> formerNames = new TreeMap<>();
        for (String entry : schema.removed()) {
            if (isEntry(entry)) {
                List<String> names = List.of(entry.split(SEPARATOR, 0));
                formerNames.put(names.getFirst(), names.subList(1, names.size()));
            }
        }
        return new ConstantNames(formerNames);
    }

    private static boolean isEntry(String text) {
        return text.indexOf(SEPARATOR) > 0 && text.charAt(0) >= ' '; // The check of a class name has any characters.
    }

    /** Returns {@code schema} with these constants instead of its own. */
    public ClassSchema addTo(ClassSchema schema) {
        List<String> entries = new ArrayList<>();
        formerNames.forEach((name, former) -> entries.add(name + SEPARATOR + String.join(SEPARATOR, former)));
        schema.removed().stream()
                .filter(text -> !isEntry(text) && (formerNames.isEmpty() || !text.equals(MARKER)))
                .forEach(entries::add);
        return new ClassSchema(schema.id(), schema.form(), schema.parts(), List.copyOf(entries));
    }

    /** Returns the constants that have a former name, or that reuse one. */
    public ConstantNames renamed() {
        Set<String> given = formerNames.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        Map<String, List<String>> renamed = new TreeMap<>(formerNames);
        renamed.entrySet().removeIf(entry -> entry.getValue().isEmpty() && !given.contains(entry.getKey()));
        return new ConstantNames(renamed);
    }

    /** Returns the constant of this version that {@code writer} has stored as {@code name}; empty if there is none, or several. */
    public Optional<String> resolve(String name, ConstantNames writer) {
        List<String> successors = successorsOf(name);
        List<String> knownToWriter = writer.successorsOf(name);
        List<String> candidates = successors.stream()
                .filter(own -> knownToWriter.stream().noneMatch(other -> isSame(own, writer, other)))
                .toList();
        if (candidates.isEmpty()) {
            boolean isOtherNamesake = knownToWriter.size() > successors.size();
            if (formerNames.containsKey(name) && !isOtherNamesake) {
                return Optional.of(name);
            }
            candidates = writer.formerNamesOf(name).stream()
                    .filter(former -> formerNames.containsKey(former)
                            && writer.successorsOf(former).size() == 1)
                    .filter(former -> successorsOf(former).isEmpty()
                            && lostRename(name, writer).isEmpty())
                    .toList();
        }
        return candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty();
    }

    /** Returns the constant that was called {@code name} before {@code writer} reused that, if this version has both but lacks the annotation. */
    public Optional<String> lostRename(String name, ConstantNames writer) {
        return writer.successorsOf(name).stream()
                .filter(renamed -> formerNames.containsKey(name)
                        && formerNames.containsKey(renamed)
                        && !formerNamesOf(renamed).contains(name))
                .findFirst();
    }

    private boolean isSame(String own, ConstantNames writer, String other) {
        return own.equals(other)
                || formerNamesOf(own).contains(other)
                || writer.formerNamesOf(other).contains(own);
    }

    private List<String> formerNamesOf(String name) {
        return formerNames.getOrDefault(name, List.of());
    }

    /** Returns the other constants that once had this name. */
    public List<String> successorsOf(String name) {
        return formerNames.keySet().stream()
                .filter(other -> !other.equals(name) && formerNamesOf(other).contains(name))
                .toList();
    }
}
