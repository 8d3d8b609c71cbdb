package org.uitto.kryo.internal.jackson;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;

/** Finds the subtypes in a recorded {@link JacksonStructure} that may have written a node. Thread-safe. */
final class RecordedSubtypes {
    private final JacksonSubtypes subtypes;
    private final Map<String, Declared> present;

    /** The description of each subtype, by the name of its part. */
    private final Map<String, Object> recorded = new HashMap<>();

    /** The properties that each class of a custom resolver reads, or declares as removed. */
    private final Map<Declared, Set<String>> declaredNames = new HashMap<>();

    RecordedSubtypes(JacksonStructure structure, JacksonSubtypes subtypes, Map<Object, Object> description) {
        this.subtypes = subtypes;
        this.present = subtypes.parts(true);
        description.forEach((name, part) -> {
            if (JacksonDifferences.isSubtype(name.toString())) {
                recorded.put(name.toString(), part);
            }
        });
        if (subtypes.format.hasCustomResolver()) {
            for (Declared subtype : present.values()) {
                Set<String> names =
                        new HashSet<>(structure.partsOf(subtype, true).keySet());
                names.addAll(structure.ignoredNamesOf(subtype));
                declaredNames.put(subtype, names);
            }
        }
    }

    @Nullable
    Object contentOf(Object node) {
        return subtypes.format.contentOf(node);
    }

    /** Returns the names of their parts: all of them, if nothing identifies the subtype. */
    List<String> of(Object node, @Nullable Object holder) {
        TypeIdFormat format = subtypes.format;
        Optional<String> named = format.idOf(node, holder).map(format::partName);
        if (named.filter(recorded::containsKey).isPresent()) {
            return List.of(named.orElseThrow());
        }
        Declared subtype = (format.hasCustomResolver()
                        ? subtypes.findByReading(node, present.values())
                        : named.map(present::get))
                .orElse(null);
        if (subtype == null) {
            return List.copyOf(recorded.keySet());
        }
        Predicate<String> isSameClass = name -> subtype.equals(present.get(name));
        if (!format.hasCustomResolver()) {
            return matching(isSameClass.or(name -> TypeIdFormat.idIn(name).startsWith(JacksonSubtypes.BY_CLASS)));
        }
        // The record has only the name of the class, which may have had another one.
        Predicate<String> byName = matching(isSameClass).isEmpty() ? name -> !present.containsKey(name) : isSameClass;
        return matching(byName.or(name -> hasSkippedProperty(name, node, subtype)));
    }

    private List<String> matching(Predicate<String> condition) {
        return recorded.keySet().stream().filter(condition).toList();
    }

    /** Returns whether a recorded subtype has a property of {@code node} that {@code reader} does not declare. */
    private boolean hasSkippedProperty(String part, Object node, Declared reader) {
        Set<String> declared = declaredNames.getOrDefault(reader, Set.of());
        return contentOf(node) instanceof Map<?, ?> object
                && recorded.get(part) instanceof Map<?, ?> properties
                && object.keySet().stream()
                        .map(Object::toString)
                        .anyMatch(name -> properties.containsKey(name) && !declared.contains(name));
    }
}
