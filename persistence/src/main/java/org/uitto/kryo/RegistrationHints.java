package org.uitto.kryo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Creates the remedy for an unregistered class. It proposes a line of configuration only if that line would be
 * accepted.
 */
final class RegistrationHints {
    private final RegistrationTable table;
    private final NamedClasses names;
    private final Predicate<Class<?>> isSerializable;
    private final Map<Class<?>, Boolean> registrable = new ConcurrentHashMap<>();

    /**
     * @param isSerializable tests whether the objects of a class can be serialized once it is registered; may be slow
     */
    RegistrationHints(RegistrationTable table, NamedClasses names, Predicate<Class<?>> isSerializable) {
        this.names = names;
        this.table = table;
        this.isSerializable = isSerializable;
    }

    String hintFor(Class<?> type) {
        if (names.conflictOf(type).isPresent()) {
            return names.conflictOf(type).orElseThrow();
        } else if (ScalaClasses.isEnumConstant(type)) {
            return hintFor(type.getSuperclass());
        } else if (type.getName().startsWith("scala.collection.")) {
            return "This Scala collection is a view, is lazy or holds a function, such as the default of a map: copy it first, such"
                    + " as with toVector or Map.empty ++ map.";
        } else if (ScalaClasses.isOfLibrary(type) && Comparator.class.isAssignableFrom(type)) {
            return "This ordering is made from functions: declare an object that extends Ordering with KryoSerializable instead.";
        } else if (!hasStableName(type)) {
            return "An anonymous, local or lambda class cannot be registered, because other nodes could not read back its"
                    + " values: use a named class, preferably a Java record.";
        } else if (Throwable.class.isAssignableFrom(type)) {
            return "An exception cannot be registered: put its content in the message instead, such as String.valueOf(exception), or a"
                    + " Java record of your own.";
        }
        boolean accepted = isRegistrable(type);
        String line = line(List.of(type));
        if (type.getName().startsWith("java.") && isContainer(type)) {
            return "Copy it to an immutable collection or another built-in type first, such as with "
                    + (Map.class.isAssignableFrom(type) ? "Map" : Set.class.isAssignableFrom(type) ? "Set" : "List")
                    + ".copyOf." + (accepted ? " Otherwise: " + line : "");
        }
        return accepted
                ? line
                : "Its fields are not accessible, so registering it in the configuration is not enough: put its content in the message instead,"
                        + " such as a string or a Java record of your own, or register it in a KryoRegistrar with a serializer of its own.";
    }

    /**
     * Returns the remedy for several classes: one line of configuration for those that can be registered, and a hint
     * for each of the others.
     */
    String hintFor(Collection<Class<?>> types) {
        List<Class<?>> ids = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (Class<?> type : types) {
            if (isRegistrable(type)) {
                ids.add(type);
            } else {
                others.add(type.getTypeName() + ": " + hintFor(type));
            }
        }
        if (!ids.isEmpty()) {
            others.add(0, line(ids));
        }
        return String.join(" ", others);
    }

    private String line(List<Class<?>> types) {
        StringJoiner ids = new StringJoiner(", ");
        int id = table.freeId();
        for (Class<?> type : types) {
            ids.add("\"" + type.getTypeName() + "\" = " + id++);
        }
        String line = "to the configuration of every node: uitto.kryo.registrations { " + ids + " }";
        List<String> own = types.stream()
                .filter(type ->
                        !type.isArray() && !ClassPathIndex.isLibraryClass(type) && DeclaredClasses.canBeNamed(type))
                .map(Class::getName)
                .toList();
        return own.isEmpty()
                ? "Add " + line
                : "Let " + String.join(", ", own) + " implement " + KryoSerializable.class.getName()
                        + ". For classes that you cannot change, add " + line;
    }

    boolean isRegistrable(Class<?> type) {
        return hasStableName(type)
                && names.conflictOf(type).isEmpty()
                && !Throwable.class.isAssignableFrom(type)
                && registrable.computeIfAbsent(type, isSerializable::test);
    }

    private static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    static boolean hasStableName(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        return !element.isHidden() && !element.isSynthetic() && !element.isAnonymousClass() && !element.isLocalClass();
    }
}
