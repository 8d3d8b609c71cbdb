package org.uitto.replicated.internal.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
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

    /**
     * Caches the checksums by root classes, because one behavior may have thousands of replicas. Each is kept with the root of the innermost class
     * loader, which it would otherwise keep from being unloaded.
     */
    private static final ClassValue<Map<List<Class<?>>, Code>> CACHE = new ClassValue<>() {
        @Override
        protected Map<List<Class<?>>, Code> computeValue(Class<?> root) {
            return new ConcurrentHashMap<>();
        }
    };

    private final List<Class<?>> roots;
    private final Class<?> innermostRoot;

    private record Code(Collection<Class<?>> classes, String checksum) {}

    /** @param roots the class of the behavior, and then the other classes that determine the state */
    public CodeChecksum(List<Class<?>> roots) {
        this.roots = List.copyOf(roots);
        this.innermostRoot = Collections.max(roots, Comparator.comparingLong(CodeChecksum::loaderDepthOf));
    }

    private static long loaderDepthOf(Class<?> type) {
        return Stream.iterate(type.getClassLoader(), Objects::nonNull, ClassLoader::getParent)
                .count();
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
        return CACHE.get(innermostRoot).computeIfAbsent(roots, _ -> {
            Collection<Class<?>> classes = all();
            return new Code(classes, FORMAT + checksumOf(classes));
        });
    }

    /**
     * Returns the application classes that are reachable through fields, their type arguments, sealed families and nesting, excluding the JDK and libraries.
     */
    private Collection<Class<?>> all() {
        return ClassModel.reachable(roots, type -> isApplicationClass(type) ? classesNamedBy(type) : Stream.empty())
                .stream()
                .filter(this::isApplicationClass)
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /** Static fields count too, because they hold code and constants. */
    private static Stream<Class<?>> classesNamedBy(Class<?> type) {
        Stream<Class<?>> ofFields = Stream.of(type.getDeclaredFields())
                .flatMap(field -> Stream.concat(
                        Stream.of(field.getType()),
                        DeclaredType.candidatesOf(field).flatMap(DeclaredType::classes)));
        return Stream.concat(
                Stream.concat(ofFields, ClassModel.permittedBy(type)),
                Stream.of(type.getNestHost().getNestMembers()));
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
            } catch (IOException _) {
                // Falls back to the class name alone.
            }
        }
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }
}
