package org.uitto.kryo.internal;

import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects the application classes that some classes mention in their class files: nested classes, class literals, and the operands of
 * {@code new}, {@code instanceof} and casts. They are loaded, but not initialized. Not thread-safe.
 */
public final class ReferencedClasses {
    private static final List<String> LIBRARY_PREFIXES = List.of("java.", "scala.", "org.apache.pekko.", "[");

    private final Set<Class<?>> scanned = new HashSet<>();
    private final Set<Class<?>> found = new LinkedHashSet<>();

    /** Returns whether the class belongs to none of the JDK, Scala and Pekko. */
    public static boolean isApplicationClass(Class<?> type) {
        return !ClassModel.isJdk(type) && isApplicationName(type.getName());
    }

    private static boolean isApplicationName(String name) {
        return LIBRARY_PREFIXES.stream().noneMatch(name::startsWith);
    }

    /** Adds the classes that {@code type}, its superclasses and its enclosing classes mention. */
    public void scan(Class<?> type) {
        if (!isApplicationClass(type) || !scanned.add(type)) {
            return;
        }
        for (String name : namesIn(type)) {
            try {
                if (isApplicationName(name)) {
                    found.add(Class.forName(name, false, type.getClassLoader()));
                }
            } catch (ClassNotFoundException | LinkageError _) {
                // It belongs to an optional dependency, so no value has this class.
            }
        }
        Stream.ofNullable(type.getSuperclass()).forEach(this::scan);
        scan(type.getNestHost());
    }

    /** Scans {@code type}, and then all classes that it leads to within its class loader and the first three parts of its package. */
    public void scanApplicationOf(Class<?> type) {
        String prefix = type.getPackageName().replaceFirst("^((?:[^.]+\\.){3}).*", "$1");
        scan(type);
        for (int before = 0; before != scanned.size(); ) {
            before = scanned.size();
            for (Class<?> each : List.copyOf(found)) {
                if (Objects.equals(each.getClassLoader(), type.getClassLoader())
                        && (each.getPackageName() + ".").startsWith(prefix)) {
                    scan(each);
                }
            }
        }
    }

    /** Returns the named, concrete classes found so far that extend or implement {@code base}. */
    public List<Class<?>> subclassesOf(Class<?> base) {
        return found.stream()
                .filter(type -> base.isAssignableFrom(type)
                        && (type.isEnum() || !Modifier.isAbstract(type.getModifiers()))
                        && !type.isAnonymousClass()
                        && !type.isLocalClass())
                .toList();
    }

    private static List<String> namesIn(Class<?> type) {
        List<String> names = new ArrayList<>();
        ClassFiles.read(
                type,
                file -> file.constantPool().forEach(entry -> {
                    if (entry instanceof ClassEntry mentioned) {
                        names.add(ClassFiles.binaryName(mentioned));
                    }
                }));
        return names;
    }
}
