package org.uitto.kryo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Says what to do about a class without an id. A line for the configuration is proposed only if it is accepted there. */
final class RegistrationHints {
    private final RegistrationTable table;
    private final Predicate<Class<?>> hasLayout;
    private final Map<Class<?>, Boolean> registrable = new ConcurrentHashMap<>();

    /** @param hasLayout whether objects of a class can be written and read once it is registered; may take a while */
    RegistrationHints(RegistrationTable table, Predicate<Class<?>> hasLayout) {
        this.table = table;
        this.hasLayout = hasLayout;
    }

    String on(Class<?> type) {
        if (!hasNameElsewhere(type)) {
            return "A class without a name that other nodes know cannot be registered: use a named class, best a record.";
        } else if (Throwable.class.isAssignableFrom(type)) {
            return "An exception cannot be registered: let the message hold what it says, such as String.valueOf(exception), or a"
                    + " record of your own.";
        }
        boolean accepted = isAccepted(type);
        String line = line("\"" + type.getTypeName() + "\" = " + table.freeId());
        if (type.getName().startsWith("java.") && isContainer(type)) {
            return "Copy it to an immutable collection or another built-in type first, such as with "
                    + (Map.class.isAssignableFrom(type) ? "Map" : Set.class.isAssignableFrom(type) ? "Set" : "List")
                    + ".copyOf." + (accepted ? " If that won't do: " + line : "");
        }
        return accepted
                ? line
                : "Its fields are not accessible, so a line in the configuration would not do: let the message hold what it says,"
                        + " such as a text or a record of your own, or register it in a KryoRegistrar with a serializer of its own.";
    }

    /** What to do about several classes: one line for all that can have one, and a word on each of the others. */
    String on(Collection<Class<?>> types) {
        List<String> ids = new ArrayList<>();
        List<String> others = new ArrayList<>();
        int id = table.freeId();
        for (Class<?> type : types) {
            if (isAccepted(type)) {
                ids.add("\"" + type.getTypeName() + "\" = " + id++);
            } else {
                others.add(type.getTypeName() + ": " + on(type));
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

    private boolean isAccepted(Class<?> type) {
        return hasNameElsewhere(type)
                && !Throwable.class.isAssignableFrom(type)
                && registrable.computeIfAbsent(type, hasLayout::test);
    }

    private static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    static boolean hasNameElsewhere(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        return !element.isHidden() && !element.isSynthetic() && !element.isAnonymousClass() && !element.isLocalClass();
    }
}
