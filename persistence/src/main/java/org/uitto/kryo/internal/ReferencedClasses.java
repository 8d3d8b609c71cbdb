package org.uitto.kryo.internal;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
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
        return !ClassFields.isJdk(type) && isApplicationName(type.getName());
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
            } catch (ClassNotFoundException | LinkageError e) {
                // It belongs to an optional dependency, so no value has this class.
            }
        }
        Stream.ofNullable(type.getSuperclass()).forEach(this::scan);
        scan(type.getNestHost());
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

    /** Reads the class names in the constant pool (JVM specification, section 4.4); none if the class file is not available. */
    private static List<String> namesIn(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                return List.of();
            }
            DataInputStream input = new DataInputStream(new BufferedInputStream(file));
            input.skipNBytes(8); // The magic number and the version.
            String[] texts = new String[input.readUnsignedShort()];
            List<Integer> classNames = new ArrayList<>();
            for (int index = 1; index < texts.length; index++) {
                int tag = input.readUnsignedByte();
                switch (tag) {
                    case 1 -> texts[index] = input.readUTF();
                    case 7 -> classNames.add(input.readUnsignedShort());
                    case 8, 16, 19, 20 -> input.skipNBytes(2);
                    case 15 -> input.skipNBytes(3);
                    case 3, 4, 9, 10, 11, 12, 17, 18 -> input.skipNBytes(4);
                    case 5, 6 -> { // A long or a double takes two entries.
                        input.skipNBytes(8);
                        index++;
                    }
                    default -> throw new IOException("Unknown constant pool tag " + tag);
                }
            }
            return classNames.stream()
                    .map(index -> texts[index].replace('/', '.'))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
