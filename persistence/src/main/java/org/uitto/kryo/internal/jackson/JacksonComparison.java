package org.uitto.kryo.internal.jackson;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.jackson.JacksonDifferences.Kind;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;
import org.uitto.kryo.internal.schema.FieldConversion;

/** Compares a recorded {@link JacksonStructure} with a class, for nodes and for the check in the build. For a single use. */
final class JacksonComparison {
    private static final List<Class<?>> PRIMITIVES = List.of(
            boolean.class, char.class, byte.class, short.class, int.class, long.class, float.class, double.class);

    private final JacksonStructure structure;
    private final Class<?> root;
    private final List<JacksonDifferences.Difference> all = new ArrayList<>();

    /** The types that enclose the one that is being compared. */
    private final Map<Declared, JacksonDifferences> enclosing = new LinkedHashMap<>();

    private JacksonComparison(JacksonStructure structure, Class<?> root) {
        this.structure = structure;
        this.root = root;
    }

    static JacksonDifferences of(JacksonStructure structure, String description, Class<?> type) {
        Object stored = ConfigFactory.parseString("structure = " + description).getAnyRef("structure");
        return new JacksonComparison(structure, type).compare(stored, structure.declared(type), List.of());
    }

    private JacksonDifferences compare(Object stored, Declared type, List<String> path) {
        if (stored.equals(JacksonStructure.RECURSIVE)) {
            // The annotations that declare the subtypes may have moved to a property.
            Optional<JacksonDifferences> outer = Optional.ofNullable(enclosing.get(type))
                    .or(() -> enclosing.keySet().stream()
                            .filter(each -> each.javaType().equals(type.javaType()) && each.isExact() == type.isExact())
                            .findFirst()
                            .map(enclosing::get));
            if (outer.isPresent()) {
                return outer.get();
            }
        } else if (stored instanceof Map<?, ?> parts
                && parts.keySet().stream().map(Object::toString).noneMatch(JacksonDifferences::isSubtype)) {
            // The type may have become polymorphic.
            var part = structure
                    .subtypesOf(type)
                    .flatMap(JacksonSubtypes::defaultPart)
                    .orElse(null);
            if (part != null) {
                return compare(stored, part.getValue(), new Place(type, path).pathTo(part.getKey()));
            }
        }
        Place place = new Place(type, path);
        if (stored instanceof List<?> constants && type.raw().isEnum()) {
            place.compareConstants(constants);
        } else if (stored instanceof Map<?, ?> parts && !JacksonStructure.isScalar(type)) {
            enclosing.putIfAbsent(type, place.found);
            place.compareParts(new TreeMap<>(parts));
            enclosing.remove(type, place.found);
        } else if (!holds(type.raw(), stored)) {
            place.add(
                    Kind.CHANGED,
                    "",
                    "is now " + type.raw().getTypeName() + ", not " + stored,
                    JacksonDifferences::valuesIn);
        }
        return place.found;
    }

    /** One type within the class. */
    private final class Place {
        final JacksonDifferences found = new JacksonDifferences(all);
        private final Declared type;
        private final List<String> path;

        Place(Declared type, List<String> path) {
            this.type = type;
            this.path = path;
        }

        void compareParts(Map<Object, Object> stored) {
            Map<String, Declared> present = structure.partsOf(type, true);
            found.subtypes = structure
                    .subtypesOf(type)
                    .map(subtypes -> new RecordedSubtypes(structure, subtypes, stored))
                    .orElse(null);
            Map<String, String> aliases = structure.aliasesOf(type);
            Set<String> written = structure.partsOf(type, false).keySet();
            Set<String> added = new TreeSet<>(written);
            added.removeIf(name -> stored.containsKey(name) || "".equals(stored.get(JacksonStructure.FORMER + name)));
            aliases.forEach((alias, name) -> {
                if (stored.containsKey(alias) && added.remove(name) && written.contains(alias)) {
                    addReusedName(alias, name);
                }
            });
            for (JacksonObject property : structure.definitionsOf(type)) {
                String name = property.get("getName").toString();
                if (added.contains(name) && property.is("isRequired") && property.is("hasConstructorParameter")) {
                    add(
                            Kind.CHANGED,
                            name,
                            "is required, but was not stored",
                            _ -> Stream.empty()); // Jackson refuses it.
                }
            }
            addNewProperties(stored, written, added);
            stored.forEach((key, part) -> {
                String name = key.toString();
                if (name.startsWith(JacksonStructure.FORMER)) {
                    String former = name.substring(JacksonStructure.FORMER.length());
                    if (!part.equals("") && !present.containsKey(former)) {
                        addMissing(former, stored.getOrDefault(part, ""), Set.of(part.toString()));
                    }
                } else if (present.containsKey(name)) {
                    JacksonDifferences inner = compare(part, present.get(name), pathTo(name));
                    found.parts.put(name, inner);
                    found.parts.putIfAbsent(aliases.getOrDefault(name, name), inner);
                } else {
                    addMissing(name, part, added);
                }
            });
            Declared key = present.get(JacksonStructure.KEY);
            if (key != null && key.raw().isEnum() && stored.get(JacksonStructure.KEY) instanceof List<?> constants) {
                List<String> read = constants.stream()
                        .flatMap(each -> constantOf(each, key).stream())
                        .toList();
                if (Set.copyOf(read).size() < read.size()) {
                    add(
                            Kind.CHANGED,
                            "",
                            "has keys that become equal",
                            node -> JacksonDifferences.select(node, JacksonStructure.KEY).stream()
                                    .map(_ -> "entry"));
                }
            }
        }

