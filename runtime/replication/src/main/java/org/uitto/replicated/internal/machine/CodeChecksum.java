package org.uitto.replicated.internal.machine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.ClassFields;
import org.uitto.replicated.internal.codec.ChecksumOutput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;

/**
 * Computes a checksum of the code that determines a state: the classes of the behavior and of its state. During a
 * rolling update, two versions of this code may legitimately derive different states from the same events. Thread-safe.
 */
public final class CodeChecksum {
    /**
     * The version of the state encoding. Increment it when the same state is serialized differently, or the same events
     * produce another state.
     */
    private static final String FORMAT = "2-";

    /** Caches the checksums by behavior class and root classes, because one behavior may have thousands of replicas. */
    private static final ClassValue<Map<List<Class<?>>, Code>> CACHE = new ClassValue<>() {
        @Override
        protected Map<List<Class<?>>, Code> computeValue(Class<?> behavior) {
            return new ConcurrentHashMap<>();
        }
    };

    private final List<Class<?>> roots;

    private record Code(Collection<Class<?>> classes, String checksum) {}

    /** @param roots the class of the behavior, and then the other classes that determine the state */
    public CodeChecksum(List<Class<?>> roots) {
        this.roots = List.copyOf(roots);
    }

    /** Returns the checksum of {@code state}, which is comparable only between nodes with the same code. */
    public StateMachine.Checksum of(ActorSystem<?> system, Object state) {
        return sessions -> new StateChecksum(
                ChecksumOutput.of(system, sessions, state),
                code().checksum()
                        + ChecksumOutput.method(system, state)
                        + KryoCodec.get(system).describeIds(code().classes()));
    }

    /** Returns a checksum of the names of the enum constants in this code. */
    public int ofConstants() {
        return all().stream()
                .filter(Class::isEnum)
                .flatMap(type -> Stream.of(type.getEnumConstants()))
                .mapToInt(constant -> ((Enum<?>) constant).name().hashCode())
                .sum();
    }

    /**
     * Returns the classes and their checksum, which is the same on every node for the same code. The first call reads all class files.
     */
    private Code code() {
        return CACHE.get(roots.get(0)).computeIfAbsent(roots, missing -> {
            Collection<Class<?>> classes = all();
            return new Code(classes, FORMAT + checksumOf(classes));
        });
    }

    /**
     * Returns the application classes that are reachable through fields, their type arguments, sealed families and nesting, excluding the JDK and libraries.
     */
    private Collection<Class<?>> all() {
        TreeSet<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        Deque<Class<?>> next = new ArrayDeque<>(roots);
        while (!next.isEmpty()) {
            Class<?> type = next.remove();
            while (type.isArray()) {
                type = type.getComponentType();
            }
            if (!type.isPrimitive() && type.getClassLoader() != null && isApplicationClass(type) && found.add(type)) {
                next.addAll(List.of(type.getNestHost().getNestMembers()));
                for (Field field : type.getDeclaredFields()) {
                    ClassFields.declaredTypesOf(field).forEach(declared -> addClassesOf(declared, next));
                    next.add(field.getType());
                }
                if (type.isSealed()) {
                    next.addAll(List.of(type.getPermittedSubclasses()));
                }
            }
        }
        return found;
    }

    private static void addClassesOf(Type type, Deque<Class<?>> classes) {
        if (type instanceof Class<?> plain) {
            classes.add(plain);
        } else if (type instanceof ParameterizedType generic) {
            addClassesOf(generic.getRawType(), classes);
            List.of(generic.getActualTypeArguments()).forEach(argument -> addClassesOf(argument, classes));
        } else if (type instanceof WildcardType wildcard) {
            addClassesOf(wildcard.getUpperBounds()[0], classes);
        }
    }

    private boolean isApplicationClass(Class<?> type) {
        return roots.stream()
                .anyMatch(root -> Objects.equals(
                        root.getProtectionDomain().getCodeSource(),
                        type.getProtectionDomain().getCodeSource()));
    }

    private static String checksumOf(Collection<Class<?>> classes) {
        CRC32C checksum = new CRC32C();
        for (Class<?> type : classes) {
            String name = type.getName();
            checksum.update(name.getBytes(StandardCharsets.UTF_8));
            try (InputStream code = type.getResourceAsStream(name.substring(name.lastIndexOf('.') + 1) + ".class")) {
                if (code != null) {
                    checksum.update(code.readAllBytes());
                }
            } catch (IOException e) {
                // Falls back to the class name alone.
            }
        }
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }
}
