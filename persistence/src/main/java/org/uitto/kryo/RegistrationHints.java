package org.uitto.kryo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Creates the remedy for an unregistered class. It proposes a line of configuration only if that line would be
 * accepted.
 */
final class RegistrationHints {
    private final RegistrationTable table;
    private final Predicate<Class<?>> isSerializable;
    private final Map<Class<?>, Boolean> registrable = new ConcurrentHashMap<>();

    /**
     * @param isSerializable tests whether the objects of a class can be serialized once it is registered; may be slow
     */
    RegistrationHints(RegistrationTable table, Predicate<Class<?>> isSerializable) {
        this.table = table;
        this.isSerializable = isSerializable;
    }

    String hintFor(Class<?> type) {
        if (!hasStableName(type)) {
            return "An anonymous, local or lambda class cannot be registered, because other nodes could not read back its"
                    + " values: use a named class, preferably a record.";
        } else if (Throwable.class.isAssignableFrom(type)) {
            return "An exception cannot be registered: put its content in the message instead, such as String.valueOf(exception), or a"
                    + " record of your own.";
        }
        boolean accepted = isRegistrable(type);
        String line = line("\"" + type.getTypeName() + "\" = " + table.freeId());
        if (type.getName().startsWith("java.") && isContainer(type)) {
            return "Copy it to an immutable collection or another built-in type first, such as with "
                    + (Map.class.isAssignableFrom(type) ? "Map" : Set.class.isAssignableFrom(type) ? "Set" : "List")
                    + ".copyOf." + (accepted ? " Otherwise: " + line : "");
        }
        return accepted
                ? line
                : "Its fields are not accessible, so registering it in the configuration is not enough: put its content in the message instead,"
                        + " such as a string or a record of your own, or register it in a KryoRegistrar with a serializer of its own.";
    }

    /**
     * Returns the remedy for several classes: one line of configuration for those that can be registered, and a hint
     * for each of the others.
     */
    String hintFor(Collection<Class<?>> types) {
        List<String> ids = new ArrayList<>();
        List<String> others = new ArrayList<>();
        int id = table.freeId();
        for (Class<?> type : types) {
            if (isRegistrable(type)) {
                ids.add("\"" + type.getTypeName() + "\" = " + id++);
            } else {
                others.add(type.getTypeName() + ": " + hintFor(type));
            }
        }
        if (!ids.isEmpty()) {
            others.add(0, line(String.join(", ", ids)));
        }
        return String.join(" ", others);
    }

    private static String line(String ids) {
        return "Add to the configuration of every node: uitto.kryo.registrations { " + ids + " }";
    }

    private boolean isRegistrable(Class<?> type) {
        return hasStableName(type)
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
