package org.uitto.testkit.internal.released;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.RecipientRef;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.schema.FieldConversion;

/**
 * Records the classes that fields may hold, as {@code ,items=java.util.List,items[1/1]=com.example.Item}. A Kryo schema tells neither
 * interfaces apart, nor the implementations of a collection.
 *
 * @param hasSchema whether a class has a schema, whose id identifies it better than its name
 */
record FieldClasses(Class<?> owner, Predicate<Class<?>> hasSchema) {
    String describe() {
        StringBuilder text = new StringBuilder();
        declarations()
                .forEach((place, type) -> valueClassesOf(type)
                        .map(Class::getName)
                        .sorted()
                        .forEach(name ->
                                text.append(',').append(place).append('=').append(name)));
        return text.toString();
    }

    /** Returns why {@code field} cannot hold what the field {@code stored} of {@code description} could. */
    List<String> problemsOf(String description, String stored, String field) {
        Map<String, Class<?>> declarations = declarations();
        List<String> problems = new ArrayList<>();
        for (String entry : description.split(",", 0)) {
            String[] sides = entry.split("=", 2);
            boolean isOfField = sides.length == 2 && (sides[0].equals(stored) || sides[0].startsWith(stored + "["));
            Class<?> present = isOfField ? declarations.get(field + sides[0].substring(stored.length())) : null;
            if (present != null) {
                load(sides[1])
                        .filter(old -> !holds(present, old)
                                && !(sides[0].equals(stored) && FieldConversion.widens(old, present)))
                        .ifPresent(old -> problems.add("The component " + field + " of "
                                + owner.getName() + " may have stored a " + old.getTypeName() + ", which is no "
                                + present.getTypeName()
                                + ". Restore its type, and add a component with a new name instead."));
            }
        }
        return problems;
    }

    /** Returns the names of the classes that {@code description} lists for a field, with dots for nested classes, and without arrays. */
    static Stream<String> namesIn(String description, String field) {
        return Stream.of(description.split(",", 0))
                .filter(entry -> entry.startsWith(field + "=") || entry.startsWith(field + "["))
                .map(entry -> plainName(entry.substring(entry.indexOf('=') + 1)));
    }

    static String plainName(String className) {
        return className.replaceAll("^\\[+L|;$|\\[]", "").replace('$', '.');
    }

    /** Returns the classes that the keys of the maps in a field consist of. */
    Set<Class<?>> keyClassesOf(String field) {
        Map<String, Class<?>> declarations = declarations();
        List<Class<?>> keys = new ArrayList<>();
        declarations.forEach((place, type) -> {
            if ((place.equals(field) || place.startsWith(field + "[")) && isMap(type)) {
                declarations.keySet().stream()
                        .filter(inner -> inner.startsWith(place + "[1/2]"))
                        .map(declarations::get)
                        .forEach(keys::add);
            }
        });
        return keys.stream()
                .flatMap(key -> StoredClasses.of(key, hasSchema).stream())
                .collect(Collectors.toSet());
    }

    private static boolean isMap(Class<?> type) {
        return Map.class.isAssignableFrom(type)
                || (ClassPathIndex.isLibraryClass(type) && type.getSimpleName().endsWith("Map"));
    }

    private boolean holds(Class<?> present, Class<?> old) {
        return present.isAssignableFrom(old) || (hasSchema.test(present) && hasSchema.test(old));
    }

    private static Stream<Class<?>> valueClassesOf(Class<?> type) {
        return type.isSealed() && !ClassPathIndex.isLibraryClass(type)
                ? Stream.concat(Stream.of(type), ClassModel.subtypesOf(type).stream())
                        .filter(ClassModel::isConcrete)
                : Stream.of(type);
    }

    private Map<String, Class<?>> declarations() {
        Map<String, Class<?>> found = new TreeMap<>();
        for (FieldModel field : ClassModel.of(owner).serializedFields()) {
            if (!owner.isEnum() && !field.type().isPrimitive() && field.type() != String.class) {
                add(field.name(), field.declaredType(), found);
            }
        }
        return found;
    }

    private static void add(String place, DeclaredType type, Map<String, Class<?>> found) {
        if (!RecipientRef.class.isAssignableFrom(type.raw())) {
            found.put(place, type.raw());
            List<DeclaredType> arguments = type.arguments();
            for (int i = 0; i < arguments.size(); i++) {
                add(place + "[" + (i + 1) + "/" + arguments.size() + "]", arguments.get(i), found);
            }
        }
    }

    /** A class that is missing has been renamed, or its own line reports it. */
    private Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, owner.getClassLoader()));
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }
}
