package org.uitto.replicated.internal.behavior;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The classes that say what a state is: those of the behavior, and those that its state is made of. While nodes are updated one by
 * one, two versions of them may make different states of the same events, and both be right. Thread-safe.
 */
public final class HandlerClasses {
    /** How states stand in bytes. Counts up when the same state gets others, or the same events make another state. */
    private static final String FORMAT = "2-";

    /** The names found before, by a behavior's class and that of its first state: there may be thousands of replicas of one. */
    private static final ClassValue<Map<List<Class<?>>, String>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<List<Class<?>>, String> computeValue(Class<?> behavior) {
            return new ConcurrentHashMap<>();
        }
    };

    private final List<Class<?>> roots;

    public HandlerClasses(ReplicatedBehavior<?, ?, ?> behavior, @Nullable Object emptyState) {
        List<Class<?>> all = new ArrayList<>();
        all.add(behavior.getClass());
        if (emptyState != null) {
            all.add(emptyState.getClass());
        }
        if (behavior instanceof HostingBehavior host) {
            all.addAll(host.hostedClasses());
        }
        this.roots = List.copyOf(all);
    }

    /** The same for the same code on every node. Reads all of it at the first call. */
    public String checksum() {
        return KNOWN.get(roots.get(0)).computeIfAbsent(roots, missing -> FORMAT + checksumOf(all()));
    }

    /** All that can be reached through fields and by nesting, without what comes with Java and the libraries of the system. */
    private Collection<Class<?>> all() {
        TreeSet<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        Deque<Class<?>> next = new ArrayDeque<>(roots);
        while (!next.isEmpty()) {
            Class<?> type = next.remove();
            while (type.isArray()) {
                type = type.getComponentType();
            }
            if (!type.isPrimitive() && type.getClassLoader() != null && isOfTheApplication(type) && found.add(type)) {
                next.addAll(List.of(type.getNestHost().getNestMembers()));
                for (Field field : type.getDeclaredFields()) {
                    next.add(field.getType());
                }
            }
        }
        return found;
    }

    private boolean isOfTheApplication(Class<?> type) {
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
                // Its name has to do.
            }
        }
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }
}
