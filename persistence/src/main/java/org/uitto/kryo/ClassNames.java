package org.uitto.kryo;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Derives the ids of a class from its names. The results are stored, so the algorithm must not change.
 *
 * <p>A class is written under the first name that it ever had, so a rename changes no bytes. The SHA-256 of a name yields the id, and a
 * further 26 bits that the class's schema carries, which tell apart two names with the same id.
 */
final class ClassNames {
    private static final int CHECK_CHARS = 4;

    /** Holds only strings, because a value for a JDK class that refers to Uitto's classes would keep their loader alive. */
    private static final ClassValue<List<String>> NAMES = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return namesOf(type, new HashSet<>());
        }
    };

    /** The id and the check of a name. */
    record Hash(int id, String check) {}

    private ClassNames() {}

    /** Returns the name under which a class is written, followed by the others under which it is read. */
    static List<String> of(Class<?> type) {
        return NAMES.get(type);
    }

    static Hash hash(String name) {
        ByteBuffer hash;
        try {
            hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Class ids need SHA-256, which this JVM lacks", e);
        }
        int id = RegisteredType.FIRST_NAMED_ID
                + Math.floorMod(hash.getLong(), RegisteredType.LAST_NAMED_ID - RegisteredType.FIRST_NAMED_ID + 1);
        StringBuilder check = new StringBuilder().append((char) (hash.get() & 0x1f)); // No field name starts like this.
        while (check.length() < CHECK_CHARS) {
            check.append((char) (hash.get() & 0x7f));
        }
        return new Hash(id, check.toString());
    }

    /** @param visited the classes whose former enclosing classes are being looked up, which may lead back to them */
    private static List<String> namesOf(Class<?> type, Set<Class<?>> visited) {
        if (type.isArray()) {
            return of(type.getComponentType()).stream().map(name -> name + "[]").toList();
        }
        Class<?> outer = type.getDeclaringClass();
        String present = dotted(type.getName());
        String scope = outer == null ? type.getPackageName() : dotted(outer.getName());
        if (!present.startsWith(scope)) {
            return List.of(present);
        }
        List<String> scopes = outer == null ? List.of(scope) : namesOf(outer, visited);
        Set<String> names = new LinkedHashSet<>();
        for (String former : NamedFieldSerializer.formerNames(type)) {
            String name = normalized(former, present);
            if (name.substring(0, Math.max(0, name.length() - 1)).contains(".")) {
                names.add(name);
            } else {
                scopes.forEach(
                        each -> names.add(each.isEmpty() || each.endsWith(".") ? each + name : each + "." + name));
                names.add(name); // It may have been in the unnamed package.
            }
        }
        scopes.forEach(each -> names.add(each + present.substring(scope.length())));
        if (visited.add(type)) {
            for (String former : NamedFieldSerializer.formerNames(type)) {
                names.addAll(namesWithin(normalized(former, present), type.getClassLoader(), visited));
            }
            visited.remove(type);
        }
        return List.copyOf(names);
    }

    /** The class of a Scala object has a trailing $, which its name in the source lacks. */
    private static String normalized(String former, String present) {
        return dotted(former) + (present.endsWith(".") && !former.endsWith("$") ? "." : "");
    }

    /** Returns the names that a class had as {@code name} through the former names of the classes that enclosed it. */
    private static List<String> namesWithin(String name, ClassLoader loader, Set<Class<?>> visited) {
        List<String> names = List.of();
        String prefix = "";
        for (int end = name.indexOf('.'); end >= 0 && end < name.length() - 1; end = name.indexOf('.', end + 1)) {
            prefix += name.substring(prefix.length(), end);
            try {
                String rest = name.substring(end);
                names = namesOf(Class.forName(prefix, false, loader), visited).stream()
                        .map(outer -> outer + rest)
                        .toList();
                prefix += "$";
            } catch (ClassNotFoundException | LinkageError _) {
                prefix += "."; // It is a package, or a class that no longer exists.
            }
        }
        return names;
    }

    private static String dotted(String name) {
        return name.replace('$', '.');
    }
}