        private void addNewProperties(Map<Object, Object> stored, Set<String> written, Set<String> added) {
            for (String name : written) {
                if (added.contains(name) && !name.startsWith("(") && !name.startsWith("[")) {
                    add(
                            Kind.ADDED,
                            name,
                            "is new",
                            node -> Stream.of(name)
                                    .filter(_ -> node instanceof Map
                                            && valuesOf(node, name, "long")
                                                    .findAny()
                                                    .isEmpty()));
                } else if (!stored.containsKey(name)
                        && "".equals(stored.get(JacksonStructure.FORMER + name))
                        && !structure.ignoredNamesOf(type).contains(name)) {
                    add(
                            Kind.MISSING,
                            name,
                            "was removed",
                            node -> Stream.of(name).filter(_ -> node instanceof Map && !hasAll(node, Set.of(name))));
                }
            }
        }

        /** @param added the properties to which it may have been renamed */
        private void addMissing(String name, Object description, Set<String> added) {
            Function<Object, Stream<?>> values =
                    node -> valuesOf(node, name, description).flatMap(JacksonDifferences::valuesIn);
            if (name.startsWith("[")) {
                add(Kind.CHANGED, "", "is no longer the same kind of collection", JacksonDifferences::valuesIn);
            } else if (JacksonDifferences.isSubtype(name)) {
                Place subtype = new Place(type, pathTo(name));
                subtype.add(Kind.CHANGED, "", "no longer exists", JacksonDifferences::valuesIn);
                found.parts.put(name, subtype.found);
            } else if (name.startsWith("(")) {
                add(Kind.CHANGED, name, "no longer exists", values);
            } else if (structure.ignoredNamesOf(type).contains(name)) {
                boolean isUnused = structure
                        .declaredNames(type.raw(), "org.uitto.kryo.NotMigrated")
                        .contains(name);
                add(isUnused ? Kind.UNUSED : Kind.REMOVED, name, "is removed", isUnused ? _ -> Stream.empty() : values);
            } else {
                add(
                        Kind.CHANGED,
                        name,
                        "no longer exists",
                        node -> hasAll(node, added) ? Stream.empty() : valuesOf(node, name, description));
                add(Kind.UNKNOWN, name, "no longer exists", values);
            }
        }

        /** Jackson prefers a name to an alias, so old values would go to a property that reuses the name of a renamed one. */
        private void addReusedName(String name, String renamed) {
            add(
                    Kind.MISREAD,
                    name,
                    reusedName(renamed),
                    node -> hasAll(node, Set.of(renamed)) ? Stream.empty() : valuesOf(node, name, ""));
        }

        void compareConstants(List<?> stored) {
            stored.stream()
                    .filter(each -> constantOf(each, type).isEmpty())
                    .forEach(each -> add(Kind.CHANGED, "", "has no constant " + each, occurrencesOf(each)));
            for (FieldModel constant : ClassModel.of(type.raw()).constants()) {
                JacksonStructure.namesIn(constant.field(), "com.fasterxml.jackson.annotation.JsonAlias").stream()
                        .filter(alias -> stored.contains(alias) && !stored.contains(constant.name()))
                        .filter(alias ->
                                !constantOf(alias, type).orElse(constant.name()).equals(constant.name()))
                        .forEach(alias -> add(Kind.MISREAD, alias, reusedName(constant.name()), occurrencesOf(alias)));
            }
        }

        /** @param part empty if the difference concerns this place as a whole */
        void add(Kind kind, String part, String text, Function<Object, Stream<?>> content) {
            List<String> whole = part.isEmpty() ? path : pathTo(part);
            found.add(
                    kind,
                    whole,
                    whole.stream()
                            .map(name -> name.startsWith("[") || name.startsWith("(") ? name : "." + name)
                            .collect(Collectors.joining("", root.getSimpleName(), " " + text)),
                    content);
        }

        private List<String> pathTo(String part) {
            return Stream.concat(path.stream(), Stream.of(part)).toList();
        }
    }

    private static boolean hasAll(Object node, Set<String> names) {
        return node instanceof Map<?, ?> map && map.keySet().containsAll(names);
    }

    /** Returns the nodes of a part, without its default value. */
    private static Stream<?> valuesOf(Object node, String part, Object description) {
        boolean isPrimitive =
                PRIMITIVES.stream().anyMatch(type -> type.getName().equals(description));
        return JacksonDifferences.select(node, part).stream()
                .filter(value ->
                        value != null && !(isPrimitive && JacksonDifferences.ZEROS.contains(value.toString())));
    }

    private static Function<Object, Stream<?>> occurrencesOf(Object constant) {
        return node -> JacksonDifferences.valuesIn(node).filter(constant.toString()::equals);
    }

    private static String reusedName(String renamed) {
        return "needs another name, because it would get the old values of " + renamed;
    }

    private Optional<String> constantOf(Object stored, Declared type) {
        try {
            return structure
                    .mapper
                    .find("convertValue", stored, type.raw())
                    .map(constant -> ((Enum<?>) constant.value()).name());
        } catch (IllegalStateException unknown) {
            return Optional.empty();
        }
    }

    /** Returns whether a class holds all values of the one named {@code stored}. Jackson reads null as 0, so no primitive holds a wrapper. */
    private static boolean holds(Class<?> type, Object stored) {
        Class<?> to = FieldConversion.wrapperOf(type);
        return type.getTypeName().equals(stored)
                || PRIMITIVES.stream().anyMatch(primitive -> {
                    Class<?> from = FieldConversion.wrapperOf(primitive);
                    return (primitive.getName().equals(stored)
                                    || (from.getName().equals(stored) && !type.isPrimitive()))
                            && (from == to || FieldConversion.widens(from, to));
                });
    }
}
